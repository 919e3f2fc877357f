/** Decides which seeds of a search may start, and which may go on. */
import type { Cut } from "./engine.ts";
import type { Demands } from "./judge.ts";

/** The seeds to try. */
export interface SeedPlan {
  firstSeed: number;
  /** The distance between two seeds; 1 by default. */
  step?: number;
  /** The number of seeds; `Infinity` if only time limits them. */
  seeds: number;
  /**
   * The time after which no further seed starts; `Infinity` without a limit.
   */
  maxMs: number;
  /**
   * Whether seeds go on after one has not passed, unless a flood or an endless
   * loop has ended it.
   */
  playsAll: boolean;
  demands: Demands;
  /** If only one seed is played: the part of its run to play. */
  cut: Cut | undefined;
}

/** Hands out the seeds of a plan to several loops that play side by side. */
export class SeedQueue {
  readonly #firstSeed: number;
  readonly #step: number;
  readonly #untilMs: number;
  readonly #stop: AbortSignal | undefined;
  #next: number;
  /** The lowest seed that is not wanted. */
  #endSeed: number;

  constructor(
    { firstSeed, seeds, maxMs, step = 1 }: SeedPlan,
    stop: AbortSignal | undefined,
  ) {
    this.#firstSeed = firstSeed;
    this.#next = firstSeed;
    this.#step = step;
    this.#untilMs = performance.now() + maxMs;
    this.#stop = stop;
    this.#endSeed = firstSeed + seeds * step;
  }

  /**
   * Yields the next seed that no loop has taken, for as long as one may start.
   */
  *take(): Generator<number> {
    while (this.isWanted(this.#next, false)) {
      const seed = this.#next;
      this.#next += this.#step;
      yield seed;
    }
  }

  /**
   * Whether a seed may start or go on. The time limit spares the first seed and
   * those that have started.
   */
  isWanted(seed: number, hasStarted: boolean): boolean {
    if (this.#stop?.aborted || seed >= this.#endSeed) return false;
    return hasStarted || seed === this.#firstSeed ||
      performance.now() < this.#untilMs;
  }

  /** Drops a seed and all higher ones. */
  dropFrom(seed: number): void {
    this.#endSeed = Math.min(this.#endSeed, seed);
  }
}
