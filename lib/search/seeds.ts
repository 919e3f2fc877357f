/** Tries seeds on all cores. */
import { cautionsOf } from "../report/hints.ts";
import type { Cut, Engine, Played } from "./engine.ts";
import type { Demands } from "./judge.ts";
import { WorkerError } from "./watched_worker.ts";

/** It is a failure if this many requests of one type all fail. Fewer may be bad luck. */
const ENOUGH_REQUESTS = 100;
/** With this many, further seeds would only cost time. */
const HOPELESS_REQUESTS = 300;

/** The seeds to try. */
export interface SeedPlan {
  firstSeed: number;
  /** The number of seeds; `Infinity` if only time limits them. */
  seeds: number;
  /** The time after which no further seed starts; `Infinity` without a limit. */
  maxMs: number;
  /** Whether seeds go on after one has not passed. */
  playsAll: boolean;
  demands: Demands;
  /** The part of the only seed's run that is played. */
  cut: Cut | undefined;
}

/** The number of requests of one type, and of those that succeeded. */
interface Tally {
  sent: number;
  ok: number;
  /** The lowest seed with such a request. */
  firstSeed: number;
}

/** The state of a search. */
export class Seeds {
  passed = 0;
  /** The seeds that did not pass. */
  readonly failed: number[] = [];
  /** The requests of the seeds that passed, by type. */
  readonly tallies: Map<string, Tally> = new Map();
  /** The hint of the lowest seed that passed with one: of a stricter check, and of the start gate. */
  readonly hints: { seed: number; text: string }[] = [];
  readonly #plan: SeedPlan;
  readonly #engine: Engine;

  constructor(plan: SeedPlan, engine: Engine) {
    this.#plan = plan;
    this.#engine = engine;
  }

  /**
   * Runs the seeds. Returns the lowest one that does not pass, or else the last one.
   *
   * @param width The number of seeds that run at once.
   * @param onEnded Called after each seed.
   */
  async run(width: number, onEnded: () => void): Promise<Played> {
    const { firstSeed, seeds, maxMs, playsAll, demands } = this.#plan;
    const untilMs = performance.now() + maxMs;
    let found: Played | undefined;
    let last: Played | undefined;
    let next = firstSeed;
    const goesOn = () =>
      (playsAll || found === undefined) && next < firstSeed + seeds &&
      this.#alwaysFailing(HOPELESS_REQUESTS).length === 0 &&
      (next === firstSeed || performance.now() < untilMs);
    // Among all seeds, a failure matters more than a missing verdict.
    const rank = ({ result }: Played) =>
      Number(playsAll && result.outcome === "unknown");
    await Promise.all(Array.from({ length: width }, async () => {
      while (goesOn()) {
        last = await this.#play(next++, demands);
        if (last.result.outcome === "valid") this.#count(last);
        else {
          this.failed.push(last.seed);
          [found] = [last, found ?? last]
            .sort((a, b) => rank(a) - rank(b) || a.seed - b.seed);
        }
        onEnded();
      }
    }));
    this.failed.sort((a, b) => a - b);
    return found ?? await this.#neverSucceeded() ?? last!;
  }

  async #play(seed: number, demands: Demands): Promise<Played> {
    const { cut = {}, seeds } = this.#plan;
    try {
      return await this.#engine.play({ seed, cut, demands });
    } catch (error) {
      const isOfSeed = error instanceof WorkerError && seeds > 1 &&
        (error.kind === "stalled" || error.kind === "forbidden");
      if (isOfSeed) error.message = `seed ${seed}: ${error.message}`;
      throw error;
    }
  }

  #count({ seed, result }: Played): void {
    this.passed++;
    const [finding] = result.hints;
    const strict = finding &&
      `${finding.text}. Maelstrom accepts that, but --strict doesn't`;
    [strict, ...cautionsOf(result)].forEach((text, i) => {
      if (text && seed < (this.hints[i]?.seed ?? Infinity)) {
        this.hints[i] = { seed, text };
      }
    });
    for (const { request, status } of result.history) {
      const { type } = request!;
      const tally = this.tallies.get(type) ??
        { sent: 0, ok: 0, firstSeed: seed };
      this.tallies.set(type, tally);
      tally.sent++;
      tally.firstSeed = Math.min(tally.firstSeed, seed);
      if (status === "ok") tally.ok++;
    }
  }

  /** Returns the types of which at least `least` requests were sent and none succeeded, the earliest first. */
  #alwaysFailing(least: number): [string, Tally][] {
    return [...this.tallies]
      .filter(([type, { ok, sent }]) =>
        ok === 0 && sent >= least && !this.#engine.optional.includes(type)
      )
      .sort(([, a], [, b]) => a.firstSeed - b.firstSeed);
  }

  /** Makes Maelstrom's check that each type of request succeeds, on all seeds together. */
  async #neverSucceeded(): Promise<Played | undefined> {
    const { demands, cut } = this.#plan;
    if (cut !== undefined) return undefined; // it may have only requests that must fail
    const isDead = [...this.tallies.values()].every(({ ok }) => ok === 0);
    const [first] = this.#alwaysFailing(isDead ? 1 : ENOUGH_REQUESTS);
    if (first === undefined) return undefined;
    const [mustSucceed, { firstSeed }] = first;
    return await this.#play(firstSeed, { ...demands, mustSucceed });
  }
}
