/**
 * Sends signals within a node, and finds the threads that they wake. The kernel
 * keeps and delivers them.
 */
import gyreProcess from "node:process";
import { Unsupported } from "../guest.ts";
import { libc, readProc, syscall } from "./libc.ts";
import { ints, longs, PTRACE, SIGINFO, SIGNAL, viewOf } from "./linux.ts";
import {
  findChild,
  type Process,
  type Tasks,
  type Thread,
  type Wait,
} from "./tasks.ts";
import { SYSCALL } from "./x86_64.ts";

const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
const setOf = (...signals: number[]): bigint =>
  signals.reduce((set, signal) => set | bitOf(signal), 0n);

const { SIGCHLD, SIGCONT, SIGURG, SIGWINCH, SIGKILL } = SIGNAL;
const { SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU } = SIGNAL;
/** The signals that do nothing without a handler. */
const HARMLESS = setOf(SIGCHLD, SIGCONT, SIGURG, SIGWINCH);
/** The signals that stop a process without a handler. All others end it. */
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
    if (!process.hasSignals || tid !== process.pid) continue;
    process.hasSignals = tasks.threadsOf(process)
      .some((thread) => readSignalState(thread).pending !== 0n);
  }
}

/**
 * Sends a signal to one thread.
 *
 * @param value The value of the POSIX timer that sends it.
 */
export function signalThread(
  { process, tid, node }: Thread,
  signal: number,
  value?: number,
): void {
  if (signal === SIGKILL) return node.tasks.kill(process);
  process.hasSignals = true;
  if (value === undefined) {
    syscall("tgkill", process.pid, tid, signal);
    return;
  }
  const info = new Uint8Array(SIGINFO.size);
  info.set(ints(signal), SIGINFO.signal);
  info.set(ints(SI_TIMER), SIGINFO.code);
  info.set(longs(value), SIGINFO.value);
  const call = BigInt(SYSCALL.rt_tgsigqueueinfo);
  libc.queueSignal(call, process.pid, tid, signal, info);
}

/**
 * Sends a signal to a process. As in Linux, the first thread that doesn't block
 * it gets it.
 *
 * @param options `value` is that of the POSIX timer that sends it. The
 * `preferred` threads come before the others.
 */
export function signalProcess(
  tasks: Tasks,
  process: Process,
  signal: number,
  { value, preferred = [] }: { value?: number; preferred?: readonly Thread[] } =
    {},
): void {
  if (process.exit !== undefined || signal === 0) return;
  const taker = [...preferred, ...tasks.threadsOf(process)]
    .find((thread) => canTake(thread, signal));
  if (taker !== undefined) return signalThread(taker, signal, value);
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
 * @throws {Unsupported}
 */
export function acceptSignal(thread: Thread, signal: number): void {
  const { ignored, caught } = readSignalState(thread);
  const isDefault = (bitOf(signal) & (ignored | caught)) === 0n;
  if (isDefault && (bitOf(signal) & STOPPING) !== 0n) {
    throw new Unsupported("stops a process with a signal");
  }
  const info = new Uint8Array(SIGINFO.size);
  libc.ptraceInto(PTRACE.GETSIGINFO, thread.tid, 0n, info);
  hideRealValues(thread, info);
  libc.ptraceInto(PTRACE.SETSIGINFO, thread.tid, 0n, info);
  thread.signal = signal;
  thread.isExiting = isDefault;
}

/** Replaces the sender's id and a child's CPU time in a `siginfo_t`. */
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
