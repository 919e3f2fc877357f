/** Converts the values of a replica's caller and state machine to JSON. */
import { warnIfLossy } from "../../core/node/lost_contents.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { copyJson } from "../../util/copy_json.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { mistakeLoggerOf } from "../../util/mistakes.ts";

/**
 * Returns a value's JSON, or `undefined` for a value that JSON omits. Warns if a
 * part of the value, such as a `Map`, loses its contents.
 *
 * @param name Names the value in warnings and errors, such as "the command".
 * @throws {TypeError} JSON can't represent the value.
 */
export function toJson(
  node: AnyNode,
  value: unknown,
  name: string,
): string | undefined {
  let json: string | undefined;
  try {
    json = JSON.stringify(value);
  } catch (cause) {
    const text = `${name} is not JSON: ${errorMessage(cause)}`;
    throw new TypeError(text, { cause });
  }
  if (json?.includes("{}")) warnIfLossy(value, name, mistakeLoggerOf(node));
  return json;
}

/** Returns a value as other nodes will see it. Warns and throws as {@linkcode toJson} does. */
export function toJsonValue(
  node: AnyNode,
  value: unknown,
  name: string,
): unknown {
  return copyJson(value, () => toJson(node, value, name));
}
