/** Describes the mistakes in JSON that a user has typed, or copied from a page. */
import {
  describeCharacter,
  oddCharacters,
} from "../../../tools/util/characters.ts";
import type { JsonError } from "./scan_json.ts";

const EXPECTED: Readonly<Record<JsonError["expected"], string>> = {
  "value": "a value",
  "first-item": "a value",
  "key": "a key in double quotes",
  "first-key": "a key in double quotes",
  "colon": "a colon",
  "comma": "a comma or a closing bracket",
  "closing-quote": "the rest of a string",
  "end": "nothing more",
};

/** Returns the number of the line in which an offset lies. The first line has number 1. */
export function lineNumberAt(text: string, offset: number): number {
  return text.slice(0, offset).split("\n").length;
}

/** Describes an error within its line, as in "column 7 has '=', but JSON needs a colon there". */
export function describeJsonError(text: string, error: JsonError): string {
  const { offset, expected } = error;
  const codePoint = text.codePointAt(offset);
  if (codePoint === undefined) {
    return `the JSON ends before ${EXPECTED[expected]}`;
  }
  const before = text.slice(0, offset).split("\n").at(-1) ?? "";
  const found = describeCharacter(String.fromCodePoint(codePoint));
  const column = before.length + 1;
  const needed = EXPECTED[expected];
  const problem =
    `column ${column} has ${found}, but JSON needs ${needed} there`;
  // A string that opens with a straight quote runs on past a curly one.
  const quote = oddCharacters(before).find(({ kind }) => kind === "quote");
  return quote
    ? `${problem}. The line also has ${describeCharacter(quote.character)}`
    : problem;
}

/** Returns advice for a mistake that other formats would allow, such as a comment or a trailing comma. */
export function brokenRule(text: string, error: JsonError): string | undefined {
  const rest = text.slice(error.offset);
  const followsComma = text.slice(0, error.offset).trimEnd().endsWith(",");
  if (error.expected === "closing-quote") {
    return rest.startsWith("\\") ? "Write a backslash as \\\\" : undefined;
  }
  if (/^(\/[/*]|#)/.test(rest)) return "JSON has no comments";
  if (followsComma && /^[}\]]/.test(rest)) {
    return "JSON has no comma before } or ]";
  }
  return undefined;
}
