/** Turns scripts, recipes and READMEs into lines for a shell. */
import { anyOf } from "../../../tools/util/any_of.ts";
import type { CommandFile } from "./files.ts";
import { folderOf, limited, type Line, UNKNOWN } from "./line.ts";
import { readRecipes } from "./recipes.ts";

/** Matches `$(cd "$(dirname "$0")" && pwd)`. */
const ABSOLUTE_OWN_FOLDER =
  /\$\( ?cd [-" ]*\$\( ?dirname [^()]*\)"? [^()]*pwd ?\)/;
/** Matches `$(dirname "$0")` and `$(dirname "${BASH_SOURCE[0]}")`. */
const PLAIN_OWN_FOLDER = /\$\(dirname "?\$\{?(0|BASH_SOURCE)[^()]*\)/;
/** Matches `$(dirname "$0")`, with or without `cd` and `pwd` around it. */
const OWN_FOLDER = anyOf([ABSOLUTE_OWN_FOLDER, PLAIN_OWN_FOLDER], "g");
/** Matches `$(dirname "$NAME")`, and captures the name. */
const PARENT_FOLDER = /\$\(dirname "?\$\{?(\w+)\}?"?\)/g;
/** Matches `"$@"` and `$*`. */
const ALL_ARGUMENTS = /"?\$([@*]|\{[@*]\})"?/g;
const WORKING_DIRECTORY = /\$\((shell )?pwd\)|`pwd`/g;
const GOPATH = /\$\((shell )?go env GOPATH\)/g;
/** Matches `$(…)` even if it is not closed, and a command in backticks. */
const SUBSTITUTION = /\$\(([^()]|\([^()]*\))*\)|\$\(.*|`[^`]*`/g;

const HEADING = /^[#=]+ (.*)/;
/** Matches a heading such as "Usage", which doesn't end a challenge's section. */
const GENERIC_HEADING = /^(run|test|build|usage)\D*$/i;
const INLINE_COMMAND = /`([^`]*--bin [^`]*)`/;
/** Matches a shell's prompt in front of a command. */
const PROMPT = /^\s*[$>%❯] /;

/**
 * Returns the lines of a file. Common command substitutions are resolved, and all
 * others become {@linkcode UNKNOWN}.
 */
export function* linesOf(file: CommandFile): Generator<Line> {
  for (const line of readLines(file)) {
    const text = limited(line.text)
      .replace(OWN_FOLDER, () => folderOf(file))
      .replace(PARENT_FOLDER, "${$1}/..")
      .replace(ALL_ARGUMENTS, "") // assume that there are none
      .replace(WORKING_DIRECTORY, "${PWD}")
      .replace(GOPATH, "${GOPATH}")
      .replace(SUBSTITUTION, UNKNOWN);
    yield { ...line, text };
  }
}

function readLines(file: CommandFile): Iterable<Line> {
  const lines = joinContinuedLines(file.text);
  switch (file.format) {
    case "recipes":
      return readRecipes([...lines], file);
    case "prose":
      return readProse(lines);
    case "shell":
      return lines;
  }
}

/** Joins each line that ends in a backslash with the next one. */
function* joinContinuedLines(whole: string): Generator<Line> {
  let number = 1;
  for (const line of `${whole}\n`.replaceAll("\r", "").split(/(?<!\\)\n/)) {
    const parts = line.split("\\\n");
    const text = limited(parts.join(" ").trimEnd());
    yield { text, number, label: "", isFresh: false };
    number += parts.length;
  }
}

/** Reads a README. Any line may be a command, and each subsection starts a new shell. */
function* readProse(lines: Iterable<Line>): Generator<Line> {
  let label = "";
  for (const { text, number } of lines) {
    const heading = HEADING.exec(text)?.[1];
    if (heading && !GENERIC_HEADING.test(heading)) label = heading;
    const code = INLINE_COMMAND.exec(text)?.[1] ?? text;
    const isFresh = text.startsWith("##");
    yield { text: code.replace(PROMPT, ""), number, label, isFresh };
  }
}
