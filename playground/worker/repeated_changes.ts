/**
 * Carries the user's changes over to a run with other code or rules. A change
 * names its message by number, and the other run numbers its messages differently.
 */
import type {
  Intervention,
  MessageInFlight,
  MessageIntervention,
} from "../../lib/testing/sim/mod.ts";
import type { Repeated } from "../protocol.ts";
import type { LoadedRun } from "./loaded_run.ts";
import { parseEvent, TICK_MS } from "./trace_event.ts";

/** The other run may send the corresponding message this many ms later. */
const SEARCH_MS = 5000;

/** A change, and the message that it has changed. */
interface MessageChange {
  change: Intervention & MessageIntervention;
  message: MessageInFlight;
}

/**
 * Makes the changes to single messages of one run in another run.
 *
 * @param other A run at its start, with all changes that don't name a message.
 */
export async function repeatChanges(
  original: LoadedRun,
  other: LoadedRun,
): Promise<Repeated> {
  const leftOut: Repeated["leftOut"] = [];
  for (const made of await listMessageChanges(original)) {
    if (await repeatChange(made, other)) continue;
    const { src, dest, body: { type } } = made.message;
    leftOut.push({ kind: made.change.kind, type, src, dest });
  }
  return { interventions: other.shown.playback.interventions, leftOut };
}

/** Plays a run up to its last change, and lists those that have changed a message. */
async function listMessageChanges(
  { shown, endMs }: LoadedRun,
): Promise<MessageChange[]> {
  const { playback } = shown;
  const times = playback.interventions.map(({ atMs = endMs }) => atMs);
  await shown.goTo({ atMs: Math.max(...times) });
  return playback.interventions.flatMap((change, index) => {
    if (!("message" in change)) return [];
    const message = playback.stateBefore(index)?.messages
      .find(({ message }) => message === change.message);
    return message ? { change, message } : [];
  });
}

/**
 * Changes the corresponding message, as close to the original time as it is in
 * flight. Returns whether the run has such a message.
 */
async function repeatChange(
  { change, message }: MessageChange,
  run: LoadedRun,
): Promise<boolean> {
  const { shown } = run;
  const { step: _step, atMs = message.sentAtMs, copy: _copy, ...action } =
    change;
  const earliestMs = shown.state.nowMs; // the time of the previous change
  await shown.goTo({ atMs: Math.max(earliestMs, atMs) + SEARCH_MS });
  const match = findCorresponding(message, earliestMs, run);
  if (match !== undefined) {
    const latestMs = Math.min(atMs, match.endedMs - TICK_MS);
    await shown.goTo({ atMs: Math.max(earliestMs, match.sentMs, latestMs) });
    try {
      await run.intervene({ ...action, message: match.m });
      return true;
    } catch { // the time for faults is over, or a check has ended the run
    }
  }
  await shown.goTo({ atMs: earliestMs });
  return false;
}

/**
 * Returns the first message with the same type, sender and receiver that isn't
 * sent sooner than the original, and that is in flight at `earliestMs` or later.
 */
function findCorresponding(
  original: MessageInFlight,
  earliestMs: number,
  { shown, recorder }: LoadedRun,
): { m: number; sentMs: number; endedMs: number } | undefined {
  const { events } = shown.state;
  const candidates = shown.playback.trace.slice(0, events).flatMap((line) => {
    const event = parseEvent(line);
    if (event.e !== "send" || event.t < original.sentAtMs) return [];
    const { m, t: sentMs, src, dest, body } = event;
    const isSimilar = src === original.src && dest === original.dest &&
      body.type === original.body.type;
    if (!isSimilar) return [];
    const endedMs = recorder.message(events, m)?.endedMs ?? Infinity;
    return endedMs > Math.max(earliestMs, sentMs) ? { m, sentMs, endedMs } : [];
  });
  // Several similar messages may be sent at once. The number tells them apart
  // if the run has stayed the same so far.
  const same = candidates.find(({ m, sentMs }) =>
    m === original.message && sentMs === original.sentAtMs
  );
  return same ?? candidates[0];
}
