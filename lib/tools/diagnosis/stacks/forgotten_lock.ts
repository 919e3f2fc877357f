/**
 * Marks the source line at which a node took a lock that it never released.
 * Only a repeat of the run can find that line. Without it, the verdict warns
 * that the waiting lines may be correct.
 */
import { runtimeOfSource, RUNTIMES } from "../../languages/runtimes.ts";
import { findLockWaits } from "../analysis/stuck.ts";
import { createNotes } from "../words/note.ts";
import { findNestedLock } from "./nested_lock.ts";
import { MAX_PLACES, repeatMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

const WAITS_MAY_BE_INNOCENT =
  "The lines that wait for a lock may be correct: they only wait. Gyre doesn't know which line took it.";

/** The rule for a lock that was never released. */
export const FORGOTTEN_LOCK: StackRule = {
  places: ({ lines }) =>
    (lines?.unreleased ?? []).slice(0, MAX_PLACES).flatMap(({ node, stack }) =>
      repeatMarks(stack, {
        kind: "unreleased-lock",
        label: "Locked here",
        text: `${node} never released this lock`,
        brief: "Took a lock that was never released",
      })
    ),
  caveats({ result, stacks, lines }) {
    const knowsHolder = Boolean(
      lines?.unreleased?.length || findNestedLock(result),
    );
    if (knowsHolder || !findLockWaits(result, stacks?.node)) return [];
    return createNotes("innocent-waits", WAITS_MAY_BE_INNOCENT);
  },
  // The stacks of a silent node that waits for a lock already show the waiting lines.
  hasLines({ result }, { silent: silentNode, waitsForLock }) {
    const lockWaits = findLockWaits(result, silentNode);
    // Another rule handles a node in an endless loop.
    if (!lockWaits || silentNode === result.looping) return false;
    // A repeat is worthwhile only if it can find the line that took the lock, or
    // count how often the lock was taken and released.
    const findsHolder = RUNTIMES.some(({ stacks, observer }) =>
      stacks?.unit === lockWaits.unit && observer?.findsLocks
    );
    const countsLocks = lockWaits.threads.flat().some(({ file = "" }) =>
      runtimeOfSource(file)?.observer?.isPortable
    );
    const needsRepeat = waitsForLock && (findsHolder || countsLocks);
    return !needsRepeat;
  },
};
