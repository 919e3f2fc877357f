/** `gyre leaks`: finds leaked callbacks in any program. */
import process from "node:process";
import { CHALLENGES, workloadOf } from "../../testing/maelstrom/challenges.ts";
import type { Flags } from "../../util/command_line.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import { eachChallenge } from "../challenges/each_challenge.ts";
import type { Self } from "../commands.ts";
import { typedCommand } from "../suggestions/typed_command.ts";
import { CHECKABLE, LEAKS } from "./flags.ts";
import { type ExperimentSettings, prepareExperiment } from "./prepare.ts";
import { runExperiment } from "./run.ts";

/** The parts of `gyre leaks` that worker threads need too. {@linkcode main} adds the rest. */
export const LEAKS_COMMAND: ChallengeCommand<Flags, ExperimentSettings> = {
  line: LEAKS,
  ids: [...CHALLENGES.keys()]
    .filter((id) => CHECKABLE.some((workload) => workload === workloadOf(id))),
  prepare: prepareExperiment,
  run: runExperiment,
};

/** Runs `gyre leaks`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  const gyre = typedCommand(self.typed, process);
  return eachChallenge({
    ...LEAKS_COMMAND,
    gyre,
    typed: `${gyre} leaks`,
    findsExercise: true,
  }, args);
}
