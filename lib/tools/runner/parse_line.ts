/** Reads a line of a node's output as Maelstrom does. */
import type { Message } from "../../core/rpc/message.ts";
import { firstObject, tryParseExact } from "../../util/exact_json.ts";
import { isJsonObject } from "../../util/json_types.ts";
import { isTooDeep, TOO_DEEP_DESCRIPTION } from "../../util/json_depth.ts";

/** The message in a line, and the text after it, which Maelstrom ignores. Or the reason why it rejects the line. */
export type ParsedLine = { message: Message; rest: string } | {
  problem: string;
};

/** The fields that a message may have. */
const FIELDS = ["id", "src", "dest", "body"];
const ONLY_MESSAGES = "only messages may go to stdout; print logs to stderr";

/** Parses and checks a line. */
export function parseLine(line: string): ParsedLine {
  if (/^\s*[{[]/.test(line) && isTooDeep(line)) {
    return { problem: TOO_DEEP_DESCRIPTION };
  }
  const whole = tryParseExact(line);
  const text = whole === undefined ? firstObject(line) ?? "" : line;
  const value = whole ?? tryParseExact(text);
  if (value === undefined) return { problem: notJson(line) };
  if (typeof value === "string" && isJsonObject(tryParseExact(value))) {
    return { problem: "an object that is encoded as JSON twice" };
  }
  if (!isJsonObject(value)) {
    return { problem: `a line that is no message: ${ONLY_MESSAGES}` };
  }
  const problem = problemWith(value);
  if (problem !== undefined) return { problem };
  if (!isJsonObject(value["body"])) value["body"] = {};
  const rest = line.slice(text.length).trim();
  return { message: value as unknown as Message, rest };
}

function problemWith(message: Record<string, unknown>): string | undefined {
  for (const field of ["src", "dest"]) {
    if (message[field] === undefined) return `a message without '${field}'`;
    if (typeof message[field] !== "string") {
      return `a message whose '${field}' is not a string`;
    }
  }
  const extra = Object.keys(message).find((key) => !FIELDS.includes(key));
  if (extra !== undefined) {
    return `a message with the field '${extra}' beside 'src', 'dest' and 'body'`;
  }
  const { id = 0, body } = message;
  if (!Number.isInteger(id) && typeof id !== "bigint") {
    return "a message whose 'id' is not an integer: leave it out";
  }
  // Maelstrom takes null, "" and [] for an empty body.
  const isEmpty = ((body ?? "") as string).length === 0;
  return isJsonObject(body) || isEmpty
    ? undefined
    : "a message whose 'body' is not an object";
}

/** Describes a line that is not JSON. */
function notJson(line: string): string {
  if (line.trim() === "") {
    return "an empty line: end each message with exactly one line break";
  }
  if (line.startsWith("\ufeff")) {
    return "a line that starts with a byte order mark";
  }
  // This may be a log line, or a message that was never encoded.
  if (/^\s*\{\s*'?(id|src|dest|body)'?:/.test(line)) {
    return "an object whose keys lack the double quotes of JSON";
  }
  if (!/^[ \t]*\{\s*("|$)/.test(line)) {
    return `text to stdout: ${ONLY_MESSAGES}`;
  }
  return /[{[,]\s*$/.test(line)
    ? "an incomplete JSON object: print each message on one line, without indentation"
    : "invalid JSON";
}
