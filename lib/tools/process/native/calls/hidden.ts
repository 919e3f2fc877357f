/**
 * System calls that can't be simulated. Programs are told that they don't
 * exist, and most use older ones.
 */
import { ERRNO } from "../linux.ts";
import type { Handler, Handlers } from "./handler.ts";
import type { CallName } from "../x86_64.ts";

/**
 * A program that makes this many further calls has found another way, as
 * Node.js does without io_uring.
 */
const CALLS_TO_GO_ON = 50;

/**
 * Creates a handler that pretends that the kernel lacks a call, and records the
 * refusal.
 *
 * @param options `isProbe` says that the C library tries the call in every
 * program.
 */
function hidden(name: CallName, { isProbe = false } = {}): [CallName, Handler] {
  return [name, ({ node }) => {
    const callsAtRefusal = node.calls;
    node.refused({
      kind: "call",
      name,
      // A getter, because only the program's later calls show whether it goes on.
      get isProbe(): boolean {
        return isProbe || node.calls > callsAtRefusal + CALLS_TO_GO_ON;
      },
    });
    return -ERRNO.ENOSYS;
  }];
}

export const HIDDEN_CALLS: Handlers = Object.fromEntries([
  hidden("rseq", { isProbe: true }),
  hidden("clone3", { isProbe: true }),
  hidden("io_uring_setup"),
  hidden("sendmmsg"),
  hidden("epoll_pwait2"),
  hidden("futex_waitv"),
]);
