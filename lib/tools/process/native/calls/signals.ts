/**
 * System calls that send signals, or wait for them. A node can signal only its
 * own processes.
 */
import { Unsupported } from "../../guest.ts";
import { ERRNO, SIGINFO } from "../linux.ts";
import { hideRealValues, signalProcess, signalThread } from "../signals.ts";
import { REAL } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import { readTimeout } from "./time_values.ts";

const MAX_SIGNAL = 64;

export function readSignalSet(thread: Thread, address: number): bigint {
  return thread.peek(address, 8).getBigUint64(0, true);
}

const isSignal = (signal: number) => signal >= 0 && signal <= MAX_SIGNAL;

function killThread({ node }: Thread, id: number, signal: number): number {
  const target = node.tasks.findThread(id);
  if (!isSignal(signal)) return -ERRNO.EINVAL;
  if (target === undefined) return -ERRNO.ESRCH;
  // Signal 0 only tests whether the target exists.
  if (signal !== 0) signalThread(target, signal);
  return 0;
}

export const SIGNAL_CALLS: Handlers = {
  tgkill: (thread) => killThread(thread, thread.int(1), thread.int(2)),
  tkill: (thread) => killThread(thread, thread.int(0), thread.int(1)),
  kill(thread) {
    const { process, node: { tasks } } = thread;
    const [id, signal] = [thread.int(0), thread.int(1)];
    if (!isSignal(signal)) return -ERRNO.EINVAL;
    // A negative id names a process group, and 0 names the caller's own.
    const group = id === 0 ? process.group : -id;
    const targets = [...new Set([...tasks.processes, ...process.children])]
      .filter((target) => target.id === id || target.group === group);
    for (const target of targets) signalProcess(tasks, target, signal);
    return targets.length > 0 ? 0 : -ERRNO.ESRCH;
  },
  // Once a signal is pending, the kernel ends these calls at once.
  pause: () => ({ untilNs: Infinity, finish: () => REAL }),
  rt_sigsuspend: (thread) => ({
    untilNs: Infinity,
    blocked: readSignalSet(thread, thread.long(0)),
    finish: () => REAL,
  }),
  rt_sigtimedwait: (thread) => ({
    untilNs: readTimeout(thread, thread.long(2)),
    wanted: readSignalSet(thread, thread.long(0)),
    finish(reason) {
      if (reason === "timeout") return -ERRNO.EAGAIN;
      return (result) => {
        const info = thread.read(thread.long(1), SIGINFO.size);
        hideRealValues(thread, info);
        thread.write(thread.long(1), info);
        return result;
      };
    },
  }),
  signalfd4() {
    throw new Unsupported("reads signals with signalfd");
  },
};
