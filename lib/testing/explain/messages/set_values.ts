/**
 * Finds the fields in which nodes pass on the values of a set. Values are small
 * numbers, and so are counters and ids. But a node can only send values that it knows.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { type Cell, type Field, fieldsOf, isNumber } from "./fields.ts";
import type { Links } from "./links.ts";
import {
  byArrival,
  isBetweenNodes,
  isClient,
  linkOf,
  type TracedMessage,
} from "./message.ts";
import { isCollection } from "./relevance.ts";

/** A field whose numbers are all values. Its cells have their ranks: 0 for the first value that was added. */
interface Candidate {
  field: Field;
  cells: Cell<number>[];
  ranks: Set<number>;
  /** The number of values up to its newest one. */
  reach: number;
}

/** By node and rank: the message that brought the value first. */
type Firsts = Map<string, (TracedMessage | undefined)[]>;

export class SetValues {
  /** The fields of the messages between nodes, and with services. */
  readonly fields: readonly Field[];
  /** The fields with values. */
  readonly found: readonly Candidate[];
  /** The fields that may have values, or may not. */
  readonly doubtful: readonly Candidate[];
  /** Whether the found fields explain what the reads returned. They don't if nodes send ranges, or compress. */
  readonly isClear: boolean;
  readonly firsts: Firsts;
  readonly #table: Links;
  /** The clients' requests that add a value. */
  readonly #requests: Cell<number>[] = [];
  /** An object, because a number and its text are the same key there. */
  readonly #ranks: Record<string, number> = Object.create(null);
  readonly #carriers = new Map<number | undefined, Set<TracedMessage>>();
  #hasCollections = false;

  constructor(table: Links) {
    this.#table = table;
    this.#readRequests();
    this.fields = fieldsOf(
      table.internal,
      (part) => table.ids.has(part) || this.rankOf(part) !== undefined,
    );
    const all = this.fields.flatMap((field) => this.#candidateOf(field) ?? []);
    const known = this.#settle(all);
    const large = without(
      known.found,
      (one, other) => 2 * one.reach <= other.reach,
    );
    const best = without(large, isOutdone);
    const plain = without(best, contradicts);
    const current = plain.filter((one) => !this.#isWeak(one));
    let chosen = current.length < known.found.length
      ? this.#settle(current)
      : known;
    // Weak fields have values after all if the reads need them. Those of acknowledgements come last.
    const asked = plain.filter((one) =>
      current.includes(one) || !table.acknowledges(one.cells[0]!.message)
    );
    for (const more of [asked, plain]) {
      if (!chosen.isClear) chosen = this.#settle(more);
    }
    ({ found: this.found, firsts: this.firsts, isClear: this.isClear } =
      chosen);
    this.doubtful = best.filter((one) =>
      !this.found.includes(one) &&
      (!this.isClear || this.#isKnown(one, this.firsts))
    );
  }

  /** Returns the position of a value among the added ones. */
  rankOf(value: unknown): number | undefined {
    if (typeof value === "number") return this.#ranks[value]; // the fast path
    if (!isCollection(value)) return this.#ranks[value as string];
    return this.#hasCollections ? this.#ranks[canonical(value)] : undefined;
  }

  /** Returns the requests that added a value, and the messages that surely have it. */
  carriersOf(value: unknown): ReadonlySet<TracedMessage> {
    return getOrInsert(this.#carriers, this.rankOf(value), () => {
      const found = this.isClear ? this.found : [];
      const fields = [{ cells: this.#requests }, ...found];
      return new Set(this.messagesWith(value, fields));
    });
  }

  /** Returns the messages that have a value in one of some fields, in order. */
  messagesWith(
    value: unknown,
    fields: readonly Pick<Candidate, "cells">[],
  ): TracedMessage[] {
    const rank = this.rankOf(value)!;
    return fields.flatMap(({ cells }) =>
      cells.filter(({ parts }) => parts.includes(rank))
    )
      .map(({ message }) => message).sort((a, b) => a.m - b.m);
  }

  /** Returns the first message that brought a value to a node. */
  firstAt(node: string, value: unknown): TracedMessage | undefined {
    return this.firsts.get(node)?.[this.rankOf(value)!];
  }

  #readRequests(): void {
    const { messages, history } = this.#table;
    // A user's own workload may name its fields differently.
    const isSet = history.some(({ f, result }) =>
      f === "read" && Array.isArray(result)
    );
    for (const message of messages.filter(({ src }) => isClient(src))) {
      const { body } = message;
      const entry = isSet ? this.#table.operationOf(message) : undefined;
      const value = entry?.f === "add"
        ? entry.value
        : body["message"] ?? body["element"];
      if (value === undefined) continue;
      this.#hasCollections ||= isCollection(value);
      const key = isCollection(value) ? canonical(value) : `${value}`;
      this.#requests.push({
        message,
        parts: [this.#ranks[key] ??= this.#requests.length],
      });
    }
  }

  #candidateOf(field: Field): Candidate | undefined {
    if (field.type === "error") return undefined;
    const one: Candidate = { field, cells: [], ranks: new Set(), reach: 0 };
    for (const { message, parts: all } of field.cells) {
      const parts: number[] = [];
      for (const part of all) {
        const rank = this.rankOf(part);
        if (rank === undefined && isNumber(part)) return undefined;
        if (rank === undefined) continue;
        parts.push(rank);
        one.ranks.add(rank);
        one.reach = Math.max(one.reach, rank + 1);
      }
      if (parts.length > 0) one.cells.push({ message, parts });
    }
    return one.reach > 0 ? one : undefined;
  }

  /** Rules out the fields with a number that the sender did not know as a value. */
  #settle(
    found: Candidate[],
  ): { found: Candidate[]; firsts: Firsts; isClear: boolean } {
    const firsts: Firsts = new Map();
    for (const { cells } of [{ cells: this.#requests }, ...found]) {
      for (const { message, parts } of cells) {
        if (message.arrivals === 0) continue;
        let known = firsts.get(message.dest);
        if (!known) {
          firsts.set(message.dest, known = new Array(this.#requests.length));
        }
        for (const rank of parts) {
          if (!known[rank] || byArrival(message, known[rank]) < 0) {
            known[rank] = message;
          }
        }
      }
    }
    const left = found.filter((one) => this.#isKnown(one, firsts));
    return left.length < found.length
      ? this.#settle(left)
      : { found, firsts, isClear: this.#explainsReads(firsts) };
  }

  #isKnown({ cells }: Candidate, firsts: Firsts): boolean {
    const { gapUntil = 0 } = this.#table.facts;
    return cells.every(({ message: { src, sentMs, m }, parts }) => {
      const known = firsts.get(src) ?? [];
      return parts.every((rank) =>
        known[rank] && known[rank].arrivedMs <= sentMs && known[rank].m < m ||
        this.#requests[rank]!.message.m < gapUntil
      );
    });
  }

  #explainsReads(firsts: Firsts): boolean {
    const reads = this.#table.history.filter(({ f, result }) =>
      f === "read" && Array.isArray(result)
    );
    for (const [node, entries] of groupBy(reads, ({ node }) => node)) {
      // A run has a million such lookups.
      const sinceMs = Float64Array.from(
        this.#requests,
        (_, rank) => firsts.get(node)?.[rank]?.arrivedMs ?? Infinity,
      );
      for (const entry of entries) {
        const { sentMs = Infinity } = this.#table.replyTo(entry) ?? {};
        const isEarly = (one: unknown) => sinceMs[this.rankOf(one)!]! > sentMs;
        if ((entry.result as unknown[]).some(isEarly)) return false;
      }
    }
    return true;
  }

  /** Whether a field looks like bookkeeping: it stays in the older half of the values, counts and lags, or is an acknowledgement's single number. */
  #isWeak(one: Candidate): boolean {
    const last = one.cells.at(-1)!.message;
    const wasAdded = (rank: number) =>
      (this.#requests[rank]?.message.m ?? Infinity) < last.m;
    return wasAdded(2 * one.reach - 1) ||
      wasAdded(one.reach) && countsMessages(one) ||
      isSingle(one) &&
        isBetweenNodes(last) &&
        this.#table.acknowledges(last);
  }
}

/** Drops each field that loses against another one in the same message. */
function without(
  all: readonly Candidate[],
  loses: (one: Candidate, other: Candidate, differ: boolean) => boolean,
): Candidate[] {
  return [...groupBy(all, ({ field }) => field.type).values()].flatMap((
    rivals,
  ) =>
    rivals.filter((one) =>
      !rivals.some((other) => {
        if (other === one || !loses(one, other, true)) return false;
        const beside = new Map(
          other.cells.map(({ message, parts }) => [message, parts]),
        );
        const shared = one.cells.filter(({ message }) => beside.has(message));
        const differ = shared.some(({ message, parts }) =>
          `${parts}` !== `${beside.get(message)}`
        );
        return shared.length > 0 && loses(one, other, differ);
      })
    )
  );
}

/** Returns the path of the innermost list or map around a field; "" if there is none. */
function listOf({ field: { path } }: Candidate): string {
  const end = path.findLastIndex((step) => !step.startsWith(".")) + 1;
  return path.slice(0, end).join("").replace(/keys$/, "values");
}

function isSingle({ cells }: Candidate): boolean {
  return cells.every(({ parts }) => parts.length === 1);
}

/** Whether a field numbers the messages of each link or sender, from 0 or 1. */
function countsMessages({ cells }: Candidate): boolean {
  const start = cells[0]!.parts[0]!;
  return start <= 1 &&
    [linkOf, ({ src }: TracedMessage) => src].some((keyOf) => {
      const counts = new Map<string, number>();
      return cells.every(({ message, parts }) => {
        const count = counts.get(keyOf(message)) ?? start;
        counts.set(keyOf(message), count + 1);
        return parts[0] === count;
      });
    });
}

/** A single number beside a list is its length or its position. A constant or a gapless count lags behind the values beside it. */
function isOutdone(one: Candidate, other: Candidate): boolean {
  const [behind] = [one, other].sort((a, b) => a.reach - b.reach);
  if (one.reach !== other.reach && countsMessages(behind!)) {
    return behind === one;
  }
  const lags = (a: Candidate, b: Candidate) =>
    a.ranks.size < b.ranks.size &&
    (a.ranks.size === 1 || a.ranks.size >= a.reach - 1) &&
    [...a.ranks].every((rank) => b.ranks.has(rank));
  if (listOf(one) === listOf(other) || listOf(other) === "") {
    return lags(one, other);
  }
  if (listOf(one) === "") return !lags(other, one);
  return isSingle(one) && lags(one, other);
}

/** Two different numbers side by side may be the ends of a range. */
function contradicts(
  one: Candidate,
  other: Candidate,
  differ: boolean,
): boolean {
  return differ && listOf(one) === listOf(other);
}
