/** Checks that a transaction's reads of lists agree with its own other operations. */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Anomaly } from "../consistency.ts";
import { parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import type { Checklist } from "./checklist.ts";
import { formatList, type ListRead, readProblem, toElements } from "./lists.ts";
import { completedOperations, type TxnOperation } from "./operations.ts";

interface Rules {
  prohibited: ReadonlySet<Anomaly>;
  /** Whether to report only what Elle, the checker that Maelstrom uses, would find. */
  likeElle: boolean;
}

/** A transaction's knowledge of a list, from its operations so far. Elements are canonical JSON. */
interface KnownList {
  /** The elements that it has appended. */
  appended: string[];
  /** The end of the list: its last read, if any, and its appends since. */
  suffix: string[];
  /** Whether it has read the list, so that `suffix` is all of it. */
  isComplete: boolean;
  /** Whether its last operation on the list was a read that returned `null`. */
  hasJustReadNull: boolean;
}

/** Adds the internal anomalies of a committed transaction to the checklist. */
export function checkInternal(
  reader: HistoryEntry,
  rules: Rules,
  checklist: Checklist,
): void {
  const operations = completedOperations(reader);
  const lists = new Map<string, KnownList>();
  for (const [i, [f, rawKey, value]] of operations.entries()) {
    const key = canonical(rawKey);
    const known = getOrInsert(lists, key, createUnknownList);
    if (f === "append") {
      known.appended.push(canonical(value));
      known.suffix.push(canonical(value));
      known.hasJustReadNull = false;
      continue;
    }

    const read = { reader, key, elements: toElements(value) };
    const contradiction = rules.prohibited.has("non-repeatable-read")
      ? findChange(read, value, known, rules)
      : findMissingAppend(read, known);
    if (contradiction) checklist.add("internal", contradiction);
    // Elle counts a read of one's own later append as `G1c`, a cycle of reads and
    // writes, in which the transaction depends on itself.
    const premature = findLaterAppend(read, operations.slice(i));
    if (premature && rules.prohibited.has("G1c")) {
      checklist.add(rules.likeElle ? "G1c" : "internal", premature);
    }
    known.suffix = read.elements;
    known.isComplete = true;
    known.hasJustReadNull = value === null;
  }
}

function createUnknownList(): KnownList {
  return {
    appended: [],
    suffix: [],
    isComplete: false,
    hasJustReadNull: false,
  };
}

/** Reports a read that differs in any way from what its transaction knew. */
function findChange(
  read: ListRead,
  result: unknown,
  known: KnownList,
  { likeElle }: Rules,
): Problem | undefined {
  // Elle treats a read of `null` as if the transaction knew nothing of the list.
  if (likeElle && known.hasJustReadNull) return undefined;
  const start = known.isComplete
    ? 0
    : read.elements.length - known.suffix.length;
  const expected = formatList(known.suffix);
  if (formatList(read.elements.slice(start)) === expected) return undefined;
  const list = known.isComplete
    ? expected
    : `a list that ends with ${expected}`;
  const clause = `where it had ${list} itself`;
  return readProblem("wrong-value", read, clause, [result]);
}

/** Reports a read that lacks an element which its transaction had appended. */
function findMissingAppend(
  read: ListRead,
  { appended }: KnownList,
): Problem | undefined {
  const missing = appended.find((element) => !read.elements.includes(element));
  if (missing === undefined) return undefined;
  const clause = `to which it had appended ${missing} itself`;
  return readProblem("missing-values", read, clause, [parseCanonical(missing)]);
}

/** Reports a read that contains an element which its transaction has yet to append. */
function findLaterAppend(
  read: ListRead,
  remaining: readonly TxnOperation[],
): Problem | undefined {
  for (const [f, key, value] of remaining) {
    if (f !== "append" || canonical(key) !== read.key) continue;
    const element = canonical(value);
    if (!read.elements.includes(element)) continue;
    const clause = `of which it appended ${element} only after that`;
    return readProblem("unsent-value", read, clause, [value]);
  }
  return undefined;
}
