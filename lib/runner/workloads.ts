/** Maelstrom's workloads, with operations generated in its proportions. */
import { plural } from "../util/plural.ts";
import type { Random } from "../util/random.ts";
import { checkCounter } from "../checkers/counter.ts";
import { problem } from "../checkers/finding.ts";
import { checkSet } from "../checkers/set.ts";
import type { ConsistencyModel } from "../checkers/consistency.ts";
import type { Finding, HistoryEntry, Operation } from "../checkers/history.ts";
import { checkRegisters } from "../checkers/linearizability.ts";
import { checkListAppend } from "../checkers/list_append.ts";
import { checkTransactions } from "../checkers/transactions.ts";
import type { Workload } from "../sim/workloads/workload.ts";
import {
  broadcastWorkload,
  echoWorkload,
  gCounterWorkload,
  gSetWorkload,
  kafkaWorkload,
  linKvWorkload,
  pnCounterWorkload,
  txnListAppendWorkload,
  txnRwRegisterWorkload,
  uniqueIdsWorkload,
} from "../sim/workloads/workloads.ts";

/** Options that change which operations are generated, and how they are checked. */
export interface WorkloadOptions {
  /** The consistency models that transactions must keep to. */
  consistencyModels: readonly ConsistencyModel[];
  /** The number of keys that transactions use at a time. */
  keyCount: number;
  /** The largest number of operations in a transaction. */
  maxTxnLength: number;
  /** The largest number of writes to a key. Then a new key replaces it. */
  maxWritesPerKey: number;
}

/** A workload of a test. */
export interface TestWorkload extends Workload {
  /**
   * Operations whose clients stay when they get no answer: those that change
   * nothing, or all. Other clients are replaced, so a late reply to them can't be
   * delivered.
   */
  keepsClient(operation: Operation): boolean;
  /** Checks more than Maelstrom does. Called after `check`, with the same history. */
  checkMore?(history: readonly HistoryEntry[]): Finding[];
}

const ALWAYS = () => true;
const NEVER = () => false;
const IF_READ = ({ f }: Operation) => f === "read";

/** Half of the operations are reads. The others get 0, 1, 2, … as their value. */
function mixedWithReads(): Workload["generate"] {
  let next = 0;
  return (random) =>
    random.chance(0.5) ? { f: "read" } : { f: "add", value: next++ };
}

/** Checks that each acknowledged message of a log was returned by a poll, as Maelstrom does. */
function checkPolled(history: readonly HistoryEntry[]): Finding[] {
  const polled = new Set<string>();
  for (const { f, status, result } of history) {
    if (f !== "poll" || status !== "ok") continue;
    for (const [key, messages] of Object.entries(result as Polled)) {
      for (const [offset] of messages ?? []) polled.add(`${offset} ${key}`);
    }
  }
  const unseen = history.filter(({ f, status, key, result }) =>
    f === "send" && status === "ok" && !polled.has(`${result} ${key}`)
  );
  const [first] = unseen;
  if (first === undefined) return [];
  const text = `no poll returned ${
    plural(unseen.length, "acknowledged message")
  }, for example ${first.value} of key "${first.key}": they are lost, or the last polls took more than 10 s`;
  const facts = { keys: [first.key], values: [first.value] };
  return [{
    check: "unseen",
    outcome: "fail",
    ...problem("missing-values", [first], text, facts),
  }];
}

/** By key: the offsets and messages that a poll returned. */
type Polled = Record<string, [offset: number, message: unknown][] | null>;

/** Splits checks into those that Maelstrom makes, too, and the others. */
function lenient(
  check: Workload["check"],
  others: readonly string[],
): Pick<TestWorkload, "check" | "checkMore"> {
  const isOther = ({ check }: Finding) => others.includes(check);
  let more: Finding[] = [];
  return {
    check(history) {
      const findings = check(history);
      more = findings.filter(isOther);
      return findings.filter((one) => !isOther(one));
    },
    checkMore: () => more,
  };
}

/** The number of operations on a register, after which a new one replaces it. */
const REGISTER_OPERATIONS = 1000;
/** The number of registers of a group of clients. */
const MAX_REGISTERS = 1_000_000;
/** The number of different values of a register: few, so that a `cas` may succeed. */
const REGISTER_VALUES = 5;

/** Two clients per node share a register, as in Maelstrom. Half of the operations are reads. */
function registerOperations(): Workload["generate"] {
  const counts: number[] = [];
  return (random, _, nodes, client) => {
    const number = Number(client?.id.slice(1) ?? 1) - 1;
    const group = Math.floor(number / (2 * nodes.length));
    const count = counts[group] = (counts[group] ?? 0) + 1;
    const key = group * MAX_REGISTERS + Math.floor(count / REGISTER_OPERATIONS);
    if (random.chance(0.5)) return { f: "read", key };
    const value = random.int(REGISTER_VALUES);
    return random.chance(1 / 3)
      ? { f: "write", key, value }
      : { f: "cas", key, value: [value, random.int(REGISTER_VALUES)] };
  };
}

/**
 * Checks what Maelstrom checks of a set: the last reads contain all elements that
 * were added. They may contain others, and repeat some.
 */
function checkLastReads(history: readonly HistoryEntry[]): Finding[] {
  const added = new Set(
    history.filter(({ f, status }) => f === "add" && status !== "fail")
      .map(({ value }) => value),
  );
  const last = history.filter(({ f, final }) => f === "add" || final);
  return checkSet(last.map((entry) => {
    if (!Array.isArray(entry.result)) return entry;
    const result = [...new Set(entry.result)].filter((one) => added.has(one));
    return { ...entry, result };
  }));
}

/** Checks what Maelstrom checks of a counter: the last reads. */
function checkLastSums(history: readonly HistoryEntry[]): Finding[] {
  return checkCounter(
    history.filter(({ f, final }) => f === "add" || final),
  );
}

/** The workloads, by name. */
const WORKLOADS: Readonly<
  Record<string, (options: WorkloadOptions) => TestWorkload>
> = {
  broadcast: () => ({
    ...broadcastWorkload,
    generate: mixedWithReads(),
    keepsClient: IF_READ,
    check: checkLastReads,
    checkMore: (history) => checkSet(history, { ownWrites: true }),
  }),
  echo: () => ({
    ...echoWorkload,
    generate: (random) => ({
      f: "echo",
      value: `Please echo ${random.int(128)}`,
    }),
    keepsClient: NEVER,
  }),
  "g-counter": () => ({
    ...gCounterWorkload,
    generate: (random) =>
      random.chance(0.5) ? { f: "read" } : { f: "add", value: random.int(5) },
    keepsClient: NEVER,
    check: checkLastSums,
    checkMore: (history) => checkCounter(history, { ownWrites: true }),
  }),
  "g-set": () => ({
    ...gSetWorkload,
    generate: mixedWithReads(),
    keepsClient: NEVER,
    check: checkLastReads,
    checkMore: (history) => checkSet(history, { ownWrites: true }),
  }),
  kafka: () => ({
    ...kafkaWorkload,
    keepsClient: NEVER,
    ...lenient(
      (history) => [...kafkaWorkload.check(history), ...checkPolled(history)],
      ["committed", "unrequested"],
    ),
  }),
  "lin-kv": () => ({
    ...linKvWorkload,
    generate: registerOperations(),
    keepsClient: ALWAYS,
    checkMore: (history) =>
      checkRegisters(history, undefined, { checkRefusals: true }),
  }),
  "pn-counter": () => ({
    ...pnCounterWorkload,
    generate: (random) =>
      random.chance(0.5)
        ? { f: "read" }
        : { f: "add", value: random.int(10) - 5 },
    keepsClient: NEVER,
    check: checkLastSums,
    checkMore: (history) => checkCounter(history, { ownWrites: true }),
  }),
  "txn-list-append": (options) => ({
    ...txnListAppendWorkload,
    ...transactions("append", options, checkListAppend),
  }),
  "txn-rw-register": (options) => {
    const checked = transactions("w", options, checkTransactions);
    return {
      ...txnRwRegisterWorkload,
      ...checked,
      // A transaction's reads of its own writes, and values that nobody wrote.
      ...lenient(checked.check, ["internal", "unwritten"]),
    };
  },
  "unique-ids": () => ({ ...uniqueIdsWorkload, keepsClient: ALWAYS }),
};

/** The names of all workloads. */
export const WORKLOAD_NAMES: readonly string[] = Object.keys(WORKLOADS);

/**
 * Creates a workload with its own state.
 *
 * @param name One of {@linkcode WORKLOAD_NAMES}.
 * @param options Its options.
 */
export function createWorkload(
  name: string,
  options: WorkloadOptions,
): TestWorkload {
  return WORKLOADS[name]!(options);
}

/** Generates and checks transactions. Maelstrom asks for nothing at the end. */
function transactions(
  write: "w" | "append",
  options: WorkloadOptions,
  check: typeof checkTransactions,
): Pick<TestWorkload, "generate" | "final" | "check" | "keepsClient"> {
  const { consistencyModels, maxTxnLength } = options;
  const keys = new Keys(options);
  return {
    generate: (random) => ({
      f: "txn",
      value: Array.from({ length: 1 + random.int(maxTxnLength) }, () => {
        if (random.chance(0.5)) return ["r", keys.pick(random), null];
        const [key, value] = keys.write(random);
        return [write, key, value];
      }),
    }),
    final: () => [],
    check: (history) => check(history, { consistencyModels }),
    keepsClient: ALWAYS,
  };
}

/** Keys that transactions use: each of them half as often as the one after it. */
class Keys {
  readonly #active: number[];
  readonly #writes: Map<number, number> = new Map();
  readonly #maxWrites: number;
  #next: number;

  constructor({ keyCount, maxWritesPerKey }: WorkloadOptions) {
    this.#active = Array.from({ length: keyCount }, (_, key) => key);
    this.#next = keyCount;
    this.#maxWrites = maxWritesPerKey;
  }

  pick(random: Random): number {
    return this.#active[this.#place(random)]!;
  }

  /** Picks a key and the next value for it. */
  write(random: Random): [key: number, value: number] {
    const place = this.#place(random);
    let key = this.#active[place]!;
    if (this.#writes.get(key) === this.#maxWrites) {
      this.#writes.delete(key);
      key = this.#active[place] = this.#next++;
    }
    const value = 1 + (this.#writes.get(key) ?? 0);
    this.#writes.set(key, value);
    return [key, value];
  }

  #place(random: Random): number {
    const count = this.#active.length;
    const sum = 2 ** count - 1; // 1 + 2 + 4 + …
    return Math.floor(Math.log2(1 + random.fraction() * sum)) % count;
  }
}
