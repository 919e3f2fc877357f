/** Simulates a cluster of real nodes in virtual time. */
import { copyData } from "../../util/copy_data.ts";
import type { Finding, HistoryEntry } from "../checkers/history.ts";
import { checkRunLimit } from "./check_options.ts";
import type {
  Intervention,
  InterventionAction,
  InterventionOutcome,
} from "./cluster/intervention.ts";
import { Engine } from "./engine/engine.ts";
import type { StepLimit } from "./engine/event_loop.ts";
import { takeSnapshot } from "./engine/take_snapshot.ts";
import type { RunLimit, SimulationOptions } from "./options.ts";
import type { SimulationResult } from "./result.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * A simulation of real nodes in virtual time. The seed determines everything:
 * no real clock and no other random numbers are used, and one event happens at
 * a time.
 *
 * All consequences of an event happen before the next event. If a handler is
 * async, awaits an RPC or sends a message from a promise, the simulation drains
 * the microtask queue. Otherwise it takes a fast path, and waits for only four
 * rounds of microtasks (24 while earlier async handlers are unfinished).
 *
 * A simulation that {@linkcode Simulation.run} starts is "untracked": it doesn't
 * record the messages in flight, so it rejects steps, snapshots and
 * interventions. To track it, pass the option `interventions`, or take a step
 * or a snapshot first.
 *
 * A simulation copies the data that it gets and returns. Changing options,
 * interventions, snapshots or results afterwards doesn't affect it.
 *
 * Only one simulation runs at a time in a process. The others wait, so that an
 * unhandled promise rejection can be attributed to the right one.
 *
 * @example
 * ```ts
 * import { Simulation } from "@gyre/node/sim";
 * import { callbacks } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const run = () =>
 *   new Simulation({ seed: 7, nodes: 5, setUp: callbacks, faults: ["crash"] }).run();
 * const [first, second] = [await run(), await run()];
 * assertEquals(first.violations, []);
 * assertEquals(first.hash, second.hash);
 * ```
 */
export class Simulation {
  readonly #engine: Engine;
  #isRunning = false;
  #wasRunCalled = false;
  /** The user's copy of the result. */
  #result: SimulationResult | undefined;

  /**
   * Creates a simulation without starting it.
   *
   * @throws {TypeError} An option doesn't exist or has the wrong type.
   * @throws {RangeError} An option is out of range.
   */
  constructor(options: SimulationOptions) {
    this.#engine = new Engine(options);
  }

  /**
   * Runs the simulation to its end.
   *
   * @throws {Error} `run` was called before, or the simulation is running.
   */
  async run(): Promise<SimulationResult> {
    if (this.#wasRunCalled) {
      throw new Error("Cannot run a simulation twice: create a new one");
    }
    this.#checkNotRunning();
    this.#wasRunCalled = true;
    await this.#continue(undefined);
    const { result } = this;
    if (result === undefined) {
      throw new Error("a simulation without a limit stopped before its end");
    }
    return result;
  }

  /**
   * Runs the next step.
   *
   * @returns `false` if no step was left to run.
   * @throws {Error} The simulation is running, or `run` started it untracked.
   */
  async step(): Promise<boolean> {
    const { steps } = this;
    await this.runUntil({ step: steps + 1 });
    return this.steps > steps;
  }

  /**
   * Runs the simulation until it reaches a limit or ends. Stopping does not
   * change the result.
   *
   * @example Stop at a condition, and inspect the simulation
   * ```ts
   * import { callbacks } from "@gyre/node";
   * import { callbacksWorkload, Simulation } from "@gyre/node/sim";
   * import { assert, assertEquals } from "@std/assert";
   *
   * const simulation = new Simulation({
   *   seed: 1,
   *   setUp: callbacks,
   *   workload: callbacksWorkload,
   * });
   * await simulation.runUntil({
   *   when: () => simulation.snapshot().nodes[0]!.pending.length > 0,
   * });
   * const { nodes: [n0], nowMs } = simulation.snapshot();
   * assert(nowMs > 0 && n0!.pending[0]!.left > 0);
   * assertEquals((await simulation.run()).outcome, "pass");
   * ```
   *
   * @throws {Error} The simulation is running, or `run` started it untracked.
   * @throws {RangeError} `limit.step` or `limit.atMs` is `NaN`.
   * @throws {TypeError} `limit.when` has returned a promise.
   */
  async runUntil(limit: RunLimit): Promise<void> {
    const { step = Infinity, atMs = Infinity, when } = limit;
    checkRunLimit(limit);
    this.#engine.planWithTracking();
    await this.#continue({ step, atUs: toMicroseconds(atMs), when });
  }

  /** The number of steps so far. A step is one event with all its consequences. */
  get steps(): number {
    return this.#engine.loop.stepCount;
  }

  /**
   * The simulated time, in ms. This is the time of the last step, or the time
   * limit at which {@linkcode Simulation.runUntil} stopped.
   */
  get nowMs(): number {
    return this.#engine.loop.reachedUs / 1000;
  }

  /**
   * The result; `undefined` until the simulation has ended. It is the same object that
   * {@linkcode Simulation.run} returns.
   */
  get result(): SimulationResult | undefined {
    this.#result ??= copyData(this.#engine.result);
    return this.#result;
  }

  /**
   * The clients' operations so far. Operations without a reply have the status
   * "info". The list is a copy that the simulation keeps up to date, but never reads.
   */
  get history(): readonly HistoryEntry[] {
    return this.#engine.clients.mirroredHistory;
  }

  /**
   * Changes the simulation at the current time, before the next event. The
   * intervention becomes part of the run: another simulation with the same
   * options and {@linkcode Simulation.interventions} has the same result.
   *
   * @example
   * ```ts
   * import { echo } from "@gyre/node";
   * import { echoWorkload, Simulation } from "@gyre/node/sim";
   * import { assertEquals } from "@std/assert";
   *
   * const options = { seed: 1, setUp: echo, workload: echoWorkload };
   * const simulation = new Simulation(options);
   * await simulation.runUntil({ atMs: 1000 });
   * await simulation.intervene({ kind: "crash", node: "n1" });
   * await simulation.runUntil({ atMs: 3000 });
   * await simulation.intervene({ kind: "restart", node: "n1" });
   * const { hash } = await simulation.run();
   *
   * const interventions = simulation.interventions
   *   .map(({ intervention }) => intervention);
   * const again = await new Simulation({ ...options, interventions }).run();
   * assertEquals(again.hash, hash);
   * ```
   *
   * @returns The intervention, with the step and time at which it was applied.
   * @throws {TypeError} A field is missing, unknown or malformed.
   * @throws {RangeError} A kind or an id is unknown, or a number is out of range.
   * @throws {Error} The change would have no effect, for example because the
   *   message has arrived.
   * @throws {Error} The simulation is running, has ended or has a violation.
   */
  async intervene(action: InterventionAction): Promise<Intervention> {
    if (this.#isRunning) {
      throw new Error("Cannot intervene while the simulation runs: await it");
    }
    const engine = this.#engine;
    engine.checkIntervention(action);
    engine.planWithTracking();
    const { kind } = action;
    if (engine.isOver || engine.parts.recorder.hasViolations) {
      throw new Error(`Cannot ${kind}: the simulation is over`);
    }
    const obstacle = this.#atReachedTime(() =>
      engine.ensureInterventionRunner().findObstacle(action)
    );
    if (obstacle !== undefined) throw new Error(`Cannot ${kind}: ${obstacle}`);
    const { steps: step, nowMs: atMs } = this;
    const intervention = copyData({ step, atMs, ...action });
    engine.ensureInterventionRunner().insert(intervention);
    // With the current step as its limit, the loop applies the intervention but
    // runs no event.
    await this.#continue({ step, atUs: toMicroseconds(atMs) });
    return copyData(intervention);
  }

  /**
   * The past and future interventions, in order, whether passed as options or
   * added later.
   */
  get interventions(): readonly InterventionOutcome[] {
    return copyData(this.#engine.interventions);
  }

  /**
   * Replaces the future interventions.
   *
   * @param interventions All interventions from the beginning. Those that have
   * happened already are skipped.
   * @throws {TypeError} An intervention has a missing, unknown or malformed field.
   * @throws {RangeError} A kind or an id is unknown, or a number is out of range.
   * @throws {Error} `run` started the simulation untracked.
   */
  planInterventions(interventions: readonly Intervention[]): void {
    for (const intervention of interventions) {
      this.#engine.checkIntervention(intervention);
    }
    this.#engine.ensureInterventionRunner().replan(copyData(interventions));
  }

  /**
   * Returns the current state as plain data. It doesn't contain data that grows
   * without limit: see {@linkcode Simulation.history},
   * {@linkcode Simulation.verdicts} and the option `onTrace`.
   *
   * @throws {Error} `run` started the simulation untracked.
   */
  snapshot(): Snapshot {
    const inFlight = this.#engine.planWithTracking();
    return copyData(
      this.#atReachedTime(() => takeSnapshot(this.#engine, inFlight)),
    );
  }

  /**
   * Checks the history so far. Operations without a reply may or may not have
   * had an effect. A check that fails now will also fail at the end.
   *
   * @param history A history to check instead, such as a prefix of the current history.
   */
  verdicts(history?: readonly HistoryEntry[]): Finding[] {
    const { result } = this.#engine;
    if (history === undefined && result) return copyData(result.findings);
    return copyData(this.#engine.checkHistory(history));
  }

  #checkNotRunning(): void {
    if (this.#isRunning) {
      throw new Error("Cannot continue: the simulation is running, await it");
    }
  }

  /** Runs up to a limit, or to the end if there is none. */
  async #continue(limit: StepLimit | undefined): Promise<void> {
    this.#checkNotRunning();
    this.#isRunning = true;
    try {
      await this.#engine.continue(limit);
    } finally {
      this.#isRunning = false;
    }
  }

  /**
   * Calls `fn` with the clock set to the time that `runUntil` has reached,
   * which may lie between two events. The clock is restored afterwards, so that
   * stopping doesn't change the run.
   */
  #atReachedTime<T>(fn: () => T): T {
    const { scheduler } = this.#engine.parts;
    const { nowUs } = scheduler;
    scheduler.nowUs = this.#engine.loop.reachedUs;
    try {
      return fn();
    } finally {
      scheduler.nowUs = nowUs;
    }
  }
}

function toMicroseconds(ms: number): number {
  return Math.round(ms * 1000);
}
