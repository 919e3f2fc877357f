/** Chooses the lines that a report shows around the marked ones. */
import { groupBy } from "../../util/group_by.ts";

/** The number of characters in a row, on a laptop. */
const COLUMNS = 78;
/** The rows that a file's name and the frame take. Each mark's remark takes one more. */
const FRAME_ROWS = 2;
/** The least and the most lines around a marked one. Two thirds come before it, because they lead to it. */
const CONTEXT = { least: 3, most: 24 };
/** This many marks get all of that context. The others get a third. */
const MAIN_MARKS = 2;
/** The largest number of lines of a block that must be shown. */
const MAX_BLOCK = 4;
/** Matches a line that starts or ends a top-level definition. */
const TOP_LEVEL = /^\S/;
const CLOSING = /^([})\]]|end\b)/;

interface Span {
  line?: number | undefined;
  lastLine?: number;
  looksAhead?: boolean;
}

/** Consecutive lines of a file with their marks, or one mark without source. */
export interface Window<Mark> {
  marks: Mark[];
  from: number;
  to: number;
}

/** Returns the last line of a mark that must be shown. */
function lastOf({ line = 0, lastLine = line }: Span): number {
  return Math.min(lastLine, line + MAX_BLOCK - 1);
}

/**
 * Gives marks as much context as fits. Those that are close share a window.
 * Windows and their marks keep the order of `marks`.
 *
 * @param linesAt Returns the lines of a mark's file, as the same array each time.
 * @param room The number of rows that fit.
 */
export function windowsOf<Mark extends Span>(
  marks: readonly Mark[],
  linesAt: (mark: Mark) => readonly string[] | undefined,
  room: number,
): Window<Mark>[] {
  const byRank = (a: Mark, b: Mark) => marks.indexOf(a) - marks.indexOf(b);
  const rowsOf = ({ marks, from, to }: Window<Mark>) =>
    (linesAt(marks[0]!)?.slice(from - 1, to) ?? [""]).reduce(
      (sum, { length }) => sum + Math.ceil((length + 1) / COLUMNS),
      FRAME_ROWS + marks.length,
    );
  for (let context = CONTEXT.most;; context--) {
    const contextOf = (mark: Mark) =>
      marks.indexOf(mark) < MAIN_MARKS ? context : Math.max(2, context / 3);
    const windows = [...groupBy(marks, linesAt)].flatMap(([lines, group]) =>
      lines
        ? inFile(group, lines, contextOf)
        : group.map((mark) => ({ marks: [mark], from: 0, to: 0 }))
    );
    const rows = windows.reduce((sum, window) => sum + rowsOf(window), 0);
    if (rows > room && context > CONTEXT.least) continue;
    for (const window of windows) window.marks.sort(byRank);
    return windows.sort((a, b) => byRank(a.marks[0]!, b.marks[0]!));
  }
}

function inFile<Mark extends Span>(
  marks: readonly Mark[],
  lines: readonly string[],
  contextOf: (mark: Mark) => number,
): Window<Mark>[] {
  const windows: Window<Mark>[] = [];
  for (const mark of marks.toSorted((a, b) => a.line! - b.line!)) {
    const [from, to] = around(mark, lines, contextOf(mark));
    const last = windows.at(-1);
    // A short gap takes less room than another frame.
    if (last && from <= last.to + 1 + FRAME_ROWS) {
      last.marks.push(mark);
      last.from = Math.min(last.from, from);
      last.to = Math.max(last.to, to);
    } else windows.push({ marks: [mark], from, to });
  }
  return windows;
}

/** Returns the first and the last line to show. They stay inside the mark's top-level definition, if it is in one. */
function around(
  mark: Span,
  lines: readonly string[],
  context: number,
): [from: number, to: number] {
  const textAt = (line: number) => lines[line - 1]!;
  const isInside = !TOP_LEVEL.test(textAt(mark.line!));
  const isBorder = (line: number) => isInside && TOP_LEVEL.test(textAt(line));
  const marked = Math.min(lines.length, lastOf(mark));
  const before = Math.ceil(context * (mark.looksAhead ? 1 : 2) / 3);
  const first = Math.max(1, mark.line! - before);
  const last = Math.min(lines.length, marked + Math.floor(context) - before);
  let [from, to] = [mark.line!, marked];
  while (from > first && !isBorder(from)) from--;
  while (to < last && !isBorder(to)) to++;
  if (to > marked && isBorder(to) && !CLOSING.test(textAt(to))) to--;
  while (from < mark.line! && textAt(from).trim() === "") from++;
  while (to > marked && textAt(to).trim() === "") to--;
  return [from, to];
}
