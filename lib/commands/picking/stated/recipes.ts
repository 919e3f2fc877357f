/** Reads the recipes of Make, just, Task or npm, and fills in the file's own variables. */
import type { CommandFile } from "./files.ts";
import { folderOf, limited, type Line, UNKNOWN } from "./line.ts";
import { type Doubts, findDoubts } from "./make.ts";

/** Matches `export NAME := value`, and captures "export", the name, the operator's prefix and the value. */
const DEFINITION = /^(export +)?([\w-]+) *([:?+!]*)= *(.*)/;
/** Matches `target: prerequisites` in Make and just. */
const TARGET = /^@?([\w./%-]+)[^:]*:(.*)/;
/** Matches the name of a task in a Taskfile. */
const TASK = /^ {2}([\w:-]+):$/;
/** Matches a Taskfile's settings that change the folder or the variables of a task. */
const TASK_SETTING = /^\s+(dir|env):/;
/** Matches `"name": "command"` in package.json. */
const NPM_SCRIPT = /^\s*"([^"]+)": *"(.*)",?$/;
/** Matches the indentation and the marks in front of a recipe's command. */
const COMMAND_PREFIX = /^[\s@+-]+(cmd: )?/;
/** Matches `$$`, Make's `$(NAME)`, its `$<` and `$@`, and the `{{name}}` of just and Task. */
const REFERENCE = /\$\$|\$[({]([\w-]+)[)}]|\$([<@])|\{\{([^{}]*)\}\}/g;

/** Returns the commands of the recipes, each with the file's exports in front. */
export function* readRecipes(
  lines: readonly Line[],
  file: CommandFile,
): Generator<Line> {
  // Doubts are the lines and variables that only running Make would settle.
  const isMakefile = /makefile$/i.test(file.name);
  const doubts = findDoubts(isMakefile ? lines : []);
  const variables = new Variables(file, doubts);
  let label = "";
  // A recipe that starts with `#!` runs in one shell. Otherwise, each line has its own.
  let sharesShell = false;
  for (const { text, number } of lines) {
    const isDefinition = variables.applyDefinition(text);
    if (isDefinition) continue;
    const target = parseTarget(text);
    if (target !== undefined) {
      variables.enterTarget(target);
      label = target.name;
      sharesShell = false;
      continue;
    }
    // Following such a setting would need a parser for YAML, so give up on the rest of the file.
    if (TASK_SETTING.test(text)) return;

    const { code, npmName } = parseCommand(text);
    // Gyre skips a command that has an unknown variable, so a doubtful line gets one.
    const doubt = doubts.lines.has(number) ? `export MAKE=${UNKNOWN};` : "";
    yield {
      text: doubt + variables.exports + variables.expand(code),
      number,
      label: npmName ?? label,
      isFresh: !sharesShell,
    };
    sharesShell ||= code.startsWith("#!");
  }
}

/** The first line of a recipe. */
interface Target {
  name: string;
  /** The text after the colon. */
  prerequisites: string;
}

function parseTarget(line: string): Target | undefined {
  const match = TARGET.exec(line) ?? TASK.exec(line);
  const [, name, prerequisites = ""] = match ?? [];
  return name === undefined ? undefined : { name, prerequisites };
}

/** Returns the shell code in a line. A script in package.json has its name in the same line. */
function parseCommand(
  line: string,
): { code: string; npmName?: string | undefined } {
  const [, npmName, script] = NPM_SCRIPT.exec(line) ?? [];
  if (script === undefined) return { code: line.replace(COMMAND_PREFIX, "") };
  return { code: script.replaceAll('\\"', '"'), npmName };
}

/** The variables of a file with recipes, as far as it has been read. */
class Variables {
  /** The shell commands that export variables. A later command overrides an earlier one. */
  exports = "";
  readonly #values: Map<string, string>;

  constructor(file: CommandFile, doubts: Doubts) {
    // These are built into Make, just and Task, in that order.
    this.#values = new Map([
      ["CURDIR", folderOf(file)],
      ["justfile_directory()", folderOf(file)],
      [".CLI_ARGS", ""],
    ]);
    for (const name of doubts.variables) this.#values.set(name, UNKNOWN);
    for (const name of doubts.exported) {
      this.exports += `export ${name}=${UNKNOWN};`;
    }
  }

  /** Applies a line if it defines a variable, and returns whether it does. */
  applyDefinition(line: string): boolean {
    const [, exportKeyword, name, operatorPrefix, text = ""] =
      DEFINITION.exec(line) ??
        [];
    if (name === undefined) return false;
    const withoutComment = text.replace(/ #.*/, "").trim();
    const unquoted = withoutComment.replace(/^(["'])([^"']*)\1$/, "$2");
    // A second definition usually depends on a condition, and `!=` runs a command.
    const isKnown = !this.#values.has(name) && operatorPrefix !== "!";
    const value = isKnown ? this.expand(unquoted) : UNKNOWN;
    this.#values.set(name, value);
    if (exportKeyword) this.exports += `export ${name}="${value}";`;
    return true;
  }

  /** Sets Make's `$@` and `$<`. */
  enterTarget({ name, prerequisites }: Target): void {
    this.#values.set("@", name);
    const [first = ""] = this.expand(prerequisites).trim().split(" ");
    this.#values.set("<", first);
  }

  /** Replaces the references to variables in a text with their values. */
  expand(text: string): string {
    const expanded = text.replace(
      REFERENCE,
      (match, makeName, automaticName, justName) => {
        if (match === "$$") return "$";
        if (makeName) {
          // Make takes a variable that the file doesn't define from the environment.
          return this.#values.get(makeName) ?? `\${${makeName}}`;
        }
        const name = automaticName ?? justName.trim();
        return this.#values.get(name) ?? UNKNOWN;
      },
    );
    return limited(expanded);
  }
}
