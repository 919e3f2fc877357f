/** The most common scene: a leader gets a short reign, and is then cut off. */
import { LATENCY_MS } from "../late_messages.ts";
import type { ClientStep } from "../plan.ts";
import { AFTER_REPLIES, type PlanWriter, type Waits } from "../plan_writer.ts";

const MAX_WRITES_PER_REIGN = 2;
/** A read asks for the latest key, or for one that is about this many writes older. */
const MEAN_READ_AGE = 2;
/** The longest waits for an unanswered write, as shares of an election. */
const PAUSE_SHARES = [0.01, 0.03, 0.1, 1];

/** Ends a reign before its first heartbeat arrives. A rival's last vote may still arrive in this time. */
export const AT_ONCE: Waits = { pauseMs: LATENCY_MS / 2 };

/**
 * The ways in which a reign ends, each as often as it is listed:
 * - "at-once": before the first heartbeat arrives.
 * - "idle": after the leader has had time to copy old entries, but no new ones.
 * - "unanswered": at some moment during new requests.
 * - "answered": right after the replies to new requests.
 */
const ENDINGS = [
  "at-once",
  "at-once",
  "at-once",
  "idle",
  "idle",
  "unanswered",
  "unanswered",
  "answered",
  "answered",
  "answered",
] as const;

const CHANCES = {
  /** The old leader returns at the start of a reign, instead of at its end. */
  earlyReturn: 0.3,
  /** A write goes to any node, which may have to forward it. */
  anyReceiver: 0.2,
  /** A write comes a few messages after the step before it. */
  laterWrite: 0.5,
  readAtLeader: 0.5,
  readAtOldLeader: 0.4,
  /** Followers miss the last write of a reign. */
  laggingFollowers: 0.3,
  /** In a cluster of five or more, the leader keeps some followers. */
  keepsFollowers: 0.8,
};

/**
 * Adds one reign.
 *
 * @param maxStrandedWrites The most writes that the leader gets after it has been cut off.
 */
export function addReign(writer: PlanWriter, maxStrandedWrites: number): void {
  const { random } = writer;
  if (random.chance(CHANCES.earlyReturn)) writer.cut("nobody");
  const waits = rule(writer);
  const keepsFollowers = random.chance(CHANCES.keepsFollowers);
  writer.cut(keepsFollowers ? "leader-and-followers" : "leader", waits);
  const strandedWrites = random.int(maxStrandedWrites + 1);
  for (let i = 0; i < strandedWrites; i++) writer.write("cut-off");
}

/** Adds the steps before the leader is cut off, and returns the waits before that. */
function rule(writer: PlanWriter): Waits {
  const { random, electionMs } = writer;
  switch (random.pick(ENDINGS)) {
    case "at-once":
      return AT_ONCE;
    case "idle":
      return { pauseMs: random.fraction() * electionMs };
    case "unanswered": {
      serveClients(writer);
      const maxMs = random.pick(PAUSE_SHARES) * electionMs;
      return { pauseMs: random.fraction() * maxMs };
    }
    case "answered":
      serveClients(writer);
      if (random.chance(CHANCES.readAtOldLeader)) {
        readRecentKey(writer, "cut-off", AFTER_REPLIES);
      }
      if (random.chance(CHANCES.laggingFollowers)) {
        writer.cut("followers", AFTER_REPLIES);
        writer.write("leader");
      }
      return AFTER_REPLIES;
  }
}

function serveClients(writer: PlanWriter): void {
  const { random } = writer;
  const writeCount = 1 + random.int(MAX_WRITES_PER_REIGN);
  for (let i = 0; i < writeCount; i++) {
    const to = random.chance(CHANCES.anyReceiver) ? "any" : "leader";
    const maxPauseMs = random.chance(CHANCES.laterWrite) ? 2 * LATENCY_MS : 0;
    writer.write(to, { pauseMs: random.fraction() * maxPauseMs });
  }
  if (random.chance(CHANCES.readAtLeader)) readRecentKey(writer, "leader");
}

function readRecentKey(
  writer: PlanWriter,
  to: ClientStep["to"],
  waits: Waits = {},
): void {
  const { random, likelyKeys } = writer;
  const age = Math.floor(random.exponential() * MEAN_READ_AGE);
  const key = likelyKeys.at(-1 - age) ?? writer.plan.keyCount;
  writer.request({ kind: "read", key }, to, waits);
}
