/** Runs a simulation twice, to find nodes that depend on more than the seed. */
import {
  Simulation,
  type SimulationOptions,
  type SimulationResult,
} from "../../../testing/sim/mod.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";

export type Listeners = Pick<SimulationOptions, "onTrace" | "onLog">;

/**
 * The first event in which two traces differ. A line is `undefined` if its
 * trace ended before that event.
 */
interface Difference {
  event: number;
  first: string | undefined;
  second: string | undefined;
}

/**
 * Runs a simulation twice. Returns the result of the first run, marked as
 * failed if the second run has a different trace.
 *
 * Promise: With `--twice`, both runs of a seed are identical.
 * Source: docs/reference/options.md#gyre-sim
 *
 * @param listeners The callbacks for the trace and the log of the first run.
 */
export async function runTwice(
  options: SimulationOptions,
  listeners: Listeners,
): Promise<SimulationResult> {
  const trace: string[] = [];
  const result = await new Simulation({
    ...options,
    ...listeners,
    onTrace(line) {
      trace.push(line);
      listeners.onTrace?.(line);
    },
  }).run();

  // Compare the second trace as it arrives, and keep its first differing line.
  let event = 0;
  let second: string | undefined;
  const again = await new Simulation({
    ...options,
    onTrace(line) {
      if (second !== undefined) return;
      if (line === trace[event]) event++;
      else second = line;
    },
  }).run();
  if (again.hash === result.hash) return result;
  return withDifference(result, { event, first: trace[event], second });
}

function withDifference(
  result: SimulationResult,
  { event, first, second }: Difference,
): SimulationResult {
  const line = first ?? second;
  if (line === undefined) throw new Error("Equal traces have different hashes");
  const { t: atMs }: TraceEvent = JSON.parse(line);
  const check = "repeatable";
  const text = [
    `the traces of two runs differ from event ${event} on:`,
    `  first  ${first ?? "nothing more"}`,
    `  second ${second ?? "nothing more"}`,
  ].join("\n");
  return {
    ...result,
    outcome: "fail",
    reasons: [...result.reasons, `${check}: ${text}`],
    violations: [...result.violations, { check, text, event, atMs }],
  };
}
