/** Chooses the thread of a node that runs next. The seed decides, and nothing else does. */
import { HOLD_AT_LOCK_ONE_IN, Holds } from "../holds.ts";
import type { Pace } from "../machine.ts";
import { isInterrupted } from "./signals.ts";
import type { Thread, TracedNode } from "./tasks.ts";

/** At one of this many stops, another thread may be chosen although the present one could go on. */
const SWITCH_ONE_IN = 4;
/** With interleaving, a thread is held up at one of this many system calls. The seed picks a number for each node. */
const HOLD_ONE_IN = [2, 4, 8];

export class Scheduler {
  readonly #node: TracedNode;
  readonly #pace: Pace;
  readonly #holds: Record<"call" | "lock", Holds>;
  #turns = 0;

  constructor(node: TracedNode, pace: Pace) {
    this.#node = node;
    this.#pace = pace;
    this.#holds = {
      call: new Holds(node.order, pace.busyMs, node.order.pick(HOLD_ONE_IN)),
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
    this.#mayHold(thread, "lock");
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
      this.#mayHold(thread, "call");
    }
    if (thread.heldUntilNs > clock.ns) return false;
    return tasks.threads.length === 1 || order.int(SWITCH_ONE_IN) > 0;
  }

  #mayHold(thread: Thread, at: "call" | "lock"): void {
    const { clock: { ns }, tasks } = this.#node;
    if (tasks.threads.length === 1) return;
    const holdNs = this.#holds[at].draw(ns);
    if (holdNs !== undefined) thread.heldUntilNs = ns + holdNs;
  }
}

function canRun(thread: Thread, ns: number): boolean {
  const { wait } = thread;
  if (wait === undefined) return thread.heldUntilNs <= ns;
  return wait.untilNs <= ns || wait.isReady?.() || isInterrupted(thread);
}
