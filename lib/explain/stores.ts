/** Replays the requests to key-value stores, and finds the wrong uses. */
import type { HistoryEntry } from "../checkers/history.ts";
import { canonical } from "../util/canonical.ts";
import { ErrorCode } from "../util/errors.ts";
import type { StoreCause } from "./cause.ts";
import { missingAddition } from "./missing_value.ts";
import type { Subject } from "./subject.ts";
import type { TracedMessage } from "./traffic.ts";

/** The number of failures of `cas` that are examined. Each costs a pass over the run. */
const MAX_CONFLICTS = 1000;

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
  readonly accesses: Access[] = [];
  readonly #subject: Subject;

  constructor(subject: Subject) {
    this.#subject = subject;
    const changes = new Map<string, Access>();
    for (const reply of subject.traffic.messages) {
      const request = subject.traffic.at(reply.request);
      if (!request || !reply.src.endsWith("-kv")) continue;
      const { type, to, value: written } = request.body;
      const place = placeOf(request);
      const isOk = reply.body.type !== "error";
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
      this.accesses.push(access);
      if (isStored) changes.set(place, access);
    }
  }

  /** Returns the wrong uses that bear on the problem. */
  causes(): StoreCause[] {
    const { problem, operations: [first] } = this.#subject;
    if (first?.status !== "ok" || this.accesses.length === 0) return [];
    const isSum = problem.check === "counter";
    return [
      this.#overwrite(isSum),
      this.#hastyReply(first) ?? this.#staleRead(first, isSum),
      ...isSum ? [this.#nullStored(), this.#ignoredConflict()] : [],
    ].filter((cause) => cause !== undefined);
  }

  /** Returns the accesses of an operation's node while its client waited. */
  during(entry: HistoryEntry): Access[] {
    return this.accesses.filter((access) => isDuring(access, entry));
  }

  /** Finds a change that replaced a value unknown to its node. Any such change makes a sum wrong. */
  #overwrite(isSum: boolean): StoreCause | undefined {
    const { history, operations } = this.#subject;
    // Clients of registers ask for overwrites.
    if (history.some(({ f }) => f === "write")) return undefined;
    const suspects = [...operations, missingAddition(this.#subject) ?? []]
      .flat();
    const isSuspect = (access: Access) =>
      isSum || suspects.some((entry) => isDuring(access, entry));
    // To catch up with seq-kv, nodes write keys that nobody reads.
    const isRead = new Set(
      this.accesses.filter(({ isStored }) => !isStored).map(({ place }) =>
        place
      ),
    );
    /** By node and place: the last read. */
    const reads = new Map<string, Access>();
    for (const access of this.accesses) {
      const { request, place, latest, isStored } = access;
      const reader = `${request.src} ${place}`;
      if (request.body.type === "read") reads.set(reader, access);
      if (!isStored || !latest || !isRead.has(place)) continue;
      if (!isSuspect(access) && !isSuspect(latest)) continue;
      const read = reads.get(reader);
      const cause = this.#unaware(
        access,
        latest,
        read,
        !isSum && !!read && isSuspect(read),
      );
      if (cause) return cause;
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
    const { traffic, history } = this.#subject;
    const { request, value } = access;
    const { src: node, body, sentMs } = request;
    const crash = traffic.crashOf(node, latest.request.sentMs, sentMs);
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
    // A program may get several messages before it reacts to the first.
    const received = isTied && read!.reply.arrivedMs <= sentMs
      ? read!.reply
      : traffic.at(request.after);
    const asked = traffic.at(received?.request);
    if (asked?.body.type === "read" && placeOf(asked) === access.place) {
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
    const amount = Number(change.value) - Number(value);
    return this.#subject.history.some((add) =>
      add.f === "add" && add.value === amount && isDuring(change, add)
    );
  }

  /** Finds an old value among the last ones that a node got before its reply. A node may keep a sum from earlier reads. */
  #staleRead(entry: HistoryEntry, isSum: boolean): StoreCause | undefined {
    const own = this.during(entry);
    const earlier = own.length > 0 || !isSum
      ? own
      : this.accesses.filter(({ reply }) =>
        reply.dest === entry.node && reply.arrivedMs <= entry.invokedAt
      );
    const stale = [...new Map(earlier.map((one) => [one.place, one])).values()]
      .find(({ request, reply, isStored, value, latest }) =>
        (request.body.type === "read" ||
          !isStored && reply.body.type === "cas_ok") &&
        latest &&
        !isSame(value, latest.value) &&
        (entry.f !== "read" || entry.key === undefined ||
          isSame(entry.key, request.body["key"]))
      );
    return stale && {
      ...causeOf("stale-read", stale),
      messages: [stale.request, stale.latest!.request, stale.reply],
      seen: stale.value,
    };
  }

  /** Finds a read that the node sent for an operation, but didn't wait for. */
  #hastyReply(entry: HistoryEntry): StoreCause | undefined {
    const { traffic } = this.#subject;
    const asked = traffic.requestOf(entry);
    const answer = traffic.at(asked?.reply);
    const read = answer &&
      traffic.messages.find(({ m, dest, body, after, reply, lost }) =>
        after === asked!.m && dest.endsWith("-kv") && body.type === "read" &&
        m < answer.m && !lost &&
        (traffic.at(reply)?.arrivedMs ?? Infinity) > answer.sentMs
      );
    return read &&
      {
        kind: "hasty-reply",
        node: read.src,
        atMs: answer.sentMs,
        messages: [read, answer],
      };
  }

  #nullStored(): StoreCause | undefined {
    const found = this.accesses.find(({ isStored, value }) =>
      isStored && value == null
    );
    return found && causeOf("null-stored", found);
  }

  /** Finds an acknowledged addition during which a `cas` for its amount failed, and its node stored nothing after that. */
  #ignoredConflict(): StoreCause | undefined {
    const adds = this.#subject.history.filter(({ f, value }) =>
      f === "add" && value !== 0
    );
    const failed = this.accesses.filter(({ reply }) =>
      reply.body["code"] === ErrorCode.preconditionFailed
    );
    for (const access of failed.slice(0, MAX_CONFLICTS)) {
      const { from, to } = access.request.body;
      const operations = adds.filter((add) =>
        isDuring(access, add) && add.value === Number(to) - Number(from)
      );
      const isIgnored = (add: HistoryEntry) =>
        add.status === "ok" &&
        !this.during(add).some((one) =>
          one.isStored && one.reply.m > access.reply.m
        );
      if (operations.length === 0 || !operations.every(isIgnored)) continue;
      return { ...causeOf("ignored-conflict", access), operations };
    }
    return undefined;
  }
}

function placeOf({ dest, body }: TracedMessage): string {
  return `${dest} ${canonical(body["key"])}`;
}

function isDuring(
  { request, reply }: Access,
  { node, invokedAt, completedAt }: HistoryEntry,
): boolean {
  return request.src === node && invokedAt <= request.sentMs &&
    reply.sentMs <= completedAt;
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
