/**
 * Describes a stored run for the list of `gyre serve`: its program, its command
 * and its challenge.
 */
import { basename, resolve } from "node:path";
import { splitWords } from "../../util/shell_words.ts";
import type { StoredLeaks, StoredResults } from "../store/results.ts";

/** The texts that identify a run in the list. */
export interface RunFacts {
  program: string;
  /** The command, such as "sim" or "test, virtual time". */
  kind: string;
  challenge: string;
}

const OWN_NODES = "Gyre's own nodes";
const VIRTUAL_TEST = "test, virtual time";

/** Matches the `=` in `--bin=node.py`. */
const FLAG_SEPARATOR = /(?<=^--\w+)=/;
/** Matches the name of a command. A project may start `gyre sim` as the module `…/sim/cli`. */
const COMMAND = /^(test|sim|leaks|.*\/sim\/cli)$/;
/** Matches an id such as "2" or "3d". */
const CHALLENGE_ID = /^\d[a-z]?$/i;

/** Matches a path that names no folder, such as "." or "../". */
const ONLY_DOTS = /^(\.\.?([\\/]|$))+$/;

/** Reads the facts from a run's `results.json`. */
export function describeRun(results: StoredResults | StoredLeaks): RunFacts {
  const { kind, program, challenge, command } = results;
  // Earlier versions stored only the command line.
  const isOfEarlierVersion = kind === undefined ||
    (kind === "leaks" && program === undefined);
  if (isOfEarlierVersion) {
    const facts = parseCommand(String(command ?? ""));
    return { ...facts, challenge: challenge?.id ?? facts.challenge };
  }
  const isVirtual = results.kind === "test" && results.virtualMs !== undefined;
  return {
    program: program ?? OWN_NODES,
    kind: isVirtual ? VIRTUAL_TEST : kind,
    challenge: challenge?.id ?? "",
  };
}

/**
 * Returns a program's path, or the name of its folder in place of a path such
 * as ".".
 *
 * @param project The directory in which the test was started.
 */
export function nameProgram(program: string, project: string): string {
  if (!ONLY_DOTS.test(program)) return program;
  const folder = resolve(project, program);
  // The root has no name.
  return basename(folder) || folder;
}

/** Recovers the facts from a command line. */
function parseCommand(command: string): RunFacts {
  const words = splitOwnWords(command);
  const nameAt = words.findIndex((word) => COMMAND.test(word));
  if (nameAt === -1) {
    // Without the name of a command, only the first word can be the challenge.
    return {
      program: readProgram(words) ?? "",
      kind: "",
      challenge: readChallenge(words[0]),
    };
  }
  const [typedName = "", afterName] = words.slice(nameAt);
  const name = typedName.endsWith("/sim/cli") ? "sim" : typedName;
  const isVirtual = name === "test" && words.includes("--virtual-time");
  return {
    program: readProgram(words) ?? OWN_NODES,
    kind: isVirtual ? VIRTUAL_TEST : name,
    challenge: readChallenge(afterName),
  };
}

/** Returns a word if it is the id of a challenge, and otherwise "". */
function readChallenge(word = ""): string {
  return CHALLENGE_ID.test(word) ? word : "";
}

/** Returns the words of a command line before `--`. Those after it belong to the node. */
function splitOwnWords(command: string): string[] {
  const words = splitWords(command);
  const end = words.indexOf("--");
  const own = end === -1 ? words : words.slice(0, end);
  return own.flatMap((word) => word.split(FLAG_SEPARATOR));
}

/** Returns the value of the last `--bin`, or else of the last `--node`. */
function readProgram(words: readonly string[]): string | undefined {
  const flag = words.includes("--bin") ? "--bin" : "--node";
  const flagAt = words.lastIndexOf(flag);
  if (flagAt === -1) return undefined;
  return words[flagAt + 1] ?? "";
}
