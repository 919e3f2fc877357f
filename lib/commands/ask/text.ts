/** Reads the request of `gyre ask` from its arguments, and formats the reply. */
import type { Body } from "../../core/rpc/message.ts";
import { UsageError } from "../../util/command_line.ts";
import { parseVerbatim, stringifyExact } from "../../util/exact_json.ts";
import { orElse } from "../../util/or_else.ts";

/**
 * Reads a request from a command line.
 *
 * @param type The request's type.
 * @param fields Its fields, such as `key=x` or `value=1`. A value that is JSON is taken as such, with the digits of its numbers. Any other is text.
 * @throws {UsageError} A field has no `=`, or is given twice.
 */
export function readRequest(
  type: string,
  fields: readonly string[],
): Record<string, unknown> {
  const body: Record<string, unknown> = { type };
  for (const field of fields) {
    const at = field.indexOf("=");
    if (at < 1) {
      throw new UsageError(`write fields as NAME=VALUE, not '${field}'`);
    }
    const [name, text] = [field.slice(0, at), field.slice(at + 1)];
    if (Object.hasOwn(body, name)) {
      throw new UsageError(`the field '${name}' is given twice`);
    }
    body[name] = orElse(() => parseVerbatim(text), text);
  }
  return body;
}

/**
 * Formats the body of a reply as a line, such as `read_ok value=1`.
 */
export function showReply(
  { type, code, text, msg_id: _id, in_reply_to: _request, ...fields }: Body,
): string {
  if (type === "error") {
    // An error of the connection has no code.
    return code === undefined ? `error: ${text}` : `error ${code}: ${text}`;
  }
  const shown = Object.entries({ code, text, ...fields })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${stringifyExact(value)}`);
  return [type, ...shown].join(" ");
}
