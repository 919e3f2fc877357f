/** Finds the way in which a crashed node has ended, in the report of its observer. */
import { findCrash, hasStack } from "../diagnosis/analysis/node_error.ts";
import type { NodeEnd } from "../diagnosis/analysis/source_lines.ts";
import { lastProcess, type ObservedRun } from "./observed_run.ts";
import type { Quoter } from "./quoter.ts";

/** Matches a line that creates an error without throwing it, as in "reject(new Error(…))". */
const ONLY_CREATES = /^(?!.*\bthrow\b).*Error\(/;

/** Returns an exit or an unhandled rejection, if one of them explains the run's crash. */
export function findNodeEnd(
  run: ObservedRun,
  addSourceText: Quoter,
): NodeEnd | undefined {
  const crash = findCrash(run.result);
  if (crash === undefined) return undefined;
  const { exit = [], unhandled } = lastProcess(run, crash.node)?.report ?? {};
  if (unhandled) {
    const [source] = (crash.stack ?? []).map(addSourceText);
    return {
      kind: "unhandled",
      stack: unhandled.call ? [addSourceText(unhandled.call)] : [],
      isThrown: source !== undefined && !ONLY_CREATES.test(source.code ?? ""),
    };
  }
  // A program may log an error's stack, and then exit. That stack says more.
  if (exit.length === 0 || hasStack(crash)) return undefined;
  return { kind: "exit", stack: exit.map(addSourceText) };
}
