/** Watches the size of a node without a probe until it is clear whether it leaks, and finds what the leak grows with. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import type { Usage } from "../../process/machine.ts";
import { openMachine } from "../../process/open_machine.ts";
import { SetUpFailure } from "../../runner/set_up.ts";
import { all } from "../../languages/runtimes.ts";
import type { Deferred } from "../../../util/deferred.ts";
import { isTooLarge, type LeakOptions, type Sample } from "../sample.ts";
import { Experiment } from "./experiment.ts";
import { type Growth, lastingGrowth, plateauOf } from "./growth.ts";
import {
  failureOf,
  type Leak,
  type LeakResult,
  type NoLeak,
  type NoVerdict,
} from "../verdict.ts";

/** "No leak" needs a run that would have shown a leak of this many bytes for each message. */
const MAX_HIDDEN = 64;
/**
 * A node counts as silent if it sends its peers less than one RPC per this many
 * requests.
 */
const MAX_REQUESTS_PER_MESSAGE = 10;
/** The longest time for which a silent node is watched. */
const MAX_SILENT_MS = 3.6e6;
/**
 * A node could run out of threads or files before its timeouts release them. So
 * once it has gained this many, Gyre suspends it until the timeouts have
 * expired.
 */
const MORE_HANDLES = 600;
const PAUSE_MS = 300_000;
const AFTER_PAUSE_MS = 100;
/**
 * The run without requests resembles the first run if it reaches this fraction
 * of that run's usage and growth.
 */
const ALIKE = 0.75;

/** A resource that keeps growing. */
interface Growing {
  resource: keyof Usage;
  growth: Growth;
}

export class SizeRun {
  readonly #options: LeakOptions;
  readonly #abandoned: Deferred<NoVerdict>;

  /**
   * @param abandoned Resolving it ends the run early. A leak that was already
   * found is still reported.
   */
  constructor(options: LeakOptions, abandoned: Deferred<NoVerdict>) {
    this.#options = options;
    this.#abandoned = abandoned;
  }

  /**
   * Runs the node, and stops it before returning.
   *
   * @throws {MachineError}
   */
  async run(): Promise<LeakResult> {
    let programs: Uint8Array[] = [];
    const { found, ...record } = await this.#play(true, async (node) => {
      const found = await this.#watch(node);
      if ("growth" in found) programs = node.process!.executables!();
      return found;
    });
    if ("verdict" in found) return { verdict: found, ...record };
    const { resource, growth: [from, , to] } = found;
    const per = await this.#blame(found);
    const growthPer = (name: keyof Sample) =>
      (to[resource] - from[resource]) / (to[name] - from[name]);
    const hourly = growthPer("ms") * 3.6e6;
    const files = per === "message"
      ? [readFileSync(this.#options.bin), ...programs]
      : [];
    const library = all("probe").flatMap((one) => one.leakyLibrary ?? [])
      .find(({ mark }) =>
        files.some((file) => Buffer.from(file).includes(mark))
      );
    const verdict: Leak = {
      verdict: "leak",
      resource,
      per,
      each: per === "message"
        ? growthPer("unanswered")
        : per === "request"
        ? growthPer("requests")
        : hourly,
      hourly,
      usesGoLibrary: library?.language === "Go",
    };
    return { verdict, ...record, library };
  }

  /**
   * Starts a node, and passes it to `use`. Stops the node when `use` finishes
   * or the run is abandoned.
   */
  async #play<T>(repeats: boolean, use: (node: Experiment) => Promise<T>) {
    const { promise, resolve } = this.#abandoned;
    const failed = (failure: string) => resolve(failureOf(failure));
    const machine = await openMachine(this.#options);
    const node = new Experiment(this.#options, machine, failed);
    try {
      const playing = node.start(repeats).then(() => use(node), (error) => {
        if (!(error instanceof SetUpFailure)) throw error;
        failed(error.message);
        return promise;
      });
      const found: T | NoVerdict = await Promise.race([promise, playing]);
      const { samples, errors } = node;
      return { found, samples, errors, log: node.process?.log ?? [] };
    } finally {
      await node.close();
    }
  }

  async #step(node: Experiment, ms?: number): Promise<Sample> {
    const sample = await node.step(ms);
    this.#options.onSample(sample);
    if (isTooLarge(sample)) {
      this.#abandoned.resolve({ verdict: "unknown", reason: "too-large" });
    }
    return sample;
  }

  async #watch(node: Experiment): Promise<Growing | NoLeak | NoVerdict> {
    const first = await this.#step(node);
    /**
     * Tracks threads and files. `stairs` has the samples taken after recent
     * pauses, each higher than the one before. Reaching `limit` triggers the
     * next pause.
     */
    const handles = (["threads", "files"] as const).map((resource) => (
      { resource, stairs: [first], limit: first[resource] + MORE_HANDLES }
    ));
    let pausedAtMs = 0;
    for (;;) {
      const sample = await this.#step(node);
      for (const one of handles) {
        const { resource, stairs, limit } = one;
        if (sample[resource] < limit) continue;
        await node.pause(PAUSE_MS);
        pausedAtMs = sample.ms;
        const after = await this.#step(node, AFTER_PAUSE_MS);
        const remain =
          after[resource] >= stairs.at(-1)![resource] + MORE_HANDLES;
        const [, a, b] = stairs;
        if (remain && a && b) return { resource, growth: [a, b, after] };
        one.stairs = remain ? [...stairs, after] : [after];
        one.limit = remain
          ? after[resource] + MORE_HANDLES
          : 2 * sample[resource];
      }
      // A correct node frees its pending callbacks after a pause, and then
      // accumulates new ones. That must not count as a leak.
      const growth = lastingGrowth(node.samples);
      if (growth && growth[0].ms >= 2 * pausedAtMs) {
        return { resource: "bytes", growth };
      }
      const verdict = acquit(node.samples);
      if (verdict) return verdict;
    }
  }

  /** Repeats the run without requests, to see whether they cause the growth. */
  async #blame({ resource, growth }: Growing): Promise<Leak["per"]> {
    const [from, middle, to] = growth;
    const { found } = await this.#play(false, async (node) => {
      /**
       * Runs until the time of `b`. Returns the usage, and the increases since
       * `a`, as fractions of those in the first run.
       */
      const compare = async (a: Sample, b: Sample) => {
        let end: Sample;
        do end = await this.#step(node); while (end.ms < b.ms);
        const start = node.samples.find(({ ms }) => ms >= a.ms)!;
        const share = (name: keyof Sample) =>
          (end[name] - start[name]) / (b[name] - a[name]);
        const level = end[resource] / b[resource];
        return { level, growth: share(resource), rpcs: share("rpcs") };
      };
      // If the runs are alike halfway, skip the rest. Otherwise compare their
      // second halves, which the warm-up doesn't distort.
      const half = await compare(from, middle);
      return Math.min(half.level, half.growth) > ALIKE
        ? half
        : await compare(middle, to);
    });
    if ("verdict" in found) return undefined;
    const sendsRpcs = (to.rpcs - from.rpcs) * MAX_REQUESTS_PER_MESSAGE >
      to.requests - from.requests;
    if (found.growth > 1 / 2) return sendsRpcs ? "message" : "hour";
    // If each request starts retries that never end, the messages come faster and faster.
    const rate = (a: Sample, b: Sample) => (b.rpcs - a.rpcs) / (b.ms - a.ms);
    const isSteady = rate(middle, to) < 1.4 * rate(from, middle);
    return sendsRpcs && isSteady && found.rpcs < 1 / 2 ? "message" : "request";
  }
}

/** Returns a verdict if nothing has grown for long enough. */
function acquit(samples: readonly Sample[]): NoLeak | NoVerdict | undefined {
  const plateau = plateauOf(samples);
  if (plateau === undefined) return undefined;
  const { from, to, visibleBytes } = plateau;
  const gain = (name: keyof Sample) => to[name] - from[name];
  // A message that asks for no reply can't leave a callback behind.
  const sends = gain("rpcs") * MAX_REQUESTS_PER_MESSAGE >= gain("requests");
  const messages = sends
    ? gain("rpcs")
    : gain("requests") + gain("serviceCalls");
  const smallestLeak = Math.ceil(visibleBytes / messages);
  const isLongEnough = smallestLeak <= MAX_HIDDEN;
  const needsNoPeers = to.unanswered === 0 &&
    gain("replies") >= gain("requests") / 2;
  if (sends || needsNoPeers) {
    return isLongEnough
      ? { verdict: "no-leak", messages, bytes: to.bytes, smallestLeak }
      : undefined;
  }
  return isLongEnough || gain("ms") >= MAX_SILENT_MS
    ? { verdict: "unknown", reason: "too-few" }
    : undefined;
}
