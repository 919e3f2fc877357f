/** The random faults of a run. */
import type { LinkedOptions } from "../../lib/testing/sim/link.ts";
import type { FaultKind } from "../../lib/testing/trace/fault.ts";

/**
 * Returns the distinct kinds of a run's faults. The option `faults` has either
 * kinds or, once the run was extended, the individual faults.
 */
export function faultKinds({ faults = [] }: LinkedOptions): FaultKind[] {
  const kinds = faults.map((fault) =>
    typeof fault === "string" ? fault : fault.kind
  );
  return [...new Set(kinds)];
}
