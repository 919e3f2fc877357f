/**
 * Checks whether late or repeated replies leave memory behind. A short trial
 * comes first. Only if memory grows in the trial do the longer runs of
 * `REPLY_QUESTIONS` follow, which can prove a leak.
 */
import type { LeakOptions } from "../sample.ts";
import type { LateReplies, NoVerdict } from "../verdict.ts";
import { explainUndecided } from "./conclusion.ts";
import { type OpenCluster, QuestionRun } from "./question_run.ts";
import { REPLY_QUESTIONS } from "./questions.ts";
import { ReplyTrial } from "./reply_trial.ts";
import type { LineSample } from "./samples.ts";

/**
 * A piece of work on clusters that it opens itself. Resolves to a reason if the
 * work could not be finished.
 */
export type Steps = (open: OpenCluster) => Promise<NoVerdict | undefined>;

/**
 * Runs the check. Returns the run that has found a leak, or else a summary of
 * how much was checked.
 *
 * @param withLoss The samples of the run with lost messages, if that run has
 * ended.
 * @param play Runs a piece of work, and then closes the work's clusters.
 */
export async function checkLateReplies(
  options: LeakOptions,
  withLoss: readonly LineSample[],
  play: (steps: Steps) => Promise<NoVerdict | undefined>,
): Promise<QuestionRun | LateReplies> {
  // Nodes that never reply to each other can't get late replies.
  if (withLoss.at(-1)?.answers === 0) return { count: 0 };
  const trial = new ReplyTrial(options, withLoss);
  const failure = await play(async (open) => {
    const cluster = await open();
    return await cluster.use(() => trial.run(cluster));
  });
  const { replies: count, suspects, bounded } = trial.findings;
  if (suspects.size === 0) return { count, unchecked: failure };
  for (const question of REPLY_QUESTIONS) {
    const run = new QuestionRun(question, options, bounded);
    const ended = await play((open) => run.run(open));
    const { state } = run.judgement;
    if (state === "leak") return run;
    if (state !== "clear") {
      return {
        count,
        hasGrown: true,
        unchecked: ended ?? explainUndecided(run),
      };
    }
  }
  return { count };
}

/**
 * Returns the reason why the check is unfinished, if that reason must replace a
 * pass: the user interrupted the check, or the check ended while memory was
 * growing. Other failures only add a caveat to the pass.
 */
export function findDoubt(
  { unchecked, hasGrown }: LateReplies,
): NoVerdict | undefined {
  const reason = unchecked?.reason;
  const wasGrowing = reason === "too-large" ||
    (reason === "out-of-time" && hasGrown);
  return reason === "interrupted" || wasGrowing ? unchecked : undefined;
}
