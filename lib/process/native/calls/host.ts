/** System calls that ask about the machine, or reach beyond the node. */
import { Unsupported } from "../../guest.ts";
import { ERRNO, ints, longs } from "../linux.ts";
import { type Handlers, REAL, type Thread } from "../tasks.ts";

export const RUSAGE_SIZE = 144;
/** The machine that nodes see. With one core, programs that block a worker thread would hang. */
const CORES = 4;
const MEMORY_BYTES = 2 ** 33;
/** The unit of the result of `times`, in ns. */
const CLOCK_TICK_NS = 1e7;
const [AF_UNIX, AF_NETLINK] = [1, 16];
const MAX_ADDRESS = 110;
/** The C library asks these services for users and hosts, and reads files if they are missing. */
const NAME_SERVICES = /^\/(var\/)?run\/(nscd|systemd)\//;

/**
 * Decides on a call with a socket's address. Only the kernel may be asked, for
 * example for the network interfaces.
 *
 * @throws {Unsupported}
 */
export function checkAddress(
  thread: Thread,
  address: number,
): number | typeof REAL {
  if (address === 0) return REAL;
  const [family, , ...path] = thread.read(address, MAX_ADDRESS);
  if (family === AF_NETLINK) return REAL;
  if (family !== AF_UNIX) {
    const port = path[0]! << 8 | path[1]!;
    throw new Unsupported(`uses a network socket, with port ${port}`);
  }
  if (NAME_SERVICES.test(String.fromCharCode(...path))) return -ERRNO.ENOENT;
  throw new Unsupported("uses a Unix socket with an address");
}

/** Writes a call's answer to the address in one of its arguments. */
function answer(thread: Thread, position: number, bytes: Uint8Array): number {
  thread.write(thread.long(position), bytes);
  return 0;
}

export const HOST_CALLS: Handlers = {
  connect: (thread) => checkAddress(thread, thread.long(1)),
  bind: (thread) => checkAddress(thread, thread.long(1)),
  listen() {
    throw new Unsupported("listens on a network socket");
  },
  ptrace() {
    throw new Unsupported("traces a process, as debuggers and sanitizers do");
  },
  sched_getaffinity: (thread) => answer(thread, 2, longs(2 ** CORES - 1)) + 8,
  sched_setaffinity: () => 0,
  getcpu: (thread) => answer(thread, 0, ints(0)) + answer(thread, 1, ints(0)),
  getrusage: (thread) => answer(thread, 1, new Uint8Array(RUSAGE_SIZE)),
  times: (thread) =>
    answer(thread, 0, longs(0, 0, 0, 0)) +
    Math.floor(thread.node.clock.ns / CLOCK_TICK_NS),
  sysinfo(thread) {
    const uptimeS = Math.floor(thread.node.clock.ns / 1e9);
    const memory = [MEMORY_BYTES, MEMORY_BYTES / 2, 0, 0, 0, 0];
    const [loads, processes, highMemory, unit] = [[0, 0, 0], 1, [0, 0], 1];
    const fields = [uptimeS, loads, memory, processes, highMemory, unit];
    return answer(thread, 0, longs(...fields.flat()));
  },
};
