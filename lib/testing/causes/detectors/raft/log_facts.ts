/** Collects all that is known about the logs of a run. */
import { Deliveries } from "./deliveries.ts";
import { listSplitTerms } from "./election_rules.ts";
import type { Acceptance, RaftRun } from "./events.ts";
import { type LeaderLogs, readLeaderLogs } from "./leader_logs.ts";
import { listMismatches } from "./mismatches.ts";

/** The leaders' logs, and the entries that have reached each node. */
export interface LogFacts extends RaftRun, LeaderLogs {
  deliveries: Deliveries;
  /** The terms that have more than one leader. */
  splitTerms: ReadonlySet<number>;
  /** The acceptances whose senders can't have had the previous entry. */
  mismatches: readonly Acceptance[];
}

/** Returns the facts about a run's logs, or `undefined` if they are in doubt. */
export function collectLogFacts(
  { events, table }: RaftRun,
): LogFacts | undefined {
  const logs = events.hasReadableLogs && readLeaderLogs(events, table);
  if (!logs) return undefined;
  const deliveries = new Deliveries(events);
  return {
    ...logs,
    events,
    table,
    deliveries,
    splitTerms: listSplitTerms(events),
    mismatches: listMismatches(events, logs, deliveries),
  };
}
