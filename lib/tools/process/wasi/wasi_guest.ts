/** A WebAssembly program, as its test sees it. */
import process from "node:process";
import {
  type Coverage,
  HOLD_IMPORT,
  type ProgramFile,
  type Runtime,
} from "../../languages/runtime.ts";
import { END_OF_STACKS } from "../../languages/shared/stacks.ts";
import { type Guest, type GuestHost, Unsupported } from "../guest.ts";
import type { ProcessExit, Usage } from "../machine.ts";
import { type Launch, TRAPPED, Turn, Value } from "./channel.ts";
import type { Thread } from "./thread.ts";

/** The next step for a program that can't run here, in real time either. */
const WITHOUT_WASI =
  "Change that, or test a build for your system instead of WebAssembly";
/** A trap is reported like the `abort` of a native program. */
const ABORTED: ProcessExit = { code: null, signal: "SIGABRT" };

/** Moves a program's time, input and output to and from its thread. */
export class WasiGuest implements Guest {
  readonly #thread: Thread;
  readonly #host: GuestHost;
  readonly #file: ProgramFile;
  readonly #runtime: Runtime | undefined;
  /** The program, until its first run. */
  #launch: Launch | undefined;
  /** The input that is not in the pipe yet. */
  readonly #input: Uint8Array[] = [];
  #inputEnds = false;
  #wasHeld = false;
  #printsStacks = false;
  /** The times at the last call of `cpuMs`, and its result, in ms. */
  #measured: { cpu: number; real: number; sum: number } | undefined;

  constructor(
    thread: Thread,
    launch: Launch,
    host: GuestHost,
    file: ProgramFile,
    runtime?: Runtime,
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
    const { clock } = this.#host;
    const { values, wallOffsetNs, stdin } = this.#thread.channel;
    values[Value.calls] = calls;
    values[Value.nowNs] = clock.ns;
    wallOffsetNs[0] = clock.wallOffsetNs;
    const needsRefill = () => stdin.length === 0 && this.#input.length > 0;
    let turn: Turn;
    do turn = this.#resume(); while (
      turn === Turn.full || (turn === Turn.waiting && needsRefill())
    );
    clock.ns = values[Value.nowNs]!;
    this.#wasHeld = values[Value.wasHeld] === 1;
    if (turn === Turn.idle) this.#reportEnd();
    if (turn === Turn.atLock) return this.#decideAtLock();
    return turn === Turn.busy ? undefined : values[Value.untilNs];
  }

  /** Applies the experiment to a goroutine at a lock. Returns the time at which the program goes on. */
  #decideAtLock(): number {
    const { values } = this.#thread.channel;
    const { experiment, clock } = this.#host;
    const place = { file: "", site: 0, stack: [values[Value.place]!] };
    experiment!.hasSites(1);
    const { action, ns = 0 } = experiment!.atLock(place, this.#runtime?.name) ??
      {};
    const results = { hold: ns, stall: 0, print: HOLD_IMPORT.printStack };
    values[Value.holdNs] = action ? results[action] : 0;
    if (action === "stall") clock.ns += ns;
    return clock.ns;
  }

  usage(): Usage {
    const { values } = this.#thread.channel;
    const bytes = values[Value.memoryBytes]!;
    return { bytes, threads: 1, files: values[Value.openFiles]! };
  }

  /** Its thread can't be measured alone, so the process's time is capped at real time. */
  cpuMs(): number {
    const { user, system } = process.cpuUsage();
    const [cpu, real] = [(user + system) / 1000, performance.now()];
    const last = this.#measured ?? { cpu, real, sum: 0 };
    const sum = last.sum + Math.min(cpu - last.cpu, real - last.real);
    this.#measured = { cpu, real, sum };
    return sum;
  }

  askProbe(): void {
    this.#thread.channel.values[Value.reports]!++;
  }

  askForStacks(): boolean {
    if (!this.#runtime?.stacks?.followsFailedCall || !this.#thread.isRunning) {
      return false;
    }
    this.#thread.channel.values[Value.failsCall] = 1;
    return this.#printsStacks = true;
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

  #resume(): Turn {
    const { stdout, stderr, dialled } = this.#thread.channel;
    this.#fillStdin();
    try {
      return this.#thread.resume(this.#runtime?.stacks !== undefined);
    } finally {
      // Text decoders don't accept shared memory.
      if (stderr.length > 0) this.#host.log(stderr.read().slice());
      if (stdout.length > 0) this.#host.output(stdout.read().slice());
      if (dialled.length > 0) {
        const name = new TextDecoder().decode(dialled.read().slice());
        this.#host.refused({ kind: "address", name, isProbe: false });
      }
    }
  }

  #fillStdin(): void {
    const { stdin, values } = this.#thread.channel;
    while (this.#input.length > 0) {
      this.#input[0] = stdin.write(this.#input[0]!);
      if (this.#input[0].length > 0) return;
      this.#input.shift();
    }
    values[Value.inputEnds] = Number(this.#inputEnds);
  }

  #reportEnd(): void {
    const { unsupported, values } = this.#thread.channel;
    const action = new TextDecoder().decode(unsupported.read().slice());
    const known = values[Value.keptYielding] && this.#runtime?.advice?.yielding;
    if (known && this.#file.has(known.symbol)) {
      throw new Unsupported(`${action}. ${known.reason}`, WITHOUT_WASI);
    }
    if (action !== "") throw new Unsupported(action, WITHOUT_WASI);
    if (this.#printsStacks && !values[Value.failsCall]) {
      this.#host.log(new TextEncoder().encode(`${END_OF_STACKS}\n`));
    }
    const code = values[Value.exitCode]!;
    this.#host.exited(code === TRAPPED ? ABORTED : { code, signal: null });
  }
}
