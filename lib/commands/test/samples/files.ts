/** Reads the samples that `--samples` names: a page, or a folder with pairs of files. */
import { existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import { SAMPLE_TIMEOUT_MS } from "../../../testing/maelstrom/built_in.ts";
import { isFile, pathsIn } from "../../../tools/languages/shared/folders.ts";
import { escapeInvisible } from "../../../tools/util/characters.ts";
import { UsageError } from "../../../util/command_line.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { readUserText } from "../../shared/user_text.ts";
import { BrokenLines } from "./broken_lines.ts";
import {
  isFence,
  type Line,
  linesIn,
  withoutBlankEnd,
  withoutButtons,
} from "./lines.ts";
import { samplesOnPage } from "./page.ts";
import { type CopiedSample, sampleFrom, type SampleSet } from "./sample.ts";

/** The size of the largest file with samples. */
const MAX_MIB = 4;
/** A list of files names at most this many. */
const MAX_NAMED = 10;
/**
 * Matches "input-1.jsonl" and "expected-1.txt". The two files of a sample have the same
 * `id`. There may be two extensions, because Notepad appends ".txt" to any name.
 */
const SAMPLE_FILE =
  /^(input|expected([-_ ]?output)?)[-_ ]*(?<id>([^.]|\.\d)*)(\.(jsonl?|txt))*$/i;
const EXAMPLE_PAIR = "such as input-1.jsonl and expected-1.txt";
const FORMAT_HELP =
  `A page is plain text or Markdown in this form, with or without code fences:
  Input
  {"src":"c0","dest":"n1","body":{"type":"init", …}}
  Expected Output
  {"src":"n1","dest":"c0","body":{"type":"init_ok", …}}
A folder has pairs of files, ${EXAMPLE_PAIR}.`;

/**
 * Reads the samples from a copied page or from a folder.
 *
 * @throws {UsageError} There is no sample, or an incomplete or damaged one.
 */
export function readSamples(path: string): SampleSet {
  if (!existsSync(path)) {
    throw new UsageError(`--samples: ${path} does not exist`);
  }
  const { samples, skipped } = isFile(path)
    ? { samples: samplesOnPage(readLines(path)), skipped: [] }
    : readFolder(path);
  if (samples.length > 0) return { samples, skipped };
  const others = skipped.length > 0 ? `, only ${listFiles(skipped)}` : "";
  throw new UsageError(`${path} has no samples${others}. ${FORMAT_HELP}`);
}

/** Returns the files of a folder's samples. */
export function pairedFiles(folder: string): string[] {
  return pathsIn(folder).filter((path) =>
    sampleIdOf(path) !== undefined && isFile(path)
  );
}

/** Joins the names of some files for a message, as in "a, b and 3 more". */
export function listFiles(names: readonly string[]): string {
  const shown = names.slice(0, MAX_NAMED).map(escapeInvisible);
  const rest = names.length - shown.length;
  return joinWithAnd(rest > 0 ? [...shown, `${rest} more`] : shown);
}

function sampleIdOf(path: string): string | undefined {
  return SAMPLE_FILE.exec(basename(path))?.groups?.["id"];
}

function readFolder(folder: string): SampleSet {
  const paired = new Set(pairedFiles(folder));
  const skipped = pathsIn(folder).filter((path) => !paired.has(path))
    .map((path) => basename(path));
  const brokenLines = new BrokenLines();
  const samples = [...groupBy([...paired], sampleIdOf).values()]
    .map((files) => readPair(files, brokenLines));
  samples.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
  return { samples, skipped };
}

/** Reads a sample from the files that have its id. There must be exactly two. */
function readPair(
  files: readonly string[],
  brokenLines: BrokenLines,
): CopiedSample {
  const input = files.find((path) => /^input/i.test(basename(path)));
  const expected = files.find((path) => /^expected/i.test(basename(path)));
  const names = listFiles(files);
  if (files.length === 1) {
    const missing = input ? "expected output" : "input";
    throw new UsageError(
      `${names} has no ${missing}: a sample needs two files with the same number, ${EXAMPLE_PAIR}`,
    );
  }
  if (!input || !expected || files.length > 2) {
    throw new UsageError(
      `${names} belong to the same sample, which needs one input and one expected output. Remove or rename a file`,
    );
  }
  const title = { name: basename(input), timeoutMs: SAMPLE_TIMEOUT_MS };
  return sampleFrom(title, readBlock(input), readBlock(expected), brokenLines);
}

/** Reads an input or an output. It may have been copied with its code fence. */
function readBlock(path: string): Line[] {
  const lines = withoutBlankEnd(withoutButtons(readLines(path)));
  const isFenced = [lines[0], lines.at(-1)]
    .every((line) => line && isFence(line.text));
  return isFenced ? withoutBlankEnd(lines.slice(1, -1)) : lines;
}

function readLines(path: string): Line[] {
  return linesIn(readText(path), path);
}

function readText(path: string): string {
  if (statSync(path).size > MAX_MIB * 2 ** 20) {
    throw new UsageError(
      `${path} is larger than ${MAX_MIB} MiB, the limit for samples`,
    );
  }
  try {
    return readUserText(path);
  } catch (error) {
    throw new UsageError(`${path} can't be read: ${errorMessage(error)}`);
  }
}
