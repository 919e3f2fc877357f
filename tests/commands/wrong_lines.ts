/**
 * Tries many command lines in the working directory, and prints their errors as
 * JSON, by line. No line starts a program or opens a connection.
 */
import type { ChallengeCommand } from "../../lib/commands/challenges/command.ts";
import type { Command } from "../../lib/commands/commands.ts";
import { eachChallenge } from "../../lib/commands/challenges/each_challenge.ts";
import { LEAKS_COMMAND } from "../../lib/commands/leaks/main.ts";
import { main as replay } from "../../lib/commands/replay/main.ts";
import { simCommand } from "../../lib/commands/sim/command.ts";
import { TEST_COMMAND } from "../../lib/commands/test/main.ts";
import { main as up } from "../../lib/commands/up/main.ts";
import { type Flags, UsageError } from "../../lib/util/command_line.ts";
import { COMMAND_LINES } from "../support/command_lines.ts";
import { runMain } from "../support/run_script.ts";

const ACCEPTED = "the line is accepted";
const VALUES = ["", "3", "200", "x.js", "kafka", "partition"];
const STARTS = ["", "3c", "--workload callbacks"];

/** Checks a command line as the command does, but runs nothing. */
function dry<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
): Command {
  return (args) =>
    eachChallenge<T, Options>({
      ...command,
      async prepare(request, workshop) {
        await command.prepare(request, workshop);
        throw new UsageError(ACCEPTED);
      },
    }, args);
}

/** Each command, and the starts of its lines. `up` lacks its program, and `replay` its run. */
const COMMANDS: Record<string, [Command, string[]]> = {
  test: [dry(TEST_COMMAND), [...STARTS, "--samples x", "-n a.js"]],
  sim: [dry(simCommand("gyre sim")), [...STARTS, "--replay x", "--needs 9"]],
  leaks: [dry(LEAKS_COMMAND), STARTS],
  replay: [replay, ["n1"]],
  up: [up, [""]],
};

/** Returns each flag in each spelling, with each value. */
function endingsOf(flags: Flags): string[] {
  return Object.entries(flags)
    .filter(([name]) => !["trace", "diagram"].includes(name)) // they create files
    .flatMap(([name, { short, value }]) =>
      [`--${name}`, ...short ? [`-${short}`] : []].flatMap((flag) =>
        value ? VALUES.map((text) => `${flag} ${text}`) : flag
      )
    );
}

const errors: Record<string, string> = {};
for (const [name, [main, starts]] of Object.entries(COMMANDS)) {
  for (const start of starts) {
    for (const ending of endingsOf(COMMAND_LINES[name]!.flags)) {
      const args = `${start} ${ending}`.trim().split(" ");
      const { stdout, stderr } = await runMain(main, ...args);
      if (stderr.includes(ACCEPTED)) continue;
      errors[[name, ...args].join(" ")] = stdout + stderr;
    }
  }
}
console.log(JSON.stringify(errors));
