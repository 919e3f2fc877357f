/** Replays the requests to key-value stores, and finds the wrong uses. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { groupBy } from "../../../util/group_by.ts";
import { writersOf, wrongValuesOf } from "../messages/focus.ts";
import { isSentDuring } from "../messages/links.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import { contains, holds, isCollection } from "../messages/relevance.ts";
import { nameIn, type Subject, valuesOf } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy, StoreCause } from "./cause.ts";

/** The number of failures of `cas` that are examined. Each costs a pass over the run. */
const MAX_CONFLICTS = 1000;
/** A write that follows a read later than this may have nothing to do with it, in ms. */
const BASIS_MS = 1000;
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
    const { problem, operations } = this.#subject;
    const [first] = operations;
    if (first?.status !== "ok") return [];
    const isSum = problem.check === "counter";
    const groups = this.sumKeys(first);
    // Of two operations that overlap, the one that shows the problem may end first.
    const last = operations.filter(({ status }) => status === "ok")
      .reduce((a, b) => a.completedAt < b.completedAt ? b : a);
    const accesses = isSum ? groups.flat() : this.#until(last);
    const empty = groups.flat().find((one) =>
      one.isStored && one.value == null
    );
    return [
      this.#overwrite(accesses, isSum, groups.length > 1),
      this.#staleRead(first, isSum, accesses) ?? this.#staleBasis(),
      empty && causeOf("null-stored", empty),
      this.#ignoredConflict(groups.flat()),
    ].filter((cause) => cause !== undefined);
  }

  /**
   * Returns the accesses to each family of keys whose values, as a node knew them, add up
   * to its result. Of several families, only those count that are nearest to the true sum.
   */
  sumKeys(read: HistoryEntry | undefined): Access[][] {
    if (read?.f !== "read" || typeof read.result !== "number") return [];
    const { history, table, problem: { values = [] } } = this.#subject;
    const most = amountOf(
      history.map(({ value }) => Math.abs(amountOf(value))),
    );
    // Keys that differ only in numbers or ids are a family, such as one key for each node.
    const ids = table.facts.nodes ?? [];
    const familyOf = ({ place }: Access) =>
      ids.reduce((key, id) => key.replaceAll(id, "n"), place).replace(
        /\d+/g,
        "",
      );
    const families = groupBy(this.#until(read), familyOf);
    const groups = [...families.values()].filter((group) => {
      const known = group.filter(({ request, reply }) =>
        request.src === read.node && reply.body["code"] !== preconditionFailed
      );
      return known.some(({ isStored }) => !isStored) &&
        totalOf(known) === read.result && storedIn(group) <= most;
    });
    const errors = groups.map((group) =>
      Math.abs(storedIn(group) - Number(values[1] ?? read.result))
    );
    return groups.filter((_, i) => errors[i] === Math.min(...errors));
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
      contains(lost, value) && !contains(got, value)
    );
    if (isCollection(lost)) return hasLost;
    // Two operations that got the same number may have taken it from a counter.
    if (result !== undefined && result === other?.result) {
      const isNear = (one: unknown) =>
        Math.abs(amountOf(one) - Number(result)) <= 1;
      return isNear(lost) && isNear(got);
    }
    return isNamed &&
      (got === undefined
        ? hasLost
        : kind !== "missing-values" && contains(result, got));
  }

  /** Finds a change that replaced a value unknown to its node. */
  #overwrite(
    accesses: readonly Access[],
    isSum: boolean,
    isAmbiguous: boolean,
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
      const isList = !isSum && isCollection(latest.value);
      const isNear = isSuspect(access) || isSuspect(latest) ||
        isList && problem.kind === "missing-values";
      if (!isSum && !(isNear && this.#explains(request, latest.value, value))) {
        continue;
      }
      const read = reads.get(reader);
      const isTied = !isSum && !!read && isSuspect(read);
      const cause = this.#unaware(access, latest, read, isTied);
      // A spare key may mirror the values, but its changes rest on no read.
      const mayBeSpare = (isList || isAmbiguous) && !cause?.crash;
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
      return isSame(body["from"], latest.value)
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
      const isEmpty = ["0", "[]", "{}"].includes(canonical(value));
      return isSame(seen ?? (isEmpty ? value : null), latest.value)
        ? undefined
        : { ...cause, seen, messages: [...cause.messages, received!] };
    }
    const isBasis = read && !crash && this.#adds(read, access) &&
      history.every((one) => one.f === "add" || !isDuring(read, one)) &&
      history.some((one) => isDuring(read, one) && isDuring(access, one));
    if (isBasis && !this.#adds(latest, access)) {
      const messages = [...cause.messages, read.reply];
      return { ...cause, seen: read.value, messages };
    }
    const isOwn = latest.request.src === node && !crash;
    const hasRead = read?.latest === latest &&
      read.reply.sentMs > (crash?.fromMs ?? -1);
    const isAsked = history[0]?.f === "txn"; // a transaction may only write
    return isOwn || hasRead || isAsked || isSame(value, latest.value)
      ? undefined
      : cause;
  }

  /** Whether a change stored an earlier value plus the amount of an addition in progress. */
  #adds({ value = 0 }: Access, change: Access): boolean {
    const amount = amountOf(change.value) - amountOf(value);
    return this.#subject.history.some((add) =>
      add.f === "add" && add.value === amount && isDuring(change, add)
    );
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
    const stale = [...new Map(earlier.map((one) => [one.place, one])).values()]
      .find(({ request, reply, isStored, value, latest }) =>
        (request.body.type === "read" ||
          !isStored && reply.body.type === "cas_ok") &&
        latest &&
        !isSame(value, latest.value) &&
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
        (_, lost, got) => holds(lost, key, other) && !holds(got, key, other),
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
    return preparations.some(storesNewValue) ? undefined : { kind: "sync" };
  }

  /** Finds an acknowledged addition during which a `cas` for its amount failed, and its node stored nothing after that. */
  #ignoredConflict(accesses: readonly Access[]): StoreCause | undefined {
    const adds = this.#subject.history.filter(({ f, value }) =>
      f === "add" && value !== 0
    );
    const failed = accesses.filter(({ reply }) =>
      reply.body["code"] === preconditionFailed
    );
    for (const access of failed.slice(0, MAX_CONFLICTS)) {
      const { from, to } = access.request.body;
      const operations = adds.filter((add) =>
        isDuring(access, add) && add.value === amountOf(to) - amountOf(from)
      );
      const isIgnored = (add: HistoryEntry) =>
        add.status === "ok" &&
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

/** Whether an access stored a value that its key never had. */
function storesNewValue({ isStored, value, latest }: Access): boolean {
  let earlier = latest;
  while (earlier && !isSame(earlier.value, value)) earlier = earlier.latest;
  return isStored && earlier === undefined;
}

function storeAndKey({ dest, body }: TracedMessage): string {
  return `${dest} ${canonical(body["key"])}`;
}

/** Adds up the numbers in a value. A missing value is 0, and other text is `NaN`. */
export function amountOf(value: unknown): number {
  return isCollection(value)
    ? Object.values(value).reduce((sum, one) => sum + amountOf(one), 0)
    : Number(value ?? 0);
}

/** Adds up the last value of each key. */
function totalOf(accesses: readonly Access[]): number {
  const last = new Map(accesses.map(({ place, value }) => [place, value]));
  return amountOf([...last.values()]);
}

function storedIn(accesses: readonly Access[]): number {
  return totalOf(accesses.filter(({ isStored }) => isStored));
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
