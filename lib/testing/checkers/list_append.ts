/** The checker for transactions over lists. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup } from "../../util/group_by.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import {
  type Anomaly,
  type ConsistencyModel,
  prohibitedBy,
} from "./consistency.ts";
import { Dependencies } from "./dependencies.ts";
import type { FindingKind } from "./facts.ts";
import {
  finding,
  keyProblem,
  type Problem,
  valueOf,
  valuesOf,
} from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import {
  lostUpdates,
  type Problems,
  transactionsOf,
  type TxnOperation,
  type Write,
  writesOf,
} from "./txn.ts";

/** Options of {@linkcode checkListAppend}. */
export interface ListAppendOptions {
  /**
   * The consistency models that must hold.
   *
   * @default {["strict-serializable"]}
   */
  consistencyModels?: readonly ConsistencyModel[];
  /**
   * Whether the order in real time counts, if there are no `consistencyModels`:
   * strict serializability, or only serializability.
   *
   * @default {true}
   */
  realTime?: boolean;
  /**
   * Whether to report only what Elle finds in Maelstrom. Elle accepts some
   * `internal` anomalies, and a transaction's appends in any order.
   *
   * @default {false}
   */
  likeElle?: boolean;
}

/** The appends and reads of a list. Elements are JSON. */
interface List {
  /** The list's key, as JSON. */
  name: string;
  /** The appends by element, in the order of the requests. */
  appends: Map<string, Write>;
  /** The reads, with their transactions. */
  reads: { by: HistoryEntry; elements: string[] }[];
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
 * - `internal`: a transaction reads its own earlier appends.
 * - `duplicates`: no read contains an element twice.
 * - `unwritten`: a read contains only appended elements.
 *
 * These depend on the consistency model. The names are Elle's:
 * - `internal`: a transaction reads nothing that it appends later, and the same
 *   list of a key each time, apart from what it has appended itself.
 * - `incompatible-order`: any two reads of a list agree on the order of elements,
 *   and a transaction's elements are in the order in which it appended them.
 * - `G1a`: no read contains an element of a failed transaction.
 * - `G1b`: no read ends between two appends of another transaction.
 * - `lost-update`: no two transactions append to the same list after reading it.
 * - `G0`, `G1c`, `G-single-item`, `G-nonadjacent-item`, `G2-item`, and the same
 *   with `-process` or `-realtime`: there is no such cycle of dependencies.
 *
 * A transaction without a reply (`info`) may have happened at any later time, or
 * never. It has happened if one of its elements was read.
 *
 * The order of elements that nobody has read is unknown, except that they come
 * last. Only anomalies that involve them can be missed.
 *
 * @param history Operations `txn`.
 * @throws {RangeError} A consistency model doesn't exist.
 */
export function checkListAppend(
  history: readonly HistoryEntry[],
  options: ListAppendOptions = {},
): Finding[] {
  const { realTime = true, likeElle = false } = options;
  const prohibited = prohibitedBy(
    options.consistencyModels ??
      [realTime ? "strict-serializable" : "serializable"],
  );
  const problems: Problems = Object.fromEntries(
    [
      ...["shape", ...likeElle ? [] : ["internal"], "duplicates", "unwritten"],
      ...[...prohibited].filter((name) => name !== "non-repeatable-read"),
    ].map((check) => [check, []]),
  );
  const { all, done, unchecked } = transactionsOf(history, isList, problems);
  for (const entry of done) {
    checkInternal(entry, prohibited, likeElle, problems);
  }
  problems["lost-update"]?.push(...lostUpdates(done));

  const dependencies = new Dependencies();
  for (const list of listsOf(all, done)) {
    for (const read of list.reads) checkRead(list, read, problems);
    const order = orderOf(list, likeElle, problems["incompatible-order"] ?? []);
    if (order !== undefined) addDependencies(list, order, dependencies);
  }

  const possible = [...done, ...all.filter(({ status }) => status === "info")];
  for (const { check, cycle } of dependencies.cycles(possible, prohibited)) {
    problems[check]!.push(cycle);
  }
  const findings = Object.entries(problems).flatMap(([check, found]) =>
    finding(check, found, `${done.length} transactions`)
  );
  return [...findings, ...unchecked];
}

function isList(value: unknown): boolean {
  return value === null || Array.isArray(value);
}

/** Returns a list's elements: none for `null`. */
function elementsOf(list: unknown): string[] {
  return (list as unknown[] | null ?? []).map(canonical);
}

function textOf(elements: readonly string[]): string {
  return `[${elements.join(",")}]`;
}

/** Describes a read. */
function whatOf({ index, node }: HistoryEntry, elements: readonly string[]) {
  return `operation ${index} (${node}) read ${textOf(elements)}`;
}

/** Returns the appends and reads of each list. */
function listsOf(
  history: readonly HistoryEntry[],
  done: readonly HistoryEntry[],
): Iterable<List> {
  const lists = new Map<string, List>();
  const listOf = (name: string) =>
    getOrInsert(lists, name, () => ({ name, appends: new Map(), reads: [] }));
  for (const append of history.flatMap(writesOf)) {
    listOf(append.name).appends.set(append.value, append);
  }
  for (const by of done) {
    for (const [f, key, value] of by.result as TxnOperation[]) {
      if (f !== "r") continue;
      listOf(canonical(key)).reads.push({ by, elements: elementsOf(value) });
    }
  }
  return lists.values();
}

/** A transaction's knowledge of a list. */
interface Known {
  /** The elements that it has read and then appended, or only appended. */
  elements: string[];
  /** Whether these are all elements of the list. */
  isAll: boolean;
  /** The elements that it has appended. */
  own: string[];
  /** Whether its last operation on the list read `null`. */
  isNull?: boolean;
}

/** Checks that a transaction's reads agree with its earlier reads and appends. */
function checkInternal(
  entry: HistoryEntry,
  prohibited: ReadonlySet<Anomaly>,
  likeElle: boolean,
  problems: Problems,
): void {
  const operations = entry.result as TxnOperation[];
  const lists = new Map<string, Known>();
  for (const [i, [f, key, value]] of operations.entries()) {
    const name = canonical(key);
    const { elements, isAll, own, isNull } = lists.get(name) ??
      { elements: [], isAll: false, own: [] };
    if (f === "append") {
      const element = canonical(value);
      lists.set(name, {
        elements: [...elements, element],
        isAll,
        own: [...own, element],
      });
      continue;
    }
    const read = elementsOf(value);
    lists.set(name, {
      elements: read,
      isAll: true,
      own,
      isNull: value === null,
    });
    const what = `${whatOf(entry, read)} of key ${name}`;
    const report = (
      check: string,
      kind: FindingKind,
      text: string,
      wrong: unknown,
    ) =>
      problems[check]?.push(
        keyProblem(kind, [entry], `${what}, ${text}`, key, [wrong]),
      );
    if (!prohibited.has("non-repeatable-read")) {
      const missing = own.find((element) => !read.includes(element));
      if (missing !== undefined) {
        const text = `to which it had appended ${missing} itself`;
        report("internal", "missing-values", text, valueOf(missing));
      }
    } else if (!(likeElle && isNull)) { // Elle forgets a read of null.
      const expected = textOf(elements);
      const end = isAll ? read : read.slice(read.length - elements.length);
      if (textOf(end) !== expected) {
        const list = isAll ? expected : `a list that ends with ${expected}`;
        report("internal", "wrong-value", `where it had ${list} itself`, value);
      }
    }
    const later = operations.slice(i).find(([f, key, value]) =>
      f === "append" && canonical(key) === name &&
      read.includes(canonical(value))
    );
    if (later !== undefined && prohibited.has("G1c")) {
      const text = `of which it appended ${
        canonical(later[2])
      } only after that`;
      report(likeElle ? "G1c" : "internal", "unsent-value", text, later[2]);
    }
  }
}

/** Checks that a read returned only elements that it may return. */
function checkRead(
  { name, appends }: List,
  { by, elements }: List["reads"][number],
  problems: Problems,
): void {
  const what = `${whatOf(by, elements)} of key ${name}`;
  const wrong = (
    kind: FindingKind,
    element: string,
    text: string,
    ...others: HistoryEntry[]
  ) => {
    const [key, values] = [valueOf(name), valuesOf(element)];
    return keyProblem(kind, [by, ...others], `${what}, ${text}`, key, values);
  };
  const seen = new Set<string>();
  for (const element of elements) {
    if (seen.has(element)) {
      const text = `with ${element} more than once`;
      problems["duplicates"]!.push(wrong("duplicate", element, text));
    }
    seen.add(element);
    const append = appends.get(element);
    if (append === undefined) {
      const text = `of which nobody appended ${element}`;
      problems["unwritten"]!.push(wrong("unsent-value", element, text));
    } else if (append.by.status === "fail") {
      const text =
        `of which operation ${append.by.index} appended ${element}, and that failed`;
      problems["G1a"]?.push(wrong("dirty-read", element, text, append.by));
    }
  }
  const last = appends.get(elements.at(-1) ?? "");
  if (last !== undefined && last.by !== by && !last.isLast) {
    const text = `to which operation ${last.by.index} appended more at once`;
    problems["G1b"]?.push(wrong("dirty-read", last.value, text, last.by));
  }
}

/** Returns a list's elements in order, or `undefined` if the reads disagree. */
function orderOf(
  { name, appends, reads }: List,
  likeElle: boolean,
  problems: Problem[],
): string[] | undefined {
  let longest: { by?: HistoryEntry; elements: string[] } = { elements: [] };
  for (const read of reads) {
    if (read.elements.length > longest.elements.length) longest = read;
  }
  const order = longest.elements;
  const others = reads.filter(({ elements }) =>
    elements.some((element, i) => element !== order[i])
  );
  const key = valueOf(name);
  for (const { by, elements } of others) {
    const what = `${whatOf(by, elements)} of key ${name}`;
    const text = `${what}, but ${whatOf(longest.by!, order)}`;
    const both = [by, longest.by!];
    const values = valuesOf(textOf(elements), textOf(order));
    problems.push(keyProblem("disagreement", both, text, key, values));
  }
  const places = new Map(order.map((element, i) => [element, i]));
  const last = new Map<HistoryEntry, string>();
  let isOrdered = others.length === 0 && places.size === order.length;
  for (const { value: element, by } of likeElle ? [] : appends.values()) {
    const before = last.get(by);
    if (!places.has(element)) continue;
    last.set(by, element);
    if (before === undefined || places.get(before)! < places.get(element)!) {
      continue;
    }
    isOrdered = false;
    const what = `${whatOf(longest.by!, order)} of key ${name}`;
    const text =
      `${what}, to which operation ${by.index} appended ${before} before ${element}`;
    const both = [longest.by!, by];
    const values = valuesOf(before, element);
    problems.push(keyProblem("wrong-order", both, text, key, values));
  }
  return isOrdered ? order : undefined;
}

/** Adds the dependencies that follow from a list's order. */
function addDependencies(
  { name, appends, reads }: List,
  order: readonly string[],
  dependencies: Dependencies,
): void {
  const readers = new Map<string | undefined, HistoryEntry[]>();
  for (const { by, elements } of reads) {
    const last = elements.at(-1);
    addToGroup(readers, last, by);
    const writer = appendOf(last);
    if (writer !== undefined) {
      const label = `appended ${last} to key ${name}, read by`;
      dependencies.add("wr", writer, by, label, name);
    }
  }
  const follows = (element: string, before: string | undefined) => {
    const by = appendOf(element);
    if (by === undefined) return;
    const writer = appendOf(before);
    if (writer !== undefined) {
      const label =
        `appended ${before} to key ${name}, followed by the ${element} of`;
      dependencies.add("ww", writer, by, label, name);
    }
    const label = `read key ${name} without the ${element} of`;
    for (const reader of readers.get(before) ?? []) {
      dependencies.add("rw", reader, by, label, name);
    }
  };
  for (const [i, element] of order.entries()) follows(element, order[i - 1]);
  // An element that nobody has read comes after all others.
  const seen = new Set(order);
  for (const element of appends.keys()) {
    if (!seen.has(element)) follows(element, order.at(-1));
  }

  /** Returns the transaction that appended an element, unless it failed. */
  function appendOf(element: string | undefined): HistoryEntry | undefined {
    const by = appends.get(element ?? "")?.by;
    return by?.status === "fail" ? undefined : by;
  }
}
