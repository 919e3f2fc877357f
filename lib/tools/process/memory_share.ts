/**
 * The memory that this process may use. Deno reports that of the host, even in
 * a container.
 */
import { freemem, totalmem } from "node:os";
import { posix } from "node:path";
import process from "node:process";
import { CGROUPS, findGroups, type Read, readWithCat } from "./cgroups.ts";

/** The total and the free memory within this process's limits. */
export interface MemoryShare {
  totalBytes: number;
  freeBytes(): number;
}

/**
 * The files of each version of cgroups. The usage includes cached files, which
 * Linux drops when it needs room.
 */
const FILES = {
  1: {
    folder: "memory",
    limit: "memory.limit_in_bytes",
    usage: "memory.usage_in_bytes",
    cached: /^total_(?:in)?active_file (\d+)/gm,
  },
  2: {
    folder: "",
    limit: "memory.max",
    usage: "memory.current",
    cached: /^(?:in)?active_file (\d+)/gm,
  },
};

let ownShare: MemoryShare | undefined;

/** Returns the memory of this process's container, or else that of the host. */
export function memoryShare(): MemoryShare {
  const host = { totalBytes: totalmem(), freeBytes: freemem };
  ownShare ??= process.platform === "linux"
    ? readMemoryShare(readWithCat, host)
    : host;
  return ownShare;
}

/** Applies the limits of this process's control groups to the host's memory. */
export function readMemoryShare(read: Read, host: MemoryShare): MemoryShare {
  const shares = [host];
  for (const { version, path } of findGroups("memory", read)) {
    const { folder, limit, usage, cached } = FILES[version];
    const readFile = (name: string) =>
      read(posix.join(CGROUPS, folder, path, name));
    const limitText = readFile(limit).trim();
    if (limitText === "" || limitText === "max") continue; // no limit
    const totalBytes = Number(limitText);
    const cachedBytes = () =>
      [...readFile("memory.stat").matchAll(cached)]
        .reduce((sum, [, bytes]) => sum + Number(bytes), 0);
    const freeBytes = () =>
      totalBytes - Number(readFile(usage)) + cachedBytes();
    if (totalBytes < host.totalBytes) shares.push({ totalBytes, freeBytes });
  }
  return {
    totalBytes: Math.min(...shares.map((share) => share.totalBytes)),
    freeBytes: () => Math.min(...shares.map((share) => share.freeBytes())),
  };
}
