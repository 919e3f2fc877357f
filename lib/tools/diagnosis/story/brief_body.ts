/**
 * Shortens a message's fields, but keeps the values that matter and those that
 * changed. The versions of a value are the values at the same place in related
 * messages. A change is a difference from one of them.
 */
import { findWrongValues } from "../../../testing/causes/messages/focus.ts";
import {
  contains,
  dataOf,
  isCollection,
} from "../../../testing/causes/messages/relevance.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import { formatValue } from "../../../testing/causes/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import { excerpt, shortenMiddle } from "../../../testing/util/shorten.ts";

/** A list or a map with more entries is shortened. */
const MAX_ENTRIES = 4;
/** A body with more fields is shortened. */
const MAX_FIELDS = 12;
/** Lists and maps that are nested more deeply are left out. */
const MAX_DEPTH = 4;
/** A longer string, number or name is shortened. */
const MAX_SCALAR_LENGTH = 40;
/** If a map's text is longer, only the problem's key is shown. */
const MAX_MAP_LENGTH = 50;
/** The number of characters that a shortened string keeps before its first change. */
const CONTEXT_LENGTH = 8;
/** The number of a problem's values that shortened messages keep. */
const MAX_FOCUSED_VALUES = 3;

/** The parts of a message that must survive when it is shortened. */
export interface Focus {
  /** The keys and values that a problem concerns. */
  values: readonly unknown[];
  /** The only key whose data matters in a long message. */
  key: unknown;
}

/**
 * The entries of a list or a map, as two arrays. The pairs of `Object.entries`
 * would need many times the memory of a huge list.
 */
interface Entries {
  isList: boolean;
  items: readonly unknown[];
  /** The keys of a map. A list has none. */
  names: readonly string[];
}

/** A list or a map from a related message, with which a value is compared. */
type Version = Record<string, unknown>;

/**
 * Returns the keys and values of a run's problem that shortened messages must
 * keep.
 */
export function focusOn(subject: Subject): Focus {
  const { kind, values = [], keys = [] } = subject.problem;
  // Of a list, only the wrong items matter.
  const wrong = values.some(Array.isArray) ? findWrongValues(subject) : values;
  return {
    values: [...wrong.slice(0, MAX_FOCUSED_VALUES), ...keys.slice(0, 1)],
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
    return isImplied ? text : `${excerpt(name, 0, MAX_SCALAR_LENGTH)} ${text}`;
  });
  if (fields.length > MAX_FIELDS) texts.push("…");
  return texts.join(", ");
}

/** Like {@linkcode briefFields}, but only counts the items of lists, as in `term 2, entries [<3 items>]`. */
export function fieldsWithoutItems(
  body: Readonly<Record<string, unknown>>,
  focus: Focus,
): string {
  const texts = Object.entries(dataOf(body)).map(([name, part]) => {
    const text = Array.isArray(part)
      ? formatList(part.length, [], String)
      : briefValue(part, focus, []);
    return `${excerpt(name, 0, MAX_SCALAR_LENGTH)} ${text}`;
  });
  return texts.slice(0, MAX_FIELDS).join(", ");
}

/** Formats a value briefly, but keeps the parts in which it differs from its other versions. */
export function briefDifference(
  value: unknown,
  versions: readonly unknown[],
): string {
  return briefValue(value, { values: [], key: undefined }, versions);
}

/** Like {@linkcode briefDifference}, but also keeps the parts that are in focus. */
export function briefValue(
  value: unknown,
  focus: Focus,
  versions: readonly unknown[],
  depth = 1,
): string {
  if (typeof value === "string") return briefString(value, versions);
  if (!isCollection(value)) return formatValue(value, MAX_SCALAR_LENGTH);
  const isList = Array.isArray(value);
  if (depth > MAX_DEPTH) return isList ? "[…]" : "{…}";

  const others = versions.filter(isVersion);
  const items = Object.values(value);
  const names = isList ? [] : Object.keys(value);
  const entries = { isList, items, names };
  const shown = selectPositions(value, entries, focus, others);
  const formatItem = (position: number) => {
    const key = keyAt(position, entries);
    const inOthers = others.map((other) => other[key]);
    return briefValue(items[position], focus, inOthers, depth + 1);
  };
  return isList
    ? formatList(items.length, shown, formatItem)
    : formatMap(names, new Set(shown), formatItem);
}

/** Returns the name of a map's entry, or the index of a list's item. */
function keyAt(position: number, { names }: Entries): string | number {
  return names[position] ?? position;
}

function isVersion(value: unknown): value is Version {
  return isCollection(value);
}

/**
 * Formats the `shown` items of a list, and counts the items between them, as in
 * `[<14 items>,16]`.
 */
function formatList(
  length: number,
  shown: readonly number[],
  formatItem: (position: number) => string,
): string {
  const texts: string[] = [];
  let next = 0;
  const skipTo = (position: number) => {
    if (position > next) texts.push(`<${plural(position - next, "item")}>`);
  };
  for (const position of shown) {
    skipTo(position);
    texts.push(formatItem(position));
    next = position + 1;
  }
  skipTo(length);
  return `[${texts.join(",")}]`;
}

function formatMap(
  names: readonly string[],
  shown: ReadonlySet<number>,
  formatItem: (position: number) => string,
): string {
  const texts: string[] = [];
  for (const [position, name] of names.entries()) {
    if (!shown.has(position)) continue;
    const shortName = excerpt(name, 0, MAX_SCALAR_LENGTH);
    texts.push(`${shortName}:${formatItem(position)}`);
  }
  if (shown.size < names.length) texts.push("…");
  return `{${texts.join(",")}}`;
}

/** Returns the positions of the entries to show, in ascending order. */
function selectPositions(
  collection: object,
  entries: Entries,
  { key, values }: Focus,
  others: readonly Version[],
): number[] {
  const { items, names } = entries;
  const keyPosition = key === undefined ? -1 : names.indexOf(`${key}`);
  const hasKey = keyPosition >= 0;
  const isLongMap = hasKey && formatValue(collection).length > MAX_MAP_LENGTH;
  if (items.length <= MAX_ENTRIES && !isLongMap) return [...items.keys()];
  if (hasKey) return [keyPosition];
  return selectNotable(entries, values, others);
}

/** Returns the positions to show of a long collection: those in focus, and those that changed. */
function selectNotable(
  entries: Entries,
  values: readonly unknown[],
  others: readonly Version[],
): number[] {
  const { isList, items } = entries;
  const kept = new Set([
    ...findFocused(entries, values).slice(-MAX_ENTRIES),
    ...findChanged(entries, others),
  ]);
  // If another version of this list is longer, the count of items already shows
  // the difference.
  const hasLongerVersion = isList &&
    others.some((other) => Array.isArray(other) && other.length > items.length);
  // If nothing stands out, show the first two entries and the last.
  if (kept.size === 0 && !hasLongerVersion) return [0, 1, items.length - 1];
  // Also show a gap of one item, which is usually shorter than "<1 item>".
  const endsGap = (i: number) => kept.has(i) || i < 0 || i === items.length;
  const isGapOfOne = (i: number) => isList && endsGap(i - 1) && endsGap(i + 1);
  return [...items.keys()].filter((i) => kept.has(i) || isGapOfOne(i));
}

/** Returns the positions of the entries that have one of `values` as their key or in their value. */
function findFocused(
  { items, names }: Entries,
  values: readonly unknown[],
): number[] {
  const hasValue = (i: number, value: unknown) => {
    const name = names[i];
    if (name !== undefined && name === `${value}`) return true;
    const item = items[i];
    return isCollection(item) ? contains([item], value) : item === value;
  };
  return [...items.keys()].filter((i) =>
    values.some((value) => hasValue(i, value))
  );
}

/** Returns the positions at which another version differs. If there are many, it returns the first and the last. */
function findChanged(
  entries: Entries,
  others: readonly Version[],
): number[] {
  const { items } = entries;
  const differsAt = (position: number, other: Version) =>
    canonical(other[keyAt(position, entries)]) !== canonical(items[position]);
  const changed = [...items.keys()].filter((position) =>
    others.some((other) => differsAt(position, other))
  );
  if (changed.length <= MAX_ENTRIES) return changed;
  return [...changed.slice(0, 1), ...changed.slice(-1)];
}

/** Leaves out the middle of a long string, and the start that it shares with its other versions. */
function briefString(text: string, versions: readonly unknown[]): string {
  if (text.length <= MAX_SCALAR_LENGTH) return quote(text);
  const others = versions
    .filter((version) => typeof version === "string")
    .filter((version) => version !== text);
  const start = commonPrefixLength(text, others) - CONTEXT_LENGTH;
  const rest = start > 0 ? `…${excerpt(text, start)}` : text;
  return quote(shortenMiddle(rest, MAX_SCALAR_LENGTH / 2));
}

/**
 * Counts the leading characters that all the strings share.
 *
 * @param others Strings that differ from `text`.
 */
function commonPrefixLength(text: string, others: readonly string[]): number {
  if (others.length === 0) return 0;
  let length = 0;
  while (others.every((other) => other[length] === text[length])) length++;
  return length;
}

/**
 * Quotes a string. Nodes often store JSON in a string, which is easier to read
 * in single quotes.
 */
function quote(text: string): string {
  const suitsSingleQuotes = text.includes('"') && !/['\\]/.test(text);
  return suitsSingleQuotes ? `'${text}'` : JSON.stringify(text);
}
