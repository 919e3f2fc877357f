/** One challenge in `gyre.json`: its contents, and the errors in them. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { type Flag, UsageError } from "../../util/command_line.ts";
import { isObject } from "../../util/is_object.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { didYouMean } from "../../util/suggest.ts";
import { SAVED_FLAGS, TEST } from "../test_options/flags.ts";
import { parseConcurrency } from "../test_options/cluster.ts";

/** The way to test one challenge. Only `bin` is required in the file. */
export interface Entry {
  bin: string;
  /** The values of flags of `gyre test`, by their names without dashes. */
  options?: Record<string, string | number | boolean>;
  env?: Record<string, string>;
  args?: string[];
}

/** The keys that lead to a value in the file, such as `["challenges", "3a", "bin"]`. */
type KeyPath = readonly string[];

const ENTRY_KEYS: readonly string[] = ["bin", "options", "env", "args"];
const FLAGS: Readonly<Record<string, Flag>> = TEST.flags;

/** An error quotes this many characters of a wrong value. */
const MAX_QUOTED = 60;

/** A wrong key or value. The message starts with the key's path. */
export class Mistake extends Error {
  constructor(path: KeyPath, problem: string) {
    const place = path.length > 0 ? path.join(".") : "the file";
    super(`${place} ${problem}`);
  }
}

/**
 * Returns the entries of a parsed file, by challenge.
 *
 * @throws {Mistake} A key is unknown, or a value is wrong.
 */
export function readEntries(contents: unknown): Map<string, Entry> {
  const ids = [...CHALLENGES.keys()];
  const top = expectObject(
    [],
    contents,
    '{"challenges": {"1": {"bin": "echo"}}}',
  );
  const misplaced = ids.find((id) => id in top);
  if (misplaced !== undefined) {
    throw new Mistake([misplaced], 'must be inside "challenges"');
  }
  checkKeys([], top, ["challenges"]);
  const path = ["challenges"];
  const example = '{"1": {"bin": "echo"}}';
  const challenges = expectObject(path, top["challenges"] ?? {}, example);
  checkKeys(path, challenges, ids);
  const entries = new Map<string, Entry>();
  for (const [id, entry] of Object.entries(challenges)) {
    entries.set(id, readEntry([...path, id], entry));
  }
  return entries;
}

/**
 * Checks the entry of one challenge, and returns it.
 *
 * @param path The keys that lead to the entry, for errors.
 */
function readEntry(path: KeyPath, value: unknown): Entry {
  // A string in place of an entry is probably the user's program.
  const exampleBin = typeof value === "string" ? value : "cmd/echo";
  const example = `{"bin": ${JSON.stringify(exampleBin)}}`;
  const entry = expectObject(path, value, example);
  const misplaced = SAVED_FLAGS.find((name) => name in entry);
  if (misplaced !== undefined) {
    throw new Mistake([...path, misplaced], 'must be inside "options"');
  }
  checkKeys(path, entry, ENTRY_KEYS);
  const { bin, options = {}, env = {}, args = [] } = entry;
  if (!isText(bin) || bin === "") {
    throw wrongType([...path, "bin"], 'a path, such as "cmd/echo"', bin);
  }
  if (!Array.isArray(args) || !args.every(isText)) {
    const expected = 'a list of strings, such as ["--mode", "2"]';
    throw wrongType([...path, "args"], expected, args);
  }
  checkOptions([...path, "options"], options);
  checkVariables([...path, "env"], env);
  // The entry keeps the order of its keys, so that saving another challenge doesn't change its text.
  return { ...entry, bin };
}

function checkOptions(path: KeyPath, value: unknown): void {
  const options = expectObject(path, value, '{"topology": "tree4"}');
  const refusedFlag = Object.keys(options).find((name) =>
    Object.hasOwn(FLAGS, name) && !SAVED_FLAGS.includes(name)
  );
  if (refusedFlag !== undefined) {
    const problem = ENTRY_KEYS.includes(refusedFlag)
      ? 'must be beside "options"'
      : `can't be saved: pass --${refusedFlag} on the command line`;
    throw new Mistake([...path, refusedFlag], problem);
  }
  checkKeys(path, options, SAVED_FLAGS);
  for (const [name, option] of Object.entries(options)) {
    const flag = FLAGS[name];
    if (flag) checkOption([...path, name], flag, option);
  }
}

function checkOption(
  path: KeyPath,
  flag: Flag,
  value: unknown,
): void {
  const isSwitch = flag.value === undefined;
  if (isSwitch) {
    if (typeof value === "boolean") return;
    throw wrongType(path, "true or false", value);
  }
  if (typeof value !== "string" && typeof value !== "number") {
    throw wrongType(path, "a string or a number", value);
  }
  try {
    flag.parse?.(String(value), "the value");
    // This flag has no parser, because its meaning depends on the number of nodes.
    if (flag === TEST.flags.concurrency) {
      const anyNodeCount = 1;
      parseConcurrency(String(value), anyNodeCount, "the value");
    }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new Mistake(path, `is wrong: ${error.message}`);
  }
}

function checkVariables(path: KeyPath, value: unknown): void {
  const env = expectObject(path, value, '{"MODE": "tree"}');
  for (const [name, text] of Object.entries(env)) {
    if (!/^[a-z_]\w*$/i.test(name)) {
      throw new Mistake([...path, name], "is not the name of a variable");
    }
    if (!isText(text)) throw wrongType([...path, name], "a string", text);
  }
}

/** A program's arguments and variables can't contain the null character. */
function isText(value: unknown): value is string {
  return typeof value === "string" && !value.includes("\0");
}

function expectObject(
  path: KeyPath,
  value: unknown,
  example: string,
): Record<string, unknown> {
  if (isObject(value)) return value;
  throw wrongType(path, `an object, such as ${example}`, value);
}

function checkKeys(
  path: KeyPath,
  object: object,
  known: readonly string[],
): void {
  const wrong = Object.keys(object).find((key) => !known.includes(key));
  if (wrong === undefined) return;
  const names = known.map((key) => `"${key}"`);
  const advice = didYouMean(wrong, names) ||
    `: the known keys are ${joinWithAnd(names)}`;
  throw new Mistake([...path, wrong], `is unknown${advice}`);
}

function wrongType(
  path: KeyPath,
  expected: string,
  value: unknown,
): Mistake {
  const found = value === undefined
    ? "but is missing"
    : `not ${JSON.stringify(value).slice(0, MAX_QUOTED)}`;
  return new Mistake(path, `must be ${expected}, ${found}`);
}
