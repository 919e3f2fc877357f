/** Checks the invariants of a node from outside, while it runs. */
import { ErrorCode, type RpcError } from "../../util/errors.ts";
import type { Body, Message } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import type { ReapReport } from "../../core/rpc/rpc_stats.ts";
import { listenersOf } from "../../util/abort_listeners.ts";
import { mayAnswer, type ObservedRpc } from "./observed_rpc.ts";
import type { Sometimes } from "./sometimes.ts";

/**
 * The invariants that a simulation checks for each node, with descriptions. Their
 * names are the `check` of a {@linkcode Violation}.
 */
export const INVARIANTS = {
  "exactly-once": "each RPC's callback is called exactly once",
  "nothing-leaks": "only pending RPCs keep callbacks and listeners in memory",
  "never-early":
    "no RPC times out before its deadline, or while its reply can be read",
  "in-order": "RPCs time out in the order of their deadlines, then of sending",
  "in-proportion":
    "no timer is set without a pending RPC, and few fire in vain",
  "no-long-stalls": "the reaper yields to the event loop every few ms",
  "replies-checked":
    "a reply settles an RPC only if it comes from the node that was asked",
  "bounded": "no more RPCs are pending than the limit allows",
  "bad-input":
    "invalid input doesn't end the node, which sends only valid messages",
  "failures-contained":
    "a callback or handler that throws affects nothing else",
  "reported": "`onReap` gets the number and age of the RPCs that timed out",
  "every-line": "stdin and stdout lose, change, reorder and delay no line",
} as const;

/** The name of an invariant. */
export type Invariant = keyof typeof INVARIANTS;

/** The environment of an {@linkcode RpcOracle}: the process that runs the node. */
export interface OracleWorld {
  /** Returns the time on the node's clock, in ms. */
  now(): number;
  /** Returns the number of messages sent so far, by anyone. */
  messages(): number;
  /** Returns the number of the node's timers. */
  timers(): number;
  /** Returns the number of timers without a delay. They continue long work. */
  slices(): number;
  /** Returns the number of timers for periodic and delayed work. */
  periodic(): number;
  /** Whether the reply to an RPC has arrived but is unread. */
  waitsInInput(rpc: ObservedRpc): boolean;
  /** Whether the inbox is looking for unread input. */
  catchingUp(): boolean;
  /** Returns the last time at which something kept the process from running, in ms on the node's clock. */
  heldUpUntil(): number;
  /** Counts a rare event. */
  happened(what: Sometimes): void;
  /** Reports a broken invariant. */
  violated(invariant: Invariant, text: string): void;
}

/** Limits of the node. */
export interface ObservedLimits {
  /** The maximum number of pending RPCs. */
  maxPending: number;
  /** The interval at which the node looks for expired RPCs, in ms; 0 if it looks at each deadline. */
  reapIntervalMs: number;
  /** The longest time for which an expired RPC waits for unread input, in ms. */
  inputGraceMs: number;
  /** The `msg_id` of its first message. */
  firstMsgId: number;
  /** The longest time needed to find out whether there is unread input, in ms. */
  lookMs: number;
}

/** The reaper looks at the clock after this many callbacks, and yields after this many ms. */
const SLICE_STEP = 8;
const SLICE_MS = 2;
/** A node must recognize late and duplicate replies to the RPCs among its last messages, of this number. */
const REMEMBERED = 16_384;

/**
 * A simple model of a node's RPCs: which are pending, which reply settles which,
 * and which may time out. A node that behaves differently breaks an invariant.
 */
export class RpcOracle {
  readonly #process: OracleWorld;
  readonly #limits: ObservedLimits;
  readonly #pending: Map<number, ObservedRpc> = new Map();
  /** The receivers of RPCs that have ended, and how the node must count another reply from them. */
  readonly #ended: Map<
    number,
    { dest: string; another: "duplicate" | "late" }
  > = new Map();
  /** The RPC whose callback must be called in this turn. */
  #expected: ObservedRpc | undefined;
  /** The number of pending RPCs of each signal. */
  readonly #signals: Map<AbortSignal, number> = new Map();
  /** The time at which the last reap began, which may not have ended. */
  #reapBeganAt = -Infinity;
  /** The RPCs that timed out since the last report: their number, and bounds for the age of the oldest. */
  #unreported = { count: 0, ageMin: 0, ageMax: 0 };
  #report: ReapReport | undefined;
  #lastDeadline = -Infinity;
  #lastId = -1;
  #highestId = -1;
  #expiredInTurn = 0;
  #expiredMsInTurn = 0;
  #idleWakes = 0;
  #closed = false;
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
  constructor(process: OracleWorld, limits: ObservedLimits) {
    this.#process = process;
    this.#limits = limits;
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
    const { reapIntervalMs, inputGraceMs, lookMs } = this.#limits;
    const now = this.#process.now();
    let last = now;
    for (const { deadline } of this.#pending.values()) {
      last = Math.max(last, deadline);
    }
    return last - now + reapIntervalMs + inputGraceMs + lookMs;
  }

  /** Whether the deadline of a pending RPC has passed. */
  get due(): boolean {
    const now = this.#process.now();
    for (const { deadline } of this.#pending.values()) {
      if (deadline < now) return true;
    }
    return false;
  }

  /** Whether a reap has not ended: an RPC is pending that had expired when the reap began. */
  get reaps(): boolean {
    return [...this.#pending.values()]
      .some(({ deadline }) => deadline <= this.#reapBeganAt);
  }

  /** Whether the maximum number of RPCs is pending. */
  get full(): boolean {
    return this.#pending.size >= this.#limits.maxPending;
  }

  /**
   * Called when the node has sent an RPC.
   *
   * @param id Its `msg_id`.
   * @param timeoutMs Its timeout, in ms.
   * @param mayForward Whether any other node may reply, too.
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
      since: this.#process.messages(),
      registeredAt: this.#process.now(),
      deadline: this.#process.now() + timeoutMs,
      signal,
      mayForward,
      answer: undefined,
      done: false,
    };
    if (this.full) {
      this.#violated(
        "bounded",
        `RPC ${id} was sent with ${this.pending} pending (limit: ${this.#limits.maxPending})`,
      );
    }
    if (signal) {
      this.#signals.set(signal, (this.#signals.get(signal) ?? 0) + 1);
    }
    this.#pending.set(id, rpc);
    this.#highestId = id;
    this.#counts.registered++;
    return rpc;
  }

  /** Called before the node gets a reply. `number` is its number in the trace. */
  arrived(reply: Message, number: number): void {
    const rpc = this.#pending.get(reply.body.in_reply_to!);
    if (rpc === undefined) {
      const ended = this.#ended.get(reply.body.in_reply_to!);
      const what = ended === undefined
        ? "unknown"
        : ended.dest === reply.src
        ? ended.another
        : "stray";
      this.#counts[what]++;
      if (what !== "stray") this.#process.happened(`${what} reply`);
    } else if (!mayAnswer(rpc, reply.src)) {
      this.#counts.stray++;
      this.#process.happened("stray reply");
    } else {
      const lateMs = this.#process.now() - rpc.deadline;
      if (lateMs >= 0) {
        this.#process.happened(
          lateMs === 0 ? "reply on the deadline" : "reply past the deadline",
        );
      }
      if (number < rpc.since) {
        this.#violated(
          "replies-checked",
          `RPC ${rpc.id} to ${rpc.dest} is settled by the reply to an earlier RPC with the same number: use another 'firstMsgId' after each restart`,
        );
      }
      rpc.answer = reply.body;
      this.#ended.set(rpc.id, { dest: reply.src, another: "duplicate" });
      this.#pending.delete(rpc.id);
      this.#expected = rpc;
    }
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
      this.#violated(
        "exactly-once",
        `the callback of RPC ${rpc.id} was called a second time`,
      );
    }
    rpc.done = true;
    this.#pending.delete(rpc.id);
    if (rpc.signal) {
      this.#signals.set(rpc.signal, this.#signals.get(rpc.signal)! - 1);
    }
    if (rpc.answer !== undefined) {
      this.#checkReply(rpc, rpc.answer, error, reply);
      this.#counts.replied++;
      return "replied";
    }
    this.#ended.set(rpc.id, { dest: rpc.dest, another: "late" });
    if (error === undefined) {
      this.#violated(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} was settled by a message that is not its reply`,
      );
    } else if (error.code === ErrorCode.timeout) {
      this.#checkExpiry(rpc);
      this.#counts.reaped++;
      const ageMs = this.#process.now() - rpc.registeredAt;
      const { count, ageMin, ageMax } = this.#unreported;
      this.#unreported = {
        count: count + 1,
        ageMin: Math.max(ageMin, ageMs - this.#expiredMsInTurn),
        ageMax: Math.max(ageMax, ageMs),
      };
      this.#expiredInTurn++;
      this.#expiredMsInTurn += costMs;
      return "reaped";
    } else if (!rpc.signal?.aborted && !this.#closed) {
      this.#violated(
        "replies-checked",
        `RPC ${rpc.id} to ${rpc.dest} failed with "${error.message}", which nobody sent`,
      );
    }
    this.#counts.cancelled++;
    return "cancelled";
  }

  /** Called before the node waits for unread input, instead of reaping expired RPCs. */
  waitsForInput(): void {
    const now = this.#process.now();
    if (!this.reaps) this.#reapBeganAt = now;
    const waitedMs = now - this.#reapBeganAt;
    if (waitedMs > this.#limits.inputGraceMs + 1) {
      this.#violated(
        "bounded",
        `an RPC that expired ${waitedMs} ms ago still waits for input (limit: ${this.#limits.inputGraceMs} ms)`,
      );
    }
  }

  /** Called when the node has reported a reap. */
  reported(report: ReapReport): void {
    this.#report = report;
    // The next reap may wait briefly, even for RPCs that had already expired.
    this.#reapBeganAt = -Infinity;
  }

  /** Called when the node is closing. It may cancel pending RPCs from now on. */
  closing(): void {
    this.#closed = true;
  }

  /** Called when the node gets an invalid line. */
  invalid(): void {
    this.#counts.invalid_lines++;
  }

  /** Called when a callback throws. The node must count it and continue. */
  threw(): void {
    this.#counts.failures++;
    this.#process.happened("callback throws");
  }

  /**
   * Called when the node's turn has ended.
   *
   * @param timer Whether the turn started with a timer of the RPCs.
   */
  turnEnded(node: AnyNode, timer: boolean): void {
    const expected = this.#expected;
    this.#expected = undefined;
    if (expected !== undefined && !expected.done) {
      this.#violated(
        "exactly-once",
        `RPC ${expected.id} got its reply, but its callback was not called`,
      );
    }
    if (node.pendingCount !== this.pending) {
      this.#violated(
        "nothing-leaks",
        `the node counts ${node.pendingCount} pending RPCs instead of ${this.pending}`,
      );
    }
    this.#checkReport();
    this.#checkListeners();
    if (timer && this.#expiredInTurn === 0) this.#checkWake();
    this.#checkStall();
    if (this.#expiredInTurn > 0 && this.due) {
      this.#process.happened("reap cut by its slice");
    }
    if (!this.#closed) this.#checkTimers();
    this.#expiredInTurn = this.#expiredMsInTurn = 0;
  }

  /** Checks the node at the end, when no RPC may be pending. */
  drained(node: AnyNode): void {
    const stats = node.stats();
    if (this.pending > 0 || stats.pending > 0) {
      const [rpc] = this.#pending.values();
      this.#violated(
        rpc === undefined ? "nothing-leaks" : "exactly-once",
        `the node still counts ${stats.pending} pending RPCs at the end${
          rpc ? `: RPC ${rpc.id} to ${rpc.dest} never ended` : ""
        }`,
      );
    }
    if (this.#unreported.count > 0 && this.#report === undefined) {
      this.#violated(
        "reported",
        `\`onReap\` was never called for ${this.#unreported.count} RPCs that timed out`,
      );
    }
    const { registered, replied, reaped, cancelled } = this.#counts;
    const { late, duplicate, stray, unknown } = this.#counts;
    const counted = { ...stats };
    const ends = { registered, replied, reaped, cancelled };
    this.#compare("exactly-once", ends, counted);
    // A node may count replies to RPCs that it has forgotten as unknown.
    const forgets = this.#highestId - this.#limits.firstMsgId >= REMEMBERED;
    const others: Record<string, number> = forgets
      ? {}
      : { late, duplicate, stray, unknown };
    this.#compare("replies-checked", others, counted);
    const { invalid_lines } = this.#counts;
    this.#compare("bad-input", { invalid_lines }, counted);
    if (stats.failures < this.#counts.failures) {
      this.#violated(
        "failures-contained",
        `${this.#counts.failures} callbacks threw, but the node counted only ${stats.failures} failures`,
      );
    }
  }

  #compare(
    invariant: Invariant,
    expected: Record<string, number>,
    counted: Record<string, number>,
  ): void {
    for (const [name, value] of Object.entries(expected)) {
      if (counted[name] === value) continue;
      this.#violated(
        invariant,
        `the node's counter '${name}' is ${counted[name]}, not ${value}`,
      );
    }
  }

  #checkReply(
    rpc: ObservedRpc,
    answer: Body,
    error: RpcError | undefined,
    reply: Body | undefined,
  ): void {
    const right = answer.type === "error"
      ? error !== undefined && (error.code === answer["code"])
      : error === undefined && reply !== undefined &&
        reply.type === answer.type &&
        reply.in_reply_to === rpc.id;
    if (right) return;
    this.#violated(
      "exactly-once",
      `the callback of RPC ${rpc.id} was not called with the reply that had arrived`,
    );
  }

  #checkExpiry(rpc: ObservedRpc): void {
    const now = this.#process.now();
    const { reapIntervalMs, inputGraceMs, lookMs } = this.#limits;
    if (now < rpc.deadline) {
      this.#violated(
        "never-early",
        `RPC ${rpc.id} timed out ${rpc.deadline - now} ms before its deadline`,
      );
    }
    if (
      now < rpc.deadline + inputGraceMs && this.#process.waitsInInput(rpc)
    ) {
      this.#violated(
        "never-early",
        `RPC ${rpc.id} timed out while its reply could be read`,
      );
    }
    const since = Math.max(rpc.deadline, this.#process.heldUpUntil());
    const lateMs = now - since - this.#expiredMsInTurn;
    // Timers have whole ms, but times have µs.
    if (lateMs > reapIntervalMs + lookMs + 1.01) {
      this.#violated(
        "exactly-once",
        `RPC ${rpc.id} timed out ${lateMs} ms late for no reason`,
      );
    }
    if (
      rpc.deadline < this.#lastDeadline ||
      (rpc.deadline === this.#lastDeadline && rpc.id < this.#lastId)
    ) {
      this.#violated(
        "in-order",
        `RPC ${rpc.id}, due at ${rpc.deadline}, timed out after RPC ${this.#lastId}, due at ${this.#lastDeadline}`,
      );
    }
    this.#lastDeadline = rpc.deadline;
    this.#lastId = rpc.id;
  }

  /**
   * Counts timers that fire without an expired RPC. One is allowed for an RPC
   * that was settled after the timer was set, and one for a deadline that
   * rounding moved beyond the timer.
   */
  #checkWake(): void {
    this.#idleWakes++;
    const { registered } = this.#counts;
    if (
      this.#limits.reapIntervalMs > 0 || this.#idleWakes <= 2 * registered
    ) return;
    this.#violated(
      "in-proportion",
      `${this.#idleWakes} timers fired in vain, with ${registered} RPCs sent`,
    );
  }

  /** Compares the report with the RPCs that timed out. At the end of a turn they are all known, even those with promises. */
  #checkReport(): void {
    if (this.#report === undefined) return;
    const { count, oldestAgeMs } = this.#report;
    const reaped = this.#unreported;
    this.#report = undefined;
    this.#unreported = { count: 0, ageMin: 0, ageMax: 0 };
    if (
      count === reaped.count && oldestAgeMs >= reaped.ageMin - 0.01 &&
      oldestAgeMs <= reaped.ageMax + 0.01
    ) return;
    this.#violated(
      "reported",
      `\`onReap\` got ${count} RPCs, the oldest of ${oldestAgeMs} ms, but ${reaped.count} timed out, the oldest of ${reaped.ageMin} to ${reaped.ageMax} ms`,
    );
  }

  #checkListeners(): void {
    for (const [signal, count] of this.#signals) {
      if (count > 0) continue;
      this.#signals.delete(signal);
      const listeners = listenersOf(signal);
      if (listeners === 0 || signal.aborted) continue;
      this.#violated(
        "nothing-leaks",
        `a signal has ${listeners} listeners although all its RPCs have ended`,
      );
    }
  }

  #checkStall(): void {
    const callbackMs = this.#expiredMsInTurn / Math.max(1, this.#expiredInTurn);
    if (this.#expiredMsInTurn > SLICE_MS + SLICE_STEP * callbackMs + 0.01) {
      this.#violated(
        "no-long-stalls",
        `${this.#expiredInTurn} RPCs timed out in one turn of ${this.#expiredMsInTurn} ms`,
      );
    }
  }

  #checkTimers(): void {
    const timers = this.#process.timers() - this.#process.periodic();
    // A timer that was set to wait for input, or for the next slice, may remain for a moment.
    const held = this.#process.heldUpUntil() >= this.#process.now();
    const needed = this.pending > 0 || this.#expiredInTurn > 0 || held ||
        this.#process.catchingUp()
      ? 1
      : 0;
    if (timers - this.#process.slices() > needed) {
      this.#violated(
        "in-proportion",
        `${timers} timers are set while ${this.pending} RPCs are pending`,
      );
    }
    if (timers < 1 && this.pending > 0 && !held) {
      this.#violated(
        "exactly-once",
        `no timer is set while ${this.pending} RPCs are pending`,
      );
    }
  }

  #violated(invariant: Invariant, text: string): void {
    this.#process.violated(invariant, text);
  }
}
