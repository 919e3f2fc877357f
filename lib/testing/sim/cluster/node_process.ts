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
import { type NodeObserver, reapsAt } from "./observed_node.ts";
import { runOnPipes } from "./piped_node.ts";
import type { FullBytesOptions } from "./bytes_options.ts";
import { type Ending, ENDINGS, Pipes } from "./pipes.ts";
import { ProcessClock } from "./process_clock.ts";
import {
  type ObservedProcess,
  type ObserverOptions,
  type ObserverWorld,
  ProcessObserver,
} from "./process_observer.ts";
import { ProcessTimers } from "./process_timers.ts";

/** The environment of a simulated process. */
export interface ProcessWorld extends ObserverWorld, Scheduler {
  /** Called when the process starts a turn. The caller must call {@linkcode NodeProcess.endTurn} once all consequences have happened. */
  turn(process: NodeProcess): void;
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
  haltsUntilUs: number;
  /** Returns the first `msg_id` of a new incarnation. */
  firstMsgId: () => number;
}

/**
 * A process that runs one node, with its input, timers and clock. It does one
 * thing at a time, a turn: it handles a message, or a timer fires.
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
  ending = false;
  /** The disk. It survives crashes. */
  readonly journal: MemoryJournal = new MemoryJournal();
  /** Whether the disk is lost before the next start. */
  losesDisk = false;
  /** The monotonic clock. */
  readonly clock: ProcessClock;
  /** The timers of this incarnation. */
  timers: ProcessTimers = new ProcessTimers();
  /** The event that continues the process. */
  readonly wakeEvent: () => void = () => {
    this.#wakeAtUs = Infinity;
    this.#takeTurn();
  };
  readonly #world: ProcessWorld;
  readonly #options: ProcessOptions;
  #node: AnyNode | undefined;
  readonly #observer: ProcessObserver;
  /** Messages that have arrived, unless they are in `#pipes`. */
  #input: Envelope[] = [];
  #pipes: Pipes | undefined;
  /** Resolved once all input has been read. */
  #caughtUp: Deferred<void> | undefined;
  /** Whether the inbox is looking for unread input. */
  #catchingUp = false;
  #paused = false;
  #wasPaused = false;
  /** The last time on the node's clock at which something kept it from running, in µs. */
  #heldUpUntilUs = -Infinity;
  #wakeAtUs = Infinity;
  #cancelWake: (() => void) | undefined;
  /** Returns the data of {@linkcode SimulatedProcess.show}. */
  #show: (() => unknown) | undefined;

  /**
   * Creates a process. It has not started yet.
   *
   * @param options The node's id, its options, and how to create it.
   */
  constructor(world: ProcessWorld, options: ProcessOptions) {
    this.#world = world;
    this.#options = options;
    this.id = options.id;
    this.clock = new ProcessClock(() => world.nowUs());
    this.#observer = new ProcessObserver(world, this, options);
  }

  /** The node; `undefined` while the process is down. */
  get node(): AnyNode | undefined {
    return this.#node;
  }

  /** Whether the process is paused. */
  get isPaused(): boolean {
    return this.#paused;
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
    const node = this.#node;
    const isSlow = this.messageMs > 0 || this.callbackMs > 0;
    return {
      id: this.id,
      state: node === undefined
        ? "down"
        : this.#paused
        ? "paused"
        : isSlow
        ? "slow"
        : "up",
      incarnation: this.incarnation,
      clockMs: this.clock.nowMs,
      clockRate: this.clock.rate,
      wallOffsetMs: this.wallOffsetMs,
      unread: this.#pipes?.unread ?? this.#input.length,
      ...node && {
        stats: node.stats(),
        ...reapsAt(node),
        ...this.#shown(),
      },
      ...this.#observer.rpcs(),
    };
  }

  #shown(): Pick<NodeSnapshot, "shown" | "shownError"> {
    if (this.#show === undefined) return {};
    try {
      return { shown: structuredClone(this.#show()) };
    } catch (error) {
      return { shownError: String(error) };
    }
  }

  /** Starts the process, with an empty memory. */
  start(): void {
    this.incarnation++;
    if (this.losesDisk) this.journal.wipe();
    this.losesDisk = false;
    const firstMsgId = this.#options.firstMsgId();
    this.#observer.started(firstMsgId);
    this.timers = new ProcessTimers();
    this.#show = undefined;
    this.#input = [];
    this.#caughtUp = undefined;
    this.clock.restart();
    this.#node = this.#options.create(
      {
        ...this.#options.nodeOptions,
        firstMsgId,
        clock: this.#nodeClock(),
        onReap: this.#onReap(),
        ...this.#log(),
      },
      this.#observer,
    );
    this.#catchingUp = false;
    if (this.#options.bytes) this.#serve(this.#node, this.#options.bytes);
    else this.#node.connect(this.#transport());
  }

  /** Whether the inbox is looking for unread input. */
  get isCatchingUp(): boolean {
    return this.#catchingUp;
  }

  /** Whether some output is unwritten. */
  get isWriting(): boolean {
    return this.#pipes?.isWriting ?? false;
  }

  /** Returns the last time at which something kept the process from running, in ms on its clock. */
  heldUpUntilMs(): number {
    if (this.#pipes?.holdsBack) this.#holdUp();
    return this.#heldUpUntilUs / 1000;
  }

  /** Whether the reply to an RPC has arrived but is unread. */
  waitsInInput(rpc: ObservedRpc): boolean {
    if (this.#pipes) return this.#pipes.holdsReplyTo(rpc);
    return this.#input.some(({ message }) =>
      message?.body.in_reply_to === rpc.id && mayAnswer(rpc, message.src)
    );
  }

  /** Whether messages can arrive. */
  get isListening(): boolean {
    return this.#node !== undefined && this.#pipes?.ending === undefined;
  }

  /** Crashes the process. With pipes, it may instead be asked to end, or lose its reader. */
  crash(): void {
    const { random } = this.#options;
    if (this.#pipes && this.isListening && random.chance(0.75)) {
      this.#pipes.end(random.pick(ENDINGS));
    } else this.kill();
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
    const how = this.#options.random.pick(ENDINGS);
    if (how !== "SIGTERM") this.#pipes.deliver(last, how === "end of input");
    this.#pipes.end(how);
  }

  /**
   * Checks that a process with pipes has ended after it was asked to.
   *
   * @param isCertain Whether it must have ended. Otherwise it may still be paused or busy.
   */
  checkEnded(isCertain: boolean): void {
    if (this.#pipes?.ending === undefined) return;
    if (!isCertain && (this.#paused || !this.#pipes.isOverdue)) return;
    this.#violated(
      "every-line",
      `the process did not end after "${this.#pipes.ending}"`,
    );
  }

  /** Ends the process at once. Its memory, input and timers are lost. */
  kill(): void {
    if (this.#node && this.#observer.oracle.pending > 0) {
      this.#world.happened("crash with RPCs pending");
    }
    this.#node = undefined;
    this.#pipes?.kill();
    this.#pipes = undefined;
    this.#paused = false;
    this.#wasPaused = false;
    this.#input = [];
    this.timers = new ProcessTimers();
  }

  /** Pauses the process, like a garbage collection or SIGSTOP. */
  pause(): void {
    this.#paused = true;
    this.#wasPaused = true;
  }

  /** Resumes the process. */
  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    if (this.#observer.oracle.due) {
      this.#world.happened("pause across a deadline");
    }
    this.#holdUp();
    this.#wake();
  }

  /**
   * Sets the speed of the monotonic clock.
   *
   * @param rate The speed: 1 is correct.
   */
  setRate(rate: number): void {
    this.clock.rate = rate;
    this.#cancelWake?.();
    this.#wakeAtUs = Infinity;
    this.#wake();
  }

  /** Returns the time of the wall clock, in ms. Faults may set it back. */
  wallNow(): number {
    return this.clock.nowMs + this.wallOffsetMs;
  }

  /**
   * Adds a line to the process's input.
   *
   * @param envelope The line. If garbled, it is not a message.
   */
  arrive(envelope: Envelope): void {
    if (!this.isListening) return;
    const isFree = this.#isFree();
    const waiting = isFree && !this.#pipes
      ? envelope
      : { ...envelope, readableAt: this.clock.arrivalMs };
    if (this.#pipes) return this.#pipes.deliver(waiting);
    this.#input.push(waiting);
    if (isFree) this.#takeTurn();
    else this.#wake();
  }

  /** Ends a turn: checks its results, and schedules the next one. */
  endTurn(): void {
    if (this.#node === undefined) return;
    if (this.#input.length === 0 && this.#caughtUp !== undefined) {
      this.#holdUp();
      this.#caughtUp.resolve();
      this.#caughtUp = undefined;
      this.#world.turn(this); // the waiting code runs in a turn of its own
      this.#world.continues();
      return;
    }
    this.clock.endTurn();
    const reads = this.#pipes
      ? this.#pipes.isReading || this.#pipes.holdsBack
      : this.#input.length > 0;
    if (reads || !this.#isFree()) this.#holdUp();
    this.#observer.turnEnded(
      this.#node,
      this.#caughtUp !== undefined || this.#catchingUp,
    );
    this.#pipes?.checkIdle();
    this.#wake();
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
    return this.#node && this.#observer.checkDrained(this.#node);
  }

  #onReap(): NonNullable<NodeOptions["onReap"]> {
    const { incarnation } = this;
    return (report) => {
      if (incarnation === this.incarnation) {
        this.#observer.oracle.reported(report);
      }
      this.#options.nodeOptions.onReap?.(report);
    };
  }

  /** The node's `log` option, if the simulation needs the log lines. */
  #log(): Pick<NodeOptions, "log"> {
    const { logged } = this.#world;
    const { log } = this.#options.nodeOptions;
    if (logged === undefined) return {};
    return {
      log: (level, text) => {
        logged(this.id, level, text, this.#observer.logFacts);
        this.#observer.logFacts = undefined;
        return log?.(level, text);
      },
    };
  }

  /** The node's clock. After a crash, code that still runs can't set timers. */
  #nodeClock(): Clock {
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
    const pipes = new Pipes(
      {
        nowUs: () => this.#world.nowUs(),
        schedule: (us, fn) => this.#world.schedule(us, fn),
        setTimer: (fn, delayMs) =>
          this.#world.schedule(
            this.#world.nowUs() + Math.ceil(delayMs * 1000 / this.clock.rate),
            fn,
          ),
        wake: () => {
          if (this.#pipes === pipes) this.#wake();
        },
        carry: (envelope) => this.#world.send(envelope),
        moved: (what, count) =>
          this.#world.trace(what, `"node":"${this.id}","bytes":${count}`),
        violated: (text) => this.#violated("every-line", text),
      },
      this.#options.random,
      bytes,
      this.#options.haltsUntilUs,
    );
    this.#pipes = pipes;
    const isAlive = () => this.#pipes === pipes;
    runOnPipes(node, pipes, {
      observer: this.#observer,
      isAlive,
      read: (envelope) => this.#read(envelope),
      catchesUp: (isCatchingUp) => {
        this.#catchingUp = isCatchingUp;
      },
    }).then((code) => {
      if (isAlive()) this.#ended(code, pipes);
    });
    this.#world.turn(this);
    this.#world.continues();
  }

  /** Called when the process has ended. */
  #ended(code: number, pipes: Pipes): void {
    const ending: Ending | undefined = pipes.ending;
    this.#world.trace("exit", `"node":"${this.id}","code":${code}`);
    const wanted = ending === "broken pipe" ? 1 : 0;
    if (ending === undefined || code !== wanted) {
      this.#violated(
        "every-line",
        `the process ended with exit code ${code} ${
          ending ? `after "${ending}"` : "although nothing asked it to end"
        }`,
      );
    }
    const left = pipes.leftOver() ??
      (this.timers.size > 0 ? "timers of the node were still set" : undefined);
    if (left !== undefined) {
      this.#violated("every-line", `after the process had ended, ${left}`);
    }
    this.checkDrained();
    this.kill();
  }

  #transport(): Transport {
    const { incarnation } = this;
    return {
      send: (line) => {
        if (incarnation !== this.incarnation || !this.#node) return;
        this.#observer.mayRefuse(line);
        const envelope = this.#observer.open(line);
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
    this.#wake();
    return cancel;
  }

  #isFree(): boolean {
    return !this.#paused && this.clock.isFree;
  }

  #holdUp(): void {
    this.#heldUpUntilUs = this.clock.nowUs;
  }

  /** Schedules the next turn. */
  #wake(): void {
    if (this.#node === undefined || this.#paused) return;
    const at = this.#nextTurnUs();
    if (at >= this.#wakeAtUs) return;
    this.#cancelWake?.();
    this.#wakeAtUs = at;
    this.#cancelWake = this.#world.schedule(at, this.wakeEvent);
  }

  #nextTurnUs(): number {
    if (this.#pipes ? this.#pipes.ready : this.#input.length > 0) {
      return this.clock.nextTurnUs;
    }
    const due = this.timers.nextTime;
    return due === Infinity ? Infinity : this.clock.whenShows(due);
  }

  #takeTurn(): void {
    if (this.#node === undefined || this.#paused) return;
    if (!this.#isFree()) return this.#wake();
    // This turn may write the output that has kept the process from reading.
    if (this.#pipes?.holdsBack) this.#holdUp();
    const due = this.timers.nextTime <= this.clock.nowUs;
    if (this.#pipes?.handsOver) return this.#step(this.#pipes);
    const readable = this.#pipes?.ready ?? this.#input.length > 0;
    if (due && (!readable || this.#options.random.chance(0.5))) {
      this.#world.turn(this);
      this.#observer.timerFires();
      this.#fire(this.timers.take());
    } else if (readable) {
      if (this.#pipes) return this.#step(this.#pipes);
      this.#world.turn(this);
      this.#read(this.#input.shift()!);
    } else this.#wake();
  }

  #step(pipes: Pipes): void {
    this.#world.turn(this);
    this.#world.continues();
    pipes.step();
  }

  #read({ line, number, message, garbled, readableAt }: Envelope): void {
    this.clock.compute(this.messageMs);
    // Replies have been parsed already.
    if (message?.body.in_reply_to !== undefined) {
      this.#observer.oracle.arrived(message, number);
    }
    if (garbled && line !== "") this.#observer.oracle.invalid();
    else if (idOf(this.#node!) === undefined && message?.body.type !== "init") {
      this.#world.happened("request before init");
    }
    try {
      this.#node!.receive(line, readableAt);
    } catch (error) {
      const invariant = isMessage(line) ? "failures-contained" : "bad-input";
      this.#violated(invariant, `the node threw ${error} at ${line}`);
    }
  }

  #fire(timer: () => void): void {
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
