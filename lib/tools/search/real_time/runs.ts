/** Plays runs side by side in real time, as many as the machine can take. Short runs mostly wait. */
import { deferred } from "../../../util/deferred.ts";
import { Random } from "../../../util/random.ts";
import type { Capacity } from "../../process/capacity.ts";
import type { Machine } from "../../process/machine.ts";
import { Dropped, type IsWanted } from "../engine.ts";
import type { Demands } from "../judge.ts";
import type { ScriptedRun } from "../programs/draw_run.ts";
import { type PlayedRun, playRun } from "../programs/play_run.ts";

/** The share of inputs that wait for up to a stall's length in a crowded run. A scripted stall rarely meets a real node's short steps. */
const STALL_CHANCE = 0.05;

type Open = (holdMs: () => number) => Machine;

/** Starts cost the most CPU time, so runs start one after the other. */
export class Runs {
  /** The largest number of nodes at once. A single run may have more. */
  maxNodes: number;
  readonly #capacity: Capacity;
  readonly #open: Open;
  readonly #signal: AbortSignal;
  #nodes = 0;
  /** Resolves when the latest run has been set up. */
  #latest: Promise<void> = Promise.resolve();
  /** A busy machine rests until then, for as long as the latest start took. */
  #restsUntilMs = 0;

  /** @param signal Ends all runs. */
  constructor(
    capacity: Capacity,
    open: Open,
    signal: AbortSignal,
  ) {
    this.maxNodes = capacity.processes;
    this.#capacity = capacity;
    this.#open = open;
    this.#signal = signal;
  }

  /** The number of nodes that run. */
  get nodes(): number {
    return this.#nodes;
  }

  /**
   * Plays a run once the previous one is set up and the machine has room.
   *
   * @throws {Dropped}
   */
  async play(
    run: ScriptedRun,
    demands: Demands,
    isWanted: IsWanted,
  ): Promise<PlayedRun> {
    const previous = this.#latest;
    const setUp = deferred<void>();
    this.#latest = setUp.promise;
    const goesOn = (hasStarted: boolean) =>
      !this.#signal.aborted && isWanted(hasStarted);
    try {
      await previous;
      while (goesOn(false)) {
        if (await this.#hasRoom(run.nodeIds.length)) break;
      }
      if (!goesOn(false)) throw new Dropped();
      this.#restAfter(setUp.promise);
      return await this.#playNow(run, demands, goesOn, setUp.resolve);
    } finally {
      setUp.resolve();
    }
  }

  /** Times a start that begins now, so that a busy machine rests for as long afterwards. */
  #restAfter(setUp: Promise<void>): void {
    const startMs = performance.now();
    setUp.then(() => {
      const nowMs = performance.now();
      this.#restsUntilMs = nowMs + (nowMs - startMs);
    });
  }

  /**
   * Plays a run whose turn has come.
   *
   * @throws {Dropped} The run was no longer wanted.
   */
  async #playNow(
    run: ScriptedRun,
    demands: Demands,
    goesOn: IsWanted,
    onSetUp: () => void,
  ): Promise<PlayedRun> {
    const { length } = run.nodeIds;
    this.#nodes += length;
    let isDropped = false;
    const played = await playRun(
      { ...run, pace: undefined },
      demands,
      this.#open(createInputDelays(run)),
      (test) => {
        if (test.progress.nowMs > 0) onSetUp();
        isDropped ||= !goesOn(true);
        if (isDropped) test.abandon("it was dropped");
      },
    ).finally(() => this.#nodes -= length);
    if (isDropped || !goesOn(true)) throw new Dropped();
    return played;
  }

  /** Measuring the load takes a moment, so a caller may ask in a loop. */
  async #hasRoom(nodes: number): Promise<boolean> {
    if (this.#nodes === 0) return true;
    const load = await this.#capacity.load();
    return this.#nodes + nodes <= this.maxNodes && load !== "full" &&
      (load === "free" || performance.now() >= this.#restsUntilMs);
  }
}

/** Returns a function that draws the time for which a node's new input is held back, in ms. */
export function createInputDelays(
  { seed, pace, maxStallMs }: ScriptedRun,
): () => number {
  const random = new Random(seed, "holds");
  const busyMs = pace?.busyMs ?? 0;
  return () =>
    maxStallMs && random.chance(STALL_CHANCE)
      ? random.fraction() * maxStallMs
      : random.exponential() * busyMs;
}
