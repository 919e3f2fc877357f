/** Calls the simulation, which runs in a web worker, from the page. */
import type { Failure } from "../failure.ts";
import type { Session, WorkerCall, WorkerReply } from "../protocol.ts";

/**
 * The time after which a silent worker is terminated, in ms. The worker itself
 * stops endless loops in a node's code before that.
 */
const MAX_SILENCE_MS = 5000;
/** The worker counts as busy once a call has taken this many ms. */
const BUSY_AFTER_MS = 500;
/** The time limit for starting the worker, in ms. */
const MAX_START_MS = 20_000;
/** The interval at which the page checks that the worker is not silent, in ms. */
const WATCH_INTERVAL_MS = 100;
/** If two checks are more than this many ms apart, the page itself was busy. */
const LATE_CHECK_MS = 300;

/** The error of a failed call. */
export class SessionError extends Error {
  override name = "SessionError";
  /** The position in the node's code. */
  readonly line: number | undefined;
  readonly column: number | undefined;
  readonly printed: Failure["printed"];

  constructor({ message, line, column, printed }: Failure) {
    super(message);
    this.line = line;
    this.column = column;
    this.printed = printed;
  }
}

/** The error for the pending calls of a run that another run has replaced. */
export class ReplacedError extends Error {
  override name = "ReplacedError";
}

/** The error if the worker was terminated before it had loaded. No node has run in it. */
export class StartTimeoutError extends Error {
  override name = "StartTimeoutError";
}

/** The error if the worker was terminated because it fell silent after its start. */
export class StuckError extends Error {
  override name = "StuckError";
}

interface PendingCall {
  resolve: (result: unknown) => void;
  reject: (error: Error) => void;
}

/**
 * Calls the functions of a worker's session. A worker that is silent for a few
 * seconds is terminated, because a node's code may never end. The next call starts
 * a new worker.
 */
export class Remote {
  readonly #url: string;
  #worker: Worker | undefined;
  readonly #calls = new Map<number, PendingCall>();
  #nextId = 0;
  /** The time from which the worker's silence counts. */
  #silentSince = 0;
  /** The time at which the worker began with the current call. */
  #busySince = 0;
  /** Whether the current worker has sent a message yet. */
  #hasStarted = false;
  #watch: ReturnType<typeof setInterval> | undefined;

  constructor(url: string) {
    this.#url = url;
  }

  /** Calls a function of the session. */
  call<K extends keyof Session>(
    name: K,
    ...args: Parameters<Session[K]>
  ): ReturnType<Session[K]> {
    this.#worker ??= this.#start();
    const id = this.#nextId++;
    const request: WorkerCall = { id, name, args };
    if (this.#calls.size === 0) {
      this.#resetSilence();
      this.#busySince = performance.now();
    }
    const promise = new Promise((resolve, reject) =>
      this.#calls.set(id, { resolve, reject })
    );
    this.#worker.postMessage(request);
    this.#startWatching();
    // Types don't cross `postMessage`. The worker replies with the result of the
    // function that `name` selects.
    return promise as ReturnType<Session[K]>;
  }

  /** Whether the worker has been busy with a call for some time. */
  get isBusy(): boolean {
    return this.#calls.size > 0 &&
      performance.now() - this.#busySince > BUSY_AFTER_MS;
  }

  /** Terminates the worker, and rejects all pending calls. */
  end(reason: Error): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#hasStarted = false;
    this.#stopWatching();
    const calls = [...this.#calls.values()];
    this.#calls.clear();
    for (const { reject } of calls) reject(reason);
  }

  #start(): Worker {
    const worker = new Worker(this.#url);
    worker.onmessage = ({ data }: MessageEvent<WorkerReply>) =>
      this.#receive(data);
    worker.onerror = (event) => {
      event.preventDefault();
      this.end(
        new SessionError({
          message: event.message || "The worker failed to start",
        }),
      );
    };
    return worker;
  }

  #receive(message: WorkerReply): void {
    this.#hasStarted = true;
    this.#resetSilence();
    if ("alive" in message) return; // only a sign of life during long work
    const call = this.#calls.get(message.id);
    this.#calls.delete(message.id);
    this.#busySince = performance.now();
    if (this.#calls.size === 0) this.#stopWatching();
    if ("error" in message) call?.reject(new SessionError(message.error));
    else call?.resolve(message.result);
  }

  #stopWatching(): void {
    clearInterval(this.#watch);
    this.#watch = undefined;
  }

  #resetSilence(): void {
    this.#silentSince = performance.now();
  }

  /**
   * Checks regularly that the worker is not silent. A late check restarts the
   * count, because the page was too busy to receive the worker's messages.
   */
  #startWatching(): void {
    if (this.#watch !== undefined) return;
    let checkedAt = performance.now();
    this.#watch = setInterval(() => {
      const now = performance.now();
      if (now - checkedAt > LATE_CHECK_MS) this.#resetSilence();
      checkedAt = now;
      this.#endIfSilent(now - this.#silentSince);
    }, WATCH_INTERVAL_MS);
  }

  #endIfSilent(silentMs: number): void {
    if (!this.#hasStarted && silentMs >= MAX_START_MS) {
      const seconds = MAX_START_MS / 1000;
      this.end(
        new StartTimeoutError(`The simulator didn't start within ${seconds} s`),
      );
    } else if (this.#hasStarted && silentMs >= MAX_SILENCE_MS) {
      this.end(
        new StuckError("The node's code has not paused for some seconds"),
      );
    }
  }
}
