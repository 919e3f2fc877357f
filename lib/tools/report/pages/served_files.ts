/**
 * Hides a run's secrets in the files that `gyre serve` sends. A node may have
 * printed them, and runs of earlier versions have them in their command and in
 * the header of their messages.
 */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { dirname, extname, join, sep } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  JSON_STRING,
  stringifyExact,
  tryParseExact,
} from "../../../util/exact_json.ts";
import { mapText } from "../../../util/html.ts";
import { isObject } from "../../../util/is_object.ts";
import { orElse } from "../../../util/or_else.ts";
import type { NodeCommand, Variables } from "../../languages/runtime.ts";
import { textOf } from "../../languages/shared/folders.ts";
import { readVariables } from "../secrets/command_variables.ts";
import { readEnvFile, withoutValues } from "../secrets/env_file.ts";
import { createHider, type Hide, hideInJson } from "../secrets/hider.ts";
import { compressRecording } from "./recording.ts";

/** Captures the command in a `results.json`, even if the rest of the file is damaged. */
const COMMAND = new RegExp(`"command": *(${JSON_STRING.source})`);
/** Matches the compressed data of a report's player. */
const RECORDING = /(?<= id="recording">)[^<]+/;

/**
 * Returns a function that hides the secrets of the run to which a path belongs,
 * or `undefined` if there are none. Users may move a run, so each directory up
 * to the store may be one.
 *
 * @param store The real path of the store.
 * @param path A real path in the store.
 */
export function findHider(store: string, path: string): Hide | undefined {
  const variables: Variables[] = [];
  for (let at = path; at.startsWith(store + sep); at = dirname(at)) {
    variables.push(readEnvFile(at) ?? {}, ...readVariables(readCommand(at)));
  }
  return createHider(...variables.map((env) => ({ env })));
}

function readCommand(directory: string): string {
  const results = textOf(join(directory, "results.json"));
  const [, command = ""] = COMMAND.exec(results) ?? [];
  return orElse(() => JSON.parse(command), "");
}

/** Returns a file's contents without secrets. The file itself doesn't change. */
export function readHidden(path: string, hide: Hide | undefined): Buffer {
  const bytes = readFileSync(path);
  const extension = extname(path);
  if (extension === ".jsonl") return hideInLines(bytes, hide);
  if (!hide) return bytes;
  const hideIn = extension === ".html" ? hideInPage : hideInText;
  return mapBytes(bytes, (text) => hideIn(text, hide));
}

/** Works line by line, because a whole history may exceed the maximum length of a string. */
function hideInLines(bytes: Buffer, hide: Hide | undefined): Buffer {
  const parts: Buffer[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf("\n", start) + 1 || bytes.length;
    let line = bytes.subarray(start, end);
    if (start === 0) line = mapBytes(line, hideInHeader);
    parts.push(hide ? mapBytes(line, (text) => hideInText(text, hide)) : line);
    start = end;
  }
  return Buffer.concat(parts);
}

function hideInHeader(line: string): string {
  const header = tryParseExact(line);
  if (!isObject(header) || !hasVariables(header["program"])) return line;
  const program = withoutValues(header["program"]);
  return `${stringifyExact({ ...header, program })}\n`;
}

function hasVariables(program: unknown): program is NodeCommand {
  return isObject(program) && isObject(program["env"]);
}

/** Hides the secrets in any text. JSON stays valid. */
function hideInText(text: string, hide: Hide): string {
  const isJson = tryParseExact(text) !== undefined;
  return isJson ? hideInJson(text, hide) : hide(text);
}

function hideInPage(html: string, hide: Hide): string {
  // The added bracket makes text before the first tag count, too.
  return mapText(`>${html}`, hide).slice(1)
    .replace(RECORDING, (data) => hideInRecording(data, hide));
}

/** Hides the secrets in the strings of a player's data. The player needs its keys, numbers and faults. */
function hideInRecording(data: string, hide: Hide): string {
  const json = gunzipSync(Buffer.from(data, "base64")).toString();
  const hidden = JSON.parse(
    json,
    (_, value) => typeof value === "string" ? hideInText(value, hide) : value,
  );
  return compressRecording({ ...hidden, faults: JSON.parse(json).faults });
}

/** Transforms bytes as text. Bytes that are no valid UTF-8 survive unless the text changes. */
function mapBytes(bytes: Buffer, transform: (text: string) => string): Buffer {
  const text = bytes.toString();
  const transformed = transform(text);
  return transformed === text ? bytes : Buffer.from(transformed);
}
