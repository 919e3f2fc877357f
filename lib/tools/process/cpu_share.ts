/**
 * The CPU time that Linux lets this process use, under `taskset` or in a
 * container.
 */
import { posix } from "node:path";
import process from "node:process";
import { CGROUPS, findGroups, type Read, readWithCat } from "./cgroups.ts";

/** The limits on this process's use of the CPU. */
export interface CpuShare {
  /**
   * The numbers of the cores that the process may run on, if they are known.
   */
  cores?: readonly number[] | undefined;
  quota?: Quota | undefined;
}

/** The tightest CPU limit among the process's control groups. */
export interface Quota {
  /** The CPU time per second, in cores. */
  cores: number;
  /** Returns the CPU time that the group has used so far, in ms. */
  usedMs(): number;
}

/** Matches a line such as "Cpus_allowed_list: 0-3,6". */
const ALLOWED_CORES = /^Cpus_allowed_list:\s*(\S+)/m;
/** Matches the line of `cpu.stat` with a group's CPU time, in µs. */
const USAGE_US = /^usage_usec (\d+)/m;

let cached: CpuShare | undefined;

/** Returns the limits of this process. They are read only once. */
export function cpuShare(): CpuShare {
  cached ??= process.platform === "linux" ? readCpuShare(readWithCat) : {};
  return cached;
}

/** Reads the limits from `/proc` and `/sys`. */
export function readCpuShare(read: Read): CpuShare {
  const list = ALLOWED_CORES.exec(read("/proc/self/status"))?.[1];
  const cores = list?.split(",").flatMap(expandRange);
  const quotas = findGroups("cpu", read).map(({ version, path }) =>
    version === 2 ? readQuotaV2(path, read) : readQuotaV1(path, read)
  );
  const [tightest] = quotas.filter((quota) => quota !== undefined)
    .sort((a, b) => a.cores - b.cores);
  return { cores, quota: tightest };
}

/** Lists the numbers in a range such as "2-5" or "7". */
function expandRange(range: string): number[] {
  const [first, last = first] = range.split("-");
  const length = Number(last) - Number(first) + 1;
  return Array.from({ length }, (_, i) => Number(first) + i);
}

/** Reads the quota of a cgroup v2, if it has one. */
function readQuotaV2(group: string, read: Read): Quota | undefined {
  const readFile = (name: string) => read(posix.join(CGROUPS, group, name));
  const [quotaUs, periodUs] = readFile("cpu.max").split(" ");
  // The file is missing, or it has "max" for no limit.
  if (periodUs === undefined || quotaUs === "max") return undefined;
  return {
    cores: Number(quotaUs) / Number(periodUs),
    usedMs() {
      const usedUs = USAGE_US.exec(readFile("cpu.stat"))?.[1];
      return usedUs === undefined ? 0 : Number(usedUs) / 1e3;
    },
  };
}

/** Reads the quota of a cgroup v1, if it has one. */
function readQuotaV1(group: string, read: Read): Quota | undefined {
  const readNumber = (controller: string, name: string) =>
    Number(read(posix.join(CGROUPS, controller, group, name)));
  const quotaUs = readNumber("cpu", "cpu.cfs_quota_us");
  // A missing file reads as 0, and -1 means no limit.
  if (quotaUs <= 0) return undefined;
  return {
    cores: quotaUs / readNumber("cpu", "cpu.cfs_period_us"),
    usedMs: () => readNumber("cpuacct", "cpuacct.usage") / 1e6,
  };
}
