/** The cores that Gyre may use, under `taskset` and in containers. */
import { assertEquals } from "@std/assert";
import { watchCores } from "../../../lib/tools/process/capacity.ts";
import { readCpuShare } from "../../../lib/tools/process/cpu_share.ts";

const shareWith = (files: Record<string, string>) =>
  readCpuShare((path) => files[path] ?? "");

Deno.test("only the idle time of the allowed cores counts", () => {
  const share = shareWith({
    "/proc/self/status": "Cpus_allowed_list:\t0,2-3\n",
  });
  let idle = [0, 0, 0, 0, 0];
  const spareCores = watchCores(share, () => idle);
  idle = [0, 100, 10, 0, 100];
  assertEquals(spareCores(100), 0.1);
});

const GROUPS = {
  v2: (usedMs: number) => ({
    "/proc/self/cgroup": "0::/jobs/mine\n",
    "/sys/fs/cgroup/jobs/mine/cpu.max": "max 100000\n",
    "/sys/fs/cgroup/jobs/cpu.max": "150000 100000\n",
    "/sys/fs/cgroup/jobs/cpu.stat": `usage_usec ${usedMs * 1e3}\n`,
    "/sys/fs/cgroup/cpu.max": "800000 100000\n",
  }),
  "v1, seen as the root": (usedMs: number) => ({
    "/proc/self/cgroup": "3:cpuset:/x\n2:cpu,cpuacct:/docker/1f\n",
    "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "150000\n",
    "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
    "/sys/fs/cgroup/cpuacct/cpuacct.usage": `${usedMs * 1e6}\n`,
  }),
};

for (const [name, filesAfter] of Object.entries(GROUPS)) {
  Deno.test(`a host's idle cores don't count beyond the quota of a cgroup ${name}`, () => {
    let [usedMs, idleMs] = [700, 0];
    const share = readCpuShare((path) =>
      (filesAfter(usedMs) as Record<string, string>)[path] ?? ""
    );
    const spareCores = watchCores(share, () => Array(64).fill(idleMs));
    [usedMs, idleMs] = [825, 100];
    assertEquals(spareCores(100), 0.25);
  });
}

Deno.test("a cgroup without a quota limits nothing", () => {
  const { quota } = shareWith({
    "/proc/self/cgroup": "1:cpu:/\n0::/\n",
    "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n",
    "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
  });
  assertEquals(quota, undefined);
});

Deno.test("all cores count if a container numbers them anew", () => {
  let idle = [0, 0];
  const spareCores = watchCores({ cores: [6, 7] }, () => idle);
  idle = [100, 50];
  assertEquals(spareCores(100), 1.5);
});
