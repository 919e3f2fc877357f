/** Saves rows of source by joining a short list, or an `if` with one statement, into one row. */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import { markAt, type Quote, type QuotedLine } from "../../source/quote.ts";

/** Matches a line such as `if ready {` or `else:`. */
const OPENS_BRANCH = /^\s*(if|elif|else|except)\b.*[{:]$/;
/** Matches a line that opens arguments or a literal, such as `send(`, `Body{` or `body = {`. */
const OPENS_LIST = /([([]|\S\{|[=,] \{)$/;
/** Matches a line that only closes blocks, such as `});`. */
const CLOSES = /^\s*[)\]}]+[;,]?$/;
/**
 * Matches a comment. A block with a comment is not joined, because the comment
 * would seem to swallow the code after it.
 */
const COMMENT = /\/\/|#/;
/** The largest length of a joined row. */
const MAX_JOINED_LENGTH = 90;

/** One row of a quote, with one source line or several joined lines. */
export interface SourceRow {
  /** The number of the row's first line. */
  at: number;
  text: string;
}

interface JoinedBlock {
  /** The lines after the opener. */
  lines: readonly QuotedLine[];
  text: string;
}

/** Returns the rows of a quote. A marked line is never joined to an earlier one. */
export function joinShortBlocks({ lines, marks }: Quote): SourceRow[] {
  const remaining = lines.map((line) => ({
    ...line,
    text: normalizeSpace(line.text),
  }));
  const rows: SourceRow[] = [];
  for (let first = remaining.shift(); first; first = remaining.shift()) {
    const { at, text, fold } = first;
    // `fold` is an ellipsis if later lines are left out. Such a block is incomplete.
    const block = fold ? undefined : joinBlock(first, remaining);
    if (block && block.lines.every((line) => !markAt(marks, line.at))) {
      remaining.splice(0, block.lines.length);
      rows.push({ at, text: block.text });
    } else {
      rows.push({ at, text: text + fold });
    }
  }
  return rows;
}

/** Joins the block that a line opens, if it is complete and fits into a row. */
function joinBlock(
  opener: QuotedLine,
  later: readonly QuotedLine[],
): JoinedBlock | undefined {
  const isBranch = OPENS_BRANCH.test(opener.text);
  if (!isBranch && !OPENS_LIST.test(opener.text)) return undefined;
  const body = findBody(opener, later);
  if (!isNonEmpty(body)) return undefined;
  // Several statements in one row would be hard to tell apart.
  if (isBranch && body.length > 1) return undefined;

  const next = later[body.length];
  if (next && closes(opener, next.text)) {
    return joinLines(opener, [...body, next]);
  }
  // Python's blocks have no bracket.
  if (opener.text.endsWith(":")) return joinLines(opener, body);
  // Any other block needs its closing bracket. If the quote leaves that line
  // out, the line before it has its text as `closer`.
  const { closer } = lastItem(body);
  if (!closer || !closes(opener, closer)) return undefined;
  return joinLines(opener, body, closer);
}

/** Returns the lines after `opener` for as long as they are indented deeper. */
function findBody(
  opener: QuotedLine,
  later: readonly QuotedLine[],
): readonly QuotedLine[] {
  const depth = depthOf(opener.text);
  const end = later.findIndex(({ text }) => depthOf(text) <= depth);
  return end === -1 ? later : later.slice(0, end);
}

/** Whether a line only closes the block of `opener`. */
function closes(opener: QuotedLine, text: string): boolean {
  return CLOSES.test(text) &&
    depthOf(normalizeSpace(text)) === depthOf(opener.text);
}

/**
 * Joins lines into one row, unless they have a gap or a comment, or are too
 * long.
 */
function joinLines(
  opener: QuotedLine,
  lines: Readonly<NonEmpty<QuotedLine>>,
  closer?: string,
): JoinedBlock | undefined {
  const pieces = lines.map((line) => line.text.trim());
  if (closer) pieces.push(closer.trim());
  const text = [opener.text, ...pieces].join(" ");
  const hasGap = lines.some(({ at }, i) => at !== opener.at + i + 1);
  if (hasGap || COMMENT.test(text) || text.length > MAX_JOINED_LENGTH) {
    return undefined;
  }
  return { lines, text: text + lastItem(lines).fold };
}

/** Returns the length of a line's indentation. */
export function depthOf(text: string): number {
  return text.search(/\S|$/);
}

function normalizeSpace(text: string): string {
  return text.replaceAll("\t", "  ").trimEnd();
}
