/** Reads and hides the values of `--env` in a command line. */
import { HIDDEN } from "../../../testing/util/secrets.ts";
import { quoted } from "../../util/shell.ts";
import { replaceWords, splitWords } from "../../util/shell_words.ts";
import type { Variables } from "../../languages/runtime.ts";
import { findSecrets } from "./hider.ts";

/** Captures the flag, if it is part of the word, and a variable's name and value. */
const ASSIGNMENT = /^(--env=)?(\w+)=(.*)$/s;
/** Matches the words of a command from its first `--env` on. */
const FROM_FIRST_VARIABLE = /(?<= )['"]?--env[ =].*/s;

interface Assignment {
  /** The position of the word in the command. */
  index: number;
  /** The part of the word before the value, such as "A=" or "--env=A=". */
  prefix: string;
  env: Variables;
}

/**
 * Returns each variable of `--env` in a command, unless its value is hidden.
 * Gyre's own commands also list the variables of `gyre.json` and of a project's
 * scripts. A name may occur more than once.
 */
export function readVariables(command: string): Variables[] {
  return findAssignments(splitWords(command)).map(({ env }) => env);
}

/** Hides the secret values of `--env` in a command, and changes no other word. */
export function hideVariables(command: string): string {
  const hidden = [...findHiddenWords(splitWords(command))]
    .map(([index, word]) => [index, quoted(word)] as const);
  return replaceWords(command, new Map(hidden));
}

/** Like {@linkcode hideVariables}, but takes a sentence that ends with a command. */
export function hideInSentence(sentence: string): string {
  // An apostrophe in the words before the command would look like a quote.
  return sentence.replace(FROM_FIRST_VARIABLE, hideVariables);
}

/** Like {@linkcode hideVariables}, but takes the arguments of a command. */
export function hideArguments(args: readonly string[]): string[] {
  const hidden = findHiddenWords(args);
  return args.map((word, index) => hidden.get(index) ?? word);
}

/** Returns the replacement of each word that has a secret, by its position. */
function findHiddenWords(words: readonly string[]): Map<number, string> {
  return new Map(
    findAssignments(words)
      .filter(({ env }) => findSecrets({ env }).length > 0)
      .map(({ index, prefix }) => [index, prefix + HIDDEN]),
  );
}

function findAssignments(words: readonly string[]): Assignment[] {
  // The words after "--" belong to the node.
  const own = words.includes("--")
    ? words.slice(0, words.indexOf("--"))
    : words;
  return own.flatMap((word, index) => {
    const [, flag = "", name, value] = ASSIGNMENT.exec(word) ?? [];
    const followsFlag = flag !== "" || words[index - 1] === "--env";
    if (!followsFlag || name === undefined || value === HIDDEN) return [];
    return { index, prefix: `${flag}${name}=`, env: { [name]: value } };
  });
}
