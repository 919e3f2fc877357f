/** Checks that a follower accepts only entries that follow its log. */
import type { AcceptedMismatch } from "../cause.ts";
import type { Deliveries } from "./deliveries.ts";
import { type Acceptance, positionKey, type RaftEvents } from "./events.ts";
import type { LeaderLogs } from "./leader_logs.ts";

/** Returns the acceptances whose senders can't have had the previous entry. */
export function listMismatches(
  { acceptances }: RaftEvents,
  { sent }: LeaderLogs,
  deliveries: Deliveries,
): Acceptance[] {
  return acceptances.filter(({ message, append: { previous } }) =>
    sent.has(positionKey(previous)) &&
    !deliveries.mayHaveTermAt(message.src, previous, message)
  );
}

/** Turns such an acceptance into a cause. */
export function explainMismatch(
  { message, append }: Acceptance,
): AcceptedMismatch {
  return {
    kind: "accepted-mismatch",
    node: message.src,
    atMs: message.sentMs,
    messages: [message, append.message],
    previous: append.previous,
    remedy: { kind: "check-previous" },
  };
}
