/** The workload `lin-kv`. */
import { checkRegisters } from "../../checkers/linearizability.ts";
import type { KvProtocol } from "../../../core/node/protocols.ts";
import { plural } from "../../../util/plural.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  acknowledged,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { type KeyUse, pickKey, PROBED } from "./keys.ts";

/** The number of different values. With few of them, a compare-and-set often matches. */
const VALUES = 5;

const REGISTERS: KeyUse = { atOnce: 3, operations: 60 };

const REPLIES: RepliesOf<KvProtocol> = {
  read: { value: "any" },
  write: {},
  cas: {},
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
  replies: REPLIES,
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

/** The workload as `gyre test` runs it. */
export function linKvTest(options: WorkloadOptions): TestWorkload {
  return {
    ...linKvWorkload,
    generate: registerOperations(options),
    keepsClient: () => true,
    leakLoad: {
      first: (key) => ({ f: "write", key, value: 1 }),
      repeated: [{ f: "read", key: 0 }],
    },
    picksClientsAtRandom: true,
    checkMore: (history) =>
      checkRegisters(history, undefined, { checkRefusals: true }),
    missingEvidence: (history) =>
      acknowledged(history) === acknowledged(history, "write")
        ? "no-read"
        : undefined,
    summary: (history) =>
      `the history of ${
        plural(acknowledged(history), "operation")
      } is linearizable`,
  };
}

/** Maelstrom replaces a register once more processes than this have used it. A client becomes a new process after a write with an unknown result. */
const MAX_PROCESSES = 20;
/** Gyre also replaces it after so many operations, which keeps the check fast. */
const MAX_OPERATIONS = 1000;

/**
 * Generates operations as Maelstrom does. Two clients per node share a register:
 * the first of them reads, and the second writes. Clients that are left over, which
 * Maelstrom refuses, do both.
 */
function registerOperations(
  { nodeIds, concurrency }: WorkloadOptions,
): Workload["generate"] {
  const size = 2 * nodeIds.length;
  let nextKey = 0;
  const fresh = () => ({ key: nextKey++, operations: 0, crashes: 0 });
  const groups = Array.from({ length: Math.ceil(concurrency / size) }, fresh);
  return (random, _, __, client) => {
    const number = Number(client!.id.slice(1)) - size; // the first clients set the nodes up
    const group = Math.floor(number / size);
    const before = client!.history.at(-1);
    const register = groups[group]!;
    if (before?.status === "info" && before.f !== "read") register.crashes++;
    const isFull = register.crashes > Math.max(0, MAX_PROCESSES - size) ||
      register.operations++ === MAX_OPERATIONS;
    const { key } = isFull ? groups[group] = fresh() : register;
    const isWhole = (group + 1) * size <= concurrency;
    if (isWhole ? number % size < nodeIds.length : random.chance(0.5)) {
      return { f: "read", key };
    }
    const value = random.int(VALUES);
    return random.chance(1 / 3)
      ? { f: "write", key, value }
      : { f: "cas", key, value: [value, random.int(VALUES)] };
  };
}
