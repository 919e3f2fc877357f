/** One challenge in `gyre.json`: its contents, and the errors in them. */
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { type Flag, UsageError } from "../../../util/command_line.ts";
import { isObject } from "../../../util/is_object.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { didYouMean } from "../../../util/suggest.ts";
import { TEST } from "../test_options/flags.ts";
import { parseConcurrency } from "../test_options/cluster.ts";

/** The way to test one challenge. Only `bin` is required in the file. */
export interface Entry {
  bin: string;
  /** The values of flags of `gyre test`, by their names without dashes. */
  options?: Record<string, string | number | boolean>;
  env?: Record<string, string>;
  args?: string[];
}

const KEYS: readonly string[] = ["bin", "options", "env", "args"];
const FLAGS: Readonly<Record<string, Flag>> = TEST.flags;

/**
 * The flags that an entry may have. They say what is tested. The "neutral" flags, such
 * as `--seed` and `--virtual-time`, concern only one run or one machine. The exception
 * is `--strict`, which decides what passes.
 */
export const SAVED_FLAGS: readonly string[] = Object.entries(FLAGS)
  .filter(([name, { traits = [] }]) =>
    name === "strict" || !traits.includes("neutral")
  )
  .map(([name]) => name)
  // The challenge decides the workload, and the other two may name files.
  .filter((name) => !["workload", "node", "nodes-file"].includes(name));

/** An error quotes this many characters of a wrong value. */
const MAX_QUOTED = 60;

/** A wrong key or value. The message starts with the key's path. */
export class Mistake extends Error {
  constructor(keys: readonly string[], problem: string) {
    const place = keys.length > 0 ? keys.join(".") : "the file";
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
  const keys = ["challenges"];
  const example = '{"1": {"bin": "echo"}}';
  const challenges = expectObject(keys, top["challenges"] ?? {}, example);
  checkKeys(keys, challenges, ids);
  const entries = new Map<string, Entry>();
  for (const [id, entry] of Object.entries(challenges)) {
    entries.set(id, readEntry([...keys, id], entry));
  }
  return entries;
}

/**
 * Checks the entry of one challenge, and returns it.
 *
 * @param keys The path of the value in the file, for errors.
 */
function readEntry(keys: readonly string[], value: unknown): Entry {
  const example = typeof value === "string" ? value : "cmd/echo";
  const entry = expectObject(
    keys,
    value,
    `{"bin": ${JSON.stringify(example)}}`,
  );
  const misplaced = SAVED_FLAGS.find((name) => name in entry);
  if (misplaced !== undefined) {
    throw new Mistake([...keys, misplaced], 'must be inside "options"');
  }
  checkKeys(keys, entry, KEYS);
  const { bin, options = {}, env = {}, args = [] } = entry;
  if (!isText(bin) || bin === "") {
    throw wrongType([...keys, "bin"], 'a path, such as "cmd/echo"', bin);
  }
  if (!Array.isArray(args) || !args.every(isText)) {
    const expected = 'a list of strings, such as ["--mode", "2"]';
    throw wrongType([...keys, "args"], expected, args);
  }
  checkOptions([...keys, "options"], options);
  checkVariables([...keys, "env"], env);
  // The entry keeps the order of its keys, so that saving another challenge doesn't change its text.
  return { ...entry, bin };
}

function checkOptions(keys: readonly string[], value: unknown): void {
  const options = expectObject(keys, value, '{"topology": "tree4"}');
  const other = Object.keys(options).find((name) =>
    Object.hasOwn(FLAGS, name) && !SAVED_FLAGS.includes(name)
  );
  if (other !== undefined) {
    throw new Mistake(
      [...keys, other],
      KEYS.includes(other)
        ? 'must be beside "options"'
        : `can't be saved: pass --${other} on the command line`,
    );
  }
  checkKeys(keys, options, SAVED_FLAGS);
  for (const [name, option] of Object.entries(options)) {
    const flag = FLAGS[name];
    if (flag) checkOption([...keys, name], flag, option);
  }
}

function checkOption(
  keys: readonly string[],
  flag: Flag,
  value: unknown,
): void {
  const isSwitch = flag.value === undefined;
  if (isSwitch) {
    if (typeof value === "boolean") return;
    throw wrongType(keys, "true or false", value);
  }
  if (typeof value !== "string" && typeof value !== "number") {
    throw wrongType(keys, "a string or a number", value);
  }
  try {
    flag.parse?.(String(value), "the value");
    // This flag has no parser, because its meaning depends on the number of nodes.
    if (flag === TEST.flags.concurrency) {
      parseConcurrency(String(value), 1, "the value");
    }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new Mistake(keys, `is wrong: ${error.message}`);
  }
}

function checkVariables(keys: readonly string[], value: unknown): void {
  const env = expectObject(keys, value, '{"MODE": "tree"}');
  for (const [name, text] of Object.entries(env)) {
    if (!/^[a-z_]\w*$/i.test(name)) {
      throw new Mistake([...keys, name], "is not the name of a variable");
    }
    if (!isText(text)) throw wrongType([...keys, name], "a string", text);
  }
}

/** A program's arguments and variables can't contain the null character. */
function isText(value: unknown): value is string {
  return typeof value === "string" && !value.includes("\0");
}

function expectObject(
  keys: readonly string[],
  value: unknown,
  example: string,
): Record<string, unknown> {
  if (isObject(value)) return value;
  throw wrongType(keys, `an object, such as ${example}`, value);
}

function checkKeys(
  keys: readonly string[],
  object: object,
  known: readonly string[],
): void {
  const wrong = Object.keys(object).find((key) => !known.includes(key));
  if (wrong === undefined) return;
  const names = known.map((key) => `"${key}"`);
  const advice = didYouMean(wrong, names) ||
    `: the known keys are ${joinWithAnd(names)}`;
  throw new Mistake([...keys, wrong], `is unknown${advice}`);
}

function wrongType(
  keys: readonly string[],
  expected: string,
  value: unknown,
): Mistake {
  const found = value === undefined
    ? "but is missing"
    : `not ${JSON.stringify(value).slice(0, MAX_QUOTED)}`;
  return new Mistake(keys, `must be ${expected}, ${found}`);
}
