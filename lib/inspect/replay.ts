/** Gives a process the input that a node had in a stored run. Each line waits for the node, not for the clock. */
import { tmpdir } from "node:os";
import { isClient, isRequest } from "../explain/traffic.ts";
import { SERVICES } from "../node/reply_limits.ts";
import { LineProcess } from "../process/line_process.ts";
import type { ProcessExit } from "../process/machine.ts";
import type { Envelope } from "../report/text/event_words.ts";
import { parseLine } from "../runner/envelope.ts";
import type { NodeCommand } from "../runtimes/runtime.ts";
import { deferred } from "../util/deferred.ts";
import { stringifyExact } from "../util/exact_json.ts";
import type { Input, NodeScript, TimedMessage } from "./node_script.ts";
import { Pairing } from "./pairing.ts";
import { mayReplace } from "./recurrence.ts";

/** A message is late if it takes this much longer than in the stored run, in ms. */
const LATE_MS = 1000;
/** The time that a node gets for an input that it doesn't answer, before a client's request follows, in ms. */
const SETTLE_MS = 10;

/** The things that happen in a replay. */
export interface ReplayListener {
  gave(input: Input): void;
  sent(message: Envelope, line: string): void;
  /** The node has printed a line that is no message. */
  misprinted(line: string, problem: string): void;
  logged(line: string): void;
  /** A request with another content has taken the place of a stored one. */
  replaced(stored: TimedMessage): void;
  /** @param surplus A request since the last input, for which the stored run has no reply at this point. */
  late(stored: TimedMessage, surplus: Envelope | undefined): void;
}

/** The times for which a replay waits. */
export interface ReplayWaits {
  /** The longest wait for a late message. */
  timeoutMs: number;
  /** A new process gets no input until the result resolves. */
  started(pid: number): Promise<void>;
  /** All input has been given. The node runs on until the result resolves. */
  finished(): Promise<void>;
}

export interface ReplayEnd {
  /** The stored message that the node has not sent again, if the replay got no further. */
  missing?: TimedMessage | undefined;
  /** It is set if the process has ended by itself. */
  exit?: ProcessExit | undefined;
  /** The first request to a service for which the stored run had no reply. */
  surplus?: Envelope | undefined;
  isCancelled: boolean;
}

export class Replay {
  readonly #script: NodeScript;
  readonly #program: NodeCommand;
  readonly #listener: ReplayListener;
  readonly #waits: ReplayWaits;
  readonly #pairing: Pairing;
  #process: LineProcess | undefined;
  #exit: ProcessExit | undefined;
  #isCancelled = false;
  /** Resolves when the node has sent a message, or the replay must end. */
  #change = deferred<void>();
  readonly #end = deferred<void>();
  /** The number of awaited messages that are due or paired. */
  #due = 0;
  /** The time of the latest input in the stored run. */
  #nowMs = 0;
  /** The node's requests, and the number of those before the latest input. */
  readonly #requests: Envelope[] = [];
  #earlier = 0;

  constructor(
    script: NodeScript,
    program: NodeCommand,
    listener: ReplayListener,
    waits: ReplayWaits,
  ) {
    this.#script = script;
    this.#program = program;
    this.#listener = listener;
    this.#waits = waits;
    this.#pairing = new Pairing(
      script.awaited,
      (stored, body) => mayReplace(script, stored, body),
    );
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#end.resolve();
  }

  /** Whether the user has interrupted, or the process has ended. */
  get isOver(): boolean {
    return this.#isCancelled || this.#exit !== undefined;
  }

  /** No process outlives it. */
  async run(): Promise<ReplayEnd> {
    try {
      const missing = await this.#play();
      const surplus = this.#surplus(0).find(({ dest }) => SERVICES.has(dest));
      return {
        missing,
        exit: this.#exit,
        surplus,
        isCancelled: this.#isCancelled,
      };
    } finally {
      await this.#stop();
    }
  }

  async #play(): Promise<TimedMessage | undefined> {
    for (const input of this.#script.inputs) {
      const { src, body } = input.message;
      const due = this.#takeDue(input.atMs, input.message.m);
      const missing = await this.#await(due);
      if (missing || this.isOver) return missing;
      if (isClient(src) && body.type === "init") await this.#start();
      else if (isClient(src) && due.length === 0) {
        await this.#within(Math.min(SETTLE_MS, input.atMs - this.#nowMs));
      }
      if (this.isOver) return undefined;
      this.#give(input);
    }
    const missing = await this.#await(this.#takeDue(Infinity));
    if (missing || this.isOver) return missing;
    await Promise.race([this.#waits.finished(), this.#end.promise]);
    return undefined;
  }

  /** Returns the further messages that the node had sent before a time, or before the message with a number. Several may have the same time. */
  #takeDue(beforeMs: number, beforeNumber = 0): TimedMessage[] {
    const { awaited } = this.#script;
    const first = this.#due;
    const isDue = ({ t, m }: TimedMessage) => t < beforeMs || m < beforeNumber;
    while (this.#due < awaited.length && isDue(awaited[this.#due]!)) {
      this.#due++;
    }
    return awaited.slice(first, this.#due);
  }

  /** Waits until the node has sent some messages again. Returns the first that it has not. */
  async #await(
    messages: readonly TimedMessage[],
  ): Promise<TimedMessage | undefined> {
    const startMs = performance.now();
    for (const stored of messages) {
      const lateMs = startMs + stored.t - this.#nowMs + LATE_MS;
      if (await this.#pairsBy(stored, lateMs)) continue;
      if (!this.isOver) {
        this.#listener.late(stored, this.#surplus(this.#earlier).at(-1));
      }
      if (!await this.#pairsBy(stored, lateMs + this.#waits.timeoutMs)) {
        return stored;
      }
    }
    return undefined;
  }

  /** Returns the requests, from a position on, that have taken the place of no stored one. */
  #surplus(start: number): Envelope[] {
    return this.#requests.slice(start).filter((one) =>
      !this.#pairing.isPaired(one)
    );
  }

  async #pairsBy(stored: TimedMessage, untilMs: number): Promise<boolean> {
    for (;;) {
      const match = this.#pairing.pair(stored);
      if (match === "similar" && isRequest(stored)) {
        this.#listener.replaced(stored);
      }
      if (match !== undefined) return true;
      const leftMs = untilMs - performance.now();
      if (this.isOver || leftMs <= 0) return false;
      this.#change = deferred();
      await this.#within(Math.min(leftMs, LATE_MS), this.#change.promise);
    }
  }

  /** Waits for some time, unless an event comes or the replay ends. */
  async #within(ms: number, ...events: Promise<void>[]): Promise<void> {
    const timeout = deferred<void>();
    const timer = setTimeout(timeout.resolve, ms);
    await Promise.race([timeout.promise, this.#end.promise, ...events]);
    clearTimeout(timer);
  }

  #give(input: Input): void {
    const { message: { m: id, src, dest, body: stored }, request } = input;
    const sent = request && this.#pairing.bodies.get(request);
    const body = sent ? { ...stored, in_reply_to: sent.msg_id } : stored;
    this.#nowMs = input.atMs;
    this.#earlier = this.#requests.length;
    this.#listener.gave(input);
    this.#process?.send(stringifyExact({ id, src, dest, body }));
  }

  /** Starts the process. A node that crashed in the stored run gets a new one. */
  async #start(): Promise<void> {
    await this.#stop(0);
    const { bin: file, args } = this.#program;
    const counts = () => this.#process === process;
    const process: LineProcess = await LineProcess.start({
      file,
      args,
      cwd: tmpdir(), // as in a test
      onLine: (line) => counts() && this.#read(line),
      onLog: (line) => counts() && this.#listener.logged(line),
      onExit: (exit) => {
        if (!counts()) return;
        this.#exit = exit;
        this.#end.resolve();
      },
    });
    this.#process = process;
    await Promise.race([this.#waits.started(process.pid), this.#end.promise]);
  }

  async #stop(graceMs?: number): Promise<void> {
    const process = this.#process;
    this.#process = undefined;
    await process?.stop(graceMs);
  }

  #read(line: string): void {
    const parsed = parseLine(line);
    if ("problem" in parsed) {
      return this.#listener.misprinted(line, parsed.problem);
    }
    this.#listener.sent(parsed.message, line);
    if (isRequest(parsed.message)) this.#requests.push(parsed.message);
    this.#pairing.offer(parsed.message);
    this.#change.resolve();
  }
}
