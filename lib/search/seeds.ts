/** Tries seeds on all cores. */
import { joinCoverage } from "../report/blind_spots.ts";
import type { Coverage } from "../runtimes/runtime.ts";
import { cautionsOf } from "../report/hints.ts";
import { problemText } from "../report/short_run.ts";
import { Exercised } from "../runner/exercised.ts";
import { type Race, raceKey } from "../runner/threads/races.ts";
import {
  type Cut,
  type Engine,
  type IsWanted,
  type Played,
  unlessDropped,
} from "./engine.ts";
import { type Demands, hasOnlyRaces } from "./judge.ts";
import { WorkerError } from "./watched_worker.ts";

/** It is a failure if this many requests of one type all fail. Fewer may be bad luck. */
const ENOUGH_REQUESTS = 100;
/** With this many, further seeds would only cost time. */
const HOPELESS_REQUESTS = 300;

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
  readonly hints: Map<string, { seed: number; text: string }> = new Map();
  /** For each pair of places, the data race of the lowest seed. */
  readonly races: Map<string, Required<Race>> = new Map();
  /** The kinds of bugs that the seeds could show. */
  coverage: Coverage | undefined;
  /** How far the seeds that broke no check have tested replication and partitions. */
  readonly exercised: Exercised = new Exercised();
  readonly #plan: SeedPlan;
  readonly #engine: Engine;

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
    const { firstSeed, seeds, maxMs, playsAll, demands, step = 1 } = this.#plan;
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
    await Promise.all(Array.from({ length: width }, async () => {
      while (isWanted(next, false)) {
        const seed = next;
        next += step;
        const played = await unlessDropped(
          this.#play(seed, demands, (hasStarted) => isWanted(seed, hasStarted)),
        );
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

  async #play(
    seed: number,
    demands: Demands,
    isWanted?: IsWanted,
  ): Promise<Played> {
    const { cut = {}, seeds } = this.#plan;
    try {
      return await this.#engine.play({ seed, cut, demands }, isWanted);
    } catch (error) {
      const isOfSeed = error instanceof WorkerError && seeds > 1 &&
        (error.kind === "stalled" || error.kind === "forbidden");
      if (isOfSeed) error.message = `seed ${seed}: ${error.message}`;
      throw error;
    }
  }

  #count({ seed, result, unconfirmed }: Played): void {
    if (unconfirmed) {
      const text =
        `one run failed, but not again with few other runs. The cause is a busy machine or a rare bug: ${
          problemText(unconfirmed)
        }`;
      this.hints.set(`unconfirmed ${seed}`, { seed, text });
    }
    this.coverage = joinCoverage([this.coverage, ...result.coverage ?? []]);
    this.exercised.add(result);
    const strict = result.hints.map(({ check, text }) =>
      [check, `${text}. Maelstrom accepts that, but --strict doesn't`] as const
    );
    for (const [kind, text] of [...strict, ...cautionsOf(result)]) {
      keepLowest(this.hints, kind, { seed, text });
    }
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

function keepLowest<T extends { seed: number }>(
  kept: Map<string, T>,
  key: string,
  value: T,
): void {
  if (value.seed < (kept.get(key)?.seed ?? Infinity)) kept.set(key, value);
}
