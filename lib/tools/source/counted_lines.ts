/** Adds line counts to quoted code, and puts them into words for the terminal and the report. */
import { formatSeconds } from "../../testing/causes/phrases.ts";
import { formatThousands } from "../util/format_thousands.ts";
import type { FileMargin, Margin } from "../diagnosis/analysis/source_lines.ts";
import type { Outline } from "./outline.ts";
import type { Quote, QuotedLine } from "./quote.ts";

/** Matches a line that opens a block of statements, and not a literal or a list of arguments. */
const OPENS_STATEMENTS =
  /^(\} )?(async )?(if|else|elif|for|while|loop|case|default|try|except|catch|finally|with|def|func|fn|function)\b.*[{:]$/;
/** Matches a branch of one line, such as `else resolve(body);`. */
const STARTS_BRANCH = /^(\} )?(else|catch|except)\b.*\w.*[^{:]$/;

/**
 * Shows a count wherever it changes, and again after the block in which it
 * stood. So a line without a count ran as often as the one above. If that would
 * be a guess, because the line is in another block, it gets a "?".
 */
export function withCounts(
  lines: readonly QuotedLine[],
  outline: Outline,
  margin: FileMargin | undefined,
): QuotedLine[] {
  let shown: { count: number | "?"; depth: number } | undefined;
  /** The line that opens the block of the last line with a count. */
  let countedBlock: number | undefined;
  const isPlainStatement = (at: number) =>
    outline.hasCode(at) && outline.end(at) === at;
  const isInOtherBranch = (at: number) => {
    const parent = outline.parent(at);
    return STARTS_BRANCH.test(outline.text(at)) ||
      (parent !== countedBlock && OPENS_STATEMENTS.test(outline.text(parent)));
  };
  return lines.map((line) => {
    const { at, text } = line;
    const isInDoubt = shown !== undefined && isPlainStatement(at) &&
      isInOtherBranch(at);
    const count = margin?.counts[at] ?? (isInDoubt ? "?" : undefined);
    if (count === undefined) return line;
    countedBlock = outline.parent(at);
    const depth = text.search(/\S/);
    const isNew = count !== shown?.count || depth < shown.depth;
    if (isNew) shown = { count, depth };
    const elsewhere = isNew ? margin?.elsewhere?.[at] : undefined;
    const history = elsewhere === undefined
      ? describeLastRun(count, margin?.lastMs[at])
      : `ran ${countText({ count: elsewhere })} in other nodes`;
    return { ...line, count: isNew ? count : undefined, history };
  });
}

function describeLastRun(
  count: QuotedLine["count"],
  lastMs: number | undefined,
): string | undefined {
  if (lastMs === undefined) return undefined;
  if (lastMs < 0) return "ran only before the first request";
  const verb = count === 1 ? "ran once," : "last ran";
  return `${verb} at ${formatSeconds(lastMs)}`;
}

/** Returns the text of a line's count, such as "1,200×". It is empty if the line shows none. */
export function countText({ count }: Pick<QuotedLine, "count">): string {
  return typeof count === "number" ? `${formatThousands(count)}×` : count ?? "";
}

/** Returns the length of the longest count in some quotes, or 0 if they have none. */
export function countWidth(quotes: readonly Quote[]): number {
  return quotes.flatMap(({ lines }) => lines)
    .reduce((width, line) => Math.max(width, countText(line).length), 0);
}

/** Says whose counts the margin of some quotes shows. */
export function legendOf(
  { node, isSinceRestart }: Margin,
  quotes: readonly Quote[],
): string {
  const since = isSinceRestart ? " since its last restart" : "";
  const hasUnknown = quotes.some(({ lines }) =>
    lines.some(({ count }) => count === "?")
  );
  const unknown = hasUnknown ? " ? is an unknown count." : "";
  return `The counts say how often ${node} ran each line${since}. They appear where they change.${unknown}`;
}
