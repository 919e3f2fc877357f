/** Tries seeds until one does not pass. */
import type { Finding } from "../../../checkers/history.ts";
import { createWorkload } from "../../../maelstrom/workloads.ts";
import { cutRun } from "../../../search/programs/cut_run.ts";
import { drawRun } from "../../../search/programs/draw_run.ts";
import type { Demands } from "../../../search/judge.ts";
import type { PlayedRun } from "../../../search/programs/play_run.ts";
import { WorkerError } from "../../../search/watched_worker.ts";
import type { Search } from "./options.ts";
import type { Player } from "../../../search/workers.ts";

/** It is a failure if this many requests of one type all fail. Fewer may be bad luck. */
const ENOUGH_REQUESTS = 100;

/** A seed and its run. */
export interface SeedRun {
  seed: number;
  demands: Demands;
  played: PlayedRun;
}

/** The number of requests of one type, and of those that succeeded. */
export interface Tally {
  sent: number;
  ok: number;
  /** The lowest seed with such a request. */
  firstSeed: number;
}

/** The state of a search. */
export class Seeds {
  passed = 0;
  /** The requests of the seeds that passed, by type. */
  readonly tallies: Map<string, Tally> = new Map();
  /** The first hint of the lowest seed that passed with one. */
  hint: { seed: number; finding: Finding } | undefined;
  readonly #search: Search;
  readonly #player: Player;

  constructor(search: Search, player: Player) {
    this.#search = search;
    this.#player = player;
  }

  /**
   * Runs the seeds. Returns the lowest one that does not pass, or else the last one.
   *
   * @param onPassed Called after each seed that passed.
   */
  async run(onPassed: () => void): Promise<SeedRun> {
    const { firstSeed, seeds, maxMs, demands } = this.#search;
    const untilMs = performance.now() + maxMs;
    const failed: SeedRun[] = [];
    let last: SeedRun | undefined;
    let next = firstSeed;
    const goesOn = () =>
      failed.length === 0 && next < firstSeed + seeds &&
      (next === firstSeed || performance.now() < untilMs);
    await Promise.all(Array.from({ length: this.#player.size }, async () => {
      while (goesOn()) {
        last = await this.#play(next++, demands);
        if (last.played.result.outcome !== "valid") return failed.push(last);
        this.#count(last);
        onPassed();
      }
    }));
    return failed.sort((a, b) => a.seed - b.seed)[0] ??
      await this.#neverSucceeded() ?? last!;
  }

  async #play(seed: number, demands: Demands): Promise<SeedRun> {
    const { space, cut = {} } = this.#search;
    const run = cutRun(drawRun(space, seed), cut);
    const played = await this.#player.play(run, demands).catch((error) => {
      if (error.kind !== "stalled") throw error;
      throw new WorkerError("stalled", `seed ${seed}: ${error.message}`);
    });
    return { seed, demands, played };
  }

  #count({ seed, played }: SeedRun): void {
    this.passed++;
    const [finding] = played.result.hints;
    if (finding && seed < (this.hint?.seed ?? Infinity)) {
      this.hint = { seed, finding };
    }
    for (const { request, status } of played.result.history) {
      const { type } = request!;
      const tally = this.tallies.get(type) ??
        { sent: 0, ok: 0, firstSeed: seed };
      this.tallies.set(type, tally);
      tally.sent++;
      tally.firstSeed = Math.min(tally.firstSeed, seed);
      if (status === "ok") tally.ok++;
    }
  }

  /** Makes Maelstrom's check that each type of request succeeds, on all seeds together. */
  async #neverSucceeded(): Promise<SeedRun | undefined> {
    const { space: { test }, demands, firstSeed: seed, cut } = this.#search;
    if (cut !== undefined) return undefined; // it may have only requests that must fail
    const { optional = [] } = createWorkload(test.workload, { ...test, seed });
    const isDead = [...this.tallies.values()].every(({ ok }) => ok === 0);
    const [first] = [...this.tallies]
      .filter(([type, { ok, sent }]) =>
        ok === 0 && !optional.includes(type) &&
        (sent >= ENOUGH_REQUESTS || isDead)
      )
      .sort(([, a], [, b]) => a.firstSeed - b.firstSeed);
    if (first === undefined) return undefined;
    const [mustSucceed, { firstSeed }] = first;
    return await this.#play(firstSeed, { ...demands, mustSucceed });
  }
}
