/**
 * Checks internal consistency: each read of a list must agree with the other reads
 * and appends in the same transaction.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Anomaly } from "../consistency.ts";
import { parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import type { Checklist } from "./checklist.ts";
import {
  formatList,
  invalidReadProblem,
  type ListRead,
  toElements,
} from "./lists.ts";
import { completedOperations, type TxnOperation } from "./operations.ts";

interface InternalCheckOptions {
  prohibited: ReadonlySet<Anomaly>;
  /** Whether to report only what Elle, the checker that Maelstrom uses, would find. */
  likeElle: boolean;
}

/**
 * A transaction's view of a list, based on its operations so far. Elements are
 * canonical JSON.
 */
interface ListView {
  /** The elements that the transaction has appended. */
  appended: string[];
  /** The expected end of the list: the last read's result, if any, plus later appends. */
  suffix: string[];
  /** True once the transaction has read the list. */
  isSuffixWholeList: boolean;
  /** Whether the transaction's latest operation on the list was a read of `null`. */
  hasJustReadNull: boolean;
}

/** Adds the internal anomalies of a committed transaction to the checklist. */
export function checkInternalConsistency(
  reader: HistoryEntry,
  options: InternalCheckOptions,
  checklist: Checklist,
): void {
  const operations = completedOperations(reader);
  const viewsByKey = new Map<string, ListView>();
  for (const [i, [action, rawKey, value]] of operations.entries()) {
    const key = canonical(rawKey);
    const view = getOrInsert(viewsByKey, key, createEmptyView);
    if (action === "append") {
      view.appended.push(canonical(value));
      view.suffix.push(canonical(value));
      view.hasJustReadNull = false;
      continue;
    }

    const read = { reader, key, elements: toElements(value) };
    // If reads needn't be repeatable, other transactions may change the list at any
    // time, so only the transaction's own appends are required.
    const contradiction = options.prohibited.has("non-repeatable-read")
      ? findUnexpectedChange(read, value, view, options)
      : findMissingAppend(read, view);
    if (contradiction) checklist.add("internal", contradiction);
    // Elle classifies a read of the transaction's own later append as `G1c` (a cycle
    // of reads and writes), because the transaction depends on itself.
    const futureRead = findFutureRead(read, operations.slice(i + 1));
    if (futureRead && options.prohibited.has("G1c")) {
      checklist.add(options.likeElle ? "G1c" : "internal", futureRead);
    }
    view.suffix = read.elements;
    view.isSuffixWholeList = true;
    view.hasJustReadNull = value === null;
  }
}

function createEmptyView(): ListView {
  return {
    appended: [],
    suffix: [],
    isSuffixWholeList: false,
    hasJustReadNull: false,
  };
}

/**
 * Finds a read that doesn't match the transaction's previous read and appends.
 *
 * @param rawResult The result as the node returned it, for the report.
 */
function findUnexpectedChange(
  read: ListRead,
  rawResult: unknown,
  view: ListView,
  { likeElle }: InternalCheckOptions,
): Problem | undefined {
  // Elle doesn't compare a read with an immediately preceding read of `null`.
  if (likeElle && view.hasJustReadNull) return undefined;
  const surplusCount = Math.max(0, read.elements.length - view.suffix.length);
  const start = view.isSuffixWholeList ? 0 : surplusCount;
  const expected = formatList(view.suffix);
  if (formatList(read.elements.slice(start)) === expected) return undefined;
  const expectation = view.isSuffixWholeList
    ? expected
    : `a list that ends with ${expected}`;
  const clause = `where it had ${expectation} itself`;
  return invalidReadProblem("wrong-value", read, clause, [rawResult]);
}

/** Finds a read that lacks an element which its transaction had appended. */
function findMissingAppend(
  read: ListRead,
  { appended }: ListView,
): Problem | undefined {
  const missing = appended.find((element) => !read.elements.includes(element));
  if (missing === undefined) return undefined;
  const clause = `to which it had appended ${missing} itself`;
  return invalidReadProblem("missing-values", read, clause, [
    parseCanonical(missing),
  ]);
}

/** Finds a read that contains an element which its transaction has yet to append. */
function findFutureRead(
  read: ListRead,
  laterOperations: readonly TxnOperation[],
): Problem | undefined {
  for (const [action, key, value] of laterOperations) {
    if (action !== "append" || canonical(key) !== read.key) continue;
    const element = canonical(value);
    if (!read.elements.includes(element)) continue;
    const clause = `of which it appended ${element} only after that`;
    return invalidReadProblem("unsent-value", read, clause, [value]);
  }
  return undefined;
}
