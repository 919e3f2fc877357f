/** Finds the control groups with which Linux limits this process, as in a container. */
import { spawnSync } from "node:child_process";
import { posix } from "node:path";

export const CGROUPS = "/sys/fs/cgroup";

/** A line of `/proc/self/cgroup`, such as "2:cpu,cpuacct:/docker/1f". In version 2, it names no controllers. */
const GROUP_LINE = /^\d+:(.*?):(\/.*)/;

/** Returns the text of a file, or "" if it is missing. */
export type Read = (path: string) => string;

export interface Group {
  version: 1 | 2;
  path: string;
}

/** Returns the groups whose limits apply to this process. */
export function findGroups(controller: "cpu" | "memory", read: Read): Group[] {
  return read("/proc/self/cgroup").split("\n").flatMap((line) => {
    const [, controllers, own] = GROUP_LINE.exec(line) ?? [];
    if (controllers === undefined || own === undefined) return [];
    const version = controllers === "" ? 2 : 1;
    const applies = version === 2 ||
      controllers.split(",").includes(controller);
    return applies ? withParents(own).map((path) => ({ version, path })) : [];
  });
}

/** A parent's limit applies, too. A container may also see its own group as the root. */
function withParents(path: string): string[] {
  return path === "/" ? [path] : [path, ...withParents(posix.dirname(path))];
}

/** Deno needs all permissions to read `/proc` and `/sys`. A child has the same cores and groups. */
export function readWithCat(path: string): string {
  return spawnSync("/bin/cat", [path], { encoding: "utf8" }).stdout ?? "";
}
