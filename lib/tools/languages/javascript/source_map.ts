/** Maps the code that V8 has run to the lines of the user's files. */
import { Buffer } from "node:buffer";
import { statSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isFile, textOf } from "../shared/folders.ts";
import { isOwnFile } from "../shared/own_files.ts";
import { orElse } from "../../../util/or_else.ts";

const BASE_64 =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
/** Copying a project gives its files different times, up to this many ms. */
const COPY_MS = 1000;

/** A column of the running code, from 0, and its line in the source, from 1. Generated code has no file. */
export type Origin = readonly [column: number, file?: string, line?: number];

export interface Script {
  file: string;
  /** The running code, after the removal of types. */
  code: string;
  mapUrl: string;
  /** The origins of each line, if Deno has mapped them. */
  origins?: Origin[][];
}

/** Returns the origins of each line of the running code. Libraries and outdated files have none. */
export function originsOf(script: Script): Origin[][] {
  try {
    const lines = script.origins ??
      (script.mapUrl ? fromMap(script) : unmoved(script));
    const latestMs = statSync(script.file).mtimeMs + COPY_MS;
    const files = [...new Set(lines.flat().map(([, file]) => file))]
      .filter((file) =>
        file && isOwn(file) && statSync(file).mtimeMs <= latestMs
      );
    return lines.map((origins) =>
      origins.map((one) => files.includes(one[1]) ? one : [one[0]])
    );
  } catch {
    return []; // the source map is missing or damaged
  }
}

function isOwn(file: string): boolean {
  return isFile(file) && isOwnFile(file);
}

/** Node.js replaces types with spaces. A loader that moves any word needs a source map. */
function unmoved({ file, code }: Script): Origin[][] {
  const source = textOf(file).split("\n");
  const lines = code.replace(/^\uFEFF|\/\/# sourceURL=.*\s*$/g, "").split("\n")
    .map((text) => [...text.matchAll(/\w+/g)]);
  const isSame = lines.every((words, i) =>
    words.every((word) => source[i]?.startsWith(word[0], word.index))
  );
  return isSame
    ? lines.map((words, i) => words.map(({ index }) => [index, file, i + 1]))
    : [];
}

/** Returns the user's files that the source map of a file names. */
export function mappedFiles(file: string): string[] {
  const [, mapUrl] = /^\/\/# sourceMappingURL=(.+)/m.exec(textOf(file)) ?? [];
  // The source map may be missing or damaged.
  const files = mapUrl ? orElse(() => readMap(file, mapUrl).files, []) : [];
  return files.filter(isOwn);
}

function readMap(
  file: string,
  mapUrl: string,
): { files: string[]; mappings: string } {
  const isInline = mapUrl.startsWith("data:");
  const base = new URL(isInline ? "" : mapUrl, pathToFileURL(file));
  const map: { sources: string[]; sourceRoot?: string; mappings: string } = JSON
    .parse(
      isInline
        ? Buffer.from(mapUrl.split(",")[1]!, "base64").toString()
        : textOf(fileURLToPath(base)),
    );
  const files = map.sources.map((name) =>
    fileURLToPath(
      new URL(map.sourceRoot ? `${map.sourceRoot}/${name}` : name, base),
    )
  );
  return { files, mappings: map.mappings };
}

function fromMap({ file, mapUrl }: Script): Origin[][] {
  const { files, mappings } = readMap(file, mapUrl);
  let [source, line] = [0, 1];
  return mappings.split(";").map((segments) => {
    let column = 0;
    return segments.split(",").filter(Boolean).map(numbersIn).map((steps) => {
      column += steps[0]!;
      return steps.length === 1
        ? [column]
        : [column, files[source += steps[1]!]!, line += steps[2]!];
    });
  });
}

/** Decodes Base64 VLQ. The digits up to "f" end a number, and the lowest bit is its sign. */
function numbersIn(segment: string): number[] {
  return segment.match(/.*?[A-Za-f]/g)!.map((digits) => {
    const bits = [...digits].reduceRight(
      (sum, digit) => 32 * sum + BASE_64.indexOf(digit) % 32,
      0,
    );
    return bits % 2 ? -(bits >> 1) : bits >> 1;
  });
}
