/** Measures the processes of a traced node. */
import { Buffer } from "node:buffer";
import type { Usage } from "../machine.ts";
import { cString, libc, readProc, readProcBytes } from "./libc.ts";
import { OPEN } from "./linux.ts";
import type { Tasks } from "./tasks.ts";
import { SYSCALL } from "./x86_64.ts";

/** The lines of `/proc/PID/status` with memory that no file backs, in KiB. */
const OWN_MEMORY = /^(?:RssAnon|RssShmem|VmSwap):\s+(\d+)/gm;
/** The position of an entry's length in `struct linux_dirent64`. */
const LENGTH_OFFSET = 16;
const entries = Buffer.alloc(1 << 15);

/** Adds up the memory, threads and open files of a node's processes. */
export function measureUsage({ processes, threads }: Tasks): Usage {
  const usage = { bytes: 0, threads: threads.length, files: 0 };
  for (const { pid } of processes) {
    usage.bytes += measureMemory(pid);
    usage.files += countFiles(pid);
  }
  return usage;
}

/** Returns the memory of a process that no file backs, in bytes. */
export function measureMemory(pid: number): number {
  let bytes = 0;
  for (const [, kib] of readProc(`${pid}/status`).matchAll(OWN_MEMORY)) {
    bytes += Number(kib) * 1024;
  }
  return bytes;
}

/** Reads the executable file of each of a node's processes. */
export function readExecutables({ processes }: Tasks): Uint8Array[] {
  return processes.map(({ pid }) => readProcBytes(`${pid}/exe`));
}

/**
 * Counts the entries of `/proc/PID/fd` through libc, because Deno would need
 * all permissions to list it.
 */
function countFiles(pid: number): number {
  const fd = libc.open(cString(`/proc/${pid}/fd`), OPEN.CLOEXEC);
  const call = BigInt(SYSCALL.getdents64);
  const size = BigInt(entries.length);
  let count = 0;
  for (;;) {
    const end = libc.syscallFilling(call, fd, entries, size);
    if (end <= 0) break;
    for (let at = 0; at < end; at += entries.readUInt16LE(at + LENGTH_OFFSET)) {
      count++;
    }
  }
  libc.close(fd);
  return Math.max(0, count - 2); // without . and ..
}
