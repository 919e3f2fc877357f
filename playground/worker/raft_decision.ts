/**
 * Distinguishes the steps in which a Raft node decides something, such as a
 * vote or a new log entry, from routine steps such as heartbeats.
 */
import type { NodeSnapshot, Snapshot } from "../../lib/testing/sim/mod.ts";
import { lastTermOf, replicaOf } from "./replica.ts";

// Both patterns match from "src" to the end of a trace line. They leave out the time
// and the message's number, so that a repeated answer gives the same text.
/** Matches a granted real vote, or a refused vote or pre-vote. */
const VOTE =
  /"src".*(?:"preVote":false,"voteGranted":true|"voteGranted":false).*/;
/** Matches a follower's refusal of a leader whose term is over. */
const REFUSAL_OF_OLD_LEADER =
  /"src".*"success":false,"matchIndex":0,"prevLogIndex":0,"conflictIndex":0.*/;
/** The number of trace lines within which the same answer is a repetition. */
const RECENT_LINES = 1000;

/**
 * Whether a node has decided something between two states. The first answer to a
 * request for a vote, or to an outdated leader, counts as a decision.
 */
export function hasDecided(
  from: Snapshot,
  to: Snapshot,
  trace: readonly string[],
): boolean {
  const fingerprint = ({ nodes }: Snapshot) =>
    nodes.map(listDecisionFields).join(" ");
  if (fingerprint(from) !== fingerprint(to)) return true;
  return trace.slice(from.events, to.events).some((line) => {
    const answer = findDecisiveAnswer(line, to);
    if (answer === undefined) return false;
    const firstRecent = Math.max(0, from.events - RECENT_LINES);
    return !trace.slice(firstRecent, from.events)
      .some((earlier) => earlier.endsWith(answer));
  });
}

function findDecisiveAnswer(
  line: string,
  { nodes }: Snapshot,
): string | undefined {
  const refusal = REFUSAL_OF_OLD_LEADER.exec(line)?.[0];
  if (refusal !== undefined) return refusal;
  const vote = VOTE.exec(line)?.[0];
  if (vote === undefined) return undefined;
  const { dest, body } = JSON.parse(line);
  const candidate = replicaOf(nodes.find(({ id }) => id === dest));
  // The answer decides nothing if the candidate has stopped counting votes, or
  // if it only tells the candidate of a later term.
  const isMoot = candidate?.votes === undefined || body.term > candidate.term;
  return isMoot ? undefined : vote;
}

/** Returns the values that change with each decision of a node. */
function listDecisionFields(node: NodeSnapshot): unknown[] {
  const replica = replicaOf(node);
  if (replica === undefined) return [node.state];
  const { role, term, votes, lastIndex, commitIndex } = replica;
  // Committing is the leader's decision; followers only learn of it.
  const committed = role === "leader" ? commitIndex : 0;
  const lastTerm = lastTermOf(replica);
  return [node.state, role, term, votes, lastIndex, lastTerm, committed];
}
