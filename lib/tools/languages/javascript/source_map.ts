/** Maps the code that V8 has run to the lines of the user's files. */
import { Buffer } from "node:buffer";
import { statSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { orElse } from "../../../util/or_else.ts";
import { isFile, textOf } from "../shared/folders.ts";
import { JAVASCRIPT_NEWLINE } from "../shared/line_breaks.ts";
import { isOwnFile } from "../shared/own_files.ts";
// The specifier is complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore no-import-prefix
import { decode } from "npm:@jridgewell/sourcemap-codec@1.6.0";

/**
 * A source file may be this much newer than its output, in ms, and still count
 * as current. Copying a project gives its files slightly different times.
 */
const COPY_MS = 1000;
const BYTE_ORDER_MARK = /^\uFEFF/;
/** The comment that Node.js appends to a script whose types it has removed. */
const SOURCE_URL = /\/\/# sourceURL=.*\s*$/;

/** A column of the running code, from 0, and its line in the source, from 1. Generated code has no file. */
export type Origin =
  | readonly [column: number]
  | readonly [column: number, file: string, line: number];

/** The fields of a source map that matter here. */
interface SourceMap {
  sources: string[];
  sourceRoot?: string;
  mappings: string;
}

/** A script that V8 has run. */
export interface Script {
  file: string;
  /** The running code, after the removal of types. */
  code: string;
  /** The URL of the script's source map, or "" if it has none. */
  mapUrl: string;
  /** The origins of each line, if Deno has mapped them. */
  origins?: Origin[][];
}

/** Returns the origins of each line of the running code. Libraries and outdated files have none. */
export function mapOrigins(script: Script): Origin[][] {
  try {
    const findOrigins = script.mapUrl ? decodeSourceMap : mapWithoutSourceMap;
    const lines = script.origins ?? findOrigins(script);
    const current = findCurrentSources(lines.flat(), script.file);
    const keepIfCurrent = (origin: Origin): Origin => {
      const [column, file] = origin;
      return file !== undefined && current.has(file) ? origin : [column];
    };
    return lines.map((origins) => origins.map(keepIfCurrent));
  } catch {
    return []; // the source map is missing or damaged
  }
}

/** Returns the user's files among some origins that haven't changed since `output` was built. */
function findCurrentSources(
  origins: readonly Origin[],
  output: string,
): Set<string> {
  const latestMs = statSync(output).mtimeMs + COPY_MS;
  const isCurrent = (file: string) =>
    isOwn(file) && statSync(file).mtimeMs <= latestMs;
  const files = new Set(origins.flatMap(([, file]) => file ?? []));
  return new Set([...files].filter(isCurrent));
}

function isOwn(file: string): boolean {
  return isFile(file) && isOwnFile(file);
}

/**
 * Maps each word to its own line, for a script without a source map. Node.js
 * replaces types with spaces, so no word moves. If any word has moved, there
 * are no origins.
 */
function mapWithoutSourceMap({ file, code }: Script): Origin[][] {
  const source = textOf(file).split(JAVASCRIPT_NEWLINE);
  const ownCode = code.replace(BYTE_ORDER_MARK, "").replace(SOURCE_URL, "");
  const wordsByLine = ownCode.split(JAVASCRIPT_NEWLINE)
    .map((text) => [...text.matchAll(/\w+/g)]);
  const isSame = wordsByLine.every((words, i) =>
    words.every((word) => source[i]?.startsWith(word[0], word.index))
  );
  if (!isSame) return [];
  return wordsByLine.map((words, i) =>
    words.map(({ index }) => [index, file, i + 1])
  );
}

/** Returns the user's files that the source map of a file names. */
export function mappedFiles(file: string): string[] {
  const [, mapUrl] = /^\/\/# sourceMappingURL=(.+)/m.exec(textOf(file)) ?? [];
  // The source map may be missing or damaged.
  const files = mapUrl ? orElse(() => readMap(file, mapUrl).files, []) : [];
  return files.filter(isOwn);
}

/** Reads the source map of a file, and resolves the paths of its sources. */
function readMap(
  file: string,
  mapUrl: string,
): { files: string[]; mappings: string } {
  const isInline = mapUrl.startsWith("data:");
  // The sources are relative to the file that contains the map.
  const fileUrl = pathToFileURL(file);
  const base = isInline ? fileUrl : new URL(mapUrl, fileUrl);
  const json = isInline ? decodeDataUrl(mapUrl) : textOf(fileURLToPath(base));
  const { sources, sourceRoot, mappings }: SourceMap = JSON.parse(json);
  const prefix = sourceRoot ? withFinalSlash(sourceRoot) : "";
  const files = sources.map((name) =>
    fileURLToPath(new URL(prefix + name, base))
  );
  return { files, mappings };
}

/** Returns the text in a URL such as "data:application/json;base64,e30=". */
function decodeDataUrl(url: string): string {
  const [, base64 = ""] = url.split(",");
  return Buffer.from(base64, "base64").toString();
}

function withFinalSlash(folder: string): string {
  return folder.endsWith("/") ? folder : `${folder}/`;
}

function decodeSourceMap({ file, mapUrl }: Script): Origin[][] {
  const { files, mappings } = readMap(file, mapUrl);
  return decode(mappings).map((segments) =>
    segments.map((segment): Origin => {
      if (segment.length === 1) return segment;
      const [column, sourceIndex, lineIndex] = segment;
      const source = files[sourceIndex];
      return source === undefined ? [column] : [column, source, lineIndex + 1];
    })
  );
}
