/** Tries seeds on all cores. */
import { joinCoverage } from "../report/text/blind_spots.ts";
import type { Coverage } from "../runtimes/runtime.ts";
import { cautionsOf, type Hint } from "../report/analysis/hints.ts";
import { problemText } from "../report/text/short_run.ts";
import { Exercised } from "../runner/exercised.ts";
import { type Race, raceKey } from "../runner/threads/races.ts";
import { deferred } from "../util/deferred.ts";
import {
  type Cut,
  type Engine,
  type IsWanted,
  type Played,
  type Trial,
  unlessDropped,
  type WarmUp,
} from "./engine.ts";
import { type Demands, hasOnlyRaces } from "./judge.ts";
import { isServed, mayBeTooEarly } from "./programs/warm_up.ts";
import { WorkerError } from "./watched_worker.ts";

/** It is a failure if this many requests of one type all fail. Fewer may be bad luck. */
const ENOUGH_REQUESTS = 100;
/** With this many, further seeds would only cost time. */
const HOPELESS_REQUESTS = 300;
/** One of this many seeds doesn't wait until the nodes serve, because their start may have bugs, too. */
const EARLY_EVERY = 10;

/** The seeds to try. */
export interface SeedPlan {
  firstSeed: number;
  /** The distance between two seeds; 1 by default. */
  step?: number;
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
  /** Whether any got an answer, even one such as "key does not exist". */
  isServed?: true;
  /** The lowest seed with such a request. */
  firstSeed: number;
}

/** The state of a search. */
export class Seeds {
  passed = 0;
  /** The seeds that did not pass. */
  readonly failed: number[] = [];
  /** The requests of the seeds that broke no check, by type. */
  readonly tallies: Map<string, Tally> = new Map();
  /** The number of seeds that broke no check, but had a data race. */
  onlyRaced = 0;
  /** For each kind of hint, that of the lowest seed. */
  readonly hints: Map<string, { seed: number; lines: Hint }> = new Map();
  /** For each pair of places, the data race of the lowest seed. */
  readonly races: Map<string, Required<Race>> = new Map();
  /** The kinds of bugs that the seeds could show. */
  coverage: Coverage | undefined;
  /** How far the seeds that broke no check have tested replication and partitions. */
  readonly exercised: Exercised = new Exercised();
  /** It is measured only once a seed has had requests that the nodes didn't serve. */
  warmUp: WarmUp | undefined;
  readonly #plan: SeedPlan;
  readonly #engine: Engine;
  #warmingUp: Promise<WarmUp> | undefined;
  /** The wait with which further seeds start, in ms. */
  #waitMs: number | undefined;

  constructor(plan: SeedPlan, engine: Engine) {
    this.#plan = plan;
    this.#engine = engine;
  }

  /**
   * Runs the seeds. Returns the lowest one that does not pass, or else the last one.
   * A data race that broke no check may hide a worse bug, so the search goes on after it.
   *
   * @param width The number of seeds that run at once.
   * @param onEnded Called after each seed.
   */
  async run(width: number, onEnded: () => void): Promise<Played> {
    const { firstSeed, seeds, maxMs, playsAll, step = 1 } = this.#plan;
    const untilMs = performance.now() + maxMs;
    let found: Played | undefined;
    let raced: Played | undefined;
    let last: Played | undefined;
    let next = firstSeed;
    const isWanted = (seed: number, hasStarted: boolean) =>
      (playsAll || found === undefined) && seed < firstSeed + seeds * step &&
      this.#alwaysFailing(HOPELESS_REQUESTS).length === 0 &&
      (hasStarted || seed === firstSeed || performance.now() < untilMs);
    // Among all seeds, a failure matters more than a missing verdict.
    const rank = ({ result }: Played) =>
      Number(playsAll && result.outcome === "unknown");
    const firstPlayed = deferred<void>();
    await Promise.all(Array.from({ length: width }, async (_, lane) => {
      // The first seed decides whether the others wait. That must not depend on the number of cores.
      const { warmUp, isRealTime } = this.#engine;
      if (lane > 0 && warmUp && !isRealTime) await firstPlayed.promise;
      while (isWanted(next, false)) {
        const seed = next;
        next += step;
        const played = await unlessDropped(
          this.#playWhenServed(
            seed,
            (hasStarted) => isWanted(seed, hasStarted),
          ),
        );
        firstPlayed.resolve();
        if (played === undefined) return;
        last = played;
        this.#noteRaces(last);
        if (last.result.outcome === "valid") this.passed++;
        else this.failed.push(last.seed);
        if (last.result.outcome === "valid") this.#count(last);
        else if (hasOnlyRaces(last.result)) {
          this.#count(last);
          this.onlyRaced++;
          if (last.seed < (raced?.seed ?? Infinity)) raced = last;
        } else {
          [found] = [last, found ?? last]
            .sort((a, b) => rank(a) - rank(b) || a.seed - b.seed);
        }
        onEnded();
      }
    }));
    this.failed.sort((a, b) => a - b);
    if (found?.result.outcome === "unknown") return raced ?? found;
    return found ?? await this.#neverSucceeded() ?? raced ?? last!;
  }

  #noteRaces({ seed, result: { races = [] } }: Played): void {
    for (const race of races) {
      keepLowest(this.races, raceKey(race), { ...race, seed });
    }
  }

  /** Plays a seed. If it passes, but came before the nodes served, it is played again after a wait. */
  async #playWhenServed(seed: number, isWanted: IsWanted): Promise<Played> {
    const { cut, demands, firstSeed } = this.#plan;
    const play = (cut: Cut) => this.#play({ seed, cut, demands }, isWanted);
    const isFirst = seed === firstSeed;
    if (cut || !isFirst && seed % EARLY_EVERY === 0) return play(cut ?? {});
    if (this.#waitMs) return play({ waitMs: this.#waitMs });
    const played = await play({});
    const { outcome, history } = played.result;
    if (outcome !== "valid" || !mayBeTooEarly(history)) return played;
    const { waitMs, failure } = await this.#warmUp() ?? {};
    if (failure !== undefined) {
      const text =
        `requests were refused, and a further run without faults then failed: ${failure}`;
      keepLowest(this.hints, "warm-up", { seed, lines: [text] });
    }
    if (isFirst || this.#engine.isRealTime) this.#waitMs = waitMs;
    return waitMs ? play({ waitMs }) : played;
  }

  async #warmUp(): Promise<WarmUp | undefined> {
    return this.warmUp = await (this.#warmingUp ??= this.#engine.warmUp?.());
  }

  async #play(trial: Trial, isWanted?: IsWanted): Promise<Played> {
    const { seeds } = this.#plan;
    try {
      return await this.#engine.play(trial, isWanted);
    } catch (error) {
      const isOfSeed = error instanceof WorkerError && seeds > 1 &&
        (error.kind === "stalled" || error.kind === "forbidden");
      if (isOfSeed) error.message = `seed ${trial.seed}: ${error.message}`;
      throw error;
    }
  }

  #count({ seed, result, unconfirmed }: Played): void {
    if (unconfirmed) {
      const text =
        `one run failed, but not again with few other runs. The cause is a busy machine or a rare bug: ${
          problemText(unconfirmed)
        }`;
      this.hints.set(`unconfirmed ${seed}`, { seed, lines: [text] });
    }
    this.coverage = joinCoverage([this.coverage, ...result.coverage ?? []]);
    this.exercised.add(result);
    for (const { check, text } of result.hints) {
      const hint = `${text}. Maelstrom accepts that, but --strict doesn't`;
      keepLowest(this.hints, check, { seed, lines: hint.split("\n") });
    }
    for (const [kind, lines] of cautionsOf(result)) {
      keepLowest(this.hints, kind, { seed, lines });
    }
    for (const entry of result.history) {
      const { request, status } = entry;
      const { type } = request!;
      const tally = this.tallies.get(type) ??
        { sent: 0, ok: 0, firstSeed: seed };
      this.tallies.set(type, tally);
      tally.sent++;
      tally.firstSeed = Math.min(tally.firstSeed, seed);
      if (status === "ok") tally.ok++;
      if (isServed(entry)) tally.isServed = true;
    }
  }

  /** Returns the types of which at least `least` requests were sent and none succeeded: the refused ones first, then the earliest. */
  #alwaysFailing(least: number): [string, Tally][] {
    const excused = [...this.#engine.optional, ...this.warmUp?.succeeded ?? []];
    return [...this.tallies]
      .filter(([type, { ok, sent }]) =>
        ok === 0 && sent >= least && !excused.includes(type)
      )
      // Reads fail, too, if all writes are refused.
      .sort(([, a], [, b]) =>
        Number(!b.isServed) - Number(!a.isServed) || a.firstSeed - b.firstSeed
      );
  }

  /** Makes Maelstrom's check that each type of request succeeds, on all seeds and the warm-up together. */
  async #neverSucceeded(): Promise<Played | undefined> {
    const { demands, cut } = this.#plan;
    if (cut !== undefined) return undefined; // it may have only requests that must fail
    const isDead = [...this.tallies.values()].every(({ ok }) => ok === 0);
    if (this.#alwaysFailing(isDead ? 1 : ENOUGH_REQUESTS).length === 0) return;
    const { succeeded = [], waitMs } = await this.#warmUp() ?? {};
    const least = isDead && succeeded.length === 0 ? 1 : ENOUGH_REQUESTS;
    const [first] = this.#alwaysFailing(least);
    if (first === undefined) return undefined;
    const [mustSucceed, { firstSeed: seed }] = first;
    return await this.#play({
      seed,
      cut: waitMs ? { waitMs } : {},
      demands: { ...demands, mustSucceed },
    });
  }
}

function keepLowest<T extends { seed: number }>(
  kept: Map<string, T>,
  key: string,
  value: T,
): void {
  if (value.seed < (kept.get(key)?.seed ?? Infinity)) kept.set(key, value);
}
