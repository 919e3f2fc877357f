/**
 * Finds the control groups with which Linux limits this process, as in a
 * container.
 */
import { spawnSync } from "node:child_process";
import { posix } from "node:path";

/** The folder in which Linux exposes the control groups. */
export const CGROUPS = "/sys/fs/cgroup";

/**
 * A line of `/proc/self/cgroup`, such as "2:cpu,cpuacct:/docker/1f". In version
 * 2, it names no controllers.
 */
const GROUP_LINE = /^\d+:(.*?):(\/.*)/;

/** Returns the text of a file, or "" if it is missing. */
export type Read = (path: string) => string;

/** A control group, with the version of its interface. */
export interface Group {
  version: 1 | 2;
  path: string;
}

/** Returns the groups whose limits apply to this process. */
export function findGroups(controller: "cpu" | "memory", read: Read): Group[] {
  return read("/proc/self/cgroup").split("\n").flatMap((line) => {
    const [, controllers, groupPath] = GROUP_LINE.exec(line) ?? [];
    if (controllers === undefined || groupPath === undefined) return [];
    const version = controllers === "" ? 2 : 1;
    const applies = version === 2 ||
      controllers.split(",").includes(controller);
    return applies
      ? withParents(groupPath).map((path) => ({ version, path }))
      : [];
  });
}

/**
 * Returns a group's path and all its ancestors. A parent's limit applies too,
 * and a container may see its own group as the root.
 */
function withParents(path: string): string[] {
  return path === "/" ? [path] : [path, ...withParents(posix.dirname(path))];
}

/**
 * Reads a file through `cat`, because Deno would need all permissions to read
 * `/proc` and `/sys`. The child has the same cores and groups as this process.
 */
export function readWithCat(path: string): string {
  return spawnSync("/bin/cat", [path], { encoding: "utf8" }).stdout ?? "";
}
