/** Chooses the lines of source to show around the marked ones. */
import { groupBy } from "../../../util/group_by.ts";
import type { SourceMark } from "../../diagnosis/story/story.ts";

/** The most lines around a marked one. Two thirds come before it, because they lead to it. */
const MAX_CONTEXT = 24;
/** The largest number of lines of a block that must be shown. */
const MAX_BLOCK = 4;
const CLOSING = /^\s*([})\]]|end\b)/;
/** Matches the first line of a method, or of a handler that `main` registers. */
const FUNCTION = /^\s*(?!\s|go |defer ).*\b(func|def|fn)\b/;

/** Consecutive lines of a file with their marks, or one mark without source. */
export interface Window {
  marks: SourceMark[];
  from: number;
  to: number;
}

/** The space for some windows. */
export interface Space {
  /** The number of rows that fit. */
  room: number;
  rowsOf(window: Window): number;
  /** This many marks get the whole context. The others get a third. */
  mainMarks: number;
  /** The fewest lines around those marks, even if they don't fit. */
  leastContext: number;
  /** Windows with no more lines between them become one. */
  maxGap: number;
}

/** Returns the last line of a mark that must be shown. */
function lastOf({ line = 0, lastLine = line }: SourceMark): number {
  return Math.min(lastLine, line + MAX_BLOCK - 1);
}

/**
 * Gives marks as much context as fits. Those that are close share a window.
 * Windows and their marks keep the order of `marks`.
 *
 * @param linesAt Returns the lines of a mark's file, as the same array each time.
 */
export function windowsOf(
  marks: readonly SourceMark[],
  linesAt: (mark: SourceMark) => readonly string[] | undefined,
  { room, rowsOf, mainMarks, leastContext, maxGap }: Space,
): Window[] {
  const byRank = (a: SourceMark, b: SourceMark) =>
    marks.indexOf(a) - marks.indexOf(b);
  for (let context = MAX_CONTEXT;; context--) {
    const contextOf = (mark: SourceMark) =>
      marks.indexOf(mark) < mainMarks
        ? context
        : Math.max(2, Math.floor(context / 3));
    const windows = [...groupBy(marks, linesAt)].flatMap(([lines, group]) =>
      lines
        ? inFile(group, lines, contextOf, maxGap)
        : group.map((mark) => ({ marks: [mark], from: 0, to: 0 }))
    );
    const rows = windows.reduce((sum, window) => sum + rowsOf(window), 0);
    if (rows > room && context > leastContext) continue;
    for (const window of windows) window.marks.sort(byRank);
    return windows.sort((a, b) => byRank(a.marks[0]!, b.marks[0]!));
  }
}

function inFile(
  marks: readonly SourceMark[],
  lines: readonly string[],
  contextOf: (mark: SourceMark) => number,
  maxGap: number,
): Window[] {
  const windows: Window[] = [];
  const spans = marks.map((mark) => ({
    marks: [mark],
    ...around(mark, lines, contextOf(mark)),
  }));
  for (const span of spans.sort((a, b) => a.from - b.from)) {
    const last = windows.at(-1);
    if (last && span.from <= last.to + 1 + maxGap) {
      last.marks.push(...span.marks);
      last.to = Math.max(last.to, span.to);
    } else windows.push(span);
  }
  return windows;
}

/** Returns the first and the last line to show. They stay inside the mark's function, if it is in one. */
function around(
  mark: SourceMark,
  lines: readonly string[],
  context: number,
): { from: number; to: number } {
  const line = mark.line!;
  const marked = Math.min(lines.length, lastOf(mark));
  const [first, last] = functionAround(line, lines);
  const share = Math.floor(context * (mark.looksAhead ? 2 : 1) / 3);
  const after = Math.max(0, Math.min(share, last - marked));
  let from = Math.max(first, line - (context - after));
  let to = Math.max(marked, Math.min(last, marked + context - (line - from)));
  const isBlank = (at: number) => lines[at - 1]!.trim() === "";
  while (from < line && isBlank(from)) from++;
  while (to > marked && isBlank(to)) to--;
  return { from, to };
}

/** Returns the first and the last line of the definition around a line, or else those of the file. */
function functionAround(
  line: number,
  lines: readonly string[],
): [first: number, last: number] {
  const depthOf = (at: number) => lines[at - 1]!.search(/\S/);
  const openers = [line];
  for (let at = line; at > 0; at--) {
    const isOuter = depthOf(at) >= 0 && depthOf(at) < depthOf(openers[0]!);
    // A long signature may end on a line of its own.
    if (isOuter && !CLOSING.test(lines[at - 1]!)) openers.unshift(at);
  }
  if (openers.length === 1) return [1, lines.length];
  const [top, inner] = openers as [number, number];
  const first = inner < line && FUNCTION.test(lines[inner - 1]!) ? inner : top;
  let end = line + 1;
  while (
    end <= lines.length && (depthOf(end) < 0 || depthOf(end) > depthOf(first))
  ) end++;
  return [first, CLOSING.test(lines[end - 1] ?? "") ? end : end - 1];
}
