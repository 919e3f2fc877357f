/** The traits in which the workloads of `gyre test` differ. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { isSetUpClient } from "../../../lib/testing/maelstrom/clients.ts";
import { describeFinalReaders } from "../../../lib/testing/maelstrom/built_in.ts";
import {
  requireClient,
  resolveWorkload,
  usesClient,
  type Workload,
} from "../../../lib/testing/maelstrom/workload.ts";
import {
  isGyreOnlyWorkload,
  WORKLOAD_NAMES,
  WORKLOADS,
} from "../../../lib/testing/maelstrom/workloads.ts";
import { create } from "../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

/** The workloads whose traits follow Maelstrom or the callback exercise. Any other may choose its own. */
const PRESCRIBED = WORKLOAD_NAMES.filter((name) =>
  !isGyreOnlyWorkload(name) || name === "callbacks"
);

function namesWith(hasTrait: (workload: Workload) => unknown): string[] {
  return PRESCRIBED.filter((name) => hasTrait(create(name)));
}

const KEEP_ALL_CLIENTS = [
  "lin-kv",
  "txn-list-append",
  "txn-rw-register",
  "unique-ids",
];

Deno.test("workloads: each is one of Maelstrom's, or marked as Gyre's own", () => {
  assertEquals(
    WORKLOAD_NAMES.filter((name) => !isGyreOnlyWorkload(name)),
    [
      "broadcast",
      "echo",
      "g-counter",
      "g-set",
      "kafka",
      "lin-kv",
      "pn-counter",
      "txn-list-append",
      "txn-rw-register",
      "unique-ids",
    ],
    "Set isGyreOnly in lib/testing/maelstrom/workloads.ts for a workload that Maelstrom lacks",
  );
});

Deno.test("workloads: each trait belongs to the right workloads", () => {
  assertEquals(namesWith(usesClient), ["kafka", "lin-kv"]);
  assertEquals(namesWith((test) => test.keepsClients), [
    "callbacks",
    ...KEEP_ALL_CLIENTS,
  ]);
  assertEquals(namesWith((test) => test.picksClientsAtRandom), [
    "echo",
    "lin-kv",
  ]);
  assertEquals(namesWith((test) => test.hasStableLatencies), [
    "broadcast",
    "g-set",
  ]);
  assertEquals(namesWith((test) => test.needsWholeHistory), [
    "broadcast",
    "g-counter",
    "g-set",
    "pn-counter",
  ]);
  assertEquals(namesWith((test) => test.leakLoad?.isIdempotent), [
    "broadcast",
    "g-set",
    "txn-rw-register",
  ]);
  assertEquals([...PRESCRIBED, "other"].filter(isGyreOnlyWorkload), [
    "callbacks",
  ]);
  assertEquals(WORKLOADS["lin-kv"]?.expectedErrors, [20, 22]);
  assertEquals(create("kafka").optionalRequestTypes, [
    "list_committed_offsets",
  ]);
});

Deno.test("workloads: some keep a client only if its operation certainly had no effect", () => {
  function assertKept(step: Step, ...names: string[]): void {
    const keeping = namesWith((test) =>
      historyOf([step]).every((entry) =>
        test.isClientReusedAfter?.(entry) ?? test.keepsClients
      )
    );
    assertEquals(keeping, ["callbacks", ...KEEP_ALL_CLIENTS, ...names].sort());
  }
  assertKept({ f: "add", status: "fail" }, "broadcast", "echo", "kafka");
  assertKept({ f: "read", status: "info", code: 13 }, "broadcast");
  assertKept(
    { f: "committed", status: "info", unanswered: "timeout" },
    "kafka",
  );
  assertKept({ f: "read", status: "info" });
});

Deno.test("workloads: the load for leaks writes something new, and then repeats what adds nothing", () => {
  function load(name: string): unknown[] {
    const { leakLoad } = create(name);
    assert(leakLoad);
    return [leakLoad.createUpdate(5), ...leakLoad.repeated];
  }
  assertEquals(load("echo"), [
    { f: "echo", value: "Please echo 5" },
    { f: "echo", value: "Please echo 0" },
  ]);
  assertEquals(load("g-set"), [{ f: "add", value: 5 }, { f: "read" }]);
  assertEquals(load("g-counter"), [{ f: "add", value: 6 }, { f: "read" }]);
  assertEquals(load("lin-kv"), [
    { f: "write", key: 5, value: 1 },
    { f: "read", key: 0 },
  ]);
  assertEquals(load("kafka"), [
    { f: "send", key: "1", value: 5 },
    { f: "poll", value: { 0: 0 } },
    { f: "committed", value: ["0"] },
  ]);
  assertEquals(load("txn-list-append"), [
    { f: "txn", value: [["append", 5, 1]] },
    { f: "txn", value: [["r", 0, null]] },
  ]);
  assertEquals(
    load("callbacks"),
    [5, 0].map((echo) => ({
      f: "fire",
      value: { target: "n3", payload: { type: "echo", echo } },
    })),
  );
});

Deno.test("workloads: a probe tries each kind of operation, apart from the regular keys", () => {
  const probe = (name: string) => create(name).probe?.("n1", 2);
  const key = 1_000_002;
  assertEquals(probe("echo"), [{ f: "echo", value: "still there, n1?" }]);
  assertEquals(probe("unique-ids"), [{ f: "generate" }]);
  assertEquals(probe("g-set"), [{ f: "add", value: key }, { f: "read" }]);
  assertEquals(probe("g-counter"), [{ f: "add", value: 1 }, { f: "read" }]);
  assertEquals(probe("lin-kv"), [
    { f: "write", key, value: 1 },
    { f: "read", key },
    { f: "cas", key, value: [1, 2] },
  ]);
  assertEquals(probe("kafka"), [
    { f: "send", key: `${key}`, value: key },
    { f: "poll", value: { [key]: 0 } },
    { f: "committed", value: [`${key}`] },
  ]);
  assertEquals(probe("txn-rw-register"), [{
    f: "txn",
    value: [["r", key, null], ["r", key, null]],
  }]);
  assertEquals(probe("callbacks"), [
    { f: "fire", value: { target: "n1", payload: { type: "echo" } } },
    { f: "echo", value: "n1" },
    { f: "pending", key: "pending" },
  ]);
});

Deno.test("workloads: an operation that is sent again gets new values only for its writes", () => {
  const renew = (name: string, step: Step) =>
    create(name).withNewValues?.(step, () => 9);
  assertEquals(renew("g-set", { f: "add", value: 1 }), { f: "add", value: 9 });
  assertEquals(renew("g-set", { f: "read" }), { f: "read" });
  assertEquals(renew("kafka", { f: "send", key: "k", value: 1 }), {
    f: "send",
    key: "k",
    value: 9,
  });
  assertEquals(renew("kafka", { f: "poll" }), { f: "poll" });
  assertEquals(
    renew("txn-rw-register", {
      f: "txn",
      value: [["r", 1, null], ["w", 2, 3]],
    }),
    { f: "txn", value: [["r", 1, null], ["w", 2, 9]] },
  );
});

Deno.test("workloads: a failure is provisional if later operations can remove it", () => {
  const provisional = (test: Workload) =>
    ["unseen", "unwritten", "G0-realtime"].filter((check) =>
      test.isProvisional?.({ check, outcome: "fail", text: "" }, [])
    );
  assertEquals(provisional(create("kafka")), ["unseen"]);
  assertEquals(provisional(create("txn-list-append")), ["unwritten"]);
  assertEquals(
    provisional(
      create("txn-list-append", { consistencyModels: ["read-uncommitted"] }),
    ),
    ["unwritten", "G0-realtime"],
  );
});

Deno.test("describeFinalReaders says whether all nodes have answered", () => {
  const describe = (answered: string, all: string) =>
    describeFinalReaders(
      historyOf(
        [...answered].map((node) => ({ f: "read", final: true, node })),
      ),
      [...all],
    );
  assertEquals(describe("a", "a"), "the node");
  assertEquals(describe("ab", "ab"), "all 2 nodes");
  assertEquals(describe("aa", "ab"), "the other node");
  assertEquals(describe("ab", "abc"), "the other 2 nodes");
});

Deno.test("workloads: a factory is called, and an unknown name or a missing client throws", () => {
  const echo = create("echo");
  assertEquals(
    [resolveWorkload(echo), resolveWorkload(() => echo)],
    [echo, echo],
  );
  assertThrows(() => create("other"), RangeError, 'Unknown workload "other"');
  assertThrows(
    () => requireClient(undefined),
    TypeError,
    "Cannot generate an operation without its client",
  );
});

Deno.test("clients that set nodes up have ids that start with c0", () => {
  assertEquals(["c0", "c02", "c1", "c10"].filter(isSetUpClient), ["c0", "c02"]);
});
