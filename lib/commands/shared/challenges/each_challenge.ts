/** Runs `gyre test`, `gyre sim` or `gyre leaks` for the challenges of a command line. */
import type { Grade } from "../../../tools/diagnosis/analysis/ending.ts";
import { type Flags, runCommand } from "../../../util/command_line.ts";
import { unlessInterrupted } from "../build.ts";
import { malformedChallenges, misplacedChallenge } from "./arguments.ts";
import { type ChallengeCommand, EXIT_CODES, worstOf } from "./command.ts";
import { withNodeAsBin } from "./node_flag.ts";
import { runOne } from "./run_one.ts";
import { runTable } from "../table/run_table.ts";
import { selectionOf } from "./selection.ts";
import { workshopOf } from "./workshop.ts";
import { describeIgnored } from "../saved/location.ts";
import { withExercise } from "./exercise.ts";

/** Returns the exit code of the worst result. */
export function eachChallenge<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  words: readonly string[],
): Promise<number> {
  const { line, exitCodes = EXIT_CODES } = command;
  const running = runCommand(line, words, async (given) => {
    const typed = withNodeAsBin(given, words);
    const selection = selectionOf(command, typed);
    const { parsed, args } = selection;
    if (command.watch && parsed.values["watch"]) {
      await command.watch(parsed, typed);
      return exitCodes.interrupted;
    }
    const misplaced = misplacedChallenge(parsed, args);
    if (misplaced !== undefined) {
      console.error(
        `${line.name}: ${misplaced} is an argument for the program. To run it as a challenge, name it before the options`,
      );
    }
    const malformed = malformedChallenges(parsed, args);
    if (malformed !== undefined) {
      console.error(
        `${line.name}: ${malformed} is no challenge, so it is an argument for the program. Write all, or a list such as 3a 3b 3c`,
      );
    }
    const workshop = workshopOf(command);
    if (selection.ignored) workshop.warn(describeIgnored(selection.ignored));
    const selections = command.findsExercise
      ? await withExercise(command, selection, typed, workshop)
      : [selection];
    const grades: Grade[] = [];
    for (const one of selections) {
      const grade = one.table
        ? await runTable(command, one, one.table, workshop)
        : await runOne(command, one, workshop);
      grades.push(grade);
      if (grade === "interrupted") break;
    }
    return exitCodes[worstOf(grades) ?? "interrupted"];
  });
  return unlessInterrupted(running, exitCodes.interrupted);
}
