/** Runs the events of a simulation one after the other. */
import { requireSync } from "../../../util/require_sync.ts";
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
 * "end" if no event is left before the scheduler's end or a violation occurred.
 */
export type StopReason = "limit" | "end";

/** Limits of a run. The run stops as soon as any limit is reached. */
export interface StepLimit {
  /** The value of `stepCount` at which to stop. Each event is one step. */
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
 * its node runs. Before the next event, the loop drains the microtask queue if
 * the turn is marked as async, and otherwise waits a fixed number of rounds.
 */
export class EventLoop {
  /** The number of events that have run. */
  stepCount = 0;
  /** The id of the node that ran during the latest event, if any. */
  actingNode: string | undefined;
  /**
   * Whether to look for unhandled rejections after each event in which a node
   * ran. This is slow.
   */
  checksRejectionsPerEvent = false;
  /** Applies the user's interventions, such as dropping a message. Created on demand. */
  interventionRunner: InterventionRunner | undefined;
  readonly #parts: EventLoopParts;
  /** The time limit at which `run` paused, if any. The clock may already be past it. */
  #pausedAtUs: number | undefined;
  /** The process that is in the synchronous part of its turn, if any. */
  #processInSyncTurn: NodeProcess | undefined;
  /** Whether the current turn continues asynchronously. */
  #isTurnAsync = false;

  constructor(parts: EventLoopParts) {
    this.#parts = parts;
  }

  /**
   * The time that the simulation has reached. It is ahead of the scheduler's
   * clock if a time limit has paused the loop between two events.
   */
  get reachedUs(): number {
    const { nowUs } = this.#parts.scheduler;
    if (this.#pausedAtUs === undefined) return nowUs;
    return Math.max(nowUs, this.#pausedAtUs);
  }

  /**
   * Whether the synchronous part of a turn is running, rather than one of its
   * microtasks.
   */
  get isInSyncTurn(): boolean {
    return this.#processInSyncTurn !== undefined;
  }

  /** Starts the turn of a process. */
  startTurn(process: NodeProcess): void {
    this.#processInSyncTurn = process;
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
      const outcome = this.#runNext(limit);
      if (outcome !== "continue") return outcome;
      // Ending a turn may start another. The awaits stay in this function,
      // because an async helper would add microtasks to every turn.
      while (this.#processInSyncTurn !== undefined) {
        const process = this.#processInSyncTurn;
        this.#processInSyncTurn = undefined;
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
        this.reportRejectionIfAny();
      }
    }
    return "end";
  }

  /** Blames the first unhandled rejection, if there is one, on `actingNode`. */
  reportRejectionIfAny(): void {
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
   * instead, as it does when the check "limit" fails.
   *
   * Promise: A run takes at most `maxEvents` steps.
   * Source: docs/reference/simulation.md#options
   */
  #runNext(limit: StepLimit | undefined): StopReason | "continue" {
    const { scheduler, recorder, options: { maxEvents } } = this.#parts;
    const { queue } = scheduler;
    const interventionUs = this.#timeOfDueIntervention(limit?.atUs);
    if (interventionUs !== undefined) {
      scheduler.nowUs = interventionUs;
      this.interventionRunner?.applyNext();
      return "continue";
    }
    if (queue.nextTime > scheduler.endUs) return "end";
    if (limit !== undefined && this.#pauseIfAtLimit(limit)) return "limit";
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
    return "continue";
  }

  /**
   * Returns whether a limit is reached before the next event, and updates
   * `#pausedAtUs`.
   */
  #pauseIfAtLimit({ step, atUs, when }: StepLimit): boolean {
    if (this.stepCount >= step) return true;
    if (this.#parts.scheduler.queue.nextTime > atUs) {
      this.#pausedAtUs = atUs;
      return true;
    }
    // `when` must see the time of the last step, even if an earlier call of `run`
    // paused at a later time. That pause still applies if no further event runs.
    const earlierPauseUs = this.#pausedAtUs;
    this.#pausedAtUs = undefined;
    const isConditionMet = requireSync(when?.(), "when") === true;
    if (isConditionMet) this.#pausedAtUs = earlierPauseUs;
    return isConditionMet;
  }

  /**
   * Returns the time of the next intervention in µs, if it is due before the
   * next event. With `atMs`, the time decides, and must not exceed `limitUs` or
   * the scheduler's end. Otherwise the intervention is due at its `step`, or at
   * once if it has none.
   */
  #timeOfDueIntervention(limitUs = Infinity): number | undefined {
    const intervention = this.interventionRunner?.next;
    if (intervention === undefined) return undefined;
    const { nowUs, endUs, queue } = this.#parts.scheduler;
    const { step, atMs } = intervention;
    const hasReachedStep = step !== undefined && this.stepCount >= step;
    if (atMs === undefined) {
      const isDueNow = step === undefined || hasReachedStep;
      return isDueNow ? nowUs : undefined;
    }
    const atUs = Math.max(nowUs, Math.round(atMs * 1000));
    if (atUs > Math.min(limitUs, endUs, queue.nextTime)) return undefined;
    // On a tie, the event runs first, unless the intervention's `step` has been
    // reached.
    const precedesEvent = atUs < queue.nextTime || hasReachedStep;
    return precedesEvent ? atUs : undefined;
  }
}

function microtaskRoundsFor({ hasUnfinishedWork }: NodeProcess): number {
  return hasUnfinishedWork ? MICROTASK_ROUNDS_WITH_HANDLERS : MICROTASK_ROUNDS;
}
