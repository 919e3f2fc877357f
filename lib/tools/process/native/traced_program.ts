/**
 * A Linux program as a guest. One of its threads runs at a time, from one stop
 * to the next. A thread whose system call would block stays stopped until the
 * call can go on.
 *
 * A stop is any point at which `ptrace` hands a thread to Gyre. A tick is a
 * periodic signal that interrupts Gyre's wait for a stop. An observer records
 * the source line behind each message.
 */
import type { Coverage } from "../../languages/runtime.ts";
import type { Guest, GuestHost } from "../guest.ts";
import type { Pace, Usage } from "../machine.ts";
import { CALL_NS } from "../node_clock.ts";
import { Breakpoints } from "./breakpoints.ts";
import { channelInodeOf, setNonBlocking } from "./calls/descriptors.ts";
import { wakeJoiners } from "./calls/futex.ts";
import { handleCall, HANDLED } from "./calls/handlers.ts";
import { addStartedTask } from "./calls/processes.ts";
import { awaitRoom } from "./calls/transfers.ts";
import { findCoverage } from "./coverage.ts";
import { prepareProcess } from "./exec.ts";
import { executableOf } from "./executable.ts";
import { filterFor } from "./filter.ts";
import type { Forks } from "./forks.ts";
import { FreeStart } from "./free_start.ts";
import { GoMonitor } from "./go_monitor.ts";
import { emulateFaulting } from "./instructions.ts";
import { libc } from "./libc.ts";
import { EVENT, PIPE_BUF, SIGNAL, STDIN } from "./linux.ts";
import { stepToLoopStart } from "./loop_start.ts";
import { Observation, writesStdout } from "./observation.ts";
import type { OutputPipes } from "./pipes.ts";
import { Scheduler } from "./scheduler.ts";
import { acceptSignal, noteTakenSignals, signalProcess } from "./signals.ts";
import { type Command, seize, spawn } from "./spawn.ts";
import { Streams } from "./streams.ts";
import {
  changesResult,
  isEmulatedResult,
  isWait,
  type Outcome,
  type Process,
  Tasks,
  type Thread,
  type TracedNode,
  type Wait,
} from "./tasks.ts";
import { Timers } from "./timers.ts";
import {
  CALL_ENDED,
  eventOf,
  fatalSignalOf,
  hasEnded,
  INTERRUPTED,
  signalOf,
  type Status,
} from "./tracee.ts";
import { measureUsage, readExecutables } from "./usage.ts";
import { Vdso } from "./vdso.ts";
import { readStat, Watchdog } from "./watchdog.ts";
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
/** The duration of a write to stdout with `favoursMain`, in ns. */
const SLOW_WRITE_NS = 1e6;

/** The settings that all programs of a test share. */
export interface TraceSettings extends Pick<Command, "env" | "cwd"> {
  pace: Pace;
  outputs: OutputPipes;
  forks: Forks;
  /** The folder for the reports of observers, if the program is observed. */
  reports?: string | undefined;
  favoursMain?: boolean | undefined;
  /** The real time at which the test began, in ms since 1970. */
  realStartMs: number;
  /**
   * Called when a process stands before the first instruction of a new program.
   */
  onExec: ((thread: Thread) => void) | undefined;
  /** Whether this machine stops a thread at a hardware breakpoint. */
  hasBreakpoints(): boolean;
}

export class TracedProgram implements Guest {
  readonly #host: GuestHost;
  readonly #node: TracedNode;
  readonly #scheduler: Scheduler;
  readonly #streams: Streams;
  readonly #vdso: Vdso;
  readonly #start: FreeStart;
  readonly #settings: TraceSettings;
  /** The node's first process. */
  readonly #root: Process;
  readonly #firstThread: Thread;
  readonly #observation: Observation | undefined;
  #wasAskedForStacks = false;
  /**
   * Whether threads also stop at the system calls that the filter lets pass.
   */
  #stopsAtAllCalls = false;
  /**
   * The thread that is slow to come to its next stop. It is set during any long
   * wait, and stays set only if the watchdog ends that wait with an error.
   */
  #spinner: Thread | undefined;
  /**
   * Whether the program is printing its stacks during an endless loop. Ticks
   * then preempt its threads.
   */
  #isInEndlessLoop = false;
  /** The thread of the last stop, if a tick has caused that stop. */
  #preempted: Thread | undefined;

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
    const { env, cwd, pace, outputs, forks, realStartMs } = settings;
    const streams = new Streams(host, outputs);
    const streamInodes = streams.programEnds.map(channelInodeOf);
    const pid = spawn({ argv, env, cwd, fds: streams.programEnds });
    streams.awaitShell();
    seize(pid);
    const node: TracedNode = {
      clock: host.clock,
      tasks: new Tasks(host.index),
      timers: new Timers(),
      forks,
      streamInodes,
      order: host.random("threads"),
      entropy: host.random("entropy"),
      realStartMs,
      calls: 0,
      refused: host.refused,
    };
    this.#streams = streams;
    this.#node = node;
    this.#host = host;
    this.#settings = settings;
    if (settings.reports) this.#observation = new Observation(settings.reports);
    this.#scheduler = new Scheduler(node, pace, host.experiment);
    this.#vdso = new Vdso(host.clock);
    this.#start = new FreeStart(this.#vdso);
    this.#firstThread = node.tasks.addProcess(pid, node);
    this.#root = this.#firstThread.process;
  }

  write(bytes: Uint8Array): void {
    this.#streams.write(bytes);
  }

  endInput(): void {
    this.#streams.endInput();
    // Time must pass in a loop that ignores the end of its input and reads
    // again.
    if (this.#root.pollsInput) this.#stopsAtAllCalls = true;
  }

  run(calls: number): number | undefined {
    try {
      return this.#run(calls);
    } catch (error) {
      this.#streams.moveBytes(); // the next node must not get its output
      throw error;
    }
  }

  /** Whether the first process is still the shell that will start the program with `execve`. */
  get #isStillShell(): boolean {
    return !this.#root.hasLeft;
  }

  #run(calls: number): number | undefined {
    if (this.#isStillShell) {
      // The shell is not stopped: it goes on to `execve`.
      this.#streams.releaseShell();
      this.#handleStop(this.#firstThread, this.#awaitStop(this.#firstThread));
    }
    this.#streams.fillInput();
    let thread: Thread | undefined;
    const { clock } = this.#node;
    const untilNs = clock.ns + MAX_AHEAD_NS;
    let callsLeft = calls;
    while (callsLeft > 0 && clock.ns < untilNs && !this.#root.exit) {
      thread = this.#scheduler.next(thread);
      if (this.#settings.favoursMain) {
        thread = this.#scheduler.readyMain() ?? thread;
      }
      if (thread !== undefined) {
        const isFree = this.#start.takeStop();
        if (!isFree) callsLeft--;
        this.#step(thread, isFree ? 0 : CALL_NS);
        thread.process.goMonitor?.stopped(thread);
      } else if (this.#streams.moveBytes()) {
        callsLeft--; // a thread may be able to go on now
      } else {
        this.#start.end();
        noteTakenSignals(this.#node.tasks);
        return this.#scheduler.dueNs;
      }
    }
    this.#streams.moveBytes();
    if (this.#root.exit !== undefined) this.#host.exited(this.#root.exit);
    return undefined;
  }

  isHeldUp(): boolean {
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
    this.#isInEndlessLoop = isInEndlessLoop;
    const spinner = this.#spinner;
    if (spinner) this.#stopSpinner(spinner);
    else if (isInEndlessLoop) this.#preemptLoop();
    let hasAsked = false;
    for (const process of tasks.processes) {
      if (this.#signalForStacks(process, spinner)) hasAsked = true;
    }
    return hasAsked;
  }

  /** Waits for a thread that came to no stop. If a tick preempts it, it goes on to the start of its loop. */
  #stopSpinner(spinner: Thread): void {
    this.#handleStop(spinner, this.#awaitStop(spinner));
    if (spinner === this.#preempted && !spinner.wait) {
      stepToLoopStart(spinner, () => this.#singleStep(spinner));
    }
  }

  /**
   * Sends a process the signal of its observer, or else that for its stacks.
   * Returns whether it has one.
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
      return this.#isInEndlessLoop && thread.wait !== undefined;
    });
    // The chosen thread may be Go's monitor. The signal's handler sleeps before
    // it prints, so the monitor's sleeps must no longer be stretched.
    if (this.#isInEndlessLoop) process.goMonitor = undefined;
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
      const from = thread.get(REGISTERS.instruction);
      this.#step(thread);
      thread.process.goMonitor?.stopped(thread);
      // On a busy machine, the tick may come before the thread has got a core.
      const hasMoved = thread.get(REGISTERS.instruction) !== from;
      if (thread === this.#preempted && hasMoved) {
        thread.heldUntilNs = clock.ns + HEAD_START_NS;
        return;
      }
    }
  }

  /**
   * Runs one instruction of a preempted thread. Returns whether it can run
   * another.
   */
  #singleStep(thread: Thread): boolean {
    thread.singleStep();
    const status = this.#awaitStop(thread);
    const isTrap = !hasEnded(status) && signalOf(status) === SIGNAL.SIGTRAP;
    if (isTrap && eventOf(status) === 0) return true;
    this.#handleStop(thread, status);
    return eventOf(status) === INTERRUPTED && !thread.wait;
  }

  /** Lets a thread run to its next stop, unless its system call has to wait. */
  #step(thread: Thread, callNs: number = CALL_NS): void {
    const outcome = decide(thread, callNs);
    if (thread.isGone) return;
    if (isWait(outcome)) {
      thread.wait = outcome;
      return;
    }
    if (changesResult(outcome)) thread.after = outcome;
    if (isEmulatedResult(outcome)) {
      thread.set(REGISTERS.call, -1); // the kernel skips the call
      thread.set(REGISTERS.result, outcome);
      thread.storeRegisters();
    }
    if (thread !== thread.process.goMonitor?.thread) {
      thread.process.breakpoints?.update(thread);
    }
    this.#vdso.publish();
    const stopsAtEnd = thread.after !== undefined || this.#stopsAtAllCalls;
    thread.resume(thread.signal, stopsAtEnd ? "any call" : "next stop");
    thread.signal = 0;
    if (thread.isExiting) return this.#node.tasks.collect(thread.process);
    const status = this.#awaitStop(thread);
    this.#vdso.collect();
    this.#handleStop(thread, status);
  }

  /**
   * Records a write to stdout. Returns whether the thread has stopped only
   * because it is observed, so that the stop must stay hidden.
   */
  #recordObservedStop(thread: Thread, status: Status): boolean {
    const writes = this.#observation?.recordStop(thread, status);
    if (!writes) return false;
    // Long writes, and all writes with interleaving, stop in any run.
    const byteCount = thread.long(2);
    return byteCount <= PIPE_BUF && !this.#settings.pace.interleaves;
  }

  /**
   * Waits for a thread's next stop. Ticks come in real time, so to keep runs
   * repeatable, a tick may act only on a thread that can't go on.
   */
  #awaitStop(thread: Thread): Status {
    let watchdog: Watchdog | undefined;
    for (;;) {
      const status = thread.tryWait();
      const isHidden = status !== undefined &&
        this.#recordObservedStop(thread, status);
      if (isHidden) {
        // The scheduler must not see this stop, or the run would differ.
        thread.resume(0, this.#stopsAtAllCalls ? "any call" : "next stop");
        continue;
      }
      if (status !== undefined) {
        this.#spinner = undefined;
        return status;
      }
      if (watchdog === undefined) {
        this.#spinner = thread;
        watchdog = new Watchdog(thread.tid);
        continue;
      }
      this.#collectEndedSiblings(thread);
      const waitsInWrite = watchdog.tick();
      if (waitsInWrite || this.#isInEndlessLoop) thread.interrupt();
    }
  }

  /** `execve`, or a kill from outside, ends a process's other threads, and waits until they are collected. */
  #collectEndedSiblings(thread: Thread): void {
    const { tasks } = this.#node;
    for (const other of tasks.threadsOf(thread.process).slice(1)) {
      if (other !== thread && other.tryCollect()) tasks.remove(other);
    }
  }

  #handleStop(thread: Thread, status: Status): void {
    if (hasEnded(status)) return this.#handleEnd(thread, status);
    const event = eventOf(status);
    const signal = signalOf(status);
    this.#preempted = event === INTERRUPTED ? thread : undefined;
    if (event === INTERRUPTED) thread.wait = awaitRoom(thread);
    else if (event === EVENT.SECCOMP) this.#stoppedAtCall(thread);
    else if (event === EVENT.EXEC) this.#stoppedAtExec(thread);
    else if (event !== 0) addStartedTask(thread, event);
    else if (signal === CALL_ENDED) changeResult(thread);
    else this.#stoppedAtSignal(thread, signal);
  }

  #stoppedAtCall(thread: Thread): void {
    thread.loadRegisters();
    thread.isAtCall = true;
    if (this.#settings.favoursMain && writesStdout(thread)) {
      thread.heldUntilNs = this.#node.clock.ns + SLOW_WRITE_NS;
    }
  }

  #stoppedAtExec(thread: Thread): void {
    const filter = this.#isStillShell ? this.#setUpFilter(thread) : undefined;
    thread.process.hasLeft = true;
    prepareProcess(thread, this.#vdso.path, filter);
    this.#settings.onExec?.(thread);
    this.#configureScheduling(thread.process);
  }

  #stoppedAtSignal(thread: Thread, signal: number): void {
    const { breakpoints } = thread.process;
    if (signal === SIGNAL.SIGTRAP && breakpoints?.recordHit(thread)) {
      this.#scheduler.atLock(thread, breakpoints);
      return;
    }
    const isFault = signal === SIGNAL.SIGSEGV || signal === SIGNAL.SIGILL;
    if (!isFault || !emulateFaulting(thread)) acceptSignal(thread, signal);
  }

  /**
   * Returns the filter for the node's first program, and makes its stdin
   * non-blocking if that is safe. Whenever a read blocks, Go hands its
   * processor to another thread, which takes about six stops. A run that looks
   * for races needs those stops to hold threads up.
   */
  #setUpFilter(thread: Thread): Uint8Array {
    if (this.#settings.pace.interleaves || this.#settings.favoursMain) {
      return filterFor(HANDLED, "interleaving");
    }
    const options = { stopsAtMessages: this.#observation !== undefined };
    if (!executableOf(thread.process.pid).canPollInput) {
      return filterFor(HANDLED, "usual", options);
    }
    setNonBlocking(thread, STDIN);
    thread.process.pollsInput = true;
    return filterFor(HANDLED, "polling", options);
  }

  /**
   * Fits the scheduling of a process to the program that it has just started.
   */
  #configureScheduling(process: Process): void {
    const { env } = this.#settings;
    const executable = executableOf(process.pid);
    if (executable.runtime?.observer?.install) this.#start.begin();
    process.goMonitor = GoMonitor.of(executable, env);
    const addresses = this.#scheduler.chooseLockAddresses(executable.lockSites);
    process.breakpoints = addresses.length > 0
      ? new Breakpoints(process.pid, executable, addresses)
      : undefined;
  }

  #handleEnd(thread: Thread, status: Status): void {
    const { tasks } = this.#node;
    tasks.remove(thread);
    if (thread.tid === thread.process.pid) tasks.ended(thread.process, status);
    else if (fatalSignalOf(status) !== 0) tasks.collect(thread.process);
    else wakeJoiners(thread);
  }
}

/**
 * Applies a handler's change to the result of the system call that has just
 * ended.
 */
function changeResult(thread: Thread): void {
  if (thread.after === undefined) return;
  thread.loadRegisters();
  thread.set(REGISTERS.result, thread.after(thread.get(REGISTERS.result)));
  thread.storeRegisters();
  thread.after = undefined;
}

/** Decides on the system call that a thread stands at or waits in, if any. */
function decide(thread: Thread, callNs: number): Outcome {
  const { wait, isAtCall } = thread;
  thread.isAtCall = false;
  thread.wait = undefined;
  if (isAtCall) {
    thread.node.clock.ns += callNs;
    thread.node.calls++;
    return handleCall(thread);
  }
  if (wait === undefined) return undefined;
  const outcome = wait.finish(wakeReasonOf(thread, wait));
  if (outcome !== wait) wait.release?.();
  return outcome;
}

/** Returns the reason for which the scheduler has ended a wait. */
function wakeReasonOf(
  { node, process }: Thread,
  wait: Wait,
): Parameters<Wait["finish"]>[0] {
  const isDue = wait.untilNs <= node.clock.ns;
  // Polling takes time, so it is left out if there can be no other reason.
  if (!isDue && !process.hasSignals) return "ready";
  if (wait.isReady?.()) return "ready";
  return isDue ? "timeout" : "signal";
}
