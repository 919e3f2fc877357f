/**
 * Finds the lines of a Rust program that ran, and those that didn't, with
 * LLVM's coverage tools.
 *
 * The compiler gives only some blocks a counter. It derives the counts of the
 * others by subtraction, and assumes that each call returns. So each unfinished
 * call can put the counts of its function off by one, and a block that ran once
 * may get 0. To detect that, the profile is read a second time with scrambled
 * counters. Only a block whose count is still 0 has certainly not run.
 */
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join, normalize } from "node:path";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { ProbedProgram, Source } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { LIBRARY } from "../shared/native_frames.ts";
import type { LineCounts } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";
import { ProgramError } from "../shared/program_errors.ts";
import { BuildFailure, runTool } from "../shared/toolchain.ts";
import { FOREIGN } from "./stacks.ts";

/** A negative count wraps around, so `llvm-cov` prints it as a number above this. */
const MIN_WRAPPED_COUNT = 2 ** 62;
/**
 * Matches lines without a statement of their own: the arms `A => {` and `A => (),`,
 * a line that starts with a closing bracket, and `name: Type,` or `where` inside a
 * pattern or a signature.
 */
const NO_STATEMENT = /=> (\{\}?|\(\)),?$|^[})]|^(&?(mut )?\w+(: .*)?,|where)$/;
/**
 * Matches the call of a macro, which may get the count of any branch inside the
 * macro. It leaves out some common macros that have no branches.
 */
const MACRO = /\b(?!(json|vec|format|line|println|writeln|todo)!)\w+!\s*[([{]/;
/** Matches the first line of a signature. */
const SIGNATURE = /\bfn \w/;
/** Scrambled counters stay below this, so that their sums don't look negative. */
const MAX_SCRAMBLED = 2 ** 40;

/**
 * A range of code with one count. The file 0 is the function's own; the other
 * files define its macros.
 */
type Region = [
  line: number,
  column: number,
  lastLine: number,
  lastColumn: number,
  count: number,
  file: number,
];

/** A function in the output of `llvm-cov export`. */
export interface CountedFunction {
  filenames: NonEmpty<string>;
  regions: Region[];
}

/** Runs a tool of LLVM, and returns its stdout. */
type Llvm = (tool: string, ...args: string[]) => Promise<string>;

/**
 * Turns a profile into line counts. Returns `undefined` if no installed tools
 * can read the profile.
 *
 * @param path A path for temporary files.
 * @param unfinished The calls on the threads' stacks at the end of the run.
 */
export async function countsOf(
  { bin, source }: ProbedProgram,
  profile: Uint8Array,
  path: string,
  unfinished: readonly Place[],
): Promise<LineCounts[] | undefined> {
  if (source === undefined) return undefined; // only Gyre's own builds have counters
  for (const llvm of await listLlvmInstallations(source)) {
    try {
      writeFileSync(path, profile);
      const functions = await readProfile(llvm, bin, path);
      writeFileSync(path, scramble(await readProfileAsText(llvm, path)));
      const scrambled = await readProfile(llvm, bin, path);
      return countLines(functions, scrambled, unfinished);
    } catch (error) {
      const isToolUnfit = error instanceof BuildFailure ||
        error instanceof ProgramError;
      // The tools may be missing, or have the wrong version, so try the next ones.
      if (!isToolUnfit) throw error;
    }
  }
  return undefined;
}

/** Returns the functions of the program `bin`, with the counts of the profile at `path`. */
async function readProfile(
  llvm: Llvm,
  bin: string,
  path: string,
): Promise<CountedFunction[]> {
  const data = `${path}.data`;
  await llvm("llvm-profdata", "merge", path, "-o", data);
  const json = await llvm("llvm-cov", "export", bin, `--instr-profile=${data}`);
  return JSON.parse(json).data[0].functions;
}

function readProfileAsText(llvm: Llvm, path: string): Promise<string> {
  return llvm("llvm-profdata", "merge", "--text", path, "-o", "-");
}

/**
 * Returns the installations of LLVM to try: the toolchain's llvm-tools, Debian's
 * packages, and any other in the PATH.
 */
async function listLlvmInstallations(source: Source): Promise<Llvm[]> {
  const libraries = await runTool(source, ["rustc", "--print=target-libdir"]);
  const versions = await runTool(source, ["rustc", "-vV"]);
  const [, version] = /LLVM version: (\d+)/.exec(versions) ?? [];
  const namings = [
    (tool: string) => join(libraries.trim(), "../bin", tool),
    (tool: string) => `${tool}-${version}`,
    (tool: string) => tool,
  ];
  return namings.map((nameOf) => (tool, ...args) =>
    runTool(source, [nameOf(tool), ...args])
  );
}

/** Gives each counter above 0 a random value. A count then stays 0 only if no subtraction has made it so. */
export function scramble(profile: string): string {
  return profile.replace(
    /(?<=# Counter Values:\n)[\d\n]+/g,
    (values) =>
      values.replace(/[1-9]\d*/g, () => String(randomInt(1, MAX_SCRAMBLED))),
  );
}

/**
 * Returns the counts of the user's files. A line that may have run counts as run.
 *
 * @param scrambled The same functions, from the profile that {@linkcode scramble} has changed.
 * @param unfinished The calls on the threads' stacks at the end of the run.
 */
export function countLines(
  functions: readonly CountedFunction[],
  scrambled: readonly CountedFunction[],
  unfinished: readonly Place[],
): LineCounts[] {
  const own = functions
    .map((counted, i) => countFunction(counted, scrambled[i], unfinished))
    .filter(({ file }) => !LIBRARY.test(file) && !FOREIGN.test(file));
  return [...groupBy(own, ({ file }) => file)].map(([file, counts]) =>
    mergeCounts(file, counts)
  );
}

/**
 * Sorts the lines of a function by whether they ran. In case of doubt, a line
 * counts as run.
 */
function countFunction(
  { filenames, regions }: CountedFunction,
  scrambled: CountedFunction | undefined,
  unfinished: readonly Place[],
): LineCounts {
  const file = normalize(filenames[0]);
  const lines = regions.flatMap(linesIn);
  const callLines = findCallLines(unfinished, file, lines);
  const isMissed = (region: Region, i: number) => {
    // Without unfinished calls, the counts are exact.
    if (callLines.length === 0) return countOf(region) === 0;
    const scrambledRegion = scrambled?.regions[i];
    if (scrambledRegion && countOf(scrambledRegion) === 0) return true;
    // With a single unfinished call, a count of -1 can only stand for 0.
    return callLines.length === 1 && countOf(region) > MIN_WRAPPED_COUNT;
  };
  const ranRegions = regions.filter((region, i) => !isMissed(region, i));
  const missedRegions = regions.filter(isMissed).filter(hasStatement);
  const ran = ranRegions.flatMap(linesIn);
  const missed = missedRegions.flatMap(linesIn)
    .filter((line) => !ran.includes(line));
  // A thread stands in a line that seems not to have run if the block's only counter
  // comes after that call. Then none of the function's counts can be trusted.
  if (callLines.some((line) => missed.includes(line))) {
    return { file, ran: lines, missed: [] };
  }
  return { file, ran, missed };
}

/** Returns the lines of the calls that lie between the first and the last of a function's lines. */
function findCallLines(
  calls: readonly Place[],
  file: string,
  functionLines: readonly number[],
): number[] {
  const isInFunction = (line: number) =>
    functionLines.some((own) => own <= line) &&
    functionLines.some((own) => own >= line);
  return calls
    .filter((call) => call.file !== undefined && normalize(call.file) === file)
    .flatMap(({ line }) => line ?? [])
    .filter(isInFunction);
}

function countOf([, , , , count]: Region): number {
  return count;
}

/**
 * Whether a region has a statement. A region of one character is only a `?` or
 * a brace.
 */
function hasStatement([line, column, lastLine, lastColumn]: Region): boolean {
  return lastLine > line || lastColumn > column + 1;
}

/** Returns a region's lines in the function's own file. */
function linesIn(region: Region): number[] {
  const [line, _column, lastLine, _lastColumn, _count, file] = region;
  if (file !== 0) return [];
  return Array.from({ length: lastLine - line + 1 }, (_, i) => line + i);
}

/** Merges the counts of a file's functions. It leaves out the missed lines whose counts are unreliable. */
function mergeCounts(
  file: string,
  functions: readonly LineCounts[],
): LineCounts {
  const source = textOf(file).split("\n");
  const ran = new Set(functions.flatMap((counts) => counts.ran ?? []));
  const isReliable = (line: number) => {
    const text = source[line - 1]?.trim() ?? "";
    return ![NO_STATEMENT, MACRO, SIGNATURE].some((pattern) =>
      pattern.test(text)
    );
  };
  const missed = functions.flatMap((counts) => counts.missed ?? [])
    .filter((line) => !ran.has(line) && isReliable(line));
  return { file, ran: [...ran], missed };
}
