/** Shortens a message's fields, but keeps the values that matter and those that changed. */
import {
  contains,
  dataOf,
  isCollection,
} from "../../../testing/explain/messages/relevance.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";
import { findWrongValues } from "../../../testing/explain/messages/focus.ts";
import type { Finding } from "../../../testing/checkers/history.ts";
import { shortened } from "../analysis/node_error.ts";
import { excerpt, shortenMiddle } from "../../../util/shorten.ts";

/** A list or a map with more entries is shortened. */
const MAX_ENTRIES = 4;
const MAX_FIELDS = 12;
const MAX_DEPTH = 4;
const MAX_SCALAR = 40;
/** Of a map with a longer text, only the key that matters is shown. */
const MAX_MAP = 50;
/** The number of characters that a shortened text keeps before its first change. */
const LEAD = 8;
/** A text or a value is huge if its JSON is longer. */
const MAX_TEXT = 2000;

export interface Focus {
  /** The keys and values that a problem concerns. */
  values: readonly unknown[];
  /** The only key whose data matters in a long message. */
  key: unknown;
}

export function focusOn(subject: Subject): Focus {
  const { kind, values = [], keys = [] } = subject.problem;
  const wrong = values.some(Array.isArray) ? findWrongValues(subject) : values;
  return {
    values: [...wrong.slice(0, 3), ...keys.slice(0, 1)],
    // A value that nobody sent may stem from any key.
    key: kind === "unsent-value" ? undefined : keys[0],
  };
}

/**
 * Formats a body without its type and ids, such as `key "9", to [<14 items>,16]`.
 *
 * @param versionsOf Returns the values that a field has in related messages.
 */
export function briefFields(
  body: Readonly<Record<string, unknown>>,
  focus: Focus,
  versionsOf: (field: string) => readonly unknown[] = () => [],
): string {
  const fields = Object.entries(dataOf(body));
  const texts = fields.slice(0, MAX_FIELDS).map(([name, part]) => {
    const text = briefValue(part, focus, versionsOf(name));
    // A field such as "txn" only repeats the type.
    const isImplied = fields.length === 1 &&
      [name, `${name}_ok`].includes(`${body["type"]}`);
    return isImplied ? text : `${excerpt(name, 0, MAX_SCALAR)} ${text}`;
  });
  return [...texts, ...fields.length > MAX_FIELDS ? ["…"] : []].join(", ");
}

/** @param versions The values with which to compare it. */
export function briefValue(
  part: unknown,
  focus: Focus,
  versions: readonly unknown[],
  depth = 1,
): string {
  if (typeof part === "string") return stringText(part, versions);
  if (!isCollection(part)) return formatValue(part, MAX_SCALAR);
  const isList = Array.isArray(part);
  if (depth > MAX_DEPTH) return isList ? "[…]" : "{…}";
  const others = versions.filter(isCollection) as Record<string, unknown>[];
  const items = Object.values(part);
  const names = isList ? [] : Object.keys(part);
  const kept = keptOf(part, focus, others);
  const texts = kept.flatMap((at, i) => {
    const key = names[at] ?? `${at}`;
    const inOthers = others.map((other) => other[key]);
    const text = briefValue(items[at], focus, inOthers, depth + 1);
    return isList
      ? [...gapOf(at - (kept[i - 1] ?? -1) - 1), text]
      : `${excerpt(key, 0, MAX_SCALAR)}:${text}`;
  });
  return isList
    ? `[${[...texts, ...gapOf(items.length - (kept.at(-1) ?? -1) - 1)]}]`
    : `{${[...texts, ...kept.length < items.length ? ["…"] : []]}}`;
}

/** Says how many items of a list are left out, so that the positions of the others are clear. */
function gapOf(count: number): string[] {
  return count === 0 ? [] : [count === 1 ? "<1 item>" : `<${count} items>`];
}

/** Returns the positions of the entries to show. */
function keptOf(
  collection: object,
  { key, values }: Focus,
  others: readonly Record<string, unknown>[],
): number[] {
  const isList = Array.isArray(collection);
  // For a huge list, `Object.entries` would need many times its memory.
  const items = Object.values(collection);
  const names = isList ? [] : Object.keys(collection);
  const all = [...items.keys()];
  const named = key === undefined ? -1 : names.indexOf(`${key}`);
  const isLong = named >= 0 && formatValue(collection).length > MAX_MAP;
  if (all.length <= MAX_ENTRIES && !isLong) return all;
  if (named >= 0) return [named];
  const wanted = all.filter((i) => {
    const part = items[i];
    return values.some((value) =>
      (isCollection(part) ? contains([part], value) : part === value) ||
      !isList && names[i] === `${value}`
    );
  });
  const changed = all.filter((i) => {
    const [key, part] = [names[i] ?? i, items[i]];
    return others.some((other) => canonical(other[key]) !== canonical(part));
  });
  const kept = new Set([
    ...wanted.slice(-MAX_ENTRIES),
    ...changed.length <= MAX_ENTRIES ? changed : [changed[0]!, changed.at(-1)!],
  ]);
  // The shortest of several versions has nothing new, and its length says enough.
  const isStart = isList &&
    others.some(({ length }) => Number(length) > all.length);
  if (kept.size === 0 && !isStart) return [0, 1, all.length - 1];
  // One item is shorter than its count.
  return all.filter((i) =>
    kept.has(i) ||
    isList && (i === 0 || kept.has(i - 1)) &&
      (i === all.length - 1 || kept.has(i + 1))
  );
}

/** Leaves out the middle of a long text, and the start that it shares with its other versions. */
function stringText(text: string, versions: readonly unknown[]): string {
  if (text.length <= MAX_SCALAR) return quoted(text);
  const others = versions.filter((one) =>
    typeof one === "string" && one !== text
  ) as string[];
  let same = 0;
  while (
    others.length > 0 && others.every((other) => other[same] === text[same])
  ) same++;
  const rest = same > LEAD ? `…${excerpt(text, same - LEAD)}` : text;
  return quoted(shortenMiddle(rest, MAX_SCALAR / 2));
}

/** Nodes often store JSON as a text, which is easier to read in single quotes. */
function quoted(text: string): string {
  return /^[^'\\]*"[^'\\]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
}

/** Returns the text of a problem. Its huge values keep the parts in which they differ. */
export function briefText({ text, values = [] }: Finding): string {
  for (const value of values.filter(isHuge)) {
    const brief = briefValue(value, { values: [], key: undefined }, values);
    text = text.replaceAll(canonical(value), () => brief);
  }
  return withoutHuge(text) as string;
}

/** Copies a diagnosis without huge texts and values. The fields that repeat a run stay whole. */
export function withoutHuge(data: unknown, field = ""): unknown {
  if (["command", "program", "blame"].includes(field)) return data;
  if (typeof data === "string") return isHuge(data) ? shortened(data) : data;
  if (["keys", "values"].includes(field) && Array.isArray(data)) {
    return data.map((value) => isHuge(value) ? formatValue(value) : value);
  }
  if (Array.isArray(data)) return data.map((item) => withoutHuge(item));
  if (data?.constructor !== Object) return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, part]) => [name, withoutHuge(part, name)]),
  );
}

function isHuge(value: unknown): boolean {
  return formatValue(value, MAX_TEXT).length > MAX_TEXT;
}
