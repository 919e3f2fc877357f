/**
 * Worker threads for WebAssembly programs. A thread lets a program block, and
 * lets Gyre end an endless loop.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { moduleUrl } from "../../util/installation.ts";
import { EndlessLoop, MAX_COMPUTE_MS, Unsupported } from "../guest.ts";
import { MachineError } from "../machine.ts";
import { Channel, type Launch, Turn, Value } from "./channel.ts";

/** The time limit for a thread to load its modules, in ms. */
const MAX_START_MS = 60_000;
/** The interval of checks whether a program still makes system calls, in ms. */
const CHECK_MS = 100;

/** A thread that runs one program after another. */
export class Thread {
  /**
   * The idle threads. They are reused, because a start takes longer than a
   * short test.
   */
  static readonly #free: Thread[] = [];
  readonly channel: Channel = new Channel();
  readonly #worker: Worker;
  /**
   * Whether a program has run since the last release. Its files stay for the
   * next one.
   */
  #hasFiles = false;
  #isEnded = false;

  private constructor() {
    this.#worker = new Worker(new URL(moduleUrl("tools/process/wasi/worker")), {
      workerData: this.channel.buffer,
    });
  }

  /**
   * Makes sure that threads can start. Later, a test blocks, and can't receive
   * their errors.
   *
   * @throws {MachineError} No thread can start, for example because a download
   * failed.
   */
  static async prepare(): Promise<void> {
    if (Thread.#free.length > 0) return;
    const thread = new Thread();
    await once(thread.#worker, "message").catch((error: Error) => {
      const [reason] = error.message.split("\n");
      throw new MachineError(`can't load WebAssembly support: ${reason}`);
    });
    thread.release();
  }

  /** Returns a thread without a program. */
  static take(): Thread {
    return Thread.#free.pop() ?? new Thread();
  }

  /** Makes the thread available to other tests. Its program must have ended. */
  release(): void {
    this.#worker.unref();
    this.#hasFiles = false;
    if (!this.#isEnded) Thread.#free.push(this);
  }

  /**
   * Hands over a program, which starts in the next turn.
   *
   * @throws {Unsupported} The thread didn't start.
   */
  launch(launch: Launch): void {
    const { channel } = this;
    if (!channel.waitWhile(Turn.starting, MAX_START_MS)) {
      this.#end();
      const action = `got no thread within ${MAX_START_MS / 1000} s`;
      throw new Unsupported(action, "");
    }
    channel.clear();
    channel.set(Value.keepsFiles, Number(this.#hasFiles));
    this.#hasFiles = true;
    this.#worker.postMessage(launch);
  }

  /**
   * Lets the program run, and returns the reason why it stopped.
   *
   * @param adviceOnLoop The user's next step if it never stops.
   * @throws {EndlessLoop} The program computed for too long.
   */
  resume(adviceOnLoop: string): Turn {
    const { channel } = this;
    let calls = channel.get(Value.calls);
    let silentMs = 0;
    channel.pass(Turn.program);
    while (!channel.waitWhile(Turn.program, CHECK_MS)) {
      const before = calls;
      calls = channel.get(Value.calls);
      silentMs = calls === before ? silentMs + CHECK_MS : 0;
      if (silentMs >= MAX_COMPUTE_MS) {
        this.#end();
        throw new EndlessLoop(
          `computes for ${MAX_COMPUTE_MS / 1000} s without a system call`,
          adviceOnLoop,
        );
      }
    }
    return channel.turn;
  }

  /** Whether a program has started, and can go on. */
  get isRunning(): boolean {
    const { turn } = this.channel;
    return !this.#isEnded && turn !== Turn.starting && turn !== Turn.idle;
  }

  /** Ends the program, if one runs. */
  kill(): void {
    const { channel } = this;
    if (!this.isRunning) return;
    channel.set(Value.killed, 1);
    channel.pass(Turn.program);
    if (!channel.waitWhile(Turn.program, MAX_COMPUTE_MS)) this.#end();
  }

  #end(): void {
    this.#isEnded = true;
    this.#worker.terminate();
  }
}
