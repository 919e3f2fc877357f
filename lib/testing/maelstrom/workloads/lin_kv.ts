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
  type KeyOperations,
  type WorkloadOptions,
} from "../built_in.ts";
import { FIRST_PROBE_KEY, type KeyRotation, pickKey } from "./keys.ts";

/**
 * The number of different values. It is small so that a compare-and-set often
 * succeeds.
 */
const VALUE_COUNT = 5;

/**
 * A client's timeout is this multiple of the mean latency, and at least
 * `MIN_TIMEOUT_MS`.
 */
const TIMEOUT_LATENCY_FACTOR = 10;
const MIN_TIMEOUT_MS = 1000;

const REGISTER_ROTATION: KeyRotation = {
  activeKeyCount: 3,
  operationsPerKey: 60,
};

const REPLIES: RepliesOf<KvProtocol> = {
  read: { value: "any" },
  write: {},
  cas: {},
};

/**
 * The workload `lin-kv`: linearizable registers with `read`, `write` and `cas`.
 */
export const linKvWorkload: Workload = {
  dataKind: "registers",
  generate(random, index) {
    const key = pickKey(random, index, REGISTER_ROTATION);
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
    const [from, to] = value as [from: number, to: number];
    return { type: f, key, from, to };
  },
  replies: REPLIES,
  keepsClients: true,
  timeoutMs: (meanLatencyMs) =>
    Math.max(MIN_TIMEOUT_MS, TIMEOUT_LATENCY_FACTOR * meanLatencyMs),
  probe(_node, probeNumber) {
    const key = FIRST_PROBE_KEY + probeNumber;
    return [
      { f: "write", key, value: 1 },
      { f: "read", key },
      { f: "cas", key, value: [1, 2] },
    ];
  },
  check: (history) => checkRegisters(history),
};

/** Each register's first value is its key, which exposes a reply to another request. */
export const REGISTER_OPERATIONS: KeyOperations = {
  write: (key) => ({ f: "write", key, value: key }),
  read: (key) => ({ f: "read", key }),
  overwrite: (key, value) => ({ f: "write", key, value }),
  cas: (key, from, to) => ({ f: "cas", key, value: [from, to] }),
};

/** Creates the `lin-kv` workload for `gyre test`. */
export function linKvTest(options: WorkloadOptions): Workload {
  const clients = new RegisterClients(options);
  return {
    ...linKvWorkload,
    generate: (random, _index, _nodes, client) =>
      clients.generate(random, requireClient(client)),
    leakLoad: {
      createUpdate: (key) => ({ f: "write", key, value: 1 }),
      repeated: [{ f: "read", key: 0 }],
    },
    picksClientsAtRandom: true,
    check: (history) =>
      checkRegisters(history, undefined, {
        checkRefusals: options.forcesElections === true,
      }),
    checkForHints: (history) =>
      checkRegisters(history, undefined, { checkRefusals: true }),
    missingEvidence(history) {
      const hasOnlyWrites =
        countAcknowledged(history) === countAcknowledged(history, "write");
      return hasOnlyWrites ? "no-read" : undefined;
    },
    summary(history, _checks, hints = []) {
      const operations = plural(countAcknowledged(history), "operation");
      return hints.length > 0
        ? `Maelstrom's checker accepts the history of ${operations}`
        : `the history of ${operations} is linearizable`;
    },
  };
}

/**
 * Maelstrom replaces a register once more processes than this have used it. A
 * client counts as a new process after each write with an unknown outcome.
 */
const MAX_PROCESSES_PER_REGISTER = 20;
/**
 * Gyre also replaces a register after this many operations, which keeps the
 * check fast.
 */
const MAX_OPERATIONS_PER_REGISTER = 1000;
/** The share of the updates that are a `write`. The others are a `cas`. */
const WRITE_SHARE = 1 / 3;
/** The share of an incomplete group's operations that are reads. */
const INCOMPLETE_GROUP_READ_SHARE = 0.5;
/** The number of client ids that setting up one node uses. */
const SETUP_CLIENTS_PER_NODE = 2;

/**
 * A register's key, and the usage counts that decide when to replace the
 * register.
 */
interface Register {
  key: number;
  operationCount: number;
  unknownWriteCount: number;
}

/**
 * Generates operations as Maelstrom does. Clients form groups of twice the node
 * count, and each group shares a register. The first half of a group reads, and
 * the second half updates. Maelstrom rejects a client count that leaves an
 * incomplete group. Gyre lets the clients of such a group both read and update.
 */
class RegisterClients {
  readonly #setupClientCount: number;
  readonly #groupSize: number;
  readonly #completeGroupCount: number;
  /** The current register of each group. */
  readonly #registers: Register[];
  #nextKey = 0;

  constructor({ nodeIds, concurrency }: WorkloadOptions) {
    this.#setupClientCount = SETUP_CLIENTS_PER_NODE * nodeIds.length;
    this.#groupSize = 2 * nodeIds.length;
    const fractionalGroupCount = concurrency / this.#groupSize;
    this.#completeGroupCount = Math.floor(fractionalGroupCount);
    this.#registers = Array.from(
      { length: Math.ceil(fractionalGroupCount) },
      () => this.#createRegister(),
    );
  }

  generate(random: Random, client: WorkloadClient): Operation {
    const index = this.#clientIndex(client);
    const group = Math.floor(index / this.#groupSize);
    const { key } = this.#useRegister(group, client);
    const isInFirstHalf = index % this.#groupSize < this.#groupSize / 2;
    const isGroupComplete = group < this.#completeGroupCount;
    const isRead = isGroupComplete
      ? isInFirstHalf
      : random.chance(INCOMPLETE_GROUP_READ_SHARE);
    if (isRead) return { f: "read", key };
    const value = random.int(VALUE_COUNT);
    if (random.chance(WRITE_SHARE)) return { f: "write", key, value };
    return { f: "cas", key, value: [value, random.int(VALUE_COUNT)] };
  }

  /**
   * Returns a client's zero-based index among the workload's clients. Client
   * ids are "c0", "c1", …, but the lowest ids belong to the setup clients.
   */
  #clientIndex({ id }: WorkloadClient): number {
    return Number(id.slice("c".length)) - this.#setupClientCount;
  }

  /**
   * Counts an operation on a group's register, and also counts the client's
   * previous operation if that was a write with an unknown outcome. Returns the
   * register, or its replacement if a limit is exceeded.
   */
  #useRegister(group: number, { id, history }: WorkloadClient): Register {
    const register = this.#registers[group];
    if (register === undefined) throw new RangeError(`Unknown client "${id}"`);
    const lastEntry = history.at(-1);
    // The status "info" means that the outcome is unknown.
    const wasUnknownWrite = lastEntry?.status === "info" &&
      lastEntry.f !== "read";
    if (wasUnknownWrite) register.unknownWriteCount++;
    register.operationCount++;
    if (!this.#needsReplacement(register)) return register;
    const replacement = this.#createRegister();
    this.#registers[group] = replacement;
    return replacement;
  }

  #needsReplacement(register: Register): boolean {
    // Each client of the group is one process, and each unknown write adds another.
    // A group that exceeds the limit by itself keeps its register until the first
    // unknown write, instead of replacing it at every operation.
    const maxUnknownWrites = Math.max(
      0,
      MAX_PROCESSES_PER_REGISTER - this.#groupSize,
    );
    return register.unknownWriteCount > maxUnknownWrites ||
      register.operationCount > MAX_OPERATIONS_PER_REGISTER;
  }

  #createRegister(): Register {
    return { key: this.#nextKey++, operationCount: 0, unknownWriteCount: 0 };
  }
}
