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

let cached: CpuShare | undefined;

/** Returns the limits of this process. They are read only once. */
export function cpuShare(): CpuShare {
  return cached ??= process.platform === "linux"
    ? readCpuShare(readWithCat)
    : {};
}

/** Reads the limits from `/proc` and `/sys`. */
export function readCpuShare(read: Read): CpuShare {
  const [, list] = /^Cpus_allowed_list:\s*(\S+)/m
    .exec(read("/proc/self/status")) ?? [];
  const cores = list?.split(",").flatMap(expandRange);
  const quotas = findGroups("cpu", read).map(({ version, path }) =>
    version === 2 ? readQuotaV2(path, read) : readQuotaV1(path, read)
  );
  const [quota] = quotas.filter(({ cores }) => cores > 0)
    .sort((a, b) => a.cores - b.cores);
  return { cores, quota };
}

/** Lists the numbers in a range such as "2-5" or "7". */
function expandRange(range: string): number[] {
  const [first, last = first] = range.split("-");
  const length = Number(last) - Number(first) + 1;
  return Array.from({ length }, (_, i) => Number(first) + i);
}

/** Reads the quota of a cgroup v2. Without a quota, `cores` is not positive. */
function readQuotaV2(group: string, read: Read): Quota {
  const file = (name: string) => read(posix.join(CGROUPS, group, name));
  const [us, periodUs] = file("cpu.max").split(" ");
  return {
    cores: Number(us) / Number(periodUs),
    usedMs: () =>
      Number(/^usage_usec (\d+)/m.exec(file("cpu.stat"))?.[1] ?? 0) / 1e3,
  };
}

function readQuotaV1(group: string, read: Read): Quota {
  const number = (controller: string, name: string) =>
    Number(read(posix.join(CGROUPS, controller, group, name)));
  return {
    cores: number("cpu", "cpu.cfs_quota_us") /
      number("cpu", "cpu.cfs_period_us"),
    usedMs: () => number("cpuacct", "cpuacct.usage") / 1e6,
  };
}
