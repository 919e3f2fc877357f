/** Runs the events of a simulation one after the other. */
import {
  microtaskTurns,
  nextEventLoopTurn,
  nextMacrotask,
} from "../../unit/macrotask.ts";
import type { InterventionRunner } from "../cluster/intervention_runner.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { SharedParts } from "./parts.ts";
import {
  type Rejections,
  rejectionText,
  UNHANDLED_CHECK,
} from "./rejections.ts";
import type { UserChecks } from "./user_checks.ts";

/**
 * The number of microtask rounds to wait after a turn that appears to be
 * synchronous. This is much faster than draining the microtask queue.
 */
const MICROTASK_ROUNDS = 4;
/**
 * The number of rounds to wait while a node has unfinished async handlers. It
 * is higher because a chain of promises may resume such a handler.
 */
const MICROTASK_ROUNDS_WITH_HANDLERS = 24;

/**
 * The reason why the loop stopped: "limit" if it reached the caller's limit, or
 * "end" if time ran out or a check failed.
 */
export type StopReason = "limit" | "end";

/** Limits of a run. The run stops as soon as any limit is reached. */
export interface StepLimit {
  /** The total number of steps at which to stop. */
  step: number;
  /** The simulated time at which to stop, in whole µs. */
  atUs: number;
  /** Returns `true` to stop before the next event. */
  when?: (() => boolean) | undefined;
}

/** The parts of a simulation that the event loop needs. */
export interface EventLoopParts extends SharedParts {
  readonly rejections: Rejections;
  readonly userChecks: UserChecks;
}

/**
 * Runs events and interventions. An event may give a process a "turn", in which
 * its node runs. The turn's microtasks finish before the next event.
 */
export class EventLoop {
  /** The number of events that have run. */
  stepCount = 0;
  /** The time that the last `run` has reached, in µs. It may lie between two events. */
  reachedUs = 0;
  /** The id of the node that ran during the latest event, if any. */
  actingNode: string | undefined;
  /** Whether to look for unhandled rejections after each event, which is slow. */
  checksRejectionsPerEvent = false;
  /** Applies the user's interventions, such as dropping a message. Created on demand. */
  interventionRunner: InterventionRunner | undefined;
  readonly #parts: EventLoopParts;
  /** The process whose turn has not ended. */
  #currentProcess: NodeProcess | undefined;
  /** Whether the current turn continues asynchronously. */
  #isTurnAsync = false;

  constructor(parts: EventLoopParts) {
    this.#parts = parts;
  }

  /** Whether the synchronous part of a turn is running, rather than one of its microtasks. */
  get isInSyncTurn(): boolean {
    return this.#currentProcess !== undefined;
  }

  /** Starts the turn of a process. */
  startTurn(process: NodeProcess): void {
    this.#currentProcess = process;
    this.actingNode = process.id;
  }

  /**
   * Marks the current turn as async, so that it lasts until the microtask queue
   * is empty.
   */
  continueTurn(): void {
    this.#isTurnAsync = true;
  }

  /** Runs events until the scheduler's end, a violation or the limit. */
  async run(limit: StepLimit | undefined): Promise<StopReason> {
    const { recorder, userChecks } = this.#parts;
    while (!recorder.hasViolations) {
      const stop = this.#runNext(limit);
      if (stop !== undefined) return stop;
      // Ending a turn may start another. The awaits stay in this function,
      // because an async helper would add microtasks to every turn.
      while (this.#currentProcess !== undefined) {
        const process = this.#currentProcess;
        this.#currentProcess = undefined;
        if (!this.#isTurnAsync) {
          await microtaskTurns(microtaskRoundsFor(process));
        }
        // Those microtasks may have called `continueTurn`.
        if (this.#isTurnAsync) {
          await nextMacrotask();
          this.#isTurnAsync = false;
        }
        process.endTurn();
        userChecks.runAfterTurn(process.id);
      }
      if (this.checksRejectionsPerEvent && this.actingNode !== undefined) {
        await nextEventLoopTurn(); // lets the runtime report unhandled rejections
        this.reportRejection();
      }
    }
    return "end";
  }

  /** Blames the first unhandled rejection, if there is one, on the node that ran last. */
  reportRejection(): void {
    const { recorder, rejections: { reasons } } = this.#parts;
    if (reasons.length === 0) return;
    recorder.recordViolation(
      UNHANDLED_CHECK,
      rejectionText(reasons[0]),
      this.actingNode,
    );
  }

  /**
   * Runs the next intervention or event. Returns a reason if the loop must stop
   * instead.
   */
  #runNext(limit: StepLimit | undefined): StopReason | undefined {
    const { scheduler, recorder, options: { maxEvents } } = this.#parts;
    const { queue } = scheduler;
    const interventionUs = this.#timeOfDueIntervention(limit?.atUs);
    if (interventionUs !== undefined) {
      scheduler.nowUs = interventionUs;
      this.interventionRunner?.applyNext();
      return undefined;
    }
    if (queue.nextTime > scheduler.endUs) return "end";
    if (limit !== undefined && this.#applyLimit(limit)) return "limit";
    this.stepCount++;
    if (this.stepCount > maxEvents) {
      recorder.recordViolation(
        "limit",
        `more than 'maxEvents' events: ${maxEvents}`,
      );
      return "end";
    }
    scheduler.nowUs = queue.nextTime;
    this.actingNode = undefined;
    const event = queue.take();
    event();
    return undefined;
  }

  /** Returns whether to stop before the next event, and updates `reachedUs`. */
  #applyLimit({ step, atUs, when }: StepLimit): boolean {
    if (this.stepCount >= step) return true;
    if (this.#parts.scheduler.queue.nextTime > atUs) {
      this.reachedUs = atUs;
      return true;
    }
    // An earlier run may have stopped between two events, which leaves
    // `reachedUs` ahead of the scheduler. Reset it so that `when` sees the time
    // of the last step, and restore it if the loop stops here.
    const { reachedUs } = this;
    this.reachedUs = 0;
    const stops = when?.() === true;
    if (stops) this.reachedUs = reachedUs;
    return stops;
  }

  /** Returns the time of the next intervention in µs, if it is due before the next event. */
  #timeOfDueIntervention(limitUs = Infinity): number | undefined {
    const intervention = this.interventionRunner?.next;
    if (intervention === undefined) return undefined;
    const { nowUs, endUs, queue } = this.#parts.scheduler;
    const { step, atMs } = intervention;
    const hasReachedStep = step !== undefined && this.stepCount >= step;
    if (atMs === undefined) {
      return step === undefined || hasReachedStep ? nowUs : undefined;
    }
    const atUs = Math.max(nowUs, Math.round(atMs * 1000));
    if (atUs > Math.min(limitUs, endUs, queue.nextTime)) return undefined;
    // On a tie, the event runs first, unless the intervention's `step` has been
    // reached.
    return atUs < queue.nextTime || hasReachedStep ? atUs : undefined;
  }
}

function microtaskRoundsFor({ hasUnfinishedWork }: NodeProcess): number {
  return hasUnfinishedWork ? MICROTASK_ROUNDS_WITH_HANDLERS : MICROTASK_ROUNDS;
}
