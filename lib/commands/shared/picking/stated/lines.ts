/** Turns scripts, recipes and READMEs into lines for a shell. */
import { posix } from "node:path";
import type { CommandFile } from "./files.ts";
import { doubtsIn } from "./make.ts";

/** Stands for a value that only running the file would tell. */
export const UNKNOWN = "\ue000";
/** Stands for the repository, whose real path may have spaces or backslashes. */
export const ROOT = "/\ue001";
/** The maximum length of a line or a value. */
const MAX_LENGTH = 1000;

const DEFINITION = /^(export +)?([\w-]+) *([:?+!]*)= *(.*)/;
const TARGET = /^@?([\w./%-]+)[^:]*:(.*)|^ {2}([\w:-]+):$/;
const REFERENCE = /\$\$|\$[({]([\w-]+)[)}]|\$([<@])|\{\{([^{}]*)\}\}/g;
/** Matches `$(dirname "$0")`, with or without `cd` and `pwd` around it. */
const OWN_FOLDER =
  /\$\( ?cd [-" ]*\$\( ?dirname [^()]*\)"? [^()]*pwd ?\)|\$\(dirname "?\$\{?(0|BASH_SOURCE)[^()]*\)/g;

export interface Line {
  text: string;
  number: number;
  /** The target or heading above the line. */
  label: string;
  /** Whether the line runs in a new shell. */
  isFresh: boolean;
}

export function folderOf({ name }: CommandFile): string {
  return posix.join(ROOT, name, "..");
}

export function* linesOf(file: CommandFile): Generator<Line> {
  const lines = joinedLines(file.text);
  const read = { recipes, prose, shell: () => lines }[file.format];
  for (const line of read(lines, file)) {
    const text = limited(line.text).replace(OWN_FOLDER, () => folderOf(file))
      .replace(/\$\(dirname "?\$\{?(\w+)\}?"?\)/g, "${$1}/..")
      .replace(/"?\$([@*]|\{[@*]\})"?/g, "") // assume no arguments
      .replace(/\$\((shell )?pwd\)|`pwd`/g, "${PWD}")
      .replace(/\$\((shell )?go env GOPATH\)/g, "${GOPATH}")
      .replace(/\$\(([^()]|\([^()]*\))*\)|\$\(.*|`[^`]*`/g, UNKNOWN);
    yield { ...line, text };
  }
}

export function limited(text: string): string {
  return text.length > MAX_LENGTH ? UNKNOWN : text;
}

/** Joins each line that ends in a backslash with the next one. */
function* joinedLines(whole: string): Generator<Line> {
  let number = 1;
  for (const line of `${whole}\n`.replaceAll("\r", "").split(/(?<!\\)\n/)) {
    const parts = line.split("\\\n");
    const text = limited(parts.join(" ").trimEnd());
    yield { text, number, label: "", isFresh: false };
    number += parts.length;
  }
}

function* prose(lines: Iterable<Line>): Generator<Line> {
  let label = "";
  for (const { text, number } of lines) {
    const heading = /^[#=]+ (.*)/.exec(text)?.[1];
    // A comment or a heading such as "Usage" doesn't end a challenge's section.
    if (heading && !/^(run|test|build|usage)\D*$/i.test(heading)) {
      label = heading;
    }
    const code = /`([^`]*--bin [^`]*)`/.exec(text)?.[1] ?? text;
    const isFresh = text.startsWith("##");
    yield { text: code.replace(/^\s*[$>%❯] /, ""), number, label, isFresh };
  }
}

/** Reads the recipes of Make, just, Task or npm, and fills in the file's own variables. */
function* recipes(given: Iterable<Line>, file: CommandFile): Generator<Line> {
  const lines = [...given];
  const doubts = doubtsIn(/makefile$/i.test(file.name) ? lines : []);
  const values = new Map([
    ["CURDIR", folderOf(file)],
    ["justfile_directory()", folderOf(file)],
    [".CLI_ARGS", ""],
  ]);
  for (const name of doubts.variables) values.set(name, UNKNOWN);
  const expanded = (text: string) =>
    limited(text.replace(REFERENCE, (all, make, automatic, just) => {
      if (all === "$$") return "$";
      const fallback = make ? `\${${make}}` : UNKNOWN;
      return values.get(make ?? automatic ?? just.trim()) ?? fallback;
    }));
  // The exports that the loop understands replace these.
  let exports = [...doubts.exported].map((name) => `export ${name}=${UNKNOWN};`)
    .join("");
  let [label, isScript] = ["", false];
  for (const { text, number } of lines) {
    const [, isExported, name, operator, value] = DEFINITION.exec(text) ?? [];
    const [, target, needs = "", task] = TARGET.exec(text) ?? [];
    const [, script, json] = /^\s*"([^"]+)": *"(.*)",?$/.exec(text) ?? [];
    if (name) {
      const plain = value!.replace(/ #.*/, "").trim()
        .replace(/^(["'])([^"']*)\1$/, "$2");
      // A second definition usually depends on a condition.
      const isKnown = !values.has(name) && operator !== "!";
      values.set(name, isKnown ? expanded(plain) : UNKNOWN);
      if (isExported) exports += `export ${name}="${values.get(name)}";`;
    } else if (target ?? task) {
      [label, isScript] = [(target ?? task)!, false];
      values.set("@", label).set("<", expanded(needs).trim().split(" ")[0]!);
    } else if (/^\s+(dir|env):/.test(text)) {
      return; // Task's settings would need a parser for YAML.
    } else {
      const code = json?.replaceAll('\\"', '"') ??
        text.replace(/^[\s@+-]+(cmd: )?/, "");
      // A command is skipped if one of its variables is unknown.
      const doubt = doubts.lines.has(number) ? `export MAKE=${UNKNOWN};` : "";
      yield {
        text: doubt + exports + expanded(code),
        number,
        label: script ?? label,
        isFresh: !isScript,
      };
      isScript ||= code.startsWith("#!");
    }
  }
}
