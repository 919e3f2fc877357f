/** Runs the nodes of docs/nodes/recipes.md. The counter for many clients and the locks run in tests/commands/. */
import { assert, assertEquals } from "@std/assert";
import type { Node } from "../../lib/mod.ts";
import {
  broadcastWorkload,
  gCounterWorkload,
  pnCounterWorkload,
  raftChecks,
  Simulation,
} from "../../lib/testing/sim/mod.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { documented } from "../support/documented.ts";
import { test } from "../support/permissions.ts";

/** Imports the recipe with this file name. */
function recipe(
  name: string,
): Promise<{ setUp(node: Node): void; crashes?: "minority" }> {
  const source = documented("docs/nodes/recipes.md", `// ${name}\n`);
  return import(`data:text/typescript,${encodeURIComponent(source)}`);
}

test("recipes: the relay retries until the request's deadline", async () => {
  const tested = new TestNode((await recipe("relay.ts")).setUp);
  const body = { type: "get", msg_id: 1, deadline_ms: 1000 };
  await tested.deliver({ src: "c1", body });
  await tested.advance(1000);
  const sent = tested.sent();
  assert(sent.filter(({ dest }) => dest === "n2").length > 2);
  assertEquals(sent.at(-1)?.body.code, 0);
});

test("recipes: only a granted vote counts towards the quorum", async () => {
  const tested = new TestNode((await recipe("vote.ts")).setUp);
  await tested.deliver({ src: "c1", body: { type: "campaign", msg_id: 1 } });
  const answers = [];
  for (const { dest, body } of tested.sent()) {
    const vote = { type: "vote_ok", granted: dest === "n3" };
    const reply = { ...vote, in_reply_to: Number(body.msg_id) };
    await tested.deliver({ src: dest, body: reply });
    answers.push(tested.sent()[0]?.body.type);
  }
  assertEquals(answers, [undefined, "campaign_ok"]);
});

test("recipes: the counter in a service solves challenge 4", async () => {
  const { outcome } = await new Simulation({
    ...await recipe("sum.ts"),
    seed: 1,
    nodes: 3,
    workload: gCounterWorkload,
    faults: ["partition"],
  }).run();
  assertEquals(outcome, "pass");
});

test("recipes: gossip survives faults, with fewer messages than forwarding", async () => {
  const { outcome, metrics } = await new Simulation({
    ...await recipe("gossip.ts"),
    seed: 1,
    nodes: 5,
    workload: broadcastWorkload,
    faults: ["loss", "partition"],
  }).run();
  assertEquals(outcome, "pass");
  assert(metrics.messagesPerOperation!.betweenNodes < 4);
});

test("recipes: the replicated counter survives crashes of a minority", async () => {
  const { outcome } = await new Simulation({
    ...await recipe("replica.ts"),
    seed: 1,
    workload: pnCounterWorkload,
    faults: ["loss", "partition", "crash"],
    checks: raftChecks,
  }).run();
  assertEquals(outcome, "pass");
});
