/** The CPU time that Linux lets this process use, under `taskset` or in a container. */
import { posix } from "node:path";
import process from "node:process";
import { CGROUPS, groupsOf, type Read, readWithCat } from "./cgroups.ts";

export interface CpuShare {
  /** The numbers of the cores that it may run on; missing if they aren't known. */
  cores?: readonly number[] | undefined;
  quota?: Quota | undefined;
}

/** The tightest limit of its control groups. */
export interface Quota {
  /** The CPU time per second, in cores. */
  cores: number;
  /** Returns the CPU time that the group has used so far, in ms. */
  usedMs(): number;
}

let own: CpuShare | undefined;

export function cpuShare(): CpuShare {
  return own ??= process.platform === "linux" ? shareIn(readWithCat) : {};
}

export function shareIn(read: Read): CpuShare {
  const [, list] = /^Cpus_allowed_list:\s*(\S+)/m
    .exec(read("/proc/self/status")) ?? [];
  const cores = list?.split(",").flatMap((range) => {
    const [from, to = from] = range.split("-").map(Number) as [number, number?];
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  });
  const quotas = groupsOf("cpu", read).map(({ version, path }) =>
    (version === 2 ? quotaInV2 : quotaInV1)(path, read)
  );
  const [quota] = quotas.filter(({ cores }) => cores > 0)
    .sort((a, b) => a.cores - b.cores);
  return { cores, quota };
}

/** Without a quota, `cores` is not positive. */
function quotaInV2(group: string, read: Read): Quota {
  const file = (name: string) => read(posix.join(CGROUPS, group, name));
  const [us, periodUs] = file("cpu.max").split(" ");
  return {
    cores: Number(us) / Number(periodUs),
    usedMs: () =>
      Number(/^usage_usec (\d+)/m.exec(file("cpu.stat"))?.[1] ?? 0) / 1e3,
  };
}

function quotaInV1(group: string, read: Read): Quota {
  const number = (controller: string, name: string) =>
    Number(read(posix.join(CGROUPS, controller, group, name)));
  return {
    cores: number("cpu", "cpu.cfs_quota_us") /
      number("cpu", "cpu.cfs_period_us"),
    usedMs: () => number("cpuacct", "cpuacct.usage") / 1e6,
  };
}
