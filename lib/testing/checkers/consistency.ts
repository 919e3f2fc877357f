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
 * The kinds of dependency cycle, most severe first. The names are from Elle, Jepsen's
 * transaction checker.
 * - `G0`: each transaction overwrites a value that its predecessor wrote.
 * - `G1c`: each transaction overwrites or reads a value that its predecessor wrote.
 * - `G-single-item`: like `G1c`, with one anti-dependency: a transaction overwrites
 *   a value that its predecessor read.
 * - `G-nonadjacent-item`: with several anti-dependencies, but never two in a row.
 * - `G2-item`: with any number of anti-dependencies.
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
 * The suffixes of cycles' names, the most severe first. A cycle without a suffix
 * follows from reads and writes alone. The others also rely on the order of each
 * client's requests, or on the order of all requests in real time.
 */
export const CYCLE_ORDERS = ["", "-process", "-realtime"] as const;

/** The suffix of a cycle's name. */
export type CycleOrder = typeof CYCLE_ORDERS[number];

/** The rules of a consistency model. All models prohibit `G0`. */
interface Rules {
  /** All cycles that precede this one in {@linkcode CYCLES} are prohibited, too. */
  mildestProhibitedCycle: Cycle;
  /** The strongest order that transactions must respect. */
  order?: CycleOrder;
  /**
   * Whether a transaction may read aborted or intermediate writes. If so, reads may
   * also disagree on the order of a list.
   */
  allowsDirtyReads?: true;
  /** Whether a transaction must read the same value of a key each time. */
  requiresRepeatableReads?: true;
  /** Whether two transactions must not overwrite the same value after reading it. */
  prohibitsLostUpdates?: true;
}

const READ_UNCOMMITTED: Rules = {
  mildestProhibitedCycle: "G0",
  allowsDirtyReads: true,
};
const READ_COMMITTED: Rules = { mildestProhibitedCycle: "G1c" };
const CONSISTENT_VIEW: Rules = {
  mildestProhibitedCycle: "G-single-item",
  prohibitsLostUpdates: true,
};
const READ_ATOMIC: Rules = {
  mildestProhibitedCycle: "G1c",
  requiresRepeatableReads: true,
};
const UPDATE_ATOMIC: Rules = { ...READ_ATOMIC, prohibitsLostUpdates: true };
const SNAPSHOT_ISOLATION: Rules = {
  ...UPDATE_ATOMIC,
  mildestProhibitedCycle: "G-nonadjacent-item",
};
// This needs no `prohibitsLostUpdates`, because a lost update is a case of `G2-item`.
const SERIALIZABLE: Rules = {
  mildestProhibitedCycle: "G2-item",
  requiresRepeatableReads: true,
};
const BY_PROCESS = { order: "-process" } as const;
const IN_REAL_TIME = { order: "-realtime" } as const;

/**
 * The rules of each model. They follow Elle's `elle.consistency-model`, restricted
 * to the anomalies that Gyre can detect.
 */
const MODELS: Readonly<Record<ConsistencyModel, Rules>> = {
  "read-uncommitted": READ_UNCOMMITTED,
  "strong-session-read-uncommitted": { ...READ_UNCOMMITTED, ...BY_PROCESS },
  "strong-read-uncommitted": { ...READ_UNCOMMITTED, ...IN_REAL_TIME },
  "read-committed": READ_COMMITTED,
  "monotonic-view": READ_COMMITTED,
  "monotonic-snapshot-read": READ_COMMITTED,
  "monotonic-atomic-view": READ_COMMITTED,
  "strong-session-read-committed": { ...READ_COMMITTED, ...BY_PROCESS },
  "strong-read-committed": { ...READ_COMMITTED, ...IN_REAL_TIME },
  "cursor-stability": { ...READ_COMMITTED, prohibitsLostUpdates: true },
  "consistent-view": CONSISTENT_VIEW,
  "forward-consistent-view": CONSISTENT_VIEW,
  "update-serializable": CONSISTENT_VIEW,
  "read-atomic": READ_ATOMIC,
  "causal-cerone": READ_ATOMIC,
  "prefix": READ_ATOMIC,
  "update-atomic": UPDATE_ATOMIC,
  "parallel-snapshot-isolation": UPDATE_ATOMIC,
  // Adya's repeatable read is weaker only for predicate reads, which no workload has.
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

/** All consistency models, roughly from weakest to strongest. Some are incomparable. */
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
 * Returns the anomalies that at least one of the models prohibits. Omits
 * `lost-update` if the result includes `G2-item`.
 *
 * @throws {RangeError} One of `models` is not in {@linkcode CONSISTENCY_MODELS}.
 */
export function prohibitedBy(
  models: readonly ConsistencyModel[],
): ReadonlySet<Anomaly> {
  const anomalies = new Set(models.flatMap(listProhibited));
  // A lost update is a special case of `G2-item`, so it would be reported twice.
  if (anomalies.has("G2-item")) anomalies.delete("lost-update");
  return anomalies;
}

function listProhibited(model: ConsistencyModel): Anomaly[] {
  if (!Object.hasOwn(MODELS, model)) {
    const knownNames = CONSISTENCY_MODELS.join(", ");
    const unknown = JSON.stringify(model);
    throw new RangeError(
      `'consistencyModels' must be some of ${knownNames}: current value has ${unknown}`,
    );
  }
  const rules = MODELS[model];
  const anomalies: Anomaly[] = [];
  if (!rules.allowsDirtyReads) {
    anomalies.push("incompatible-order", "G1a", "G1b");
  }
  if (rules.requiresRepeatableReads) {
    anomalies.push("non-repeatable-read");
    // Elle prohibits `internal` only in models that imply read-atomic.
    if (model !== "repeatable-read") anomalies.push("internal");
  }
  if (rules.prohibitsLostUpdates) anomalies.push("lost-update");
  const mildestIndex = CYCLES.indexOf(rules.mildestProhibitedCycle);
  for (const cycle of CYCLES.slice(0, mildestIndex + 1)) {
    anomalies.push(cycle);
    if (rules.order) anomalies.push(`${cycle}${rules.order}`);
  }
  return anomalies;
}
