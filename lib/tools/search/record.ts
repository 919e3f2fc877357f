/** Stores the run that a search shows, in the same form as a run of `gyre test`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { diagnose, type Diagnosis } from "../diagnosis/diagnose.ts";
import type { Grading } from "../diagnosis/analysis/summary.ts";
import { nextStepsOf } from "../debugging/next_steps.ts";
import { type EndedTest, saveTest, textOf } from "../report/store/save.ts";
import {
  createStore,
  type Store,
  type StoredResults,
} from "../report/store/store.ts";
import { TimedLogs } from "../report/store/timed_logs.ts";
import type { Frame } from "../report/text/frame.ts";
import type { SearchedChallenge } from "./beyond_challenge.ts";
import type { Played } from "./engine.ts";

/** The limits of a challenge don't apply to a short run. */
export const SHORT_GRADING: Grading = {
  args: [],
  challenge: undefined,
  strict: false,
};

/** The facts about a search that are stored with its run. */
export interface SearchFacts
  extends Pick<EndedTest, "invocation" | "remarks" | "unchecked"> {
  /** The command that repeats the run. */
  command: string;
  /** The flags in that command that select the run. */
  flags: Record<string, string | undefined>;
  challenge: SearchedChallenge | undefined;
  elapsedMs: number;
  frameOf(diagnosis: Diagnosis): Frame;
}

/** A run that is ready to be stored. Its verdict can be printed even if `save` fails. */
export interface RunRecord extends Pick<SearchFacts, "flags"> {
  test: EndedTest;
  run: Played;
  /** @param parent The directory that contains `store`. */
  save(parent: string): Promise<StoredResults & Store>;
}

export function recordOf(
  run: Played,
  { command, challenge: chosen, elapsedMs, frameOf, ...facts }: SearchFacts,
): RunRecord {
  const { seed, options, result } = run;
  const summary = diagnose(result, options, SHORT_GRADING, elapsedMs);
  const frame = frameOf(summary.diagnosis);
  const logs = new TimedLogs(run.logs);
  const ended = { ...facts, frame, result, options, logs };
  const text = textOf(ended, summary);
  const challenge = chosen && { id: chosen.id, changed: chosen.changed };
  const results: EndedTest["stored"] = {
    kind: "sim",
    program: facts.invocation.program,
    ...summary,
    ...{ command, seed, challenge, text },
  };
  const test = {
    ...ended,
    nextSteps: summary.passed
      ? undefined
      : nextStepsOf(result, options, summary, logs),
    repeat: command,
    stored: results,
  };
  return {
    flags: facts.flags,
    test,
    run,
    async save(parent) {
      const store = createStore(options.workload, parent);
      writeLogs(store.directory, run);
      await saveTest(store.directory, test);
      return { ...results, ...store };
    },
  };
}

function writeLogs(directory: string, { options, logs }: Played): void {
  for (const id of options.nodeIds) {
    const lines = logs.filter(({ node }) => node === id);
    const log = lines.map(({ text }) => `${text}\n`).join("");
    writeFileSync(join(directory, "node-logs", `${id}.log`), log);
  }
}
