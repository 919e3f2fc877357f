/** A `kafka` workload that measures the delay of polls. */
import { kafkaWorkload, type Workload } from "../lib/testing/sim/mod.ts";

/**
 * Creates a workload that uses the same logs for the whole run, and polls them from
 * the beginning.
 */
export function lastingLogs(count: number): Workload {
  return {
    ...kafkaWorkload,
    generate(random, index) {
      const key = `k${random.int(count)}`;
      return random.chance(0.5)
        ? { f: "send", key, value: index }
        : { f: "poll", value: { [key]: 0 } };
    },
  };
}
