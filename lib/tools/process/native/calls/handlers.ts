/**
 * The system calls that stop a thread: those that can block, and those whose
 * results differ between runs.
 */
import type { Outcome } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handler } from "./handler.ts";
import { type CallName, REGISTERS, SYSCALL } from "../x86_64.ts";
import { CLOCK_CALLS } from "./clocks.ts";
import { FILE_CALLS } from "./files.ts";
import { FUTEX_CALLS } from "./futex.ts";
import { HIDDEN_CALLS } from "./hidden.ts";
import { HOST_CALLS } from "./host.ts";
import { POLL_CALLS } from "./polling.ts";
import { PROCESS_CALLS } from "./processes.ts";
import { SIGNAL_CALLS } from "./signals.ts";
import { SOCKET_CALLS } from "./sockets.ts";
import { TIMER_CALLS } from "./timers.ts";
import { TRANSFER_CALLS } from "./transfers.ts";

/**
 * All handlers. The seccomp filter tests the calls in this order, so the
 * frequent ones come first.
 */
const ALL = Object.entries({
  ...FUTEX_CALLS,
  ...TRANSFER_CALLS,
  ...CLOCK_CALLS,
  ...POLL_CALLS,
  ...FILE_CALLS,
  ...PROCESS_CALLS,
  ...SIGNAL_CALLS,
  ...TIMER_CALLS,
  ...SOCKET_CALLS,
  ...HOST_CALLS,
  ...HIDDEN_CALLS,
}) as [CallName, Handler][];

/** The system calls at which a thread must stop. */
export const HANDLED: readonly CallName[] = ALL.map(([name]) => name);

/** The handlers by the number of their system call. */
const HANDLERS: ReadonlyMap<number, Handler> = new Map(
  ALL.map(([name, handler]) => [SYSCALL[name], handler]),
);

/**
 * Decides on the system call at which the filter has stopped a thread. Its
 * registers must be loaded.
 */
export function handleCall(thread: Thread): Outcome {
  const call = thread.get(REGISTERS.call);
  const handler = HANDLERS.get(call);
  if (handler === undefined) {
    throw new Error(`system call ${call} has no handler`);
  }
  return handler(thread);
}
