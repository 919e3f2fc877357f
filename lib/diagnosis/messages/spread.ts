/** Follows the values of a set from the clients to all nodes. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { MessageType, Passage } from "./message_types.ts";
import { isClient } from "./table.ts";
import {
  type Carrier,
  CLIENT_FIELD,
  type Numbers,
  ValueFields,
} from "./value_fields.ts";

/** With fewer values, a counter can't be told from them. */
const MIN_VALUES = 20;
/** The largest number of pairs of a value and a node that are followed. */
const MAX_PAIRS = 10_000_000;

/** A message on the way of a value. */
export interface Hop {
  /** The message's number. */
  m: number;
  src: string;
  dest: string;
  /** The time from the value's arrival at `src` until this message left. */
  keptMs: number;
  travelMs: number;
}

/** The way of a value from the client's node to the node that it reached last. */
export interface Route {
  value: number;
  /** The time at which it reached its first node. */
  startMs: number;
  totalMs: number;
  hops: Hop[];
}

/** By value: the message that brought it to a node first, and the time of that. */
interface Known {
  carriers: (Carrier | undefined)[];
  sinceMs: Float64Array;
}

/** By node. */
type Firsts = Map<string, Known>;

export class Spread {
  readonly #history: readonly HistoryEntry[];
  readonly #nodes: readonly string[];
  readonly #count: number;
  readonly #fields: ValueFields;
  /** The messages with numbers that may be values. */
  readonly #carriers: Carrier[] = [];
  /** By type: the number of all messages that arrived. */
  readonly #arrived: Map<MessageType, number> = new Map();

  /** @param history Operations `add`, whose values are 0, 1, 2, …, and `read`. */
  constructor(history: readonly HistoryEntry[], nodes: readonly string[]) {
    this.#history = history;
    this.#nodes = nodes;
    this.#count = history.filter(({ f }) => f === "add").length;
    this.#fields = new ValueFields(this.#count);
  }

  get isPossible(): boolean {
    return this.#count >= MIN_VALUES &&
      this.#count * this.#nodes.length <= MAX_PAIRS;
  }

  /** @param type Its type, if it is between nodes. */
  add(
    { m, src, dest, body, sentMs, arrivedMs }: Passage,
    type: MessageType | undefined,
  ): void {
    if (type && arrivedMs < Infinity) {
      this.#arrived.set(type, (this.#arrived.get(type) ?? 0) + 1);
    }
    const numbers = type ? this.#fields.read(type, body) : requested(src, body);
    if (numbers.length === 0) return;
    this.#carriers.push({
      m,
      src,
      dest,
      sentMs,
      arrivedMs,
      type,
      numbers,
      isFirst: false,
    });
  }

  /**
   * Adds the numbers of values to the types, and returns the routes, the fastest first.
   * It does neither if the messages don't explain what the nodes' reads returned.
   *
   * @param untilMs The time at which the known messages end.
   */
  finish(untilMs: number): Route[] | undefined {
    const carriers = this.#carriers.sort((a, b) =>
      a.arrivedMs - b.arrivedMs || a.sentMs - b.sentMs
    );
    let firsts = this.#dropUnknown(carriers);
    const before = this.#fields.candidates.length;
    this.#fields.dropLookalikes(carriers);
    if (this.#fields.candidates.length < before) {
      firsts = this.#dropUnknown(carriers);
    }
    if (!this.#explainsReads(firsts, untilMs)) return undefined;
    this.#countValues();
    const routes = this.#history
      .filter(({ f, status }) => f === "add" && status === "ok")
      .map(({ value }) => this.#routeOf(value as number, firsts));
    // The slowest value is one that some node never got.
    if (routes.includes(undefined)) return [];
    return (routes as Route[]).sort((a, b) => a.totalMs - b.totalMs);
  }

  /** Rules out the fields with a number that the sender did not know as a value. */
  #dropUnknown(carriers: readonly Carrier[]): Firsts {
    for (;;) {
      const firsts = this.#firstsOf(carriers);
      const before = this.#fields.candidates.length;
      for (const { src, sentMs, type, numbers } of carriers) {
        if (type === undefined) continue;
        for (const { field, values } of numbers) {
          field.hasValues &&= knows(firsts.get(src), values, sentMs);
        }
      }
      if (this.#fields.candidates.length === before) return firsts;
    }
  }

  #firstsOf(carriers: readonly Carrier[]): Firsts {
    const firsts: Firsts = new Map();
    for (const carrier of carriers) {
      if (carrier.arrivedMs === Infinity) break;
      carrier.isFirst = false;
      let known = firsts.get(carrier.dest);
      if (!known) {
        const sinceMs = new Float64Array(this.#count).fill(Infinity);
        known = { carriers: new Array(this.#count), sinceMs };
        firsts.set(carrier.dest, known);
      }
      for (const { field, values } of carrier.numbers) {
        if (!field.hasValues) continue;
        for (const value of values) {
          if (known.sinceMs[value] !== Infinity) continue;
          known.sinceMs[value] = carrier.arrivedMs;
          known.carriers[value] = carrier;
          carrier.isFirst = true;
        }
      }
    }
    return firsts;
  }

  /** Whether each value that a read returned had reached its node. It hasn't if nodes send ranges, or compress. */
  #explainsReads(firsts: Firsts, untilMs: number): boolean {
    return this.#history.every(({ f, node, result, completedAt }) => {
      if (f !== "read" || !Array.isArray(result)) return true;
      return completedAt > untilMs ||
        knows(firsts.get(node), result, completedAt + 0.001);
    });
  }

  #countValues(): void {
    for (const carrier of this.#carriers) {
      const { type, isFirst } = carrier;
      const count = valueCountOf(carrier);
      if (type === undefined || count === 0) continue;
      type.values = (type.values ?? 0) + count;
      type.nothingNew ??= this.#arrived.get(type) ?? 0;
      if (isFirst) type.nothingNew--;
    }
  }

  #routeOf(value: number, firsts: Firsts): Route | undefined {
    const firstAt = (id: string) => firsts.get(id)?.carriers[value];
    const arrivals = this.#nodes.map(firstAt);
    if (arrivals.includes(undefined)) return undefined;
    const last = (arrivals as Carrier[])
      .reduce((a, b) => b.arrivedMs > a.arrivedMs ? b : a);
    const hops: Hop[] = [];
    let carrier = last;
    while (carrier.type) {
      const { m, src, dest, sentMs, arrivedMs } = carrier;
      carrier = firstAt(src)!;
      const keptMs = rounded(sentMs - carrier.arrivedMs);
      hops.unshift({
        m,
        src,
        dest,
        keptMs,
        travelMs: rounded(arrivedMs - sentMs),
      });
      if (hops.length > firsts.size) return undefined; // a circle within one instant
    }
    const startMs = carrier.arrivedMs;
    return { value, startMs, totalMs: rounded(last.arrivedMs - startMs), hops };
  }
}

/** Whether some values had all reached a node at a time. */
function knows(
  known: Known | undefined,
  values: readonly number[],
  atMs: number,
): boolean {
  if (known === undefined) return values.length === 0;
  for (const value of values) {
    if (!(known.sinceMs[value]! <= atMs)) return false;
  }
  return true;
}

function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}

/** Returns the value in a client's request, if it has one. */
function requested(src: string, body: Passage["body"]): Numbers[] {
  const value = body["message"] ?? body["element"];
  return isClient(src) && typeof value === "number"
    ? [{ field: CLIENT_FIELD, values: [value] }]
    : [];
}

/** Returns the number of values in a message. A value in several fields counts once. */
function valueCountOf({ numbers }: Carrier): number {
  const lists = numbers.filter(({ field }) => field.hasValues);
  return lists.length < 2
    ? lists[0]?.values.length ?? 0
    : new Set(lists.flatMap(({ values }) => values)).size;
}
