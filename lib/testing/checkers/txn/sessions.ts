/**
 * Checks two session guarantees for registers: monotonic reads and read-your-writes.
 * A session consists of all accesses to one key on one node between restarts.
 */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { processOf } from "../incarnations.ts";
import type { Access } from "./accesses.ts";
import type { Graph } from "./graph.ts";
import { INITIAL_VALUE, type VersionOrders } from "./version_orders.ts";

/**
 * The first and last values that a transaction saw in a register, as canonical JSON.
 * They can differ only if the transaction read the register and then wrote it.
 */
interface Observation {
  entry: HistoryEntry;
  firstValue: string;
  lastValue: string;
}

/** Two successive observations in a session, between which the value changed. */
interface ValueChange {
  before: Observation;
  after: Observation;
}

/**
 * Checks monotonic reads, and adds the order in which each session saw its values to
 * `orders`. A session that reverted to an earlier value contradicts itself, so its
 * order is not added.
 *
 * @returns A problem for each reversal to an earlier value.
 */
export function addSessionOrders(
  accesses: readonly Access[],
  orders: VersionOrders,
): Problem[] {
  const problems: Problem[] = [];
  for (const session of groupBySession(accesses).values()) {
    const { key } = session[0];
    const observations = session.map(toObservation);
    const changes = findChanges(observations);
    const reversals = changes.filter((change) =>
      isReversal(change, observations)
    );
    for (const change of reversals) problems.push(reversalProblem(key, change));
    if (reversals.length > 0) continue;
    for (const { before, after } of changes) {
      // A key that no committed transaction wrote has no order to extend.
      orders.get(key)?.add(before.lastValue, after.firstValue);
    }
  }
  return problems;
}

/**
 * Finds reads that return a value older than a write confirmed earlier in the
 * session.
 */
export function* findMissedOwnWrites(
  accesses: readonly Access[],
  orders: VersionOrders,
): Generator<Problem> {
  const writesBySession = groupBySession(
    accesses.filter(({ written }) => written !== undefined),
  );
  for (const access of accesses) {
    const order = orders.get(access.key);
    if (access.read === undefined || order === undefined) continue;
    const readJson = canonical(access.read);
    const ownWrites = writesBySession.get(sessionId(access));
    const missed = ownWrites?.find((write) =>
      precedes(write, access) &&
      isOlder(readJson, canonical(write.written), order)
    );
    if (missed) yield missedWriteProblem(access, missed);
  }
}

/** Whether `value` comes strictly before `other` in a register's version order. */
function isOlder(value: string, other: string, order: Graph<string>): boolean {
  return value !== other && order.reaches(value, other);
}

function sessionId({ entry, key }: Access): string {
  return `${processOf(entry)} ${key}`;
}

/**
 * Groups accesses by session. Skips transactions during which the node restarted,
 * because their session is unknown.
 */
function groupBySession(
  accesses: readonly Access[],
): Map<string, NonEmpty<Access>> {
  const withKnownSession = accesses.filter(({ entry }) =>
    entry.incarnation !== undefined
  );
  return groupBy(withKnownSession, sessionId);
}

function toObservation({ entry, read, written }: Access): Observation {
  // `??` would be wrong here, because a read of the initial value returns `null`.
  const firstValue = canonical(read === undefined ? written : read);
  const lastValue = written === undefined ? firstValue : canonical(written);
  return { entry, firstValue, lastValue };
}

/** Whether the transaction of `a` completed before that of `b` started. */
function precedes(a: Observation | Access, b: Observation | Access): boolean {
  return a.entry.completedAt < b.entry.invokedAt;
}

/**
 * Finds value changes by comparing each observation with the last one that precedes
 * it. Concurrent observations are not compared, because their order is unknown.
 */
function findChanges(observations: readonly Observation[]): ValueChange[] {
  const changes: ValueChange[] = [];
  const earlier: Observation[] = [];
  for (const after of observations) {
    const before = earlier.findLast((observation) =>
      precedes(observation, after)
    );
    if (before && before.lastValue !== after.firstValue) {
      changes.push({ before, after });
    }
    earlier.push(after);
  }
  return changes;
}

/**
 * Whether a change reverts to the initial value, or to a value seen earlier in the
 * session.
 */
function isReversal(
  { before, after }: ValueChange,
  observations: readonly Observation[],
): boolean {
  const value = after.firstValue;
  if (value === INITIAL_VALUE) return true;
  return observations.some((observation) => {
    const sawValue = observation.firstValue === value ||
      observation.lastValue === value;
    return sawValue && precedes(observation, before);
  });
}

function reversalProblem(key: string, { before, after }: ValueChange): Problem {
  const { index, node } = after.entry;
  const text =
    `operation ${index} read ${after.firstValue} of key ${key} again, after ${node} had ${before.lastValue} in operation ${before.entry.index}`;
  const entries = [after.entry, before.entry];
  const values = [after.firstValue, before.lastValue].map(parseCanonical);
  return keyProblem("stale-read", entries, text, parseCanonical(key), values);
}

function missedWriteProblem(
  { entry, key, read }: Access,
  write: Access,
): Problem {
  const older = canonical(read);
  const newer = canonical(write.written);
  const text =
    `operation ${entry.index} read ${older} of key ${key}, after ${entry.node} had confirmed the later ${newer} in operation ${write.entry.index}`;
  const entries = [entry, write.entry];
  const values = [read, write.written];
  return keyProblem("stale-read", entries, text, parseCanonical(key), values);
}
