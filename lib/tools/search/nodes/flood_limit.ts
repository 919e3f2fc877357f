/**
 * Ends a simulation whose nodes flood each other with messages. The simulator's
 * own limit would take hours to reach.
 */
import { SIMULATION_DEFAULTS } from "../../../testing/sim/options.ts";
import type { Check } from "../../../testing/checkers/check.ts";
import { describeEndlessLoop } from "../../runner/retry_loops.ts";
import type { SimulationOptions } from "../../../testing/sim/mod.ts";
import type { TracedRetries } from "./traced_retries.ts";

/** The name of the check. A run that violates it gets no verdict. */
export const FLOOD = "flood";
/**
 * Each node may take this many steps in a simulated second, and more for each
 * request and peer.
 */
const MAX_STEPS = { perSecond: 10_000, perRequest: 8 };

/**
 * Adds a check that ends a simulation at a flood, or at an endless loop of
 * retries.
 *
 * Promise: A run with a flood or endless retries ends without a verdict.
 * Source: docs/troubleshooting.md#there-is-no-verdict
 *
 * @param share The fraction of the usual limit that applies.
 * @param retries The detector of endless retries, if the run has one.
 */
export function withFloodLimit(
  options: SimulationOptions,
  share = 1,
  retries?: TracedRetries,
): SimulationOptions {
  const {
    nodes = SIMULATION_DEFAULTS.nodes,
    operations = SIMULATION_DEFAULTS.operations,
    checks = [],
  } = options;
  const stepsPerNode = MAX_STEPS.perSecond +
    MAX_STEPS.perRequest * operations * nodes;
  const maxSteps = Math.ceil(share * nodes * stepsPerNode);
  const createCheck = (): Check => {
    let steps = 0;
    let sinceMs = 0;
    return {
      name: FLOOD,
      check(_, nowMs) {
        if (retries?.endless) return describeEndlessLoop(retries.endless);
        if (nowMs >= sinceMs + 1000) {
          steps = 0;
          sinceMs = nowMs;
        }
        steps++;
        if (steps <= maxSteps) return undefined;
        return `the nodes handled more than ${maxSteps} messages and timers within a second, too many to simulate`;
      },
    };
  };
  const ownChecks = typeof checks === "function" ? checks : () => checks;
  return { ...options, checks: () => [...ownChecks(), createCheck()] };
}
