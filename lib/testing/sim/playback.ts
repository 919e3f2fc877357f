/** A simulation that can go back in time. */
import type { LogEntry, RunLimit, SimulationOptions } from "./options.ts";
import { Simulation } from "./simulation.ts";
import type {
  Intervention,
  InterventionAction,
} from "./cluster/intervention.ts";

/** Distances between the current step and the simulations that {@linkcode Playback.prepare} keeps. The actual distance may be twice as large. */
const BEHIND: readonly number[] = [250, 2500, 25_000];

/**
 * A simulation that can go back in time. To go back, it runs again from the
 * beginning, or from a simulation that {@linkcode Playback.prepare} has kept.
 *
 * Await each promise before the next call.
 *
 * @example
 * ```ts
 * import { echo } from "@gyre/node";
 * import { echoWorkload, Playback } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const playback = new Playback({
 *   seed: 1,
 *   setUp: echo,
 *   workload: echoWorkload,
 * });
 * await playback.goTo({ step: 100 });
 * const then = playback.simulation.snapshot();
 * await playback.goTo({ atMs: 9000 });
 * await playback.goTo({ step: 100 });
 * assertEquals(playback.simulation.snapshot(), then);
 *
 * await playback.intervene({ kind: "crash", node: "n1" });
 * await playback.goTo({ step: 120 });
 * assertEquals(playback.simulation.snapshot().nodes[1]!.state, "down");
 * ```
 */
export class Playback {
  readonly #options: SimulationOptions;
  #take: Take;
  /** Simulations of the same run at earlier steps, in order. */
  #held: Take[] = [];
  readonly #trace: string[] = [];
  readonly #log: LogEntry[] = [];

  /**
   * Creates a playback at the start of the run.
   *
   * @param options The simulation's options. `onTrace` and `onLog` get each line once, when it first occurs.
   * @throws {TypeError} An option doesn't exist or has the wrong type.
   * @throws {RangeError} An option is out of range.
   */
  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#take = this.#fresh(options.interventions ?? []);
  }

  /** The simulation at the current step. Going back replaces it by another object. */
  get simulation(): Simulation {
    return this.#take.simulation;
  }

  /** The lines of the trace up to the latest step reached. The first `events` of a snapshot lie in its past. */
  get trace(): readonly string[] {
    return this.#trace;
  }

  /** The nodes' log lines up to the latest step reached. */
  get log(): readonly LogEntry[] {
    return this.#log;
  }

  /** The past and future interventions. A simulation with these interventions in its options has the same run. */
  get interventions(): Intervention[] {
    return this.simulation.interventions.map(({ intervention }) =>
      intervention
    );
  }

  /**
   * Goes forward or back to a limit. On the way back it runs forward from an
   * earlier step, where `when` may stop it before the other limits.
   *
   * @throws {RangeError} A limit is not a number.
   */
  async goTo(limit: RunLimit): Promise<void> {
    const { step = Infinity, atMs = Infinity } = limit;
    const isBehind = ({ simulation: { steps, nowMs } }: Take) =>
      steps <= step && nowMs <= atMs;
    if (!isBehind(this.#take)) {
      this.#held = this.#held.filter(isBehind);
      this.#take = this.#held.pop() ?? this.#fresh(this.interventions);
    }
    await this.simulation.runUntil(limit);
  }

  /**
   * Goes one step back. At the start it does nothing. It may take as long as the
   * whole run so far, and much less after {@linkcode Playback.prepare}.
   */
  async stepBack(): Promise<void> {
    const { steps } = this.simulation;
    if (steps > 0) await this.goTo({ step: steps - 1 });
  }

  /**
   * Changes the run at the current step. Later events are discarded. Later
   * interventions remain planned.
   *
   * @returns The change, and its time.
   * @throws {TypeError} The kind or a field doesn't exist.
   * @throws {RangeError} A value doesn't exist or is out of range.
   * @throws {Error} The change would have no effect, or the run has ended.
   */
  async intervene(action: InterventionAction): Promise<Intervention> {
    const later = this.#trace.splice(this.#take.lines);
    const laterLog = this.#log.splice(this.#take.logged);
    try {
      return await this.simulation.intervene(action);
    } catch (error) {
      this.#trace.push(...later);
      this.#log.push(...laterLog);
      throw error;
    } finally {
      for (const { simulation } of this.#held) {
        simulation.planInterventions(this.interventions);
      }
    }
  }

  /**
   * Replaces all interventions, and runs again up to the current time.
   *
   * @throws {TypeError} The kind or a field of one doesn't exist.
   * @throws {RangeError} A value doesn't exist or is out of range.
   */
  async setInterventions(
    interventions: readonly Intervention[],
  ): Promise<void> {
    const { nowMs: atMs } = this.simulation;
    this.#take = this.#fresh(interventions);
    this.#held = [];
    this.#trace.length = this.#log.length = 0;
    await this.goTo({ atMs });
  }

  /**
   * Makes going back faster: keeps further simulations at earlier steps. Call it
   * while idle, as it repeats the run up to three times.
   *
   * @param ms The time limit, in ms of real time.
   * @returns Whether more remains to be done.
   */
  async prepare(ms: number): Promise<boolean> {
    const end = performance.now() + ms;
    const { steps } = this.simulation;
    const wanted = BEHIND.map((behind) => steps - behind)
      .filter((step) => step > 0);
    for (const [i, step] of wanted.entries()) {
      const nearest = this.#held[this.#held.length - 1 - i];
      const take = nearest ?? this.#fresh(this.interventions);
      if (nearest === undefined) this.#held.unshift(take);
      // It need not follow each step.
      if (take.simulation.steps > step - BEHIND[i]!) continue;
      await take.simulation.runUntil({
        step,
        when: () => performance.now() >= end,
      });
      if (performance.now() >= end) return true;
    }
    return false;
  }

  #fresh(interventions: readonly Intervention[]): Take {
    const { onTrace, onLog } = this.#options;
    const take: Omit<Take, "simulation"> = { lines: 0, logged: 0 };
    const simulation = new Simulation({
      ...this.#options,
      interventions,
      onTrace: (line) => {
        if (take.lines++ < this.#trace.length) return;
        this.#trace.push(line);
        onTrace?.(line);
      },
      onLog: (entry) => {
        if (take.logged++ < this.#log.length) return;
        this.#log.push(entry);
        onLog?.(entry);
      },
    });
    return Object.assign(take, { simulation });
  }
}

/** One simulation of the run. */
interface Take {
  readonly simulation: Simulation;
  /** The number of lines in its trace. */
  lines: number;
  /** The number of lines that its nodes have logged. */
  logged: number;
}
