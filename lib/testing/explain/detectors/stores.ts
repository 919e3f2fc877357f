/** Replays the requests to key-value stores, and finds the wrong uses by comparing the versions of each key. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isNumber } from "../messages/fields.ts";
import { writersOf, wrongValuesOf } from "../messages/focus.ts";
import { isSentDuring } from "../messages/links.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import { contains, holds, isCollection } from "../messages/relevance.ts";
import { nameIn, type Subject, valuesOf } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy, StoreCause } from "./cause.ts";
import { isTooDeep } from "../../../util/json_depth.ts";
import { orElse } from "../../../util/or_else.ts";

/** The number of failures of `cas` that are examined. Each costs a pass over the run. */
const MAX_CONFLICTS = 1000;
/** A write that follows a read later than this may have nothing to do with it, in ms. */
const BASIS_MS = 1000;
/** Matches a version with a zero or an empty collection. */
const EMPTY = /\b0\b|\[\]|\{\}/;
/** Only these errors say something about a key's value. */
const { keyDoesNotExist, preconditionFailed } = ErrorCode;

/** A request that a store has answered. */
export interface Access {
  request: TracedMessage;
  reply: TracedMessage;
  /** The store and the key. */
  place: string;
  /** Whether it changed the key. */
  isStored: boolean;
  /** The value that it stored or read; `undefined` if there is none. */
  value: unknown;
  /** The last access that had changed the key before. */
  latest: Access | undefined;
}

/** The accesses of a run, in the order in which the stores handled them. */
export class Stores {
  #accesses: Access[] | undefined;
  readonly #subject: Subject;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  get accesses(): Access[] {
    return this.#accesses ??= this.#replay(this.#subject.table);
  }

  #replay(table: MessageTable): Access[] {
    const accesses: Access[] = [];
    const changes = new Map<string, Access>();
    for (const reply of table.internal) {
      const request = table.at(reply.request);
      if (!request || !isStore(reply.src)) continue;
      const { type, to, value: written } = request.body;
      const place = storeAndKey(request);
      const { code } = reply.body;
      const isOk = code === undefined;
      if (!isOk && code !== keyDoesNotExist && code !== preconditionFailed) {
        continue;
      }
      // seq-kv may play a `cas` that changes nothing in an old state, like a read.
      const isCheck = isOk && type === "cas" && reply.src === "seq-kv" &&
        changes.has(place) && isSame(request.body["from"], to);
      const isStored = isOk && type !== "read" && !isCheck;
      const value = !isStored && !isCheck
        ? reply.body["value"]
        : type === "cas"
        ? to
        : written;
      const access = {
        request,
        reply,
        place,
        isStored,
        value,
        latest: changes.get(place),
      };
      accesses.push(access);
      if (isStored) changes.set(place, access);
    }
    return accesses;
  }

  /** Returns the wrong uses of the keys that concern the problem. */
  causes(): StoreCause[] {
    const { problem, operations, history } = this.#subject;
    const [first] = operations;
    if (first?.status !== "ok") return [];
    const isSum = problem.check === "counter";
    // An old or lost version doesn't make a growing counter too large.
    const isTooLarge = Number(first.result) > Number(problem.values?.at(-1)) &&
      !history.some(({ value }) => Number(value) < 0);
    const counted = isTooLarge ? [] : this.ofCounter(first);
    // Of two operations that overlap, the one that shows the problem may end first.
    const last = operations.filter(({ status }) => status === "ok")
      .reduce((a, b) => a.completedAt < b.completedAt ? b : a);
    const accesses = isSum ? counted : this.#until(last);
    const empty = counted.find((one) => one.isStored && one.value == null);
    return [
      this.#overwrite(accesses, isSum),
      this.#staleRead(first, isSum, accesses) ?? this.#staleBasis(),
      empty && causeOf("null-stored", empty),
      this.#ignoredConflict(counted),
    ].filter((cause) => cause !== undefined);
  }

  /** Returns the accesses to the keys from which a node may have computed a counter's value. */
  ofCounter(read: HistoryEntry): Access[] {
    const { f, node, result } = read;
    if (f !== "read" || typeof result !== "number") return [];
    const additions = this.#subject.history.filter(({ f }) => f === "add");
    const accesses = this.#until(read);
    const changes = groupBy(accesses.filter(isChange), ({ place }) => place);
    const changesOf = ({ place }: Access) => changes.get(place) ?? [];
    // A spare key or a lock changes even if nothing is added.
    const isSpare = (access: Access) =>
      changesOf(access).length > additions.length + 1 ||
      read.final && changesOf(access).some((one) => isDuring(one, read));
    const own = accesses.filter(({ request, reply }) =>
      request.src === node && reply.body["code"] !== preconditionFailed
    );
    const reads = own.filter(({ isStored }) => !isStored);
    const fresh = reads.filter((one) => isDuring(one, read));
    const asked = byPlace(fresh.length > 0 ? fresh : reads);
    const known = [...byPlace(own).values()].filter((one) =>
      asked.has(one.place) && !isSpare(one)
    );
    // A node that got one number and returned another has a different mistake.
    const [only, other] = known.flatMap(({ value }) => numbersIn(value ?? 0));
    if (other === undefined && only !== result) return [];
    // If several nodes change a key that has the result, no other key has a part of it.
    const shared = known.filter((one) =>
      numbersIn(one.value).includes(result) &&
      groupBy(changesOf(one), ({ request }) => request.src).size > 1
    );
    const keys = byPlace(shared.length > 0 ? shared : known);
    return accesses.filter(({ place }) => keys.has(place));
  }

  /** Whether two versions say the same. Of a counter's, only the numbers matter, and not a name beside them. */
  #agree(a: unknown, b: unknown): boolean {
    return this.#subject.problem.check === "counter"
      ? isSame(numbersIn(a), numbersIn(b))
      : isSame(a, b);
  }

  #until({ completedAt }: HistoryEntry): Access[] {
    return this.accesses.filter(({ reply }) => reply.sentMs <= completedAt);
  }

  /** Whether it explains a problem other than a sum that a key yields the value `got` instead of `lost`. */
  #explains(request: TracedMessage, lost: unknown, got: unknown): boolean {
    const { problem: { kind, keys = [] }, operations } = this.#subject;
    const [{ result }, other] = operations as [HistoryEntry, HistoryEntry?];
    const name = nameIn(request);
    const isNamed = keys.some((key) => `${key}` === name);
    if (name !== undefined && keys.length > 0 && !isNamed) return false;
    const hasLost = valuesOf(this.#subject).some((value) =>
      contains(entriesIn(lost), value) && !contains(entriesIn(got), value)
    );
    if (Array.isArray(entriesIn(lost))) return hasLost;
    // Two operations that got the same number may have taken it from a counter.
    if (result !== undefined && result === other?.result) {
      const isNear = (one = 0) => Math.abs(one - Number(result)) <= 1;
      const others = numbersIn(got);
      const areSame = isSame(numbersIn(lost), others);
      // If the versions differ, a field that they share is no counter.
      return numbersIn(lost).some((one, i) =>
        isNear(one) && isNear(others[i]) && (one !== others[i] || areSame)
      );
    }
    if (isCollection(decoded(lost))) return hasLost;
    return isNamed &&
      (got === undefined
        ? hasLost
        : kind !== "missing-values" && contains(result, decoded(got)));
  }

  /** Finds a change that replaced a value unknown to its node. */
  #overwrite(
    accesses: readonly Access[],
    isSum: boolean,
  ): StoreCause | undefined {
    const { history, operations, problem } = this.#subject;
    // Clients of registers ask for overwrites.
    if (history.some(({ f }) => f === "write")) return undefined;
    const isSuspect = (access: Access) =>
      operations.some((entry) => isDuring(access, entry));
    /** By node and place: the last read. */
    const reads = new Map<string, Access>();
    for (const access of accesses) {
      const { request, place, latest, isStored, value } = access;
      const reader = `${request.src} ${place}`;
      if (request.body.type === "read") reads.set(reader, access);
      if (!isStored || !latest) continue;
      const isList = !isSum && isCollection(entriesIn(latest.value));
      const isNear = isSuspect(access) || isSuspect(latest) ||
        isList && problem.kind === "missing-values";
      if (!isSum && !(isNear && this.#explains(request, latest.value, value))) {
        continue;
      }
      const read = reads.get(reader);
      const isTied = !isSum && !!read && isSuspect(read);
      const cause = this.#unaware(access, latest, read, isTied);
      // A spare key may mirror the values, but its changes rest on no read.
      const isRecord = read && !Array.isArray(entriesIn(value));
      const mayBeSpare = isList && !isRecord && !cause?.crash;
      if (cause && (!mayBeSpare || "seen" in cause)) {
        return { ...cause, remedy: remedyForOverwrite(cause) };
      }
    }
    return undefined;
  }

  /**
   * Returns the overwrite, unless the node knew the latest value.
   *
   * @param read The node's last read of the key.
   * @param isTied Whether that read belongs to one of the problem's operations.
   */
  #unaware(
    access: Access,
    latest: Access,
    read: Access | undefined,
    isTied: boolean,
  ): StoreCause | undefined {
    const { table, history } = this.#subject;
    const { request, value } = access;
    const { src: node, body, sentMs } = request;
    const crash = table.crashOf(node, latest.request.sentMs, sentMs);
    const cause = {
      ...causeOf("overwrite", access),
      messages: [request, latest.request],
      crash,
    };
    if (body.type === "cas") { // lww-kv may compare with an old value
      return this.#agree(body["from"], latest.value)
        ? undefined
        : { ...cause, seen: body["from"] };
    }
    // Writing the result of one's own `cas` again loses nothing.
    const { src: writer, body: { type } } = latest.request;
    if (writer === node && type === "cas" && isSame(value, latest.value)) {
      return undefined;
    }
    // A program may get several messages before it reacts to the first.
    const received = isTied && read!.reply.arrivedMs <= sentMs
      ? read!.reply
      : table.at(request.after);
    const isRecent = received && sentMs - received.arrivedMs < BASIS_MS;
    const asked = isTied || isRecent ? table.at(received?.request) : undefined;
    if (asked?.body.type === "read" && storeAndKey(asked) === access.place) {
      // Nodes that find no value may all store the same empty one.
      const seen = received!.body["value"];
      const isFirst = seen === undefined && EMPTY.test(canonical(value));
      return this.#agree(isFirst ? value : seen ?? null, latest.value)
        ? undefined
        : { ...cause, seen, messages: [...cause.messages, received!] };
    }
    const isBasis = read && !crash && read.reply.arrivedMs <= sentMs &&
      !this.#agree(read.value, latest.value) &&
      this.#additionsAround(read).some((add) => isDuring(access, add)) &&
      this.#areInForeground(
        this.accesses.filter(({ place }) => place === read.place),
      );
    if (isBasis) {
      const messages = [...cause.messages, read.reply];
      return { ...cause, seen: read.value, messages };
    }
    const isOwn = latest.request.src === node && !crash;
    const hasRead = read?.latest === latest &&
      read.reply.sentMs > (crash?.fromMs ?? -1);
    const isAsked = history[0]?.f === "txn"; // a transaction may only write
    return isOwn || hasRead || isAsked || this.#agree(value, latest.value)
      ? undefined
      : cause;
  }

  #areInForeground(accesses: readonly Access[]): boolean {
    const { history } = this.#subject;
    return accesses.every((one) => history.some((op) => isDuring(one, op)));
  }

  /** Returns the operations that a node was serving during an access, if all are additions. */
  #additionsAround(access: Access): HistoryEntry[] {
    const open = this.#subject.history.filter((one) => isDuring(access, one));
    return open.every(({ f }) => f === "add") ? open : [];
  }

  /** Finds an old value among the last ones that a node got before its reply. A node may keep a sum from earlier reads. */
  #staleRead(
    entry: HistoryEntry,
    isSum: boolean,
    accesses: readonly Access[],
    explains = this.#explains.bind(this),
  ): StoreCause | undefined {
    const own = accesses.filter((access) => isDuring(access, entry));
    const earlier = own.length > 0 || !isSum
      ? own
      : accesses.filter(({ reply }) =>
        reply.dest === entry.node && reply.arrivedMs <= entry.invokedAt
      );
    const stale = [...byPlace(earlier).values()]
      .find(({ request, reply, isStored, value, latest }) =>
        (request.body.type === "read" ||
          !isStored && reply.body.type === "cas_ok") &&
        latest &&
        !this.#agree(value, latest.value) &&
        (isSum || explains(request, latest.value, value))
      );
    return stale && {
      ...causeOf("stale-read", stale),
      messages: [stale.request, stale.latest!.request, stale.reply],
      seen: stale.value,
      remedy: this.#remedyForStale(stale, entry),
    };
  }

  /** Finds an append that took the place of another element, because it had read a list without that one. */
  #staleBasis(): StoreCause | undefined {
    const { keys: [key] = [], values = [] } = this.#subject.problem;
    if (!values.every(Array.isArray)) return undefined;
    for (const writer of writersOf(this.#subject)) {
      const other = wrongValuesOf(this.#subject).find((value) =>
        !holds(writer.request, key, value)
      );
      const cause = other !== undefined && this.#staleRead(
        writer,
        false,
        this.accesses,
        (_, lost, got) =>
          holds(decoded(lost), key, other) && !holds(decoded(got), key, other),
      );
      if (cause) return { ...cause, operations: [writer] };
    }
    return undefined;
  }

  #remedyForStale(stale: Access, entry: HistoryEntry): Remedy | undefined {
    const { src, dest, m } = stale.request;
    if (dest === "lww-kv") return { kind: "use-lin-kv" };
    const own = this.accesses.filter(({ request }) =>
      request.src === src && request.dest === dest && request.m < m
    );
    // A node that reads in the background prepares a read after the previous one.
    const preparations = isDuring(stale, entry)
      ? own.filter((one) => isDuring(one, entry))
      : own.slice(own.findLastIndex(({ place }) => place === stale.place) + 1);
    const isSynced = preparations.some((one) => one.isStored && !sourceOf(one));
    return isSynced ? undefined : { kind: "sync" };
  }

  /** Finds an acknowledged addition during which a `cas` failed, and its node stored nothing after that. */
  #ignoredConflict(accesses: readonly Access[]): StoreCause | undefined {
    const failed = accesses.filter(({ request, reply }) =>
      reply.body["code"] === preconditionFailed &&
      !this.#agree(request.body["from"], request.body["to"])
    ).slice(0, MAX_CONFLICTS);
    // A node that stores its sum in the background may try again later.
    if (!this.#areInForeground(failed)) return undefined;
    for (const access of failed) {
      const operations = this.#additionsAround(access);
      const isIgnored = (add: HistoryEntry) =>
        add.status === "ok" && add.value !== 0 &&
        !accesses.some((one) =>
          one.isStored && one.reply.m > access.reply.m && isDuring(one, add)
        );
      if (operations.length === 0 || !operations.every(isIgnored)) continue;
      const remedy = { kind: "repeat-cas" } as const;
      return { ...causeOf("ignored-conflict", access), operations, remedy };
    }
    return undefined;
  }
}

function remedyForOverwrite(cause: StoreCause): Remedy | undefined {
  const { dest, body } = cause.messages[0]!;
  if (dest === "lww-kv") return { kind: "use-lin-kv" };
  return body.type === "write" && "seen" in cause
    ? { kind: "use-cas" }
    : undefined;
}

/** Returns the last earlier change that stored an access's value in its key. */
export function sourceOf({ value, latest }: Access): Access | undefined {
  let earlier = latest;
  while (earlier && !isSame(earlier.value, value)) earlier = earlier.latest;
  return earlier;
}

function isChange({ isStored, value, latest }: Access): boolean {
  return isStored && !isSame(value, latest?.value);
}

function storeAndKey({ dest, body }: TracedMessage): string {
  return `${dest} ${canonical(body["key"])}`;
}

/** Returns the last access to each key. */
function byPlace(accesses: readonly Access[]): Map<string, Access> {
  return new Map(accesses.map((one) => [one.place, one]));
}

/** A node may store JSON as text. */
function decoded(version: unknown): unknown {
  if (typeof version !== "string" || isTooDeep(version)) return version;
  return orElse(() => JSON.parse(version), version);
}

/** Returns a version's collections and numbered entries in a list, without fields such as a length. A plain value or record stays as it is. */
function entriesIn(version: unknown): unknown {
  const value = decoded(version);
  if (!isCollection(value) || Array.isArray(value)) return value;
  const inner = Object.entries(value).filter(([name, part]) =>
    isCollection(part) || isNumber(name)
  );
  return inner.length > 0 ? [Object.fromEntries(inner)] : value;
}

function numbersIn(version: unknown): number[] {
  const value = decoded(version);
  if (!isCollection(value)) return typeof value === "number" ? [value] : [];
  const names = Object.keys(value).sort() as (keyof object)[];
  return names.flatMap((name) => numbersIn(value[name]));
}

export function isDuring(access: Access, entry: HistoryEntry): boolean {
  return isSentDuring(access.request, entry) &&
    access.reply.sentMs <= entry.completedAt;
}

function isSame(a: unknown, b: unknown): boolean {
  return canonical(a) === canonical(b);
}

function causeOf(
  kind: StoreCause["kind"],
  { request, reply, latest }: Access,
): StoreCause {
  return {
    kind,
    node: request.src,
    atMs: reply.sentMs,
    messages: [request, reply],
    ...latest &&
      { latest: { value: latest.value, writer: latest.request.src } },
  };
}
