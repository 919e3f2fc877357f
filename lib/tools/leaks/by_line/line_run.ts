/**
 * Checks a program that has a probe, by running each scenario of `QUESTIONS` on
 * fresh clusters, and then the check of late replies.
 */
import { nodeErrorOf } from "../../diagnosis/analysis/node_error.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { SetUpFailure } from "../../runner/set_up.ts";
import { type Deferred, deferred } from "../../../util/deferred.ts";
import type { LeakOptions } from "../sample.ts";
import {
  failureOf,
  type LateReplies,
  type LeakResult,
  type NoVerdict,
} from "../verdict.ts";
import { Cluster } from "./cluster.ts";
import { resultOf } from "./conclusion.ts";
import { Inquiry } from "./inquiry.ts";
import { checkLateReplies, doubtOf, type Steps } from "./late_replies.ts";
import { Meter } from "./meter.ts";
import { type Question, QUESTIONS } from "./samples.ts";
import { errorNote } from "../../diagnosis/stacks/errors.ts";

type Evidence = Pick<LeakResult, "log" | "errors" | "stacks">;

export class LineRun {
  /** Whether the nodes of a cluster have answered the requests that set them up. */
  hasStarted = false;
  readonly #options: LeakOptions;
  readonly #abandoned: Promise<NoVerdict>;
  /** Resolves when the run can't go on, or when a leak makes the other questions needless. */
  readonly #ended: Deferred<NoVerdict | undefined> = deferred();
  readonly #inquiries: Inquiry[] = [];
  readonly #meter: Meter = new Meter();
  #log: readonly string[] = [];
  /** The node errors of the latest cluster that had any. */
  #errors: NodeErrors | undefined;
  #stacks: LeakResult["stacks"];

  constructor(options: LeakOptions, abandoned: Promise<NoVerdict>) {
    this.#options = options;
    this.#abandoned = abandoned;
  }

  /** The question that has found a leak, if one has. */
  get leaking(): Inquiry | undefined {
    return this.#inquiries.find(({ judgement }) => judgement.state === "leak");
  }

  /** Whether this run has reproduced the leak passed to {@linkcode run}. */
  get hasConfirmed(): boolean {
    return this.#inquiries.some(({ hasConfirmed }) => hasConfirmed);
  }

  /**
   * Runs the scenarios, and stops all nodes before returning.
   *
   * @param suspect A leak found with fewer nodes. The run ends as soon as it
   * reproduces that leak.
   * @throws {MachineError}
   */
  async run(suspect?: Inquiry): Promise<LeakResult> {
    const { pace } = this.#options;
    const { promise, resolve } = this.#ended;
    let isEnded = false;
    this.#abandoned.then(resolve);
    promise.then(() => isEnded = true);
    // In real time, the nodes are mostly idle, so the scenarios run
    // concurrently.
    const late = pace ? undefined : this.#checkLateReplies();
    const asked: Promise<void>[] = [];
    for (const question of this.#questions(suspect?.question)) {
      if (isEnded) break;
      const inquiry = new Inquiry(question, this.#options, suspect?.bounded);
      this.#inquiries.push(inquiry);
      asked.push(this.#ask(inquiry, suspect?.judgement.sites ?? []));
      // A leak ends the run only after the earlier scenarios have finished,
      // because a leak in one of those would explain more.
      const turn = Promise.all(asked).then(() => {
        const { judgement, hasConfirmed } = inquiry;
        if (judgement.state === "leak" || hasConfirmed) resolve(undefined);
      });
      asked.push(turn);
      if (pace) await turn;
    }
    await Promise.all(asked);
    const ended = isEnded ? await promise : undefined;
    let result = resultOf(this.#inquiries, ended, this.#options);
    if (result.verdict.verdict === "no-leak") {
      const found = await (late ?? this.#checkLateReplies());
      if (found instanceof Inquiry) {
        this.#inquiries.push(found);
        result = resultOf(this.#inquiries, undefined, this.#options);
      } else if (found) {
        result.byLine!.lateReplies = found;
        result.verdict = doubtOf(found) ?? result.verdict;
      }
    }
    resolve(undefined);
    await late;
    const { effort } = this.#meter;
    const stacks = this.#stacks;
    return { ...result, log: this.#log, errors: this.#errors, stacks, effort };
  }

  #questions(first: Question | undefined): Set<Question> {
    const { nodeIds, load: { peer }, silencesServices } = this.#options;
    if (silencesServices) return new Set(["lost"]);
    if (nodeIds.length === 1 && !peer) return new Set(["healthy"]);
    return new Set(first ? [first, ...QUESTIONS] : QUESTIONS);
  }

  /** A node that fails in this check keeps the verdict of the other scenarios. */
  async #checkLateReplies(): Promise<Inquiry | LateReplies | undefined> {
    if (!this.#questions(undefined).has("lost")) return undefined;
    const { samples = [] } =
      this.#inquiries.find(({ question }) => question === "lost") ?? {};
    return await checkLateReplies(this.#options, samples, async (steps) => {
      const ended = deferred<NoVerdict | undefined>();
      this.#ended.promise.then(ended.resolve);
      const { errors } = await this.#play(steps, ended);
      // A node whose reader has died keeps nothing, but that is no pass.
      const error = errors?.threadError;
      ended.resolve(error && failureOf(errorNote(error, error.atMs).text));
      return await ended.promise;
    });
  }

  async #ask(inquiry: Inquiry, suspects: readonly string[]): Promise<void> {
    const { log, errors, stacks } = await this.#play(
      (open) => inquiry.run(open, suspects),
      this.#ended,
    );
    this.#log = log;
    this.#errors = errors ?? this.#errors;
    this.#stacks ??= stacks;
  }

  /** Runs steps until they are done or `ended` resolves. A failure resolves it. */
  async #play(
    steps: Steps,
    { promise, resolve }: Deferred<NoVerdict | undefined>,
  ): Promise<Evidence> {
    const evidence: Evidence = { log: [] };
    const clusters: Cluster[] = [];
    let opening: Promise<Cluster> | undefined;
    const open = async () => {
      opening = this.#options.openMachine(this.#options).then((machine) => {
        const cluster = new Cluster(
          this.#options,
          machine,
          this.#meter,
          resolve,
        );
        clusters.push(cluster);
        return cluster;
      });
      const cluster = await opening;
      await cluster.use((one) => one.start());
      this.hasStarted = true;
      return cluster;
    };
    try {
      const ended = await Promise.race([promise, steps(open)]);
      if (ended) resolve(ended);
    } catch (error) {
      if (!(error instanceof SetUpFailure)) throw error;
      resolve(failureOf(error.message));
    } finally {
      // Wait for a cluster that is still opening, so that it gets closed too.
      await opening?.catch(() => {});
      evidence.log = clusters[0]?.log ?? [];
      evidence.errors = clusters.map(({ errors }) => errors).find(nodeErrorOf);
      for (const cluster of clusters.reverse()) {
        const stacks = await cluster.takeStacks();
        evidence.stacks ??= stacks;
        await cluster.close();
      }
    }
    return evidence;
  }
}
