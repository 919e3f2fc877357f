/**
 * Looks for leaks in a program that has a probe, which reports the live memory
 * of each source line. The check consists of questions, such as "do lost
 * messages leave memory behind?". Each of `QUESTIONS` runs on fresh clusters,
 * and a check of late and repeated replies follows.
 */
import { errorNote } from "../../diagnosis/stacks/errors.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { SetUpFailure } from "../../runner/set_up.ts";
import type { LeakOptions } from "../sample.ts";
import {
  failureOf,
  type LateReplies,
  type LeakResult,
  type LineResult,
  type NoVerdict,
} from "../verdict.ts";
import { ClusterGroup, type Evidence } from "./cluster_group.ts";
import { conclude, type Conclusion } from "./conclusion.ts";
import { checkLateReplies, findDoubt, type Steps } from "./late_replies.ts";
import { Meter } from "./meter.ts";
import { QuestionRun } from "./question_run.ts";
import { type Question, QUESTIONS } from "./questions.ts";
import type { LineSample } from "./samples.ts";
import { Stop } from "./stop.ts";

/** The result of a {@linkcode LineRun}, and the facts that decide which run follows. */
export interface LineOutcome {
  result: LineResult;
  /** Whether the nodes of a cluster have answered the requests that set them up. */
  hasStarted: boolean;
  /** The question run that has found a leak, if one has. */
  leaking: QuestionRun | undefined;
  /** Whether the run has reproduced a leak that was found with fewer nodes. */
  hasConfirmed: boolean;
}

/**
 * The result of checking late and repeated replies: the question run that has
 * found a leak, or else a summary. It is `undefined` if the check doesn't
 * apply.
 */
type ReplyFinding = QuestionRun | LateReplies | undefined;

/** A complete leak check with one number of nodes. */
export class LineRun {
  readonly #options: LeakOptions;
  readonly #abandoned: Promise<NoVerdict>;
  /**
   * The stop signal that all questions share. It fires when the check is over
   * or can't go on, or when a leak makes the other questions needless.
   */
  readonly #sharedSignal: Stop = new Stop();
  readonly #questionRuns: QuestionRun[] = [];
  readonly #meter: Meter = new Meter();
  #hasStarted = false;
  /** The nodes' log in the question that has ended last. */
  #log: readonly string[] = [];
  /** The node errors of the latest cluster that had any. */
  #errors: NodeErrors | undefined;
  /** The stacks of the first nodes that were stuck. */
  #stacks: LeakResult["stacks"];

  /**
   * Prepares the check.
   *
   * @param abandoned Resolves if the check must end early, as after an
   * interrupt.
   */
  constructor(options: LeakOptions, abandoned: Promise<NoVerdict>) {
    this.#options = options;
    this.#abandoned = abandoned;
  }

  /**
   * Asks the questions, and stops all nodes before returning.
   *
   * @param leakingRun The question run that found a leak with fewer nodes. The
   * check ends as soon as it reproduces that leak.
   * @throws {MachineError}
   */
  async run(leakingRun?: QuestionRun): Promise<LineOutcome> {
    this.#abandoned.then((reason) => this.#sharedSignal.stop(reason));
    const isRealTime = !this.#options.pace;
    const conclusion = isRealTime
      ? await this.#runInRealTime(leakingRun)
      : await this.#runInVirtualTime(leakingRun);
    return this.#toOutcome(conclusion);
  }

  /** Runs all checks at once, because the nodes are mostly idle in real time. */
  async #runInRealTime(
    leakingRun: QuestionRun | undefined,
  ): Promise<Conclusion> {
    // No question has run yet, so the check of replies gets no samples.
    const replyCheck = this.#checkLateReplies([]);
    await this.#askAtOnce(leakingRun);
    let conclusion = this.#concludeQuestions();
    if (isPass(conclusion)) {
      conclusion = this.#addLateReplies(conclusion, await replyCheck);
    }
    // After any other verdict, the check of replies may still have nodes.
    this.#sharedSignal.stop();
    await replyCheck;
    return conclusion;
  }

  /** Runs one check after the other. */
  async #runInVirtualTime(
    leakingRun: QuestionRun | undefined,
  ): Promise<Conclusion> {
    await this.#askInTurn(leakingRun);
    let conclusion = this.#concludeQuestions();
    if (isPass(conclusion)) {
      const lossRun = this.#questionRuns.find(({ question }) =>
        question === "lost"
      );
      const finding = await this.#checkLateReplies(lossRun?.samples ?? []);
      conclusion = this.#addLateReplies(conclusion, finding);
    }
    this.#sharedSignal.stop();
    return conclusion;
  }

  #concludeQuestions(): Conclusion {
    return conclude(
      this.#questionRuns,
      this.#sharedSignal.reason,
      this.#options,
    );
  }

  #toOutcome(conclusion: Conclusion): LineOutcome {
    const questionRuns = this.#questionRuns;
    return {
      result: {
        ...conclusion,
        log: this.#log,
        errors: this.#errors,
        stacks: this.#stacks,
        effort: this.#meter.effort,
      },
      hasStarted: this.#hasStarted,
      leaking: questionRuns.find(({ judgement }) => judgement.state === "leak"),
      hasConfirmed: questionRuns.some(({ hasConfirmed }) => hasConfirmed),
    };
  }

  async #askInTurn(leakingRun: QuestionRun | undefined): Promise<void> {
    for (const question of this.#listQuestions(leakingRun?.question)) {
      const questionRun = await this.#ask(question, leakingRun);
      this.#stopIfLeaking(questionRun);
      if (this.#sharedSignal.isStopped) return;
    }
  }

  /**
   * Asks all questions concurrently. A leak ends the run only after the earlier
   * questions have their answers, because a leak under their simpler conditions
   * would explain more.
   */
  async #askAtOnce(leakingRun: QuestionRun | undefined): Promise<void> {
    const pendingRuns = this.#listQuestions(leakingRun?.question)
      .map((question) => this.#ask(question, leakingRun));
    const stopAtFirstLeak = async () => {
      for (const pendingRun of pendingRuns) {
        this.#stopIfLeaking(await pendingRun);
      }
    };
    await Promise.all([...pendingRuns, stopAtFirstLeak()]);
  }

  #stopIfLeaking({ judgement, hasConfirmed }: QuestionRun): void {
    if (judgement.state === "leak" || hasConfirmed) this.#sharedSignal.stop();
  }

  /** Lists the questions that apply to this cluster, starting with `first`. */
  #listQuestions(first?: Question): Question[] {
    const { nodeIds, load: { peer }, silencesServices } = this.#options;
    // An extra run with silent services is only about their missing replies.
    if (silencesServices) return ["lost"];
    const canLoseMessages = nodeIds.length > 1 || Boolean(peer);
    if (!canLoseMessages) return ["healthy"];
    const others = QUESTIONS.filter((question) => question !== first);
    return first ? [first, ...others] : others;
  }

  async #ask(
    question: Question,
    leakingRun: QuestionRun | undefined,
  ): Promise<QuestionRun> {
    const questionRun = new QuestionRun(
      question,
      this.#options,
      leakingRun?.bounded,
    );
    this.#questionRuns.push(questionRun);
    const knownLeaks = leakingRun?.judgement.sites;
    const { log, errors, stacks } = await this.#play(
      (open) => questionRun.run(open, knownLeaks),
      this.#sharedSignal,
    );
    this.#log = log;
    this.#errors = errors ?? this.#errors;
    this.#stacks ??= stacks;
    return questionRun;
  }

  /**
   * Checks late and repeated replies, if messages can be lost at all.
   *
   * @param lossSamples The samples of the "lost" question, if it has ended.
   */
  async #checkLateReplies(
    lossSamples: readonly LineSample[],
  ): Promise<ReplyFinding> {
    if (!this.#listQuestions().includes("lost")) return undefined;
    return await checkLateReplies(
      this.#options,
      lossSamples,
      (steps) => this.#playSeparately(steps),
    );
  }

  /**
   * Runs steps with their own stop signal, so that a failing node doesn't
   * replace the verdict of the other questions. Returns the failure, if any.
   */
  async #playSeparately(steps: Steps): Promise<NoVerdict | undefined> {
    const ownSignal = new Stop();
    this.#sharedSignal.stopped.then(() =>
      ownSignal.stop(this.#sharedSignal.reason)
    );
    const { errors } = await this.#play(steps, ownSignal);
    // A node whose input thread has died keeps no replies, but must not pass.
    const error = errors?.threadError;
    if (error) ownSignal.stop(failureOf(errorNote(error, error.atMs).text));
    return ownSignal.reason;
  }

  /** Records a finding on late replies, and returns the revised conclusion. */
  #addLateReplies(pass: Conclusion, finding: ReplyFinding): Conclusion {
    if (finding === undefined) return pass;
    if (finding instanceof QuestionRun) {
      this.#questionRuns.push(finding);
      return conclude(this.#questionRuns, undefined, this.#options);
    }
    const verdict = findDoubt(finding) ?? pass.verdict;
    return {
      ...pass,
      verdict,
      byLine: { ...pass.byLine, lateReplies: finding },
    };
  }

  /**
   * Runs steps until they are done or `signal` fires, and closes their
   * clusters. A failure fires `signal`.
   */
  async #play(steps: Steps, signal: Stop): Promise<Evidence> {
    const clusters = new ClusterGroup(this.#options, this.#meter, signal);
    const open = async () => {
      const cluster = await clusters.open();
      await cluster.use(() => cluster.start());
      this.#hasStarted = true;
      return cluster;
    };
    try {
      const reason = await Promise.race([signal.stopped, steps(open)]);
      if (reason) signal.stop(reason);
    } catch (error) {
      if (!(error instanceof SetUpFailure)) {
        await clusters.close();
        throw error;
      }
      signal.stop(failureOf(error.message));
    }
    return await clusters.close();
  }
}

function isPass({ verdict }: Conclusion): boolean {
  return verdict.verdict === "no-leak";
}
