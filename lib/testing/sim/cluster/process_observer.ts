/** Observes the node of a simulated process, and checks its invariants. */
import type {
  AnyNode,
  NodeOptions,
  RpcOptions,
} from "../../../core/node/node.ts";
import { NODE_DEFAULTS } from "../../../core/node/options.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { ErrorCode, RpcError } from "../../../util/errors.ts";
import { isThenable } from "../../../util/guard.ts";
import { isTooDeep, TOO_DEEP_DESCRIPTION } from "../../util/json_depth.ts";
import type { Random } from "../../../util/random.ts";
import { RpcOracle } from "../../checkers/rpc_oracle.ts";
import type { Invariant } from "../../checkers/oracle_world.ts";
import type { ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Sometimes } from "../../checkers/sometimes.ts";
import type { Envelope } from "./envelope.ts";
import { SentLineReader } from "./sent_line_reader.ts";
import {
  ENDED_KEPT,
  type EndedCallback,
  type NodeSnapshot,
  type PendingCallback,
} from "./node_snapshot.ts";
import type {
  HandledRequest,
  HandlerCall,
  Handling,
  NodeObserver,
  RpcTracker,
  TimerKind,
} from "./node_observer.ts";
import type { ProcessClock } from "./process_clock.ts";
import type { ProcessIo } from "./process_io.ts";
import type { ProcessTimers } from "./process_timers.ts";
import { UnfinishedWork } from "./unfinished_work.ts";

/** The way in which an RPC ended: a reply, a timeout or a cancellation. */
type RpcOutcome = EndedCallback["how"];

/**
 * The timers of `node.every` and `node.after` that may fire. At the end of a
 * simulation, only one-shot timers fire, and only while unfinished work may be
 * waiting for them ("awaited"). Later, none do.
 */
export type AllowedTimers = "all" | "awaited" | "none";

/** The environment of a {@linkcode ProcessObserver}. */
export interface ObserverWorld {
  /** Returns the simulated time in whole µs. */
  nowUs(): number;
  /** Called when the process's turn continues asynchronously. */
  continueTurn(): void;
  /** Returns the number of messages sent so far, by anyone. */
  sentMessageCount(): number;
  /** Decides at random whether an injected fault makes this send fail. */
  shouldRefuseRequest(): boolean;
  /**
   * Records a trace event. `fields` is JSON without the enclosing braces, such
   * as `"node":"n1","id":7`.
   */
  trace(name: string, fields: string): void;
  /** Called when an RPC was sent. */
  onRpcSent(): void;
  /** Called when an RPC has ended. */
  onRpcEnded(outcome: RpcOutcome): void;
  /** Whether the user may take snapshots of the simulation. */
  isInspected(): boolean;
  /** Counts a rare event. */
  countRareEvent(event: Sometimes): void;
  /**
   * Called when a handler has returned nothing, or its node has called `reply`.
   */
  onRequestHandled(
    node: string,
    request: HandledRequest,
    handling: Handling,
  ): void;
  /** Reports a broken invariant, which is a bug in Gyre. */
  reportViolation(invariant: Invariant, text: string, node: string): void;
  /** Reports that the user's node has failed a check. */
  reportMistake(check: string, text: string, node: string): void;
}

/** The process that a {@linkcode ProcessObserver} observes. */
export interface ObservedProcess {
  /** The node's id. */
  readonly id: string;
  /** The number of times that the process has started. */
  readonly incarnation: number;
  /** The node; `undefined` while the process is down. */
  readonly node: AnyNode | undefined;
  /** The process's monotonic clock. */
  readonly clock: ProcessClock;
  /** The timers of this incarnation. */
  readonly timers: ProcessTimers;
  /** The time that handling a message takes, in ms. */
  readonly messageMs: number;
  /** The time that an RPC's callback takes, in ms. */
  readonly callbackMs: number;
  /** The probability that an RPC's callback throws. */
  readonly throwProbability: number;
  /** The timers that may fire. */
  readonly allowedTimers: AllowedTimers;
  /** The input and output. */
  readonly io: ProcessIo;
  /**
   * Returns the last time at which a pause, other work or backpressure delayed
   * the process, in ms on its clock; `-Infinity` if none has.
   */
  heldUpUntilMs(): number;
}

/** Options of a {@linkcode ProcessObserver}. */
export interface ObserverOptions {
  /** Whether messages travel as bytes through a simulated stdin and stdout. */
  readonly usesPipes: boolean;
  /**
   * The source of random choices, such as the callbacks that throw, and the
   * order of timers and input after a pause.
   */
  readonly random: Random;
}

/**
 * The extra delay that the oracle tolerates in an RPC timeout on pipes, where
 * the process first polls stdin for the reply. It allows for eight polls, 4 ms
 * apart, plus a 16 ms margin for changes in the clock's speed.
 */
const INPUT_CHECK_MS = 48;

/**
 * The trace states an RPC's timeout if it is longer than this, in ms. The
 * playground's check for leaks follows those RPCs.
 */
const LONG_TIMEOUT_MS = 300_000;

/** Stands in for the handler if the work is a callback or a timer's function. */
const NO_HANDLER: HandlerCall = { onValue() {}, owesReply: () => false };

/**
 * Observes a node's messages, RPCs, timers and async work. It feeds an
 * "oracle": an independent model of the pending RPCs, which reports a violation
 * whenever the node disagrees with it.
 */
export class ProcessObserver implements NodeObserver {
  logFacts: NodeObserver["logFacts"];
  /** The number of the reply that the process is passing to the node, if any. */
  replyNumber: number | undefined;
  readonly #world: ObserverWorld;
  readonly #process: ObservedProcess;
  readonly #options: ObserverOptions;
  /** The options of the current node. */
  #nodeOptions: NodeOptions = {};
  #oracle: RpcOracle;
  #sentLineReader: SentLineReader;
  #unfinishedWork = new UnfinishedWork();
  /** The number of active timers of `node.every` and `node.after`. */
  #timerCounts: Record<TimerKind, number> = { every: 0, after: 0 };
  /**
   * Whether the turn began with the timer of the reaper, which expires RPCs.
   */
  #isReaperTurn = false;
  /** The most recently ended RPCs. Recorded only if snapshots may be taken. */
  readonly #recentlyEndedRpcs: EndedCallback[] = [];

  /** Creates the observer of a process that has not started yet. */
  constructor(
    world: ObserverWorld,
    process: ObservedProcess,
    options: ObserverOptions,
  ) {
    this.#world = world;
    this.#process = process;
    this.#options = options;
    // Both are placeholders until `onStart` supplies the node's options.
    this.#oracle = this.#createOracle(true);
    this.#sentLineReader = new SentLineReader(process.id, 0);
  }

  /** The expected state of the node's RPCs. */
  get oracle(): RpcOracle {
    return this.#oracle;
  }

  /** Whether an async handler, callback or timer function is still running. */
  get hasUnfinishedWork(): boolean {
    return this.#unfinishedWork.size > 0;
  }

  /**
   * The time to wait, in ms, until all pending RPCs have ended. If a
   * handler may be awaiting a one-shot timer, the wait also covers the next
   * timer of any kind.
   */
  get drainsInMs(): number {
    const { timers, clock } = this.#process;
    const hasOneShotTimer = timers.size > this.#timerCounts.every;
    const mayAwaitTimer = this.hasUnfinishedWork && hasOneShotTimer;
    const rpcsDrainInMs = Math.max(this.#oracle.maxDrainMs, 0);
    if (!mayAwaitTimer) return rpcsDrainInMs;
    // The extra millisecond lets the timer fire before the wait ends.
    const timerFiresInMs = (timers.nextTime - clock.nowUs) / 1000 + 1;
    return Math.max(rpcsDrainInMs, timerFiresInMs);
  }

  /** Resets the observer for a new node. */
  onStart(nodeOptions: NodeOptions, reportsReaps: boolean): void {
    const { firstMsgId = 0 } = nodeOptions;
    this.#nodeOptions = nodeOptions;
    this.#oracle = this.#createOracle(reportsReaps);
    this.#sentLineReader = new SentLineReader(this.#process.id, firstMsgId);
    this.#unfinishedWork = new UnfinishedWork();
    this.#timerCounts = { every: 0, after: 0 };
    this.#recentlyEndedRpcs.length = 0;
    this.#isReaperTurn = false; // a process may exit in the middle of a turn
  }

  /** Called when a turn starts with a timer. */
  onTimerTurnStart(): void {
    // Assume that this is the reaper's timer until `admitUserTimer` is called.
    this.#isReaperTurn = true;
  }

  /** Compares the node with the oracle at the end of a turn. */
  onTurnEnd(node: AnyNode): void {
    // The reaper may have put off its work in order to read the input first.
    const hasReaped = this.#isReaperTurn && !this.#process.io.isExpiryDeferred;
    this.#oracle.onTurnEnd(node, hasReaped);
    this.#isReaperTurn = false;
  }

  /** Decides which of the unfinished work must end before the simulation does. */
  requireEndOfWork(): void {
    const isNodeWaiting = this.#oracle.pendingCount > 0 ||
      this.#timerCounts.after > 0;
    this.#unfinishedWork.requireEnd(isNodeWaiting);
  }

  /** Describes the work that must end and hasn't, if there is any. */
  describeUnfinishedWork(): string | undefined {
    return this.#unfinishedWork.describeProblem();
  }

  /**
   * Simulates a full output buffer if an injected fault hits this message.
   * Replies are never refused, as their requests may have had an effect.
   *
   * @param line The message that the node sends.
   * @throws {RpcError} The message is refused.
   */
  throwIfRefused(line: string): void {
    const isReply = line.includes('"in_reply_to":');
    if (isReply || !this.#world.shouldRefuseRequest()) return;
    throw new RpcError(
      ErrorCode.temporarilyUnavailable,
      "the output is full, as planned",
    );
  }

  /**
   * Wraps a line that the node has sent in a timestamped envelope. If the line
   * is invalid or nested too deeply, reports a violation and returns
   * `undefined`.
   */
  readSentLine(line: string): Envelope | undefined {
    const envelope = this.#sentLineReader.read(line);
    if (isTooDeep(line)) {
      this.#reportViolation(
        "bad-input",
        `the node sent ${TOO_DEEP_DESCRIPTION}`,
      );
      return undefined;
    }
    if (envelope === undefined) {
      this.#reportViolation(
        "bad-input",
        `the node sent an invalid message: ${line}`,
      );
      return undefined;
    }
    envelope.sentAt = this.#process.clock.nowMs;
    return envelope;
  }

  /** Returns the node's pending and recently ended RPCs for a snapshot. */
  snapshotRpcs(): Pick<NodeSnapshot, "pending" | "ended"> {
    const { node, clock: { nowMs } } = this.#process;
    const pending = node === undefined ? [] : this.#oracle.listPending();
    return {
      pending: pending.map((rpc) => snapshotPendingRpc(rpc, nowMs)),
      ended: [...this.#recentlyEndedRpcs],
    };
  }

  // The node calls the following members, which implement `NodeObserver`.

  get incarnation(): number {
    return this.#process.incarnation;
  }

  onSendThroughOverride(): void {
    this.#sentLineReader.acceptAnyId();
  }

  onRpcRegistered(id: number, dest: string, options: RpcOptions): RpcTracker {
    const process = this.#process;
    const oracle = this.#oracle;
    const { signal, mayForward = false } = options;
    const timeoutMs = this.#expectedTimeoutMs(options);
    const rpc = oracle.onRpcSent(id, dest, timeoutMs, signal, mayForward);
    let isTraced = false;
    const traceStart = () => {
      if (isTraced) return;
      isTraced = true;
      this.#world.onRpcSent();
      const wait = describeLongWait(timeoutMs, signal);
      this.#world.trace("rpc", `"node":"${process.id}","id":${id}${wait}`);
    };
    return {
      onSent: traceStart,
      onWithdrawn: () => oracle.onRpcWithdrawn(rpc),
      onEnd: (error, reply) => {
        const hasProcessEnded = oracle !== this.#oracle || !process.node;
        if (hasProcessEnded) return;
        traceStart();
        const { callbackMs } = process;
        const outcome = oracle.onRpcSettled(rpc, error, reply, callbackMs);
        this.#recordRpcEnd(rpc, outcome);
      },
    };
  }

  /** Only a full table may make an RPC "temporarily unavailable" before it is sent. */
  onRpcRefused(error: unknown): void {
    if (!isTemporarilyUnavailable(error)) return;
    const { isFull, pendingCount } = this.#oracle;
    if (isFull) return this.#world.countRareEvent("full table");
    this.#reportViolation(
      "bounded",
      `an RPC was refused with ${pendingCount} pending`,
    );
  }

  onReply(reply: Message): void {
    // A reply without a number comes from the node's own code, so it is new.
    this.#oracle.onReply(reply, this.replyNumber ?? Infinity);
    this.replyNumber = undefined;
  }

  shouldCallbackThrow(): boolean {
    const { node, throwProbability } = this.#process;
    const mustThrow = node !== undefined &&
      this.#options.random.chance(throwProbability);
    if (mustThrow) this.#oracle.onCallbackError();
    return mustThrow;
  }

  continueTurn(): void {
    this.#world.continueTurn();
  }

  trackResult(
    result: unknown,
    describe: () => string,
    { onValue, owesReply }: HandlerCall = NO_HANDLER,
  ): void {
    if (!isThenable(result)) return onValue(result);
    this.#world.continueTurn();
    // Other thenables aren't tracked: calling `then` could have side effects.
    if (!(result instanceof Promise)) return;
    const description = `${describe()} at ${this.#world.nowUs() / 1000} ms`;
    this.#unfinishedWork.add(result, { description, owesReply }, onValue);
  }

  onRequestHandled(request: HandledRequest, handling: Handling): void {
    this.#world.onRequestHandled(this.#process.id, request, handling);
  }

  onTimerAdded(kind: TimerKind): void {
    this.#timerCounts[kind]++;
  }

  onTimerRemoved(kind: TimerKind): void {
    this.#timerCounts[kind]--;
  }

  admitUserTimer(kind: TimerKind): boolean {
    this.#isReaperTurn = false;
    const { allowedTimers } = this.#process;
    if (allowedTimers !== "awaited") return allowedTimers === "all";
    return kind === "after" && this.hasUnfinishedWork;
  }

  onClose(): void {
    this.#oracle.onClose();
  }

  #createOracle(reportsReaps: boolean): RpcOracle {
    const process = this.#process;
    const {
      maxPending = NODE_DEFAULTS.maxPending,
      reapIntervalMs = 0,
      inputGraceMs = NODE_DEFAULTS.inputGraceMs,
      firstMsgId = 0,
    } = this.#nodeOptions;
    return new RpcOracle({
      now: () => process.clock.nowMs,
      sentMessageCount: () => this.#world.sentMessageCount(),
      timerCount: () => process.timers.size,
      immediateTimerCount: () => process.timers.immediateCount,
      userTimerCount: () => this.#timerCounts.every + this.#timerCounts.after,
      hasUnreadReply: (rpc) => process.io.hasUnreadReply(rpc),
      isCatchingUp: () => process.io.isCatchingUp,
      heldUpUntilMs: () => process.heldUpUntilMs(),
      countRareEvent: (event) => this.#world.countRareEvent(event),
      reportViolation: (invariant, text) =>
        this.#reportViolation(invariant, text),
      reportMistake: (check, text) =>
        this.#world.reportMistake(check, text, process.id),
    }, {
      maxPending,
      reapIntervalMs,
      inputGraceMs,
      firstMsgId,
      reportsReaps,
      inputCheckMs: this.#options.usesPipes ? INPUT_CHECK_MS : 0,
    });
  }

  /**
   * Returns the timeout that the node must give an RPC: a deadline may shorten
   * it.
   */
  #expectedTimeoutMs({ timeoutMs, deadline }: RpcOptions): number {
    const requestedMs = timeoutMs ?? this.#nodeOptions.rpcTimeoutMs ??
      NODE_DEFAULTS.rpcTimeoutMs;
    const untilDeadlineMs = (deadline ?? Infinity) - this.#process.clock.nowMs;
    const isCutShort = untilDeadlineMs < requestedMs;
    return isCutShort ? Math.ceil(untilDeadlineMs) : requestedMs;
  }

  #recordRpcEnd(
    { id, dest }: ObservedRpc,
    outcome: RpcOutcome,
  ): void {
    const { id: node, clock, callbackMs } = this.#process;
    // Further RPCs may expire in microtasks of the same turn.
    if (outcome !== "replied") this.#world.continueTurn();
    clock.addWorkTime(callbackMs);
    this.#world.trace("end", `"node":"${node}","id":${id},"how":"${outcome}"`);
    this.#world.onRpcEnded(outcome);
    if (!this.#world.isInspected()) return;
    this.#recentlyEndedRpcs.push({
      id,
      dest,
      how: outcome,
      atMs: this.#world.nowUs() / 1000,
    });
    if (this.#recentlyEndedRpcs.length > ENDED_KEPT) {
      this.#recentlyEndedRpcs.shift();
    }
  }

  #reportViolation(invariant: Invariant, text: string): void {
    this.#world.reportViolation(invariant, text, this.#process.id);
  }
}

/** Returns the further fields of an "rpc" event. Most RPCs have none. */
function describeLongWait(
  timeoutMs: number,
  signal: AbortSignal | undefined,
): string {
  if (timeoutMs <= LONG_TIMEOUT_MS) return "";
  return `,"timeoutMs":${timeoutMs},"hasSignal":${signal !== undefined}`;
}

function snapshotPendingRpc(rpc: ObservedRpc, nowMs: number): PendingCallback {
  const { id, dest, registeredAt, deadline } = rpc;
  const fractionLeft = (deadline - nowMs) / (deadline - registeredAt);
  return {
    id,
    dest,
    registeredAtMs: registeredAt,
    deadlineMs: deadline,
    left: Math.max(0, Math.min(1, fractionLeft)),
  };
}

function isTemporarilyUnavailable(error: unknown): boolean {
  return error instanceof RpcError &&
    error.code === ErrorCode.temporarilyUnavailable;
}
