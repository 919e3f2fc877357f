/**
 * Runs one thread of a traced program to its next stop, and handles that stop.
 *
 * A stop is any point at which `ptrace` hands a thread to Gyre. A tick is a
 * periodic signal that interrupts Gyre's wait for a stop.
 */
import { CALL_NS } from "../node_clock.ts";
import { Breakpoints } from "./breakpoints.ts";
import { setNonBlocking } from "./calls/descriptors.ts";
import { wakeJoiners } from "./calls/futex.ts";
import { handleCall, HANDLED } from "./calls/handlers.ts";
import { addStartedTask } from "./calls/processes.ts";
import { awaitRoom } from "./calls/transfers.ts";
import { prepareProcess } from "./exec.ts";
import { executableOf } from "./executable.ts";
import { filterFor } from "./filter.ts";
import type { FreeStart } from "./free_start.ts";
import { GoMonitor } from "./go_monitor.ts";
import { emulateFaulting } from "./instructions.ts";
import { EVENT, PIPE_BUF, SIGNAL, STDIN } from "./linux.ts";
import { type Observation, writesStdout } from "./observation.ts";
import { readPath } from "./repeatable_calls.ts";
import type { Scheduler } from "./scheduler.ts";
import { acceptSignal } from "./signals.ts";
import {
  changesResult,
  isEmulatedResult,
  isWait,
  type Outcome,
  type Wait,
} from "./outcome.ts";
import { hasLeft, type Process, type Tasks, type Thread } from "./tasks.ts";
import type { TraceSettings } from "./trace_settings.ts";
import {
  CALL_ENDED,
  eventOf,
  fatalSignalOf,
  hasEnded,
  INTERRUPTED,
  type Position,
  signalOf,
  type Status,
} from "./tracee.ts";
import type { Vdso } from "./vdso.ts";
import { Watchdog } from "./watchdog.ts";
import { type CallName, callNameOf, REGISTERS } from "./x86_64.ts";

/**
 * The duration of a write to stdout with `favoursMain`, in ns. It lets the main
 * thread exit before another thread has printed its reply.
 */
const SLOW_WRITE_NS = 1e6;

/** The event of a stop for a signal, or at the end of a system call. */
const NO_EVENT = 0;

/** The calls that open a file, with the position of their flags. */
const OPEN_FLAGS: Partial<Record<CallName, Position>> = { open: 1, openat: 2 };
/** The calls at which the filter stops a thread. */
const STOPPING = [...HANDLED, ...Object.keys(OPEN_FLAGS) as CallName[]];

/** The parts of a traced program that a {@linkcode Stepper} needs. */
export interface StepperContext {
  /** The node's first process. */
  root: Process;
  tasks: Tasks;
  settings: TraceSettings;
  scheduler: Scheduler;
  vdso: Vdso;
  freeStart: FreeStart;
  /** Records the source line behind each message, if that is wanted. */
  observation: Observation | undefined;
}

/** Steps the threads of one node. Its caller chooses which thread runs next. */
export class Stepper {
  /**
   * Whether threads also stop at the system calls that the filter lets pass.
   */
  stopsAtAllCalls = false;
  /**
   * Whether the program is printing its stacks during an endless loop. Ticks
   * then preempt its threads.
   */
  isInEndlessLoop = false;
  readonly #root: Process;
  readonly #tasks: Tasks;
  readonly #settings: TraceSettings;
  readonly #scheduler: Scheduler;
  readonly #vdso: Vdso;
  readonly #freeStart: FreeStart;
  readonly #observation: Observation | undefined;
  #isInPrelude = true;
  #spinner: Thread | undefined;
  #preempted: Thread | undefined;

  constructor(context: StepperContext) {
    this.#root = context.root;
    this.#tasks = context.tasks;
    this.#settings = context.settings;
    this.#scheduler = context.scheduler;
    this.#vdso = context.vdso;
    this.#freeStart = context.freeStart;
    this.#observation = context.observation;
  }

  /**
   * The thread that is slow to come to its next stop. It is set during any long
   * wait, and stays set only if the watchdog ends that wait with an error.
   */
  get spinner(): Thread | undefined {
    return this.#spinner;
  }

  /** The thread of the last stop, if a tick has caused that stop. */
  get preempted(): Thread | undefined {
    return this.#preempted;
  }

  /** Whether the first process is still the shell that will start the program with `execve`. */
  get isStillShell(): boolean {
    return !hasLeft(this.#root);
  }

  /** Starts to schedule the program with which the prelude has ended. That draws random numbers. */
  endPrelude(): void {
    this.#isInPrelude = false;
    if (!this.#root.exit) this.#configureScheduling(this.#root);
  }

  /** Lets a thread run to its next stop, unless its system call has to wait. */
  step(thread: Thread, callNs: number = CALL_NS): void {
    const outcome = advanceCall(thread, callNs);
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
    const isGoMonitor = thread === thread.process.goMonitor?.thread;
    if (!isGoMonitor) thread.process.breakpoints?.update(thread);
    this.#vdso.publish();
    const stopsAtEnd = thread.after !== undefined || this.stopsAtAllCalls;
    thread.resume(thread.signal, stopsAtEnd ? "any call" : "next stop");
    thread.signal = 0;
    if (thread.isExiting) return this.#tasks.collect(thread.process);
    const status = this.#awaitStop(thread);
    this.#vdso.collect();
    this.#handleStop(thread, status);
  }

  /** Waits for the next stop of a thread that is running, and handles that stop. */
  finishStep(thread: Thread): void {
    this.#handleStop(thread, this.#awaitStop(thread));
  }

  /**
   * Runs one instruction of a preempted thread. Returns whether it can run
   * another.
   */
  singleStep(thread: Thread): boolean {
    thread.singleStep();
    const status = this.#awaitStop(thread);
    const isTrap = !hasEnded(status) && signalOf(status) === SIGNAL.SIGTRAP;
    const hasStepped = isTrap && eventOf(status) === NO_EVENT;
    if (hasStepped) return true;
    this.#handleStop(thread, status);
    return eventOf(status) === INTERRUPTED && !thread.wait;
  }

  /** Loads the registers at a system call. Returns whether the call opens a file, and records that. */
  #recordOpening(thread: Thread, status: Status): boolean {
    if (hasEnded(status) || eventOf(status) !== EVENT.SECCOMP) return false;
    thread.loadRegisters();
    const name = callNameOf(thread.get(REGISTERS.call));
    const position = name && OPEN_FLAGS[name];
    if (position === undefined) return false;
    this.#settings.outsideFiles.noteOpening({
      path: readPath(thread),
      flags: thread.int(position),
      processId: thread.process.id,
    });
    return true;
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
      const status = thread.tryWait(); // `undefined` after a tick
      const isHidden = status !== undefined &&
        (this.#recordOpening(thread, status) ||
          this.#recordObservedStop(thread, status));
      if (isHidden) {
        // The scheduler must not see this stop, or the run would differ.
        thread.resume(0, this.stopsAtAllCalls ? "any call" : "next stop");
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
      if (waitsInWrite || this.isInEndlessLoop) thread.interrupt();
    }
  }

  /**
   * Collects the threads that an `execve`, or a kill from outside, has ended.
   * The kernel reports no stop of `thread` before that. It reports the process's
   * first thread last, so that one is left out.
   */
  #collectEndedSiblings(thread: Thread): void {
    for (const other of this.#tasks.threadsOf(thread.process).slice(1)) {
      if (other !== thread && other.tryCollect()) this.#tasks.remove(other);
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
    else if (event !== NO_EVENT) addStartedTask(thread, event);
    else if (signal === CALL_ENDED) changeResult(thread);
    else this.#stoppedAtSignal(thread, signal);
  }

  #stoppedAtCall(thread: Thread): void {
    thread.isAtCall = true;
    if (this.#settings.favoursMain && writesStdout(thread)) {
      thread.heldUntilNs = thread.node.clock.ns + SLOW_WRITE_NS;
    }
  }

  #stoppedAtExec(thread: Thread): void {
    const filter = this.isStillShell ? this.#setUpFilter(thread) : undefined;
    thread.process.execCount++;
    prepareProcess(thread, this.#vdso.path, filter);
    this.#settings.onExec?.(thread);
    if (!this.#isInPrelude) this.#configureScheduling(thread.process);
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
   * Returns the seccomp filter for the node's first program, which selects the
   * system calls that stop.
   *
   * It also makes stdin non-blocking if that is safe, to save time: whenever a
   * read blocks, Go hands its processor to another thread, which takes about six
   * stops. A run that looks for races keeps those stops, to hold threads up.
   */
  #setUpFilter(thread: Thread): Uint8Array {
    if (this.#settings.pace.interleaves || this.#settings.favoursMain) {
      return filterFor(STOPPING, "interleaving");
    }
    const options = { stopsAtMessages: this.#observation !== undefined };
    if (!executableOf(thread.process.pid).canPollInput) {
      return filterFor(STOPPING, "usual", options);
    }
    setNonBlocking(thread, STDIN);
    thread.process.pollsInput = true;
    return filterFor(STOPPING, "polling", options);
  }

  /**
   * Fits the scheduling of a process to the program that it has just started.
   */
  #configureScheduling(process: Process): void {
    const { env } = this.#settings;
    const executable = executableOf(process.pid);
    if (executable.runtime?.observer?.install) this.#freeStart.begin();
    process.goMonitor = GoMonitor.of(executable, env);
    const addresses = this.#scheduler.chooseLockAddresses(executable.lockSites);
    process.breakpoints = addresses.length > 0
      ? new Breakpoints(process.pid, executable, addresses)
      : undefined;
  }

  #handleEnd(thread: Thread, status: Status): void {
    this.#tasks.remove(thread);
    const isFirstThread = thread.tid === thread.process.pid;
    const killsProcess = fatalSignalOf(status) !== 0;
    if (isFirstThread) this.#tasks.ended(thread.process, status);
    else if (killsProcess) this.#tasks.collect(thread.process);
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

/**
 * Handles the system call that a thread stands at, or ends its wait in one.
 * Returns `undefined` if the thread is in no call.
 *
 * @param callNs The virtual time that a new call takes.
 */
function advanceCall(thread: Thread, callNs: number): Outcome {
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
