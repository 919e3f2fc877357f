/** Reads and writes `gyre.json`, which has the program for each challenge. */
import { existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import {
  describeCharacter,
  escapeInvisible,
  oddCharacters,
} from "../../tools/util/characters.ts";
import { UsageError } from "../../util/command_line.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { orElse } from "../../util/or_else.ts";
import { readUserText } from "../shared/user_text.ts";
import { type Entry, Mistake, readEntries } from "./entry.ts";
import { makePortable, resolvePaths } from "./paths.ts";
import { repairJson } from "./repair.ts";
import { checkRepeats } from "./repeated_keys.ts";
import { updateFile } from "./update_file.ts";

const MAX_BYTES = 1_000_000;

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
  const entries = new Map<string, Entry>();
  for (const [id, written] of parse(path, readText(path))) {
    const entry = resolvePaths(written, dirname(path));
    const place = `${path}: challenges.${id}.bin`;
    checkInvisibleCharacters(place, written.bin, entry.bin);
    entries.set(id, entry);
  }
  return { path, entries };
}

/**
 * Refuses the path of a missing program if it has an invisible character. The usual
 * error, "node.py does not exist", would puzzle the user.
 *
 * @param bin The path as it is written in the file.
 * @param program The same path, from the working directory.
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

/** Returns the file's new text, with the same line endings as before. */
function renderWithEntries(
  path: string,
  added: ReadonlyMap<string, Entry>,
): string {
  const before = readText(path);
  const entries = parse(path, before);
  for (const [id, entry] of added) {
    entries.set(id, makePortable(entry, dirname(path)));
  }
  const text = render(entries);
  return before?.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
}

/** Returns the JSON of a file, with its entries in the order of the challenges. */
function render(entries: ReadonlyMap<string, Entry>): string {
  // An object would put the keys "1", "2" and "4" before "3a".
  const members = [...CHALLENGES.keys()].filter((id) => entries.has(id))
    .map((id) => `"${id}": ${JSON.stringify(entries.get(id), null, 2)}`);
  const indented = members.join(",\n").replaceAll(/^/gm, "    ");
  return `{\n  "challenges": {\n${indented}\n  }\n}\n`;
}

/** Returns the text without its byte order mark, or `undefined` if there is no file. */
function readText(path: string): string | undefined {
  if (!orElse(() => existsSync(path), false)) return undefined;
  try {
    if (statSync(path).size > MAX_BYTES) throw new Error("it is over 1 MB");
    return readUserText(path);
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
