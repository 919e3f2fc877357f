/**
 * Reads line counts with LLVM's tools.
 *
 * The compiler counts only some blocks. It derives the others by subtraction, and assumes that each call
 * returns. So each unfinished call can put the counts of its function off by one: a block that ran once may get 0.
 */
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join, normalize } from "node:path";
import { groupBy } from "../../../util/group_by.ts";
import type { ProbedProgram, Source } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { LIBRARY } from "../shared/native_frames.ts";
import type { LineCounts } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";
import { BuildFailure, ProgramError, runTool } from "../shared/toolchain.ts";
import { FOREIGN } from "./stacks.ts";

/** `llvm-cov` prints a negative count as a number above this. */
const NEGATIVE = 2 ** 62;
/** Matches the lines of a pattern or a signature, empty arms, and lines that only open a branch. */
const OPENER = /=> (\{\}?|\(\)),?$|^[})]|^(&?(mut )?\w+(: .*)?,|where)$/;
/** The call of a macro may get the count of any branch inside it. These macros have none. */
const MACRO = /\b(?!(json|vec|format|line|println|writeln|todo)!)\w+!\s*[([{]/;

type Region = [
  line: number,
  column: number,
  lastLine: number,
  lastColumn: number,
  count: number,
  file: number,
];

/** A function in the output of `llvm-cov export`. */
interface Counted {
  filenames: string[];
  regions: Region[];
}

/**
 * Returns `undefined` if no installed tools can read the profile.
 *
 * @param path A path for temporary files.
 * @param unfinished The calls of all threads.
 */
export async function countsOf(
  { bin, source }: ProbedProgram,
  profile: Uint8Array,
  path: string,
  unfinished: readonly Place[],
): Promise<LineCounts[] | undefined> {
  for (const [prefix, suffix] of await toolNames(source!)) {
    const run = (tool: string, ...args: string[]) =>
      runTool(source!, [prefix + tool + suffix, ...args]);
    const read = async (contents: Uint8Array | string): Promise<Counted[]> => {
      writeFileSync(path, contents);
      await run("llvm-profdata", "merge", path, "-o", `${path}.data`);
      return JSON.parse(
        await run("llvm-cov", "export", bin, `--instr-profile=${path}.data`),
      ).data[0].functions;
    };
    try {
      const functions = await read(profile);
      const text = await run(
        "llvm-profdata",
        "merge",
        "--text",
        path,
        "-o",
        "-",
      );
      const scrambled = await read(scramble(text));
      return byFile(
        functions.flatMap((one, i) => linesOf(one, scrambled[i]!, unfinished)),
      );
    } catch (error) {
      if (!(error instanceof BuildFailure || error instanceof ProgramError)) {
        throw error;
      }
    }
  }
  return undefined;
}

/** Returns the texts around a tool's name: for the toolchain's llvm-tools, for Debian's packages, and for any others. */
async function toolNames(
  source: Source,
): Promise<[prefix: string, suffix: string][]> {
  const libraries = await runTool(source, ["rustc", "--print=target-libdir"]);
  const [, version] =
    /LLVM version: (\d+)/.exec(await runTool(source, ["rustc", "-vV"])) ?? [];
  return [[join(libraries.trim(), "../bin/"), ""], ["", `-${version}`], [
    "",
    "",
  ]];
}

/** Gives each counter above 0 a random value. A count then stays 0 only if no subtraction has made it so. */
function scramble(profile: string): string {
  return profile.replace(
    /(?<=# Counter Values:\n)[\d\n]+/g,
    (values) =>
      values.replace(/[1-9]\d*/g, () => String(randomInt(1, 2 ** 40))),
  );
}

/** Returns the lines of a function. One that may have run counts as run. */
function linesOf(
  { filenames, regions }: Counted,
  scrambled: Counted,
  unfinished: readonly Place[],
): LineCounts {
  const file = normalize(filenames[0]!);
  const all = regions.flatMap(spanOf);
  const [first, last] = [Math.min(...all), Math.max(...all)];
  const calls = unfinished.filter((one) =>
    first <= one.line! && one.line! <= last && normalize(one.file!) === file
  );
  const isMissed = ([, , , , count]: Region, i: number) =>
    calls.length === 0 ? count === 0 : scrambled.regions[i]![4] === 0 ||
      calls.length === 1 && count > NEGATIVE;
  const ran = regions.filter((one, i) => !isMissed(one, i)).flatMap(spanOf);
  // A region of one character is a `?` or a brace.
  const missed = regions.filter(isMissed).filter((
    [line, column, lastLine, lastColumn],
  ) => lastLine > line || lastColumn > column + 1)
    .flatMap(spanOf).filter((line) => !ran.includes(line));
  // The only counter of a block may come after the call in which a thread stands.
  return calls.some(({ line }) => missed.includes(line!))
    ? { file, ran: all, missed: [] }
    : { file, ran, missed };
}

function spanOf([line, , lastLine, , , file]: Region): number[] {
  return file === 0
    ? Array.from({ length: lastLine - line + 1 }, (_, i) => line + i)
    : [];
}

function byFile(functions: readonly LineCounts[]): LineCounts[] {
  const own = functions.filter(({ file }) =>
    !LIBRARY.test(file) && !FOREIGN.test(file)
  );
  return [...groupBy(own, ({ file }) => file)].map(([file, group]) => {
    const lines = textOf(file).split("\n");
    const ran = new Set(group.flatMap((one) => one.ran));
    const missed = group.flatMap((one) => one.missed).filter((line) => {
      const text = lines[line - 1]?.trim() ?? "";
      return !ran.has(line) && !OPENER.test(text) && !MACRO.test(text) &&
        !/\bfn \w/.test(text);
    });
    return { file, ran: [...ran], missed };
  });
}
