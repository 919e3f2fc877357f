/** Finds the broken rules by which a follower lacks an entry, or has one too many. */
import { isAtOrBefore } from "../../messages/timing.ts";
import type { RaftCause } from "../cause.ts";
import type { Acceptance, Entry } from "./events.ts";
import { explainLoss } from "./explain_loss.ts";
import { holds, listLossesFrom } from "./log_contents.ts";
import type { LogFacts } from "./log_facts.ts";
import { explainMismatch } from "./mismatches.ts";
import { hasSeen, type Server } from "./server.ts";
import { mayHaveRival } from "./vote_proof.ts";

/** Finds the followers that skipped or gave up an entry before a server's reply. */
export function blameSkippers(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  const overwrites = listLossesFrom(entry, facts).filter(({ log, commit }) =>
    log === undefined && commit.entry.index === entry.index
  );
  // A later copy comes too late if the follower has applied another entry in that place.
  const isMended = ({ message }: Acceptance) =>
    hasSeen({ ...server, nodes: [message.src] }, entry, facts) &&
    !mayHaveRival(entry, message, facts);
  const skips = facts.mismatches.filter((mismatch) =>
    findSoleHolder(entry, mismatch, facts) === "leader" && !isMended(mismatch)
  );
  return [
    ...overwrites.map((loss) => explainLoss(loss, facts)),
    ...skips.map(explainMismatch),
  ].filter((cause) => precedesReply(cause, server));
}

/** Finds the mismatches by which a server kept an entry that its leader didn't have. */
export function blameKeepers(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  return facts.mismatches
    .filter((mismatch) =>
      server.nodes.includes(mismatch.message.src) &&
      findSoleHolder(entry, mismatch, facts) === "follower"
    )
    .map(explainMismatch)
    .filter((cause) => precedesReply(cause, server));
}

/** Says which side had an entry, if the accepted entries follow it and the other side lacked it. */
function findSoleHolder(
  entry: Entry,
  { message, append }: Acceptance,
  facts: LogFacts,
): "leader" | "follower" | undefined {
  const log = facts.logs.find(({ appends }) => appends.includes(append));
  if (log === undefined || entry.index > append.previous.index) {
    return undefined;
  }
  const isAtLeader = holds(log, entry, facts);
  const isAtFollower = facts.deliveries.mayHave(message.src, entry, message);
  if (isAtLeader === isAtFollower) return undefined;
  return isAtLeader ? "leader" : "follower";
}

function precedesReply({ atMs }: RaftCause, { operation }: Server): boolean {
  return isAtOrBefore(atMs, operation.completedAt);
}
