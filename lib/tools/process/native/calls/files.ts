/** System calls that return the times of files, or map their code. */
import { patchRandomInstructions } from "../instructions.ts";
import { FILE_TYPE, longs } from "../linux.ts";
import type { Handler, Handlers } from "../tasks.ts";
import type { Position } from "../tracee.ts";
import { STAT } from "../x86_64.ts";
import { readNs, TIME_SIZE, TIMESPEC, writeNs } from "./time_values.ts";

/**
 * The offsets of a file's mode, its time of modification, and its other times.
 */
interface Layout {
  mode: number;
  modified: number;
  others: readonly number[];
}

const STAT_LAYOUT: Layout = { ...STAT, others: [STAT.accessed, STAT.changed] };
const STATX_LAYOUT: Layout = { mode: 28, modified: 112, others: [64, 80, 96] };
/** The kernel's clock for files lags by up to this much, in ms. */
const LAG_MS = 20;
/** All directories have this time: one second into 1970. */
const DIRECTORY_TIME = longs(1, 0);

/**
 * Gives a file that has changed during the test the node's present time.
 * Directories never change: other programs write to them, and runtimes then
 * search them again.
 *
 * @param position The position of the argument with the result's address.
 */
function withVirtualTimes(position: Position, layout: Layout): Handler {
  return (thread) => (result) => {
    if (result !== 0) return result;
    const { clock, realStartMs } = thread.node;
    const at = thread.long(position);
    const modified = at + layout.modified;
    const mode = thread.peek(at + layout.mode, 2).getUint16(0, true);
    const type = mode & FILE_TYPE.MASK;
    const modifiedMs = () => readNs(thread, modified, TIMESPEC) / 1e6;
    if (type === FILE_TYPE.DIRECTORY) {
      thread.write(modified, DIRECTORY_TIME);
    } else if (
      type !== FILE_TYPE.REGULAR || modifiedMs() > realStartMs - LAG_MS
    ) {
      writeNs(thread, modified, clock.readWall(), TIMESPEC);
    }
    const time = thread.read(modified, TIME_SIZE);
    for (const offset of layout.others) thread.write(at + offset, time);
    return result;
  };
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
