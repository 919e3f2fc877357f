/** Observes the node of a simulated process, and checks its invariants. */
import type {
  AnyNode,
  NodeOptions,
  RpcOptions,
} from "../../../core/node/node.ts";
import { NODE_DEFAULTS } from "../../../core/node/options.ts";
import { ErrorCode, RpcError } from "../../../util/errors.ts";
import { isThenable } from "../../../util/guard.ts";
import type { Random } from "../../../util/random.ts";
import { type Invariant, RpcOracle } from "../../checkers/invariants.ts";
import type { ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Sometimes } from "../../checkers/sometimes.ts";
import { type Envelope, Opener } from "./envelope.ts";
import {
  ENDED_KEPT,
  type EndedCallback,
  type NodeSnapshot,
} from "./node_snapshot.ts";
import {
  type HandledRequest,
  type NodeObserver,
  saysFull,
} from "./observed_node.ts";
import type { ProcessClock } from "./process_clock.ts";
import type { ProcessTimers } from "./process_timers.ts";
import { UnfinishedWork } from "./unfinished_work.ts";
import { isTooDeep, TOO_DEEP } from "../../../util/json_depth.ts";

/** The environment of a {@linkcode ProcessObserver}. */
export interface ObserverWorld {
  /** Returns the simulated time in whole µs. */
  nowUs(): number;
  /** Called when the process's turn continues asynchronously. */
  continues(): void;
  /** Returns the number of messages sent so far, by anyone. */
  messages(): number;
  /** Whether sending a request fails, because of a fault. */
  refuses(): boolean;
  /** Records an event: its name, and its other fields as the inside of a JSON object. */
  trace(name: string, fields: string): void;
  /** Called when an RPC was sent. */
  registered(): void;
  /** Called when an RPC has ended. Returns whether snapshots need it. */
  ended(how: EndedCallback["how"]): boolean;
  /** Counts a rare event. */
  happened(what: Sometimes): void;
  /** Called when a handler has returned nothing (false), or its node has replied by other means (true). */
  handled(node: string, request: HandledRequest, replies: boolean): void;
  /** Reports a broken invariant. */
  violated(invariant: Invariant, text: string, node: string): void;
}

/** The process that a {@linkcode ProcessObserver} observes. */
export interface ObservedProcess {
  /** The node's id. */
  readonly id: string;
  /** The number of times that the process has started. */
  readonly incarnation: number;
  /** The node; `undefined` while the process is down. */
  readonly node: AnyNode | undefined;
  /** The clock. */
  readonly clock: ProcessClock;
  /** The timers of this incarnation. */
  readonly timers: ProcessTimers;
  /** The time it takes for an RPC's callback, in ms. */
  readonly callbackMs: number;
  /** The probability that an RPC's callback throws. */
  readonly throwProbability: number;
  /** Whether the simulation is ending. Periodic work no longer runs then. */
  readonly ending: boolean;
  /** Whether the inbox is looking for unread input. */
  readonly isCatchingUp: boolean;
  /** Whether some output is unwritten. */
  readonly isWriting: boolean;
  /** Returns the last time at which something kept the process from running, in ms on its clock. */
  heldUpUntilMs(): number;
  /** Whether the reply to an RPC has arrived but is unread. */
  waitsInInput(rpc: ObservedRpc): boolean;
}

/** Options of a {@linkcode ProcessObserver}. */
export interface ObserverOptions {
  /** The node's options. */
  readonly nodeOptions: NodeOptions;
  /** Present if messages are bytes on stdin and stdout. */
  readonly bytes: object | undefined;
  /** The source of random choices, such as the callbacks that throw, and the order of timers and input after a pause. */
  readonly random: Random;
}

/**
 * The longest time that an inbox needs to find out that no input is left, in ms.
 * After a late timer it looks eight times, 4 ms apart, and possibly longer if the
 * clock's speed changes.
 */
const LOOK_MS = 48;

/** Observes a node's messages, RPCs, timers and async work. */
export class ProcessObserver implements NodeObserver {
  logFacts: NodeObserver["logFacts"];
  readonly #world: ObserverWorld;
  readonly #process: ObservedProcess;
  readonly #options: ObserverOptions;
  #oracle: RpcOracle;
  #opener: Opener;
  #unfinished = new UnfinishedWork();
  #periodicCount = 0;
  #delayedCount = 0;
  /** Whether the last message was refused because of a fault. */
  #refused = false;
  /** Whether the turn started with a timer of the RPCs. */
  #isTimerTurn = false;
  /** The last RPCs that ended, if someone inspects the simulation. */
  readonly #ended: EndedCallback[] = [];

  /**
   * @param process The process, which has not started yet.
   * @param options The node's options, and how its messages are sent.
   */
  constructor(
    world: ObserverWorld,
    process: ObservedProcess,
    options: ObserverOptions,
  ) {
    this.#world = world;
    this.#process = process;
    this.#options = options;
    this.#oracle = this.#newOracle(0);
    this.#opener = new Opener(process.id);
  }

  /** The expected state of the node's RPCs. */
  get oracle(): RpcOracle {
    return this.#oracle;
  }

  /** Whether async handlers or other async work of the node is unfinished. */
  get isHandling(): boolean {
    return this.#unfinished.size > 0;
  }

  /** The longest time for which RPCs may still be pending, or handlers wait for a timer, in ms. */
  get drainsInMs(): number {
    const { timers, clock } = this.#process;
    const waits = this.isHandling && timers.size > this.#periodicCount;
    return Math.max(
      this.#oracle.drainsInMs,
      waits ? (timers.nextTime - clock.nowUs) / 1000 + 1 : 0,
    );
  }

  /**
   * Called when the process starts.
   *
   * @param firstMsgId The `msg_id` of the node's first message.
   */
  started(firstMsgId: number): void {
    this.#oracle = this.#newOracle(firstMsgId);
    this.#opener = new Opener(this.#process.id, firstMsgId);
    this.#unfinished = new UnfinishedWork();
    this.#periodicCount = this.#delayedCount = 0;
    this.#ended.length = 0;
  }

  /** Called when a turn starts with a timer. */
  timerFires(): void {
    this.#isTimerTurn = true;
  }

  /**
   * Called when the node's turn has ended.
   *
   * @param waits Whether expired RPCs wait until the input has been read.
   */
  turnEnded(node: AnyNode, waits: boolean): void {
    this.#oracle.turnEnded(node, this.#isTimerTurn && !waits);
    this.#isTimerTurn = false;
  }

  /**
   * Checks at the end that nothing is pending.
   *
   * @returns The problem, if async work is unfinished.
   */
  checkDrained(node: AnyNode): string | undefined {
    this.#oracle.drained(node);
    return this.#unfinished.problem();
  }

  /**
   * Refuses some requests because of a fault. Replies are never refused, as
   * their requests may have had an effect.
   *
   * @param line The message that the node sends.
   * @throws {RpcError} The message is refused.
   */
  mayRefuse(line: string): void {
    this.#refused = !line.includes('"in_reply_to":') && this.#world.refuses();
    if (!this.#refused) return;
    throw new RpcError(
      ErrorCode.temporarilyUnavailable,
      "the output is full, as planned",
    );
  }

  /**
   * Reads a message that the node has sent. An invalid one is a violation.
   *
   * @returns `undefined` if it is invalid.
   */
  open(line: string): Envelope | undefined {
    const envelope = this.#opener.open(line);
    if (isTooDeep(line)) {
      this.#violated("bad-input", `the node sent ${TOO_DEEP}`);
      return undefined;
    }
    if (envelope === undefined) {
      this.#violated("bad-input", `the node sent an invalid message: ${line}`);
    } else envelope.sentAt = this.#process.clock.nowMs;
    return envelope;
  }

  /** Returns the node's RPCs for a snapshot: the pending ones, and the last that have ended. */
  rpcs(): Pick<NodeSnapshot, "pending" | "ended"> {
    const { node, clock: { nowMs } } = this.#process;
    const pending = node === undefined ? [] : this.#oracle.list();
    return {
      pending: pending.map(({ id, dest, registeredAt, deadline }) => ({
        id,
        dest,
        registeredAtMs: registeredAt,
        deadlineMs: deadline,
        left: Math.max(
          0,
          Math.min(1, (deadline - nowMs) / (deadline - registeredAt)),
        ),
      })),
      ended: [...this.#ended],
    };
  }

  // The following is called by the node: see NodeObserver.

  get incarnation(): number {
    return this.#process.incarnation;
  }

  sendsThroughOverride(): void {
    this.#opener.acceptAnyId();
  }

  registered(
    id: number,
    dest: string,
    options: RpcOptions,
    mayThrow: boolean,
  ): ReturnType<NodeObserver["registered"]> {
    const process = this.#process;
    const { incarnation, clock } = process;
    const { nodeOptions, random } = this.#options;
    const givenMs = options.timeoutMs ?? nodeOptions.rpcTimeoutMs ??
      NODE_DEFAULTS.rpcTimeoutMs;
    const leftMs = (options.deadline ?? Infinity) - clock.nowMs;
    const timeoutMs = leftMs < givenMs ? Math.ceil(leftMs) : givenMs; // as the node does
    const { signal, mayForward = false } = options;
    const rpc = this.#oracle.registered(
      id,
      dest,
      timeoutMs,
      signal,
      mayForward,
    );
    this.#world.registered();
    this.#world.trace("rpc", `"node":"${process.id}","id":${id}`);
    return (error, reply) => {
      if (incarnation !== process.incarnation || !process.node) return false;
      const costMs = process.callbackMs;
      const how = this.#oracle.invoked(rpc, error, reply, costMs);
      if (how !== "replied") this.#world.continues(); // more may expire
      clock.compute(costMs);
      this.#world.trace(
        "end",
        `"node":"${process.id}","id":${id},"how":"${how}"`,
      );
      if (this.#world.ended(how)) this.#remember(rpc, how);
      if (!mayThrow || !random.chance(process.throwProbability)) return false;
      this.#oracle.threw();
      return true;
    };
  }

  refused(error: unknown): void {
    if (saysFull(error) && this.#oracle.full) {
      this.#world.happened("full table");
    }
    const isFull = this.#oracle.full || this.#refused ||
      this.#process.isWriting;
    this.#refused = false;
    if (saysFull(error) && !isFull) {
      this.#violated(
        "bounded",
        `an RPC was refused with ${this.#oracle.pending} pending`,
      );
    }
  }

  goesOn(): void {
    this.#world.continues();
  }

  returned(
    result: unknown,
    what: () => string,
    settled: (value: unknown) => void = () => {},
  ): void {
    if (!isThenable(result)) return settled(result);
    this.#world.continues();
    if (!(result instanceof Promise)) return; // calling `then` could have side effects
    const description = `${what()} at ${this.#world.nowUs() / 1000} ms`;
    this.#unfinished.add(result, description, settled);
  }

  handled(request: HandledRequest, replies: boolean): void {
    this.#world.handled(this.#process.id, request, replies);
  }

  periodic(change: number): void {
    this.#periodicCount += change;
  }

  delayed(change: number): void {
    this.#delayedCount += change;
  }

  /** At the end, delayed work runs only if unfinished work may wait for it. */
  elapses(): boolean {
    this.#isTimerTurn = false;
    return !this.#process.ending || this.isHandling;
  }

  ticks(): boolean {
    this.#isTimerTurn = false;
    return !this.#process.ending;
  }

  closing(): void {
    this.#oracle.closing();
  }

  #newOracle(firstMsgId: number): RpcOracle {
    const process = this.#process;
    const {
      maxPending = NODE_DEFAULTS.maxPending,
      reapIntervalMs = 0,
      inputGraceMs = NODE_DEFAULTS.inputGraceMs,
    } = this.#options.nodeOptions;
    return new RpcOracle({
      now: () => process.clock.nowMs,
      messages: () => this.#world.messages(),
      timers: () => process.timers.size,
      slices: () => process.timers.immediate,
      periodic: () => this.#periodicCount + this.#delayedCount,
      waitsInInput: (rpc) => process.waitsInInput(rpc),
      catchingUp: () => process.isCatchingUp,
      heldUpUntil: () => process.heldUpUntilMs(),
      happened: (what) => this.#world.happened(what),
      violated: (invariant, text) => this.#violated(invariant, text),
    }, {
      maxPending,
      reapIntervalMs,
      inputGraceMs,
      firstMsgId,
      lookMs: this.#options.bytes ? LOOK_MS : 0,
    });
  }

  #remember({ id, dest }: ObservedRpc, how: EndedCallback["how"]): void {
    this.#ended.push({ id, dest, how, atMs: this.#world.nowUs() / 1000 });
    if (this.#ended.length > ENDED_KEPT) this.#ended.shift();
  }

  #violated(invariant: Invariant, text: string): void {
    this.#world.violated(invariant, text, this.#process.id);
  }
}
