/** Ends a run in which a user's `followUp` never stops, because that run would never end. */
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { WorkloadError } from "./workload_error.ts";

/** The most operations that may follow from one. That drains a long queue, yet takes only seconds. */
const MAX_FOLLOW_UPS = 2000;

type FollowUp = NonNullable<Workload["followUp"]>;

/** Wraps the `followUp` of one run. The result throws a `WorkloadError` beyond the limit. */
export function limitFollowUps(followUp: FollowUp): FollowUp {
  const chains = new Map<string, { length: number; waiting: number }>();
  return (entry, client) => {
    const operations = followUp(entry, client);
    // A chain starts with an operation that is no follow-up itself.
    const chain = getOrInsert(
      chains,
      client.id,
      () => ({ length: 0, waiting: 1 }),
    );
    chain.length += operations.length;
    chain.waiting += operations.length - 1;
    if (chain.waiting === 0) chains.delete(client.id);
    if (chain.length <= MAX_FOLLOW_UPS) return operations;
    throw new WorkloadError(
      `'followUp' has let more than ${MAX_FOLLOW_UPS} operations follow from one. It must end with [], whatever the program replies`,
    );
  };
}
