/** Turns a message in flight into the data that the page needs to draw it. */
import type { Body } from "../../lib/core/rpc/message.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type {
  InterventionOutcome,
  MessageInFlight,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { Flying } from "../frame.ts";
import { classifyError } from "./error_of.ts";
import { TICK_MS } from "./trace_event.ts";

/** Returns a message of a snapshot as the page shows it. */
export function toFlying(
  message: MessageInFlight,
  { nodes, interventions }: Snapshot,
): Flying {
  const { message: m, src, dest, body, sentAtMs, arrivesAtMs } = message;
  return {
    m,
    src,
    dest,
    type: body.type,
    sentMs: sentAtMs,
    arrivesMs: arrivesAtMs,
    delayed: findLastDelay(message, interventions),
    isReply: looksLikeReply(body),
    isCut: nodes.some(({ id, unheard }) =>
      id === dest && unheard.includes(src)
    ),
    error: classifyError(body),
    term: termOf(body),
  };
}

/**
 * Returns when a message was last delayed, and how far it had got by then. The
 * picture moves it on from there.
 */
function findLastDelay(
  message: MessageInFlight,
  interventions: readonly InterventionOutcome[],
): Flying["delayed"] {
  const delays = listDelays(message, interventions);
  if (delays.length === 0) return undefined;
  // Start from the arrival without any delay, and apply the delays in order.
  let untilMs = delays.reduce((atMs, { ms }) => atMs - ms, message.arrivesAtMs);
  let fromMs = message.sentAtMs;
  // The fraction of the whole way that the message has covered at `fromMs`.
  let part = 0;
  for (const { atMs, ms } of delays) {
    const remainingMs = Math.max(TICK_MS, untilMs - fromMs);
    const partOfRest = Math.min(1, (atMs - fromMs) / remainingMs);
    part += (1 - part) * partOfRest;
    fromMs = atMs;
    untilMs += ms;
  }
  return { atMs: fromMs, part };
}

/** Returns when the user has delayed a message, and by how many ms. */
function listDelays(
  { message, sentAtMs }: MessageInFlight,
  interventions: readonly InterventionOutcome[],
): { atMs: number; ms: number }[] {
  return interventions.flatMap(({ intervention, outcome }) => {
    if (intervention.kind !== "delay" || outcome !== "done") return [];
    if (intervention.message !== message) return [];
    const { atMs = sentAtMs, ms = 0 } = intervention;
    return [{ atMs, ms }];
  });
}

/** Returns the Raft term in which a message was sent, if it has one. */
export function termOf(
  { term, preVote, voteGranted }: Body,
): number | undefined {
  if (typeof term !== "number") return undefined;
  // A pre-vote carries the next term, which has not begun. A refused pre-vote
  // carries the current term.
  return preVote === true && voteGranted !== false ? term - 1 : term;
}
