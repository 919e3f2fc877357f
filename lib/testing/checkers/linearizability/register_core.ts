/**
 * Shrinks a history that is not linearizable to a few operations that are
 * impossible, whatever the other operations did. Those few are its core.
 *
 * To drop an operation would be wrong: a lone read of 4 fails the checker only
 * because its write is missing. So a write or `cas` outside the core stays in
 * the check as an optional write, which may take effect or not.
 */
import type { HistoryEntry } from "../history.ts";
import {
  accepts,
  type Access,
  mayHaveWritten,
  needsWrite,
} from "./register_access.ts";
import { areImpossible, type Budget } from "./register_sweep.ts";

/** The largest number of states in one sweep. */
const MAX_STATES = 30_000;
/** After this many states in all sweeps, the core stays as large as it is. */
const MAX_TOTAL_STATES = 300_000;

/** Whether some operations are certainly impossible. */
type Test = (core: readonly Access[]) => boolean;

/**
 * Returns a core, and the writes of the values that it has found, in the order
 * of their requests.
 *
 * @param stuck The operation that the search could not get past.
 * @param accesses The operations that the checker has rejected, in the order of
 *   their requests.
 */
export function findCore(
  stuck: HistoryEntry,
  accesses: readonly Access[],
): Access[] {
  const writes = accesses.filter(mayHaveWritten);
  let statesLeft = MAX_TOTAL_STATES;
  const isImpossible: Test = (core) => {
    if (statesLeft <= 0) return false;
    const budget: Budget = { states: MAX_STATES };
    const result = areImpossible(core, listHelpers(core, writes), budget);
    statesLeft -= MAX_STATES - budget.states;
    return result;
  };
  const suspects = sortBySuspicion(stuck, accesses);
  const first = shrink(takeUntil(isImpossible, suspects), isImpossible);
  // A source is shown anyway, and can often replace the read that found its value.
  const sourcesFirst = new Set([...findSources(first, writes), ...first]);
  const core = removeGroups([...sourcesFirst], 1, isImpossible);
  const shown = new Set([...core, ...findSources(core, writes)]);
  return accesses.filter((access) => shown.has(access));
}

/** Goes back in time from the end of the stuck operation. Later operations come last. */
function sortBySuspicion(
  stuck: HistoryEntry,
  accesses: readonly Access[],
): Access[] {
  const isLater = ({ entry }: Access) => entry.invokedAt > stuck.completedAt;
  const begun = accesses.filter((access) => !isLater(access));
  return [...begun.reverse(), ...accesses.filter(isLater)];
}

/** Takes twice as many operations each time, until they are impossible. That finds the first conflict, and not a later one. */
function takeUntil(isImpossible: Test, suspects: Access[]): Access[] {
  for (let count = 1; count < suspects.length; count *= 2) {
    const taken = suspects.slice(0, count);
    if (isImpossible(taken)) return taken;
  }
  return suspects;
}

/** Removes ever smaller groups of operations. */
function shrink(suspects: Access[], isImpossible: Test): Access[] {
  let core = suspects;
  for (let size = core.length; size > 1;) {
    size = Math.ceil(size / 2);
    core = removeGroups(core, size, isImpossible);
  }
  return core;
}

/** Removes each group of one size, the last one first, if the rest stays impossible. */
function removeGroups(
  suspects: Access[],
  size: number,
  isImpossible: Test,
): Access[] {
  let core = suspects;
  for (let end = core.length; end > 0; end -= size) {
    const start = Math.max(0, end - size);
    const rest = core.toSpliced(start, end - start);
    if (isImpossible(rest)) core = rest;
  }
  return core;
}

/** Returns the writes outside a core that could explain one of its replies. */
function listHelpers(
  core: readonly Access[],
  writes: readonly Access[],
): Access[] {
  const members = new Set(core);
  return writes.filter((write) =>
    !members.has(write) &&
    core.some((user) =>
      write.entry.invokedAt <= user.endMs && accepts(user, write.after)
    )
  );
}

/** Gives each operation that needs a value its own write of that value: the last one to end. */
function findSources(
  core: readonly Access[],
  writes: readonly Access[],
): Set<Access> {
  // Two writes without an end give `NaN`, which `sort` treats as a tie.
  const byEnd = writes.toSorted((a, b) => a.endMs - b.endMs);
  const knownEnds = core.map(({ endMs }) => endMs).filter(Number.isFinite);
  const lastMs = Math.max(...knownEnds);
  const sources = new Set<Access>();
  for (const user of core.filter(needsWrite)) {
    const source = byEnd.findLast((write) =>
      write !== user && !sources.has(write) && accepts(user, write.after) &&
      write.entry.invokedAt <= Math.min(user.endMs, lastMs)
    );
    if (source) sources.add(source);
  }
  return sources;
}
