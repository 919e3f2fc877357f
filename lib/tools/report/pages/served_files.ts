/**
 * Hides a run's secrets in the files that `gyre serve` sends. A node may have
 * printed them, and runs of earlier versions have them in their command, in the
 * header of their messages and in their report.
 */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { dirname, extname, sep } from "node:path";
import { gunzipSync } from "node:zlib";
import { stringifyExact, tryParseExact } from "../../../util/exact_json.ts";
import { mapTexts } from "../../../testing/util/html.ts";
import { isObject } from "../../../util/is_object.ts";
import type { Hider } from "../../../testing/util/secrets.ts";
import type { NodeCommand } from "../../languages/runtime.ts";
import { FILES_FOLDER } from "../../process/node_files.ts";
import { withoutValues } from "../secrets/env_file.ts";
import { createHider, type VariableSet } from "../secrets/hider.ts";
import { hideInJson, hideInJsonLines } from "../secrets/json.ts";
import {
  hideInResults,
  readStoredVariables,
} from "../secrets/stored_results.ts";
import { compressRecording, hideInRecording } from "./recording.ts";

/** Matches the compressed data of a report's player. */
const RECORDING = /(?<= id="recording">)[^<]+/;

/**
 * Returns a hider for the secrets of the run to which a path belongs, or
 * `undefined` if there are none. Users may move a run, so each directory up to
 * the store may be one.
 *
 * @param store The real path of the store.
 * @param path A real path in the store.
 */
export function findHider(store: string, path: string): Hider | undefined {
  const variables: VariableSet[] = [];
  for (let at = path; at.startsWith(store + sep); at = dirname(at)) {
    variables.push(...readStoredVariables(at));
  }
  return createHider(...variables);
}

/** Returns a file's contents without secrets. The file itself doesn't change. */
export function readHidden(path: string, hider: Hider | undefined): Buffer {
  const bytes = readFileSync(path);
  const isNodesFile = path.split(sep).includes(FILES_FOLDER);
  const format = isNodesFile ? undefined : extname(path);
  if (format === ".jsonl") return hideInLines(bytes, hider);
  if (!hider) return bytes;
  return mapBytes(bytes, (text) => {
    if (format === ".html") return hideInPage(text, hider);
    if (format === ".json") return hideInResults(text, hider);
    return hideInJson(text, hider, "node");
  });
}

/** Works on lines, because a whole history may exceed the maximum length of a string. */
function hideInLines(bytes: Buffer, hider: Hider | undefined): Buffer {
  const headerEnd = findLineEnd(bytes, 0);
  const header = hideInHeader(bytes.toString("utf8", 0, headerEnd));
  if (!hider) {
    return Buffer.concat([Buffer.from(header), bytes.subarray(headerEnd)]);
  }
  const lines = [header];
  for (let end = headerEnd; end < bytes.length;) {
    const start = end + 1;
    end = findLineEnd(bytes, start);
    lines.push(bytes.toString("utf8", start, end));
  }
  return Buffer.concat(
    hideInJsonLines(lines, hider)
      .map((line, i) => Buffer.from(i === 0 ? line : `\n${line}`)),
  );
}

function findLineEnd(bytes: Buffer, start: number): number {
  const end = bytes.indexOf("\n", start);
  return end === -1 ? bytes.length : end;
}

function hideInHeader(line: string): string {
  const header = tryParseExact(line);
  if (!isObject(header) || !hasVariables(header["program"])) return line;
  const program = withoutValues(header["program"]);
  return stringifyExact({ ...header, program });
}

function hasVariables(program: unknown): program is NodeCommand {
  return isObject(program) && isObject(program["env"]);
}

function hideInPage(html: string, hider: Hider): string {
  // The added bracket makes text before the first tag count, too.
  return mapTexts(`>${html}`, (texts) => hider.hideAcross(texts)).slice(1)
    .replace(RECORDING, (data) => {
      const json = gunzipSync(Buffer.from(data, "base64")).toString();
      return compressRecording(hideInStoredRecording(json, hider));
    });
}

/** The players of early versions have other formats, which keep their messages in strings. */
function hideInStoredRecording(json: string, hider: Hider): object {
  const recording = JSON.parse(json);
  if (recording.messages && recording.logs) {
    return hideInRecording(recording, hider);
  }
  const hidden = JSON.parse(
    json,
    (_, value) => typeof value === "string" ? hideInJson(value, hider) : value,
  );
  return { ...hidden, faults: recording.faults };
}

/** Transforms bytes as text. Bytes that are no valid UTF-8 survive unless the text changes. */
function mapBytes(bytes: Buffer, transform: (text: string) => string): Buffer {
  const text = bytes.toString();
  const transformed = transform(text);
  return transformed === text ? bytes : Buffer.from(transformed);
}
