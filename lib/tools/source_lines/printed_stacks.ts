/**
 * Finds the stack behind each line that a node printed. An observer in the node
 * records each write to stdout with its stack, but a write may have part of a
 * line, or several lines.
 */
import { groupBy } from "../../util/group_by.ts";
import { memoized } from "../../util/memoized.ts";
import type { Report, Stack } from "../languages/shared/observer.ts";
import type { ObservedProcess, ObservedRun } from "./observed_run.ts";

/** Matches a line with its line break, or the unfinished line at the end of a write. */
const LINE_OR_REST = /[^\n]*\n|[^\n]+/g;

interface WrittenLine {
  text: string;
  stack: Stack | undefined;
}

/** Returns the stack of each printed line, if it is known. Equal lines get their stacks in turn. */
export function findPrintedStacks(
  printed: ObservedRun["printed"],
): (Stack | undefined)[] {
  const unmatchedLines = memoized(({ report }: ObservedProcess) => {
    const lastFirst = report ? joinWrites(report).reverse() : [];
    return groupBy(lastFirst, ({ text }) => text.replace(/\r?\n$/, ""));
  });
  const stacks: (Stack | undefined)[] = [];
  for (const { process, text } of printed) {
    const earliest = unmatchedLines(process).get(text)?.pop();
    stacks.push(earliest?.stack);
  }
  return stacks;
}

/** Joins writes into lines. A line gets the stack of the write that has started it. */
function joinWrites({ stacks, writes }: Report): WrittenLine[] {
  const lines: WrittenLine[] = [];
  let unfinished: WrittenLine | undefined;
  for (const [index, written] of writes) {
    const pieces: string[] = written.match(LINE_OR_REST) ?? [];
    const stack = flushesBuffer(pieces) ? undefined : stacks[index];
    for (const piece of pieces) {
      const line = unfinished ?? { text: "", stack };
      if (line !== unfinished) lines.push(line);
      line.text += piece;
      unfinished = piece.endsWith("\n") ? undefined : line;
    }
  }
  return lines;
}

/**
 * Whether a write has several messages. Such a write only flushes a buffer, so
 * its stack is not the one that sent them.
 */
function flushesBuffer(pieces: readonly string[]): boolean {
  const isIndentedJson = pieces[0] === "{\n";
  return !isIndentedJson &&
    pieces.filter((piece) => piece.trim() !== "").length > 1;
}
