/** Finds out which kinds of bugs the run of a traced node could show. */
import type { Coverage, LockCoverage } from "../../languages/runtime.ts";
import { executableOf } from "./executable.ts";
import type { Tasks } from "./tasks.ts";

/**
 * Describes the process that reads the node's input. The node's other processes
 * are only wrappers and helpers.
 *
 * @param hasBreakpoints Whether this machine stops a thread at a hardware
 * breakpoint.
 */
export function findCoverage(
  { processes }: Tasks,
  hasBreakpoints: () => boolean,
): Coverage | undefined {
  const reader = processes.find(({ readsInput }) => readsInput) ??
    processes.at(-1);
  if (reader === undefined) return undefined;
  const { pid, breakpoints, hasThreads = false } = reader;
  const { runtime, detectsRaces, lockSites } = executableOf(pid);
  const findLockCoverage = (): LockCoverage => {
    if (breakpoints?.hits) return "stopped";
    if (lockSites.flat().length === 0) return "none-found";
    return hasBreakpoints() ? "not-reached" : "no-breakpoints";
  };
  return {
    runtime: runtime?.name,
    hasObserver: processes.some(({ pid }) =>
      executableOf(pid).runtime?.observer
    ),
    machine: "traced",
    detectsRaces,
    hasThreads,
    locks: findLockCoverage(),
  };
}
