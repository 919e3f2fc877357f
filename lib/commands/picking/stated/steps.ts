/** Follows the variables and `cd` commands of a file, without running anything. */
import type { CommandFile } from "./files.ts";
import { UNKNOWN } from "./line.ts";
import { linesOf } from "./lines.ts";
import { type ProgramStart, Shell } from "./shell.ts";
import type { splitLine } from "./shell_words.ts";

/** A reader parses at most this many characters, in all files together. It ignores the rest. */
const BUDGET = 1_000_000;
/** Even an empty line costs as much as this many characters. */
const LINE_COST = 20;

/** A command, with its variables filled in. */
export interface Step extends ProgramStart {
  file: CommandFile;
  line: number;
  /** The target or heading above the command. */
  label: string;
}

/** Returns a function that lists the commands of a file. */
export function stepReader(
  split: typeof splitLine,
): (file: CommandFile) => Step[] {
  let budgetLeft = BUDGET;
  return (file) => {
    const steps: Step[] = [];
    let shell = new Shell(file);
    const valueOf = (name: string) => {
      const value = shell.lookUp(name);
      budgetLeft -= value.length;
      return value;
    };
    for (const { text, number: line, label, isFresh } of linesOf(file)) {
      if (isFresh) shell = new Shell(file);
      // A command may set variables for the next one, so split the line again for each.
      for (let index = 0;; index++) {
        budgetLeft -= text.length + LINE_COST;
        if (budgetLeft < 0) return steps;
        const commands = split(text, valueOf, UNKNOWN);
        const isGuarded = isCondition(commands[index - 1] ?? []);
        const start = shell.follow(commands[index] ?? [], { isGuarded });
        if (start) steps.push({ ...start, file, line, label });
        if (index + 1 >= commands.length) break;
      }
    }
    return steps;
  };
}

/** Whether a command is `test`, `[` or `[[`. */
function isCondition([program = ""]: readonly string[]): boolean {
  return /^(\[+|test)$/.test(program);
}
