/** Finds the first place at which two JSON values differ. */
import { canonical } from "../../util/canonical.ts";
import { isObject } from "../../util/is_object.ts";

/** A key that a path can show after a dot. */
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

/** A place at which two JSON values differ. */
export interface JsonDifference {
  /** The way to that place, such as `.locks[0].holder`; empty for the root. */
  path: string;
  /** The two values there. A missing field or item is `undefined`. */
  values: [unknown, unknown];
}

/**
 * Returns the first difference between two parsed JSON values, or `undefined` if
 * they are equal. The order of an object's fields doesn't count.
 */
export function findJsonDifference(
  a: unknown,
  b: unknown,
): JsonDifference | undefined {
  const areLists = Array.isArray(a) && Array.isArray(b);
  const areObjects = isObject(a) && isObject(b);
  if (!areLists && !areObjects) {
    return a === b ? undefined : { path: "", values: [a, b] };
  }
  const partsOfA = new Map(Object.entries(a));
  const partsOfB = new Map(Object.entries(b));
  for (const key of new Set([...partsOfA.keys(), ...partsOfB.keys()])) {
    const difference = findJsonDifference(partsOfA.get(key), partsOfB.get(key));
    if (difference === undefined) continue;
    const step = areLists ? `[${key}]` : stepToField(key);
    return { ...difference, path: step + difference.path };
  }
  return undefined;
}

function stepToField(key: string): string {
  return IDENTIFIER.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
}

/** Whether two parsed JSON values are equal, apart from the order of items and fields. */
export function isEqualInAnyOrder(a: unknown, b: unknown): boolean {
  return canonical(sortLists(a)) === canonical(sortLists(b));
}

/**
 * Like {@linkcode isEqualInAnyOrder}, but also ignores the order of a string's
 * characters, because a string may list items, too.
 */
export function mayBeReordered(a: unknown, b: unknown): boolean {
  const sortText = (text: string) => [...text].sort().join("");
  return canonical(sortLists(a, sortText)) ===
    canonical(sortLists(b, sortText));
}

/** Returns a copy of a value in which every list has a canonical order. */
function sortLists(
  value: unknown,
  changeText: (text: string) => string = (text) => text,
): unknown {
  if (typeof value === "string") return changeText(value);
  if (Array.isArray(value)) {
    return value.map((item) => sortLists(item, changeText))
      .map((item) => ({ item, json: canonical(item) }))
      .sort((a, b) => a.json < b.json ? -1 : 1)
      .map(({ item }) => item);
  }
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, field]) => [key, sortLists(field, changeText)]),
  );
}
