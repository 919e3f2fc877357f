/** Saves rows of source: a short `if` with one statement, or a short list, gets only one. */
import { markAt, type Quote, type QuotedLine } from "../../source/quotes.ts";

/** These match the first and the last line of a block that may share one row of at most this length. */
const CONDITION = /^\s*(if|elif|else|except)\b.*[{:]$/;
const LIST = /([([]|\S\{|[=,] \{)$/;
const CLOSING = /^\s*[)\]}]+[;,]?$/;
const MAX_JOINED = 90;

export interface SourceRow {
  at: number;
  text: string;
}

export function joinShortBlocks({ lines, marks }: Quote): SourceRow[] {
  const left = lines.map((line) => ({ ...line, text: withSpaces(line.text) }));
  const rows: SourceRow[] = [];
  for (let first = left.shift(); first; first = left.shift()) {
    const { at, text, fold } = first;
    const block = fold ? undefined : shortBlock(first, left);
    if (block && block.lines.every((line) => !markAt(marks, line.at))) {
      left.splice(0, block.lines.length);
      rows.push({ at, text: block.text });
    } else rows.push({ at, text: text + fold });
  }
  return rows;
}

/** Returns the further lines of the block that a line opens, and the text of the whole block, if it fits into a row. */
function shortBlock(
  opener: QuotedLine,
  later: readonly QuotedLine[],
): { lines: QuotedLine[]; text: string } | undefined {
  const isCondition = CONDITION.test(opener.text);
  if (!isCondition && !LIST.test(opener.text)) return undefined;
  const depth = depthOf(opener.text);
  const end = later.findIndex(({ text }) => depthOf(text) <= depth);
  const inner = later.slice(0, end === -1 ? later.length : end);
  const last = inner.at(-1);
  if (!last || isCondition && inner.length > 1) return undefined;
  const closes = (text = "") =>
    CLOSING.test(text) && depthOf(withSpaces(text)) === depth;
  const next = later[inner.length];
  const lines = next && closes(next.text) ? [...inner, next] : inner;
  const parts = lines.map(({ text }) => text.trim());
  if (lines === inner && !opener.text.endsWith(":")) {
    // A block in one row needs its bracket, even if that is not quoted.
    if (!last.closer || !closes(last.closer)) return undefined;
    parts.push(last.closer.trim());
  }
  const text = [opener.text, ...parts].join(" ");
  const hasGap = lines.some(({ at }, i) => at !== opener.at + i + 1);
  const hasComment = /\/\/|#/.test(text);
  if (hasGap || hasComment || text.length > MAX_JOINED) return undefined;
  return { lines, text: text + lines.at(-1)?.fold };
}

export function depthOf(text: string): number {
  return text.search(/\S|$/);
}

function withSpaces(text: string): string {
  return text.replaceAll("\t", "  ").trimEnd();
}
