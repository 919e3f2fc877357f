/** The checker for transactions over lists. */
import {
  type Anomaly,
  type ConsistencyModel,
  prohibitedBy,
} from "./consistency.ts";
import type { FindingKind } from "./facts.ts";
import { parseCanonical } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { selectCheckable } from "./txn/checkable.ts";
import { Checklist } from "./txn/checklist.ts";
import { Dependencies } from "./txn/dependencies.ts";
import { checkInternalConsistency } from "./txn/list_internal.ts";
import { addListDependencies, inferOrder } from "./txn/list_order.ts";
import {
  collectLists,
  invalidReadProblem,
  type ListHistory,
  type ListRead,
} from "./txn/lists.ts";
import { findLostAppend } from "./txn/lost_append.ts";
import { findLostUpdates } from "./txn/lost_updates.ts";

/** Options of {@linkcode checkListAppend}. */
export interface ListAppendOptions {
  /**
   * The consistency models that must hold.
   *
   * @default {["strict-serializable"]}
   */
  consistencyModels?: readonly ConsistencyModel[];
  /**
   * Whether to require strict serializability, which respects real-time order,
   * rather than plain serializability. Ignored if `consistencyModels` is set.
   *
   * @default {true}
   */
  realTime?: boolean;
  /**
   * Whether to report only the anomalies that Maelstrom's checker, Elle, finds.
   * Elle misses some `internal` anomalies, and doesn't check the order of appends
   * within a transaction.
   *
   * @default {false}
   */
  likeElle?: boolean;
}

/**
 * Checks transactions (`txn`) whose operations are `["r", key, list]` and
 * `["append", key, element]`. Keys to which an element is appended twice are not
 * checked. A list's longest read shows the order of its appends. All dependencies
 * between transactions follow from these orders: see "Elle: Inferring Isolation
 * Anomalies from Experimental Observations" (Kingsbury and Alvaro, VLDB 2020).
 *
 * These checks apply to every consistency model:
 * - `shape`: the reply has the requested operations. Each read has a list, or
 *   `null` if the list is empty.
 * - `internal`: a transaction reads its own earlier appends. With `likeElle`, this
 *   check depends on the model, too.
 * - `duplicates`: no read contains an element twice.
 * - `unwritten`: a read contains only appended elements.
 *
 * These checks depend on the consistency model. The names are Elle's:
 * - `internal`: a transaction reads nothing that it appends later. Its repeated
 *   reads of a key differ only by its own appends.
 * - `incompatible-order`: any two reads of a list agree on the order of elements,
 *   and a transaction's elements are in the order in which it appended them.
 * - `G1a`: no read contains an element of a failed transaction.
 * - `G1b`: no read ends between two appends of another transaction.
 * - `lost-update`: no two transactions read the same version of a list and then
 *   append to it.
 * - `G0`, `G1c`, `G-single-item`, `G-nonadjacent-item`, `G2-item`, and the same
 *   with `-process` or `-realtime`: there is no such cycle of dependencies.
 *
 * A transaction without a reply (`info`) may have committed at any time after its
 * request, or never. It counts as committed if one of its elements was read.
 *
 * Elements that were never read come last in their list, in an unknown order, so the
 * checker can miss an anomaly that involves them.
 *
 * Promise: A reply repeats the steps, and the transactions keep the consistency
 * model.
 * Source: docs/reference/requests.md#txn-list-append
 *
 * @param history The `txn` operations.
 * @param options The guarantees to check.
 * @throws {RangeError} `consistencyModels` contains a name that is not a
 * {@linkcode ConsistencyModel}.
 */
export function checkListAppend(
  history: readonly HistoryEntry[],
  options: ListAppendOptions = {},
): Finding[] {
  const { realTime = true, likeElle = false } = options;
  const defaultModel = realTime ? "strict-serializable" : "serializable";
  const prohibited = prohibitedBy(options.consistencyModels ?? [defaultModel]);
  const checklist = createChecklist(prohibited, likeElle);
  const { all, committed, possiblyCommitted, malformed, unchecked } =
    selectCheckable(history, isListOrNull);
  checklist.addAll("shape", malformed);
  const rules = { prohibited, likeElle };
  for (const entry of committed) {
    checkInternalConsistency(entry, rules, checklist);
  }
  if (prohibited.has("lost-update")) {
    checklist.addAll("lost-update", findLostUpdates(committed));
  }

  const dependencies = new Dependencies();
  const lists = [...collectLists(all, committed)];
  for (const list of lists) {
    for (const read of list.reads) {
      checkElements(list, read, checklist);
      checkLastElement(list, read, checklist);
    }
    const { order, conflicts } = inferOrder(list, rules);
    checklist.addAll("incompatible-order", conflicts);
    if (order) addListDependencies(list, order, dependencies);
  }
  for (const cycle of dependencies.findCycles(possiblyCommitted, prohibited)) {
    const { anomaly, problem } = cycle;
    // Under a weaker model, a read may miss an append that had completed.
    const lostAppend = prohibited.has("G-single-item-realtime")
      ? findLostAppend(problem, lists)
      : undefined;
    checklist.add(anomaly, lostAppend ?? problem);
  }
  const findings = checklist.toFindings(`${committed.length} transactions`);
  return [...findings, ...unchecked];
}

function createChecklist(
  prohibited: ReadonlySet<Anomaly>,
  likeElle: boolean,
): Checklist {
  const checklist = new Checklist();
  checklist.enable("shape");
  // Elle reports `internal` only if the model prohibits it, which the loop below covers.
  if (!likeElle) checklist.enable("internal");
  checklist.enable("duplicates", "unwritten");
  for (const anomaly of prohibited) {
    // Non-repeatable reads are reported as `internal`.
    if (anomaly !== "non-repeatable-read") checklist.enable(anomaly);
  }
  return checklist;
}

function isListOrNull(value: unknown): boolean {
  return value === null || Array.isArray(value);
}

/**
 * Checks that each element of a read occurs once, and was appended by a transaction
 * that did not fail.
 */
function checkElements(
  { appends }: ListHistory,
  read: ListRead,
  checklist: Checklist,
): void {
  const elementProblem = (
    kind: FindingKind,
    element: string,
    clause: string,
    writer?: HistoryEntry,
  ) =>
    invalidReadProblem(kind, read, clause, [parseCanonical(element)], writer);

  const seenElements = new Set<string>();
  for (const element of read.elements) {
    if (seenElements.has(element)) {
      const clause = `with ${element} more than once`;
      checklist.add("duplicates", elementProblem("duplicate", element, clause));
    }
    seenElements.add(element);
    const writer = appends.get(element)?.writer;
    if (writer === undefined) {
      const clause = `of which nobody appended ${element}`;
      checklist.add(
        "unwritten",
        elementProblem("unsent-value", element, clause),
      );
    } else if (writer.status === "fail") {
      const clause =
        `of which operation ${writer.index} appended ${element}, and that failed`;
      checklist.add(
        "G1a",
        elementProblem("dirty-read", element, clause, writer),
      );
    }
  }
}

/** Checks that a read doesn't end between two appends of another transaction (`G1b`). */
function checkLastElement(
  { appends }: ListHistory,
  read: ListRead,
  checklist: Checklist,
): void {
  const lastElement = read.elements.at(-1);
  if (lastElement === undefined) return;
  const append = appends.get(lastElement);
  if (append === undefined) return;
  const { writer, isLast: isWritersLastAppend } = append;
  const isOwnAppend = writer === read.reader;
  if (isWritersLastAppend || isOwnAppend) return;
  const clause = `to which operation ${writer.index} appended more at once`;
  const values = [parseCanonical(lastElement)];
  checklist.add(
    "G1b",
    invalidReadProblem("dirty-read", read, clause, values, writer),
  );
}
