/**
 * Reads the source files that a report may quote. People share reports, and a
 * node's log can name any path, so only the project's own source counts.
 */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { extname, isAbsolute, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errorCode } from "../../util/describe_error.ts";
import { shorten } from "../../testing/util/shorten.ts";
import type { RunProgram } from "../diagnosis/story/story.ts";
import { shortName } from "../diagnosis/words/place_words.ts";
import { runtimeOfSource } from "../languages/runtimes.ts";
import {
  ancestorsOf,
  changedMs,
  isFile,
  isInside,
} from "../languages/shared/folders.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import type { Place } from "../languages/shared/place.ts";
import { sourceAt } from "../languages/source.ts";
import { firstLine } from "../process/program_file.ts";
import { Functions } from "./functions.ts";
import { isInProject } from "./project_folders.ts";
import {
  MAX_BYTES,
  type NoSource,
  type OutlinedSource,
  type SourceFile,
  type Sources,
} from "./sources.ts";
import { splitSource } from "./split_source.ts";

/** A longer line is cut, in characters. */
const MAX_LINE = 240;
/**
 * Matches control characters other than the tab, and the characters that would
 * reorder the text.
 */
const INVISIBLE = /(?!\t)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
/** The error codes for a path that exists, but can't be read. */
const UNREADABLE_CODES: readonly string[] = ["EACCES", "EPERM", "ELOOP", "EIO"];

/** Reads and outlines the files of some places, each of them once. */
export function readSources(
  places: readonly Place[],
  program: RunProgram,
): Sources {
  const files = [...new Set(places.flatMap(({ file }) => file || []))];
  return {
    files: new Map(files.map((file) => [file, readOutlined(file, program)])),
    localFiles: new Set(files.filter((file) => isInside(".", file))),
    shortNames: new Map(places.map((place) => [place.name, shortName(place)])),
  };
}

function readOutlined(
  file: string,
  program: RunProgram,
): OutlinedSource | NoSource {
  const source = readOwnSource(file, program);
  if (typeof source === "string") return source;
  return { ...source, functions: new Functions(file, source.lines) };
}

/**
 * Reads a file, or returns the reason why it must not be quoted.
 *
 * @param file A path or a URL, as a stack has it.
 */
export function readOwnSource(
  file: string,
  program: RunProgram,
): SourceFile | NoSource {
  try {
    const path = realpathSync(locate(file, program));
    const stats = statSync(path);
    if (!isOwnSource(path, program) || !stats.isFile()) return "foreign";
    if (stats.size > MAX_BYTES) return "large";
    const builtMs = findBuildTime(path, program);
    const isNewerThanBuild = typeof builtMs === "number" &&
      stats.mtimeMs > builtMs;
    if (isNewerThanBuild || isDuringCommand(stats.mtimeMs, program)) {
      return "changed";
    }
    const lines = readLines(path);
    if (lines === undefined) return "unclear-lines";
    return {
      language: extname(path).slice(1),
      lines: lines.map(printableLine),
      mayDiffer: builtMs === "unknown",
    };
  } catch (error) {
    // Quotes are optional, so no error may end the report.
    const code = errorCode(error) ?? "";
    return UNREADABLE_CODES.includes(code) ? "unreadable" : "missing";
  }
}

/** Reads the lines of a file. A line break at its end starts no further line. */
function readLines(path: string): string[] | undefined {
  const text = new TextDecoder().decode(readFileSync(path));
  return splitSource(path, text.replace(/\r?\n$/, ""));
}

/** Whether a path is a source file in the project of the tested program. */
function isOwnSource(path: string, { named, bin }: RunProgram): boolean {
  if (!runtimeOfSource(path) || !isOwnFile(path)) return false;
  // `--bin` may name an interpreter, and an argument its script.
  const scripts = named?.args.filter((arg) => runtimeOfSource(arg)) ?? [];
  const entryPoints = [named?.bin ?? bin, ...scripts];
  return entryPoints.some((entryPoint) => isInProject(path, entryPoint));
}

/**
 * Whether a file was changed while the command ran. A time in the future
 * doesn't count: it comes from another clock, as on a shared folder.
 */
function isDuringCommand(ms: number, { startedMs }: RunProgram): boolean {
  // `Date.now()` rounds down, but the times of files have fractions.
  return startedMs < ms && ms <= Date.now() + 1;
}

/** Whether a place is in a file outside the user's project. */
export function isForeign({ file }: Place, program: RunProgram): boolean {
  return file !== undefined && readOwnSource(file, program) === "foreign";
}

/**
 * Turns the name of a file in a stack into a path. Rust gives a path relative
 * to its workspace, so a relative name is looked up in the folders above the
 * program.
 */
function locate(file: string, { named, bin }: RunProgram): string {
  if (file.startsWith("file:")) return fileURLToPath(file);
  if (isAbsolute(file)) return file;
  const folders = ancestorsOf(resolve(named?.bin ?? bin));
  const candidates = folders.map((folder) => join(folder, file));
  return candidates.find(isFile) ?? file;
}

/**
 * Returns the time of the build that contains a file, in ms. Returns "current"
 * if the run has used the file itself, or Gyre has just built it. Returns
 * "unknown" if the program is a script, which may start any build.
 */
function findBuildTime(
  path: string,
  { bin, named, staleBuild }: RunProgram,
): number | "current" | "unknown" {
  if (staleBuild) return changedMs(staleBuild.file);
  if (!runtimeOfSource(path)?.sources.isCompiled) return "current";
  const isBuiltByGyre = named && sourceAt(named.bin) !== undefined;
  if (isBuiltByGyre) return "current";
  const executable = named && isFile(named.bin) ? named.bin : bin;
  const isScript = firstLine(executable).startsWith("#!");
  return isScript ? "unknown" : changedMs(executable);
}

/** Cuts a long line, and replaces the characters that could disguise code. */
export function printableLine(line: string): string {
  return shorten(line, MAX_LINE).replace(INVISIBLE, "\ufffd");
}
