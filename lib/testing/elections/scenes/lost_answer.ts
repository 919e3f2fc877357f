/**
 * A write takes effect, but the node that got it is cut off before it learns
 * that. If that node sends the write again, it may take effect twice.
 */
import { LATENCY_MS } from "../late_messages.ts";
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";
import { valueOf } from "./values.ts";

/** The answer to a forwarded write is lost in this time. */
const ANSWER_MS = 2 * LATENCY_MS;
/** A node's timeout may end in this many elections, while its leader stays the same. */
const CALM_ELECTIONS = [1.5, 2.5, 5.5];

/**
 * Adds such a write. A `cas` then replaces its value, which proves that the write
 * had taken effect. So the value must not come back, and the write must not fail.
 */
export function addLostAnswer(writer: PlanWriter): void {
  const { random } = writer;
  const key = writer.write("leader");
  const value = valueOf(key, 1);
  const to = random.pick(["follower", "follower", "leader"] as const);
  writer.request(
    random.pick(
      [
        { kind: "overwrite", key, value },
        { kind: "overwrite", key, value },
        { kind: "cas", key, from: key, to: value },
      ] as const,
    ),
    to,
    AFTER_REPLIES,
  );
  // A follower's next message forwards the write, and must arrive. If the leader
  // got the write, that message confirms the write, and must not.
  const pauseMs = to === "follower" ? LATENCY_MS : 0;
  writer.cut("receiver", { awaits: "follower", pauseMs });
  const next = valueOf(key, 2);
  writer.request({ kind: "cas", key, from: value, to: next }, "leader");
  // Some nodes send a write again to a new leader, and others after a timeout.
  const isolates = random.pick(["leader", "nobody"] as const);
  writer.cut(isolates, { ...AFTER_REPLIES, pauseMs: ANSWER_MS });
  const calmMs = random.pick(CALM_ELECTIONS) * writer.electionMs;
  writer.write("leader", { pauseMs: isolates === "nobody" ? calmMs : 0 });
  writer.request({ kind: "read", key }, "leader", AFTER_REPLIES);
}
