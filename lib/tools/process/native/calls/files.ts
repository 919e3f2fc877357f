/** System calls that return the times of files, or map their code. */
import { patchRandomInstructions } from "../instructions.ts";
import { FILE_TYPE, longs } from "../linux.ts";
import type { Thread } from "../tasks.ts";
import type { Handler, Handlers } from "./handler.ts";
import type { Position } from "../tracee.ts";
import { STAT } from "../x86_64.ts";
import { readNs, TIME_SIZE, TIMESPEC, writeNs } from "./time_values.ts";

/**
 * The offsets of a file's inode, its mode, its time of modification, and its other times.
 */
interface Layout {
  inode: number;
  mode: number;
  modified: number;
  others: readonly number[];
}

const STAT_LAYOUT: Layout = { ...STAT, others: [STAT.accessed, STAT.changed] };
const STATX_LAYOUT: Layout = {
  inode: 32,
  mode: 28,
  modified: 112,
  others: [64, 80, 96],
};
/** The kernel's clock for files lags by up to this much, in ms. */
const LAG_MS = 20;
/** All directories have this time: one second into 1970. */
const DIRECTORY_TIME = longs(1, 0);

/**
 * Creates a handler that replaces the times in the result of a `stat` call:
 *
 * - A directory gets a fixed time. Other programs may write to it, and a
 *   runtime that saw a new time would search it again.
 * - A regular file that is older than the test keeps its time of modification.
 * - Any other file, such as a new one or a pipe, gets the node's present time.
 *
 * A file's other times are set to its time of modification.
 *
 * @param position The position of the argument with the result's address.
 */
function withVirtualTimes(position: Position, layout: Layout): Handler {
  return (thread) => (result) => {
    if (result !== 0) return result;
    const address = thread.long(position);
    const timeAddress = address + layout.modified;
    const mode = thread.peek(address + layout.mode, 2).getUint16(0, true);
    const type = mode & FILE_TYPE.MASK;
    if (type === FILE_TYPE.PIPE) {
      hideStreamInode(thread, address + layout.inode);
    }
    if (type === FILE_TYPE.DIRECTORY) {
      thread.write(timeAddress, DIRECTORY_TIME);
    } else if (
      type !== FILE_TYPE.REGULAR || isDuringTest(thread, timeAddress)
    ) {
      writeNs(thread, timeAddress, thread.node.clock.readWall(), TIMESPEC);
    }
    const time = thread.read(timeAddress, TIME_SIZE);
    for (const offset of layout.others) thread.write(address + offset, time);
    return result;
  };
}

/** Gives stdin, stdout and stderr the inodes 1 to 3, which stay right in a checkpoint's copies. */
function hideStreamInode(thread: Thread, address: number): void {
  const fd = thread.node.streamInodes.indexOf(thread.wordAt(address));
  if (fd !== -1) thread.write(address, longs(fd + 1));
}

/** Whether the real time at an address is after the start of the test. */
function isDuringTest(thread: Thread, timeAddress: number): boolean {
  const ms = readNs(thread, timeAddress, TIMESPEC) / 1e6;
  return ms > thread.node.realStartMs - LAG_MS;
}

export const FILE_CALLS: Handlers = {
  stat: withVirtualTimes(1, STAT_LAYOUT),
  fstat: withVirtualTimes(1, STAT_LAYOUT),
  lstat: withVirtualTimes(1, STAT_LAYOUT),
  newfstatat: withVirtualTimes(2, STAT_LAYOUT),
  statx: withVirtualTimes(4, STATX_LAYOUT),
  mmap: (thread) => (address) => {
    patchRandomInstructions(thread, address);
    return address;
  },
};
