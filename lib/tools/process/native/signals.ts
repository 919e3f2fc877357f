/** Sends signals within a node, and finds the threads that they wake. The kernel keeps and delivers them. */
import process from "node:process";
import { Unsupported } from "../guest.ts";
import { libc, readProc, syscall } from "./libc.ts";
import { ints, longs, PTRACE, SIGINFO, SIGNAL, viewOf } from "./linux.ts";
import type { Process, Tasks, Thread } from "./tasks.ts";
import { SYSCALL } from "./x86_64.ts";

const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
const setOf = (...signals: number[]): bigint =>
  signals.reduce((set, signal) => set | bitOf(signal), 0n);

const { SIGCHLD, SIGCONT, SIGURG, SIGWINCH, SIGKILL } = SIGNAL;
const { SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU } = SIGNAL;
/** The signals that, without a handler, do nothing, and those that stop a process. All others end it. */
const HARMLESS = setOf(SIGCHLD, SIGCONT, SIGURG, SIGWINCH);
const STOPPING = setOf(SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU);
const SI_TIMER = -2;

/** Sets of signals. */
interface SignalState {
  pending: bigint;
  blocked: bigint;
  ignored: bigint;
  caught: bigint;
}

function stateOf({ tid }: Thread): SignalState {
  const status = readProc(`${tid}/status`);
  const set = (name: string) =>
    BigInt(`0x${RegExp(`^${name}:\\s*(\\w+)`, "m").exec(status)?.[1] ?? 0}`);
  const caught = set("SigCgt");
  return {
    pending: set("SigPnd") | set("ShdPnd"),
    blocked: set("SigBlk"),
    ignored: set("SigIgn") | HARMLESS & ~caught,
    caught,
  };
}

/** Whether a signal ends a thread's wait. */
export function isInterrupted(thread: Thread): boolean {
  if (!thread.process.hasSignals) return false;
  const { pending, blocked, ignored } = stateOf(thread);
  const { blocked: now = blocked, wanted = 0n } = thread.wait!;
  return (pending & (~now & ~ignored | wanted)) !== 0n;
}

/** Notes which processes have taken all their signals, as looking for signals is slow. */
export function noteTakenSignals(tasks: Tasks): void {
  for (const { process, tid } of tasks.threads) {
    if (!process.hasSignals || tid !== process.pid) continue;
    process.hasSignals = tasks.threadsOf(process)
      .some((thread) => stateOf(thread).pending !== 0n);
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
    return void syscall("tgkill", process.pid, tid, signal);
  }
  const info = new Uint8Array(SIGINFO.size);
  info.set(ints(signal), SIGINFO.signal);
  info.set(ints(SI_TIMER), SIGINFO.code);
  info.set(longs(value), SIGINFO.value);
  const call = BigInt(SYSCALL.rt_tgsigqueueinfo);
  libc.queueSignal(call, process.pid, tid, signal, info);
}

/**
 * Sends a signal to a process. As in Linux, the first thread that doesn't block it gets it.
 *
 * @param preferred Threads that come before the others.
 */
export function signalProcess(
  tasks: Tasks,
  process: Process,
  signal: number,
  value?: number,
  preferred: readonly Thread[] = [],
): void {
  if (process.exit !== undefined || signal === 0) return;
  const taker = [...preferred, ...tasks.threadsOf(process)].find((thread) => {
    const { blocked = stateOf(thread).blocked, wanted = 0n } = thread.wait ??
      {};
    return (bitOf(signal) & (~blocked | wanted)) !== 0n || signal === SIGKILL;
  });
  if (taker !== undefined) return signalThread(taker, signal, value);
  process.hasSignals = true;
  libc.kill(process.pid, signal);
}

/**
 * Lets a thread take the signal at which it has stopped.
 *
 * @throws {Unsupported}
 */
export function accept(thread: Thread, signal: number): void {
  const { ignored, caught } = stateOf(thread);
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
  const child = [...thread.process.children].find((one) => one.pid === pid);
  const isOwn = pid === process.pid || pid === thread.process.pid;
  if (child !== undefined) info.set(longs(0, 0), SIGINFO.childTimes);
  const id = child?.id ?? (isOwn ? thread.process.id : pid);
  view.setInt32(SIGINFO.pid, id, true);
}
