/** A simulation that can go back in time. */
import { checkRunLimit } from "../../lib/testing/sim/check_options.ts";
import type {
  LogEntry,
  RunLimit,
  SimulationOptions,
} from "../../lib/testing/sim/options.ts";
import { Simulation } from "../../lib/testing/sim/simulation.ts";
import type {
  Intervention,
  InterventionAction,
} from "../../lib/testing/sim/cluster/intervention.ts";
import type { Snapshot } from "../../lib/testing/sim/snapshot.ts";
import { parseEvent } from "./trace_event.ts";

/**
 * The distance, in steps, by which each checkpoint trails the current step. A
 * checkpoint is advanced only once it has fallen twice that far behind.
 */
const CHECKPOINT_DISTANCES: readonly number[] = [250, 2500, 25_000];

/** Numbers of trace and log lines. */
interface LineCounts {
  trace: number;
  log: number;
}

/** One of several simulations of the same run. */
interface Replay {
  readonly simulation: Simulation;
  /** The lines that this simulation has emitted. */
  readonly emitted: LineCounts;
}

/**
 * A simulation that can go back in time. To go back, it replays the run from
 * the beginning, or from a checkpoint created by {@linkcode Playback.prepare}.
 *
 * Await each promise before the next call.
 */
export class Playback {
  readonly #options: SimulationOptions;
  #currentReplay: Replay;
  /** Simulations that have stopped at earlier steps, the latest first. */
  #checkpoints: Replay[] = [];
  readonly #trace: string[] = [];
  readonly #log: LogEntry[] = [];
  /** The state just before each intervention, by the intervention's index. */
  readonly #statesBefore = new Map<number, Snapshot>();

  /**
   * Creates a playback at the start of the run.
   *
   * @param options The simulation's options. `onTrace` and `onLog` don't get
   *   replayed lines again, unless a change of the interventions discarded them.
   * @throws {TypeError} An option doesn't exist or has the wrong type.
   * @throws {RangeError} An option is out of range.
   */
  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#currentReplay = this.#createReplay(options.interventions ?? []);
  }

  /** The simulation at the current step. Going back replaces it with another instance. */
  get simulation(): Simulation {
    return this.#currentReplay.simulation;
  }

  /**
   * The trace lines up to the furthest step reached. After going back, only the
   * first `snapshot().events` lines are in the past.
   */
  get trace(): readonly string[] {
    return this.#trace;
  }

  /** The nodes' log lines up to the furthest step reached. */
  get log(): readonly LogEntry[] {
    return this.#log;
  }

  /**
   * The past and future interventions. Pass them to a new simulation to
   * reproduce this run.
   */
  get interventions(): Intervention[] {
    return this.simulation.interventions.map(({ intervention }) =>
      intervention
    );
  }

  /** Returns the state just before an intervention that the run has reached. */
  stateBefore(index: number): Snapshot | undefined {
    return this.#statesBefore.get(index);
  }

  /**
   * Goes forward or back to a limit. Going back replays the run from an earlier
   * step, so `when` may stop the replay before it reaches `step` or `atMs`.
   *
   * @throws {RangeError} `limit.step` or `limit.atMs` is `NaN`.
   */
  async goTo(limit: RunLimit): Promise<void> {
    checkRunLimit(limit);
    const { step = Infinity, atMs = Infinity } = limit;
    const isWithinLimit = ({ simulation }: Replay) =>
      simulation.steps <= step && simulation.nowMs <= atMs;
    if (!isWithinLimit(this.#currentReplay)) {
      // A simulation only runs forward, so the latest checkpoint within the limit
      // takes over as the current replay. Later checkpoints are dropped.
      this.#checkpoints = this.#checkpoints.filter(isWithinLimit);
      this.#currentReplay = this.#checkpoints.shift() ??
        this.#createReplay(this.interventions);
    }
    await this.simulation.runUntil(limit);
  }

  /**
   * Changes the run at the current step. Later events are discarded. Later
   * interventions remain planned.
   *
   * @returns The intervention, with the step and time at which it was applied.
   * @throws {TypeError} A field is missing, unknown or malformed.
   * @throws {RangeError} A kind or an id is unknown, or a number is out of range.
   * @throws {Error} The change would have no effect, or the run has ended.
   */
  async intervene(action: InterventionAction): Promise<Intervention> {
    // Discard the future first, because the intervention emits lines of its own.
    // Restore it if the intervention is rejected.
    const laterTrace = this.#trace.splice(this.#currentReplay.emitted.trace);
    const laterLog = this.#log.splice(this.#currentReplay.emitted.log);
    try {
      return await this.simulation.intervene(action);
    } catch (error) {
      // Spreading a long list into `push` would overflow the stack.
      for (const line of laterTrace) this.#trace.push(line);
      for (const entry of laterLog) this.#log.push(entry);
      throw error;
    } finally {
      // The checkpoints must replay the same run as the current simulation.
      for (const { simulation } of this.#checkpoints) {
        simulation.planInterventions(this.interventions);
      }
    }
  }

  /**
   * Speeds up going back by keeping checkpoints: extra simulations paused at
   * earlier steps. Call it while idle, as it replays the run up to three times.
   *
   * @param ms The time limit, in ms of real time.
   * @returns Whether the time ran out, so that work may remain for another call.
   */
  async prepare(ms: number): Promise<boolean> {
    const deadlineMs = performance.now() + ms;
    const isOutOfTime = () => performance.now() >= deadlineMs;
    const currentStep = this.simulation.steps;
    for (const [index, distance] of CHECKPOINT_DISTANCES.entries()) {
      const targetStep = currentStep - distance;
      if (targetStep <= 0) break;
      const replay = this.#checkpoints[index] ??= this.#createReplay(
        this.interventions,
      );
      const checkpoint = replay.simulation;
      const stepsBehind = currentStep - checkpoint.steps;
      if (stepsBehind < 2 * distance) continue;
      await checkpoint.runUntil({ step: targetStep, when: isOutOfTime });
      if (isOutOfTime()) return true;
    }
    return false;
  }

  /**
   * Creates a simulation at the start of the run. Trace and log lines that an
   * earlier replay has recorded are not recorded again.
   */
  #createReplay(interventions: readonly Intervention[]): Replay {
    const { onTrace, onLog } = this.#options;
    const emitted = { trace: 0, log: 0 };
    const simulation: Simulation = new Simulation({
      ...this.#options,
      interventions,
      onTrace: (line) => {
        emitted.trace++;
        if (emitted.trace <= this.#trace.length) return;
        this.#trace.push(line);
        this.#keepStateBefore(line, simulation);
        onTrace?.(line);
      },
      onLog: (entry) => {
        emitted.log++;
        if (emitted.log <= this.#log.length) return;
        this.#log.push(entry);
        onLog?.(entry);
      },
    });
    return { simulation, emitted };
  }

  /** Keeps the state if a trace line announces an intervention, which follows it. */
  #keepStateBefore(line: string, simulation: Simulation): void {
    if (!line.includes('"e":"intervene"')) return; // faster than parsing
    const event = parseEvent(line);
    if (event.e !== "intervene") return;
    this.#statesBefore.set(event.number, simulation.snapshot());
  }
}
