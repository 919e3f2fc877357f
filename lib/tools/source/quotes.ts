/**
 * Chooses the lines of the user's source that a verdict quotes. It shows whole
 * functions if they fit, and otherwise leaves out the least important lines. A
 * mark points to a line, and says what happened there.
 */
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { NamedFunction, Quote } from "./quote.ts";
import { Sheet, type Space } from "./sheet.ts";

/** The chosen quotes. */
export interface Quotes {
  shown: Quote[];
  /** The functions that didn't fit, by importance. */
  leftOut: NamedFunction[];
}

/** Unless it is blamed, a mark of these kinds is shown only if there is room. */
const MINOR_KINDS: readonly SourceMark["kind"][] = [
  "caller",
  "sent",
  "frequent",
];

/**
 * Chooses the quotes that fit into `space`. The marked lines come first, then
 * the essential lines of each function in turn, and then the remaining lines.
 * `marks` and `blocks` must be ordered by importance.
 *
 * @param blocks The functions and branches to quote, besides those around the
 * marks.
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
    // `fill` skips a mark without source, so even a minor one must be pinned.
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
 * Whether the verdict already names a mark's line: the timeline names the lines
 * that sent messages, and a note names the error of a node that is not blamed.
 * Such a mark gets no quote of its own.
 */
function isNamedElsewhere({ isInTimeline, kind, tone }: SourceMark): boolean {
  return isInTimeline || (kind === "thread-error" && tone === "related");
}
