/**
 * Plays a node's prelude: the first part of its start, which only its variant decides.
 * It takes no virtual time, and ends before the first system call that is not repeatable.
 * A search may replace it with a checkpoint, and the run is the same with or without one.
 */
import { basename } from "node:path";
import { READING_NS } from "../node_clock.ts";
import { PARENT_ID } from "../process_ids.ts";
import { randomOf } from "../start_variants.ts";
import { setNonBlocking } from "./calls/descriptors.ts";
import type { PreludeState } from "./checkpoint.ts";
import { RANDOM_BYTES } from "./exec.ts";
import { type Executable, executableOf } from "./executable.ts";
import { FREE_READING_NS, MAX_FREE_STOPS } from "./free_start.ts";
import { STDIN } from "./linux.ts";
import { isRepeatable } from "./repeatable_calls.ts";
import type { Stepper } from "./stepper.ts";
import { randomBytes, type Thread } from "./tasks.ts";
import type { Vdso } from "./vdso.ts";
import { REGISTERS, SYSCALL } from "./x86_64.ts";

/** The calls with which a runtime first looks at its stdin. */
const STAT_CALLS: readonly number[] = [SYSCALL.fstat, SYSCALL.newfstatat];

/** The parts of a traced program that a {@linkcode Prelude} needs. */
export interface PreludeContext {
  /** The only thread of the node's first process. */
  thread: Thread;
  stepper: Stepper;
  vdso: Vdso;
}

/** The prelude of one node. */
export class Prelude {
  readonly thread: Thread;
  readonly #context: PreludeContext;
  #calls = 0;
  #hasSeenInput = false;
  /** The program that the process runs, and the number of the `execve` that has started it. */
  #program: { executable: Executable; execCount: number } | undefined;

  constructor(context: PreludeContext) {
    this.thread = context.thread;
    this.#context = context;
    context.vdso.setReadingNs(FREE_READING_NS);
    // Every runtime asks for its thread's id at once. The true one differs between runs.
    const { thread } = context;
    thread.id = thread.preludeId = PARENT_ID - 1 - thread.node.variant.number;
  }

  get state(): PreludeState {
    const { process: { layout, pollsInput, execCount }, node } = this.thread;
    return {
      layout,
      pollsInput,
      execCount,
      ns: node.clock.ns,
      calls: this.#calls,
      hasSeenInput: this.#hasSeenInput,
    };
  }

  /** The program that the process runs now. */
  get executable(): Executable {
    const { pid, execCount } = this.thread.process;
    if (this.#program?.execCount !== execCount) {
      this.#program = { executable: executableOf(pid), execCount };
    }
    return this.#program.executable;
  }

  /** Whether the thread's next step still belongs to the prelude. */
  get goesOn(): boolean {
    const { thread } = this;
    const isAlone = !thread.isGone && thread.node.tasks.threads.length === 1;
    if (!isAlone || thread.wait || thread.signal !== 0) return false;
    if (this.#calls >= MAX_FREE_STOPS) return false;
    // The first line of most scripts names `env`, which only starts their interpreter.
    const { prelude, path } = this.executable;
    if (prelude === undefined && basename(path) !== "env") return false;
    return !thread.isAtCall || this.isAtRepeatableCall;
  }

  /** Whether the call in the thread's registers may be a part of the prelude. */
  get isAtRepeatableCall(): boolean {
    if (this.#asksForRandomBytes) return !this.#hasSeenInput;
    return isRepeatable(this.thread);
  }

  get #asksForRandomBytes(): boolean {
    return this.thread.get(REGISTERS.call) === SYSCALL.getrandom;
  }

  /** Goes on from a checkpoint, of which the thread's process is a new copy. */
  continueFrom(state: PreludeState): void {
    const { thread, thread: { process, node } } = this;
    const { ns, calls, hasSeenInput, ...facts } = state;
    Object.assign(process, facts);
    node.clock.ns = ns;
    this.#calls = calls;
    this.#hasSeenInput = hasSeenInput;
    if (process.pollsInput) setNonBlocking(thread, STDIN);
    // Each `execve` draws the bytes that seed a runtime such as Go's, and the last counts.
    for (let i = 0; i < process.execCount; i++) {
      thread.write(process.layout.random, randomBytes(node, RANDOM_BYTES));
    }
  }

  /** Runs the thread to its next stop. */
  step(): void {
    const { thread, thread: { node } } = this;
    const { entropy } = node;
    if (thread.isAtCall) {
      this.#calls++;
      const call = thread.get(REGISTERS.call);
      this.#hasSeenInput ||= STAT_CALLS.includes(call) &&
        thread.int(0) === STDIN;
      if (this.#asksForRandomBytes) {
        node.entropy = randomOf(node.variant, `prelude ${this.#calls}`);
      }
    }
    this.#context.stepper.step(thread, 0);
    node.entropy = entropy;
  }

  /** Plays the rest of the prelude. */
  finish(): void {
    while (this.goesOn) this.step();
    this.thread.id = this.thread.process.id;
    this.#context.vdso.setReadingNs(READING_NS);
  }
}
