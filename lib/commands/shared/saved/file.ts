/** Reads and writes `gyre.json`, which has the program for each challenge. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { hasAny, isInside } from "../../../tools/languages/shared/folders.ts";
import {
  describeCharacter,
  escapeInvisible,
  oddCharacters,
} from "../../../util/characters.ts";
import { UsageError } from "../../../util/command_line.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { JSON_STRING } from "../../../util/exact_json.ts";
import { orElse } from "../../../util/or_else.ts";
import { decodeText } from "../copied/decode.ts";
import { type Entry, Mistake, readEntries } from "./entry.ts";
import { repairJson } from "./repair.ts";
import { updateFile } from "./update_file.ts";

const MAX_BYTES = 1_000_000;

/** Stands for the file's folder in arguments and variables. Nodes start elsewhere, so a relative path won't do. */
const ROOT = "${root}";

/** Matches a brace or a string. It captures the string, and the colon that makes the string a key. */
const STRING_OR_BRACE = new RegExp(
  String.raw`(${JSON_STRING.source})(\s*:)?|[{}]`,
  "g",
);

/** The contents of `gyre.json`. */
export interface SavedFile {
  /** The path, as the user would type it. The file need not exist. */
  path: string;
  /** The entries by challenge. Their paths are ready for the command line. */
  entries: ReadonlyMap<string, Entry>;
}

/**
 * Reads the saved challenges, and resolves their paths from the file's folder.
 *
 * @throws {UsageError} The file has a mistake.
 */
export function readSaved(path: string): SavedFile {
  const folder = dirname(path);
  const entries = [...parse(path, readText(path))].map(([id, entry]) => {
    const { bin, ...rest } = relocate(entry, ROOT, resolve(folder));
    const program = programPath(folder, bin);
    checkInvisibleCharacters(
      `${path}: challenges.${id}.bin`,
      entry.bin,
      program,
    );
    return [id, { bin: program, ...rest }] as const;
  });
  return { path, entries: new Map(entries) };
}

/**
 * Refuses the path of a missing program if it has an invisible character. The usual
 * error, "node.py does not exist", would puzzle the user.
 */
function checkInvisibleCharacters(
  place: string,
  bin: string,
  program: string,
): void {
  const invisible = oddCharacters(bin).find(({ kind }) => kind !== "quote");
  if (!invisible || orElse(() => existsSync(program), false)) return;
  const name = describeCharacter(invisible.character);
  throw new UsageError(
    `${place} has ${name}, and no such program exists. Retype the path`,
  );
}

/** Returns an entry's `bin` as the user would type it in the working directory. */
function programPath(folder: string, bin: string): string {
  if (isAbsolute(bin)) return bin;
  // The file may come from Windows.
  const name = hasAny(folder, [bin]) ? bin : bin.replaceAll("\\", "/");
  const path = join(folder, name);
  if (!path.startsWith("..")) return path;
  // A path through a parent folder may lead back here, as ../solutions/echo does.
  return relative(".", path) || ".";
}

/**
 * Adds or replaces some entries, and keeps the others as they are.
 *
 * @throws {UsageError} The file has a mistake, or can't be written.
 */
export function writeSaved(
  path: string,
  added: ReadonlyMap<string, Entry>,
): void {
  updateFile(path, () => renderWithEntries(path, added));
}

/** Returns the file's new text. The entries are in the order of the challenges, and the line endings stay. */
function renderWithEntries(
  path: string,
  added: ReadonlyMap<string, Entry>,
): string {
  const before = readText(path);
  const entries = parse(path, before);
  const folder = resolve(dirname(path));
  // A shell's $PWD may reach the same folder through a link.
  const typed = resolve(process.env["PWD"] ?? "", dirname(path));
  const isAlias = orElse(() => realpathSync(typed), "") === folder;
  for (const [id, entry] of added) {
    const named = isAlias ? relocate(entry, typed, folder) : entry;
    entries.set(id, makePortable(named, folder));
  }
  // An object would put the keys "1", "2" and "4" before "3a".
  const members = [...CHALLENGES.keys()].filter((id) => entries.has(id))
    .map((id) => `"${id}": ${JSON.stringify(entries.get(id), null, 2)}`);
  const indented = members.join(",\n").replaceAll(/^/gm, "    ");
  const text = `{\n  "challenges": {\n${indented}\n  }\n}\n`;
  return before?.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
}

/** Makes an entry's paths independent of the place of its folder, and of the system. */
function makePortable(entry: Entry, folder: string): Entry {
  return {
    ...relocate(entry, folder, ROOT),
    bin: makeBinPortable(entry.bin, folder),
  };
}

function makeBinPortable(bin: string, folder: string): string {
  const isElsewhere = isAbsolute(bin) && !isInside(folder, bin);
  if (isElsewhere) return bin;
  return relative(folder, bin).replaceAll(sep, "/") || ".";
}

/** Replaces a folder in all paths of an entry. */
function relocate(entry: Entry, from: string, to: string): Entry {
  const change = (text: string) => replaceFolder(text, from, to);
  const { bin, options = {}, env = {}, args = [] } = entry;
  const variables = Object.entries(env)
    .map(([name, value]) => [name, change(value)]);
  // Empty parts are left out, so that the file stays short.
  const changed: Entry = { bin: change(bin) };
  if (Object.keys(options).length > 0) changed.options = options;
  if (variables.length > 0) changed.env = Object.fromEntries(variables);
  if (args.length > 0) changed.args = args.map(change);
  return changed;
}

function replaceFolder(text: string, from: string, to: string): string {
  return text.split(from).reduce((start, rest) => {
    // The name of another folder may start like this one.
    const isOtherFolder = /^[\w.-]/.test(rest);
    return start + (isOtherFolder ? from : to) + rest;
  });
}

/** Returns the text without its byte order mark, or `undefined` if there is no file. */
function readText(path: string): string | undefined {
  if (!orElse(() => existsSync(path), false)) return undefined;
  try {
    if (statSync(path).size > MAX_BYTES) throw new Error("it is over 1 MB");
    return decodeText(readFileSync(path));
  } catch (error) {
    throw new UsageError(`${path} can't be read: ${errorMessage(error)}`);
  }
}

function parse(path: string, text = ""): Map<string, Entry> {
  const json = text.trim() === "" ? "{}" : repairJson(path, text);
  try {
    checkRepeats(json);
    return readEntries(JSON.parse(json));
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    throw new UsageError(`${path}: ${escapeInvisible(error.message)}`);
  }
}

/** Refuses a repeated key. `JSON.parse` keeps only its last value, so the next `--save` would lose the others. */
function checkRepeats(json: string): void {
  /** For each open object: its keys so far, and the last of them. */
  const objects: { keys: Set<string>; lastKey: string }[] = [];
  for (const [token, text, colon] of json.matchAll(STRING_OR_BRACE)) {
    if (token === "{") objects.push({ keys: new Set(), lastKey: "" });
    if (token === "}") objects.pop();
    const object = objects.at(-1);
    const isKey = text !== undefined && colon !== undefined;
    if (!isKey || !object) continue;
    const key: string = JSON.parse(text);
    object.lastKey = key;
    if (object.keys.has(key)) {
      const path = objects.map(({ lastKey }) => lastKey);
      throw new Mistake(path, "appears twice: remove one");
    }
    object.keys.add(key);
  }
}
