/**
 * System calls that start, name, end and collect threads and processes.
 * Programs see only virtual ids.
 */
import { PARENT_ID } from "../../process_ids.ts";
import { libc } from "../libc.ts";
import { ERRNO, EVENT, ints, PTRACE, SIGINFO, viewOf } from "../linux.ts";
import { hideRealValues } from "../signals.ts";
import {
  type After,
  findChild,
  type Handlers,
  type Outcome,
  type Process,
  REAL,
  type Thread,
} from "../tasks.ts";
import type { Position } from "../tracee.ts";
import { CLONE, REGISTERS } from "../x86_64.ts";
import { RUSAGE_SIZE } from "./host.ts";

const CLONE_THREAD = 0x10000;
const CLONE_PARENT_SETTID = 0x100000;
const CLONE_CHILD_SETTID = 0x1000000;
const WNOHANG = 1;
const WNOWAIT = 0x1000000;
const P_PID = 1;
/** The set of signals in which every bit is set. */
const ALL_SIGNALS = -1n;

/** Adds the thread or process that a thread has just started. */
export function addStartedTask(parent: Thread, event: number): void {
  const { node, process } = parent;
  const message = new Uint8Array(8);
  libc.ptraceInto(PTRACE.GETEVENTMSG, parent.tid, 0n, message);
  const tid = viewOf(message).getInt32(0, true);
  parent.loadRegisters();
  const isClone = parent.get(REGISTERS.call) === CLONE.call;
  const flags = isClone ? parent.int(CLONE.flags) : 0;
  const child = flags & CLONE_THREAD
    ? node.tasks.addThread(tid, node, process)
    : node.tasks.addProcess(tid, node, process);
  child.waitFully();
  if (child.process === process) process.hasThreads = true;
  if (flags & CLONE_PARENT_SETTID) {
    parent.write(parent.long(CLONE.parentTid), ints(child.id));
  }
  if (flags & CLONE_CHILD_SETTID) {
    child.write(parent.long(CLONE.childTid), ints(child.id));
  }
  parent.after = () => child.id;
  if (event === EVENT.VFORK) waitUntil(parent, () => child.process.hasLeft);
}

/** Keeps a thread stopped, whatever signals it gets. */
function waitUntil(thread: Thread, isReady: () => boolean): Outcome {
  thread.wait = {
    untilNs: Infinity,
    isReady,
    blocked: ALL_SIGNALS,
    finish: () => REAL,
  };
  return thread.wait;
}

/**
 * Lets the kernel perform a call with another argument. The original argument
 * is restored afterwards.
 */
export function withArgument(
  thread: Thread,
  position: Position,
  value: number,
  after: After = (result) => result,
): After {
  const register = REGISTERS.arguments[position];
  const original = thread.registers.getBigInt64(register);
  thread.set(register, value);
  thread.storeRegisters();
  return (result) => {
    thread.registers.setBigInt64(register, original);
    return after(result);
  };
}

/** Returns the process with an id, where 0 means the thread's own. */
function findProcess(thread: Thread, id: number): Process | undefined {
  if (id === 0) return thread.process;
  return thread.node.tasks.findThread(id)?.process;
}

/**
 * Waits until a child has ended, and lets the kernel report it.
 *
 * @param position The position of the argument with the child's id.
 * @param id That id; 0 or less for any child.
 */
function awaitChild(
  thread: Thread,
  position: Position,
  id: number,
  flags: number,
  after: After,
): Outcome {
  const wantsAny = id <= 0;
  const listWanted = () =>
    [...thread.process.children].filter((child) => wantsAny || child.id === id);
  const findRealPid = () => {
    if (wantsAny) return thread.int(position);
    const [child] = listWanted();
    return child?.pid ?? id; // the kernel reports an unknown child
  };
  const perform = () => withArgument(thread, position, findRealPid(), after);
  if (flags & WNOHANG) return perform();
  return {
    untilNs: Infinity,
    isReady() {
      const wanted = listWanted();
      return wanted.length === 0 || wanted.some(({ exit }) => exit);
    },
    finish: perform,
  };
}

/** Forgets a child that has been collected. Returns its id. */
function forgetChild({ process }: Thread, pid: number): number {
  const child = findChild(process, pid);
  if (child !== undefined) process.children.delete(child);
  return child?.id ?? pid;
}

export const PROCESS_CALLS: Handlers = {
  getpid: ({ process }) => process.id,
  gettid: ({ id }) => id,
  getppid: ({ process }) => process.parent?.id ?? PARENT_ID,
  set_tid_address: ({ id }) => () => id,
  // Process groups exist only here, so that all processes stay in the real one.
  getpgrp: ({ process }) => process.group,
  getpgid: (thread) =>
    findProcess(thread, thread.int(0))?.group ?? -ERRNO.ESRCH,
  getsid: () => PARENT_ID,
  setsid({ process }) {
    process.group = process.id;
    return process.group;
  },
  setpgid(thread) {
    const process = findProcess(thread, thread.int(0));
    if (process === undefined) return -ERRNO.ESRCH;
    process.group = thread.int(1) || process.id;
    return 0;
  },
  prlimit64(thread) {
    if (thread.int(0) === 0) return REAL;
    const process = findProcess(thread, thread.int(0));
    return process ? withArgument(thread, 0, process.pid) : -ERRNO.ESRCH;
  },
  exit(thread) {
    const { tid, process, node: { tasks } } = thread;
    if (tid !== process.pid) return REAL;
    // The kernel reports the end of the first thread only after all others.
    return waitUntil(thread, () => tasks.threadsOf(process).length === 1);
  },
  exit_group(thread) {
    thread.isExiting = true;
    return REAL;
  },
  wait4: (thread) =>
    awaitChild(thread, 0, thread.int(0), thread.int(2), (pid) => {
      if (pid > 0) thread.write(thread.long(3), new Uint8Array(RUSAGE_SIZE));
      return forgetChild(thread, pid);
    }),
  waitid(thread) {
    const id = thread.int(0) === P_PID ? thread.int(1) : 0;
    return awaitChild(thread, 1, id, thread.int(3), (result) => {
      if (result !== 0) return result;
      const info = thread.read(thread.long(2), SIGINFO.size);
      const pid = viewOf(info).getInt32(SIGINFO.pid, true);
      hideRealValues(thread, info);
      thread.write(thread.long(2), info);
      thread.write(thread.long(4), new Uint8Array(RUSAGE_SIZE));
      if ((thread.int(3) & WNOWAIT) === 0) forgetChild(thread, pid);
      return result;
    });
  },
};
