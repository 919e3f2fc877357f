/** Turns V8's block coverage into line counts. */
import { groupBy } from "../../../util/group_by.ts";
import { textOf } from "../shared/folders.ts";
import { JAVASCRIPT_NEWLINE } from "../shared/line_breaks.ts";
import type { LineCounts } from "../shared/observer.ts";
import type { Origin } from "./source_map.ts";

/**
 * Matches a line that only opens a branch. V8 counts it as part of that branch.
 */
const OPENER = /^[\s}]*(else|case|default|catch|finally)\b/;
/** The end of a function's signature. */
const BODY_START = /\)\s*\{|=>|$/;
/** A line of code, with any of JavaScript's line breaks. */
const LINE = /.*(\r\n|[^]|$)/g;

// The coverage of a character in the running code.
const UNKNOWN = 0;
const MISSED = 1;
const RAN = 2;

/** A script with V8's coverage. */
export interface CountedScript {
  code: string;
  /** For each line of `code`: the source lines from which its columns come. */
  origins: readonly Origin[][];
  /**
   * Outer functions and ranges come first. A function's first range spans the
   * whole function.
   */
  functions?: {
    ranges: { startOffset: number; endOffset: number; count: number }[];
  }[];
}

/** A word of the user's code, with the coverage of its first character. */
interface Word {
  file: string;
  line: number;
  coverage: number | undefined;
}

/**
 * Returns the lines that ran and the lines that were missed, for each source
 * file. A line is missed only if no part of it ran.
 */
export function countsOf(scripts: readonly CountedScript[]): LineCounts[] {
  const wordsByFile = groupBy(scripts.flatMap(listWords), ({ file }) => file);
  return [...wordsByFile].map(([file, words]) => countLines(file, words));
}

function countLines(file: string, words: readonly Word[]): LineCounts {
  const source = textOf(file).split(JAVASCRIPT_NEWLINE);
  const linesIn = (coverage: number) =>
    new Set(
      words.filter((word) => word.coverage === coverage).map(({ line }) =>
        line
      ),
    );
  const ran = linesIn(RAN);
  const unknown = linesIn(UNKNOWN);
  const missed = [...linesIn(MISSED)].filter((line) =>
    !ran.has(line) && !unknown.has(line) && !OPENER.test(source[line - 1] ?? "")
  );
  return { file, ran: [...ran], missed };
}

function listWords(script: CountedScript): Word[] {
  const { code, origins } = script;
  const coverages = coverageByCharacter(script);
  return [...code.matchAll(LINE)].flatMap(({ index: lineStart }, row) =>
    (origins[row] ?? []).flatMap((origin) => {
      if (origin.length === 1) return []; // the code is generated
      const [column, file, line] = origin;
      const at = lineStart + column;
      if (!/\w/.test(code.charAt(at))) return [];
      return { file, line, coverage: coverages[at] };
    })
  );
}

/**
 * Returns the coverage of each character. Inner ranges come later, so they
 * overwrite outer ranges.
 */
function coverageByCharacter(
  { code, functions = [] }: CountedScript,
): Uint8Array {
  const coverages = new Uint8Array(code.length).fill(UNKNOWN);
  for (const { ranges } of functions) {
    for (const { startOffset, endOffset, count } of ranges) {
      coverages.fill(count > 0 ? RAN : MISSED, startOffset, endOffset);
    }
    const [whole] = ranges;
    if (whole?.count !== 0) continue;
    // The definition of a function may have run, although nobody has called it.
    const { startOffset, endOffset } = whole;
    const signatureLength = code.slice(startOffset, endOffset).search(
      BODY_START,
    );
    coverages.fill(UNKNOWN, startOffset, startOffset + signatureLength);
  }
  return coverages;
}
