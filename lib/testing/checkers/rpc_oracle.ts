/**
 * Checks the invariants of a node's RPCs from outside, while it runs. A "turn" is
 * one turn of the node's event loop, and a "reap" one pass over its expired RPCs.
 */
import { ErrorCode, type RpcError } from "../../util/errors.ts";
import type { Body, Message } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import type { ReapReport } from "../../core/rpc/rpc_stats.ts";
import { countRpcListeners } from "../../util/abort_listeners.ts";
import { mayAnswer, type ObservedRpc } from "./observed_rpc.ts";
import type { Invariant, ObservedLimits, OracleWorld } from "./oracle_world.ts";
import { ReapChecker, TIMER_RESOLUTION_MS } from "./reap_checker.ts";

/** A node must recognize late and duplicate replies to this many of its latest messages. */
const REMEMBERED_MESSAGES = 16_384;
/**
 * A timer may fire in vain once because its RPC was settled in the meantime, and
 * once because rounding moved the deadline beyond it.
 */
const IDLE_WAKES_PER_RPC = 2;

/** The counters of `node.stats()` for the start of RPCs, and for the ways in which they end. */
const RPC_COUNTERS = ["registered", "replied", "reaped", "cancelled"] as const;
/**
 * Replies that settle nothing: after a timeout, repeated, from the wrong node,
 * or to no known RPC.
 */
const REPLY_COUNTERS = ["late", "duplicate", "stray", "unknown"] as const;
type Counter =
  | typeof RPC_COUNTERS[number]
  | typeof REPLY_COUNTERS[number]
  | "invalid_lines";

/** An RPC that is no longer pending. */
interface EndedRpc {
  dest: string;
  /** The counter that a further reply from `dest` must increase. */
  nextReply: "duplicate" | "late";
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
  #expected: ObservedRpc | undefined;
  /** The number of pending RPCs of each signal. */
  readonly #signals = new Map<AbortSignal, number>();
  /** The time at which the current reap first waited for input. */
  #reapBeganAt = -Infinity;
  #highestId = -1;
  /** The number of timers that fired although no RPC had expired. */
  #idleWakes = 0;
  #isClosed = false;
  /** The values that the counters of `node.stats()` should have. */
  readonly #counts = {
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
  get pending(): number {
    return this.#pending.size;
  }

  /** Returns the pending RPCs, oldest first. */
  list(): ObservedRpc[] {
    return [...this.#pending.values()];
  }

  /** The longest time for which RPCs may still be pending if no more are sent, in ms. */
  get drainsInMs(): number {
    if (this.pending === 0) return 0;
    const { reapIntervalMs, inputGraceMs, inputCheckMs } = this.#limits;
    const now = this.#world.now();
    let last = now;
    for (const { deadline } of this.#pending.values()) {
      last = Math.max(last, deadline);
    }
    return last - now + reapIntervalMs + inputGraceMs + inputCheckMs;
  }

  /** Whether the deadline of a pending RPC has passed. */
  get hasOverdueRpc(): boolean {
    const now = this.#world.now();
    for (const { deadline } of this.#pending.values()) {
      if (deadline < now) return true;
    }
    return false;
  }

  /** Whether a reap has not ended: an RPC is pending that had expired when the reap began. */
  get #isReaping(): boolean {
    return [...this.#pending.values()]
      .some(({ deadline }) => deadline <= this.#reapBeganAt);
  }

  /** Whether the maximum number of RPCs is pending. */
  get isFull(): boolean {
    return this.#pending.size >= this.#limits.maxPending;
  }

  /**
   * Called when the node has sent an RPC.
   *
   * @param id Its `msg_id`.
   * @param timeoutMs Its timeout, in ms.
   * @param mayForward Whether `dest` may forward it, so that any node may reply.
   */
  registered(
    id: number,
    dest: string,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): ObservedRpc {
    const rpc: ObservedRpc = {
      id,
      dest,
      messagesBefore: this.#world.messages(),
      registeredAt: this.#world.now(),
      deadline: this.#world.now() + timeoutMs,
      signal,
      mayForward,
      answer: undefined,
      done: false,
    };
    if (this.isFull) {
      this.#world.violated(
        "bounded",
        `RPC ${id} was sent with ${this.pending} pending (limit: ${this.#limits.maxPending})`,
      );
    }
    if (signal) this.#countSignalUse(signal, 1);
    this.#pending.set(id, rpc);
    this.#highestId = id;
    this.#counts.registered++;
    return rpc;
  }

  /**
   * Called before the node gets a reply.
   *
   * @param sequence The number of messages that the cluster had sent before it.
   */
  arrived(reply: Message, sequence: number): void {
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
      this.#counts.stray++;
      this.#world.happened("stray reply");
    }
  }

  /** Counts a reply whose RPC is not pending. */
  #countUnexpectedReply(id: number, src: string): void {
    const ended = this.#ended.get(id);
    if (ended && ended.dest !== src) {
      this.#counts.stray++;
      return;
    }
    const kind = ended ? ended.nextReply : "unknown";
    this.#counts[kind]++;
    this.#world.happened(`${kind} reply`);
  }

  #acceptReply(rpc: ObservedRpc, reply: Message, sequence: number): void {
    const now = this.#world.now();
    if (now === rpc.deadline) this.#world.happened("reply on the deadline");
    if (now > rpc.deadline) this.#world.happened("reply past the deadline");
    const predatesRpc = sequence < rpc.messagesBefore;
    if (predatesRpc) {
      this.#world.violated(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} is settled by the reply to an earlier RPC with the same number: use another 'firstMsgId' after each restart`,
      );
    }
    rpc.answer = reply.body;
    this.#ended.set(rpc.id, { dest: reply.src, nextReply: "duplicate" });
    this.#pending.delete(rpc.id);
    this.#expected = rpc;
  }

  /**
   * Called when an RPC's callback is called, or its promise settled.
   *
   * @param costMs The time that the callback takes, in ms.
   * @returns The RPC's result.
   */
  invoked(
    rpc: ObservedRpc,
    error: RpcError | undefined,
    reply: Body | undefined,
    costMs: number,
  ): "replied" | "reaped" | "cancelled" {
    if (rpc.done) {
      this.#world.violated(
        "exactly-once",
        `the callback of RPC ${rpc.id} was called a second time`,
      );
    }
    rpc.done = true;
    this.#pending.delete(rpc.id);
    if (rpc.signal) this.#countSignalUse(rpc.signal, -1);
    if (rpc.answer !== undefined) {
      this.#checkReply(rpc, rpc.answer, error, reply);
      this.#counts.replied++;
      return "replied";
    }
    this.#ended.set(rpc.id, { dest: rpc.dest, nextReply: "late" });
    if (error === undefined) {
      this.#world.violated(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} was settled by a message that is not its reply`,
      );
    } else if (error.code === ErrorCode.timeout) {
      this.#reapChecker.expired(rpc, costMs);
      this.#counts.reaped++;
      return "reaped";
    } else if (!rpc.signal?.aborted && !this.#isClosed) {
      this.#world.violated(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} failed with "${error.message}", which nobody sent`,
      );
    }
    this.#counts.cancelled++;
    return "cancelled";
  }

  /** Called before the node waits for unread input, instead of reaping expired RPCs. */
  waitsForInput(): void {
    const now = this.#world.now();
    if (!this.#isReaping) this.#reapBeganAt = now;
    const waitedMs = now - this.#reapBeganAt;
    if (waitedMs > this.#limits.inputGraceMs + TIMER_RESOLUTION_MS) {
      this.#world.violated(
        "bounded",
        `an RPC that expired ${waitedMs} ms ago still waits for input (limit: ${this.#limits.inputGraceMs} ms)`,
      );
    }
  }

  /** Called when the node has reported a reap. */
  reported(report: ReapReport): void {
    this.#reapChecker.reported(report);
    // The next reap may wait briefly, even for RPCs that had already expired.
    this.#reapBeganAt = -Infinity;
  }

  /** Called when the node is closing. It may cancel pending RPCs from now on. */
  closing(): void {
    this.#isClosed = true;
  }

  /** Called when the node gets an invalid line. */
  gotInvalidLine(): void {
    this.#counts.invalid_lines++;
  }

  /** Called when a callback throws. The node must count it and continue. */
  threw(): void {
    this.#counts.failures++;
    this.#world.happened("callback throws");
  }

  /**
   * Called when the node's turn has ended.
   *
   * @param isTimerTurn Whether the reaper's timer started the turn.
   */
  turnEnded(node: AnyNode, isTimerTurn: boolean): void {
    const expected = this.#expected;
    this.#expected = undefined;
    if (expected !== undefined && !expected.done) {
      this.#world.violated(
        "exactly-once",
        `RPC ${expected.id} got its reply, but its callback was not called`,
      );
    }
    if (node.pendingCount !== this.pending) {
      this.#world.violated(
        "nothing-leaks",
        `the node counts ${node.pendingCount} pending RPCs instead of ${this.pending}`,
      );
    }
    const { hasReapedInTurn } = this.#reapChecker;
    this.#reapChecker.checkReport();
    this.#checkListeners();
    if (isTimerTurn && !hasReapedInTurn) this.#countIdleWake();
    this.#reapChecker.checkStall();
    if (hasReapedInTurn && this.hasOverdueRpc) {
      this.#world.happened("reap cut by its slice");
    }
    if (!this.#isClosed) this.#checkTimers();
    this.#reapChecker.resetTurn();
  }

  /** Checks the node at the end, when no RPC may be pending. */
  drained(node: AnyNode): void {
    const stats = node.stats();
    this.#checkNothingPending(stats.pending);
    this.#reapChecker.checkAllReported();
    this.#compareCounters("exactly-once", RPC_COUNTERS, stats);
    // A node counts replies to RPCs that it has forgotten as unknown.
    const remembersAll =
      this.#highestId - this.#limits.firstMsgId < REMEMBERED_MESSAGES;
    if (remembersAll) {
      this.#compareCounters("replies-checked", REPLY_COUNTERS, stats);
    }
    this.#compareCounters("bad-input", ["invalid_lines"], stats);
    if (stats.failures < this.#counts.failures) {
      this.#world.violated(
        "failures-contained",
        `${this.#counts.failures} callbacks threw, but the node counted only ${stats.failures} failures`,
      );
    }
  }

  #checkNothingPending(counted: number): void {
    const text = `the node still counts ${counted} pending RPCs at the end`;
    const [rpc] = this.#pending.values();
    if (rpc) {
      this.#world.violated(
        "exactly-once",
        `${text}: RPC ${rpc.id} to ${rpc.dest} never ended`,
      );
    } else if (counted > 0) {
      this.#world.violated("nothing-leaks", text);
    }
  }

  #compareCounters(
    invariant: Invariant,
    names: readonly Counter[],
    stats: Record<Counter, number>,
  ): void {
    for (const name of names) {
      const expected = this.#counts[name];
      if (stats[name] === expected) continue;
      this.#world.violated(
        invariant,
        `the node's counter '${name}' is ${stats[name]}, not ${expected}`,
      );
    }
  }

  /** Checks that a callback's arguments, `error` and `reply`, match the `answer` that arrived. */
  #checkReply(
    rpc: ObservedRpc,
    answer: Body,
    error: RpcError | undefined,
    reply: Body | undefined,
  ): void {
    const gotError = error !== undefined && error.code === answer["code"];
    const gotReply = error === undefined && reply?.type === answer.type &&
      reply.in_reply_to === rpc.id;
    const matchesAnswer = answer.type === "error" ? gotError : gotReply;
    if (matchesAnswer) return;
    this.#world.violated(
      "exactly-once",
      `the callback of RPC ${rpc.id} was not called with the reply that had arrived`,
    );
  }

  /** Counts a timer that has fired although no RPC had expired. */
  #countIdleWake(): void {
    const wakesPeriodically = this.#limits.reapIntervalMs > 0;
    if (wakesPeriodically) return;
    this.#idleWakes++;
    const { registered } = this.#counts;
    if (this.#idleWakes <= IDLE_WAKES_PER_RPC * registered) return;
    this.#world.violated(
      "in-proportion",
      `${this.#idleWakes} timers fired in vain, with ${registered} RPCs sent`,
    );
  }

  #countSignalUse(signal: AbortSignal, change: 1 | -1): void {
    this.#signals.set(signal, (this.#signals.get(signal) ?? 0) + change);
  }

  /** Checks that the node has stopped listening to signals whose RPCs have all ended. */
  #checkListeners(): void {
    for (const [signal, count] of this.#signals) {
      if (count > 0) continue;
      this.#signals.delete(signal);
      const listeners = countRpcListeners(signal);
      if (listeners === 0 || signal.aborted) continue;
      this.#world.violated(
        "nothing-leaks",
        `a signal has ${listeners} listeners although all its RPCs have ended`,
      );
    }
  }

  /** Checks that the reaper has one timer while RPCs are pending, and none otherwise. */
  #checkTimers(): void {
    const timers = this.#world.timers() - this.#world.userTimers();
    // A process is "held up" while something keeps it from running.
    const isHeldUp = this.#world.heldUpUntil() >= this.#world.now();
    // A timer that was set to wait for input, or to resume a reap, may remain for a moment.
    const mayHaveTimer = this.pending > 0 ||
      this.#reapChecker.hasReapedInTurn || isHeldUp ||
      this.#world.isCatchingUp();
    const maxTimers = mayHaveTimer ? 1 : 0;
    const delayedTimers = timers - this.#world.immediateTimers();
    if (delayedTimers > maxTimers) {
      this.#world.violated(
        "in-proportion",
        `${timers} timers are set while ${this.pending} RPCs are pending`,
      );
    }
    if (timers < 1 && this.pending > 0 && !isHeldUp) {
      this.#world.violated(
        "exactly-once",
        `no timer is set while ${this.pending} RPCs are pending`,
      );
    }
  }
}
