/** The functions of `JSON` that read and write the text of a number. */

/** The parts of ES2026's `JSON` that TypeScript doesn't declare. */
interface SourceJson {
  /** The reviver gets the source text of each primitive. */
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: Context) => unknown,
  ): unknown;
  /** Returns an object that `JSON.stringify` writes as the given literal. */
  rawJSON(literal: string): object;
  /** Missing in browsers from before 2025, which can still handle ordinary numbers. */
  isRawJSON?(value: unknown): boolean;
}

interface Context {
  source: string;
}

export const SOURCE_JSON = JSON as unknown as SourceJson;

/** Whether a value is a result of `rawJSON`. */
export function isRawJson(value: unknown): boolean {
  return SOURCE_JSON.isRawJSON?.(value) ?? false;
}

/** Returns what `JSON.stringify` writes for a field: the result of its `toJSON`, if any. */
export function applyToJson(field: unknown, key: string | number): unknown {
  if (typeof field !== "object" || field === null) return field;
  const { toJSON } = field as { toJSON?: unknown };
  return typeof toJSON === "function" ? toJSON.call(field, String(key)) : field;
}
