import { assertEquals } from "@std/assert";
import { LAUNCHER } from "../../../../lib/protocols/raft/status.ts";
import {
  broadcastWorkload,
  echoWorkload,
} from "../../../../lib/testing/sim/mod.ts";
import { idleRun, smallRun } from "../../../support/sim/small_run.ts";

Deno.test("delivery: a message without a receiver is lost, and an unknown id is a violation", async () => {
  const { simulation, events, n0 } = await idleRun({
    services: () => ({ "lin-kv": null }),
  });
  await simulation.intervene({ kind: "crash", node: "n1" });
  for (const dest of ["n1", "lin-kv", "nobody", LAUNCHER, "n9"]) {
    n0.send(dest, { type: "a" });
  }
  const { violations, counts } = await simulation.run();
  assertEquals(events.filter(({ e }) => e === "lost").map(({ why }) => why), [
    "down",
    "nobody",
    "nobody",
    "nobody",
    "nobody",
  ]);
  assertEquals(counts.lost, 5);
  assertEquals(violations.map(({ event: _, ...violation }) => violation), [{
    check: "addressed",
    kind: "unknown-receiver",
    text: 'n0 wrote to "n9", which does not exist',
    values: ["n9"],
    node: "n0",
    nodes: ["n0"],
    atMs: 310,
  }]);
});

Deno.test("delivery: a service gets no replies, and need not answer", async () => {
  const types: string[] = [];
  const { simulation, n0 } = await idleRun({
    services: () => ({
      silent: { handle: ({ body }) => void types.push(body.type) },
    }),
  });
  n0.send("silent", { type: "request" });
  n0.send("silent", { type: "reply", in_reply_to: 1 });
  assertEquals([(await simulation.run()).violations, types], [[], ["request"]]);
});

Deno.test("delivery: `checkStored` replaces `check` once a service has stored something", async () => {
  const checker = (check: string) => () => [
    { check, outcome: "pass", text: "" } as const,
  ];
  const workload = {
    ...echoWorkload,
    check: checker("plain"),
    checkStored: checker("stored"),
  };
  for (
    const [type, check] of Object.entries({ read: "plain", write: "stored" })
  ) {
    const { simulation, n0 } = await idleRun({ workload });
    n0.rpc("lin-kv", { type, key: 1, value: 1 }, () => {});
    assertEquals((await simulation.run()).findings[0]?.check, check);
  }
});

Deno.test("delivery: the metrics count messages by kind, and only during the load", async () => {
  const { simulation, n0 } = await idleRun({ operations: 1, recoveryMs: 10 });
  n0.send("n1", { type: "a", in_reply_to: 0 });
  n0.rpc("lin-tso", { type: "ts" }, () => {});
  assertEquals((await simulation.run()).metrics.messagesPerOperation, {
    all: 5,
    betweenNodes: 1,
    withServices: 2,
  });
});

Deno.test("delivery: a duplicated message is counted once, and never corrupted", async () => {
  const always = { at: 0, until: 1000, probability: 1 };
  const { counts, outcome } = await smallRun({
    operations: 1,
    faults: [
      { kind: "duplication", ...always },
      { kind: "corruption", ...always },
    ],
  }).run();
  assertEquals([outcome, counts.duplicated, counts.garbled], ["pass", 3, 0]);
});

Deno.test("delivery: the reply to the workload's first request must fit its schema", async () => {
  const { violations: [violation] } = await smallRun({
    nodes: 1,
    workload: broadcastWorkload,
    setUp: (node) => node.on("topology", () => ({ extra: 1 })),
  }).run();
  assertEquals(violation?.check, "malformed-reply");
  assertEquals(
    violation?.text,
    `n0's reply to "topology" is malformed: ${violation?.detail}`,
  );
});

Deno.test("delivery: counts corrupted messages", async () => {
  const faults = [{
    kind: "corruption",
    at: 0,
    until: 1000,
    probability: 1,
  }] as const;
  assertEquals(
    (await smallRun({ operations: 1, faults }).run()).counts.garbled,
    1,
  );
});

Deno.test("delivery: a service's answer to a message without a `msg_id` has no `in_reply_to`", async () => {
  const { simulation, n0 } = await idleRun({
    services: () => ({
      custom: {
        handle: ({ body }) => {
          delete body.msg_id;
          return { type: "news", in_reply_to: 7 };
        },
      },
    }),
  });
  const bodies: unknown[] = [];
  n0.on("news", ({ body }) => void bodies.push(body));
  n0.send("custom", { type: "request" });
  await simulation.run();
  assertEquals(bodies, [{ type: "news" }]);
});
