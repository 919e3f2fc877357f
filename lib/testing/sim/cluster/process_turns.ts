/** Decides when a simulated process runs, and what it does next. */
import { decode } from "../../../core/rpc/message.ts";
import { idOf } from "../../../core/node/hooks.ts";
import type { AnyNode } from "../../../core/node/node.ts";
import type { Random } from "../../../util/random.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type { Invariant } from "../../checkers/oracle_world.ts";
import type { Envelope } from "./envelope.ts";
import type {
  ObservedProcess,
  ObserverWorld,
  ProcessObserver,
} from "./process_observer.ts";

/** The probability that a timer goes first if I/O is ready as well. */
const TIMER_FIRST_PROBABILITY = 0.5;

/** The longest delay that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The time of a turn or timer that is not scheduled. */
const NEVER = Infinity;

/** The environment in which turns are scheduled and observed. */
type TurnWorld = ObserverWorld & Scheduler;

/** Options of {@linkcode ProcessTurns}. */
export interface TurnOptions {
  world: TurnWorld;
  process: ObservedProcess;
  /** Checks the node. Its `oracle` predicts the node's RPCs and counters. */
  observer: ProcessObserver;
  /** Chooses between a timer and I/O if both are ready. */
  random: Random;
  /** Tells the simulation that a turn has started. */
  onStart: () => void;
}

/**
 * The event loop of a simulated process. In each "turn", the process fires one
 * timer or does one step of I/O. It takes no turn while it is down, paused, or
 * still busy with the previous one.
 */
export class ProcessTurns {
  /**
   * Takes the next turn. It is public so that a snapshot can recognize it in
   * the event queue.
   */
  readonly wakeEvent: () => void = () => {
    this.#wakeAtUs = NEVER;
    this.take();
  };
  readonly #world: TurnWorld;
  readonly #process: ObservedProcess;
  readonly #observer: ProcessObserver;
  readonly #random: Random;
  readonly #onStart: () => void;
  #isPaused = false;
  #wasPaused = false;
  /**
   * The last time on the node's clock at which a pause, other work or
   * backpressure held the process up; `-Infinity` if that has never happened.
   */
  #heldUpUntilUs = -Infinity;
  /** The time of the scheduled turn; `NEVER` if there is none. */
  #wakeAtUs = NEVER;
  #cancelWake: (() => void) | undefined;

  constructor({ world, process, observer, random, onStart }: TurnOptions) {
    this.#world = world;
    this.#process = process;
    this.#observer = observer;
    this.#random = random;
    this.#onStart = onStart;
  }

  /** Whether the process is paused. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether the process has been paused since it last started. */
  get wasPaused(): boolean {
    return this.#wasPaused;
  }

  /** Whether the process is neither paused nor busy. */
  get isFree(): boolean {
    return !this.#isPaused && this.#process.clock.isFree;
  }

  /** Pauses the process, like a garbage collection or SIGSTOP. */
  pause(): void {
    this.#isPaused = true;
    this.#wasPaused = true;
  }

  /** Resumes the process. */
  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    if (this.#observer.oracle.hasOverdueRpc) {
      this.#world.countRareEvent("pause across a deadline");
    }
    this.markHeldUp();
    this.schedule();
  }

  /** Resets `isPaused` and `wasPaused` when the process ends. */
  resetPauseState(): void {
    this.#isPaused = false;
    this.#wasPaused = false;
  }

  /**
   * Returns the last time at which the process was held up, in ms on its clock.
   * Ongoing backpressure first advances that time to now.
   */
  heldUpUntilMs(): number {
    if (this.#process.io.hasBackpressure) this.markHeldUp();
    return this.#heldUpUntilUs / 1000;
  }

  /**
   * Records that the process was held up until now, so that the oracle doesn't
   * blame the node for a late timeout.
   */
  markHeldUp(): void {
    this.#heldUpUntilUs = this.#process.clock.nowUs;
  }

  /**
   * Schedules the next turn, unless one is scheduled for that time or earlier.
   * Does nothing if the process is down, paused, or has no timer or I/O ahead.
   */
  schedule(): void {
    if (this.#process.node === undefined || this.#isPaused) return;
    const nextTurnUs = this.#nextTurnUs();
    if (nextTurnUs >= this.#wakeAtUs) return;
    this.#cancelWake?.();
    this.#wakeAtUs = nextTurnUs;
    this.#cancelWake = this.#world.schedule(nextTurnUs, this.wakeEvent);
  }

  /** Replaces the scheduled turn, even if the new time is later. */
  reschedule(): void {
    this.#cancelWake?.();
    this.#wakeAtUs = NEVER;
    this.schedule();
  }

  /**
   * Sets a timer of the node, and returns a function that cancels the timer. An
   * invalid delay is reported as a violation.
   */
  setTimer(fn: () => void, delayMs: number): () => void {
    if (!isValidDelay(delayMs)) {
      this.#reportViolation(
        "in-proportion",
        `the node set a timer with an invalid delay: ${delayMs}`,
      );
    }
    const { nowUs } = this.#process.clock;
    const cancel = this.#process.timers.set(fn, nowUs, delayMs * 1000);
    this.schedule();
    return cancel;
  }

  /**
   * Takes a turn now, or schedules one if the process is busy or has nothing to
   * do yet. Does nothing if the process is down or paused.
   */
  take(): void {
    const { node, io } = this.#process;
    if (node === undefined || this.#isPaused) return;
    if (!this.isFree) return this.schedule();
    // This turn may write the output that has kept the process from reading.
    if (io.hasBackpressure) this.markHeldUp();
    if (this.#shouldFireTimer()) this.#fireTimer();
    else if (io.canStep) io.step(node);
    else this.schedule();
  }

  /** Tells the simulation that a turn has started. */
  announceStart(): void {
    this.#onStart();
  }

  /** Announces a turn that lasts until no microtask is left. */
  announceAsyncStart(): void {
    this.announceStart();
    this.#world.continueTurn();
  }

  /**
   * Ends a turn. The process stays busy for the time that its work has taken.
   */
  end(): void {
    const { clock, io } = this.#process;
    clock.endTurn();
    if (io.hasBacklog || !this.isFree) this.markHeldUp();
  }

  /**
   * Passes a line to the node, and informs the oracle. Advances the clock by
   * the handling time, and reports a violation if the node throws.
   *
   * Promise: An override of `receive` never throws.
   * Source: docs/reference/node-api.md#subclasses
   */
  passLine(node: AnyNode, envelope: Envelope): void {
    const { line, number, message, garbled, readableAt } = envelope;
    this.#process.clock.addWorkTime(this.#process.messageMs);
    // The user's own `receive` may drop a line, or throw.
    const isReplaced = Object.hasOwn(node, "receive");
    const isInvalid = garbled && line !== ""; // a node ignores empty lines
    if (isInvalid) {
      if (!isReplaced) this.#observer.oracle.onInvalidLine();
    } else if (precedesInit(envelope, node)) {
      this.#world.countRareEvent("request before init");
    }
    // The envelope of a reply always has the parsed message.
    const isReply = message?.body.in_reply_to !== undefined;
    this.#observer.replyNumber = isReply ? number : undefined;
    try {
      node.receive(line, readableAt);
    } catch (error) {
      const text = `the node threw ${error} at ${line}`;
      // `receive` must never throw, whether a handler failed on a valid message
      // or the line itself was invalid.
      const invariant = isMessage(line) ? "failures-contained" : "bad-input";
      if (isReplaced) {
        this.#world.reportMistake("receive", text, this.#process.id);
      } else {
        this.#reportViolation(invariant, text);
      }
    }
  }

  #nextTurnUs(): number {
    const { clock, timers, io } = this.#process;
    if (io.canStep) return clock.nextTurnUs;
    const dueUs = timers.nextTime;
    return dueUs === NEVER ? NEVER : clock.nextTurnUsAt(dueUs);
  }

  /**
   * Decides whether this turn fires a timer. The choice is random if both a
   * timer and I/O are ready, except that a line already read goes first.
   */
  #shouldFireTimer(): boolean {
    const { clock, timers, io } = this.#process;
    if (timers.nextTime > clock.nowUs) return false;
    // In a real process, a line that was read reaches the node in a microtask.
    if (io.hasLineForNode) return false;
    return !io.canStep || this.#random.chance(TIMER_FIRST_PROBABILITY);
  }

  #fireTimer(): void {
    this.announceStart();
    this.#observer.onTimerTurnStart();
    const callback = this.#process.timers.take();
    try {
      callback();
    } catch (error) {
      this.#reportViolation(
        "failures-contained",
        `a timer of the node threw ${error}`,
      );
    }
  }

  #reportViolation(invariant: Invariant, text: string): void {
    this.#world.reportViolation(invariant, text, this.#process.id);
  }
}

function isValidDelay(delayMs: number): boolean {
  return Number.isInteger(delayMs) && delayMs >= 0 && delayMs <= MAX_TIMER_MS;
}

/** Whether a line other than `init` reaches a node that has no id yet. */
function precedesInit({ message }: Envelope, node: AnyNode): boolean {
  return idOf(node) === undefined && message?.body.type !== "init";
}

function isMessage(line: string): boolean {
  try {
    decode(line);
    return true;
  } catch {
    return false;
  }
}
