/** Puts each message of an input or an output on one line again, as valid JSON. Other lines stay as they are. */
import {
  describeCharacter,
  oddCharacters,
  type OddKind,
} from "../../../tools/util/characters.ts";
import { scanJson } from "../../shared/copied/scan_json.ts";
import type { BrokenLines } from "./broken_lines.ts";
import { doubtAboutJson } from "./doubts.ts";
import {
  isJson,
  isMessage,
  type Line,
  mistakeIn,
  opensObject,
  refuseDeepJson,
} from "./lines.ts";

/** The most lines over which Gyre looks for the rest of a wrapped message. */
const MAX_WRAPPED = 50;
/** Matches the rest of a line if it has only spaces and invisible characters. */
const LINE_END = /[\t\p{Z}\p{Cf}]*(\n|$)/uy;

/** The lines of a block after the repair. */
export interface Restored {
  lines: Line[];
  /** The kinds of character that were repaired. */
  repairs: Set<OddKind>;
}

/**
 * Undoes the damage from copying a block, so that each message has one line
 * again.
 *
 * @throws {UsageError} Copying has damaged a message, and its meaning is
 * uncertain. Or there are too many broken lines.
 */
export function restoreMessages(
  block: readonly Line[],
  brokenLines: BrokenLines,
): Restored {
  const text = block.map((line) => line.text).join("\n");
  const restored: Restored = { lines: [], repairs: new Set() };
  /** The offset of the current line in `text`. */
  let offset = 0;
  /** The lines before this index belong to messages that have been restored. */
  let nextIndex = 0;
  for (const [index, line] of block.entries()) {
    if (index >= nextIndex) {
      const start = { line, index, offset };
      const { lines, usedCount } = restoreAt(
        block,
        text,
        start,
        restored.repairs,
        brokenLines,
      );
      for (const restoredLine of lines) restored.lines.push(restoredLine);
      nextIndex = index + usedCount;
    }
    offset += line.text.length + 1;
  }
  return restored;
}

/** A line, with its index in its block and its offset in the block's text. */
interface Position {
  line: Line;
  index: number;
  offset: number;
}

/**
 * Restores one message, or several joined ones, and adds to `repairs`. Returns the new
 * lines, and the number of the block's lines that they replace.
 *
 * @param text The lines of `block`, joined.
 */
function restoreAt(
  block: readonly Line[],
  text: string,
  { line, index, offset }: Position,
  repairs: Set<OddKind>,
  brokenLines: BrokenLines,
): { lines: Line[]; usedCount: number } {
  const isIntact = !opensObject(line.text) || isJson(line.text);
  if (isIntact) return { lines: [line], usedCount: 1 };
  const { messages, end } = readMessages(text, offset, repairs);
  const scanned = text.slice(offset, end);
  refuseDeepJson(line, scanned);
  const breakCount = scanned.split("\n").length - 1;
  if (messages) {
    const lines = messages.map((json) => ({ ...line, text: json }));
    return { lines, usedCount: breakCount + 1 };
  }
  const following = block.slice(index, index + MAX_WRAPPED);
  refuseDamage(following, following[breakCount] ?? line);
  const doubt = doubtAboutJson(line);
  if (doubt) brokenLines.add(doubt);
  // Leave the line in which the JSON breaks, because it may start a message of its own.
  const usedCount = Math.max(breakCount, 1);
  return { lines: block.slice(index, index + usedCount), usedCount };
}

/**
 * Reads messages until one of them ends at the end of a line, and adds to `repairs`. If
 * other text comes first, the result has no messages, and `end` is the place of that text.
 */
function readMessages(
  text: string,
  start: number,
  repairs: Set<OddKind>,
): { messages?: string[]; end: number } {
  const messages: string[] = [];
  for (let offset = start;;) {
    const scan = scanJson(text, offset);
    offset = scan.end;
    if (scan.error || !isMessage(scan.json)) return { end: offset };
    messages.push(scan.json.trim());
    for (const kind of scan.repairs) repairs.add(kind);
    if (endsLine(text, offset)) return { messages, end: offset };
  }
}

function endsLine(text: string, offset: number): boolean {
  LINE_END.lastIndex = offset;
  return LINE_END.test(text);
}

/**
 * Throws an error if copying has broken the JSON. Other broken JSON may be meant, such as a
 * pattern in an expected line.
 *
 * @param lines The lines from the start of the broken JSON.
 * @param line The line in which it breaks.
 */
function refuseDamage(lines: readonly Line[], line: Line): void {
  const texts = lines.map(({ text }) => text);
  const joined = scanJson(texts.join(""), 0);
  const isWrapped = !joined.error && isMessage(joined.json) &&
    scanJson(texts.join("\n"), 0).error !== undefined;
  // Gyre can't join the lines, because the page may have dropped a space where it wrapped them.
  if (isWrapped) {
    throw mistakeIn(
      line,
      "a line break splits a string or a value of this message. Put the whole message on one line",
    );
  }
  const [odd] = oddCharacters(line.text);
  if (odd === undefined) return;
  const name = describeCharacter(odd.character);
  const advice = odd.kind === "undecodable"
    ? "Save the file as UTF-8"
    : "Copy the sample again, or retype the line";
  throw mistakeIn(line, `this line is not JSON, and has ${name}. ${advice}`);
}
