/** The lines of a file with samples. */
import { readMessage } from "../../../tools/runner/samples/messages.ts";
import { withPlainSpaces } from "../../../util/characters.ts";
import { UsageError } from "../../../util/command_line.ts";
import { tryParseExact } from "../../../util/exact_json.ts";
import { sanitizeForTerminal } from "../../../util/sanitize_for_terminal.ts";

export interface Line {
  text: string;
  path: string;
  /** It counts from 1. Messages that the file has joined share a number. */
  number: number;
}

/** Matches the label of a page's button, which may follow the name of a language. */
const BUTTON =
  /^(json|text)? ?(copy( code| to clipboard)?|copied!?)( ?edit)?$/i;
const FENCE = /^(```|~~~)[^`]*$/;

export function linesIn(text: string, path: string): Line[] {
  return text.split(/\r\n?|\n/)
    .map((text, index) => ({ text, path, number: index + 1 }));
}

export function placeOf({ path, number }: Line): string {
  return `${sanitizeForTerminal(path)}:${number}`;
}

export function mistakeIn(line: Line, problem: string): UsageError {
  return new UsageError(`${placeOf(line)}: ${problem}`);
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

export function isButton(text: string): boolean {
  return BUTTON.test(asSeen(text));
}

export function isJson(text: string): boolean {
  return tryParseExact(text) !== undefined;
}

export function isMessage(text: string): boolean {
  return readMessage(text) !== undefined;
}

export function opensObject(text: string): boolean {
  return asSeen(text).startsWith("{");
}

export function withoutBlankEnd(lines: readonly Line[]): Line[] {
  return lines.slice(0, lines.findLastIndex(({ text }) => !isBlank(text)) + 1);
}

/** Removes the labels of "Copy" buttons. Unless one stands beside JSON, the word may belong to a sample of text. */
export function withoutButtons(lines: readonly Line[]): readonly Line[] {
  const texts = lines.map(({ text }) => text)
    .filter((text) => !isBlank(text) && !isFence(text));
  const hasButtons = texts.some((text, index) => {
    const neighbours = [texts[index - 1] ?? "", texts[index + 1] ?? ""];
    return isButton(text) && neighbours.some(opensObject);
  });
  return hasButtons ? lines.filter(({ text }) => !isButton(text)) : lines;
}
