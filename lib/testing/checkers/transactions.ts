/** The checker for transactions over registers. */
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import {
  type Anomaly,
  type ConsistencyModel,
  prohibitedBy,
} from "./consistency.ts";
import { Dependencies, realTimeOrder } from "./dependencies.ts";
import type { FindingKind } from "./facts.ts";
import {
  finding,
  keyProblem,
  type Problem,
  valueOf,
  valuesOf,
} from "./finding.ts";
import { Graph } from "./graph.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { processOf } from "./incarnations.ts";
import { noFinalRead } from "./reads.ts";
import {
  lostUpdates,
  type Problems,
  transactionsOf,
  type TxnOperation,
  type Write,
  writesByVersion,
} from "./txn.ts";

/** Options of {@linkcode checkTransactions}. */
export interface TransactionsOptions {
  /**
   * The consistency models that must hold, and nothing else. Without them,
   * transactions must be read committed, nodes must not forget what they have
   * confirmed or read, and all nodes must agree in the end.
   */
  consistencyModels?: readonly ConsistencyModel[];
  /**
   * Whether transactions must also be strict serializable, if there are no
   * `consistencyModels`.
   *
   * @default {false}
   */
  strictSerializable?: boolean;
  /**
   * Whether to report only what Elle finds in Maelstrom. Elle accepts values that
   * nobody wrote and some `internal` anomalies, and doesn't order values by real time.
   *
   * @default {false}
   */
  likeElle?: boolean;
}

/** The order of a key's values: edges lead to later ones. */
type Versions = Graph<string, undefined>;

/** The transaction that wrote each {@linkcode version}. */
type Writers = ReadonlyMap<string, HistoryEntry>;

/** The transactions that read each {@linkcode version}. */
type Readers = ReadonlyMap<string, readonly Access[]>;

/** A transaction's use of one key. */
interface Access {
  entry: HistoryEntry;
  /** The key as canonical JSON. */
  name: string;
  /** The value that it read before its first write. */
  read?: unknown;
  /** The last value that it wrote. */
  written?: unknown;
}

/** The facts and options by which reads are judged. */
interface ReadRules {
  written: ReadonlyMap<string, Write>;
  readers: Readers;
  prohibited: ReadonlySet<Anomaly>;
  likeElle: boolean | undefined;
}

/** The latest value of a key in a transaction, and whether the transaction has written the key. */
type Known = { value: unknown; isOwn: boolean };

/** The problem of a read. `why` continues the sentence that describes the read. */
type Flaw = [check: string, kind: FindingKind, why: string, ...HistoryEntry[]];

/** The first value of a key that a transaction read or wrote, and the last one. */
interface Seen {
  entry: HistoryEntry;
  first: string;
  last: string;
}

/**
 * Checks transactions (`txn`) whose operations are `["r", key, value]` and
 * `["w", key, value]`. Keys to which a value is written twice are not checked.
 *
 * These checks apply to every consistency model:
 * - `shape`: the reply has the requested operations, with values for the reads.
 * - `internal`: a transaction reads its own earlier writes.
 * - `unwritten`: a read returns `null` or a value that was written before.
 *
 * These depend on the consistency model. The names are Elle's:
 * - `internal`: a transaction reads the same value of a key each time.
 * - `G1a`: no read returns a value of a failed transaction.
 * - `G1b`: no read returns a value that its own transaction has replaced.
 * - `lost-update`: no two transactions overwrite the same value after reading it.
 * - `G0`, `G1c`, `G-single-item`, `G-nonadjacent-item`, `G2-item`, and the same
 *   with `-process` or `-realtime`: there is no such cycle of dependencies.
 *
 * These apply if there are no `consistencyModels`:
 * - `own-writes`: until it restarts, a node reads the values that it has confirmed,
 *   or later ones.
 * - `monotonic`: until it restarts, a node doesn't return to an earlier value.
 * - `agreement`: the final reads of all nodes are equal.
 *
 * The checker derives the order of a key's values from transactions that read one
 * value and wrote another, and from the final reads. With `monotonic`, it also uses
 * the order in which a node read them, and for strict serializability, real time.
 * Only a committed transaction's last write to a key creates dependencies.
 *
 * @param history Operations `txn`. The final ones must only read.
 * @param options The guarantees to check.
 * @throws {RangeError} A consistency model doesn't exist.
 */
export function checkTransactions(
  history: readonly HistoryEntry[],
  options: TransactionsOptions = {},
): Finding[] {
  const { strictSerializable = false, consistencyModels, likeElle } = options;
  const prohibited = prohibitedBy(
    consistencyModels ??
      [strictSerializable ? "strict-serializable" : "read-committed"],
  );
  const comparesNodes = consistencyModels === undefined;
  const anomalies = [...prohibited]
    .filter((name) => !UNUSED_ANOMALIES.includes(name));
  const problems: Problems = Object.fromEntries(
    [
      "shape",
      ...likeElle ? [] : ["internal", "unwritten"],
      ...anomalies,
      ...comparesNodes ? ["own-writes", "monotonic", "agreement"] : [],
    ].map((check) => [check, []]),
  );
  const { all, done, unchecked } = transactionsOf(
    history,
    (value) => value !== undefined,
    problems,
  );
  const accesses = done.flatMap(accessesOf);
  const readers = readersOf(accesses);
  const written = writesByVersion(all);
  const rules = { written, readers, prohibited, likeElle };
  for (const entry of done) checkReads(entry, rules, problems);
  problems["lost-update"]?.push(...lostUpdates(done));

  const finals = finalReads(accesses, problems["agreement"] ?? []);
  const versions = versionOrders(accesses, finals);
  if (comparesNodes) addSessions(accesses, versions, problems["monotonic"]!);
  const possible = [...done, ...all.filter(({ status }) => status === "info")];
  const usesTime = prohibited.has("G2-item-realtime") && !likeElle;
  // Elle ignores writes with an unknown outcome, but their readers show when they happened.
  const counted = usesTime ? possible.flatMap(accessesOf) : accesses;
  const writers = writersOf(counted);
  const dependencies = new Dependencies();
  addWrites("ww", writers, versions, dependencies);
  if (prohibited.has("G1c")) addReads(accesses, writers, dependencies);
  if (prohibited.has("G-single-item")) {
    addOverwrittenReads(readers, writers, versions, dependencies);
  }
  if (usesTime) {
    const inTime = versionsInTime(counted);
    addWrites("realtime", writers, inTime, dependencies);
    addOverwrittenReads(readers, writers, inTime, dependencies);
  }
  for (const { check, cycle } of dependencies.cycles(possible, prohibited)) {
    problems[check]!.push(cycle);
  }
  if (comparesNodes) {
    problems["own-writes"] = [...checkOwnWrites(accesses, versions)];
  }

  const asksFinally = done.some(({ final }) => final);
  const findings = Object.entries(problems).flatMap(([check, found]) =>
    check === "agreement" && !asksFinally
      ? noFinalRead(check)
      : finding(check, found, `${done.length} transactions`)
  );
  return [...findings, ...unchecked];
}

/** Anomalies that registers don't have, or that are reported under another name. */
const UNUSED_ANOMALIES: readonly Anomaly[] = [
  "incompatible-order",
  "non-repeatable-read",
];

/** Returns a name for a value of a key. */
function version(key: unknown, value: unknown): string {
  return canonical([key, value]);
}

/** Returns the transaction of each value that is its last write to a key. */
function writersOf(accesses: readonly Access[]): Writers {
  return new Map(
    accesses.filter(({ written }) => written !== undefined)
      .map((one) => [`[${one.name},${canonical(one.written)}]`, one.entry]),
  );
}

/** Returns the transactions whose first operation on a key read each value. */
function readersOf(accesses: readonly Access[]): Readers {
  return groupBy(
    accesses.filter(({ read }) => read !== undefined),
    ({ name, read }) => `[${name},${canonical(read)}]`,
  );
}

/** Checks that a transaction read only values that it may read. */
function checkReads(
  entry: HistoryEntry,
  rules: ReadRules,
  problems: Problems,
): void {
  const known = new Map<string, Known>();
  for (const [f, key, value] of entry.result as TxnOperation[]) {
    const name = canonical(key);
    const expected = known.get(name);
    known.set(name, { value, isOwn: f === "w" || expected?.isOwn === true });
    if (f === "w") continue;
    const read = canonical(value);
    if (expected && canonical(expected.value) === read) continue;
    const internal = expected && contradiction(expected, rules);
    const checksSource = value !== null && (!internal || rules.likeElle);
    const source = checksSource &&
      wrongSource(entry, version(key, value), !expected, rules);
    for (const flaw of [internal, source]) {
      if (!flaw) continue;
      const [check, kind, why, ...writer] = flaw;
      const text =
        `operation ${entry.index} (${entry.node}) read ${read} of key ${name}, ${why}`;
      const entries = [entry, ...writer];
      const values = flaw === internal ? [value, expected!.value] : [value];
      problems[check]?.push(keyProblem(kind, entries, text, key, values));
    }
  }
}

/** Judges a read that differs from the value that its transaction had. */
function contradiction(
  { value, isOwn }: Known,
  { prohibited, likeElle }: ReadRules,
): Flaw | undefined {
  // Elle forgets a read of null.
  const mustRepeat = prohibited.has("non-repeatable-read") &&
    !(likeElle && value === null);
  if (!isOwn && !mustRepeat) return undefined;
  const how = isOwn ? "written" : "read";
  const why = `after it had ${how} ${canonical(value)} itself`;
  return ["internal", "wrong-value", why];
}

/**
 * Judges the write of a {@linkcode version} that a transaction has read.
 *
 * @param isFirst Whether the read is the transaction's first use of the key.
 */
function wrongSource(
  reader: HistoryEntry,
  read: string,
  isFirst: boolean,
  { written, readers, likeElle }: ReadRules,
): Flaw | undefined {
  const write = written.get(read);
  if (!write) return ["unwritten", "unsent-value", "which nobody wrote"];
  const { by, isLast } = write;
  if (by.invokedAt > reader.completedAt && !likeElle) {
    return ["unwritten", "unsent-value", "which nobody wrote before"];
  }
  if (by === reader) {
    const why = "which it wrote only after that";
    if (!likeElle) return ["internal", "unsent-value", why];
    // Elle sees this cycle of one transaction only if the value has another reader.
    const isCycle = isLast && isFirst && readers.get(read)!.length > 1;
    return isCycle ? ["G1c", "unsent-value", why] : undefined;
  }
  const which = `which operation ${by.index}`;
  if (by.status === "fail") {
    return ["G1a", "dirty-read", `${which} wrote, and that failed`, by];
  }
  if (!isLast) return ["G1b", "dirty-read", `${which} replaced itself`, by];
  return undefined;
}

/** Returns the first read and the last write of each key. A transaction without a result has only writes. */
function accessesOf(entry: HistoryEntry): Access[] {
  const isDone = entry.status === "ok";
  const operations = (isDone ? entry.result : entry.value) as TxnOperation[];
  const accesses = new Map<string, Access>();
  for (const [f, key, value] of operations) {
    if (f === "r" && !isDone) continue;
    const name = canonical(key);
    const access = accesses.get(name) ?? { entry, name };
    if (f === "w") access.written = value;
    else if (!accesses.has(name)) access.read = value;
    accesses.set(name, access);
  }
  return [...accesses.values()];
}

/** Returns the final value of each key, if all final reads agree on it. */
function finalReads(
  accesses: readonly Access[],
  problems: Problem[],
): Map<string, unknown> {
  const firsts = new Map<string, Access>();
  const agreed = new Map<string, unknown>();
  for (const access of accesses.filter(({ entry }) => entry.final)) {
    const { entry, name, read } = access;
    const first = firsts.get(name);
    if (first === undefined) {
      firsts.set(name, access);
      agreed.set(name, read);
      continue;
    }
    const [is, was] = [canonical(read), canonical(first.read)];
    if (is === was) continue;
    agreed.delete(name);
    const text =
      `of key ${name}, ${first.entry.node} finally reads ${was}, but ${entry.node} ${is}`;
    const both = [entry, first.entry];
    const values = [read, first.read];
    const key = valueOf(name);
    problems.push(keyProblem("disagreement", both, text, key, values));
  }
  return agreed;
}

/** Returns the known order of each key's values. */
function versionOrders(
  accesses: readonly Access[],
  finals: ReadonlyMap<string, unknown>,
): Map<string, Versions> {
  const orders = new Map<string, Versions>();
  for (const { name, read, written: value } of accesses) {
    if (value === undefined) continue;
    const graph: Versions = orders.get(name) ?? new Graph();
    orders.set(name, graph);
    const to = canonical(value);
    graph.add("null", to, undefined);
    if (read !== undefined) graph.add(canonical(read), to, undefined);
    const last = canonical(finals.get(name));
    if (last !== "null" && last !== to) graph.add(to, last, undefined);
  }
  return orders;
}

/** Groups accesses by their process and key, if the process is known. */
function sessionsOf(accesses: readonly Access[]): Map<string, Access[]> {
  const known = accesses.filter(({ entry }) => entry.incarnation !== undefined);
  return groupBy(known, ({ entry, name }) => `${processOf(entry)} ${name}`);
}

/** Adds the order in which each incarnation of a node had a key's values, unless it returned to an earlier one. */
function addSessions(
  accesses: readonly Access[],
  versions: ReadonlyMap<string, Versions>,
  problems: Problem[],
): void {
  for (const session of sessionsOf(accesses).values()) {
    const { name } = session[0]!;
    const seen = session.map(({ entry, read, written }): Seen => {
      const first = canonical(read === undefined ? written : read);
      const last = written === undefined ? first : canonical(written);
      return { entry, first, last };
    });
    const order = versions.get(name);
    const changes: [from: string, to: string][] = [];
    let goesBack = false;
    for (const [i, { entry, first }] of seen.entries()) {
      const before = seen.slice(0, i).findLast((one) => isBefore(one, entry));
      if (before === undefined || before.last === first) continue;
      changes.push([before.last, first]);
      const hadIt = first === "null" ||
        seen.some((one) =>
          isBefore(one, before.entry) &&
          (one.first === first || one.last === first)
        );
      if (!hadIt) continue;
      goesBack = true;
      const text =
        `operation ${entry.index} read ${first} of key ${name} again, after ${entry.node} had ${before.last} in operation ${before.entry.index}`;
      const both = [entry, before.entry];
      const values = valuesOf(first, before.last);
      const key = valueOf(name);
      problems.push(keyProblem("stale-read", both, text, key, values));
    }
    if (goesBack) continue;
    for (const [from, to] of changes) order?.add(from, to, undefined);
  }
}

function isBefore(one: Seen, { invokedAt }: HistoryEntry): boolean {
  return one.entry.completedAt < invokedAt;
}

/**
 * Returns the order of each key's values in real time, assuming that each
 * transaction happened between its request and its reply.
 */
function versionsInTime(possible: readonly Access[]): Map<string, Versions> {
  const orders = new Map<string, Versions>();
  for (const [name, accesses] of groupBy(possible, ({ name }) => name)) {
    const byEntry = new Map(accesses.map((one) => [one.entry, one]));
    const graph: Versions = new Graph();
    orders.set(name, graph);
    for (const [before, after] of realTimeOrder([...byEntry.keys()])) {
      const left = byEntry.get(before)!;
      const found = byEntry.get(after)!;
      const from = canonical(left.written ?? left.read);
      for (const value of [found.read, found.written]) {
        const to = canonical(value);
        if (value === undefined || to === from) continue;
        // If the opposite order is known as well, other dependencies form a cycle already.
        if (!graph.reaches(to, from)) graph.add(from, to, undefined);
      }
    }
  }
  return orders;
}

/** Adds a dependency for each overwritten value. The order comes from data (`ww`) or from real time. */
function addWrites(
  kind: "ww" | "realtime",
  writers: Writers,
  versions: ReadonlyMap<string, Versions>,
  dependencies: Dependencies,
): void {
  for (const [name, order] of versions) {
    for (const [from, to] of order.edges()) {
      const [before, after] = [from, to].map((value) =>
        writers.get(`[${name},${value}]`)
      );
      if (before === undefined || after === undefined) continue;
      const label = `wrote ${from} to key ${name}, overwritten with ${to} by`;
      dependencies.add(kind, before, after, label, name);
    }
  }
}

/** Adds a dependency for each value that another transaction has read. */
function addReads(
  accesses: readonly Access[],
  writers: Writers,
  dependencies: Dependencies,
): void {
  for (const { entry, name, read } of accesses) {
    if (read === undefined) continue;
    const writer = writers.get(`[${name},${canonical(read)}]`);
    if (writer === undefined) continue;
    const label = `wrote ${canonical(read)} to key ${name}, read by`;
    dependencies.add("wr", writer, entry, label, name);
  }
}

/** Adds a dependency for each value that was overwritten after another transaction had read it. */
function addOverwrittenReads(
  readers: Readers,
  writers: Writers,
  versions: ReadonlyMap<string, Versions>,
  dependencies: Dependencies,
): void {
  for (const [name, order] of versions) {
    for (const [from, to] of order.edges()) {
      const writer = writers.get(`[${name},${to}]`);
      if (writer === undefined) continue;
      const label = `read ${from} from key ${name}, overwritten with ${to} by`;
      for (const reader of readers.get(`[${name},${from}]`) ?? []) {
        dependencies.add("rw", reader.entry, writer, label, name);
      }
    }
  }
}

/** Checks that no node reads a value older than one that it has confirmed. */
function* checkOwnWrites(
  accesses: readonly Access[],
  versions: ReadonlyMap<string, Versions>,
): Generator<Problem> {
  const writes = sessionsOf(
    accesses.filter((one) => one.written !== undefined),
  );
  for (const { entry, name, read } of accesses) {
    if (read === undefined) continue;
    for (const own of writes.get(`${processOf(entry)} ${name}`) ?? []) {
      if (own.entry.completedAt >= entry.invokedAt) continue;
      const [is, was] = [canonical(read), canonical(own.written)];
      if (is === was || !versions.get(name)!.reaches(is, was)) continue;
      const text =
        `operation ${entry.index} read ${is} of key ${name}, after ${entry.node} had confirmed the later ${was} in operation ${own.entry.index}`;
      const values = [read, own.written];
      const key = valueOf(name);
      yield keyProblem("stale-read", [entry, own.entry], text, key, values);
      break;
    }
  }
}
