/**
 * Does the work of a reviver and a replacer for JSON that is too large for them. V8
 * runs both recursively, and so runs out of stack before 3,000 levels. A reviver also
 * makes a long list 50 times as slow to parse.
 */
import { findNumber } from "./json_scan.ts";
import { applyToJson, isRawJson } from "./source_json.ts";

/** Ends a cycle. It is above the depth of any message, and of what a journal adds. */
const MAX_WRITTEN_DEPTH = 20_000;

type Fields = Record<string | number, unknown>;

/** An object or array whose end has yet to be written. */
interface OpenValue {
  fields: Fields;
  keys: Iterator<string | number, undefined>;
  isEmpty: boolean;
}

/**
 * Parses JSON twice: as it is, and with the numbers that need converting in quotes.
 * The second result has a string wherever the first has such a number.
 *
 * @param convert Returns a number's value, or `undefined` for the usual one.
 */
export function parseLargeJson(
  json: string,
  convert: (literal: string) => unknown,
): unknown {
  const root: Fields = { value: JSON.parse(json) };
  const quoted = quoteNumbers(json, (text) => convert(text) !== undefined);
  if (quoted === json) return root["value"];
  const pairs: [Fields, Fields][] = [[root, { value: JSON.parse(quoted) }]];
  for (const [fields, twins] of pairs) { // the loop adds further pairs
    for (const key of keysOf(fields)) {
      const field = fields[key];
      const twin = twins[key];
      if (typeof field === "number" && typeof twin === "string") {
        fields[key] = convert(twin);
      } else if (isContainer(field)) {
        pairs.push([field, twin as Fields]);
      }
    }
  }
  return root["value"];
}

function quoteNumbers(
  json: string,
  test: (literal: string) => boolean,
): string {
  let quoted = "";
  let copyFrom = 0;
  while (true) {
    const number = findNumber(json, test, copyFrom);
    if (number === undefined) return quoted + json.slice(copyFrom);
    quoted += `${json.slice(copyFrom, number.at)}"${number.literal}"`;
    copyFrom = number.at + number.literal.length;
  }
}

/**
 * Writes an object or array as `JSON.stringify` would, but without recursion.
 *
 * @param convert Returns the literal of a bigint.
 * @throws {RangeError} The value has a cycle, or is far deeper than any message.
 */
export function stringifyDeepJson(
  root: unknown,
  convert: (integer: bigint) => string,
): string {
  const openValues: OpenValue[] = [];
  /** Returns all of a primitive, the start of a container, or nothing if JSON omits it. */
  function start(field: unknown, key: string | number): string | undefined {
    const value = applyToJson(field, key);
    if (typeof value === "bigint") return convert(value);
    if (!isContainer(value)) return JSON.stringify(value);
    if (openValues.length === MAX_WRITTEN_DEPTH) {
      throw new RangeError(
        `the value is nested deeper than ${MAX_WRITTEN_DEPTH} levels`,
      );
    }
    openValues.push({ fields: value, keys: keysOf(value), isEmpty: true });
    return Array.isArray(value) ? "[" : "{";
  }

  let json = start(root, "") ?? "";
  for (let open = openValues.at(-1); open; open = openValues.at(-1)) {
    const isArray = Array.isArray(open.fields);
    const key = open.keys.next().value;
    if (key === undefined) {
      json += isArray ? "]" : "}";
      openValues.pop();
      continue;
    }
    const text = start(open.fields[key], key);
    if (text === undefined && !isArray) continue;
    if (!open.isEmpty) json += ",";
    json += isArray ? text ?? "null" : `${JSON.stringify(key)}:${text}`;
    open.isEmpty = false;
  }
  return json;
}

function keysOf(fields: Fields): ArrayIterator<string | number> {
  return Array.isArray(fields) ? fields.keys() : Object.keys(fields).values();
}

/** Whether JSON writes a value as an object or an array. */
function isContainer(value: unknown): value is Fields {
  if (typeof value !== "object" || value === null) return false;
  const isWrappedPrimitive = value instanceof Number ||
    value instanceof String || value instanceof Boolean;
  return !isWrappedPrimitive && !isRawJson(value);
}
