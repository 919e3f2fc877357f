/** Finds the values that JSON would silently replace, such as a `Map` or `NaN`. */
import { isThenable } from "./guard.ts";
import { applyToJson } from "./source_json.ts";

/** A value that JSON would replace. */
interface Loss {
  /** Names the value, such as "a Map". */
  name: string;
  replacement: "{}" | "null";
  fix: string;
}

/** An object or array that the search has reached. */
interface Place {
  value: object;
  key: string | number;
  parent: Place | undefined;
}

/** Matches the name of a private field in the source of a class. */
const PRIVATE_NAME = /[\s.;{}]#[\p{L}_$]/u;
const IDENTIFIER = /^[\p{L}_$][\p{L}\d_$]*$/u;
/** A longer path loses its middle in an error message. */
const MAX_PATH_LENGTH = 100;
/** Deeper values take the slow way, which needs less of the stack. */
const MAX_PLAIN_DEPTH = 100;

/**
 * Describes a part of a value that JSON would replace, with its path and the fix;
 * `undefined` if there is none. The search is iterative, because deep nesting could
 * overflow the stack.
 *
 * @param root A value that `stringifyJson` has accepted, so it has no cycles.
 * @param rootName The start of the path, such as "body".
 */
export function describeLostContents(
  root: unknown,
  rootName: string,
): string | undefined {
  if (isPlain(root, 0)) return undefined; // fast path
  const unvisited: Place[] = [];
  function visit(
    field: unknown,
    key: Place["key"],
    parent?: Place,
  ): string | undefined {
    const value = applyToJson(field, key);
    const loss = findLoss(value);
    if (loss !== undefined) {
      const path = formatPath({ key, parent });
      return `'${path}' is ${loss.name}, which JSON turns into ${loss.replacement}: ${loss.fix}`;
    }
    if (typeof value === "object" && value !== null) {
      unvisited.push({ value, key, parent });
    }
    return undefined;
  }

  let problem = visit(root, rootName);
  while (problem === undefined) {
    const place = unvisited.pop();
    if (place === undefined) break;
    const fields = place.value as Record<Place["key"], unknown>;
    const keys = Array.isArray(fields) ? fields.keys() : Object.keys(fields);
    for (const key of keys) problem ??= visit(fields[key], key, place);
  }
  return problem;
}

/** Whether a value consists only of primitives, arrays and object literals that JSON keeps. */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  if (depth === MAX_PLAIN_DEPTH || "toJSON" in value) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      if (!isPlain(value[i], depth + 1)) return false;
    }
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  const fields = value as Record<string, unknown>;
  for (const key in fields) if (!isPlain(fields[key], depth + 1)) return false;
  return true;
}

function findLoss(value: unknown): Loss | undefined {
  if (typeof value === "number" && !Number.isFinite(value)) {
    const fix = "use a finite number, a string or null";
    return { name: String(value), replacement: "null", fix };
  }
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) return undefined;
  const hidden = describeHiddenContents(value);
  return hidden && { ...hidden, replacement: "{}" };
}

function isWritten(field: unknown): boolean {
  return field !== undefined && typeof field !== "function";
}

/** Names an object that has contents, but none in its fields; `undefined` for others. */
export function describeHiddenContents(
  value: object,
): Omit<Loss, "replacement"> | undefined {
  // A value with fields of its own doesn't become `{}`, whatever its class.
  if (Object.values(value).some(isWritten)) return undefined;
  if (value instanceof Map) return { name: "a Map", fix: "use [...map]" };
  if (value instanceof Set) return { name: "a Set", fix: "use [...set]" };
  if (value instanceof Error) {
    return { name: "an Error", fix: "use String(error)" };
  }
  if (isThenable(value)) return { name: "a promise", fix: "await it" };
  if (Symbol.iterator in value && "next" in value) {
    return { name: "an iterator", fix: "use [...iterator]" };
  }
  const isBuiltIn = Object.prototype.toString.call(value) !== "[object Object]";
  if (!isBuiltIn && !hasPrivateState(value)) return undefined;
  if (value instanceof Number || value instanceof Boolean) return undefined;
  const className = value.constructor?.name || "a class";
  return {
    name: `an instance of ${className} without public fields`,
    fix: "use a plain object, or give the class a method toJSON",
  };
}

/** Whether one of an object's classes has a private member or a getter. */
function hasPrivateState(value: object): boolean {
  let prototype = Object.getPrototypeOf(value);
  while (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    const members = Object.values(Object.getOwnPropertyDescriptors(prototype));
    if (members.some(({ get }) => get !== undefined)) return true;
    // JavaScript has no reflection for private fields, so only the source shows them.
    if (PRIVATE_NAME.test(String(prototype.constructor))) return true;
    prototype = Object.getPrototypeOf(prototype);
  }
  return false;
}

/** Returns a path such as `body.logs["a b"][0]`. */
function formatPath({ key, parent }: Omit<Place, "value">): string {
  let path = "";
  while (parent !== undefined) {
    const isName = IDENTIFIER.test(String(key));
    path = (isName ? `.${key}` : `[${JSON.stringify(key)}]`) + path;
    ({ key, parent } = parent);
  }
  path = key + path;
  if (path.length <= MAX_PATH_LENGTH) return path;
  const half = MAX_PATH_LENGTH / 2;
  return `${path.slice(0, half)}…${path.slice(-half)}`;
}
