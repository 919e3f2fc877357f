/** Connects a replay to the user's terminal. */
import process from "node:process";
import { createInterface, type Interface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { NodeScript } from "../../tools/debugging/node_script.ts";
import { needsWatch, WATCH_MS } from "../../tools/debugging/recurrence.ts";
import { Replay } from "../../tools/debugging/replay.ts";
import { ReplayView } from "../../tools/debugging/replay_view.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import { paintFor } from "../../tools/report/terminal/verdict_colour.ts";
import { onInterrupt } from "../../tools/system/interrupt.ts";
import { quoted } from "../../tools/util/shell.ts";
import { EXIT_INTERRUPTED } from "../commands.ts";
import type { ReplayArguments } from "./flags.ts";

/** The wait after the last input, in case that input makes the node crash, in ms. */
const CRASH_MS = 100;
/** The wait after the last input if a client's request is still unanswered, in ms. */
const REPLY_MS = 1000;

/** Returns the longest wait for a message, or `undefined` for the replay's default. */
function chooseTimeoutMs(
  givenSeconds: number | undefined,
  hasDebugger: boolean,
): number | undefined {
  if (givenSeconds !== undefined) return givenSeconds * 1000;
  // A debugger may stop the node for any time.
  return hasDebugger ? Infinity : undefined;
}

/** The parts of a session that take real time. Tests replace them. */
export interface Surroundings {
  createReplay(
    ...args: ConstructorParameters<typeof Replay>
  ): Pick<Replay, "cancel" | "isOver" | "run">;
  sleep(ms: number): Promise<void>;
}

const REAL: Surroundings = {
  createReplay: (...args) => new Replay(...args),
  sleep,
};

/** Runs one replay, prompts the user if `--wait` is given, and handles Ctrl-C. */
export class Session {
  readonly #node: string;
  readonly #script: NodeScript;
  readonly #program: NodeCommand;
  readonly #view: ReplayView;
  readonly #replay: ReturnType<Surroundings["createReplay"]>;
  readonly #sleep: Surroundings["sleep"];
  /** With `--wait`: the user's keyboard, and the lines from it. */
  readonly #keyboard: Interface | undefined;
  readonly #typedLines: AsyncIterator<string> | undefined;
  /** Whether the node kept running while Gyre watched it for a late failure. */
  #wasWatched = false;

  constructor(
    node: string,
    script: NodeScript,
    program: NodeCommand,
    { all, wait, timeout }: ReplayArguments["values"],
    surroundings: Surroundings = REAL,
  ) {
    this.#sleep = surroundings.sleep;
    this.#node = node;
    this.#script = script;
    this.#program = program;
    const print = (line: string) => void process.stdout.write(`${line}\n`);
    const paint = paintFor(process.stdout, process.env);
    this.#view = new ReplayView(script, print, { showsAll: all, paint });
    this.#keyboard = wait ? createInterface(process.stdin) : undefined;
    this.#typedLines = this.#keyboard?.[Symbol.asyncIterator]();
    this.#replay = surroundings.createReplay(script, program, this.#view, {
      timeoutMs: chooseTimeoutMs(timeout, wait),
      started: (pid) => this.#announceStart(pid),
      finished: () => this.#waitAfterLastInput(),
    });
  }

  /** Returns the command's exit code. */
  async run(): Promise<number> {
    const cancel = () => this.#replay.cancel();
    const stopListening = onInterrupt(cancel);
    // Also stop if a reader such as `head` closes the pipe. This listener stays,
    // because a write may still fail after the replay has ended.
    process.stdout.on("error", cancel);
    try {
      const end = await this.#replay.run();
      const isSame = this.#view.conclude(end, { wasWatched: this.#wasWatched });
      if (end.isCancelled) return EXIT_INTERRUPTED;
      return isSame ? 0 : 1;
    } finally {
      stopListening();
      this.#keyboard?.close();
    }
  }

  async #announceStart(pid: number): Promise<void> {
    const { bin, args } = this.#program;
    const command = [bin, ...args].map(quoted).join(" ");
    this.#view.note(`Started ${this.#node}: ${command}`);
    if (!this.#keyboard) return;
    await this.#prompt(
      `Its process id is ${pid}. Attach a debugger, then press Enter.`,
    );
  }

  /** Gives the node time to react to its last input. */
  async #waitAfterLastInput(): Promise<void> {
    const status = `${this.#node} has got all its input.`;
    if (this.#keyboard) {
      return await this.#prompt(`${status} Press Enter to end it.`);
    }
    if (!needsWatch(this.#script)) {
      return await this.#sleep(
        this.#view.hasUnansweredRequest ? REPLY_MS : CRASH_MS,
      );
    }
    // In the stored run, the node failed some time after its last input.
    await this.#sleep(CRASH_MS);
    if (this.#replay.isOver || this.#view.hasMisprinted) return;
    this.#view.note(`${status} Watching it for ${WATCH_MS / 1000} s …`);
    await this.#sleep(WATCH_MS);
    this.#wasWatched = !this.#replay.isOver;
  }

  async #prompt(text: string): Promise<void> {
    this.#view.note(text);
    await this.#typedLines?.next();
  }
}
