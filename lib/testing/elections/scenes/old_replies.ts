/**
 * A deposed leader gets a read, and then its followers' old replies to a
 * heartbeat. If it takes those for a proof that it still leads, the read is stale.
 */
import { LATENCY_MS } from "../late_messages.ts";
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";

/** The messages that the read causes are lost in this time, so the old leader learns nothing. */
const READ_MS = 3 * LATENCY_MS;
/** The old replies have arrived after this time, but no message of the new leader. */
const RETURN_MS = LATENCY_MS / 5;

/** Adds one read before the old replies, and one after them, for a lease that they renew. */
export function addOldReplies(writer: PlanWriter): void {
  // A leader may serve no read until it has committed an entry of its own.
  const earlierKey = writer.write("leader");
  writer.request({ kind: "read", key: earlierKey }, "leader", AFTER_REPLIES);
  writer.cut("leader", { awaits: "follower" }, { keepsInFlight: true });
  const key = writer.write("leader");
  writer.request({ kind: "read", key }, "cut-off", AFTER_REPLIES);
  writer.cut("nobody", { pauseMs: READ_MS });
  writer.request({ kind: "read", key }, "cut-off", { pauseMs: RETURN_MS });
}
