/** A node that has lost its memory gets the state back, by gossip or from a snapshot. */
import { assertEquals } from "@std/assert";
import type { AnyNode, SendBody } from "../../../lib/core/node/node.ts";
import {
  gSet,
  kafka,
  linKv,
  pnCounter,
  replicatedKafka,
  txnListAppend,
  txnRwRegister,
} from "../../../lib/mod.ts";
import { Simulation } from "../../../lib/testing/sim/mod.ts";

/** Long enough for Raft to elect a leader and bring a node up to date. */
const RESTART_INTERVAL_MS = 3000;

/** Sends some writes, restarts nodes one by one, and asserts all nodes' replies to a query. */
async function assertSurvives(
  setUp: (node: AnyNode) => void,
  write: SendBody,
  query: SendBody,
  expected: Record<string, unknown>,
  restarted = ["n0", "n1", "n2"],
): Promise<void> {
  const { history } = await new Simulation({
    seed: 1,
    setUp,
    operations: 4,
    clients: 1,
    durationMs: 1000,
    faults: restarted.map((node, i) => ({
      kind: "crash" as const,
      node,
      at: RESTART_INTERVAL_MS * (i + 1),
      until: RESTART_INTERVAL_MS * (i + 1) + 100,
    })),
    workload: {
      generate: () => ({ f: "write" }),
      probe: () => [{ f: "query" }],
      final: () => [{ f: "query" }],
      request: ({ f }) => f === "write" ? write : query,
      result: (_, { type: _type, msg_id: _id, in_reply_to: _to, ...fields }) =>
        fields,
      check: () => [],
    },
  }).run();
  assertEquals(
    history.filter(({ final }) => final).map(({ result }) => result),
    [expected, expected, expected],
  );
}

const COMPACT = { compactAfter: 1 };
const READ = { type: "read", key: 1 };
const READ_TXN = { type: "txn", txn: [["r", 1, null]] };
const COMMIT = { type: "commit_offsets", offsets: { k: 1 } };
const LIST = { type: "list_committed_offsets", keys: ["k"] };

Deno.test("restarts: sets, counters, registers and offsets come back by gossip", async () => {
  // An idle node asks its peers only after 10 s, so they must stay up.
  const hub = ["n0"];
  await assertSurvives(
    gSet,
    { type: "add", element: 7 },
    READ,
    { value: [7] },
    hub,
  );
  await assertSurvives(
    pnCounter,
    { type: "add", delta: 2 },
    READ,
    { value: 8 },
    hub,
  );
  await assertSurvives(
    txnRwRegister,
    { type: "txn", txn: [["w", 1, 7]] },
    READ_TXN,
    { txn: [["r", 1, 7]] },
    hub,
  );
  await assertSurvives(kafka, COMMIT, LIST, { offsets: { k: 1 } }, hub);
});

Deno.test("restarts: lin-kv comes back from a snapshot", async () => {
  await assertSurvives(
    (node) => linKv(node, COMPACT),
    { type: "write", key: 1, value: 7 },
    READ,
    { value: 7 },
  );
});

Deno.test("restarts: lists come back from a snapshot", async () => {
  await assertSurvives(
    (node) => txnListAppend(node, COMPACT),
    { type: "txn", txn: [["r", 1, null], ["append", 1, 7]] },
    READ_TXN,
    { txn: [["r", 1, [7, 7, 7, 7]]] },
  );
});

Deno.test("restarts: logs and their committed offsets come back from a snapshot", async () => {
  const setUp = (node: AnyNode) => replicatedKafka(node, COMPACT);
  await assertSurvives(setUp, COMMIT, LIST, { offsets: { k: 1 } });
  await assertSurvives(
    setUp,
    { type: "send", key: "k", msg: 7 },
    { type: "poll", offsets: { k: 3 } },
    { msgs: { k: [[3, 7]] } },
  );
});
