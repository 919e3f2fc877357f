/**
 * `gyre test`: runs Maelstrom's exercises for nodes in any language. Each module costs
 * time to load, so those that a plain test doesn't need are loaded on demand.
 */
import process from "node:process";
import { maelstromLines } from "../../tools/report/terminal/maelstrom_lines.ts";
import type { Flags } from "../../util/command_line.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import { eachChallenge } from "../challenges/each_challenge.ts";
import type { Self } from "../commands.ts";
import { ROUND_VARIABLE } from "../shared/round/round.ts";
import { wrapConsole } from "../shared/round/wrap_console.ts";
import { TEST } from "../test_options/flags.ts";
import { typedCommand } from "../suggestions/typed_command.ts";
import { isNamedMaelstrom } from "./maelstrom_name.ts";
import { prepareTest } from "./prepare.ts";
import { type GradedTest, runTest } from "./run.ts";

/** The parts of `gyre test` that worker threads need too. {@linkcode main} adds the rest. */
export const TEST_COMMAND: ChallengeCommand<Flags, GradedTest> = {
  line: TEST,
  // As in Maelstrom.
  exitCodes: {
    valid: 0,
    invalid: 1,
    unknown: 2,
    interrupted: 2,
    refused: 254,
    failed: 255,
  },
  passesNumbersOn: true,
  prepare: prepareTest,
  async run(test, context) {
    if (!test.samples) return await runTest(test, context);
    const { runSamples } = await import("./samples/command.ts");
    return await runSamples(test.samples, test, context);
  },
};

/** Runs `gyre test`, and returns its exit code. */
export async function main(
  args: readonly string[],
  self: Self,
): Promise<number> {
  if (process.env[ROUND_VARIABLE] === undefined) return testEach(args, self);
  // This process is a round of a watch. Only a round loads the search, which would slow the start of other tests.
  const { searchBriefly } = await import("./watch/search.ts");
  const { joinRound } = await import("./watch/join.ts");
  const round = await joinRound();
  if (!round) return 0; // the watch has ended before it needed this process
  return testEach(round.args, self, { round, search: searchBriefly });
}

function testEach(
  args: readonly string[],
  self: Self,
  { round, search }: Pick<typeof TEST_COMMAND, "round" | "search"> = {},
): Promise<number> {
  const gyre = typedCommand(self.typed, process);
  const closingLines = isNamedMaelstrom() ? maelstromLines : undefined;
  if (round && !args.includes("--json")) wrapConsole(gyre);
  return eachChallenge<typeof TEST.flags, GradedTest>({
    ...TEST_COMMAND,
    line: TEST,
    gyre,
    typed: `${gyre} test`,
    closingLines,
    round,
    search,
    findsExercise: !isNamedMaelstrom(),
    prepare: (request, workshop) => prepareTest(request, workshop, round),
    async watch({ values }, typed) {
      const { watch } = await import("./watch/watch.ts");
      return await watch(self, values, typed);
    },
  }, args);
}
