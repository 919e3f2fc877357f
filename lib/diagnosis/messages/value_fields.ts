/**
 * Finds the fields in which nodes pass on the values of a set. Values are small
 * numbers, and so are counters and ids. But a node can only send values that it knows.
 */
import type { MessageType, Passage } from "./message_types.ts";
import { ENVELOPE, isCollection } from "./relevance.ts";

/** Deeper parts of a body are not searched. */
const MAX_DEPTH = 8;

/** A place in the bodies of one type, such as `batch[].value`. */
export interface Field {
  /** The path of the object or pair in which it is a single number. */
  owner: string | undefined;
  /** Whether it is in a list or a map. */
  isList: boolean;
  /** Whether all its numbers so far may be values. */
  hasValues: boolean;
  highest: number;
  /** Whether a body had an odd number of them. Otherwise they may be the ends of ranges. */
  wasOdd: boolean;
}

/** The numbers that one body has in a field. */
export interface Numbers {
  field: Field;
  values: number[];
}

/** A message between nodes, or from a client, and the numbers in each of its fields. */
export interface Carrier extends Omit<Passage, "body"> {
  /** A client's request has none. */
  type: MessageType | undefined;
  numbers: readonly Numbers[];
  /** Whether it was the first to bring some value to its receiver. */
  isFirst: boolean;
}

/** The field in which clients send values. */
export const CLIENT_FIELD: Field = newField("");

/** A part of the bodies of one type. The places form a tree, so that each path is built only once. */
interface Place {
  readonly path: string;
  /** Its field, once a body has had a number here. */
  field: Field | undefined;
  /** Its numbers in the body that is being read. */
  found: number[] | undefined;
  /** The places in an object, by key. */
  readonly inner: Map<string, Place>;
  /** The places of a list's items, and of a map's keys and values. */
  items: Place | undefined;
  keys: Place | undefined;
  values: Place | undefined;
}

/** Collects the numbers in messages by their fields. */
export class ValueFields {
  readonly #count: number;
  readonly #bodies = new Map<MessageType, Place>();
  readonly #fields: Field[] = [];

  /** @param count The values are the whole numbers below this. */
  constructor(count: number) {
    this.#count = count;
  }

  /** The fields that may still have values. */
  get candidates(): Field[] {
    return this.#fields.filter(({ hasValues }) => hasValues);
  }

  /** Returns the numbers in the fields of a body that may still have values. */
  read(type: MessageType, body: object): Numbers[] {
    let root = this.#bodies.get(type);
    if (!root) this.#bodies.set(type, root = newPlace(""));
    const filled: Place[] = [];
    this.#visit(body, root, 0, filled);
    return filled.map(takeNumbers);
  }

  /** @param filled Collects the places at which the body has numbers. */
  #visit(part: unknown, place: Place, depth: number, filled: Place[]): void {
    if (!isCollection(part)) {
      if (isNumber(part)) this.#add(place, [Number(part)], filled);
      return;
    }
    if (depth > MAX_DEPTH) return;
    const { path, inner } = place;
    if (Array.isArray(part) && part.length === 2 && path.endsWith("[]")) {
      const [first, second] = part;
      return this.#visit({ first, second }, place, depth, filled);
    }
    if (Array.isArray(part)) {
      const items = place.items ??= newPlace(`${path}[]`);
      const numbers = numbersAmong(part);
      if (numbers.length > 0) this.#add(items, numbers, filled);
      if (numbers.length === part.length) return;
      for (const item of part.filter(isCollection)) {
        this.#visit(item, items, depth + 1, filled);
      }
      return;
    }
    for (const key in part) {
      if (depth === 0 && ENVELOPE.includes(key)) continue;
      let next = inner.get(key);
      // The keys of a map are values or ids, and so have digits.
      if (!next && /\d/.test(key)) {
        next = place.values ??= newPlace(`${path}.*`);
        place.keys ??= newPlace(`${path}.*key`);
        if (isNumber(key)) this.#add(place.keys, [Number(key)], filled);
      }
      if (!next) inner.set(key, next = newPlace(`${path}.${key}`));
      const value = (part as Record<string, unknown>)[key];
      if (!isBlank(value)) this.#visit(value, next, depth + 1, filled);
    }
  }

  #add(place: Place, numbers: number[], filled: Place[]): void {
    if (!place.field) this.#fields.push(place.field = newField(place.path));
    const { field, found } = place;
    let { hasValues, highest } = field;
    for (const number of numbers) {
      hasValues &&= Number.isInteger(number) && number >= 0;
      highest = Math.max(highest, number);
    }
    field.highest = highest;
    field.hasValues = hasValues && highest < this.#count;
    if (!field.hasValues) return;
    if (found) { for (const number of numbers) found.push(number); }
    else {
      place.found = numbers;
      filled.push(place);
    }
  }

  /** Rules out the fields whose numbers are known values, but mean something else. */
  dropLookalikes(carriers: readonly Carrier[]): void {
    // A round or a number of hops stays small.
    for (const field of this.candidates) {
      field.hasValues = field.highest >= this.#count / 2 && field.wasOdd;
    }
    for (const { numbers } of carriers) {
      if (numbers.length < 2) continue;
      const fields = numbers.map(({ field }) => field).filter(({ hasValues }) =>
        hasValues
      );
      for (const field of fields) {
        field.hasValues = !fields.some((other) => explainsAway(other, field));
      }
    }
  }
}

/** A single number beside a list is its length or its position. Two side by side may be the ends of a range. */
function explainsAway(other: Field, field: Field): boolean {
  return other.isList && !field.isList ||
    other !== field && field.owner !== undefined && other.owner === field.owner;
}

function newPlace(path: string): Place {
  const none = undefined;
  return {
    path,
    field: none,
    found: none,
    inner: new Map(),
    items: none,
    keys: none,
    values: none,
  };
}

/** Returns the numbers that a body had at a place, and clears it for the next body. */
function takeNumbers(place: Place): Numbers {
  const numbers = { field: place.field!, values: place.found! };
  numbers.field.wasOdd ||= numbers.values.length % 2 > 0;
  place.found = undefined;
  return numbers;
}

function newField(path: string): Field {
  const [, owner] = /^(.*)\.[^.*[]*$/.exec(path) ?? [];
  const isList = /[[*]/.test(path);
  return {
    owner,
    isList,
    hasValues: true,
    highest: 0,
    wasOdd: false,
  };
}

/** Whether a part is the filler in a map that stands for a set: `true`, `null` or `{}`. */
function isBlank(part: unknown): boolean {
  if (!isCollection(part)) return part === true || part === null;
  for (const _ in part) return false;
  return true;
}

/** Numbers may be written as text. Keys of JSON objects must be. */
function isNumber(item: unknown): boolean {
  return typeof item === "number" ||
    typeof item === "string" && /^\d+$/.test(item);
}

/** Returns a new list, because the caller extends it. */
function numbersAmong(items: unknown[]): number[] {
  if (items.every((item) => typeof item === "number")) return items.slice();
  return items.filter(isNumber).map(Number);
}
