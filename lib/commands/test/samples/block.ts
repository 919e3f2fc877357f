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
  const textAt = (index: number) => lines[index]?.text ?? "";
  let first = from;
  while (first < lines.length && isBlank(textAt(first))) first++;
  const isFenced = isFence(textAt(first));
  const start = isFenced ? first + 1 : first;
  const endsAt = (index: number) =>
    isFenced
      ? isFence(textAt(index))
      : endsPlainBlock(textAt(index), textAt(index + 1));
  let end = start;
  while (end < lines.length && !endsAt(end)) end++;
  const block = lines.slice(start, end).filter(({ text }) =>
    isFenced || !isBlank(text)
  );
  return {
    lines: joinIfSpread(withoutBlankEnd(block)),
    end: isFenced ? end + 1 : end,
  };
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
  // The line above a timeout is the title of the next sample.
  const isTitle = withoutMarkup(next).search(TIMEOUT) === 0;
  return isTitle || HEADING.test(text) || isLabel(text);
}

/** Whether a line is JSON, or starts like a message. If a damaged message ended its block, the sample would lose it unnoticed. */
function isData(text: string): boolean {
  return opensObject(text) || isJson(text);
}
