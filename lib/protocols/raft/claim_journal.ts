/** Decides whether a starting node continues from its journal. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Journal } from "./journal.ts";
import { readOwner } from "./storage.ts";

/**
 * Locks an initialized node's journal. If the node must not continue from it, sets
 * it aside, and returns a view that reads as empty.
 *
 * @throws {Error} The journal is in use, or a new test would replace real data.
 */
export function claimJournal(journal: Journal, node: AnyNode): Journal {
  journal.lock?.();
  if (!node.isJournalOutdated && !isOfEarlierTest(journal, node)) {
    return journal;
  }
  journal.setAside?.();
  return {
    read: () => [],
    append: (line) => journal.append(line),
    replace: (line) => journal.replace(line),
  };
}

function isOfEarlierTest(journal: Journal, node: AnyNode): boolean {
  const beginsTest = node.isInTest && !node.isRestarted;
  const owner = beginsTest ? readOwner(journal.read()) : undefined;
  if (owner === undefined) return false;
  if (owner.isOfTest) return true;
  throw new Error(
    `a test begins without data, but the journal of ${node.nodeId} may hold that of a real cluster: give the test another directory`,
  );
}
