/** The workload `lin-kv`. */
import type { Operation } from "../../checkers/history.ts";
import { checkRegisters } from "../../checkers/linearizability.ts";
import type { KvProtocol } from "../../../core/node/protocols.ts";
import { plural } from "../../../util/plural.ts";
import type { Random } from "../../../util/random.ts";
import type { RepliesOf } from "../reply_schema.ts";
import {
  requireClient,
  type Workload,
  type WorkloadClient,
} from "../workload.ts";
import {
  countAcknowledged,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { FIRST_PROBE_KEY, type KeyRotation, pickKey } from "./keys.ts";

/** The number of different values. With few of them, a compare-and-set often matches. */
const VALUE_COUNT = 5;

/** A client waits for this many mean latencies, but at least for `MIN_TIMEOUT_MS`. */
const TIMEOUT_LATENCIES = 10;
const MIN_TIMEOUT_MS = 1000;

const REGISTERS: KeyRotation = { atOnce: 3, operations: 60 };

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
    const value = random.int(VALUE_COUNT);
    return f === "write"
      ? { f, key, value }
      : { f, key, value: [value, random.int(VALUE_COUNT)] };
  },
  request({ f, key, value }) {
    if (f === "read") return { type: f, key };
    if (f === "write") return { type: f, key, value };
    const [from, to] = value as [number, number];
    return { type: f, key, from, to };
  },
  replies: REPLIES,
  keepsClients: true,
  timeoutMs: (meanLatencyMs) =>
    Math.max(MIN_TIMEOUT_MS, TIMEOUT_LATENCIES * meanLatencyMs),
  probe(_, number) {
    const key = FIRST_PROBE_KEY + number;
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
  const clients = new RegisterClients(options);
  return {
    ...linKvWorkload,
    generate: (random, _index, _nodes, client) =>
      clients.generate(random, requireClient(client)),
    keepsClient: () => true,
    leakLoad: {
      first: (key) => ({ f: "write", key, value: 1 }),
      repeated: [{ f: "read", key: 0 }],
    },
    picksClientsAtRandom: true,
    checkMore: (history) =>
      checkRegisters(history, undefined, { checkRefusals: true }),
    missingEvidence(history) {
      const hasOnlyWrites =
        countAcknowledged(history) === countAcknowledged(history, "write");
      return hasOnlyWrites ? "no-read" : undefined;
    },
    summary(history) {
      const operations = plural(countAcknowledged(history), "operation");
      return `the history of ${operations} is linearizable`;
    },
  };
}

/**
 * Maelstrom replaces a register once more processes than this have used it. A client
 * counts as a new process after each write with an unknown outcome.
 */
const MAX_PROCESSES = 20;
/** Gyre also replaces a register after this many operations, which keeps the check fast. */
const MAX_OPERATIONS = 1000;
/** The share of the updates that are a `write`. The others are a `cas`. */
const WRITE_SHARE = 1 / 3;

/** A register, and its use so far. */
interface Register {
  key: number;
  operations: number;
  unknownWrites: number;
}

/**
 * Generates operations as Maelstrom does. A group of two clients per node shares a
 * register: the first half of the group reads, and the second half updates. Maelstrom
 * refuses an incomplete group; here, its clients do both.
 */
class RegisterClients {
  readonly #groupSize: number;
  readonly #completeGroups: number;
  /** The current register of each group. */
  readonly #registers: Register[];
  #nextKey = 0;

  constructor({ nodeIds, concurrency }: WorkloadOptions) {
    this.#groupSize = 2 * nodeIds.length;
    const groups = concurrency / this.#groupSize;
    this.#completeGroups = Math.floor(groups);
    this.#registers = Array.from(
      { length: Math.ceil(groups) },
      () => this.#createRegister(),
    );
  }

  generate(random: Random, client: WorkloadClient): Operation {
    const index = this.#clientIndex(client);
    const group = Math.floor(index / this.#groupSize);
    const { key } = this.#useRegister(group, client);
    const isInFirstHalf = index % this.#groupSize < this.#groupSize / 2;
    const isRead = group < this.#completeGroups
      ? isInFirstHalf
      : random.chance(0.5);
    if (isRead) return { f: "read", key };
    const value = random.int(VALUE_COUNT);
    if (random.chance(WRITE_SHARE)) return { f: "write", key, value };
    return { f: "cas", key, value: [value, random.int(VALUE_COUNT)] };
  }

  /**
   * Returns a client's position among those of the workload, from 0. Ids are "c0",
   * "c1", …, but the first two per node belong to the clients that set the nodes up.
   */
  #clientIndex({ id }: WorkloadClient): number {
    const setUpClients = this.#groupSize;
    return Number(id.slice("c".length)) - setUpClients;
  }

  /** Counts an operation on a group's register, and returns that register or its replacement. */
  #useRegister(group: number, { id, history }: WorkloadClient): Register {
    const register = this.#registers[group];
    if (register === undefined) throw new RangeError(`Unknown client "${id}"`);
    const last = history.at(-1);
    if (last?.status === "info" && last.f !== "read") register.unknownWrites++;
    register.operations++;
    const maxUnknownWrites = Math.max(0, MAX_PROCESSES - this.#groupSize);
    const isUsedUp = register.unknownWrites > maxUnknownWrites ||
      register.operations > MAX_OPERATIONS;
    if (!isUsedUp) return register;
    const replacement = this.#createRegister();
    this.#registers[group] = replacement;
    return replacement;
  }

  #createRegister(): Register {
    return { key: this.#nextKey++, operations: 0, unknownWrites: 0 };
  }
}
