/** Runs the events of a simulation one after the other. */
import {
  microtaskTurns,
  nextEventLoopTurn,
  nextMacrotask,
} from "../../unit/macrotask.ts";
import type { InterventionRunner } from "../cluster/intervention_runner.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { SharedParts } from "./parts.ts";
import { type Rejections, rejectionText, UNHANDLED } from "./rejections.ts";
import type { UserChecks } from "./user_checks.ts";

/**
 * The rounds of microtasks that a node gets after a turn that seems synchronous.
 * This is much faster than waiting until no microtask is left.
 */
const MICROTASK_ROUNDS = 4;
/**
 * A node gets more rounds while it has async handlers, because a chain of
 * promises may resume one.
 */
const MICROTASK_ROUNDS_WITH_HANDLERS = 24;

/** The loop stops at the caller's "limit", or at the "end": time is up, or a check has failed. */
export type StopReason = "limit" | "end";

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
  steps = 0;
  /** The time that the last `run` has reached, in µs. It may lie between two events. */
  reachedUs = 0;
  /** The node that has done something since the last event began. */
  actingNode: string | undefined;
  /** Whether to look for unhandled rejections after each event, which is slow. */
  checksRejections = false;
  /** The interventions, if there are any. */
  interventions: InterventionRunner | undefined;
  readonly #parts: EventLoopParts;
  /** The process whose turn has not ended. */
  #process: NodeProcess | undefined;
  /** Whether that turn continues asynchronously. */
  #isTurnAsync = false;

  constructor(parts: EventLoopParts) {
    this.#parts = parts;
  }

  /** Whether the synchronous part of a turn is running, rather than one of its microtasks. */
  get isInSyncTurn(): boolean {
    return this.#process !== undefined;
  }

  /** Starts the turn of a process. */
  startTurn(process: NodeProcess): void {
    this.#process = process;
    this.actingNode = process.id;
  }

  /** Lets the turn continue until no microtask is left. */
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
      while (this.#process !== undefined) {
        const process = this.#process;
        this.#process = undefined;
        if (!this.#isTurnAsync) await microtaskTurns(roundsFor(process));
        // Those microtasks may have called `continueTurn`.
        if (this.#isTurnAsync) {
          await nextMacrotask();
          this.#isTurnAsync = false;
        }
        process.endTurn();
        userChecks.turnEnded(process.id);
      }
      if (this.checksRejections && this.actingNode !== undefined) {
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
    recorder.violated(UNHANDLED, rejectionText(reasons[0]), this.actingNode);
  }

  /** Runs the next intervention or event, or returns the reason not to. */
  #runNext(limit: StepLimit | undefined): StopReason | undefined {
    const { scheduler, recorder, options: { maxEvents } } = this.#parts;
    const { queue } = scheduler;
    const interventionUs = this.#timeOfDueIntervention(limit?.atUs);
    if (interventionUs !== undefined) {
      scheduler.us = interventionUs;
      this.interventions?.applyNext();
      return undefined;
    }
    if (queue.nextTime > scheduler.endUs) return "end";
    if (limit !== undefined && this.#stopsAt(limit)) return "limit";
    this.steps++;
    if (this.steps > maxEvents) {
      recorder.violated("limit", `more than 'maxEvents' events: ${maxEvents}`);
      return "end";
    }
    scheduler.us = queue.nextTime;
    this.actingNode = undefined;
    const event = queue.take();
    event();
    return undefined;
  }

  /** Decides whether to stop before the next event, and updates `reachedUs`. */
  #stopsAt({ step, atUs, when }: StepLimit): boolean {
    if (this.steps >= step) return true;
    if (this.#parts.scheduler.queue.nextTime > atUs) {
      this.reachedUs = atUs;
      return true;
    }
    // `when` must see the time of the last step, even if an earlier run has
    // stopped later. If no step follows, that later time is restored.
    const { reachedUs } = this;
    this.reachedUs = 0;
    const stops = when?.() === true;
    if (stops) this.reachedUs = reachedUs;
    return stops;
  }

  /** Returns the time of the next intervention in µs, if it is due before the next event. */
  #timeOfDueIntervention(limitUs = Infinity): number | undefined {
    const intervention = this.interventions?.next;
    if (intervention === undefined) return undefined;
    const { us: nowUs, endUs, queue } = this.#parts.scheduler;
    const { step, atMs } = intervention;
    const hasReachedStep = step !== undefined && this.steps >= step;
    if (atMs === undefined) {
      return step === undefined || hasReachedStep ? nowUs : undefined;
    }
    const atUs = Math.max(nowUs, Math.round(atMs * 1000));
    if (atUs > Math.min(limitUs, endUs, queue.nextTime)) return undefined;
    // Events at the same time go first, unless `step` says otherwise.
    return atUs < queue.nextTime || hasReachedStep ? atUs : undefined;
  }
}

function roundsFor({ hasUnfinishedWork }: NodeProcess): number {
  return hasUnfinishedWork ? MICROTASK_ROUNDS_WITH_HANDLERS : MICROTASK_ROUNDS;
}
