/** The memory that Gyre may use in containers. */
import { assertEquals } from "@std/assert";
import { readMemoryShare } from "../../../lib/tools/process/memory_share.ts";

const HOST = { totalBytes: 9000, freeBytes: () => 5000 };

/** The groups of a process, their files, and its total and free memory. */
const CASES: Record<string, [string, Record<string, string>, number[]]> = {
  "cached files count as free in cgroup v2": ["0::/\n", {
    "memory.max": "2000\n",
    "memory.current": "1900\n",
    "memory.stat": "file 900\ninactive_file 300\nactive_file 200\n",
  }, [2000, 600]],
  "a container may see its cgroup v1 as the root": [
    "4:memory:/docker/1f\n0::/\n",
    {
      "memory/memory.limit_in_bytes": "2000\n",
      "memory/memory.usage_in_bytes": "1500\n",
      "memory/memory.stat": "inactive_file 7\ntotal_inactive_file 100\n",
    },
    [2000, 600],
  ],
  "a parent with a higher limit may have less room": ["0::/a/b/c\n", {
    "a/b/c/memory.max": "max\n",
    "a/b/memory.max": "2000\n",
    "a/b/memory.current": "100\n",
    "a/memory.max": "4000\n",
    "a/memory.current": "3700\n",
  }, [2000, 300]],
  "the host's figures apply without a limit": ["4:memory:/\n0::/\n", {
    "memory/memory.limit_in_bytes": "9223372036854771712\n",
  }, [9000, 5000]],
};

for (const [name, [groups, files, expected]] of Object.entries(CASES)) {
  Deno.test(`memory: ${name}`, () => {
    const read = (path: string) =>
      path === "/proc/self/cgroup"
        ? groups
        : files[path.replace("/sys/fs/cgroup/", "")] ?? "";
    const { totalBytes, freeBytes } = readMemoryShare(read, HOST);
    assertEquals([totalBytes, freeBytes()], expected);
  });
}
