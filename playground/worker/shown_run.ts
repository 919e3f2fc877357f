/**
 * A run that can step back instantly, although its simulation can only be
 * repeated from the start. It keeps snapshots of recent steps for that purpose.
 *
 * The simulation runs in "slices" of a few ms of real time, so that the worker
 * stays responsive.
 */
import { nextMacrotask } from "../../lib/testing/unit/macrotask.ts";
import {
  Simulation,
  type SimulationOptions,
  type Snapshot,
} from "../../lib/testing/sim/mod.ts";
import { Playback } from "./playback.ts";
import type { Point } from "../protocol.ts";
import { restartLoopTimer } from "./loop_guard.ts";
import type { OwnConsole } from "./own_console.ts";
import { countPending, StepHistory } from "./step_history.ts";

/** The length of a slice, in ms of real time. */
const SLICE_MS = 12;
/**
 * The states of this many steps at the end of a slice are kept, because the
 * user may pause there and step back.
 */
const KEPT_AT_SLICE_END = 30;
/** A state counts as one more for each this many pending RPCs, which take long to copy. */
const PENDING_PER_STATE = 200;
/** The clock is read only once in this many steps, to save time. */
const STEPS_PER_CHECK = 16;
/** The states of this many steps before the target of a seek are kept. */
const KEPT_BEFORE_TARGET = 200;

/**
 * A run with a current state. After a step back, that state comes from the
 * {@linkcode StepHistory}. The simulation catches up when it is needed, or
 * while the worker is idle.
 */
export class ShownRun {
  readonly playback: Playback;
  readonly #options: SimulationOptions;
  readonly #output: OwnConsole;
  readonly #signalAlive: () => void;
  readonly #states = new StepHistory();
  /**
   * The current state if it comes from the history, rather than from the
   * simulation.
   */
  #past: Snapshot | undefined;
  /** The simulation's state until it moves. Copying thousands of pending RPCs takes time. */
  #present: Snapshot | undefined;

  /**
   * @param signalAlive Called regularly during long work, to show that the worker
   * isn't stuck.
   */
  constructor(
    options: SimulationOptions,
    output: OwnConsole,
    signalAlive: () => void,
  ) {
    this.#options = options;
    this.#output = output;
    this.#signalAlive = signalAlive;
    this.#ignoreOutput();
    this.playback = new Playback(options);
    // The first snapshot makes the simulation record the messages in flight.
    this.playback.simulation.snapshot();
  }

  /** The current state. */
  get state(): Snapshot {
    return this.#past ??
      (this.#present ??= this.playback.simulation.snapshot());
  }

  /**
   * Whether a step added no event to the trace. It is `false` if the step's
   * state wasn't kept.
   */
  isSilent(step: number): boolean {
    const events = this.stateAfter(step)?.events;
    return events !== undefined && events === this.stateAfter(step - 1)?.events;
  }

  /** Whether the simulation is not at the current state. */
  get isPast(): boolean {
    return this.#past !== undefined;
  }

  /** Returns the state after a step, if it was kept. */
  stateAfter(step: number): Snapshot | undefined {
    return this.#states.at(step);
  }

  /**
   * Advances towards a time or step, for at most one slice.
   *
   * @param isStopped Returns `true` to stop before the next step.
   */
  async advance(
    to: { atMs: number; step: number },
    isStopped: () => boolean = () => false,
  ): Promise<void> {
    await this.sync();
    const shouldPause = this.#createPauseCheck(to);
    const when = () => isStopped() || shouldPause();
    await this.#runSlice(() =>
      this.playback.simulation.runUntil({ ...to, when })
    );
  }

  /** Goes to a time or step. If that step's state was kept, nothing is simulated. */
  async goTo(to: Point): Promise<void> {
    const kept = "step" in to ? this.#states.at(to.step) : undefined;
    if (kept !== undefined) {
      const { steps } = this.playback.simulation;
      this.#past = steps === kept.steps ? undefined : kept;
      return;
    }
    this.#past = undefined;
    await this.#simulateTo(to);
  }

  /** Brings the simulation to the current state. */
  async sync(): Promise<void> {
    if (this.#past === undefined) return;
    await this.#simulateTo({ step: this.#past.steps });
    this.#past = undefined;
  }

  /**
   * Spends one slice on work that makes later calls faster.
   *
   * @returns Whether more work remains.
   */
  async prepare(): Promise<boolean> {
    if (this.#past === undefined) {
      this.#ignoreOutput();
      restartLoopTimer();
      return this.playback.prepare(SLICE_MS);
    }
    const { steps: step } = this.#past;
    await this.#runSlice(() =>
      this.playback.goTo({ step, when: this.#createPauseCheck({ step }) })
    );
    if (this.playback.simulation.steps === step) this.#past = undefined;
    return true;
  }

  /**
   * Returns the hash of the whole run. It uses a separate simulation, which is
   * faster because it never has to go back.
   */
  async hash(): Promise<string> {
    const { interventions } = this.playback;
    const simulation = new Simulation({ ...this.#options, interventions });
    while (simulation.result === undefined) {
      const deadline = performance.now() + SLICE_MS;
      await simulation.runUntil({
        when: () => {
          restartLoopTimer(simulation.nowMs);
          return performance.now() >= deadline;
        },
      });
      this.#signalAlive();
      await nextMacrotask();
    }
    return simulation.result.hash;
  }

  /** Discards later states and output. Call it when the run has changed after the current step. */
  forgetLater(): void {
    const { steps } = this.playback.simulation;
    this.#present = undefined;
    this.#states.forgetAfter(steps - 1);
    this.#output.forgetAfter(steps);
  }

  async #simulateTo(to: Point): Promise<void> {
    let isPaused: boolean;
    do {
      isPaused = false;
      const shouldPause = this.#createPauseCheck(to);
      const when = () => {
        isPaused = shouldPause();
        return isPaused;
      };
      await this.#runSlice(() => this.playback.goTo({ ...to, when }));
      this.#signalAlive();
      await nextMacrotask();
    } while (isPaused);
  }

  /** Lets the simulation run for a slice of time, and keeps the output of the user's code. */
  async #runSlice(run: () => Promise<void>): Promise<void> {
    restartLoopTimer();
    this.#output.now = () => {
      const { steps: step, nowMs: atMs } = this.playback.simulation;
      return { step, atMs };
    };
    try {
      await run();
    } finally { // the user's code may have thrown an error
      this.#present = undefined;
      this.#output.markComplete(this.playback.simulation.steps);
      this.#ignoreOutput();
    }
  }

  /** Discards what the user's code prints from now on: the console keeps only lines that have a time. */
  #ignoreOutput(): void {
    this.#output.now = () => undefined;
  }

  /**
   * Returns a function to call before each step, which tells whether the slice
   * is over. That function also stores the states that the user may step back
   * to: the last ones of the slice, and those shortly before the target.
   */
  #createPauseCheck({ step = Infinity, atMs = Infinity }: {
    step?: number;
    atMs?: number;
  }): () => boolean {
    const { nowMs, steps } = this.playback.simulation;
    const deadline = performance.now() + SLICE_MS;
    // For a target in ms, the first step to keep can only be estimated. The
    // extra step avoids a division by zero.
    const meanStepMs = nowMs / (steps + 1);
    const keepFromMs = atMs - KEPT_BEFORE_TARGET * meanStepMs;
    const keepFromStep = step - KEPT_BEFORE_TARGET;
    let calls = 0;
    let stepsLeft = KEPT_AT_SLICE_END;
    let isLate = false;
    return () => {
      const { simulation } = this.playback;
      restartLoopTimer(simulation.nowMs); // the time limit for loops applies per step
      calls++;
      if (!isLate && calls % STEPS_PER_CHECK === 0) {
        isLate = performance.now() >= deadline;
      }
      const isNearTarget = simulation.steps >= keepFromStep ||
        simulation.nowMs >= keepFromMs;
      if (!isLate && !isNearTarget) return false;
      const state = simulation.snapshot();
      this.#states.add(state);
      if (!isLate) return false;
      // After its deadline, the slice goes on for the steps whose states it keeps.
      stepsLeft -= 1 + Math.floor(countPending(state) / PENDING_PER_STATE);
      return stepsLeft < 0;
    };
  }
}
