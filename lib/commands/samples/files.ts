/** Reads the samples that `--samples` names: a page, or a folder with pairs of files. */
import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import {
  type Sample,
  SAMPLE_TIMEOUT_MS,
} from "../../testing/maelstrom/test_workload.ts";
import { withoutBlankEnd } from "../../tools/runner/samples/pipe.ts";
import { isFile, pathsIn } from "../../tools/languages/shared/folders.ts";
import { UsageError } from "../../util/command_line.ts";
import { groupBy } from "../../util/group_by.ts";
import { orElse } from "../../util/or_else.ts";
import { samplesOnPage } from "./page.ts";

const MAX_MIB = 4;
/** Matches a file of a pair. The two have the same `id`. */
const PAIRED =
  /^(input|expected([-_]output)?)[-_]?(?<id>[^.]*)(\.(jsonl?|txt))?$/i;
const FORM = `A page has this form, with or without code fences:
  Input
  {"src":"c0","dest":"n1","body":{"type":"init", …}}
  Expected Output
  {"src":"n1","dest":"c0","body":{"type":"init_ok", …}}
A folder has pairs of files, such as input-1.jsonl and expected-1.txt.`;

/** @throws {UsageError} There is no sample, or an incomplete one. */
export function readSamples(path: string): Sample[] {
  if (!orElse(() => statSync(path), undefined)) {
    throw new UsageError(`--samples: ${path} does not exist`);
  }
  const samples = isFile(path)
    ? samplesOnPage(linesOf(path), path)
    : pairsIn(path);
  if (samples.length > 0) return samples;
  throw new UsageError(`${path} has no samples. ${FORM}`);
}

/** Returns the files of a folder's samples. */
export function pairedFiles(folder: string): string[] {
  return pathsIn(folder).filter((path) =>
    idOf(path) !== undefined && isFile(path)
  );
}

function idOf(path: string): string | undefined {
  return PAIRED.exec(basename(path))?.groups?.["id"];
}

function pairsIn(folder: string): Sample[] {
  const samples = [...groupBy(pairedFiles(folder), idOf).values()].map(
    (files) => {
      const input = files.find((path) => /^input/i.test(basename(path)));
      const expected = files.find((path) => /^expected/i.test(basename(path)));
      if (!input || !expected || files.length > 2) {
        throw new UsageError(
          `${
            files.join(", ")
          }: a sample needs two files whose names start with "input" and "expected", such as input-1.jsonl and expected-1.txt`,
        );
      }
      return {
        name: basename(input),
        input: linesOf(input),
        expected: linesOf(expected),
        timeoutMs: SAMPLE_TIMEOUT_MS,
      };
    },
  );
  return samples.sort((a, b) =>
    a.name.localeCompare(b.name, "en", { numeric: true })
  );
}

function linesOf(path: string): string[] {
  if (statSync(path).size > MAX_MIB * 2 ** 20) {
    throw new UsageError(
      `${path} is larger than ${MAX_MIB} MiB, the limit for samples`,
    );
  }
  const bytes = orElse(() => readFileSync(path), undefined);
  if (!bytes) {
    throw new UsageError(`${path} can't be read: check its permissions`);
  }
  // Windows PowerShell writes UTF-16. The decoder drops the byte order mark.
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe
    ? "utf-16le"
    : "utf-8";
  return withoutBlankEnd(
    new TextDecoder(encoding).decode(bytes).split(/\r\n?|\n/),
  );
}
