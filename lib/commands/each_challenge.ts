/** Runs a command once for each challenge that it names. */
import { CHALLENGES } from "../maelstrom/challenges.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  runCommand,
} from "../util/command_line.ts";
import { wasInterrupted } from "./interrupt.ts";
import { CHALLENGE, unknownChallenge } from "./test_options.ts";

/**
 * Runs the challenges before the options in turn, and returns the worst exit code.
 *
 * @param codes The exit codes, from the best to the worst. Any other ends the command.
 * @param run Gets a command line with at most one challenge.
 */
export function eachChallenge<T extends Flags>(
  line: CommandLine<T>,
  args: readonly string[],
  codes: readonly number[],
  run: (parsed: Arguments<T>, args: readonly string[]) => Promise<number>,
): Promise<number> {
  return runCommand(line, args, async (parsed) => {
    // Beside -w, Maelstrom passes numbers to the program.
    const isChallenge = (word: string) =>
      CHALLENGE.test(word) &&
      (word.length > 1 || !parsed.given.includes("workload"));
    const end = [...args, ""].findIndex((word) => !isChallenge(word));
    const passedOn = parsed.positionals.slice(Math.max(end, 1))
      .find((word) => word.length > 1 && CHALLENGES.has(word.toLowerCase()));
    if (passedOn !== undefined) {
      console.error(
        `${line.name}: ${passedOn} is an argument for the program. To run that challenge, name it before the options`,
      );
    }
    if (end < 2) return await run(parsed, args);
    const ids = new Set(args.slice(0, end).map((word) => word.toLowerCase()));
    const unknown = [...ids].find((id) => !CHALLENGES.has(id));
    if (unknown !== undefined) throw unknownChallenge(unknown);
    let worst = 0;
    for (const id of ids) {
      console.error(`== Challenge ${id}`);
      const positionals = [id, ...parsed.positionals.slice(end)];
      const code = await run({ ...parsed, positionals }, [
        id,
        ...args.slice(end),
      ]);
      if (wasInterrupted() || !codes.includes(code)) return code;
      worst = Math.max(worst, codes.indexOf(code));
    }
    return codes[worst]!;
  });
}
