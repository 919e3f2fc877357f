/** Runs `gyre test`, `gyre sim` or `gyre leaks` for the challenges of a command line. */
import { CHALLENGES } from "../maelstrom/challenges.ts";
import { type Flags, runCommand } from "../util/command_line.ts";
import { unlessInterrupted } from "./build.ts";
import {
  leadingChallenges,
  malformedChallenges,
  misplacedChallenge,
  requestOf,
  unknownChallenge,
} from "./challenges/arguments.ts";
import { type ChallengeCommand, EXIT_CODES } from "./challenges/command.ts";
import { runOne } from "./challenges/run_one.ts";
import { runTable } from "./challenges/run_table.ts";

/** Returns the exit code of the worst result. */
export function eachChallenge<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  args: readonly string[],
): Promise<number> {
  const { line, exitCodes = EXIT_CODES } = command;
  const known = command.ids ?? [...CHALLENGES.keys()];
  const running = runCommand(line, args, async (parsed) => {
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
    const named = leadingChallenges(parsed, args);
    if (named.length < 2 && named[0] !== "all") {
      const request = requestOf(parsed, args, command.passesNumbersOn);
      return exitCodes[await runOne(command, request)];
    }
    const wrong = named.find((id) => id !== "all" && !known.includes(id));
    if (wrong !== undefined) throw unknownChallenge(wrong, known);
    const ids = new Set(named.flatMap((id) => id === "all" ? known : id));
    return exitCodes[await runTable(command, [...ids], parsed, args)];
  });
  return unlessInterrupted(running, exitCodes.interrupted);
}
