/**
 * System calls that start, name, end and collect threads and processes.
 * Programs see only virtual ids: `id` is virtual, and `pid` and `tid` are real.
 *
 * A handler returns the call's result, a wait, `REAL` to let the kernel perform
 * the call, or a function that changes the kernel's result afterwards.
 */
import { PARENT_ID } from "../../process_ids.ts";
import { libc } from "../libc.ts";
import { ERRNO, EVENT, ints, PTRACE, SIGINFO, viewOf } from "../linux.ts";
import { hideRealValues } from "../signals.ts";
import { type After, type Outcome, REAL } from "../outcome.ts";
import { findChild, hasLeft, type Process, type Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import type { Position } from "../tracee.ts";
import { CLONE, REGISTERS, SYSCALL } from "../x86_64.ts";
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
  const tid = readStartedTid(parent);
  parent.loadRegisters();
  // `fork` and `vfork` have no flags.
  const isClone = parent.get(REGISTERS.call) === SYSCALL.clone;
  const flags = isClone ? parent.int(CLONE.flags) : 0;
  const child = flags & CLONE_THREAD
    ? node.tasks.addThread(tid, node, process)
    : node.tasks.addProcess(tid, node, process);
  child.waitFully();
  if (child.process === process) process.hasThreads = true;
  // The child's virtual id replaces the real one, in memory and as the result.
  if (flags & CLONE_PARENT_SETTID) {
    parent.write(parent.long(CLONE.parentTid), ints(child.id));
  }
  if (flags & CLONE_CHILD_SETTID) {
    child.write(parent.long(CLONE.childTid), ints(child.id));
  }
  parent.after = () => child.id;
  if (event === EVENT.VFORK) waitUntil(parent, () => hasLeft(child.process));
}

/** Asks the kernel for the id of the task that a thread has just started. */
function readStartedTid(parent: Thread): number {
  const message = new Uint8Array(8);
  libc.ptraceInto(PTRACE.GETEVENTMSG, parent.tid, 0n, message);
  return viewOf(message).getInt32(0, true);
}

/** Keeps a thread stopped until a condition holds, whatever signals it gets. */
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
 * @param flags The call's options, such as `WNOHANG`.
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
    if (wantsAny) return thread.int(position); // the argument stays as it is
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

/**
 * Forgets a child that has been collected, and returns its virtual id. Any
 * other value, such as 0 or an error number, is returned unchanged.
 */
function forgetChild({ process }: Thread, pid: number): number {
  const child = findChild(process, pid);
  if (child !== undefined) process.children.delete(child);
  return child?.id ?? pid;
}

/** Zeroes a child's resource usage, which would differ from run to run. */
function hideUsage(thread: Thread, address: number): void {
  thread.write(address, new Uint8Array(RUSAGE_SIZE));
}

/** Handles `wait4(pid, status, options, usage)`. */
function wait4(thread: Thread): Outcome {
  const id = thread.int(0);
  const flags = thread.int(2);
  const usageAddress = thread.long(3);
  return awaitChild(thread, 0, id, flags, (pid) => {
    if (pid > 0) hideUsage(thread, usageAddress);
    return forgetChild(thread, pid);
  });
}

/** Handles `waitid(idType, id, info, options, usage)`. */
function waitid(thread: Thread): Outcome {
  const namesOneChild = thread.int(0) === P_PID;
  const id = namesOneChild ? thread.int(1) : 0;
  const infoAddress = thread.long(2);
  const flags = thread.int(3);
  const usageAddress = thread.long(4);
  return awaitChild(thread, 1, id, flags, (result) => {
    if (result !== 0) return result;
    const info = thread.read(infoAddress, SIGINFO.size);
    const pid = viewOf(info).getInt32(SIGINFO.pid, true);
    hideRealValues(thread, info);
    thread.write(infoAddress, info);
    hideUsage(thread, usageAddress);
    const collectsChild = (flags & WNOWAIT) === 0;
    if (collectsChild) forgetChild(thread, pid);
    return result;
  });
}

/** The handlers, by the name of their system call. */
export const PROCESS_CALLS: Handlers = {
  getpid: ({ process }) => process.id,
  gettid: ({ id }) => id,
  getppid: ({ process }) => process.parent?.id ?? PARENT_ID,
  // The kernel must perform this call. Only its result, the thread's id, changes.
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
    const group = thread.int(1);
    process.group = group === 0 ? process.id : group;
    return 0;
  },
  prlimit64(thread) {
    const id = thread.int(0);
    if (id === 0) return REAL; // the caller's own limits
    const process = findProcess(thread, id);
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
  wait4,
  waitid,
};
