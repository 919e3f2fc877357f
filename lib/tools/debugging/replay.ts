/**
 * Feeds a process the input that a node received in a stored run. Each input is
 * sent once the node has repeated the output that preceded it, rather than at
 * its original time.
 */
import { SERVICES } from "../../core/node/services.ts";
import {
  type AddressedBody,
  asksForReply,
} from "../../testing/causes/messages/linker.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import type { NodeCommand } from "../languages/runtime.ts";
import { LineProcess } from "../process/line_process.ts";
import type { ProcessExit } from "../process/machine.ts";
import {
  createRunFolder,
  nodeWorkplaceIn,
  removeRunFolder,
} from "../process/run_folder.ts";
import { parseLine } from "../runner/parse_line.ts";
import { INIT_MS } from "../runner/set_up.ts";
import type { Input, NodeScript, TimedMessage } from "./node_script.ts";
import { identityOf, Pairing } from "./pairing.ts";
import { mayReplace } from "./recurrence.ts";

/** A message is late if it takes this much longer than in the stored run, in ms. */
const LATE_MS = 1000;
/** The range of the default wait for a late message, in ms. */
const MIN_TIMEOUT_MS = 3000;
const MAX_TIMEOUT_MS = 30_000;
/**
 * The longest pause before a client's request when there is no output to wait
 * for, in ms. It lets the node finish handling the previous input.
 */
const SETTLE_MS = 10;

/** Receives the events of a replay. */
export interface ReplayListener {
  /** The replay has given the node an input. */
  gave(input: Input): void;
  /** The node has sent a message, by printing `line`. */
  sent(message: AddressedBody, line: string): void;
  /** The node has printed a line that is not a valid message. */
  misprinted(line: string, problem: string): void;
  /** The node has written a line to stderr. */
  logged(line: string): void;
  /**
   * The node sent a request that differs from `stored`, and the replay accepted
   * it instead.
   */
  replaced(stored: TimedMessage): void;
  /**
   * The node should have sent `stored` by now, but hasn't.
   *
   * @param unpaired The latest request since the last input that matches no
   * stored message, if any.
   * @param timeoutMs The time until the replay gives up.
   */
  late(
    stored: TimedMessage,
    unpaired: AddressedBody | undefined,
    timeoutMs: number,
  ): void;
}

/** Controls where and for how long a replay waits. */
export interface ReplayWaits {
  /** The longest wait for a late message. The default is finite. */
  timeoutMs?: number | undefined;
  /**
   * Called when a process has started. It gets no input until the promise
   * resolves.
   */
  started(pid: number): Promise<void>;
  /**
   * Called after the last input. The node keeps running until the promise
   * resolves.
   */
  finished(): Promise<void>;
}

/** The state in which a replay ended. */
export interface ReplayEnd {
  /** The stored message that the replay was still waiting for when it ended. */
  missing?: TimedMessage | undefined;
  /** Set if the process exited by itself. */
  exit?: ProcessExit | undefined;
  /** The first request to a service for which the stored run had no reply. */
  surplus?: AddressedBody | undefined;
  /**
   * The stored request that equals `surplus` but came after `missing`. It is
   * set if the node has only sent that request too early.
   */
  early?: TimedMessage | undefined;
  isCancelled: boolean;
}

/** One replay of a node's script against a program. */
export class Replay {
  readonly #script: NodeScript;
  readonly #program: NodeCommand;
  readonly #listener: ReplayListener;
  readonly #waits: ReplayWaits;
  readonly #pairing: Pairing;
  #process: LineProcess | undefined;
  #folder: string | undefined;
  #exit: ProcessExit | undefined;
  #isCancelled = false;
  /** Resolves when the node sends its next message. */
  #nextMessage = Promise.withResolvers<void>();
  /** Resolves when the replay is cancelled, or the process exits. */
  readonly #end = Promise.withResolvers<void>();
  /** The index of the first message in `script.awaited` that isn't due yet. */
  #dueIndex = 0;
  /** The time of the latest input in the stored run. */
  #lastInputMs = 0;
  /** The requests that the node has sent. */
  readonly #requests: AddressedBody[] = [];
  /** The number of requests that the node had sent before the latest input. */
  #requestsBeforeInput = 0;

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
    this.#pairing = new Pairing(script.awaited);
  }

  /** Ends the replay early. `run` then stops the process, and returns. */
  cancel(): void {
    this.#isCancelled = true;
    this.#end.resolve();
  }

  /** Whether the user has interrupted, or the process has ended. */
  get isOver(): boolean {
    return this.#isCancelled || this.#exit !== undefined;
  }

  /** Runs the replay, and always stops the process before returning. */
  async run(): Promise<ReplayEnd> {
    try {
      const missing = await this.#play();
      const surplus = this.#requests.find((request) =>
        SERVICES.has(request.dest) && this.#isUnpaired(request)
      );
      const early = missing && surplus
        ? this.#findStoredAfter(missing, surplus)
        : undefined;
      return {
        missing,
        early,
        exit: this.#exit,
        surplus,
        isCancelled: this.#isCancelled,
      };
    } finally {
      await this.#stop();
      if (this.#folder) removeRunFolder(this.#folder);
    }
  }

  /** Returns the awaited message that equals `sent`, and came after `earlier`. */
  #findStoredAfter(
    earlier: TimedMessage,
    sent: AddressedBody,
  ): TimedMessage | undefined {
    return this.#script.awaited.find((stored) =>
      stored.m > earlier.m && identityOf(stored) === identityOf(sent)
    );
  }

  /** Gives the node all inputs. Returns the first stored message that it fails to send, if any. */
  async #play(): Promise<TimedMessage | undefined> {
    for (const input of this.#script.inputs) {
      const { src, body } = input.message;
      // Nothing is due before the first "init", because no process runs yet.
      const due = this.#process ? this.#takeDue(input) : [];
      const missing = await this.#awaitAll(due);
      if (missing || this.isOver) return missing;
      const isFromClient = isClient(src);
      if (isFromClient && body.type === "init") {
        await this.#start();
      } else if (isFromClient && due.length === 0) {
        const storedPauseMs = input.atMs - this.#lastInputMs;
        await this.#sleep(Math.min(SETTLE_MS, storedPauseMs));
      }
      if (this.isOver) return undefined;
      this.#give(input);
    }
    const missing = await this.#awaitAll(this.#takeDue());
    if (missing || this.isOver) return missing;
    await Promise.race([this.#waits.finished(), this.#end.promise]);
    return undefined;
  }

  /**
   * Takes the next awaited messages that the node had sent before an input.
   * Without an input, it takes all the rest.
   */
  #takeDue(input?: Input): TimedMessage[] {
    const due: TimedMessage[] = [];
    for (;;) {
      const next = this.#script.awaited[this.#dueIndex];
      if (next === undefined) return due;
      if (input && !precedes(next, input)) return due;
      due.push(next);
      this.#dueIndex++;
    }
  }

  /**
   * Waits for the node to repeat the stored messages. Returns the first one
   * that it fails to send, if any.
   */
  async #awaitAll(
    messages: readonly TimedMessage[],
  ): Promise<TimedMessage | undefined> {
    const startMs = performance.now();
    for (const stored of messages) {
      // Allow the time that the stored run took between the latest input and
      // this message.
      const lateAtMs = startMs + stored.t - this.#lastInputMs + LATE_MS;
      if (await this.#pairUntil(stored, lateAtMs)) continue;
      if (this.isOver) return stored;
      const timeoutMs = this.#waits.timeoutMs ?? this.#defaultTimeoutMs(stored);
      const recent = this.#requests.slice(this.#requestsBeforeInput);
      const unpaired = recent.findLast((request) => this.#isUnpaired(request));
      this.#listener.late(stored, unpaired, timeoutMs);
      if (!await this.#pairUntil(stored, lateAtMs + timeoutMs)) return stored;
    }
    return undefined;
  }

  /**
   * Returns the time to wait for a late message, unless the user has set one.
   * A replay skips the pauses between inputs, so a timer of the node can be
   * late by the sum of all pauses so far.
   */
  #defaultTimeoutMs({ body }: TimedMessage): number {
    if (body.type === "init_ok") return INIT_MS;
    const [firstInput] = this.#script.inputs;
    const pausesMs = firstInput ? this.#lastInputMs - firstInput.atMs : 0;
    return Math.min(MIN_TIMEOUT_MS + pausesMs, MAX_TIMEOUT_MS);
  }

  /** Whether a request of the node matches no stored message. */
  #isUnpaired(request: AddressedBody): boolean {
    return !this.#pairing.isPaired(request);
  }

  /** Waits until the node repeats a stored message, and returns whether it did so by `untilMs`. */
  async #pairUntil(stored: TimedMessage, untilMs: number): Promise<boolean> {
    for (;;) {
      const match = this.#pairing.pair(
        stored,
        (body) => mayReplace(this.#script, stored, body),
      );
      if (match === "similar" && asksForReply(stored)) {
        this.#listener.replaced(stored);
      }
      if (match !== undefined) return true;
      const leftMs = untilMs - performance.now();
      if (this.isOver || leftMs <= 0) return false;
      this.#nextMessage = Promise.withResolvers();
      await this.#sleep(Math.min(leftMs, LATE_MS), this.#nextMessage.promise);
    }
  }

  /** Waits for some time, unless an event comes or the replay ends. */
  async #sleep(ms: number, ...events: Promise<void>[]): Promise<void> {
    const timeout = Promise.withResolvers<void>();
    const timer = setTimeout(timeout.resolve, ms);
    await Promise.race([timeout.promise, this.#end.promise, ...events]);
    clearTimeout(timer);
  }

  #give(input: Input): void {
    const { m: id, src, dest } = input.message;
    const body = this.#adaptBody(input);
    this.#lastInputMs = input.atMs;
    this.#requestsBeforeInput = this.#requests.length;
    this.#listener.gave(input);
    this.#process?.send(stringifyExact({ id, src, dest, body }));
  }

  /** Returns an input's body. A reply gets the id of the node's new request, which may differ from the stored id. */
  #adaptBody({ message: { body }, request }: Input): object {
    const newRequest = request && this.#pairing.bodies.get(request);
    return newRequest ? { ...body, in_reply_to: newRequest.msg_id } : body;
  }

  /**
   * Starts the process, replacing the previous one if the node was restarted in
   * the stored run.
   */
  async #start(): Promise<void> {
    await this.#stop(0); // a crash leaves no time to clean up
    const { bin: file, args, env } = this.#program;
    this.#folder ??= createRunFolder();
    const workplace = nodeWorkplaceIn(this.#folder);
    // A process that is being stopped still prints lines and reports its exit.
    // Ignore these events.
    const isCurrent = () => this.#process === process;
    const process: LineProcess = await LineProcess.start({
      file,
      args,
      env: { ...workplace.env, ...env },
      cwd: workplace.cwd,
      onLine: (line) => {
        if (isCurrent()) this.#read(line);
      },
      onLog: (line) => {
        if (isCurrent()) this.#listener.logged(line);
      },
      onExit: (exit) => {
        if (!isCurrent()) return;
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
    if (asksForReply(parsed.message)) this.#requests.push(parsed.message);
    this.#pairing.offer(parsed.message);
    this.#nextMessage.resolve();
  }
}

/** Whether a node sent a message before it got an input. The messages' numbers order them if their times are equal. */
function precedes(output: TimedMessage, input: Input): boolean {
  return output.t < input.atMs || output.m < input.message.m;
}
