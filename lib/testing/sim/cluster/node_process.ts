/** A simulated process that runs a node. */
import type { LogFacts } from "../../../core/node/log_facts.ts";
import { decode } from "../../../core/rpc/message.ts";
import { idOf } from "../../../core/node/hooks.ts";
import type {
  AnyNode,
  LogLevel,
  NodeOptions,
  Transport,
} from "../../../core/node/node.ts";
import { MemoryJournal } from "../../../protocols/raft/journal.ts";
import { type Clock, MAX_DELAY_MS } from "../../../util/clock.ts";
import { type Deferred, deferred } from "../../../util/deferred.ts";
import type { Scheduler } from "../../../util/scheduler.ts";
import type { Invariant } from "../../checkers/invariants.ts";
import { mayAnswer, type ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Envelope } from "./envelope.ts";
import type { NodeSnapshot } from "./node_snapshot.ts";
import type { NodeObserver } from "./node_observer.ts";
import { nextReapTime } from "./observed_node.ts";
import { runOnPipes } from "./piped_node.ts";
import type { FullBytesOptions } from "./bytes_options.ts";
import { ENDINGS, Pipes } from "./pipes.ts";
import type { PipesWorld } from "./pipes_world.ts";
import { ProcessClock } from "./process_clock.ts";
import {
  type ObservedProcess,
  type ObserverOptions,
  type ObserverWorld,
  ProcessObserver,
} from "./process_observer.ts";
import { ProcessTimers } from "./process_timers.ts";

/** The probability that a crash asks a process with pipes to end, instead of killing it. */
const GRACEFUL_CRASH_PROBABILITY = 0.75;
/** The probability that a timer goes first if input is waiting as well. */
const TIMER_FIRST_PROBABILITY = 0.5;

/** The environment of a simulated process. */
export interface ProcessWorld extends ObserverWorld, Scheduler {
  /**
   * Starts a turn. The world must call {@linkcode NodeProcess.endTurn} once the
   * turn's microtasks have run.
   */
  startTurn(process: NodeProcess): void;
  /** Sends a message. */
  send(envelope: Envelope): void;
  /** Called with each log line of a node; `undefined` if log lines are not needed. */
  logged:
    | ((node: string, level: LogLevel, text: string, facts?: LogFacts) => void)
    | undefined;
}

/** Options of a {@linkcode NodeProcess}. */
export interface ProcessOptions extends ObserverOptions {
  /** The node's id. */
  id: string;
  /** Creates the node. Called at each start. */
  create: (options: NodeOptions, observer: NodeObserver) => AnyNode;
  /** Present if messages are bytes on stdin and stdout. */
  bytes: FullBytesOptions | undefined;
  /** The time until which the reader of stdout may stop for a while, in µs. */
  stallsUntilUs: number;
  /** Returns the first `msg_id` of a new incarnation. */
  firstMsgId: () => number;
}

/**
 * A process that runs one node, with its input, timers and clock. It runs in
 * turns: in each, it either handles a message or fires a timer.
 *
 * Messages normally reach the node as whole lines. With the option `bytes`,
 * they pass through simulated pipes and the library's code for stdio instead.
 *
 * Each start creates a new node, called an "incarnation". The observer's
 * "oracle" is an independent model of that node's RPCs. The process tells it
 * about all input, so that it can check the node after each turn.
 */
export class NodeProcess implements ObservedProcess {
  /** The node's id. */
  readonly id: string;
  /** The number of times that the process has started. */
  incarnation = 0;
  /** The time it takes for a message, in ms. */
  messageMs = 0;
  /** The time it takes for an RPC's callback, in ms. */
  callbackMs = 0;
  /** The probability that an RPC's callback throws. */
  throwProbability = 0;
  /** The offset of the wall clock, in ms. */
  wallOffsetMs = 0;
  /** Whether the simulation is ending. Periodic work no longer runs then. */
  isWindingDown = false;
  /** The disk. It survives crashes. */
  readonly journal: MemoryJournal = new MemoryJournal();
  /** Whether the disk is lost before the next start. */
  losesDisk = false;
  /** The monotonic clock. */
  readonly clock: ProcessClock;
  /** The timers of this incarnation. */
  timers: ProcessTimers = new ProcessTimers();
  /** Takes the next turn. It is public so that a snapshot can recognize it in the event queue. */
  readonly wakeEvent: () => void = () => {
    this.#wakeAtUs = Infinity;
    this.#takeTurn();
  };
  readonly #world: ProcessWorld;
  readonly #options: ProcessOptions;
  #node: AnyNode | undefined;
  readonly #observer: ProcessObserver;
  /** The unread messages of a process without pipes. */
  #input: Envelope[] = [];
  #pipes: Pipes | undefined;
  /**
   * Before RPCs time out, a node "catches up": it reads all waiting input, which
   * may hold their replies. Without pipes, this promise tells it when it is done.
   */
  #caughtUp: Deferred<void> | undefined;
  #isCatchingUp = false;
  #isPaused = false;
  #wasPaused = false;
  /** The last time on the node's clock at which a pause, other work or backpressure delayed it. */
  #heldUpUntilUs = -Infinity;
  /** The time of the scheduled turn; `Infinity` if there is none. */
  #wakeAtUs = Infinity;
  #cancelWake: (() => void) | undefined;
  /** Returns the data of {@linkcode SimulatedProcess.show}. */
  #show: (() => unknown) | undefined;

  /** Creates a process that is down until {@linkcode NodeProcess.start} is called. */
  constructor(world: ProcessWorld, options: ProcessOptions) {
    this.#world = world;
    this.#options = options;
    this.id = options.id;
    this.clock = new ProcessClock(() => world.nowUs());
    this.#observer = new ProcessObserver(world, this, options);
  }

  // ---- State ----

  /** The node; `undefined` while the process is down. */
  get node(): AnyNode | undefined {
    return this.#node;
  }

  /** Whether the process is paused. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether the process has been paused since it last started. */
  get wasPaused(): boolean {
    return this.#wasPaused;
  }

  /**
   * Adds data to the node's snapshots.
   *
   * @param fn Returns the data.
   */
  show(fn: () => unknown): void {
    this.#show = fn;
  }

  /** Returns the state of the node, except for cut links. */
  snapshot(): Omit<NodeSnapshot, "unheard"> {
    return {
      id: this.id,
      state: this.#state,
      incarnation: this.incarnation,
      clockMs: this.clock.nowMs,
      clockRate: this.clock.rate,
      wallOffsetMs: this.wallOffsetMs,
      unread: this.#pipes?.stdin.unreadLines ?? this.#input.length,
      ...this.#snapshotNode(),
      ...this.#observer.snapshotRpcs(),
    };
  }

  get #state(): NodeSnapshot["state"] {
    if (this.#node === undefined) return "down";
    if (this.#isPaused) return "paused";
    return this.messageMs > 0 || this.callbackMs > 0 ? "slow" : "up";
  }

  /** Returns the fields of a snapshot that only a running node has. */
  #snapshotNode(): Partial<NodeSnapshot> {
    if (this.#node === undefined) return {};
    const fields: Partial<NodeSnapshot> = { stats: this.#node.stats() };
    const reapsAtMs = nextReapTime(this.#node);
    if (reapsAtMs !== Infinity) fields.reapsAtMs = reapsAtMs;
    return { ...fields, ...this.#readShownData() };
  }

  #readShownData(): Pick<NodeSnapshot, "shown" | "shownError"> {
    if (this.#show === undefined) return {};
    try {
      return { shown: structuredClone(this.#show()) };
    } catch (error) {
      return { shownError: String(error) };
    }
  }

  /** Whether a process with pipes is looking for unread replies, before RPCs time out. */
  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /** Whether expired RPCs wait until all input has been read, with or without pipes. */
  get isReapWaiting(): boolean {
    return this.#caughtUp !== undefined || this.#isCatchingUp;
  }

  /** Whether some output is unwritten. */
  get isWriting(): boolean {
    return this.#pipes?.isWriting ?? false;
  }

  /** Returns the last time at which something kept the process from running, in ms on its clock. */
  heldUpUntilMs(): number {
    if (this.#pipes?.hasBackpressure) this.#markHeldUp();
    return this.#heldUpUntilUs / 1000;
  }

  /** Whether the reply to an RPC has arrived but is unread. */
  hasUnreadReply(rpc: ObservedRpc): boolean {
    if (this.#pipes) return this.#pipes.stdin.holdsReplyTo(rpc);
    return this.#input.some(({ message }) =>
      message?.body.in_reply_to === rpc.id && mayAnswer(rpc, message.src)
    );
  }

  /** Whether messages can arrive. */
  get isListening(): boolean {
    return this.#node !== undefined && this.#pipes?.ending === undefined;
  }

  // ---- Start, end and faults ----

  /** Starts the process, with an empty memory. */
  start(): void {
    this.incarnation++;
    if (this.losesDisk) this.journal.wipe();
    this.losesDisk = false;
    const firstMsgId = this.#options.firstMsgId();
    this.#observer.started(firstMsgId);
    this.timers = new ProcessTimers();
    this.#show = undefined;
    this.#caughtUp = undefined;
    this.#isCatchingUp = false;
    this.clock.restart();
    const nodeOptions = this.#createNodeOptions(firstMsgId);
    this.#node = this.#options.create(nodeOptions, this.#observer);
    if (this.#options.bytes) this.#serve(this.#node, this.#options.bytes);
    else this.#node.connect(this.#createTransport());
  }

  /** Crashes the process. With pipes, it may instead be asked to end, or lose its reader. */
  crash(): void {
    const { random } = this.#options;
    if (this.#pipes === undefined || !this.isListening) return this.kill();
    const isGraceful = random.chance(GRACEFUL_CRASH_PROBABILITY);
    if (isGraceful) this.#pipes.end(random.pick(ENDINGS));
    else this.kill();
  }

  /**
   * Asks a process with pipes to end.
   *
   * @param last The last line of its input. Without one, the process may not
   *   notice that nobody reads its output.
   */
  stop(last: Envelope): void {
    if (this.#pipes === undefined || !this.isListening) return;
    this.resume();
    const { stdin } = this.#pipes;
    const ending = this.#options.random.pick(ENDINGS);
    if (ending === "end of input") stdin.deliver(last, "unterminated");
    if (ending === "broken pipe") stdin.deliver(last);
    this.#pipes.end(ending);
  }

  /** Reports a violation if a process with pipes still runs although it was asked to end. */
  checkEnded(): void {
    const ending = this.#pipes?.ending;
    if (ending === undefined) return;
    this.#violated("every-line", `the process did not end after "${ending}"`);
  }

  /**
   * Like {@linkcode NodeProcess.checkEnded}, but excuses a process that is
   * paused or needs more time.
   */
  checkEndedIfOverdue(): void {
    if (!this.#isPaused && this.#pipes?.isOverdue) this.checkEnded();
  }

  /** Ends the process at once. Its memory, input and timers are lost. */
  kill(): void {
    if (this.#node && this.#observer.oracle.pending > 0) {
      this.#world.happened("crash with RPCs pending");
    }
    this.#node = undefined;
    this.#pipes?.kill();
    this.#pipes = undefined;
    this.#isPaused = false;
    this.#wasPaused = false;
    this.#input = [];
    this.timers = new ProcessTimers();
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
    if (this.#observer.oracle.due) {
      this.#world.happened("pause across a deadline");
    }
    this.#markHeldUp();
    this.#scheduleTurn();
  }

  /**
   * Sets the speed of the monotonic clock.
   *
   * @param rate The speed: 1 is correct.
   */
  setRate(rate: number): void {
    this.clock.rate = rate;
    // The next timer is now due at another simulated time, possibly a later one.
    this.#cancelWake?.();
    this.#wakeAtUs = Infinity;
    this.#scheduleTurn();
  }

  /** Returns the time of the wall clock, in ms. Faults may set it back. */
  wallNow(): number {
    return this.clock.nowMs + this.wallOffsetMs;
  }

  // ---- Calls of the engine ----

  /**
   * Adds a line to the process's input.
   *
   * @param envelope The line. If garbled, it is not a message.
   */
  arrive(envelope: Envelope): void {
    if (!this.isListening) return;
    if (this.#pipes) {
      this.#pipes.stdin.deliver(this.#withArrivalTime(envelope));
    } else if (this.#isFree()) {
      this.#input.push(envelope);
      this.#takeTurn();
    } else {
      this.#input.push(this.#withArrivalTime(envelope));
      this.#scheduleTurn();
    }
  }

  #withArrivalTime(envelope: Envelope): Envelope {
    return { ...envelope, readableAt: this.clock.arrivalMs };
  }

  /** Ends a turn: checks its results, and schedules the next one. */
  endTurn(): void {
    if (this.#node === undefined) return;
    if (this.#input.length === 0 && this.#caughtUp !== undefined) {
      this.#markHeldUp();
      this.#caughtUp.resolve();
      this.#caughtUp = undefined;
      this.#startAsyncTurn(); // for the code that awaits this promise
      return;
    }
    this.clock.endTurn();
    if (this.#hasBacklog() || !this.#isFree()) this.#markHeldUp();
    this.#observer.turnEnded(this.#node);
    this.#pipes?.checkIdle();
    this.#scheduleTurn();
  }

  /** Whether async handlers or other async work of the node is unfinished. */
  get isHandling(): boolean {
    return this.#observer.isHandling;
  }

  /** The longest time for which RPCs may still be pending, or handlers wait for a timer, in ms. */
  get drainsInMs(): number {
    return this.#node === undefined ? 0 : this.#observer.drainsInMs;
  }

  /**
   * Checks at the end that nothing is pending.
   *
   * @returns The problem, if async work is unfinished.
   */
  checkDrained(): string | undefined {
    if (this.#node === undefined) return undefined;
    return this.#observer.checkDrained(this.#node);
  }

  // ---- The node's environment ----

  /** Adds the simulation's clock and listeners to the user's options. */
  #createNodeOptions(firstMsgId: number): NodeOptions {
    const { incarnation } = this;
    const { nodeOptions } = this.#options;
    const options: NodeOptions = {
      ...nodeOptions,
      firstMsgId,
      clock: this.#createNodeClock(),
      onReap: (report) => {
        if (incarnation === this.incarnation) {
          this.#observer.oracle.reported(report);
        }
        nodeOptions.onReap?.(report);
      },
    };
    const { logged } = this.#world;
    if (logged !== undefined) {
      options.log = (level, text) => {
        logged(this.id, level, text, this.#observer.logFacts);
        this.#observer.logFacts = undefined;
        return nodeOptions.log?.(level, text);
      };
    }
    return options;
  }

  /** Creates the node's clock. After a crash, code that still runs can't set timers. */
  #createNodeClock(): Clock {
    const { incarnation } = this;
    return {
      now: () => this.clock.nowMs,
      setTimer: (fn, delayMs) =>
        incarnation === this.incarnation
          ? this.#setTimer(fn, delayMs)
          : () => {},
    };
  }

  /** Connects the node to pipes. */
  #serve(node: AnyNode, bytes: FullBytesOptions): void {
    const { random, stallsUntilUs } = this.#options;
    const isAlive = (): boolean => this.#pipes === pipes;
    const world = this.#createPipesWorld(isAlive);
    const pipes = new Pipes(world, random, bytes, stallsUntilUs);
    this.#pipes = pipes;
    const exited = runOnPipes(node, pipes, {
      observer: this.#observer,
      isAlive,
      read: (envelope) => this.#read(node, envelope),
      startCatchingUp: () => {
        this.#isCatchingUp = true;
      },
      stopCatchingUp: () => {
        this.#isCatchingUp = false;
      },
    });
    exited.then((code) => {
      if (isAlive()) this.#handleExit(code, pipes);
    });
    this.#startAsyncTurn();
  }

  #createPipesWorld(isAlive: () => boolean): PipesWorld {
    const world = this.#world;
    return {
      nowUs: () => world.nowUs(),
      schedule: (us, fn) => world.schedule(us, fn),
      setTimer: (fn, delayMs) => {
        const delayUs = Math.ceil(delayMs * 1000 / this.clock.rate);
        return world.schedule(world.nowUs() + delayUs, fn);
      },
      wake: () => {
        if (isAlive()) this.#scheduleTurn();
      },
      send: (envelope) => world.send(envelope),
      transferred: (direction, count) =>
        world.trace(direction, `"node":"${this.id}","bytes":${count}`),
      violated: (text) => this.#violated("every-line", text),
    };
  }

  #handleExit(code: number, pipes: Pipes): void {
    this.#world.trace("exit", `"node":"${this.id}","code":${code}`);
    pipes.checkExit(code, this.timers.size);
    this.checkDrained();
    this.kill();
  }

  /** Creates the transport of a process without pipes. */
  #createTransport(): Transport {
    const { incarnation } = this;
    return {
      send: (line) => {
        if (incarnation !== this.incarnation || !this.#node) return;
        this.#observer.throwIfRefused(line);
        const envelope = this.#observer.readSentLine(line);
        if (envelope) this.#world.send(envelope);
      },
      caughtUp: () => {
        this.#observer.oracle.waitsForInput();
        if (this.#input.length === 0) return undefined;
        this.#caughtUp ??= deferred();
        return this.#caughtUp.promise;
      },
    };
  }

  #setTimer(fn: () => void, delayMs: number): () => void {
    if (!Number.isInteger(delayMs) || delayMs < 0 || delayMs > MAX_DELAY_MS) {
      this.#violated(
        "in-proportion",
        `the node set a timer with an invalid delay: ${delayMs}`,
      );
    }
    const { nowUs } = this.clock;
    const cancel = this.timers.set(fn, nowUs, delayMs * 1000);
    this.#scheduleTurn();
    return cancel;
  }

  // ---- Turns ----

  #isFree(): boolean {
    return !this.#isPaused && this.clock.isFree;
  }

  /** Whether there is something to do besides the node's timers. */
  #hasIo(): boolean {
    return this.#pipes ? this.#pipes.canStep : this.#input.length > 0;
  }

  /** Whether the process is behind with its input. */
  #hasBacklog(): boolean {
    if (this.#pipes === undefined) return this.#input.length > 0;
    return this.#pipes.isReading || this.#pipes.hasBackpressure;
  }

  /** Records that the process is delayed now, which excuses a timeout that fires late. */
  #markHeldUp(): void {
    this.#heldUpUntilUs = this.clock.nowUs;
  }

  /** Schedules the next turn, unless an earlier one is scheduled. */
  #scheduleTurn(): void {
    if (this.#node === undefined || this.#isPaused) return;
    const at = this.#nextTurnUs();
    if (at >= this.#wakeAtUs) return;
    this.#cancelWake?.();
    this.#wakeAtUs = at;
    this.#cancelWake = this.#world.schedule(at, this.wakeEvent);
  }

  #nextTurnUs(): number {
    if (this.#hasIo()) return this.clock.nextTurnUs;
    const due = this.timers.nextTime;
    return due === Infinity ? Infinity : this.clock.whenShows(due);
  }

  #takeTurn(): void {
    if (this.#node === undefined || this.#isPaused) return;
    if (!this.#isFree()) return this.#scheduleTurn();
    // This turn may write the output that has kept the process from reading.
    if (this.#pipes?.hasBackpressure) this.#markHeldUp();
    if (this.#isTimerNext()) this.#fireTimer();
    else if (this.#hasIo()) this.#handleIo(this.#node);
    else this.#scheduleTurn();
  }

  /** Decides whether this turn fires a timer. */
  #isTimerNext(): boolean {
    if (this.timers.nextTime > this.clock.nowUs) return false;
    // In a real process, a line that was read reaches the node in a microtask.
    if (this.#pipes?.hasLineForNode) return false;
    return !this.#hasIo() ||
      this.#options.random.chance(TIMER_FIRST_PROBABILITY);
  }

  #handleIo(node: AnyNode): void {
    const envelope = this.#input.shift();
    if (envelope) {
      this.#world.startTurn(this);
      this.#read(node, envelope);
    } else if (this.#pipes) {
      this.#startAsyncTurn();
      this.#pipes.step();
    }
  }

  /** Starts a turn that lasts until no microtask is left. */
  #startAsyncTurn(): void {
    this.#world.startTurn(this);
    this.#world.continueTurn();
  }

  /** Passes a line to the node, and tells the observer about it. */
  #read(node: AnyNode, envelope: Envelope): void {
    const { line, number, message, garbled, readableAt } = envelope;
    this.clock.compute(this.messageMs);
    // The envelope of a reply always has the parsed message.
    if (message?.body.in_reply_to !== undefined) {
      this.#observer.oracle.arrived(message, number);
    }
    const isInvalid = garbled && line !== ""; // a node ignores empty lines
    if (isInvalid) {
      this.#observer.oracle.invalid();
    } else if (idOf(node) === undefined && message?.body.type !== "init") {
      this.#world.happened("request before init");
    }
    try {
      node.receive(line, readableAt);
    } catch (error) {
      const invariant = isMessage(line) ? "failures-contained" : "bad-input";
      this.#violated(invariant, `the node threw ${error} at ${line}`);
    }
  }

  #fireTimer(): void {
    this.#world.startTurn(this);
    this.#observer.timerFires();
    const timer = this.timers.take();
    try {
      timer();
    } catch (error) {
      this.#violated(
        "failures-contained",
        `a timer of the node threw ${error}`,
      );
    }
  }

  #violated(invariant: Invariant, text: string): void {
    this.#world.violated(invariant, text, this.id);
  }
}

function isMessage(line: string): boolean {
  try {
    decode(line);
    return true;
  } catch {
    return false;
  }
}
