/** Reads a line of a node's output as Maelstrom does. */
import type { Message } from "../../core/rpc/message.ts";
import { firstObject, tryParseExact } from "../../util/exact_json.ts";
import { isJsonObject } from "../../testing/util/json_types.ts";
import {
  isTooDeep,
  TOO_DEEP_DESCRIPTION,
} from "../../testing/util/json_depth.ts";

/** The outcome of reading one line. */
export type ParsedLine =
  /** The message, and the text after it, which Maelstrom ignores. */
  | { message: Message; rest: string }
  /** The reason why Maelstrom rejects the line. */
  | { problem: string };

const ONLY_MESSAGES = "only messages may go to stdout; print logs to stderr";
/** Matches the start of an object or array. Brackets in other text don't nest. */
const STARTS_NESTING = /^\s*[{[]/;
/**
 * Matches a message that a language has printed in its own syntax, such as
 * `{'src': 'n0'`.
 */
const UNENCODED_MESSAGE = /^\s*\{\s*'?(id|src|dest|body)'?:/;
/** Matches a brace before a quoted key, or before the end of the line. */
const STARTS_JSON_OBJECT = /^[ \t]*\{\s*("|$)/;
/** Matches the end of a line after which indented JSON continues. */
const CONTINUES_IN_NEXT_LINE = /[{[,]\s*$/;

/** Parses and checks a line. */
export function parseLine(line: string): ParsedLine {
  if (isTooDeep(line) && STARTS_NESTING.test(line)) {
    return { problem: TOO_DEEP_DESCRIPTION };
  }
  const whole = tryParseExact(line);
  if (whole !== undefined) return toParsedLine(whole, "");
  // Maelstrom reads the first object of a line, and ignores the rest.
  const objectText = firstObject(line);
  if (objectText === undefined) return { problem: describeInvalidJson(line) };
  const value = tryParseExact(objectText);
  if (value === undefined) return { problem: describeInvalidJson(line) };
  return toParsedLine(value, line.slice(objectText.length).trim());
}

function toParsedLine(value: unknown, rest: string): ParsedLine {
  if (typeof value === "string" && isJsonObject(tryParseExact(value))) {
    return { problem: "an object that is encoded as JSON twice" };
  }
  if (!isJsonObject(value)) {
    return { problem: `a line that is no message: ${ONLY_MESSAGES}` };
  }
  const problem = findAddressProblem("src", value["src"]) ??
    findAddressProblem("dest", value["dest"]) ??
    findUnknownFieldProblem(value) ??
    findIdProblem(value["id"]) ??
    findBodyProblem(value["body"]);
  if (problem !== undefined) return { problem };
  // Any other body has passed as an empty one.
  if (!isJsonObject(value["body"])) value["body"] = {};
  // The envelope is valid now. Like Maelstrom, this accepts a body without a
  // type.
  return { message: value as unknown as Message, rest };
}

function findAddressProblem(
  field: "src" | "dest",
  address: unknown,
): string | undefined {
  if (typeof address === "string") return undefined;
  return address === undefined
    ? `a message without '${field}'`
    : `a message whose '${field}' is not a string`;
}

function findUnknownFieldProblem(
  message: Record<string, unknown>,
): string | undefined {
  for (const key in message) {
    const isKnown = key === "src" || key === "dest" || key === "body" ||
      key === "id";
    if (isKnown) continue;
    return `a message with the field '${key}' beside 'src', 'dest' and 'body'`;
  }
  return undefined;
}

/** The network sets each message's `id`, but Maelstrom still checks its type. */
function findIdProblem(id: unknown): string | undefined {
  const isInteger = Number.isInteger(id) || typeof id === "bigint";
  if (id === undefined || isInteger) return undefined;
  return "a message whose 'id' is not an integer: leave it out";
}

function findBodyProblem(body: unknown): string | undefined {
  return isJsonObject(body) || isEmptyBody(body)
    ? undefined
    : "a message whose 'body' is not an object";
}

/** Maelstrom takes a missing body, `null`, `""` and `[]` for an empty one. */
function isEmptyBody(body: unknown): boolean {
  if (Array.isArray(body)) return body.length === 0;
  return body === undefined || body === null || body === "";
}

/** Whether a line has only white space. */
export function isEmptyLine(line: string): boolean {
  return line.trim() === "";
}

function describeInvalidJson(line: string): string {
  if (isEmptyLine(line)) {
    return "an empty line: end each message with exactly one line break";
  }
  if (line.startsWith("\ufeff")) {
    return "a line that starts with a byte order mark";
  }
  if (UNENCODED_MESSAGE.test(line)) {
    return "an object whose keys lack the double quotes of JSON";
  }
  if (!STARTS_JSON_OBJECT.test(line)) return `text to stdout: ${ONLY_MESSAGES}`;
  return CONTINUES_IN_NEXT_LINE.test(line)
    ? "an incomplete JSON object: print each message on one line, without indentation"
    : "invalid JSON";
}
