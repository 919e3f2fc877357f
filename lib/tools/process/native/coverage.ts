/** Finds out which kinds of bugs the run of a traced node could show. */
import type { Coverage } from "../../languages/runtime.ts";
import { executableOf } from "./executable.ts";
import type { Tasks } from "./tasks.ts";

/**
 * Describes the process that reads the node's input. The others are its wrappers and helpers.
 *
 * @param hasBreakpoints Whether this machine stops a thread at a hardware breakpoint.
 */
export function coverageOf(
  { processes }: Tasks,
  hasBreakpoints: () => boolean,
): Coverage | undefined {
  const reader = processes.find((one) => one.readsInput) ?? processes.at(-1);
  if (reader === undefined) return undefined;
  const { pid, breakpoints, hasThreads = false } = reader;
  const { runtime, detectsRaces, lockSites } = executableOf(pid);
  const locks = breakpoints?.hits
    ? "stopped"
    : lockSites.flat().length === 0
    ? "none-found"
    : hasBreakpoints()
    ? "not-reached"
    : "no-breakpoints";
  const machine = "traced";
  return { runtime: runtime?.name, machine, detectsRaces, hasThreads, locks };
}
