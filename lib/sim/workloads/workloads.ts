/** Maelstrom's workloads for simulated clients, and one for RPC callbacks. */
import { checkCounter } from "../../checkers/counter.ts";
import { checkEcho } from "../../checkers/echo.ts";
import { checkLogs, pollsBehind } from "../../checkers/kafka.ts";
import { checkListAppend } from "../../checkers/list_append.ts";
import { checkRegisters } from "../../checkers/linearizability.ts";
import { untilAllKnow } from "../../checkers/metrics.ts";
import { checkSet } from "../../checkers/set.ts";
import { checkTransactions } from "../../checkers/transactions.ts";
import { checkUniqueIds } from "../../checkers/unique_ids.ts";
import { canonical } from "../../util/canonical.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { Workload, WorkloadClient } from "./workload.ts";
import type { Random } from "../../util/random.ts";
import {
  BROADCAST_REPLIES,
  COUNTER_REPLIES,
  ECHO_REPLIES,
  G_SET_REPLIES,
  KAFKA_REPLIES,
  LIN_KV_REPLIES,
  TXN_LIST_APPEND_REPLIES,
  TXN_RW_REGISTER_REPLIES,
  UNIQUE_IDS_REPLIES,
} from "../../maelstrom/replies.ts";
import type { ReplySchemas } from "../../maelstrom/reply_schema.ts";

/** The number of different values. With few of them, a compare-and-set often matches. */
const VALUES = 5;
/** The largest number of operations in a transaction, as in Maelstrom. */
const MAX_TXN_LENGTH = 4;
/** The largest number of logs in one request. */
const MAX_LOGS = 4;
/** A client stops its final polls after this many in a row without a new message. */
const EMPTY_POLLS = 3;
/** The lowest key and element of probes. */
const PROBED = 1_000_000;

/** How keys are used: checks take longer the more operations a key has. */
interface KeyUse {
  /** The number of keys in use at any time. */
  atOnce: number;
  /** The mean number of the workload's operations for each key, after which a new key replaces it. */
  operations: number;
}

const REGISTERS: KeyUse = { atOnce: 3, operations: 60 };
const TRANSACTIONAL: KeyUse = { atOnce: 4, operations: 30 };
const LOGS: KeyUse = { atOnce: 4, operations: 30 };

/** Returns one of the keys in use when an operation is generated. They are all replaced at the same time. */
function pickKey(
  random: Random,
  index: number,
  { atOnce, operations }: KeyUse,
): number {
  return Math.floor(index / (atOnce * operations)) * atOnce +
    random.int(atOnce);
}

/** Returns one of the logs in use when an operation is generated. They are replaced one at a time, as in Maelstrom. */
function pickLog(random: Random, index: number): string {
  const { atOnce, operations } = LOGS;
  const slot = random.int(atOnce);
  const age = index + slot * operations;
  return String(Math.floor(age / (atOnce * operations)) * atOnce + slot);
}

/** Splits a list into parts of at most this length. */
function partsOf<T>(items: readonly T[], length: number): T[][] {
  return Array.from(
    { length: Math.ceil(items.length / length) },
    (_, i) => items.slice(i * length, (i + 1) * length),
  );
}

/** The workload `echo`: nodes return each message. */
export const echoWorkload: Workload = {
  generate: (_, index) => ({ f: "echo", value: `please echo ${index}` }),
  request: ({ value }) => ({ type: "echo", echo: value }),
  replies: ECHO_REPLIES,
  result: (_, reply) => reply["echo"],
  probe: (node) => [{ f: "echo", value: `still there, ${node}?` }],
  check: (history) => checkEcho(history, "echo", { refusable: false }),
};

/**
 * The workload of the example node `callbacks`. Clients let nodes send RPCs to other nodes
 * and to one that doesn't exist, and ask for the number of pending callbacks, which
 * must be 0 at the end. They also send `echo`.
 */
export const callbacksWorkload: Workload = {
  generate(random, index, nodes) {
    if (random.chance(0.6)) {
      const target = random.pick([...nodes, "nobody"]);
      const type = random.chance(0.8) ? "echo" : "unheard-of";
      return { f: "fire", value: { target, payload: { type, echo: index } } };
    }
    return random.chance(0.5)
      ? { f: "echo", value: index }
      : { f: "pending", key: "pending" };
  },
  request({ f, value }) {
    if (f === "echo") return { type: "echo", echo: value };
    if (f === "pending") return { type: "pending_count" };
    return { type: "send_fire_forget", ...(value as Record<string, unknown>) };
  },
  result: ({ f }, { echo, count, pending }) =>
    f === "echo" ? echo : f === "pending" ? count : pending,
  probe: (node) => [
    { f: "fire", value: { target: node, payload: { type: "echo" } } },
    { f: "echo", value: node },
    { f: "pending", key: "pending" },
  ],
  final: () => [{ f: "pending", key: "pending" }],
  check(history) {
    const wrong = history.filter(({ f, status, final, result }) =>
      f === "pending" && status === "ok" &&
      (!Number.isSafeInteger(result) || (result as number) < 0 ||
        (final && result !== 0))
    );
    return [
      ...checkEcho(history),
      ...wrong.map(({ index, node, result, final }) => ({
        check: "drained",
        outcome: "fail" as const,
        kind: "wrong-value" as const,
        nodes: [node],
        operations: [index],
        values: [result],
        text:
          `operation ${index}: ${node} reported ${result} pending callbacks${
            final ? " at the end" : ""
          }`,
      })),
    ];
  },
};

/** The workload `unique-ids`: no two requests get the same id. */
export const uniqueIdsWorkload: Workload = {
  generate: () => ({ f: "generate" }),
  request: () => ({ type: "generate" }),
  replies: UNIQUE_IDS_REPLIES,
  keepsClients: true,
  result: (_, reply) => reply["id"],
  probe: () => [{ f: "generate" }],
  check: (history) => checkUniqueIds(history),
};

/** The workload `lin-kv`: linearizable registers with `read`, `write` and `cas`. */
export const linKvWorkload: Workload = {
  generate(random, index) {
    const key = pickKey(random, index, REGISTERS);
    const f = random.pick(["read", "write", "cas"]);
    if (f === "read") return { f, key };
    const value = random.int(VALUES);
    return f === "write"
      ? { f, key, value }
      : { f, key, value: [value, random.int(VALUES)] };
  },
  request({ f, key, value }) {
    if (f === "read") return { type: f, key };
    if (f === "write") return { type: f, key, value };
    const [from, to] = value as [number, number];
    return { type: f, key, from, to };
  },
  replies: LIN_KV_REPLIES,
  keepsClients: true,
  timeoutMs: (meanLatencyMs) => Math.max(1000, 10 * meanLatencyMs),
  probe(_, number) {
    const key = PROBED + number;
    return [
      { f: "write", key, value: 1 },
      { f: "read", key },
      { f: "cas", key, value: [1, 2] },
    ];
  },
  check: (history) => checkRegisters(history),
};

/** The workload `g-set`: a grow-only set. At the end, every node must have all elements. */
export const gSetWorkload: Workload = {
  generate: (random, index) =>
    random.chance(0.8) ? { f: "add", value: index } : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", element: value } : { type: "read" },
  replies: G_SET_REPLIES,
  result: ({ f }, { value }) => f === "read" ? value ?? [] : undefined,
  probe: (_, number) => [{ f: "add", value: PROBED + number }, { f: "read" }],
  final: () => [{ f: "read" }],
  latencies: (history) => ({ "until all know": untilAllKnow(history) }),
  check: (history) => checkSet(history),
};

/** The workload `broadcast`: at the end, every node must have all messages. */
export const broadcastWorkload: Workload = {
  ...gSetWorkload,
  request: ({ f, value }) =>
    f === "add" ? { type: "broadcast", message: value } : { type: "read" },
  replies: BROADCAST_REPLIES,
  result: ({ f }, { messages }) => f === "read" ? messages ?? [] : undefined,
  prepare: (topology) => ({ type: "topology", topology }),
};

/** The workload `pn-counter`: a counter with positive and negative additions. At the end, every node must have the right sum. */
export const pnCounterWorkload: Workload = {
  generate: (random) =>
    random.chance(0.8)
      ? { f: "add", value: random.int(11) - 5 }
      : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", delta: value } : { type: "read" },
  replies: COUNTER_REPLIES,
  probe: () => [{ f: "add", value: 1 }, { f: "read" }],
  final: () => [{ f: "read" }],
  check: (history) => checkCounter(history),
};

/** The differences between transactions over registers and over lists. */
interface Transactions {
  /** The name of the writing operation. */
  write: "w" | "append";
  replies: ReplySchemas;
  check: Workload["check"];
}

function transactions(
  { write, replies, check }: Transactions,
): Workload {
  return {
    generate(random, index) {
      const length = 1 + random.int(MAX_TXN_LENGTH);
      const txn = Array.from({ length }, (_, i) => {
        const key = pickKey(random, index, TRANSACTIONAL);
        return random.chance(0.5)
          ? ["r", key, null]
          : [write, key, index * MAX_TXN_LENGTH + i];
      });
      return { f: "txn", value: txn };
    },
    request: ({ value }) => ({ type: "txn", txn: value }),
    replies,
    keepsClients: true,
    result: (_, reply) => reply["txn"],
    probe: (_, number) => {
      const key = PROBED + number;
      // Probes are repeated, so they must not write.
      return [{ f: "txn", value: [["r", key, null], ["r", key, null]] }];
    },
    final(history = []) {
      const txns = history.filter(({ f, probe }) => f === "txn" && !probe)
        .map(({ value }) => value as [f: string, key: unknown][]);
      const keys = new Set(txns.flatMap((txn) => txn.map(([, key]) => key)));
      const reads = [...keys].map((key) => ["r", key, null]);
      return partsOf(reads, MAX_TXN_LENGTH)
        .map((value) => ({ f: "txn", value }));
    },
    check: (history) => check(history),
  };
}

/** The workload `txn-rw-register`: read-committed transactions over registers. */
export const txnRwRegisterWorkload: Workload = transactions({
  write: "w",
  replies: TXN_RW_REGISTER_REPLIES,
  check: checkTransactions,
});

/** The workload `txn-list-append`: strict-serializable transactions over lists. */
export const txnListAppendWorkload: Workload = transactions({
  write: "append",
  replies: TXN_LIST_APPEND_REPLIES,
  check: checkListAppend,
});

/** Offsets by log. */
type Offsets = Record<string, number>;

/** The last offset of each log that a poll returned messages of. */
function lastPolled({ status, result }: HistoryEntry): [string, number][] {
  if (status !== "ok") return [];
  const logs = Object.entries(result as Record<string, [number][] | null>);
  return logs.flatMap(([key, messages]): [string, number][] => {
    const last = messages?.at(-1);
    return last === undefined ? [] : [[key, last[0]]];
  });
}

/** The offsets from which a client goes on after a poll. */
function positionsAfter(poll: HistoryEntry): Offsets {
  const positions = { ...poll.value as Offsets };
  for (const [key, last] of lastPolled(poll)) {
    positions[key] = Math.max(positions[key] ?? 0, last + 1);
  }
  return positions;
}

/** Whether a client's last polls, all from the same offsets, returned nothing. */
function hasPolledInVain({ history }: WorkloadClient): boolean {
  const last = history.slice(-EMPTY_POLLS);
  return last.length === EMPTY_POLLS &&
    last.every((poll) =>
      poll.f === "poll" && poll.final &&
      canonical(poll.value) === canonical(last[0]!.value)
    );
}

/**
 * The workload `kafka`: logs that lose, duplicate and skip no message. A client
 * polls a few logs, starting after its last poll, and then commits the offsets.
 */
export const kafkaWorkload: Workload = {
  generate(random, index, _nodes, client) {
    const log = () => pickLog(random, index);
    if (random.chance(0.5)) return { f: "send", key: log(), value: index };
    if (random.chance(0.2)) {
      return { f: "committed", value: [...new Set([log(), log()])] };
    }
    const before = client?.history.findLast(({ f }) => f === "poll");
    const positions = before ? positionsAfter(before) : {};
    if (random.chance(0.6)) return { f: "poll", value: positions };
    const logs = [log(), log()];
    return {
      f: "poll",
      value: Object.fromEntries(logs.map((key) => [key, positions[key] ?? 0])),
    };
  },
  request({ f, key, value }) {
    if (f === "send") return { type: f, key, msg: value };
    if (f === "poll") return { type: f, offsets: value };
    return f === "commit"
      ? { type: "commit_offsets", offsets: value }
      : { type: "list_committed_offsets", keys: value };
  },
  replies: KAFKA_REPLIES,
  result: ({ f }, { offset, msgs, offsets }) =>
    f === "send" ? offset : f === "poll" ? msgs : offsets,
  followUp(entry, client) {
    if (entry.f === "send" && entry.probe && entry.status === "ok") {
      // A probe's poll may return nothing yet, and so leave nothing to commit.
      const value = { [entry.key as string]: entry.result };
      return [{ f: "commit", value }];
    }
    if (entry.f !== "poll") return [];
    if (entry.final) {
      return hasPolledInVain(client)
        ? []
        : [{ f: "poll", value: positionsAfter(entry) }];
    }
    const polled = lastPolled(entry);
    return polled.length === 0
      ? []
      : [{ f: "commit", value: Object.fromEntries(polled) }];
  },
  probe(_, number) {
    const key = String(PROBED + number);
    return [
      { f: "send", key, value: PROBED + number },
      { f: "poll", value: { [key]: 0 } },
      { f: "committed", value: [key] },
    ];
  },
  final(history = []) {
    const sent = history.filter(({ f, probe }) => f === "send" && !probe)
      .map(({ key }) => key as string);
    const parts = partsOf([...new Set(sent)], MAX_LOGS);
    return parts.flatMap((keys): Operation[] => [
      { f: "poll", value: Object.fromEntries(keys.map((key) => [key, 0])) },
      { f: "committed", value: keys },
    ]);
  },
  latencies: (history) => ({ "polls behind": pollsBehind(history) }),
  check: (history) => checkLogs(history),
};

/** The workload `g-counter`: a counter that only grows. At the end, every node must have the right sum. */
export const gCounterWorkload: Workload = {
  ...pnCounterWorkload,
  generate: (random) =>
    random.chance(0.5) ? { f: "add", value: random.int(5) } : { f: "read" },
};
