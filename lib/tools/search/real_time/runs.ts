/**
 * Plays runs side by side in real time, as many as the machine can take. Short
 * runs mostly wait.
 */
import { Random } from "../../../util/random.ts";
import type { Capacity } from "../../process/capacity.ts";
import type { Machine } from "../../process/machine.ts";
import type { TestRun } from "../../runner/run.ts";
import { Dropped, type IsWanted } from "../engine.ts";
import type { Demands } from "../judge.ts";
import type { ScriptedRun } from "../programs/draw_run.ts";
import { type PlayedRun, playRun } from "../programs/play_run.ts";

/**
 * In a run with stalls, the share of inputs that are held back for up to a
 * stall's length. Scripted stalls alone would rarely hit a real node's short
 * steps.
 */
const STALL_CHANCE = 0.05;

/** Creates the machine for a run. `holdMs` draws the delay of each input. */
type OpenMachine = (holdMs: () => number) => Machine;

/**
 * A queue of runs. They start one after the other, because starting costs the
 * most CPU time.
 */
export class Runs {
  /** The largest number of nodes at once. A single run may have more. */
  maxNodes: number;
  readonly #capacity: Capacity;
  readonly #open: OpenMachine;
  readonly #signal: AbortSignal;
  #runningNodes = 0;
  /** Resolves when the latest run has been set up. */
  #latest: Promise<void> = Promise.resolve();
  /**
   * On a busy machine, no run starts before this time. The rest lasts as long
   * as the latest start took.
   */
  #restsUntilMs = 0;

  /** @param signal Ends all runs. */
  constructor(
    capacity: Capacity,
    open: OpenMachine,
    signal: AbortSignal,
  ) {
    this.maxNodes = capacity.processes;
    this.#capacity = capacity;
    this.#open = open;
    this.#signal = signal;
  }

  /** The number of nodes that are running. */
  get nodes(): number {
    return this.#runningNodes;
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
    const setUp = Promise.withResolvers<void>();
    this.#latest = setUp.promise;
    const mayStart = () => !this.#signal.aborted && isWanted(false);
    const mayContinue = () => !this.#signal.aborted && isWanted(true);
    try {
      await previous;
      while (mayStart()) {
        if (await this.#hasRoom(run.nodeIds.length)) break;
      }
      if (!mayStart()) throw new Dropped();
      this.#restAfter(setUp.promise);
      return await this.#playNow(run, demands, mayContinue, setUp.resolve);
    } finally {
      setUp.resolve();
    }
  }

  /**
   * Times a start that begins now, so that a busy machine rests for as long
   * afterwards.
   */
  #restAfter(setUp: Promise<void>): void {
    const startMs = performance.now();
    setUp.then(() => {
      const nowMs = performance.now();
      const tookMs = nowMs - startMs;
      this.#restsUntilMs = nowMs + tookMs;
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
    mayContinue: () => boolean,
    onSetUp: () => void,
  ): Promise<PlayedRun> {
    const nodeCount = run.nodeIds.length;
    this.#runningNodes += nodeCount;
    let isDropped = false;
    const onProgress = (test: TestRun) => {
      // A test's clock starts once its nodes are set up.
      if (test.progress.nowMs > 0) onSetUp();
      isDropped ||= !mayContinue();
      if (isDropped) test.abandon("it was dropped");
    };
    const machine = this.#open(createInputDelays(run));
    const inRealTime = { ...run, pace: undefined };
    const played = await playRun(inRealTime, demands, machine, onProgress)
      .finally(() => this.#runningNodes -= nodeCount);
    if (isDropped || !mayContinue()) throw new Dropped();
    return played;
  }

  /**
   * Whether the machine can take more nodes. Measuring the load takes a moment,
   * so a loop around this doesn't spin.
   */
  async #hasRoom(nodes: number): Promise<boolean> {
    if (this.#runningNodes === 0) return true;
    const load = await this.#capacity.load();
    if (this.#runningNodes + nodes > this.maxNodes || load === "full") {
      return false;
    }
    return load === "free" || performance.now() >= this.#restsUntilMs;
  }
}

/**
 * Returns a function that draws the time for which a node's new input is held
 * back, in ms.
 */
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
