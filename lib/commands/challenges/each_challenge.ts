/** Runs `gyre test`, `gyre sim` or `gyre leaks` for the challenges of a command line. */
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import { WorkloadError } from "../../tools/modules/workload_error.ts";
import { type Flags, runCommand } from "../../util/command_line.ts";
import { unlessInterrupted } from "../program/build.ts";
import { describeIgnored } from "../saved/location.ts";
import { refuseCommandAsBin } from "../suggestions/command_as_bin.ts";
import { withSaveCommand } from "../suggestions/save_command.ts";
import { malformedChallenges, misplacedChallenge } from "./arguments.ts";
import {
  type ChallengeCommand,
  EXIT_CODES,
  type Workshop,
  worstOf,
} from "./command.ts";
import { commonValues } from "./common_values.ts";
import { withExercise } from "./exercise.ts";
import { printRefusal, printWorkloadError } from "./json_without_run.ts";
import { withNodeAsBin } from "./node_flag.ts";
import { runOne } from "./run_one.ts";
import { readSelection, type Selection } from "./selection.ts";
import { createCommandHider } from "./shared_output.ts";
import { createWorkshop } from "./workshop.ts";

/** Returns the exit code of the worst result. */
export function eachChallenge<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  words: readonly string[],
): Promise<number> {
  const { line, exitCodes = EXIT_CODES } = command;
  const running = runCommand(line, words, async (given) => {
    let selection: Selection<T> | undefined;
    try {
      refuseCommandAsBin(commonValues(given).bin ?? "", {
        start: command.typed ?? line.name,
        flags: line.flags,
        args: words,
      });
      const typed = withNodeAsBin(given, words);
      selection = readSelection(command, typed);
      return exitCodes[await runSelection(command, selection, typed)];
    } catch (error) {
      const values = commonValues(given);
      const saved = [...selection?.programs.values() ?? []];
      const hider = createCommandHider(values, saved);
      if (error instanceof WorkloadError) {
        printWorkloadError(error, line.name, values, hider);
        return exitCodes.unknown;
      }
      if (values.json) printRefusal(error, hider, selection?.table?.ids);
      throw error;
    }
  });
  return unlessInterrupted(running, exitCodes.interrupted);
}

/** Runs or watches what the user has selected, and returns the worst grade. */
async function runSelection<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  typed: readonly string[],
): Promise<Grade> {
  if (command.watch && commonValues(selection.parsed).watch) {
    await command.watch(selection.parsed, typed);
    return "interrupted";
  }
  for (const text of findTypos(selection)) {
    console.error(`${command.line.name}: ${text}`);
  }
  const workshop = createWorkshop(command);
  if (selection.ignored) workshop.warn(describeIgnored(selection.ignored));
  const selections = command.findsExercise
    ? await withExercise(command, selection, typed, workshop)
    : [selection];
  return await runInTurn(command, selections, workshop).catch((error) => {
    throw withSaveCommand(error, selection, workshop.gyre);
  });
}

/** Returns warnings about arguments for the program that the user probably meant as challenges. */
function findTypos<T extends Flags>({ parsed, args }: Selection<T>): string[] {
  const warnings: string[] = [];
  const misplaced = misplacedChallenge(parsed, args);
  if (misplaced !== undefined) {
    warnings.push(
      `${misplaced} is an argument for the program. To run it as a challenge, name it before the options`,
    );
  }
  const malformed = malformedChallenges(parsed, args);
  if (malformed !== undefined) {
    warnings.push(
      `${malformed} is no challenge, so it is an argument for the program. Write all, or a list such as 3a 3b 3c`,
    );
  }
  return warnings;
}

/** Runs the selections, and returns the worst grade. An empty list means that the user has interrupted. */
async function runInTurn<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selections: readonly Selection<T>[],
  workshop: Workshop,
): Promise<Grade> {
  const grades: Grade[] = [];
  for (const selection of selections) {
    const { table } = selection;
    // The modules of a table take a while to load.
    const grade = table
      ? await (await import("../table/run_table.ts"))
        .runTable(command, selection, table, workshop)
      : await runOne(command, selection, workshop);
    grades.push(grade);
    if (grade === "interrupted") break;
  }
  return worstOf(grades) ?? "interrupted";
}
