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

/** A message between nodes, or from a client, and the numbers in each of its fields. */
export interface Carrier extends Omit<Passage, "body"> {
  type?: MessageType;
  numbers?: Map<Field, number[]>;
  /** The value in a client's request, which has neither of those. */
  value?: number;
}

/** Collects the numbers in messages by their fields. */
export class ValueFields {
  readonly #count: number;
  readonly #fields = new Map<MessageType, Map<string, Field>>();

  /** @param count The values are the whole numbers below this. */
  constructor(count: number) {
    this.#count = count;
  }

  /** The fields that may still have values. */
  get candidates(): Field[] {
    return [...this.#fields.values()].flatMap((byPath) => [...byPath.values()])
      .filter(({ hasValues }) => hasValues);
  }

  /** Returns the numbers in the fields of a body that may still have values. */
  read(type: MessageType, body: object): Map<Field, number[]> {
    const fields = this.#fields.get(type) ?? new Map<string, Field>();
    this.#fields.set(type, fields);
    const numbers = new Map<Field, number[]>();
    const add = (path: string, found: number[]) => {
      if (found.length === 0) return;
      const field = fields.get(path) ?? newField(path);
      fields.set(path, field);
      let { hasValues, highest } = field;
      for (const number of found) {
        hasValues &&= Number.isInteger(number) && number >= 0;
        highest = Math.max(highest, number);
      }
      field.highest = highest;
      field.hasValues = hasValues && highest < this.#count;
      if (!field.hasValues) return;
      const earlier = numbers.get(field);
      if (!earlier) numbers.set(field, found);
      else for (const number of found) earlier.push(number);
    };
    const visit = (part: unknown, path: string, depth: number): void => {
      if (!isCollection(part)) return add(path, numbersAmong([part]));
      if (depth > MAX_DEPTH) return;
      if (Array.isArray(part) && part.length === 2 && path.endsWith("[]")) {
        const [first, second] = part;
        return visit({ first, second }, path, depth);
      }
      if (Array.isArray(part)) {
        add(`${path}[]`, numbersAmong(part));
        for (const item of part.filter(isCollection)) {
          visit(item, `${path}[]`, depth + 1);
        }
        return;
      }
      add(`${path}.*key`, numbersAmong(Object.keys(part)));
      for (const [key, inner] of Object.entries(part)) {
        if (depth === 0 && ENVELOPE.includes(key) || isBlank(inner)) continue;
        // The keys of a map are values or ids, and so have digits.
        visit(inner, `${path}.${/\d/.test(key) ? "*" : key}`, depth + 1);
      }
    };
    visit(body, "", 0);
    for (const [field, { length }] of numbers) field.wasOdd ||= length % 2 > 0;
    return numbers;
  }

  /** Rules out the fields whose numbers are known values, but mean something else. */
  dropLookalikes(carriers: readonly Carrier[]): void {
    // A round or a number of hops stays small.
    for (const field of this.candidates) {
      field.hasValues = field.highest >= this.#count / 2 && field.wasOdd;
    }
    for (const { numbers } of carriers) {
      if (numbers === undefined || numbers.size < 2) continue;
      const fields = [...numbers.keys()].filter(({ hasValues }) => hasValues);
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

function newField(path: string): Field {
  const [, owner] = /^(.*)\.[^.*[]*$/.exec(path) ?? [];
  const isList = /[[*]/.test(path);
  return { owner, isList, hasValues: true, highest: 0, wasOdd: false };
}

/** Whether a part is the filler in a map that stands for a set: `true`, `null` or `{}`. */
function isBlank(part: unknown): boolean {
  if (!isCollection(part)) return part === true || part === null;
  for (const _ in part) return false;
  return true;
}

/** Numbers may be written as text. Keys of JSON objects must be. */
function numbersAmong(items: unknown[]): number[] {
  if (items.every((item) => typeof item === "number")) return items;
  return items.filter((item) =>
    typeof item === "number" || typeof item === "string" && /^\d+$/.test(item)
  ).map(Number);
}
