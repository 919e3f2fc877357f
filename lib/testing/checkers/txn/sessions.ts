/**
 * Session guarantees for registers: monotonic reads, and reading one's own writes.
 * A session is all accesses to one key on one node, between two of its restarts.
 */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { processOf } from "../incarnations.ts";
import type { Access } from "./accesses.ts";
import { INITIAL_VALUE, type VersionOrders } from "./version_orders.ts";

/**
 * The first and the last value of an access, as canonical JSON. They differ if
 * it both read and wrote.
 */
interface Step {
  entry: HistoryEntry;
  first: string;
  last: string;
}

/** Two successive steps of a session, between which the value changed. */
interface Change {
  before: Step;
  after: Step;
}

/**
 * Adds to `orders` the sequence in which each session saw its values. A session that
 * returned to an earlier value adds nothing, because it contradicts itself.
 *
 * @returns A problem for each return to an earlier value.
 */
export function addSessionOrders(
  accesses: readonly Access[],
  orders: VersionOrders,
): Problem[] {
  const problems: Problem[] = [];
  for (const session of groupBySession(accesses).values()) {
    const { key } = session[0];
    const steps = session.map(toStep);
    const changes = findChanges(steps);
    const reversals = changes.filter((change) => isReversal(change, steps));
    for (const change of reversals) problems.push(reportReversal(key, change));
    if (reversals.length > 0) continue;
    for (const { before, after } of changes) {
      orders.get(key)?.add(before.last, after.first);
    }
  }
  return problems;
}

/** Finds reads of a value that is older than one whose write the session had confirmed. */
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
    const read = canonical(access.read);
    const missed = writesBySession.get(sessionId(access))?.find((write) => {
      if (!precedes(write, access)) return false;
      const written = canonical(write.written);
      return read !== written && order.reaches(read, written);
    });
    if (missed) yield reportMissedWrite(access, missed);
  }
}

function sessionId({ entry, key }: Access): string {
  return `${processOf(entry)} ${key}`;
}

/** Leaves out transactions during which the node restarted, as their session is unknown. */
function groupBySession(
  accesses: readonly Access[],
): Map<string, NonEmpty<Access>> {
  const known = accesses.filter(({ entry }) => entry.incarnation !== undefined);
  return groupBy(known, sessionId);
}

function toStep({ entry, read, written }: Access): Step {
  const first = canonical(read === undefined ? written : read);
  const last = written === undefined ? first : canonical(written);
  return { entry, first, last };
}

function precedes(a: Step | Access, b: Step | Access): boolean {
  return a.entry.completedAt < b.entry.invokedAt;
}

/** Compares each step with the latest one that had ended before it began. */
function findChanges(steps: readonly Step[]): Change[] {
  const changes: Change[] = [];
  const earlier: Step[] = [];
  for (const after of steps) {
    const before = earlier.findLast((step) => precedes(step, after));
    if (before && before.last !== after.first) changes.push({ before, after });
    earlier.push(after);
  }
  return changes;
}

/** Whether a change leads back to a value that the session had already left. */
function isReversal(
  { before, after }: Change,
  steps: readonly Step[],
): boolean {
  const value = after.first;
  if (value === INITIAL_VALUE) return true;
  return steps.some((step) =>
    precedes(step, before) && (step.first === value || step.last === value)
  );
}

function reportReversal(key: string, { before, after }: Change): Problem {
  const { index, node } = after.entry;
  const text =
    `operation ${index} read ${after.first} of key ${key} again, after ${node} had ${before.last} in operation ${before.entry.index}`;
  const entries = [after.entry, before.entry];
  const values = [after.first, before.last].map(parseCanonical);
  return keyProblem("stale-read", entries, text, parseCanonical(key), values);
}

function reportMissedWrite(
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
