/** Looks for leaks of late and repeated replies: first with a trial, then with their questions. */
import type { LeakOptions } from "../sample.ts";
import type { LateReplies, NoVerdict } from "../verdict.ts";
import { undecided } from "./conclusion.ts";
import { type OpenCluster, QuestionRun } from "./question_run.ts";
import { REPLY_QUESTIONS } from "./questions.ts";
import { ReplyTrial } from "./reply_trial.ts";
import type { LineSample } from "./samples.ts";

/** Works with new clusters. Returns the reason if it can't go on. */
export type Steps = (open: OpenCluster) => Promise<NoVerdict | undefined>;

/**
 * Returns the run that has found a leak, or else the extent of the check.
 *
 * @param withLoss The samples of the question "lost", if that has ended.
 * @param play Runs steps, and closes their clusters.
 */
export async function checkLateReplies(
  options: LeakOptions,
  withLoss: readonly LineSample[],
  play: (steps: Steps) => Promise<NoVerdict | undefined>,
): Promise<QuestionRun | LateReplies> {
  if (withLoss.at(-1)?.answers === 0) return { count: 0 };
  const trial = new ReplyTrial(options, withLoss);
  const failure = await play(async (open) => {
    const cluster = await open();
    return await cluster.use(() => trial.run(cluster));
  });
  const count = trial.replies;
  if (trial.suspects.size === 0) return { count, unchecked: failure };
  for (const question of REPLY_QUESTIONS) {
    const run = new QuestionRun(question, options, trial.bounded);
    const ended = await play((open) => run.run(open));
    const { state } = run.judgement;
    if (state === "leak") return run;
    if (state !== "clear") {
      return { count, hasGrown: true, unchecked: ended ?? undecided(run) };
    }
  }
  return { count };
}

/** Returns the reason why an unfinished check leaves the run without a verdict, if it does. */
export function findDoubt(
  { unchecked, hasGrown }: LateReplies,
): NoVerdict | undefined {
  const reason = unchecked?.reason;
  const wasGrowing = reason === "too-large" ||
    (reason === "out-of-time" && hasGrown);
  return reason === "interrupted" || wasGrowing ? unchecked : undefined;
}
