/** Converts a user's value to JSON without losing a part of it. */
import { errorMessage } from "./describe_error.ts";
import { stringifyJson } from "./json.ts";
import { describeLostContents } from "./lost_contents.ts";

/**
 * Returns a value's JSON, or `undefined` for a value that JSON omits.
 *
 * @param name Names the value in errors, such as "command" or "save()".
 * @throws {TypeError} The value has a cycle, a huge bigint, or a part that JSON would
 * replace, such as a `Map` or `NaN`.
 */
export function toJson(value: unknown, name: string): string | undefined {
  let json: string | undefined;
  try {
    json = stringifyJson(value);
  } catch (cause) {
    const text = `'${name}' is not JSON: ${errorMessage(cause)}`;
    throw new TypeError(text, { cause });
  }
  const problem = describeLostContents(value, name);
  if (problem !== undefined) throw new TypeError(problem);
  return json;
}
