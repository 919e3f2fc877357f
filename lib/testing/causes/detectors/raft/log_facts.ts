/** Collects all that is known about the logs of a run. */
import type { MessageTable } from "../../messages/table.ts";
import { Deliveries } from "./deliveries.ts";
import type { RaftEvents } from "./events.ts";
import { type LeaderLogs, readLeaderLogs } from "./leader_logs.ts";

/** The leaders' logs, and the entries that have reached each node. */
export interface LogFacts extends LeaderLogs {
  events: RaftEvents;
  deliveries: Deliveries;
  table: MessageTable;
}

/** Returns the facts about a run's logs, or `undefined` if they are in doubt. */
export function collectLogFacts(
  events: RaftEvents,
  table: MessageTable,
): LogFacts | undefined {
  if (!events.hasReadableLogs) return undefined;
  const logs = readLeaderLogs(events, table);
  return logs && { ...logs, events, table, deliveries: new Deliveries(events) };
}
