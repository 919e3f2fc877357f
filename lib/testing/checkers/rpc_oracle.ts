/**
 * Checks the invariants of a node's RPCs from outside, while it runs. A "turn" is
 * one turn of the node's event loop, and a "reap" one pass over its expired RPCs.
 */
import { ErrorCode, type RpcError } from "../../util/errors.ts";
import type { Body, Message } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import type { ReapReport } from "../../core/rpc/rpc_stats.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { sharedListenerOf } from "../../util/on_abort.ts";
import { isSafeInteger } from "../../util/is_integer.ts";
import { mayAnswer, type ObservedRpc } from "./observed_rpc.ts";
import type { Invariant, ObservedLimits, OracleWorld } from "./oracle_world.ts";
import { ReapChecker, TIMER_RESOLUTION_MS } from "./reap_checker.ts";

/**
 * A node must recognize late and duplicate replies to this many of its latest
 * messages.
 */
const REMEMBERED_MESSAGES = 16_384;
/**
 * The allowed number of idle wake-ups, in which the reaper's timer fires but no RPC
 * has expired. An RPC can cause one by settling before its deadline, and another if
 * rounding makes the timer fire just before the deadline.
 */
const MAX_IDLE_WAKES_PER_RPC = 2;

/** The `node.stats()` counters for started RPCs and for each outcome. */
const RPC_COUNTERS = ["registered", "replied", "reaped", "cancelled"] as const;
/**
 * The `node.stats()` counters for replies that settle no RPC. Such a reply arrives
 * after a timeout or cancellation (late), is repeated (duplicate), comes from the
 * wrong node (stray), or matches no known RPC (unknown).
 */
const REPLY_COUNTERS = ["late", "duplicate", "stray", "unknown"] as const;
type Counter =
  | typeof RPC_COUNTERS[number]
  | typeof REPLY_COUNTERS[number];

type RpcOutcome = "replied" | "reaped" | "cancelled";

/** An RPC that is no longer pending. */
interface EndedRpc {
  /** The node that replied, or the destination if none did. */
  peer: string;
  /** The counter that a further reply from `peer` must increase. */
  nextReplyCounter: "duplicate" | "late";
}

/** An abort signal of a node's RPCs. */
interface SignalUse {
  pendingCount: number;
  /**
   * The callbacks that the RPCs have added to the signal. Its other callbacks
   * belong to other work, such as a sleep or another node.
   */
  readonly listeners: unknown[];
}

/**
 * A simple model of a node's RPCs: which are pending, which reply settles which,
 * and which may time out. A node that behaves differently breaks an invariant.
 */
export class RpcOracle {
  readonly #world: OracleWorld;
  readonly #limits: ObservedLimits;
  readonly #reapChecker: ReapChecker;
  readonly #pending = new Map<number, ObservedRpc>();
  readonly #ended = new Map<number, EndedRpc>();
  /** The RPC whose callback must be called in this turn. */
  #rpcAwaitingCallback: ObservedRpc | undefined;
  readonly #signalUses = new Map<AbortSignal, SignalUse>();
  /**
   * The time at which the latest reap first waited for input. It is cleared when
   * the node reports a reap.
   */
  #reapStartMs: number | undefined;
  /** The `msg_id` of the latest RPC, if the node has sent any. */
  #latestRpcId: number | undefined;
  /** The number of timers that fired although no RPC had expired. */
  #idleWakeCount = 0;
  #isClosed = false;
  /** The values that the counters of `node.stats()` should have. */
  readonly #expectedStats = {
    registered: 0,
    replied: 0,
    reaped: 0,
    cancelled: 0,
    late: 0,
    duplicate: 0,
    stray: 0,
    unknown: 0,
    invalid_lines: 0,
    failures: 0,
  };

  /** Creates the model of a node that has just started. */
  constructor(world: OracleWorld, limits: ObservedLimits) {
    this.#world = world;
    this.#limits = limits;
    this.#reapChecker = new ReapChecker(world, limits);
  }

  /** The number of pending RPCs. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Returns the pending RPCs, oldest first. */
  listPending(): ObservedRpc[] {
    return [...this.#pending.values()];
  }

  /** An upper bound on the time until all currently pending RPCs have ended, in ms. */
  get maxDrainMs(): number {
    if (this.pendingCount === 0) return 0;
    const now = this.#world.now();
    let lastDeadlineMs = now;
    for (const { deadline } of this.#pending.values()) {
      lastDeadlineMs = Math.max(lastDeadlineMs, deadline);
    }
    return lastDeadlineMs - now + this.#maxDelayMs;
  }

  /** The longest time for which the node may postpone a timeout, in ms. */
  get #maxDelayMs(): number {
    const { reapIntervalMs, inputGraceMs, inputCheckMs } = this.#limits;
    return reapIntervalMs + inputGraceMs + inputCheckMs;
  }

  /** Whether the deadline of a pending RPC has passed. */
  get hasOverdueRpc(): boolean {
    const now = this.#world.now();
    for (const { deadline } of this.#pending.values()) {
      if (deadline < now) return true;
    }
    return false;
  }

  #hasRpcDueBy(timeMs: number): boolean {
    return this.listPending().some((rpc) => rpc.deadline <= timeMs);
  }

  /** Whether the maximum number of RPCs is pending. */
  get isFull(): boolean {
    return this.#pending.size >= this.#limits.maxPending;
  }

  /**
   * Starts tracking an RPC that the node is about to send, and checks the limit on pending RPCs.
   *
   * @param id The request's `msg_id`.
   * @param mayForward Whether `dest` may forward the request, so that any node may reply.
   */
  onRpcSent(
    id: number,
    dest: string,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): ObservedRpc {
    const rpc: ObservedRpc = {
      id,
      dest,
      priorMessageCount: this.#world.sentMessageCount(),
      registeredAt: this.#world.now(),
      deadline: this.#world.now() + timeoutMs,
      signal,
      mayForward,
      answer: undefined,
      isSettled: false,
    };
    if (this.isFull) {
      this.#world.reportViolation(
        "bounded",
        `RPC ${id} was sent with ${this.pendingCount} pending (limit: ${this.#limits.maxPending})`,
      );
    }
    if (signal) this.#addSignalUse(signal);
    this.#pending.set(id, rpc);
    this.#latestRpcId = id;
    this.#expectedStats.registered++;
    return rpc;
  }

  /** Forgets an RPC whose request could not be sent. */
  onRpcWithdrawn(rpc: ObservedRpc): void {
    this.#remove(rpc);
    this.#expectedStats.registered--;
  }

  #remove({ id, signal }: ObservedRpc): void {
    this.#pending.delete(id);
    const use = signal && this.#signalUses.get(signal);
    if (use) use.pendingCount--;
  }

  /**
   * Predicts the effect of a reply. Call this before the node handles the reply.
   *
   * @param sequence The number of messages that the cluster had sent before the reply.
   * @throws {TypeError} The message has no `in_reply_to`.
   */
  onReply(reply: Message, sequence: number): void {
    const id = reply.body.in_reply_to;
    if (id === undefined) {
      throw new TypeError("A reply must have 'in_reply_to'");
    }
    const rpc = this.#pending.get(id);
    if (rpc === undefined) {
      this.#countUnexpectedReply(id, reply.src);
    } else if (mayAnswer(rpc, reply.src)) {
      this.#acceptReply(rpc, reply, sequence);
    } else {
      this.#expectedStats.stray++;
      this.#world.countRareEvent("stray reply");
    }
  }

  /** Counts a reply whose RPC is not pending. */
  #countUnexpectedReply(id: number, src: string): void {
    const ended = this.#ended.get(id);
    if (ended && ended.peer !== src) {
      this.#expectedStats.stray++;
      return;
    }
    const kind = ended ? ended.nextReplyCounter : "unknown";
    this.#expectedStats[kind]++;
    this.#world.countRareEvent(`${kind} reply`);
  }

  /**
   * Settles an RPC with its reply, and checks "fresh-ids".
   *
   * Promise: No process of a node repeats the ids of an earlier one.
   * Source: docs/reference/node-api.md#the-nodes-options
   */
  #acceptReply(rpc: ObservedRpc, reply: Message, sequence: number): void {
    const now = this.#world.now();
    if (now === rpc.deadline) {
      this.#world.countRareEvent("reply on the deadline");
    }
    if (now > rpc.deadline) {
      this.#world.countRareEvent("reply past the deadline");
    }
    const predatesRpc = sequence < rpc.priorMessageCount;
    if (predatesRpc) {
      this.#world.reportMistake(
        "fresh-ids",
        `RPC ${rpc.id} to ${rpc.dest} is settled by the reply to an earlier RPC with the same number: use another 'firstMsgId' after each restart`,
      );
    }
    rpc.answer = reply.body;
    this.#ended.set(rpc.id, { peer: reply.src, nextReplyCounter: "duplicate" });
    this.#pending.delete(rpc.id);
    this.#rpcAwaitingCallback = rpc;
  }

  /**
   * Ends an RPC and checks its outcome. Call this when the node invokes the RPC's
   * callback or settles its promise.
   *
   * @param callbackMs The time that the callback takes, in ms.
   */
  onRpcSettled(
    rpc: ObservedRpc,
    error: RpcError | undefined,
    reply: Body | undefined,
    callbackMs: number,
  ): RpcOutcome {
    if (rpc.isSettled) {
      this.#world.reportViolation(
        "exactly-once",
        `the callback of RPC ${rpc.id} was called a second time`,
      );
    }
    rpc.isSettled = true;
    this.#remove(rpc);
    const outcome = this.#checkOutcome(rpc, error, reply, callbackMs);
    this.#expectedStats[outcome]++;
    this.#reapChecker.onCallback(callbackMs);
    return outcome;
  }

  #checkOutcome(
    rpc: ObservedRpc,
    error: RpcError | undefined,
    reply: Body | undefined,
    callbackMs: number,
  ): RpcOutcome {
    if (rpc.answer !== undefined) {
      this.#checkReply(rpc, rpc.answer, error, reply);
      return "replied";
    }
    this.#ended.set(rpc.id, { peer: rpc.dest, nextReplyCounter: "late" });
    if (error === undefined) {
      this.#world.reportViolation(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} was settled by a message that is not its reply`,
      );
    } else if (error.code === ErrorCode.timeout) {
      this.#reapChecker.onTimeout(rpc, callbackMs);
      return "reaped";
    } else if (!this.#mayCancel(rpc)) {
      this.#world.reportViolation(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} failed with "${error.message}", which nobody sent`,
      );
    }
    // Every RPC needs an outcome, so the two violations above also count as cancelled.
    return "cancelled";
  }

  #mayCancel(rpc: ObservedRpc): boolean {
    return rpc.signal?.aborted === true || this.#isClosed;
  }

  /**
   * Called when the node postpones a reap to read pending input first. Checks that
   * the total delay stays within `inputGraceMs`.
   */
  onWaitForInput(): void {
    const now = this.#world.now();
    // A reap lasts until all RPCs that had expired at its start have ended.
    const startMs = this.#reapStartMs;
    const continuesReap = startMs !== undefined && this.#hasRpcDueBy(startMs);
    this.#reapStartMs = continuesReap ? startMs : now;
    const waitedMs = now - this.#reapStartMs;
    if (waitedMs > this.#limits.inputGraceMs + TIMER_RESOLUTION_MS) {
      this.#world.reportViolation(
        "bounded",
        `an RPC that expired ${waitedMs} ms ago still waits for input (limit: ${this.#limits.inputGraceMs} ms)`,
      );
    }
  }

  /** Called when the node has reported a reap. */
  onReapReport(report: ReapReport): void {
    this.#reapChecker.checkReport(report);
    // The next reap gets a new grace period, even for RPCs that have already
    // expired.
    this.#reapStartMs = undefined;
  }

  /** Called when the node is closing. It may cancel pending RPCs from now on. */
  onClose(): void {
    this.#isClosed = true;
  }

  /** Called when the node gets an invalid line of input. */
  onInvalidLine(): void {
    this.#expectedStats.invalid_lines++;
  }

  /** Called when a callback throws. The node must count it and continue. */
  onCallbackError(): void {
    this.#expectedStats.failures++;
    this.#world.countRareEvent("callback throws");
  }

  /**
   * Runs the checks that are due at the end of each turn, and resets the per-turn state.
   *
   * @param isTimerTurn Whether the reaper's timer started the turn.
   */
  onTurnEnd(node: AnyNode, isTimerTurn: boolean): void {
    const answered = this.#rpcAwaitingCallback;
    this.#rpcAwaitingCallback = undefined;
    if (answered !== undefined && !answered.isSettled) {
      this.#world.reportViolation(
        "exactly-once",
        `RPC ${answered.id} got its reply, but its callback was not called`,
      );
    }
    if (node.pendingCount !== this.pendingCount) {
      this.#world.reportViolation(
        "nothing-leaks",
        `the node counts ${node.pendingCount} pending RPCs instead of ${this.pendingCount}`,
      );
    }
    const { hasReapedInTurn } = this.#reapChecker;
    this.#checkAndForgetUnusedSignals();
    if (isTimerTurn && !hasReapedInTurn && !this.#isClosed) this.#onIdleWake();
    this.#reapChecker.checkStall();
    if (hasReapedInTurn && this.hasOverdueRpc) {
      this.#world.countRareEvent("reap cut by its slice");
    }
    if (!this.#isClosed) this.#checkTimers();
    this.#reapChecker.resetTurn();
  }

  /** Checks the node when the run or its process ends. */
  checkAtEnd(node: AnyNode): void {
    const stats = node.stats();
    this.#checkNothingStuck(stats.pending);
    // A reap is reported only when its last RPC has ended.
    if (!this.hasOverdueRpc) this.#reapChecker.checkAllReported();
    this.#compareCounters("exactly-once", RPC_COUNTERS, stats);
    // A node remembers only its recent RPCs, and counts replies to older RPCs as
    // unknown. The model doesn't imitate that, so long runs skip this comparison.
    const remembersAll = this.#latestRpcId === undefined ||
      this.#latestRpcId - this.#limits.firstMsgId < REMEMBERED_MESSAGES;
    if (remembersAll) {
      this.#compareCounters("replies-checked", REPLY_COUNTERS, stats);
    }
    // A user's code may pass further lines to its node, so this is a lower bound.
    if (stats.invalid_lines < this.#expectedStats.invalid_lines) {
      this.#world.reportViolation(
        "bad-input",
        `${this.#expectedStats.invalid_lines} lines were invalid, but the node counted only ${stats.invalid_lines}`,
      );
    }
    // The node also counts failures outside RPC callbacks, so this is a lower bound.
    if (stats.failures < this.#expectedStats.failures) {
      this.#world.reportViolation(
        "failures-contained",
        `${this.#expectedStats.failures} callbacks threw, but the node counted only ${stats.failures} failures`,
      );
    }
  }

  /** Background work may send RPCs forever, so an open node may have recent ones. */
  #checkNothingStuck(reportedCount: number): void {
    const text =
      `the node still counts ${reportedCount} pending RPCs at the end`;
    const dueByMs = this.#world.now() - this.#maxDelayMs;
    const rpc = this.listPending()
      .find(({ deadline }) => this.#isClosed || deadline < dueByMs);
    if (rpc) {
      this.#world.reportViolation(
        "exactly-once",
        `${text}: RPC ${rpc.id} to ${rpc.dest} never ended`,
      );
    } else if (reportedCount !== this.pendingCount) {
      this.#world.reportViolation("nothing-leaks", text);
    }
  }

  #compareCounters(
    invariant: Invariant,
    names: readonly Counter[],
    stats: Record<Counter, number>,
  ): void {
    for (const name of names) {
      const expected = this.#expectedStats[name];
      if (stats[name] === expected) continue;
      this.#world.reportViolation(
        invariant,
        `the node's counter '${name}' is ${stats[name]}, not ${expected}`,
      );
    }
  }

  /**
   * Checks that a callback's arguments, `error` and `reply`, match the `answer`
   * that arrived.
   */
  #checkReply(
    rpc: ObservedRpc,
    answer: Body,
    error: RpcError | undefined,
    reply: Body | undefined,
  ): void {
    const code = isSafeInteger(answer["code"])
      ? answer["code"]
      : ErrorCode.crash;
    const gotError = error?.code === code;
    const gotReply = error === undefined && reply?.type === answer.type &&
      reply.in_reply_to === rpc.id;
    const matchesAnswer = answer.type === "error" ? gotError : gotReply;
    if (matchesAnswer) return;
    this.#world.reportViolation(
      "exactly-once",
      `the callback of RPC ${rpc.id} was not called with the reply that had arrived`,
    );
  }

  /**
   * Counts a wake-up at which no RPC had expired, and reports a violation if there
   * are too many. A periodic reaper is exempt, since it wakes regardless of deadlines.
   */
  #onIdleWake(): void {
    const wakesPeriodically = this.#limits.reapIntervalMs > 0;
    if (wakesPeriodically) return;
    this.#idleWakeCount++;
    const { registered } = this.#expectedStats;
    if (this.#idleWakeCount <= MAX_IDLE_WAKES_PER_RPC * registered) return;
    this.#world.reportViolation(
      "in-proportion",
      `${this.#idleWakeCount} timers fired in vain, with ${registered} RPCs sent`,
    );
  }

  #addSignalUse(signal: AbortSignal): void {
    const use = getOrInsert(this.#signalUses, signal, () => ({
      pendingCount: 0,
      listeners: [],
    }));
    // RPCs share one listener, which the first of them has just added.
    if (use.pendingCount === 0) use.listeners.push(listenersOf(signal).at(-1));
    use.pendingCount++;
  }

  /**
   * Stops tracking signals whose RPCs have all ended, and checks that the node has
   * removed its listeners from those that have not been aborted.
   */
  #checkAndForgetUnusedSignals(): void {
    for (const [signal, { pendingCount, listeners }] of this.#signalUses) {
      if (pendingCount > 0) continue;
      this.#signalUses.delete(signal);
      const listenerCount = listenersOf(signal)
        .filter((listener) => listeners.includes(listener)).length;
      if (listenerCount === 0 || signal.aborted) continue;
      this.#world.reportViolation(
        "nothing-leaks",
        `a signal has ${listenerCount} listeners although all its RPCs have ended`,
      );
    }
  }

  /**
   * Checks that the reaper has a timer while RPCs are pending, unless the process is
   * blocked. Also limits its timers with a delay to one, or to none if it is idle.
   */
  #checkTimers(): void {
    const reaperTimerCount = this.#world.timerCount() -
      this.#world.userTimerCount();
    // A process is "held up" while a pause, other work or backpressure blocks it.
    const isHeldUp = this.#world.heldUpUntilMs() >= this.#world.now();
    // A timer that was set to wait for input, or to resume a reap, may remain
    // for a moment.
    const mayHaveTimer = this.pendingCount > 0 ||
      this.#reapChecker.hasReapedInTurn || isHeldUp ||
      this.#world.isCatchingUp();
    const maxTimers = mayHaveTimer ? 1 : 0;
    const delayedTimerCount = reaperTimerCount -
      this.#world.immediateTimerCount();
    if (delayedTimerCount > maxTimers) {
      this.#world.reportViolation(
        "in-proportion",
        `${reaperTimerCount} timers are set while ${this.pendingCount} RPCs are pending`,
      );
    }
    const needsTimer = this.pendingCount > 0 && !isHeldUp;
    if (needsTimer && reaperTimerCount < 1) {
      this.#world.reportViolation(
        "exactly-once",
        `no timer is set while ${this.pendingCount} RPCs are pending`,
      );
    }
  }
}

/** Returns the callbacks that wait for a signal, oldest first. */
function listenersOf(signal: AbortSignal): unknown[] {
  return [...sharedListenerOf(signal)?.callbacks ?? []];
}
