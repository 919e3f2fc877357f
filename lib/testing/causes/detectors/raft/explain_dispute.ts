/** Finds the broken rules that kept a write from the operation which has missed it. */
import type { RaftCause } from "../cause.ts";
import { blameKeepers, blameSkippers } from "./blame_followers.ts";
import { blameLackingLeader, blameRivalLeaders } from "./blame_leaders.ts";
import type { Dispute } from "./disputes.ts";
import type { Entry } from "./events.ts";
import { findEntry, holds, isCopy } from "./log_contents.ts";
import type { LogFacts } from "./log_facts.ts";
import { findServer, listRivals, type Server } from "./server.ts";
import { type NewEntry, selectEntriesOf } from "./write_entries.ts";

/** Returns the broken rules that concern the entry of a disputed write. */
export function explainDispute(
  dispute: Dispute,
  newEntries: readonly NewEntry[],
  facts: LogFacts,
): RaftCause[] {
  const victim = findServer(dispute.victim, facts);
  if (victim === undefined) return [];
  const witness = findServer(dispute.witness, facts);
  const causes: RaftCause[] = [];
  for (const entry of selectEntriesOf(dispute, newEntries)) {
    const rivals = listRivals(victim, entry, facts);
    const isMissing = rivals.length > 0 || !holds(victim.log, entry, facts);
    const atStake = isMissing ? [entry, ...rivals] : [];
    const found = [
      ...atStake.flatMap((one) => explainAbsence(victim, one, facts)),
      ...blameSkippers(victim, entry, facts)
        .filter(({ node }) => victim.nodes.includes(node)),
      ...witness ? explainPresence(witness, victim, entry, facts) : [],
    ];
    // The victim's server had this copy of the write, so the loss of another explains nothing.
    if (!isMissing && found.length === 0) return [];
    causes.push(...found);
  }
  return causes;
}

/** Finds the leaders that took an entry from a server's log, and the followers whose mistakes let them. */
function explainAbsence(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  const losses = blameLackingLeader(server, entry, facts);
  return [
    ...blameRivalLeaders(server, entry, facts),
    ...losses,
    ...losses.length > 0 ? blameSkippers(server, entry, facts) : [],
  ];
}

/** Finds the broken rules by which the witness's server had an entry that it should have given up. */
function explainPresence(
  witness: Server,
  victim: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  const other = findEntry(victim.log, entry.index, facts);
  const isReplaced = other !== undefined && !isCopy(other, entry, facts);
  return [
    ...isReplaced ? blameLackingLeader(witness, other, facts) : [],
    ...blameKeepers(witness, entry, facts),
  ];
}
