/** Turns V8's block coverage into line counts. */
import { groupBy } from "../../../util/group_by.ts";
import { textOf } from "../shared/folders.ts";
import type { LineCounts } from "../shared/observer.ts";
import type { Origin } from "./source_map.ts";

/** V8 counts these lines as a part of the branch that they open. */
const OPENER = /^[\s}]*(else|case|default|catch|finally)\b/;
const [UNKNOWN, MISSED, RAN] = [0, 1, 2];

export interface CountedScript {
  code: string;
  origins: readonly Origin[][];
  /** Outer functions and ranges come first. A function's first range is all of it. */
  functions?: {
    ranges: { startOffset: number; endOffset: number; count: number }[];
  }[];
}

/** A line is missed only if no part of it ran. */
export function countsOf(scripts: readonly CountedScript[]): LineCounts[] {
  return [...groupBy(scripts.flatMap(wordsOf), ({ file }) => file)].map(
    ([file, words]) => {
      const source = textOf(file).split("\n");
      const linesIn = (state: number) =>
        new Set(
          words.filter((word) => word.state === state).map(({ line }) => line),
        );
      const [ran, unknown] = [linesIn(RAN), linesIn(UNKNOWN)];
      const missed = [...linesIn(MISSED)].filter((line) =>
        !ran.has(line) && !unknown.has(line) &&
        !OPENER.test(source[line - 1] ?? "")
      );
      return { file, ran: [...ran], missed };
    },
  );
}

/** Returns the line and the state of each word of the user's code. */
function wordsOf({ code, origins, functions = [] }: CountedScript) {
  const states = new Uint8Array(code.length);
  for (const { ranges } of functions) {
    for (const { startOffset, endOffset, count } of ranges) {
      states.fill(count > 0 ? RAN : MISSED, startOffset, endOffset);
    }
    const { startOffset, endOffset, count } = ranges[0]!;
    if (count > 0) continue;
    const signature = code.slice(startOffset, endOffset).search(/\)\s*\{|=>|$/);
    states.fill(UNKNOWN, startOffset, startOffset + signature);
  }
  return [...code.matchAll(/.*(\r\n|[^]|$)/g)].flatMap(({ index }, i) =>
    (origins[i] ?? []).flatMap(([column, file, line]) =>
      file && /\w/.test(code.charAt(index + column))
        ? { file, line: line!, state: states[index + column] }
        : []
    )
  );
}
