/** The runs that the page creates, and points in them. */
import { assertEquals } from "@std/assert";
import { describeLinked } from "../../../playground/linked_text.ts";
import { pointOf } from "../../../playground/protocol.ts";
import {
  activeUntil,
  baseWorkload,
  createRun,
  earliestEndMs,
  isReplicated,
  ownRun,
  RAFT_DEMO,
  workloadTitle,
} from "../../../playground/runs.ts";
import { sampleFrame } from "../sample_frames.ts";

Deno.test("runs: the Raft demo has the options that released links expect", () => {
  assertEquals(
    JSON.stringify(RAFT_DEMO),
    '{"workload":"lin-kv","options":{"seed":1,"nodes":5,"operations":200,"durationMs":40000,"recoveryMs":8000,"clientTimeoutMs":1500,"quietMs":4000,"network":{"latency":{"distribution":"uniform","meanMs":30},"clientLatency":{"distribution":"constant","meanMs":15}},"nodeOptions":{"rpcTimeoutMs":2000},"clients":1},"isCalm":true,"hasDisks":true}',
  );
});

Deno.test("runs: a user's first node runs on three nodes, with faster messages for counters", () => {
  assertEquals(ownRun("echo"), createRun("echo", { nodes: 3 }));
  assertEquals(
    ownRun("pn-counter"),
    createRun("pn-counter", { nodes: 3, meanMs: 40 }),
  );
});

Deno.test("runs: the first six workloads are challenges, and variants share a base", () => {
  assertEquals(
    ["echo", "txn-rw-register", "lin-kv", "kafka-raft"].map(workloadTitle),
    [
      "echo (challenge 1)",
      "txn-rw-register (challenge 6)",
      "lin-kv (key-value)",
      "kafka-raft",
    ],
  );
  assertEquals(["kafka-raft", "lin-kv-proxy", "g-set"].map(baseWorkload), [
    "kafka",
    "lin-kv",
    "g-set",
  ]);
  assertEquals(
    [RAFT_DEMO, { ...RAFT_DEMO, source: "" }, createRun("kafka")].map(
      isReplicated,
    ),
    [true, false, false],
  );
});

Deno.test("runs: after the clients come the recovery and two quiet periods", () => {
  assertEquals(
    [
      activeUntil({ seed: 1 }),
      earliestEndMs({ seed: 1 }),
      earliestEndMs(createRun("echo").options),
    ],
    [10_000, 40_000, 36_000],
  );
});

Deno.test("a point has a step only if more follow at its time", () => {
  assertEquals(
    [5, 6].map((nextMs) => pointOf(sampleFrame({ nowMs: 5, step: 2, nextMs }))),
    [{ atMs: 5, step: 2 }, { atMs: 5 }],
  );
});

Deno.test("each kind of link in an explanation has a text", () => {
  assertEquals(
    ["a", { lesson: "lost-updates" }, { atMs: 5 }, { m: 1, text: "b" }].map(
      describeLinked,
    ),
    ["a", "lesson 7", "5 ms", "b"],
  );
});
