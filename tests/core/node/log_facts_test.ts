/** Log lines, with the facts that tools read in place of their text. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import type { LogFacts } from "../../../lib/core/node/log_facts.ts";
import { Node } from "../../../lib/mod.ts";
import { VirtualClock } from "../../../lib/testing/unit/mod.ts";

const INIT = { type: "init", node_id: "n1", node_ids: ["n1", "n2"] };

function observed() {
  const facts: LogFacts[] = [];
  const lines: string[] = [];
  class Observed extends Node {
    protected override beforeLog(next: LogFacts) {
      facts.push(next);
    }
  }
  const clock = new VirtualClock();
  const node = new Observed({
    clock,
    log: (level, text) => level === "debug" || lines.push(`${level}: ${text}`),
  });
  node.connect({ send() {} });
  const ask = (body: object) =>
    node.receive(
      JSON.stringify({ src: "c1", dest: "n1", body: { msg_id: 1, ...body } }),
    );
  return { node, clock, facts, lines, ask };
}

Deno.test("log facts: early reads, mistakes, missing replies and timeouts have their kinds", () => {
  const { node, clock, facts, ask } = observed();
  node.receive("not JSON"); // its line has no facts
  assertEquals(node.peers, []);
  ask(INIT);
  node.on("read", () => {});
  ask({ type: "read" });
  node.rpc("n2", { type: "x" }, () => {}, { timeout: 1 } as object);
  clock.advance(node.rpcTimeoutMs);
  assertEquals(facts, [
    { kind: "early-read" },
    { kind: "no-reply", type: "read" },
    { kind: "mistake" },
    { kind: "timeouts", count: 1 },
  ]);
});

Deno.test("log facts: a failed reply names the field that is a promise", () => {
  const { node, facts, ask } = observed();
  node.on("read", () => ({ key: 1, value: Promise.resolve() }));
  ask(INIT);
  ask({ type: "read" });
  assertEquals(facts.map(({ kind, type, field }) => [kind, type, field]), [[
    "failure",
    "read",
    "value",
  ]]);
});

Deno.test("log facts: a failure has a place only if its stack shows the user's code", () => {
  const { node, facts, lines } = observed();
  node.unhandled("text");
  node.unhandled(new Error());
  assertEquals(facts[0], { kind: "failure" });
  assertStringIncludes(facts[1]!.place!, "log_facts_test.ts:");
  assertEquals(lines[0], "error: a promise that nobody handles failed: text");
});

Deno.test("log: only the first init is logged, and its peers are no early read", () => {
  const { node, lines, ask } = observed();
  ask(INIT);
  ask(INIT);
  assertEquals(node.peers, ["n2"]);
  assertEquals(lines, ["info: initialized as n1 of n1,n2"]);
});

Deno.test("log: closing counts the running handlers, and its cancellations are no failures", async () => {
  const { node, clock, lines, ask } = observed();
  node.on("hang", () => new Promise(() => {}));
  for (const body of [INIT, { type: "hang" }, { type: "hang" }]) ask(body);
  const closed = node.close(5);
  clock.advance(5);
  await closed;
  node.unhandled(
    await assertRejects(() => node.sleep(1), Error, "sleep cancelled"),
  );
  node.unhandled(
    await assertRejects(
      () => node.rpc("n2", { type: "x" }),
      Error,
      "RPC cancelled",
    ),
  );
  assertEquals(lines.slice(1), [
    "warn: 2 handlers were still running after 5 ms",
  ]);
});

Deno.test("log: a node without a transport counts an invalid line, and doesn't throw", () => {
  const node = new Node();
  node.receive("not JSON");
  assertEquals(node.stats().invalid_lines, 1);
});
