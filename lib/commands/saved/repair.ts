/** Turns the text of `gyre.json` into JSON, even if it was copied from a page. */
import {
  describeCharacter,
  oddCharacters,
} from "../../tools/util/characters.ts";
import { UsageError } from "../../util/command_line.ts";
import { JSON_STRING } from "../../util/exact_json.ts";
import {
  brokenRule,
  describeJsonError,
  lineNumberAt,
} from "../shared/copied/json_words.ts";
import { type JsonError, scanWholeJson } from "../shared/copied/scan_json.ts";

/**
 * Returns a text as valid JSON, after undoing the damage that is safe to undo.
 *
 * @throws {UsageError} The text is no JSON, or its meaning is uncertain.
 */
export function repairJson(path: string, text: string): string {
  const { json, repairs, error } = scanWholeJson(text);
  if (error) throw syntaxError(path, text, error);
  // An editor that has put curly quotes or odd spaces between the strings may have put them inside, too.
  const suspect = oddCharacters(json).find((odd) =>
    odd.kind === "undecodable" || repairs.has(odd.kind)
  );
  if (suspect === undefined) return json;
  const { character, kind } = suspect;
  // The repair has removed the line breaks, but has left each string as it was.
  const content = stringsIn(json).find((string) => string.includes(character));
  const line = lineNumberAt(text, text.indexOf(content ?? character));
  const name = describeCharacter(character);
  const advice = kind === "undecodable"
    ? "Save the file as UTF-8"
    : "The file has such characters between its strings, too. Retype those that you don't mean";
  throw new UsageError(
    `${path} has ${name} inside a string in line ${line}. ${advice}`,
  );
}

function syntaxError(path: string, text: string, error: JsonError): UsageError {
  const line = lineNumberAt(text, error.offset);
  const problem = describeJsonError(text, error);
  const rule = brokenRule(text, error);
  const advice = rule ? `. ${rule}` : "";
  return new UsageError(
    `${path} is not valid JSON in line ${line}: ${problem}${advice}`,
  );
}

/** Returns the text between the quotes of each string. */
function stringsIn(json: string): string[] {
  const strings = json.match(new RegExp(JSON_STRING, "g")) ?? [];
  return strings.map((string) => string.slice(1, -1));
}
