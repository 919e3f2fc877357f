/** The workload `lin-kv`. */
import { checkRegisters } from "../../checkers/linearizability.ts";
import type { KvProtocol } from "../../node/protocols.ts";
import { plural } from "../../util/plural.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import { acknowledged, type TestWorkload } from "../test_workload.ts";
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
export function linKvTest(): TestWorkload {
  return {
    ...linKvWorkload,
    generate: registerOperations(),
    keepsClient: () => true,
    checkMore: (history) =>
      checkRegisters(history, undefined, { checkRefusals: true }),
    summary: (history) =>
      `the history of ${
        plural(acknowledged(history), "operation")
      } is linearizable`,
  };
}

/** The number of operations on a register, after which a new one replaces it. */
const REGISTER_OPERATIONS = 1000;
/** The number of registers of a group of clients. */
const MAX_REGISTERS = 1_000_000;

/** Two clients per node share a register, as in Maelstrom. Half of the operations are reads. */
function registerOperations(): Workload["generate"] {
  const counts: number[] = [];
  return (random, _, nodes, client) => {
    const number = Number(client!.id.slice(1)) - 2 * nodes.length; // the first clients set the nodes up
    const group = Math.floor(number / (2 * nodes.length));
    const count = counts[group] = (counts[group] ?? 0) + 1;
    const key = group * MAX_REGISTERS + Math.floor(count / REGISTER_OPERATIONS);
    if (random.chance(0.5)) return { f: "read", key };
    const value = random.int(VALUES);
    return random.chance(1 / 3)
      ? { f: "write", key, value }
      : { f: "cas", key, value: [value, random.int(VALUES)] };
  };
}
