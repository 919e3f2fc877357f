/** Runs the events of a simulation one after the other. */
import {
  microtaskTurns,
  nextMacrotask,
  nextTurn,
} from "../../unit/macrotask.ts";
import type { InterventionRunner } from "../cluster/intervention_runner.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { Recorder } from "./recorder.ts";
import { type Rejections, rejectionText, UNHANDLED } from "./rejections.ts";
import type { VirtualScheduler } from "./virtual_scheduler.ts";

/** The number of microtask turns that a node gets after each event, if no RPC or promise is known to continue. */
const TURNS = 4;
/** The same while async handlers run, which may continue after a chain of promises. */
const HANDLER_TURNS = 24;

/** Limits of a run. It stops at the first one that it reaches. */
export interface StepLimit {
  /** The number of steps. */
  step: number;
  /** The time in whole µs. */
  atUs: number;
  /** Returns `true` to stop before the next event. */
  when?: (() => boolean) | undefined;
}

/** The parts of a simulation that the event loop needs. */
export interface EventLoopParts {
  /** The simulation's time and events. */
  readonly scheduler: VirtualScheduler;
  /** Records violations. */
  readonly recorder: Recorder;
  /** The unhandled rejections. */
  readonly rejections: Rejections;
  /** The maximum number of steps. */
  readonly maxEvents: number;
  /** Called when a node's turn has ended. */
  turnEnded(node: string): void;
}

/** Runs events and interventions. All consequences of one happen before the next. */
export class EventLoop {
  /** The number of steps. */
  steps = 0;
  /** The time that the last `run` has reached, in µs. It may lie between two events. */
  reachedUs = 0;
  /** The node that has done something since the last event began. */
  acting: string | undefined;
  /** Whether to look for unhandled rejections after each event, which is slow. */
  attributesRejections = false;
  /** The interventions, if there are any. */
  interventions: InterventionRunner | undefined;
  readonly #parts: EventLoopParts;
  /** The process whose turn has not ended. */
  #process: NodeProcess | undefined;
  /** Whether that turn continues asynchronously. */
  #continues = false;

  constructor(parts: EventLoopParts) {
    this.#parts = parts;
  }

  /** Whether a process has a turn. Otherwise code that runs now continues after a promise. */
  get isInTurn(): boolean {
    return this.#process !== undefined;
  }

  /** Starts the turn of a process. */
  startTurn(process: NodeProcess): void {
    this.#process = process;
    this.acting = process.id;
  }

  /** Lets the turn continue until no microtask is left. */
  continueTurn(): void {
    this.#continues = true;
  }

  /**
   * Runs events until the simulation's end, a violation or the limit.
   *
   * @returns `false` if the limit was reached first.
   */
  async run(limit: StepLimit | undefined): Promise<boolean> {
    const { scheduler, recorder, rejections, maxEvents, turnEnded } =
      this.#parts;
    const { queue } = scheduler;
    const { interventions } = this;
    while (recorder.violations.length === 0) {
      if (
        interventions !== undefined &&
        this.#isDue(interventions, limit?.atUs)
      ) {
        interventions.doNext();
      } else if (queue.nextTime > scheduler.endUs) return true;
      else if (limit !== undefined && this.#isReached(limit)) return false;
      else if (++this.steps > maxEvents) {
        const text = `more than 'maxEvents' events: ${maxEvents}`;
        recorder.violated("limit", text);
        return true;
      } else {
        scheduler.us = queue.nextTime;
        this.acting = undefined;
        queue.take()();
      }
      while (this.#process !== undefined) {
        const process: NodeProcess = this.#process;
        this.#process = undefined;
        if (!this.#continues) {
          await microtaskTurns(process.isHandling ? HANDLER_TURNS : TURNS);
        }
        if (this.#continues) {
          await nextMacrotask();
          this.#continues = false;
        }
        process.endTurn();
        turnEnded(process.id);
      }
      if (!this.attributesRejections || this.acting === undefined) continue;
      await nextTurn();
      const { reasons } = rejections;
      if (reasons.length === 0) continue;
      recorder.violated(UNHANDLED, rejectionText(reasons[0]), this.acting);
    }
    return true;
  }

  /** Whether a limit is reached before the next event. */
  #isReached({ step, atUs, when }: StepLimit): boolean {
    if (this.steps >= step) return true;
    if (this.#parts.scheduler.queue.nextTime > atUs) {
      this.reachedUs = atUs;
      return true;
    }
    const { reachedUs } = this;
    this.reachedUs = 0; // `when` sees the time of the last step
    const stops = when?.() === true;
    if (stops) this.reachedUs = reachedUs;
    return stops;
  }

  /**
   * Whether an intervention is due before the next event. If so, the simulated
   * time moves to that of the intervention.
   */
  #isDue({ next }: InterventionRunner, untilUs = Infinity): boolean {
    if (next === undefined) return false;
    const { scheduler } = this.#parts;
    const { step, atMs } = next;
    const { queue: { nextTime }, endUs } = scheduler;
    let { us } = scheduler;
    if (atMs !== undefined) {
      us = Math.max(us, Math.round(atMs * 1000));
      if (us > Math.min(untilUs, endUs) || us > nextTime) return false;
      if (us === nextTime && this.steps < (step ?? Infinity)) return false;
    } else if (step !== undefined && this.steps < step) return false;
    scheduler.us = us;
    return true;
  }
}
