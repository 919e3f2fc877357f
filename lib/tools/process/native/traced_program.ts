/**
 * A Linux program as a guest. One of its threads runs at a time, from one stop
 * to the next. A thread whose system call would block stays stopped until the
 * call can go on.
 *
 * A stop is any point at which `ptrace` hands a thread to Gyre. A tick is a
 * periodic signal that interrupts Gyre's wait for a stop. An observer is code
 * inside the program that records the source line behind each message.
 */
import type { Coverage } from "../../languages/runtime.ts";
import type { Guest, GuestHost } from "../guest.ts";
import type { Usage } from "../machine.ts";
import { CALL_NS } from "../node_clock.ts";
import { channelInodeOf } from "./calls/descriptors.ts";
import { findCoverage } from "./coverage.ts";
import { executableOf } from "./executable.ts";
import { FreeStart } from "./free_start.ts";
import { libc } from "./libc.ts";
import { SIGNAL } from "./linux.ts";
import { stepToLoopStart } from "./loop_start.ts";
import { Observation } from "./observation.ts";
import { Scheduler } from "./scheduler.ts";
import { noteTakenSignals, signalProcess } from "./signals.ts";
import { Start } from "./start.ts";
import { Stepper } from "./stepper.ts";
import { Streams } from "./streams.ts";
import { type Process, Tasks, type Thread, type TracedNode } from "./tasks.ts";
import { Timers } from "./timers.ts";
import type { TraceSettings } from "./trace_settings.ts";
import { measureUsage, readExecutables } from "./usage.ts";
import { Vdso } from "./vdso.ts";
import { readStat } from "./watchdog.ts";
import { REGISTERS } from "./x86_64.ts";

/** A node's turn ends when its clock is this far ahead of the test, in ns. */
const MAX_AHEAD_NS = 1e6;
/**
 * An endless loop runs on for at most this long, in ms of real or virtual time,
 * until a tick preempts it.
 */
const MAX_PREEMPT_MS = 2000;
/**
 * The preempted thread is then held up for this long, in ns, while another
 * thread takes the signal for stacks.
 */
const HEAD_START_NS = 500_000;

/** Runs one node's processes under `ptrace`, in virtual time. */
export class TracedProgram implements Guest {
  readonly #host: GuestHost;
  readonly #node: TracedNode;
  readonly #scheduler: Scheduler;
  readonly #streams: Streams;
  readonly #vdso: Vdso;
  /** Lets an observed interpreter start in no virtual time. */
  readonly #freeStart: FreeStart;
  readonly #settings: TraceSettings;
  /** The node's first process. */
  readonly #root: Process;
  readonly #firstThread: Thread;
  readonly #observation: Observation | undefined;
  readonly #stepper: Stepper;
  /** The start of the program, until its first turn. */
  #start: Start | undefined;
  #wasAskedForStacks = false;

  /**
   * Starts a program under the tracer.
   *
   * @throws {Error} The program can't be started, or tracing is refused.
   */
  constructor(
    argv: readonly string[],
    host: GuestHost,
    settings: TraceSettings,
  ) {
    const { pace, outputs, forks, realStartMs } = settings;
    const streams = new Streams(host, outputs);
    const streamInodes = streams.programEnds.map(channelInodeOf);
    const vdso = new Vdso(host.clock);
    const start = new Start(argv, host, settings, { streams, vdso });
    const node: TracedNode = {
      clock: host.clock,
      tasks: new Tasks(host.processId),
      timers: new Timers(),
      forks,
      streamInodes,
      order: host.random("threads"),
      variant: host.variant,
      entropy: host.random("entropy"),
      realStartMs,
      calls: 0,
      refused: host.refused,
    };
    this.#streams = streams;
    this.#node = node;
    this.#host = host;
    this.#settings = settings;
    if (settings.reports) {
      this.#observation = new Observation(settings.reports, host.clock);
    }
    this.#scheduler = new Scheduler(node, pace, host.experiment);
    this.#vdso = vdso;
    this.#start = start;
    this.#freeStart = new FreeStart(this.#vdso);
    this.#firstThread = node.tasks.addProcess(start.pid, node);
    this.#root = this.#firstThread.process;
    this.#stepper = new Stepper({
      root: this.#root,
      tasks: node.tasks,
      settings,
      scheduler: this.#scheduler,
      vdso: this.#vdso,
      freeStart: this.#freeStart,
      observation: this.#observation,
    });
  }

  write(bytes: Uint8Array): void {
    this.#streams.write(bytes);
  }

  endInput(): void {
    this.#streams.endInput();
    // Time must pass in a loop that ignores the end of its input and reads
    // again.
    if (this.#root.pollsInput) this.#stepper.stopsAtAllCalls = true;
  }

  run(calls: number): number | undefined {
    try {
      return this.#runTurn(calls);
    } catch (error) {
      // Nodes share their output pipes, so this node's bytes must not stay there.
      this.#streams.moveBytes();
      throw error;
    } finally {
      this.#observation?.sample();
    }
  }

  #runTurn(calls: number): number | undefined {
    const start = this.#start;
    this.#start = undefined;
    start?.play(this.#firstThread, this.#stepper);
    this.#streams.fillInput();
    let thread: Thread | undefined;
    const { clock } = this.#node;
    const untilNs = clock.ns + MAX_AHEAD_NS;
    const stopsAtOutput = this.#host.stopsAtOutput?.() ?? false;
    let callsLeft = calls;
    while (callsLeft > 0 && clock.ns < untilNs && !this.#root.exit) {
      thread = this.#scheduler.next(thread);
      if (this.#settings.favoursMain) {
        thread = this.#scheduler.readyMain() ?? thread;
      }
      if (thread !== undefined) {
        const isFree = this.#freeStart.takeStop();
        if (!isFree) callsLeft--;
        this.#stepper.step(thread, isFree ? 0 : CALL_NS);
        thread.process.goMonitor?.stopped(thread);
        if (stopsAtOutput && this.#streams.takeOutput()) break;
      } else if (this.#streams.moveBytes()) {
        if (this.#host.isPipeFull?.()) break;
        callsLeft--; // a thread may be able to go on now
      } else {
        this.#freeStart.end();
        this.#observation?.include(this.#root.pid);
        noteTakenSignals(this.#node.tasks);
        return this.#scheduler.dueNs;
      }
    }
    this.#streams.moveBytes();
    if (this.#root.exit !== undefined) this.#host.exited(this.#root.exit);
    return undefined;
  }

  isHeldUp(): boolean {
    // After a turn, a thread without a wait is one that the scheduler holds up.
    return this.#node.tasks.threads.some(({ wait }) => !wait || wait.isImposed);
  }

  usage(): Usage {
    return measureUsage(this.#node.tasks);
  }

  coverage(): Coverage | undefined {
    return findCoverage(this.#node.tasks, this.#settings.hasBreakpoints);
  }

  executables(): Uint8Array[] {
    return readExecutables(this.#node.tasks);
  }

  cpuMs(): number {
    return this.#node.tasks.processes
      .reduce((sum, { pid }) => sum + readStat(`${pid}`).cpuMs, 0);
  }

  askProbe(): void {
    const { tasks } = this.#node;
    for (const process of tasks.processes) {
      const name = executableOf(process.pid).runtime?.probe?.signal;
      if (name !== undefined) signalProcess(tasks, process, SIGNAL[name]);
    }
  }

  owesReport(): boolean {
    return this.#observation !== undefined && !this.#wasAskedForStacks &&
      this.#node.tasks.processes.some(({ pid }) =>
        executableOf(pid).runtime?.observer?.signal
      );
  }

  askForStacks(isInEndlessLoop: boolean): boolean {
    const { tasks } = this.#node;
    this.#wasAskedForStacks = true;
    this.#observation?.end();
    this.#stepper.isInEndlessLoop = isInEndlessLoop;
    const spinner = this.#stepper.spinner;
    if (spinner) this.#stopSpinner(spinner);
    else if (isInEndlessLoop) this.#preemptLoop();
    let hasAsked = false;
    for (const process of tasks.processes) {
      if (this.#signalForStacks(process, spinner)) hasAsked = true;
    }
    return hasAsked;
  }

  /**
   * Waits for a spinner: a thread that computes without coming to a stop. If a
   * tick preempts it, it goes on to the start of its loop, where its stack
   * shows that loop.
   */
  #stopSpinner(spinner: Thread): void {
    this.#stepper.finishStep(spinner);
    if (spinner === this.#stepper.preempted && !spinner.wait) {
      stepToLoopStart(spinner, () => this.#stepper.singleStep(spinner));
    }
  }

  /**
   * Sends a process the signal for its observer's report, or else that for its
   * stacks. Returns `false` if its runtime has neither signal.
   *
   * @param spinner The thread that never comes to a stop, if any.
   */
  #signalForStacks(process: Process, spinner: Thread | undefined): boolean {
    const { tasks } = this.#node;
    const { runtime } = executableOf(process.pid);
    if (runtime === undefined) return false;
    const { observer, stacks } = runtime;
    const observerSignal = this.#observation ? observer?.signal : undefined;
    const name = observerSignal ?? stacks?.signal;
    if (name === undefined) return false;
    // A thread that never stops must print its own stack. A thread that stands
    // at a system call can't always do that, so a waiting thread does it.
    const preferred = tasks.threadsOf(process).filter((thread) => {
      if (spinner) return thread === spinner;
      return this.#stepper.isInEndlessLoop && thread.wait !== undefined;
    });
    // The chosen thread may be Go's monitor. The signal's handler sleeps before
    // it prints, so the monitor's sleeps must no longer be stretched.
    if (this.#stepper.isInEndlessLoop) process.goMonitor = undefined;
    signalProcess(tasks, process, SIGNAL[name], { preferred });
    return true;
  }

  kill(): void {
    const { tasks, timers } = this.#node;
    this.#observation?.end();
    for (const process of tasks.processes.reverse()) tasks.kill(process);
    for (const { fd } of timers.values()) if (fd !== undefined) libc.close(fd);
    this.#streams.close();
    this.#vdso.close();
  }

  /**
   * Stops an endless loop between two system calls. Most of its calls are those
   * of the garbage collector, and Go can't print the stack of a goroutine that
   * is pausing the others.
   */
  #preemptLoop(): void {
    const { clock } = this.#node;
    const endMs = performance.now() + MAX_PREEMPT_MS;
    const endNs = clock.ns + MAX_PREEMPT_MS * 1e6;
    while (performance.now() < endMs && !this.#root.exit) {
      const thread = this.#scheduler.next(undefined);
      if (thread === undefined) {
        const { dueNs } = this.#scheduler;
        if (dueNs > endNs) return;
        clock.ns = dueNs;
        continue;
      }
      const startAddress = thread.get(REGISTERS.instruction);
      this.#stepper.step(thread);
      thread.process.goMonitor?.stopped(thread);
      // On a busy machine, the tick may come before the thread has got a core.
      const hasMoved = thread.get(REGISTERS.instruction) !== startAddress;
      if (thread === this.#stepper.preempted && hasMoved) {
        thread.heldUntilNs = clock.ns + HEAD_START_NS;
        return;
      }
    }
  }
}
