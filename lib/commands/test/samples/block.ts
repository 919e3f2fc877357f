/** Finds the lines of one input or output on a page, with or without a code fence. */
import { HEADING, isLabel, TIMEOUT, withoutMarkup } from "./labels.ts";
import {
  isBlank,
  isFence,
  isJson,
  type Line,
  opensObject,
  withoutBlankEnd,
} from "./lines.ts";

/** The input or the output of a sample. */
export interface Block {
  lines: Line[];
  /** The index of the line after the block. */
  end: number;
}

/** Reads the block that starts at the index `from`, or after blank lines there. */
export function readBlock(lines: readonly Line[], from: number): Block {
  let start = from;
  while (start < lines.length && isBlank(textAt(lines, start))) start++;
  const block = isFence(textAt(lines, start))
    ? readFencedBlock(lines, start)
    : readPlainBlock(lines, start);
  return { lines: joinIfSpread(withoutBlankEnd(block.lines)), end: block.end };
}

/** Reads the lines between two fences, including blank ones. */
function readFencedBlock(lines: readonly Line[], opening: number): Block {
  let closing = opening + 1;
  while (closing < lines.length && !isFence(textAt(lines, closing))) closing++;
  return { lines: lines.slice(opening + 1, closing), end: closing + 1 };
}

/** Reads a block without a fence, and drops its blank lines. */
function readPlainBlock(lines: readonly Line[], start: number): Block {
  const endsAt = (index: number) =>
    endsPlainBlock(textAt(lines, index), textAt(lines, index + 1));
  let end = start;
  while (end < lines.length && !endsAt(end)) end++;
  const filled = lines.slice(start, end).filter(({ text }) => !isBlank(text));
  return { lines: filled, end };
}

/** Returns the text of a line, or "" after the end of the page. */
function textAt(lines: readonly Line[], index: number): string {
  return lines[index]?.text ?? "";
}

/** Joins the lines of a block that is one indented JSON object, even if that object is no message. */
function joinIfSpread(block: Line[]): Line[] {
  const [first] = block;
  const texts = block.map(({ text }) => text.trim());
  const isSpread = texts[0] === "{" && isJson(texts.join("\n"));
  return first && isSpread ? [{ ...first, text: texts.join("") }] : block;
}

/** Without a fence, a block ends before the next label or title, or at a blank line before other text. */
function endsPlainBlock(text: string, next: string): boolean {
  if (isData(text)) return false;
  if (isBlank(text)) return !isBlank(next) && !isData(next);
  // A line such as "Timeout: 5000 ms" has the title of the next sample above it.
  const isTitle = withoutMarkup(next).search(TIMEOUT) === 0;
  return isTitle || HEADING.test(text) || isLabel(text);
}

/**
 * Whether a line is JSON, or starts like a message. A damaged message must stay in
 * its block, so that Gyre can point it out.
 */
function isData(text: string): boolean {
  return opensObject(text) || isJson(text);
}
