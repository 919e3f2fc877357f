/** Finds the reason why a run that has ended without a failure is no pass either. */
import type { SimulationResult } from "../../lib/testing/sim/mod.ts";

/** Returns that reason as a clause, or `undefined` if the checks have decided. */
export function findDoubt(
  { history, findings }: Pick<SimulationResult, "history" | "findings">,
): string | undefined {
  // The simulator's own few requests at the end are too few to test a node.
  const hasRequests = history.some(({ probe, final }) => !probe && !final);
  if (!hasRequests) return "no client has sent requests in this run";
  return findings.find(({ outcome }) => outcome === "unknown")?.text;
}
