/** A simulated process that runs a node. */
import type { LogFacts } from "../../../core/node/log_facts.ts";
import type {
  AnyNode,
  LogLevel,
  NodeOptions,
  Transport,
} from "../../../core/node/node.ts";
import type { Clock } from "../../../util/clock.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type { Invariant } from "../../checkers/oracle_world.ts";
import type { Envelope } from "./envelope.ts";
import type { NodeSnapshot } from "./node_snapshot.ts";
import type { NodeObserver } from "./node_observer.ts";
import { LineIo } from "./line_io.ts";
import { PipeIo } from "./pipe_io.ts";
import type { ProcessIo } from "./process_io.ts";
import type { BytesOptions } from "./bytes_options.ts";
import { ENDINGS, Pipes } from "./pipes.ts";
import type { PipesWorld } from "./pipes_world.ts";
import { ProcessClock } from "./process_clock.ts";
import {
  type AllowedTimers,
  type ObservedProcess,
  type ObserverOptions,
  type ObserverWorld,
  ProcessObserver,
} from "./process_observer.ts";
import { ProcessTimers } from "./process_timers.ts";
import { SimulatedJournal } from "./simulated_journal.ts";
import { ProcessTurns } from "./process_turns.ts";
import { snapshotNode } from "./snapshot_node.ts";

/**
 * The probability that a crash asks a process with pipes to end, instead of
 * killing it.
 */
const GRACEFUL_CRASH_PROBABILITY = 0.75;

/** The environment of a simulated process. */
export interface ProcessWorld extends ObserverWorld, Scheduler {
  /**
   * Starts a turn. The world must call {@linkcode NodeProcess.endTurn} once the
   * turn's microtasks have run.
   */
  startTurn(process: NodeProcess): void;
  /** Sends a message. */
  send(envelope: Envelope): void;
  /**
   * Called with each log line of a node; `undefined` if log lines are not
   * needed.
   */
  onLog:
    | ((node: string, level: LogLevel, text: string, facts?: LogFacts) => void)
    | undefined;
}

/** Options of a {@linkcode NodeProcess}. */
export interface ProcessOptions extends Omit<ObserverOptions, "usesPipes"> {
  /** The node's id. */
  id: string;
  /** The node's options. */
  nodeOptions: NodeOptions;
  /** Creates the node. Called at each start. */
  create: (options: NodeOptions, observer: NodeObserver) => AnyNode;
  /** Options for simulated pipes; `undefined` to pass whole lines instead. */
  bytes: BytesOptions | undefined;
  /** The time until which the reader of stdout may stall, in µs. */
  stallsUntilUs: number;
  /** Returns the first `msg_id` of a new incarnation. */
  firstMsgId: () => number;
}

/**
 * A process that runs one node, with its input, timers and clock. It runs in
 * turns: in each turn, the process either handles a message or fires a timer.
 *
 * Messages normally reach the node as whole lines. With the option `bytes`,
 * they pass through simulated pipes and the library's code for stdio instead.
 *
 * Each start creates a new node, called an "incarnation". The observer's
 * "oracle" is an independent model of that node's RPCs. The process reports all
 * input to the oracle, which can then check the node after each turn.
 */
export class NodeProcess implements ObservedProcess {
  /** The node's id. */
  readonly id: string;
  /** The number of times that the process has started. */
  incarnation = 0;
  /** The time that handling a message takes, in ms. */
  messageMs = 0;
  /** The time that an RPC's callback takes, in ms. */
  callbackMs = 0;
  /** The probability that an RPC's callback throws. */
  throwProbability = 0;
  /** The offset of the wall clock, in ms. */
  wallOffsetMs = 0;
  /** The timers that may fire. They stop at the end of the simulation. */
  allowedTimers: AllowedTimers = "all";
  /** The disk. It survives crashes. */
  readonly journal: SimulatedJournal = new SimulatedJournal();
  /** Whether the disk will be wiped at the next start. */
  losesDisk = false;
  /** The monotonic clock. */
  readonly clock: ProcessClock;
  /** The timers of this incarnation. */
  timers: ProcessTimers = new ProcessTimers();
  /** Decides when the node runs, and can pause it. */
  readonly turns: ProcessTurns;
  readonly #world: ProcessWorld;
  readonly #options: ProcessOptions;
  #node: AnyNode | undefined;
  readonly #observer: ProcessObserver;
  /** The input while the process has no pipes. */
  readonly #lineIo: LineIo;
  #pipes: Pipes | undefined;
  #io: ProcessIo;
  /** Returns the data that the user adds to snapshots. */
  #getUserData: (() => unknown) | undefined;

  /**
   * Creates a process that is down until {@linkcode NodeProcess.start} is
   * called.
   */
  constructor(world: ProcessWorld, options: ProcessOptions) {
    this.#world = world;
    this.#options = options;
    this.id = options.id;
    this.clock = new ProcessClock(() => world.nowUs());
    this.#observer = new ProcessObserver(world, this, {
      random: options.random,
      usesPipes: options.bytes !== undefined,
    });
    this.turns = new ProcessTurns({
      world,
      process: this,
      observer: this.#observer,
      random: options.random,
      onStart: () => world.startTurn(this),
    });
    this.#lineIo = new LineIo(this.turns);
    this.#io = this.#lineIo;
  }

  // ---- State ----

  /** The node; `undefined` while the process is down. */
  get node(): AnyNode | undefined {
    return this.#node;
  }

  /** The current input and output. A process that is down has no pipes. */
  get io(): ProcessIo {
    return this.#io;
  }

  /** Whether the process is paused. */
  get isPaused(): boolean {
    return this.turns.isPaused;
  }

  /** Sets the function that supplies the user's data for snapshots. */
  show(getUserData: () => unknown): void {
    this.#getUserData = getUserData;
  }

  /**
   * Returns the node's state. The caller adds `ready` and `unheard`, because a
   * process knows neither its set-up requests nor the partitions.
   */
  snapshot(): Omit<NodeSnapshot, "ready" | "unheard"> {
    return {
      id: this.id,
      state: this.#state,
      incarnation: this.incarnation,
      clockMs: this.clock.nowMs,
      clockRate: this.clock.rate,
      wallOffsetMs: this.wallOffsetMs,
      unread: this.#io.unreadLineCount,
      ...snapshotNode(this.#node, this.#getUserData),
      ...this.#observer.snapshotRpcs(),
    };
  }

  get #state(): NodeSnapshot["state"] {
    if (this.#node === undefined) return "down";
    if (this.isPaused) return "paused";
    const isSlow = this.messageMs > 0 || this.callbackMs > 0;
    return isSlow ? "slow" : "up";
  }

  /**
   * Returns the last time at which a pause, other work or backpressure held the
   * process up, in ms on its clock. Ongoing backpressure first advances that
   * time to now.
   */
  heldUpUntilMs(): number {
    return this.turns.heldUpUntilMs();
  }

  /** Whether messages can arrive. */
  get isListening(): boolean {
    return this.#node !== undefined && this.#pipes?.ending === undefined;
  }

  /** The pipes, if the process has any and has not been asked to end. */
  get #listeningPipes(): Pipes | undefined {
    return this.isListening ? this.#pipes : undefined;
  }

  // ---- Start, end and faults ----

  /** Starts the process with a new node. Only the disk keeps its data. */
  start(): void {
    this.incarnation++;
    if (this.losesDisk) this.journal.wipe();
    this.losesDisk = false;
    const firstMsgId = this.#options.firstMsgId();
    this.timers = new ProcessTimers();
    this.#getUserData = undefined;
    this.#lineIo.abandonWait();
    this.clock.restart();
    const nodeOptions = this.#createNodeOptions(firstMsgId);
    this.#node = this.#options.create(nodeOptions, this.#observer);
    if (this.#options.bytes) {
      this.#connectPipes(this.#node, this.#options.bytes);
    } else {
      this.#node.connect(this.#createTransport());
    }
  }

  /**
   * Crashes the process. A process with pipes may instead shut down gracefully,
   * after the end of its input, a SIGTERM or a broken pipe.
   */
  crash(): void {
    const { random } = this.#options;
    const pipes = this.#listeningPipes;
    if (pipes !== undefined && random.chance(GRACEFUL_CRASH_PROBABILITY)) {
      pipes.end(random.pick(ENDINGS));
    } else {
      this.kill();
    }
  }

  /**
   * Asks a process with pipes to end, in a randomly chosen way. Resumes the
   * process first if it is paused. Does nothing if the process has no pipes or
   * has already been asked to end.
   *
   * @param finalRequest A request that is delivered unless the process gets
   *   SIGTERM. At the end of input, it tests a last line without a line feed.
   *   With a broken pipe, it triggers the write that detects the break.
   */
  stop(finalRequest: Envelope): void {
    const pipes = this.#listeningPipes;
    if (pipes === undefined) return;
    this.turns.resume();
    const { stdin } = pipes;
    const ending = this.#options.random.pick(ENDINGS);
    if (ending === "end of input") stdin.deliver(finalRequest, "unterminated");
    if (ending === "broken pipe") stdin.deliver(finalRequest);
    pipes.end(ending);
  }

  /**
   * Reports a violation if a process with pipes still runs although it was
   * asked to end.
   */
  checkEnded(): void {
    const ending = this.#pipes?.ending;
    if (ending === undefined) return;
    this.#reportViolation(
      "every-line",
      `the process did not end after "${ending}"`,
    );
  }

  /**
   * Like {@linkcode NodeProcess.checkEnded}, but skips a process that is paused
   * or needs more time.
   */
  checkEndedIfOverdue(): void {
    if (!this.isPaused && this.#pipes?.isOverdue) this.checkEnded();
  }

  /** Ends the process at once. Its memory, input and timers are lost. */
  kill(): void {
    if (this.#node && this.#observer.oracle.pendingCount > 0) {
      this.#world.countRareEvent("crash with RPCs pending");
    }
    this.#node = undefined;
    this.#pipes?.kill();
    this.#pipes = undefined;
    this.#io = this.#lineIo;
    this.#lineIo.clear();
    this.turns.resetPauseState();
    this.timers = new ProcessTimers();
  }

  /**
   * Sets the speed of the monotonic clock.
   *
   * @param rate A factor, where 1 is normal speed.
   */
  setClockRate(rate: number): void {
    this.clock.rate = rate;
    // The next timer is now due at another simulated time, possibly a later one.
    this.turns.reschedule();
  }

  /** Returns the time of the wall clock, in ms. Faults may set it back. */
  wallNow(): number {
    return this.clock.nowMs + this.wallOffsetMs;
  }

  // ---- Input and turns ----

  /**
   * Adds a line to the process's input. An idle process without pipes takes a
   * turn immediately. A process that isn't listening drops the line.
   */
  arrive(envelope: Envelope): void {
    if (!this.isListening) return;
    if (this.#pipes) {
      this.#pipes.stdin.deliver(this.#withArrivalTime(envelope));
    } else if (this.turns.isFree) {
      // No arrival time is needed: the node takes it to be the time of reading.
      this.#lineIo.push(envelope);
      this.turns.take();
    } else {
      this.#lineIo.push(this.#withArrivalTime(envelope));
      this.turns.schedule();
    }
  }

  /** Returns a copy of an envelope that records when its line became readable. */
  #withArrivalTime(envelope: Envelope): Envelope {
    return { ...envelope, readableAt: this.clock.arrivalMs };
  }

  /**
   * Ends a turn: checks its results, and schedules the next turn. If the node
   * was waiting for its input to drain and can now resume, the turn is extended
   * instead, and the world calls this method again.
   */
  endTurn(): void {
    if (this.#node === undefined) return;
    if (this.#lineIo.resumeIfDrained()) {
      this.turns.markHeldUp();
      this.turns.announceAsyncStart(); // the node continues in a microtask
      return;
    }
    this.turns.end();
    this.#observer.onTurnEnd(this.#node);
    this.#pipes?.checkIdle();
    this.turns.schedule();
  }

  /** Whether an async handler, callback or timer function is still running. */
  get hasUnfinishedWork(): boolean {
    return this.#observer.hasUnfinishedWork;
  }

  /**
   * The time to wait, in ms, until all pending RPCs have ended and the next
   * timer that a handler may be awaiting has fired.
   */
  get drainsInMs(): number {
    return this.#node === undefined ? 0 : this.#observer.drainsInMs;
  }

  /** Decides which of the unfinished work must end before the simulation does. */
  requireEndOfWork(): void {
    this.#observer.requireEndOfWork();
  }

  /** Describes the work that must end and hasn't, if there is any. */
  describeUnfinishedWork(): string | undefined {
    if (this.#node === undefined) return undefined;
    return this.#observer.describeUnfinishedWork();
  }

  /** Checks that no RPC is left when the process or the run ends. */
  checkDrained(): void {
    if (this.#node) this.#observer.oracle.checkAtEnd(this.#node);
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
        // The oracle models only the current incarnation.
        if (incarnation === this.incarnation) {
          this.#observer.oracle.onReapReport(report);
        }
        return nodeOptions.onReap?.(report);
      },
    };
    const { onLog } = this.#world;
    if (onLog !== undefined) {
      options.log = (level, text) => {
        onLog(this.id, level, text, this.#observer.logFacts);
        this.#observer.logFacts = undefined;
        return nodeOptions.log?.(level, text);
      };
    }
    return options;
  }

  /**
   * Creates the node's clock. It ignores new timers once the process has
   * restarted.
   */
  #createNodeClock(): Clock {
    const { incarnation } = this;
    return {
      now: () => this.clock.nowMs,
      setTimer: (fn, delayMs) =>
        incarnation === this.incarnation
          ? this.turns.setTimer(fn, delayMs)
          : () => {},
    };
  }

  /** Connects the node to pipes. */
  #connectPipes(node: AnyNode, bytesOptions: BytesOptions): void {
    const { random, stallsUntilUs } = this.#options;
    // `kill` discards the pipes, so they identify this incarnation while it runs.
    const isAlive = (): boolean => this.#pipes === pipes;
    const world = this.#createPipesWorld(isAlive);
    const pipes = new Pipes(world, random, bytesOptions, stallsUntilUs);
    this.#pipes = pipes;
    const io = new PipeIo(pipes, {
      observer: this.#observer,
      turns: this.turns,
      isAlive,
    });
    this.#io = io;
    io.run(node).then((exitCode) => {
      if (isAlive()) this.#handleExit(exitCode, pipes);
    });
    this.turns.announceAsyncStart();
  }

  #createPipesWorld(isAlive: () => boolean): PipesWorld {
    const world = this.#world;
    return {
      nowUs: () => world.nowUs(),
      schedule: (atUs, fn) => world.schedule(atUs, fn),
      setTimer: (fn, delayMs) => {
        // The delay is on the process's clock, which may run fast or slow.
        const delayUs = Math.ceil(delayMs * 1000 / this.clock.rate);
        return world.schedule(world.nowUs() + delayUs, fn);
      },
      wake: () => {
        if (isAlive()) this.turns.schedule();
      },
      send: (envelope) => world.send(envelope),
      recordTransfer: (direction, byteCount) =>
        world.trace(direction, `"node":"${this.id}","bytes":${byteCount}`),
      reportViolation: (text) => this.#reportViolation("every-line", text),
    };
  }

  #handleExit(exitCode: number, pipes: Pipes): void {
    this.#world.trace("exit", `"node":"${this.id}","code":${exitCode}`);
    pipes.checkExit(exitCode, this.timers.size);
    this.checkDrained();
    this.kill();
  }

  /** Creates the transport of a process without pipes. */
  #createTransport(): Transport {
    const { incarnation } = this;
    return {
      send: (line) => {
        const hasCrashed = incarnation !== this.incarnation || !this.#node;
        if (hasCrashed) return;
        this.#observer.throwIfRefused(line);
        const envelope = this.#observer.readSentLine(line);
        if (envelope) this.#world.send(envelope);
      },
      caughtUp: () => {
        this.#observer.oracle.onWaitForInput();
        return this.#lineIo.waitUntilDrained();
      },
    };
  }

  #reportViolation(invariant: Invariant, text: string): void {
    this.#world.reportViolation(invariant, text, this.id);
  }
}
