/** Chooses the source lines to show: whole functions, folded as far as the room demands. */
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { NamedFunction, Quote } from "./quote.ts";
import { Sheet, type Space } from "./sheet.ts";

export interface Quotes {
  shown: Quote[];
  /** The functions that got no room, by importance. */
  leftOut: NamedFunction[];
}

/** Unless it is blamed, a mark of these kinds is shown only if there is room. */
const MINOR_KINDS: readonly SourceMark["kind"][] = [
  "caller",
  "sent",
  "frequent",
];

/**
 * Gives the room to the marked lines, then to the essential lines of one function after
 * the other, and then to their remaining lines. Both lists are ordered by importance.
 *
 * @param blocks The functions and branches to quote, besides those around the marks.
 */
export function chooseQuotes(
  marks: readonly SourceMark[],
  blocks: readonly Block[],
  space: Space,
): Quotes {
  const sheet = new Sheet(marks, space);
  const quotable = blocks.filter((block) => space.sourceAt(block));
  const leading = marks.filter((mark) =>
    quotable.length === 0 || !isNamedElsewhere(mark)
  );
  for (const mark of leading) {
    if (!isMinor(mark) || !space.sourceAt(mark)) sheet.pin(mark);
  }
  for (const mark of leading) {
    if (!mark.isShared) sheet.fill(mark);
  }
  for (const block of quotable) {
    const fits = sheet.fill(block, { from: block.line, to: block.lastLine });
    if (!fits) break;
  }
  if (!space.isTight) sheet.unfold();
  return { shown: sheet.quotes(), leftOut: sheet.leftOut(quotable) };
}

function isMinor({ kind, tone }: SourceMark): boolean {
  return tone === "related" && MINOR_KINDS.includes(kind);
}

/**
 * The timeline names the lines that sent messages, and a note names the error of a node
 * that is not blamed. Such marks annotate the blocks, but get no quote of their own.
 */
function isNamedElsewhere({ isInTimeline, kind, tone }: SourceMark): boolean {
  return isInTimeline || kind === "thread-error" && tone === "related";
}
