/**
 * System calls that read and write. The kernel performs them as soon as they
 * can't block. Gyre tests that on its own copy of the descriptor, and then
 * returns `REAL`, which leaves the call to the kernel.
 */
import { Buffer } from "node:buffer";
import { Unsupported } from "../../guest.ts";
import { IOVEC, libc } from "../libc.ts";
import { ERRNO, getLong, PIPE_BUF, POLL, STDIN } from "../linux.ts";
import { type Outcome, REAL, type Wait } from "../outcome.ts";
import { randomBytes, type Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import { REGISTERS, SYSCALL } from "../x86_64.ts";
import {
  closeCopy,
  copyDescriptor,
  isAnyReady,
  isBlocking,
  kindOf,
} from "./descriptors.ts";
import { checkDestination } from "./sockets.ts";

const MSG_DONTWAIT = 0x40;
/** The most buffers in one `readv` or `writev`. */
const IOV_MAX = 1024;
/**
 * The start of `struct msghdr`, which has the address of the destination and
 * its length.
 */
const MSGHDR = { size: 12, name: 0, nameLength: 8 };
/** The most bytes that one call gets from a source of randomness. */
const MAX_RANDOM_BYTES = 1 << 16;
/** The most bytes that one call may write to a pipe. */
const MAX_WRITE_BYTES = 1 << 28;
/**
 * Filling a pipe with short writes takes this long, in ns, so that time passes
 * in a loop that only prints.
 */
const FULL_PIPE_NS = 20e6;

/** A range of a thread's memory. */
type Span = readonly [address: number, length: number];

const leaveToKernel = (): Outcome => REAL;

/**
 * Lets the call run once a descriptor is ready, and then closes Gyre's copy of
 * the descriptor.
 */
function whenReady(thread: Thread, copy: number, event: number): Outcome {
  const interests = [copy, event];
  if (isAnyReady(interests) || !isBlocking(copy)) {
    closeCopy(thread, copy);
    return REAL;
  }
  return {
    untilNs: Infinity,
    isReady: () => isAnyReady(interests),
    finish: leaveToKernel,
    release: () => closeCopy(thread, copy),
  };
}

/**
 * Returns a wait for room in a pipe, if a thread was interrupted in a blocked
 * write. The seccomp filter doesn't stop a thread for a short write, so only an
 * interrupt reveals that such a write blocks.
 */
export function awaitRoom(thread: Thread): Wait | undefined {
  thread.loadRegisters();
  const wasBlockedInWrite = thread.get(REGISTERS.call) === SYSCALL.write &&
    thread.get(REGISTERS.result) === -ERRNO.ERESTARTSYS;
  if (!wasBlockedInWrite) return undefined;
  return {
    untilNs: thread.node.clock.ns + FULL_PIPE_NS,
    isImposed: true,
    finish: () =>
      whenReady(thread, copyDescriptor(thread, thread.int(0)), POLL.OUT),
  };
}

/**
 * Lets a call on a socket run once that is ready, unless its flags say not to
 * wait.
 */
function whenSocketReady(
  thread: Thread,
  flags: number,
  event: number,
): Outcome {
  if (flags & MSG_DONTWAIT) return REAL;
  return whenReady(thread, copyDescriptor(thread, thread.int(0)), event);
}

function fillRandom(thread: Thread, [address, length]: Span): number {
  const bytes = randomBytes(thread.node, Math.min(length, MAX_RANDOM_BYTES));
  thread.write(address, bytes);
  return bytes.length;
}

/**
 * Handles a read. Gyre itself fills the buffer from a source of randomness, so
 * that the seed determines the bytes.
 *
 * @param firstSpan Returns the call's first buffer, which only such a read needs.
 */
function read(thread: Thread, firstSpan: (thread: Thread) => Span): Outcome {
  if (thread.int(0) === STDIN) thread.process.readsInput = true;
  const copy = copyDescriptor(thread, thread.int(0));
  const kind = kindOf(copy);
  if (mayBlock(kind)) return whenReady(thread, copy, POLL.IN);
  closeCopy(thread, copy);
  return kind === "random" ? fillRandom(thread, firstSpan(thread)) : REAL;
}

/** Whether a descriptor may make a call wait, as a pipe or a socket does. */
function mayBlock(kind: ReturnType<typeof kindOf>): boolean {
  return kind === "other";
}

function write(thread: Thread, spans: readonly Span[]): Outcome {
  const copy = copyDescriptor(thread, thread.int(0));
  const size = spans.reduce((sum, [, length]) => sum + length, 0);
  // A pipe that is ready only promises room for `PIPE_BUF` bytes.
  const mayBlockHalfway = size > PIPE_BUF && isBlocking(copy) &&
    mayBlock(kindOf(copy));
  if (!mayBlockHalfway) return whenReady(thread, copy, POLL.OUT);
  if (size > MAX_WRITE_BYTES) {
    closeCopy(thread, copy);
    throw new Unsupported(
      `writes more than ${MAX_WRITE_BYTES >> 20} MiB at once`,
    );
  }
  const parts = spans.map(([address, length]) => thread.read(address, length));
  return writeInPieces(thread, copy, Buffer.concat(parts));
}

/**
 * Performs a write that may not fit into its pipe. Each piece is written when
 * the reader has made room for it.
 */
function writeInPieces(thread: Thread, copy: number, bytes: Uint8Array): Wait {
  const interests = [copy, POLL.OUT];
  let written = 0;
  // A call that has written nothing is left to the kernel, which reports why.
  const endEarly = () => written > 0 ? written : REAL;
  const wait: Wait = {
    untilNs: Infinity,
    isReady: () => isAnyReady(interests),
    finish(reason) {
      if (reason === "signal") return endEarly();
      do {
        const piece = bytes.subarray(written, written + PIPE_BUF);
        const count = libc.write(copy, piece, BigInt(piece.length));
        if (count < 0) return endEarly();
        written += count;
      } while (written < bytes.length && isAnyReady(interests));
      return written < bytes.length ? wait : written;
    },
    release: () => closeCopy(thread, copy),
  };
  return wait;
}

/** Returns the buffer of `read` or `write`. */
function bufferOf(thread: Thread): Span {
  return [thread.long(1), thread.long(2)];
}

/** Returns the buffers of `readv` or `writev`. */
function vectorOf(thread: Thread): Span[] {
  const length = Math.max(0, Math.min(thread.int(2), IOV_MAX));
  const vector = thread.peek(thread.long(1), IOVEC.size * length);
  return Array.from({ length }, (_, i) => [
    getLong(vector, IOVEC.size * i + IOVEC.address),
    getLong(vector, IOVEC.size * i + IOVEC.length),
  ]);
}

function firstOfVector(thread: Thread): Span {
  return vectorOf(thread).find(([, length]) => length > 0) ?? [0, 0];
}

/** The handlers of the system calls that read and write. */
export const TRANSFER_CALLS: Handlers = {
  read: (thread) => read(thread, bufferOf),
  write: (thread) => write(thread, [bufferOf(thread)]),
  readv: (thread) => read(thread, firstOfVector),
  writev: (thread) => write(thread, vectorOf(thread)),
  recvfrom: (thread) => whenSocketReady(thread, thread.int(3), POLL.IN),
  recvmsg: (thread) => whenSocketReady(thread, thread.int(2), POLL.IN),
  sendto: (thread) =>
    checkDestination(thread, [thread.long(4), thread.int(5)]) ??
      whenSocketReady(thread, thread.int(3), POLL.OUT),
  sendmsg(thread) {
    const header = thread.peek(thread.long(1), MSGHDR.size);
    const address = getLong(header, MSGHDR.name);
    const length = header.getInt32(MSGHDR.nameLength, true);
    return checkDestination(thread, [address, length]) ??
      whenSocketReady(thread, thread.int(2), POLL.OUT);
  },
  getrandom: (thread) => fillRandom(thread, [thread.long(0), thread.long(1)]),
};
