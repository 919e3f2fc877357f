/**
 * A WebAssembly program as a guest: a program that runs only when its test
 * tells it to. The program itself runs on a worker thread. The two threads share
 * a channel with pipes and values, and a `Turn` says why the program has paused.
 */
import process from "node:process";
import {
  type Coverage,
  HOLD_IMPORT,
  type ProgramFile,
  type Runtime,
} from "../../languages/runtime.ts";
import { END_OF_STACKS } from "../../languages/shared/stacks.ts";
import { type Guest, type GuestHost, Unsupported } from "../guest.ts";
import type { NodeExperiment } from "../lock_experiment.ts";
import type { ProcessExit, Usage } from "../machine.ts";
import { type Launch, TRAPPED, Turn, Value } from "./channel.ts";
import type { Pipe } from "./pipe.ts";
import type { Thread } from "./thread.ts";

/** The next step for a program that can't run here, in real time either. */
const WITHOUT_WASI =
  "Change that, or test a build for your system instead of WebAssembly";
const LOOK_FOR_LOOP = "Look for a loop that never ends";
/**
 * The next step for an endless loop, if a native build of the program can print
 * its stacks.
 */
const LOOK_AT_NATIVE_STACK =
  `${LOOK_FOR_LOOP}. For its stack, test a build for your system instead of WebAssembly`;
/** A trap is reported like the `abort` of a native program. */
const ABORTED: ProcessExit = { code: null, signal: "SIGABRT" };

/** The part of a {@linkcode Thread} that a guest uses. */
export type GuestThread = Pick<
  Thread,
  "channel" | "launch" | "resume" | "isRunning" | "kill"
>;

/** Moves a program's time, input and output to and from its thread. */
export class WasiGuest implements Guest {
  readonly #thread: GuestThread;
  readonly #host: GuestHost;
  readonly #file: ProgramFile;
  readonly #runtime: Runtime | undefined;
  /** The program, until its first run. */
  #launch: Launch | undefined;
  /** The input that is not in the pipe yet. */
  readonly #input: Uint8Array[] = [];
  #inputEnds = false;
  /** Whether a goroutine has been held up at a lock. */
  #wasHeld = false;
  #wasAskedForStacks = false;
  /** The clocks at the last call of `cpuMs`. */
  #lastReading: { processCpuMs: number; realMs: number } | undefined;
  #estimatedCpuMs = 0;

  constructor(
    thread: GuestThread,
    launch: Launch,
    host: GuestHost,
    file: ProgramFile,
    runtime: Runtime | undefined,
  ) {
    this.#file = file;
    this.#runtime = runtime;
    this.#thread = thread;
    this.#launch = launch;
    this.#host = host;
  }

  write(bytes: Uint8Array): void {
    this.#input.push(bytes);
  }

  endInput(): void {
    this.#inputEnds = true;
  }

  run(calls: number): number | undefined {
    if (this.#launch !== undefined) this.#thread.launch(this.#launch);
    this.#launch = undefined;
    const { clock, experiment } = this.#host;
    const { channel } = this.#thread;
    channel.set(Value.calls, calls);
    channel.set(Value.nowNs, clock.ns);
    channel.set(Value.sliceUs, clock.sliceUs);
    channel.wallOffsetNs = clock.wallOffsetNs;
    let turn = this.#resume();
    while (this.#waitsForPipe(turn)) turn = this.#resume();
    clock.ns = channel.get(Value.nowNs);
    this.#wasHeld = channel.is(Value.wasHeld);
    const hasEnded = turn === Turn.idle;
    if (hasEnded) this.#reportEnd();
    if (turn === Turn.atLock && experiment) {
      this.#decideAtLock(experiment);
      return clock.ns;
    }
    return turn === Turn.busy ? undefined : channel.get(Value.untilNs);
  }

  /**
   * Whether the program has stopped only because a pipe is too small for its
   * input or output.
   */
  #waitsForPipe(turn: Turn): boolean {
    if (turn === Turn.full) return true;
    const { stdin } = this.#thread.channel;
    return turn === Turn.waiting && stdin.length === 0 &&
      this.#input.length > 0;
  }

  /** Applies the experiment to a goroutine at a lock. */
  #decideAtLock(experiment: NodeExperiment): void {
    const { channel } = this.#thread;
    // All locks count as one site, and only a hash of the stack tells them apart.
    const place = { file: "", site: 0, stack: [channel.get(Value.place)] };
    experiment.recordSiteCount(1);
    const decision = experiment.atLock(place, this.#runtime?.name);
    channel.set(Value.holdNs, 0);
    if (decision === undefined) return;
    const { action, ns } = decision;
    switch (action) {
      case "hold":
        channel.set(Value.holdNs, ns);
        break;
      case "stall":
        this.#host.clock.ns += ns;
        break;
      case "print": // the program takes this special duration as the request
        channel.set(Value.holdNs, HOLD_IMPORT.printStack);
        break;
    }
  }

  usage(): Usage {
    const { channel } = this.#thread;
    const bytes = channel.get(Value.memoryBytes);
    return { bytes, threads: 1, files: channel.get(Value.openFiles) };
  }

  /**
   * Estimates the program's CPU time. A single thread can't be measured, so
   * this uses the whole process's CPU time, capped at the real time.
   */
  cpuMs(): number {
    const { user, system } = process.cpuUsage();
    const now = {
      processCpuMs: (user + system) / 1000,
      realMs: performance.now(),
    };
    const last = this.#lastReading ?? now;
    this.#lastReading = now;
    this.#estimatedCpuMs += Math.min(
      now.processCpuMs - last.processCpuMs,
      now.realMs - last.realMs,
    );
    return this.#estimatedCpuMs;
  }

  askProbe(): void {
    this.#thread.channel.add(Value.reports, 1);
  }

  /**
   * WebAssembly has no signals. Instead, the program's next poll or reading of
   * the clock fails, which makes some runtimes print their stacks.
   */
  askForStacks(): boolean {
    const canPrint = this.#runtime?.stacks?.followsFailedCall;
    if (!canPrint || !this.#thread.isRunning) return false;
    this.#thread.channel.set(Value.failsCall, 1);
    this.#wasAskedForStacks = true;
    return true;
  }

  coverage(): Coverage {
    return {
      runtime: this.#runtime?.name,
      machine: "wasm",
      detectsRaces: false,
      hasThreads: false,
      locks: this.#wasHeld ? "stopped" : "not-reached",
    };
  }

  kill(): void {
    this.#thread.kill();
  }

  /** Runs the program until it pauses, and returns the reason. */
  #resume(): Turn {
    const loopAdvice = this.#runtime?.stacks
      ? LOOK_AT_NATIVE_STACK
      : LOOK_FOR_LOOP;
    this.#fillStdin();
    try {
      return this.#thread.resume(loopAdvice);
    } finally {
      this.#drainPipes();
    }
  }

  /** Passes on the program's output, and the address that it has tried to dial. */
  #drainPipes(): void {
    const { stdout, stderr, dialled } = this.#thread.channel;
    if (stderr.length > 0) this.#host.log(readCopy(stderr));
    if (stdout.length > 0) this.#host.output(readCopy(stdout));
    if (dialled.length > 0) {
      const name = readText(dialled);
      this.#host.refused({ kind: "address", name, isProbe: false });
    }
  }

  /** Moves as much input into the pipe as fits. The input ends only after all of it. */
  #fillStdin(): void {
    const { channel } = this.#thread;
    for (let bytes = this.#input[0]; bytes; bytes = this.#input[0]) {
      const rest = channel.stdin.write(bytes);
      if (rest.length > 0) {
        this.#input[0] = rest;
        return;
      }
      this.#input.shift();
    }
    channel.set(Value.inputEnds, Number(this.#inputEnds));
  }

  /** Throws if the program was ended for something that can't be simulated. */
  #throwIfUnsupported(): void {
    const { channel } = this.#thread;
    const action = readText(channel.unsupported);
    // If the program has yielded without end, a symbol in its file may show why.
    const cause = this.#runtime?.advice?.yielding;
    const keptYielding = channel.is(Value.keptYielding);
    if (keptYielding && cause && this.#file.has(cause.symbol)) {
      throw new Unsupported(`${action}. ${cause.reason}`, WITHOUT_WASI);
    }
    if (action !== "") throw new Unsupported(action, WITHOUT_WASI);
  }

  #reportEnd(): void {
    this.#throwIfUnsupported();
    const { channel } = this.#thread;
    // The program clears the flag when its call fails, and then prints stacks.
    if (this.#wasAskedForStacks && !channel.is(Value.failsCall)) {
      this.#host.log(new TextEncoder().encode(`${END_OF_STACKS}\n`));
    }
    const code = channel.get(Value.exitCode);
    this.#host.exited(code === TRAPPED ? ABORTED : { code, signal: null });
  }
}

/** Empties a pipe into a copy, because text decoders don't accept shared memory. */
function readCopy(pipe: Pipe): Uint8Array {
  return pipe.read().slice();
}

function readText(pipe: Pipe): string {
  return new TextDecoder().decode(readCopy(pipe));
}
