/**
 * A model of a shell's variables and working directory. It tells with which arguments
 * a script would start a program, without running the script.
 */
import { posix } from "node:path";
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import type { CommandFile } from "./files.ts";
import { folderOf, limited, UNKNOWN } from "./line.ts";

/** Captures the name, the + of `+=`, and the value. */
const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=(.*)/s;
/** Matches the words that may precede a command's program. */
const PREFIX = /^(then|else|do|if|\{|export|local|readonly|env|exec|time)$/;
/** Matches the inside of `${NAME:-default}`, and captures both parts. */
const WITH_DEFAULT = /^(\w+):?[-=]"?([^$"]*)"?$/;
/** Matches the keywords after which another command begins, as in `then if`. */
const BEFORE_COMMAND = /^(then|else|do|if|\{)$/;
const BLOCK_START = /^(if|case|do|[({])$/;
const BLOCK_END = /^(fi|esac|done|\})$/;
const NEXT_BRANCH = /^(;;|else|elif)$/;
/** Once there are more variables than this, new ones are ignored, because each block copies all of them. */
const MAX_VARIABLES = 100;

/** A command that starts a program, with its variables filled in. */
export interface ProgramStart {
  words: string[];
  env: Record<string, string>;
  cwd: string;
}

type Assignment = [name: string, value: string];

/** An open block or subshell. */
interface Block {
  /** The word that has opened the block, such as "if" or "(". */
  opener: string;
  /** The variables at the start of the block. */
  values: ReadonlyMap<string, string>;
  /** The names of the variables that any branch has set. */
  changed: Set<string>;
}

/** Resolves a path. A path that starts with `~` or an unknown value is outside the repository. */
export function pathFrom(cwd: string, path: string): string {
  const isOutside = path.startsWith("~") || path.startsWith(UNKNOWN);
  return posix.resolve(isOutside ? "/" : cwd, limited(path));
}

/** Follows commands without running them. A value that it can't know is {@linkcode UNKNOWN}. */
export class Shell {
  #values: Map<string, string>;
  readonly #exported = new Set<string>();
  readonly #blocks: Block[] = [];

  constructor(file: CommandFile) {
    const known = { PWD: folderOf(file), GOPATH: "~/go", GOBIN: "~/go/bin" };
    this.#values = new Map(Object.entries(known));
  }

  /**
   * Returns the value of a variable, or else the default that the reference
   * gives.
   *
   * @param reference The text between `${` and `}`.
   */
  lookUp(reference: string): string {
    const [, name = reference, fallback = UNKNOWN] =
      WITH_DEFAULT.exec(reference) ?? [];
    return this.#values.get(name) ?? fallback;
  }

  /**
   * Applies a command's effect. Returns the command if it starts a program.
   *
   * @param options.isGuarded Whether the command follows a test, as in `[ -n "$1" ] && BIN=x`.
   */
  follow(
    command: readonly string[],
    { isGuarded }: { isGuarded: boolean },
  ): ProgramStart | undefined {
    const [firstWord = ""] = command;
    const endsBlock = this.#endBlock(firstWord);
    if (endsBlock) return undefined;
    for (const word of command) {
      this.#startBranch(word);
      if (!BEFORE_COMMAND.test(word)) break;
    }

    const { prefix, words } = splitAtProgram(command);
    const assignments = prefix.flatMap(readAssignment);
    const isExport = prefix.includes("export");
    // In `export A=1 B`, the remaining words are the names of variables.
    const effects = isExport
      ? words.map((name) => this.#withCurrentValue(name))
      : this.#effectsOfBuiltIn(words);
    if (!effects) return this.#describeStart(words, assignments);
    // A guarded command may not run. But the commands after `then` count as certain,
    // because the end of their block makes their variables unknown.
    const isCertain = !isGuarded || firstWord === "then";
    this.#assign([...assignments, ...effects], { isCertain, isExport });
    return undefined;
  }

  /** Sets variables. If it isn't certain that the command runs, their values become unknown. */
  #assign(
    assignments: readonly Assignment[],
    { isCertain, isExport }: { isCertain: boolean; isExport: boolean },
  ): void {
    for (const [name, value] of assignments) {
      const isFull = this.#values.size > MAX_VARIABLES;
      if (isFull && !this.#values.has(name)) continue;
      this.#set(name, isCertain ? limited(value) : UNKNOWN);
      if (isExport) this.#exported.add(name);
    }
  }

  /** Describes the start of a program. The assignments before it apply only to that program. */
  #describeStart(
    words: string[],
    assignments: readonly Assignment[],
  ): ProgramStart {
    const exported = [...this.#exported].map((name) =>
      this.#withCurrentValue(name)
    );
    const env = Object.fromEntries([...exported, ...assignments]);
    return { words, cwd: this.lookUp("PWD"), env };
  }

  #withCurrentValue(name: string): Assignment {
    return [name, this.lookUp(name)];
  }

  /** Returns the variables that a command of the shell itself sets, or `undefined` for any other program. */
  #effectsOfBuiltIn(words: readonly string[]): Assignment[] | undefined {
    if (!isNonEmpty(words)) return [];
    const [program, operand = UNKNOWN] = words;
    const cwd = this.lookUp("PWD");
    if ((program === "cd" || program === "pushd") && operand !== "-") {
      return [["OLDPWD", cwd], ["PWD", pathFrom(cwd, lastItem(words))]];
    }
    // `cd -` and `popd` return to the previous directory.
    if (program === "cd" || program === "popd") {
      return [["PWD", pathFrom(cwd, this.lookUp("OLDPWD"))]];
    }
    if (["for", "read", "unset"].includes(program)) return [[operand, UNKNOWN]];
    // An empty word starts no program.
    return program === "" ? [] : undefined;
  }

  #set(name: string, value: string): void {
    this.#values.set(name, value);
    this.#blocks.at(-1)?.changed.add(name);
  }

  /** Follows a word that opens a block, or the next branch of one. */
  #startBranch(word: string): void {
    const block = this.#blocks.at(-1);
    if (BLOCK_START.test(word)) {
      const values = new Map(this.#values);
      this.#blocks.push({ opener: word, values, changed: new Set() });
    } else if (block && NEXT_BRANCH.test(word)) {
      this.#undo(block);
    }
  }

  /** Follows a word that ends a block or a subshell, and returns whether it does. */
  #endBlock(word: string): boolean {
    const block = this.#blocks.at(-1);
    if (word === ")" && block?.opener === "(") {
      this.#blocks.pop();
      this.#undo(block);
      return true;
    }
    if (!BLOCK_END.test(word)) return false;
    if (block) {
      this.#blocks.pop();
      this.#values = new Map(block.values);
      // Only running the file would tell which branch sets a variable.
      for (const name of block.changed) this.#set(name, UNKNOWN);
    }
    return true;
  }

  /** Returns to the variables at the start of a block. */
  #undo({ values }: Block): void {
    this.#values = new Map(values);
    for (const name of this.#exported) {
      if (!values.has(name)) this.#exported.delete(name);
    }
  }
}

/** Separates the keywords and assignments at the start of a command from its program and arguments. */
function splitAtProgram(
  command: readonly string[],
): { prefix: string[]; words: string[] } {
  const found = command.findIndex((word) =>
    !PREFIX.test(word) && !ASSIGNMENT.test(word)
  );
  const start = found === -1 ? command.length : found;
  return { prefix: command.slice(0, start), words: command.slice(start) };
}

/** Returns the assignment in a word, or an empty list. Gyre doesn't follow `+=`. */
function readAssignment(word: string): Assignment[] {
  const [, name, appends, value = ""] = ASSIGNMENT.exec(word) ?? [];
  if (name === undefined) return [];
  return [[name, appends ? UNKNOWN : value]];
}
