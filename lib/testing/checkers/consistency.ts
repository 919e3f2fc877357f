/** Consistency models of transactions, and the anomalies that they prohibit. */

/**
 * A consistency model, named as in Maelstrom's `--consistency-models`. See
 * https://jepsen.io/consistency for definitions.
 */
export type ConsistencyModel =
  | "read-uncommitted"
  | "strong-session-read-uncommitted"
  | "strong-read-uncommitted"
  | "read-committed"
  | "monotonic-view"
  | "monotonic-snapshot-read"
  | "monotonic-atomic-view"
  | "strong-session-read-committed"
  | "strong-read-committed"
  | "cursor-stability"
  | "consistent-view"
  | "forward-consistent-view"
  | "update-serializable"
  | "read-atomic"
  | "causal-cerone"
  | "prefix"
  | "update-atomic"
  | "parallel-snapshot-isolation"
  | "repeatable-read"
  | "snapshot-isolation"
  | "strong-session-snapshot-isolation"
  | "strong-snapshot-isolation"
  | "serializable"
  | "conflict-serializable"
  | "strong-session-serializable"
  | "strong-serializable"
  | "strict-serializable";

/**
 * Cycles of dependencies by Elle's names, the most severe first:
 * - `G0`: each transaction overwrites a value of the one before it.
 * - `G1c`: or reads a value of the one before it.
 * - `G-single-item`: or, once in the cycle, overwrites what the one before it read.
 * - `G-nonadjacent-item`: or does so several times, but never twice in a row.
 * - `G2-item`: or does so any number of times.
 */
export const CYCLES = [
  "G0",
  "G1c",
  "G-single-item",
  "G-nonadjacent-item",
  "G2-item",
] as const;

/** The name of a kind of cycle. */
export type Cycle = typeof CYCLES[number];

/**
 * Orders that a cycle may need besides data: none, that of each process, or
 * real time. The most severe cycles need none.
 */
export const CYCLE_ORDERS = ["", "-process", "-realtime"] as const;

/** Suffix of a cycle's name: the order that it needs besides data. */
export type CycleOrder = typeof CYCLE_ORDERS[number];

/** The anomalies that a consistency model prohibits. All models prohibit `G0`. */
interface Prohibited {
  /** The mildest prohibited cycle. All that are more severe are prohibited, too. */
  cycles: Cycle;
  /** The strongest order that transactions must respect. */
  order?: CycleOrder;
  /** `false` if transactions may read values of failed or unfinished ones. */
  dirtyReads?: false;
  /** Whether a transaction must read the same value of a key each time. */
  nonRepeatableReads?: true;
  /** Whether two transactions must not overwrite the same value after reading it. `G2-item` includes this. */
  lostUpdates?: true;
}

const READ_UNCOMMITTED: Prohibited = { cycles: "G0", dirtyReads: false };
const READ_COMMITTED: Prohibited = { cycles: "G1c" };
const CONSISTENT_VIEW: Prohibited = {
  cycles: "G-single-item",
  lostUpdates: true,
};
const READ_ATOMIC: Prohibited = { cycles: "G1c", nonRepeatableReads: true };
const UPDATE_ATOMIC: Prohibited = { ...READ_ATOMIC, lostUpdates: true };
const SNAPSHOT_ISOLATION: Prohibited = {
  ...UPDATE_ATOMIC,
  cycles: "G-nonadjacent-item",
};
const SERIALIZABLE: Prohibited = {
  cycles: "G2-item",
  nonRepeatableReads: true,
};
const BY_PROCESS = { order: "-process" } as const;
const IN_REAL_TIME = { order: "-realtime" } as const;

/** As in `elle.consistency-model`, for the anomalies that Gyre's checks find. */
const MODELS: Readonly<Record<ConsistencyModel, Prohibited>> = {
  "read-uncommitted": READ_UNCOMMITTED,
  "strong-session-read-uncommitted": { ...READ_UNCOMMITTED, ...BY_PROCESS },
  "strong-read-uncommitted": { ...READ_UNCOMMITTED, ...IN_REAL_TIME },
  "read-committed": READ_COMMITTED,
  "monotonic-view": READ_COMMITTED,
  "monotonic-snapshot-read": READ_COMMITTED,
  "monotonic-atomic-view": READ_COMMITTED,
  "strong-session-read-committed": { ...READ_COMMITTED, ...BY_PROCESS },
  "strong-read-committed": { ...READ_COMMITTED, ...IN_REAL_TIME },
  "cursor-stability": { ...READ_COMMITTED, lostUpdates: true },
  "consistent-view": CONSISTENT_VIEW,
  "forward-consistent-view": CONSISTENT_VIEW,
  "update-serializable": CONSISTENT_VIEW,
  "read-atomic": READ_ATOMIC,
  "causal-cerone": READ_ATOMIC,
  "prefix": READ_ATOMIC,
  "update-atomic": UPDATE_ATOMIC,
  "parallel-snapshot-isolation": UPDATE_ATOMIC,
  "repeatable-read": SERIALIZABLE,
  "snapshot-isolation": SNAPSHOT_ISOLATION,
  "strong-session-snapshot-isolation": {
    ...SNAPSHOT_ISOLATION,
    ...BY_PROCESS,
  },
  "strong-snapshot-isolation": { ...SNAPSHOT_ISOLATION, ...IN_REAL_TIME },
  "serializable": SERIALIZABLE,
  "conflict-serializable": SERIALIZABLE,
  "strong-session-serializable": { ...SERIALIZABLE, ...BY_PROCESS },
  "strong-serializable": { ...SERIALIZABLE, ...IN_REAL_TIME },
  "strict-serializable": { ...SERIALIZABLE, ...IN_REAL_TIME },
};

/** All consistency models, weaker ones first. */
export const CONSISTENCY_MODELS: readonly ConsistencyModel[] = Object.keys(
  MODELS,
) as ConsistencyModel[];

/** An anomaly that some consistency models allow, by the name of its check. */
export type Anomaly =
  | "incompatible-order"
  | "G1a"
  | "G1b"
  | "internal"
  | "non-repeatable-read"
  | "lost-update"
  | `${Cycle}${CycleOrder}`;

/**
 * The anomalies that must not occur if all of some consistency models hold.
 *
 * @throws {RangeError} A model doesn't exist.
 */
export function prohibitedBy(
  models: readonly ConsistencyModel[],
): ReadonlySet<Anomaly> {
  const anomalies = new Set<Anomaly>();
  for (const model of models) {
    if (!Object.hasOwn(MODELS, model)) {
      throw new RangeError(
        `'consistencyModels' must be some of ${
          CONSISTENCY_MODELS.join(", ")
        }: current value has ${JSON.stringify(model)}`,
      );
    }
    const { cycles, order = "", ...reads } = MODELS[model];
    if (reads.dirtyReads !== false) {
      for (const name of ["incompatible-order", "G1a", "G1b"] as const) {
        anomalies.add(name);
      }
    }
    if (reads.nonRepeatableReads) {
      anomalies.add("non-repeatable-read");
      // Elle compares a transaction's reads with its own operations only from read-atomic upwards.
      if (model !== "repeatable-read") anomalies.add("internal");
    }
    if (reads.lostUpdates) anomalies.add("lost-update");
    for (const cycle of CYCLES.slice(0, CYCLES.indexOf(cycles) + 1)) {
      anomalies.add(cycle);
      anomalies.add(`${cycle}${order}`);
    }
  }
  if (anomalies.has("G2-item")) anomalies.delete("lost-update");
  return anomalies;
}
