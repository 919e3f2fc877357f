/** The lines of a file with samples, which the user has copied from an exercise's page. */
import { readMessage } from "../../../tools/runner/samples/messages.ts";
import { withPlainSpaces } from "../../../tools/util/characters.ts";
import { UsageError } from "../../../util/command_line.ts";
import {
  isTooDeep,
  TOO_DEEP_DESCRIPTION,
} from "../../../testing/util/json_depth.ts";
import { sanitizeForTerminal } from "../../../tools/util/sanitize_for_terminal.ts";
import { scanWholeJson } from "../../shared/copied/scan_json.ts";

/** A line, and its place for error messages. */
export interface Line {
  text: string;
  path: string;
  /** The first line has number 1. If Gyre splits a line, its parts share the number. */
  number: number;
}

/** Matches the label of a page's button, which may follow the name of a language. */
const BUTTON =
  /^(json|text)? ?(copy( code| to clipboard)?|copied!?)( ?edit)?$/i;
const FENCE = /^(```|~~~)[^`]*$/;
/** Matches every JSON value, and other text that starts and ends like one. */
const LIKE_JSON = /^(\{.*\}|\[.*\]|".*"|-?\d[-+.\deE]*|true|false|null)$/s;

/** Splits the contents of the file at `path` into numbered lines. */
export function linesIn(contents: string, path: string): Line[] {
  return contents.split(/\r\n?|\n/)
    .map((text, index) => ({ text, path, number: index + 1 }));
}

/** Returns a line's place, such as "page.txt:12". */
export function placeOf({ path, number }: Line): string {
  return `${sanitizeForTerminal(path)}:${number}`;
}

/** Creates an error that starts with a line's place. */
export function mistakeIn(line: Line, problem: string): UsageError {
  return new UsageError(`${placeOf(line)}: ${problem}`);
}

/**
 * Checks the nesting of JSON that starts in a line.
 *
 * @throws {UsageError} It is nested too deeply.
 */
export function refuseDeepJson(line: Line, json: string): void {
  if (!isTooDeep(json)) return;
  throw mistakeIn(line, `Gyre can't compare ${TOO_DEEP_DESCRIPTION}`);
}

/** Returns a text as a reader sees it, without the spaces around it. */
export function asSeen(text: string): string {
  return withPlainSpaces(text).trim();
}

export function isBlank(text: string): boolean {
  return asSeen(text) === "";
}

export function isFence(text: string): boolean {
  return FENCE.test(asSeen(text));
}

/** Whether a text is the label of a "Copy" button, which is often copied along with a sample. */
export function isButton(text: string): boolean {
  return BUTTON.test(asSeen(text));
}

export function isJson(text: string): boolean {
  if (!LIKE_JSON.test(text.trim())) return false;
  // `JSON.parse` is slow if it fails, and a file may have millions of broken lines.
  const { error, repairs } = scanWholeJson(text);
  return !error && repairs.size === 0;
}

export function isMessage(text: string): boolean {
  return readMessage(text) !== undefined;
}

export function opensObject(text: string): boolean {
  return asSeen(text).startsWith("{");
}

export function withoutBlankEnd(lines: readonly Line[]): Line[] {
  const lastFilled = lines.findLastIndex(({ text }) => !isBlank(text));
  return lines.slice(0, lastFilled + 1);
}

/**
 * Removes the labels of "Copy" buttons, provided that one of them is next to a JSON
 * object. Otherwise, the word may be part of a sample that is plain text.
 */
export function withoutButtons(lines: readonly Line[]): readonly Line[] {
  const texts = lines.map(({ text }) => text)
    .filter((text) => !isBlank(text) && !isFence(text));
  const hasButtons = texts.some((text, index) => {
    const neighbours = [texts[index - 1] ?? "", texts[index + 1] ?? ""];
    return isButton(text) && neighbours.some(opensObject);
  });
  return hasButtons ? lines.filter(({ text }) => !isButton(text)) : lines;
}
