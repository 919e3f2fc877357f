/**
 * Chooses the thread of a node that runs next, in a repeatable way. A hold
 * delays one thread so that others overtake it. There are three kinds of run:
 *
 * - In a usual run, the threads take turns, and have no holds.
 * - With interleaving, the seed chooses threads and holds, to provoke races.
 * - In an experiment, a thread runs until it blocks. The experiment's plan
 *   chooses the holds, to find the lock at which a race needs one.
 */
import type { LockSites } from "../../languages/runtime.ts";
import { HOLD_AT_LOCK_ONE_IN, Holds } from "../holds.ts";
import type { NodeExperiment } from "../lock_experiment.ts";
import type { Pace } from "../machine.ts";
import { type Breakpoints, drawLockAddresses } from "./breakpoints.ts";
import { SIGNAL } from "./linux.ts";
import { acceptSignal, isInterrupted } from "./signals.ts";
import type { Thread, TracedNode } from "./tasks.ts";

/**
 * At one of this many stops, another thread may be chosen although the present
 * one could go on.
 */
const SWITCH_ONE_IN = 4;
/**
 * With interleaving, a thread is held up at one of this many system calls. The
 * seed picks a number for each node.
 */
const HOLD_AT_CALL_ONE_IN_CHOICES = [2, 4, 8];

/** The scheduler of one traced node. */
export class Scheduler {
  readonly #node: TracedNode;
  readonly #pace: Pace;
  readonly #holds: Record<"call" | "lock", Holds>;
  readonly #experiment: NodeExperiment | undefined;
  /**
   * In an experiment: the thread that runs until it blocks, even if other nodes
   * run in between.
   */
  #current: Thread | undefined;
  /** The number of turns so far. A thread's `lastTurn` is one of these numbers. */
  #turns = 0;

  constructor(node: TracedNode, pace: Pace, experiment?: NodeExperiment) {
    this.#experiment = experiment;
    this.#node = node;
    this.#pace = pace;
    const holdAtCallOneIn = node.order.pick(HOLD_AT_CALL_ONE_IN_CHOICES);
    this.#holds = {
      call: new Holds(node.order, pace.busyMs, holdAtCallOneIn),
      lock: new Holds(node.order, pace.busyMs, HOLD_AT_LOCK_ONE_IN),
    };
  }

  /** The next time at which a thread or a timer is due. */
  get dueNs(): number {
    const { tasks, timers } = this.#node;
    let first = timers.dueNs;
    for (const { wait, heldUntilNs } of tasks.threads) {
      first = Math.min(first, wait?.untilNs ?? heldUntilNs);
    }
    return first;
  }

  /**
   * Fires the timers that are due, and returns a thread that can run, if there
   * is one.
   *
   * @param last The thread that has just stopped.
   */
  next(last: Thread | undefined): Thread | undefined {
    if (!this.#experiment) return this.#chooseAfter(last);
    this.#current = this.#chooseAfter(this.#current);
    return this.#current;
  }

  /** Returns the program's main thread, if that can run. */
  readyMain(): Thread | undefined {
    const { tasks: { threads: [main] }, clock } = this.#node;
    if (main === undefined || main.hasYielded) return undefined;
    return canRun(main, clock.ns) ? main : undefined;
  }

  #chooseAfter(last: Thread | undefined): Thread | undefined {
    const { tasks: { threads }, timers, clock: { ns } } = this.#node;
    if (timers.size > 0) timers.fireDue(ns);
    if (last !== undefined && this.#decideToContinue(last)) return last;
    const ready = skipYielded(threads.filter((thread) => canRun(thread, ns)));
    if (ready.length > 1) return this.#pick(ready);
    if (ready.length === 1) return ready[0];
    // Some waits end only when no other thread can run.
    return threads.find(({ wait }) => wait?.isReadyWhenIdle?.());
  }

  /**
   * Returns the addresses of the locks at which the threads of a new program
   * stop.
   */
  chooseLockAddresses(lockSites: LockSites): number[] {
    if (!this.#pace.interleaves) return [];
    if (!this.#experiment) {
      return drawLockAddresses(lockSites, this.#node.order);
    }
    const addresses = lockSites.flat();
    this.#experiment.recordSiteCount(addresses.length);
    // The plan may be for another of the node's programs, which has more locks.
    return this.#experiment.sites.flatMap((index) => addresses[index] ?? []);
  }

  /**
   * May hold up a thread that is about to take a lock. An experiment may instead
   * stall the whole node, or ask for the thread's stack.
   */
  atLock(thread: Thread, breakpoints: Breakpoints): void {
    if (!this.#experiment) return this.#drawHold(thread, "lock");
    const { clock, tasks } = this.#node;
    if (tasks.threads.length === 1) return;
    const decision = this.#experiment.atLock(
      breakpoints.lockPlaceOf(thread),
      breakpoints.executable.runtime?.name,
    );
    if (decision === undefined) return;
    const { action, ns } = decision;
    switch (action) {
      case "hold":
        thread.heldUntilNs = clock.ns + ns;
        break;
      case "stall":
        clock.ns += ns;
        break;
      case "print": // the runtime prints the stack when it gets the trap
        acceptSignal(thread, SIGNAL.SIGTRAP);
        break;
    }
  }

  /**
   * Picks one of the ready threads. Without interleaving, they take turns,
   * which is closest to a machine on which all run at once.
   */
  #pick(ready: readonly Thread[]): Thread {
    if (this.#pace.interleaves) return this.#node.order.pick(ready);
    const longestWaiting = ready.reduce((a, b) =>
      b.lastTurn < a.lastTurn ? b : a
    );
    longestWaiting.lastTurn = ++this.#turns;
    return longestWaiting;
  }

  /** Decides whether a thread keeps running. This may start a hold. */
  #decideToContinue(thread: Thread): boolean {
    const { tasks, order, clock } = this.#node;
    if (thread.isGone || thread.wait || thread.hasYielded) return false;
    if (this.#experiment) return thread.heldUntilNs <= clock.ns;
    if (this.#pace.interleaves && thread.isAtCall) {
      this.#drawHold(thread, "call");
    }
    if (thread.heldUntilNs > clock.ns) return false;
    return tasks.threads.length === 1 || order.int(SWITCH_ONE_IN) > 0;
  }

  #drawHold(thread: Thread, at: "call" | "lock"): void {
    const { clock: { ns }, tasks } = this.#node;
    if (tasks.threads.length === 1) return;
    const holdNs = this.#holds[at].draw(ns);
    if (holdNs !== undefined) thread.heldUntilNs = ns + holdNs;
  }
}

/**
 * Leaves out the threads that have yielded, unless no other can run. They skip
 * only this one choice, so it resets `hasYielded`.
 */
function skipYielded(ready: readonly Thread[]): readonly Thread[] {
  if (!ready.some(({ hasYielded }) => hasYielded)) return ready;
  const others = ready.filter(({ hasYielded }) => !hasYielded);
  for (const thread of ready) thread.hasYielded = false;
  return others.length > 0 ? others : ready;
}

function canRun(thread: Thread, ns: number): boolean {
  const { wait } = thread;
  if (wait === undefined) return thread.heldUntilNs <= ns;
  return wait.untilNs <= ns || wait.isReady?.() || isInterrupted(thread, wait);
}
