/**
 * Inspects a traced thread's file descriptors through copies in Gyre's own
 * process, to find out whether a system call would block.
 */
import { libc, syscall } from "../libc.ts";
import { FCNTL, FILE_TYPE, getLong, OPEN, viewOf } from "../linux.ts";
import type { Thread } from "../tasks.ts";
import { STAT, SYSCALL } from "../x86_64.ts";

/** The numbers of `/dev/random` and `/dev/urandom`. */
const RANDOM_DEVICES = [0x108, 0x109];
const FSTAT = BigInt(SYSCALL.fstat);
const stat = new Uint8Array(256);
const statView = viewOf(stat);
/** Room for the array of `poll`, with two integers for each descriptor. */
let polled = new Int32Array(64);

/**
 * Returns a copy of a descriptor, which the caller must close; -1 if there is
 * no such descriptor.
 */
export function copyDescriptor(thread: Thread, fd: number): number {
  return syscall("pidfd_getfd", thread.process.pidfd, fd);
}

/**
 * Closes a copy. For a pipe or socket that the node has created, this also
 * waits until no process that Gyre is forking holds a copy, which would keep it
 * open.
 */
export function closeCopy({ node }: Thread, copy: number): void {
  const inode = channelInodeOf(copy);
  libc.close(copy);
  if (inode !== undefined && !node.streamInodes.includes(inode)) {
    node.forks.awaitExecs();
  }
}

/** Returns the inode of a pipe or socket; `undefined` for other descriptors. */
export function channelInodeOf(fd: number): number | undefined {
  const type = loadStat(fd);
  const isChannel = type === FILE_TYPE.PIPE || type === FILE_TYPE.SOCKET;
  return isChannel ? getLong(statView, STAT.inode) : undefined;
}

/**
 * Whether a call on a descriptor may wait. That is false for an invalid one.
 */
export function isBlocking(copy: number): boolean {
  return (libc.fcntl(copy, FCNTL.GETFL, 0) & OPEN.NONBLOCK) === 0;
}

/** Makes calls on a thread's descriptor fail instead of waiting. */
export function setNonBlocking(thread: Thread, fd: number): void {
  const copy = copyDescriptor(thread, fd);
  libc.fcntl(copy, FCNTL.SETFL, OPEN.NONBLOCK);
  libc.close(copy);
}

/**
 * Tells regular files and random devices, which never block, from all other
 * descriptors.
 */
export function kindOf(copy: number): "file" | "random" | "other" {
  const type = loadStat(copy);
  if (type === FILE_TYPE.REGULAR) return "file";
  const isRandom = type === FILE_TYPE.DEVICE &&
    RANDOM_DEVICES.includes(getLong(statView, STAT.device));
  return isRandom ? "random" : "other";
}

/**
 * Whether one of some descriptors is ready or has an error.
 *
 * @param interests Each descriptor, followed by its events.
 */
export function isAnyReady(interests: readonly number[]): boolean {
  const { length } = interests;
  if (length > polled.length) polled = new Int32Array(length);
  for (let i = 0; i < length; i++) polled[i] = interests[i]!;
  // The watchdog's timer signal makes `poll` fail only if nothing is ready.
  return libc.poll(polled, BigInt(length / 2), 0) > 0;
}

/** Closes the copies in a list for {@linkcode isAnyReady}. */
export function closeAll(thread: Thread, interests: readonly number[]): void {
  interests.forEach((copy, i) => {
    if (i % 2 === 0) closeCopy(thread, copy);
  });
}

/**
 * Fills `stat`, and returns the type of the file; `undefined` for an invalid
 * descriptor.
 */
function loadStat(fd: number): number | undefined {
  if (libc.syscallInto(FSTAT, fd, stat) !== 0) return undefined;
  return statView.getUint32(STAT.mode, true) & FILE_TYPE.MASK;
}
