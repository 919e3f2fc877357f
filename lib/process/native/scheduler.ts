/** Chooses the thread of a node that runs next. The seed decides, and nothing else does. */
import type { Pace } from "../machine.ts";
import { isInterrupted } from "./signals.ts";
import type { Thread, TracedNode } from "./tasks.ts";

/** At one of this many stops, another thread may be chosen although the present one could go on. */
const SWITCH_ONE_IN = 4;
/** With interleaving, a thread is held up at one of this many system calls. The seed picks a number for each node. */
const HOLD_ONE_IN = [2, 4, 8];
/** It is held up at one of this many locks. */
const HOLD_AT_LOCK_ONE_IN = 2;
/** Holds of each kind take at most one part in this many of a node's time, so that it keeps up with its input. */
const HOLD_SHARE = 4;
/** The period over which that share counts, in ns. */
const HOLD_PERIOD_NS = 100e6;

export class Scheduler {
  readonly #node: TracedNode;
  readonly #pace: Pace;
  readonly #holdOneIn: number;
  /** The times from which the holds so far no longer count. */
  readonly #repaidNs = { call: 0, lock: 0 };
  #turns = 0;

  constructor(node: TracedNode, pace: Pace) {
    this.#node = node;
    this.#pace = pace;
    this.#holdOneIn = node.order.pick(HOLD_ONE_IN);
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
   * Returns a thread that can run, if there is one.
   *
   * @param last The thread that has just stopped.
   */
  next(last: Thread | undefined): Thread | undefined {
    const { tasks: { threads }, timers, clock: { ns } } = this.#node;
    if (timers.size > 0) timers.fireDue(ns);
    if (last !== undefined && this.#goesOn(last)) return last;
    let ready = threads.filter((thread) => canRun(thread, ns));
    if (ready.some(({ hasYielded }) => hasYielded)) {
      const others = ready.filter(({ hasYielded }) => !hasYielded);
      for (const thread of ready) thread.hasYielded = false;
      if (others.length > 0) ready = others;
    }
    if (ready.length > 1) return this.#pick(ready);
    return ready[0] ?? threads.find(({ wait }) => wait?.isReadyWhenIdle?.());
  }

  /** Decides on a thread that is about to take a lock. */
  atLock(thread: Thread): void {
    this.#mayHold(thread, "lock", HOLD_AT_LOCK_ONE_IN);
  }

  /** Without interleaving, threads take turns: that is closest to a machine on which all run at once. */
  #pick(ready: readonly Thread[]): Thread {
    if (this.#pace.interleaves) return this.#node.order.pick(ready);
    const thread = ready.reduce((a, b) => b.lastTurn < a.lastTurn ? b : a);
    thread.lastTurn = ++this.#turns;
    return thread;
  }

  #goesOn(thread: Thread): boolean {
    const { tasks, order, clock } = this.#node;
    if (thread.isGone || thread.wait || thread.hasYielded) return false;
    if (this.#pace.interleaves && thread.isAtCall) {
      this.#mayHold(thread, "call", this.#holdOneIn);
    }
    if (thread.heldUntilNs > clock.ns) return false;
    return tasks.threads.length === 1 || order.int(SWITCH_ONE_IN) > 0;
  }

  #mayHold(thread: Thread, at: "call" | "lock", oneIn: number): void {
    const { clock: { ns }, order, tasks } = this.#node;
    const repaidNs = this.#repaidNs[at];
    if (tasks.threads.length === 1 || repaidNs > ns + HOLD_PERIOD_NS) return;
    if (order.int(oneIn) > 0) return;
    const holdNs = Math.ceil(this.#pace.busyMs * 1e6 * order.exponential());
    this.#repaidNs[at] = Math.max(repaidNs, ns) + HOLD_SHARE * holdNs;
    thread.heldUntilNs = ns + holdNs;
  }
}

function canRun(thread: Thread, ns: number): boolean {
  const { wait } = thread;
  if (wait === undefined) return thread.heldUntilNs <= ns;
  return wait.untilNs <= ns || wait.isReady?.() || isInterrupted(thread);
}
