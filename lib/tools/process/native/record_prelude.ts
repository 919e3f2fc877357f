/**
 * Plays a prelude with a stop at every system call, to take a checkpoint as late as
 * possible. The seccomp filter alone would miss calls that change the outside world.
 */
import { Checkpoint } from "./checkpoint.ts";
import { loadedEntry } from "./executable.ts";
import { SIGNAL } from "./linux.ts";
import type { Prelude } from "./prelude.ts";
import { readPath } from "./repeatable_calls.ts";
import type { Stepper } from "./stepper.ts";
import type { Thread } from "./tasks.ts";
import type { TraceSettings } from "./trace_settings.ts";
import { CALL_LENGTH, REGISTERS, SYSCALL, TRAP } from "./x86_64.ts";

/**
 * A recording ends after this many stops. The watchdog would miss an endless loop that
 * keeps stopping, as one does that allocates memory.
 */
const MAX_STOPS = 30_000;
/** The repeatable calls that return a new descriptor. */
const OPENING_CALLS: readonly number[] = [
  SYSCALL.open,
  SYSCALL.openat,
  SYSCALL.epoll_create1,
];

/** The code that a trap has replaced. */
interface Trap {
  address: number;
  code: Uint8Array;
}

/** Plays the part of a prelude that a checkpoint can replace, and returns that checkpoint. */
export function recordPrelude(
  prelude: Prelude,
  stepper: Stepper,
  isOfRun: TraceSettings["isOfRun"],
): Checkpoint | undefined {
  stepper.stopsAtAllCalls = true;
  try {
    return new Recording(prelude, isOfRun).play();
  } finally {
    stepper.stopsAtAllCalls = false;
  }
}

class Recording {
  readonly #prelude: Prelude;
  readonly #thread: Thread;
  readonly #isOfRun: TraceSettings["isOfRun"];
  /** The descriptors that the process has opened. Its copies would share their state. */
  readonly #descriptors = new Set<number>();
  /** The files that the process has looked at. */
  readonly #paths = new Set<string>();
  #checkpoint: Checkpoint | undefined;
  /** Stops the program before the function at which its runtime ends the prelude. */
  #trap: Trap | undefined;

  constructor(prelude: Prelude, isOfRun: TraceSettings["isOfRun"]) {
    this.#isOfRun = isOfRun;
    this.#prelude = prelude;
    this.#thread = prelude.thread;
  }

  play(): Checkpoint | undefined {
    const thread = this.#thread;
    try {
      for (let stops = 0; stops < MAX_STOPS && this.#prelude.goesOn; stops++) {
        if (!this.#step()) break;
      }
    } catch (error) {
      this.#checkpoint?.discard();
      throw error;
    }
    if (this.#trap && !thread.isGone) {
      thread.patch(this.#trap.address, this.#trap.code);
    }
    return this.#checkpoint;
  }

  /** Runs the thread to its next stop. Returns whether the recording goes on. */
  #step(): boolean {
    const thread = this.#thread;
    this.#trap ??= this.#setTrap();
    this.#prelude.step();
    if (thread.isGone) return false;
    thread.loadRegisters();
    if (this.#isAtTrap()) {
      // The trap is Gyre's own, and must not end the program.
      thread.signal = 0;
      thread.isExiting = false;
      thread.set(REGISTERS.instruction, this.#trap!.address);
      this.#takeCheckpoint();
      return false;
    }
    const phase = thread.callPhase();
    if (phase === "end") this.#trackDescriptors();
    return phase !== "start" || this.#beforeCall();
  }

  #setTrap(): Trap | undefined {
    const { prelude, entry } = this.#prelude.executable;
    if (prelude?.endAddress === undefined) return undefined;
    const thread = this.#thread;
    const address = prelude.endAddress + loadedEntry(thread.tid) - entry;
    const code = thread.read(address, TRAP.length);
    thread.patch(address, TRAP);
    return { address, code };
  }

  #isAtTrap(): boolean {
    const address = this.#thread.get(REGISTERS.instruction) - TRAP.length;
    return this.#thread.signal === SIGNAL.SIGTRAP &&
      address === this.#trap?.address;
  }

  #trackDescriptors(): void {
    const call = this.#thread.get(REGISTERS.call);
    const result = this.#thread.get(REGISTERS.result);
    if (result < 0) return;
    if (OPENING_CALLS.includes(call)) this.#descriptors.add(result);
    if (call === SYSCALL.close) this.#descriptors.delete(this.#thread.int(0));
  }

  /** Takes a checkpoint if this may be the last chance. Returns whether the recording goes on. */
  #beforeCall(): boolean {
    const thread = this.#thread;
    const path = readPath(thread);
    const isRepeatable = this.#prelude.isAtRepeatableCall &&
      !this.#isOfRun(path);
    if (isRepeatable) this.#paths.add(path);
    // An event loop keeps its poller, whereas a test for that call closes it at once.
    const opensPoller = thread.get(REGISTERS.call) === SYSCALL.epoll_create1;
    if (isRepeatable && !opensPoller) return true;
    undoCall(thread);
    this.#takeCheckpoint();
    if (isRepeatable) this.#prelude.step(); // to the start of the same call
    return isRepeatable;
  }

  #takeCheckpoint(): void {
    const thread = this.#thread;
    if (this.#trap) thread.patch(this.#trap.address, this.#trap.code);
    thread.storeRegisters();
    if (this.#descriptors.size > 0) return;
    this.#checkpoint?.discard();
    this.#checkpoint = new Checkpoint(thread, this.#prelude.state, this.#paths);
  }
}

/** Moves a thread from the start of a system call back to the instruction that makes it. */
function undoCall(thread: Thread): void {
  const call = thread.get(REGISTERS.call);
  thread.set(REGISTERS.call, -1); // the kernel skips the call
  thread.storeRegisters();
  thread.resume(0, "any call");
  thread.waitFully();
  thread.set(REGISTERS.result, call);
  const next = thread.get(REGISTERS.instruction);
  thread.set(REGISTERS.instruction, next - CALL_LENGTH);
}
