/** Follows the variables and `cd` commands of a file, without running anything. */
import { posix } from "node:path";
import type { CommandFile } from "./files.ts";
import { folderOf, limited, linesOf, UNKNOWN } from "./lines.ts";
import type { splitLine } from "./shell_words.ts";

const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=(.*)/s;
const PREFIX = /^(then|else|do|if|\{|export|local|readonly|env|exec|time)$/;
const MAX_VARIABLES = 100;
/** The number of characters that the reader of one repository parses. */
const BUDGET = 1_000_000;

/** A command, with its variables filled in. */
export interface Step {
  words: string[];
  env: Record<string, string>;
  cwd: string;
  file: CommandFile;
  line: number;
  label: string;
}

/** Returns a function that lists the commands of a file. */
export function stepReader(
  split: typeof splitLine,
): (file: CommandFile) => Step[] {
  let left = BUDGET;
  return (file) => {
    const steps: Step[] = [];
    let shell = new Shell(file);
    const valueOf = (name: string) => {
      const value = shell.valueOf(name);
      left -= value.length;
      return value;
    };
    for (const { text, number: line, label, isFresh } of linesOf(file)) {
      if (isFresh) shell = new Shell(file);
      // A command may set variables for the next one, so split the line again.
      for (let i = 0, count = 1; i < count; i++) {
        left -= text.length + 20;
        if (left < 0) return steps;
        const commands = split(text, valueOf, UNKNOWN);
        count = commands.length;
        const isGuarded = /^(\[+|test)$/.test(commands[i - 1]?.[0] ?? "");
        const step = shell.follow(commands[i] ?? [], isGuarded);
        if (step) steps.push({ ...step, file, line, label });
      }
    }
    return steps;
  };
}

/** Resolves a path. One that starts with `~` or an unknown value is outside the repository. */
export function pathFrom(cwd: string, path: string): string {
  const isOutside = path.startsWith("~") || path.startsWith(UNKNOWN);
  return posix.resolve(isOutside ? "/" : cwd, limited(path));
}

/** An open block or subshell. */
interface Block {
  opener: string;
  /** The variables at its start. */
  values: Map<string, string>;
  changed: Set<string>;
}

class Shell {
  #values: Map<string, string>;
  readonly #exported = new Set<string>();
  readonly #outer: Block[] = [];

  constructor(file: CommandFile) {
    const known = { PWD: folderOf(file), GOPATH: "~/go", GOBIN: "~/go/bin" };
    this.#values = new Map(Object.entries(known));
  }

  valueOf(reference: string): string {
    const [, name = reference, fallback = UNKNOWN] =
      /^(\w+):?[-=]"?([^$"]*)"?$/.exec(reference) ?? [];
    return this.#values.get(name) ?? fallback;
  }

  /**
   * Applies a command's effect. Returns the command if it starts a program.
   *
   * @param isGuarded Whether it follows a test, as in `[ -n "$1" ] && BIN=x`.
   */
  follow(
    all: string[],
    isGuarded: boolean,
  ): Pick<Step, "words" | "env" | "cwd"> | undefined {
    if (this.#followBlock(all[0] ?? "")) return;
    const start = [...all, ""]
      .findIndex((word) => !PREFIX.test(word) && !ASSIGNMENT.test(word));
    const words = all.slice(start);
    const assigned = all.slice(0, start).flatMap((word): [string, string][] => {
      const [, name, appends, value] = ASSIGNMENT.exec(word) ?? [];
      return name ? [[name, appends ? UNKNOWN : value!]] : [];
    });
    const [program = "", operand = UNKNOWN] = words;
    const cwd = this.valueOf("PWD");
    const exports = all.slice(0, start).includes("export");
    if (exports) {
      for (const name of words) assigned.push([name, this.valueOf(name)]);
    } else if (/^(cd|pushd)$/.test(program) && operand !== "-") {
      assigned.push(["OLDPWD", cwd], ["PWD", pathFrom(cwd, words.at(-1)!)]);
    } else if (/^(cd|popd)$/.test(program)) {
      assigned.push(["PWD", pathFrom(cwd, this.valueOf("OLDPWD"))]);
    } else if (/^(for|read|unset)$/.test(program)) {
      assigned.push([operand, UNKNOWN]);
    } else if (program) {
      const kept = [...this.#exported].map((one) => [one, this.valueOf(one)]);
      return { words, cwd, env: Object.fromEntries([...kept, ...assigned]) };
    }
    for (const [name, value] of assigned) {
      if (this.#values.size > MAX_VARIABLES && !this.#values.has(name)) {
        continue;
      }
      const isSure = !isGuarded || all[0] === "then";
      this.#set(name, isSure ? limited(value) : UNKNOWN);
      if (exports) this.#exported.add(name);
    }
    return undefined;
  }

  #set(name: string, value: string): void {
    this.#values.set(name, value);
    this.#outer.at(-1)?.changed.add(name);
  }

  /** Returns whether a word only ends a block or a subshell. */
  #followBlock(word: string): boolean {
    const { opener, values, changed = [] } = this.#outer.at(-1) ?? {};
    if (/^(if|case|do|[({])$/.test(word)) {
      this.#outer.push({
        opener: word,
        values: new Map(this.#values),
        changed: new Set(),
      });
    }
    const isEnd = /^(fi|esac|done|\})$/.test(word);
    const endsSubshell = word === ")" && opener === "(";
    if (values && (isEnd || endsSubshell || /^(;;|else|elif)$/.test(word))) {
      this.#values = new Map(values);
      for (const name of this.#exported) {
        if (!isEnd && !values.has(name)) this.#exported.delete(name);
      }
    }
    if (isEnd || endsSubshell) this.#outer.pop();
    // Only running the file would tell which branch sets a variable.
    if (isEnd) { for (const name of changed) this.#set(name, UNKNOWN); }
    return isEnd || endsSubshell;
  }
}
