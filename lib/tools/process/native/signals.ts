/**
 * Sends signals within a node, and finds the threads that they wake. The kernel
 * keeps and delivers them.
 */
import gyreProcess from "node:process";
import { Unsupported } from "../guest.ts";
import { libc, readProc, syscall } from "./libc.ts";
import { ints, longs, PTRACE, SIGINFO, SIGNAL, viewOf } from "./linux.ts";
import type { Wait } from "./outcome.ts";
import { findChild, type Process, type Tasks, type Thread } from "./tasks.ts";
import { SYSCALL } from "./x86_64.ts";

// A set of signals is a bit mask, whose lowest bit stands for signal 1.
const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
const setOf = (...signals: number[]): bigint =>
  signals.reduce((set, signal) => set | bitOf(signal), 0n);

const { SIGCHLD, SIGCONT, SIGURG, SIGWINCH, SIGKILL } = SIGNAL;
const { SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU } = SIGNAL;
/** The signals that do nothing without a handler. */
const HARMLESS = setOf(SIGCHLD, SIGCONT, SIGURG, SIGWINCH);
/**
 * The signals that stop a process without a handler. A signal that is neither
 * harmless nor stopping ends such a process.
 */
const STOPPING = setOf(SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU);
/** The code in `siginfo_t` for a signal from a POSIX timer. */
const SI_TIMER = -2;

/** The sets of signals of one thread, as bit masks. */
interface SignalState {
  pending: bigint;
  blocked: bigint;
  ignored: bigint;
  caught: bigint;
}

function readSignalState({ tid }: Thread): SignalState {
  const status = readProc(`${tid}/status`);
  // The lines look like "SigBlk:  0000000000010000". A thread that has ended
  // has none.
  const readSet = (name: string) => {
    const hex = RegExp(`^${name}:\\s*(\\w+)`, "m").exec(status)?.[1];
    return hex === undefined ? 0n : BigInt(`0x${hex}`);
  };
  const caught = readSet("SigCgt");
  return {
    pending: readSet("SigPnd") | readSet("ShdPnd"),
    blocked: readSet("SigBlk"),
    ignored: readSet("SigIgn") | (HARMLESS & ~caught),
    caught,
  };
}

/** Whether a signal ends a thread's wait. */
export function isInterrupted(thread: Thread, wait: Wait): boolean {
  if (!thread.process.hasSignals) return false;
  const state = readSignalState(thread);
  // A call may bring its own mask, as `ppoll` does, or wait for certain signals,
  // as `sigtimedwait` does.
  const { blocked = state.blocked, wanted = 0n } = wait;
  const interrupting = (~blocked & ~state.ignored) | wanted;
  return (state.pending & interrupting) !== 0n;
}

/**
 * Clears `hasSignals` for the processes without a pending signal, so that the
 * slow search for signals is skipped for them.
 */
export function noteTakenSignals(tasks: Tasks): void {
  for (const { process, tid } of tasks.threads) {
    // Visit each process once, through its main thread.
    const isMainThread = tid === process.pid;
    if (!isMainThread || !process.hasSignals) continue;
    process.hasSignals = tasks.threadsOf(process)
      .some((thread) => readSignalState(thread).pending !== 0n);
  }
}

/**
 * Sends a signal to one thread.
 *
 * @param timerValue The `sigev_value` of the POSIX timer that sends the signal,
 * if one does.
 */
export function signalThread(
  { process, tid, node }: Thread,
  signal: number,
  timerValue?: number,
): void {
  if (signal === SIGKILL) return node.tasks.kill(process);
  process.hasSignals = true;
  if (timerValue === undefined) {
    syscall("tgkill", process.pid, tid, signal);
    return;
  }
  const info = new Uint8Array(SIGINFO.size);
  info.set(ints(signal), SIGINFO.signal);
  info.set(ints(SI_TIMER), SIGINFO.code);
  info.set(longs(timerValue), SIGINFO.value);
  const call = BigInt(SYSCALL.rt_tgsigqueueinfo);
  libc.queueSignal(call, process.pid, tid, signal, info);
}

/** The options of {@linkcode signalProcess}. */
interface SignalOptions {
  /** The `sigev_value` of the POSIX timer that sends the signal, if one does. */
  value?: number;
  /** The threads that are offered the signal before the others. */
  preferred?: readonly Thread[];
}

/**
 * Sends a signal to a process. As in Linux, it goes to the first thread that
 * doesn't block it, and signal 0 does nothing.
 */
export function signalProcess(
  tasks: Tasks,
  process: Process,
  signal: number,
  { value, preferred = [] }: SignalOptions = {},
): void {
  if (process.exit !== undefined || signal === 0) return;
  const taker = [...preferred, ...tasks.threadsOf(process)]
    .find((thread) => canTake(thread, signal));
  if (taker !== undefined) return signalThread(taker, signal, value);
  // All threads block the signal, so the kernel keeps it pending.
  process.hasSignals = true;
  libc.kill(process.pid, signal);
}

function canTake(thread: Thread, signal: number): boolean {
  if (signal === SIGKILL) return true;
  const blocked = thread.wait?.blocked ?? readSignalState(thread).blocked;
  const wanted = thread.wait?.wanted ?? 0n;
  return (bitOf(signal) & (~blocked | wanted)) !== 0n;
}

/**
 * Lets a thread take the signal at which it has stopped.
 *
 * @throws {Unsupported} The signal would stop the process.
 */
export function acceptSignal(thread: Thread, signal: number): void {
  const { ignored, caught } = readSignalState(thread);
  const hasDefaultAction = (bitOf(signal) & (ignored | caught)) === 0n;
  if (hasDefaultAction && (bitOf(signal) & STOPPING) !== 0n) {
    throw new Unsupported("stops a process with a signal");
  }
  const info = new Uint8Array(SIGINFO.size);
  libc.ptraceInto(PTRACE.GETSIGINFO, thread.tid, 0n, info);
  hideRealValues(thread, info);
  libc.ptraceInto(PTRACE.SETSIGINFO, thread.tid, 0n, info);
  thread.signal = signal;
  // Harmless signals count as ignored, so here the default action is to exit.
  thread.isExiting = hasDefaultAction;
}

/**
 * Replaces the sender's id and a child's CPU time in a `siginfo_t`, because
 * their real values differ from run to run.
 */
export function hideRealValues(thread: Thread, info: Uint8Array): void {
  const view = viewOf(info);
  const pid = view.getInt32(SIGINFO.pid, true);
  const child = findChild(thread.process, pid);
  if (child !== undefined) {
    info.set(longs(0, 0), SIGINFO.childTimes);
    view.setInt32(SIGINFO.pid, child.id, true);
  } else if (pid === gyreProcess.pid || pid === thread.process.pid) {
    // Gyre sends signals on behalf of the node, so they seem to be its own.
    view.setInt32(SIGINFO.pid, thread.process.id, true);
  }
}
