/**
 * Reads the source files that a report may quote. People share reports, and a
 * node's log can name any path, so only the project's own source counts.
 */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { extname, isAbsolute, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { firstLine } from "../process/program_file.ts";
import { all } from "../languages/runtimes.ts";
import { ancestorsOf, changedMs, isFile } from "../languages/shared/folders.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import { sourceAt } from "../languages/source.ts";
import { isInProject } from "./project_folders.ts";
import type { RunProgram } from "../diagnosis/story/story.ts";
import type { Place } from "../languages/shared/place.ts";
import { shorten } from "../../util/shorten.ts";

export const MAX_BYTES = 1_000_000;
/** A longer line is cut, in characters. */
const MAX_LINE = 240;
const SOURCE = /\.(go|rs|py|[cm]?[jt]sx?|java|rb|c|cc|cpp|h|hpp)$/;
/** The compiled languages that Gyre doesn't build. */
const COMPILED = /\.(java|c|cc|cpp|h|hpp)$/;
/** Control characters but the tab, and those that would reorder the text. */
const INVISIBLE = /(?!\t)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

export interface SourceFile {
  language: string;
  lines: readonly string[];
  /** Whether a script has started a build of it, whose age Gyre doesn't know. */
  mayDiffer: boolean;
}

/** The reason why a file is not quoted. The lines of a `changed` file may have moved. */
export type NoSource = "missing" | "foreign" | "large" | "changed";

export const NO_SOURCE: Readonly<Record<NoSource, string>> = {
  missing: "Gyre didn't find this file.",
  foreign: "Gyre quotes only the source files of your project.",
  large: `Gyre quotes no file of more than ${MAX_BYTES / 1e6} MB.`,
  changed:
    "This file is newer than the program that ran, so its lines may have moved.",
};

/** @param file A path or a URL, as a stack has it. */
export function readOwnSource(
  file: string,
  program: RunProgram,
): SourceFile | NoSource {
  try {
    const path = realpathSync(locate(file, program));
    const stats = statSync(path);
    const { named, bin } = program;
    // `--bin` may name an interpreter, and an argument its script.
    const scripts = named?.args.filter((arg) => SOURCE.test(arg)) ?? [];
    const isOwn = SOURCE.test(path) && isOwnFile(path) &&
      [named?.bin ?? bin, ...scripts].some((one) => isInProject(path, one));
    if (!isOwn || !stats.isFile()) return "foreign";
    if (stats.size > MAX_BYTES) return "large";
    const builtMs = builtMsOf(path, program);
    const { mtimeMs } = stats;
    // A time in the future comes from another clock, as on a shared folder.
    const isEdited = program.startedMs < mtimeMs && mtimeMs <= Date.now() + 1;
    if (isEdited || mtimeMs > (builtMs ?? Infinity)) return "changed";
    const text = new TextDecoder().decode(readFileSync(path));
    return {
      language: extname(path).slice(1),
      lines: text.replace(/\r?\n$/, "").split(/\r?\n/).map(visible),
      mayDiffer: builtMs === undefined,
    };
  } catch {
    return "missing";
  }
}

export function isForeign({ file }: Place, program: RunProgram): boolean {
  return file !== undefined && readOwnSource(file, program) === "foreign";
}

/** Rust names a file by its path in the workspace, which contains the program. */
function locate(file: string, { named, bin }: RunProgram): string {
  if (file.startsWith("file:")) return fileURLToPath(file);
  if (isAbsolute(file)) return file;
  return ancestorsOf(resolve(named?.bin ?? bin))
    .map((folder) => join(folder, file)).find(isFile) ?? file;
}

/** Returns the time of the build that contains a file. It is `Infinity` if the run has read the file itself. */
function builtMsOf(
  path: string,
  { bin, named, staleBuild }: RunProgram,
): number | undefined {
  if (staleBuild) return changedMs(staleBuild.file);
  const isCompiled = COMPILED.test(path) ||
    all("compiler").some(({ files }) => files.test(path));
  if (!isCompiled || named && sourceAt(named.bin)) return Infinity;
  const file = named && isFile(named.bin) ? named.bin : bin;
  return firstLine(file).startsWith("#!") ? undefined : changedMs(file);
}

export function visible(line: string): string {
  return shorten(line, MAX_LINE).replace(INVISIBLE, "\ufffd");
}
