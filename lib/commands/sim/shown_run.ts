/** Prepares the run that a search has found for its verdict. It is stored in the same form as a run of `gyre test`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ChosenChallenge } from "../../tools/diagnosis/analysis/summary.ts";
import { hideVariables } from "../../tools/report/secrets/command_variables.ts";
import { createStore } from "../../tools/report/store/store.ts";
import { TimedLogs } from "../../tools/report/store/timed_logs.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { Played } from "../../tools/search/engine.ts";
import type { ScriptedRun } from "../../tools/search/programs/draw_run.ts";
import { playRun } from "../../tools/search/programs/play_run.ts";
import { createInputDelays } from "../../tools/search/real_time/runs.ts";
import type { FoundRun } from "../../tools/search/search.ts";
import type { ShownRun } from "../shared/conclude.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import { USUAL_PACE } from "../test_options/options.ts";

/** The facts about the `gyre sim` command that has found the run. */
export interface SearchCommand
  extends Pick<ShownRun, "invocation" | "observe"> {
  challenge: ChosenChallenge | undefined;
  /** The shell command that starts a search, such as `gyre sim`. */
  simWords: string;
  /** The arguments that repeat the run. */
  args: readonly string[];
  /** Those of them that the terminal shows. */
  shortArgs: readonly string[];
  /** The directory that contains `store`. */
  directory: string;
}

/** Gives a found run the means to be stored and repeated. */
export function toShownRun(found: FoundRun, search: SearchCommand): ShownRun {
  const { played, words, elapsedMs, searched } = found;
  const { simWords, args, directory, invocation, observe } = search;
  const chosen = search.challenge;
  const { seed, result, options, logs, demands } = played;
  const command = shellCommand(simWords, args);
  const challenge = chosen
    ? { id: chosen.id, changed: chosen.changed }
    : undefined;
  return {
    result,
    options,
    grading: {
      command: hideVariables(command),
      seed,
      challenge,
      strict: false,
    },
    durationMs: elapsedMs,
    logs: new TimedLogs(logs),
    blindSpots: searched.facts.blindSpots,
    search: words,
    invocation,
    repeat: command,
    shortRepeat: shellCommand(simWords, search.shortArgs),
    args: ["sim", ...args],
    searched,
    observe,
    holdMs: createInputDelays({ ...asScripted(options), pace: USUAL_PACE }),
    async play(repeatOptions, machine, onStart) {
      const repeat = await playRun(
        asScripted(repeatOptions),
        demands,
        machine,
        onStart,
      );
      return repeat.result;
    },
    openStore() {
      const store = createStore(options.workload, directory, invocation.env);
      writeLogs(store.directory, played);
      return store;
    },
  };
}

/**
 * Asserts that a run has a script, which lists its requests and faults. Each run of a
 * program has one. Runs of the simulator don't, but they are repeated through `observe`.
 */
function asScripted(options: TestOptions): ScriptedRun {
  return options as ScriptedRun;
}

function writeLogs(directory: string, { options, logs }: Played): void {
  for (const id of options.nodeIds) {
    const lines = logs.filter(({ node }) => node === id);
    const log = lines.map(({ text }) => `${text}\n`).join("");
    writeFileSync(join(directory, "node-logs", `${id}.log`), log);
  }
}
