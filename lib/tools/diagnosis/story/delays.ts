/**
 * Labels the messages of a timeline that arrive late or never. A timeline shows
 * a message at its sending, so a reader would take it to be delivered by then.
 */
import {
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import type { Label } from "../../../testing/causes/pointers.ts";
import { describeDelay, isSlow } from "../words/event_words.ts";

/** The precision of a timeline's times. */
const PRECISION_MS = 1;

/**
 * Says when a message arrived, if it was slow or overtaken. A lost message has
 * its own label.
 *
 * @param shown All messages of the timeline.
 */
export function labelDelay(
  message: TracedMessage,
  shown: readonly TracedMessage[],
): Label[] {
  const isLate = isSlow(message) || isOvertaken(message, shown);
  if (isLost(message) || !isLate) return [];
  return [{ kind: "delayed", text: describeDelay(message) }];
}

/** Whether a later row shows a node acting, or getting a message, before this one from its peer has arrived. */
function isOvertaken(
  message: TracedMessage,
  shown: readonly TracedMessage[],
): boolean {
  const { m, dest, arrivedMs } = message;
  const isEarlier = (atMs: number) => atMs + PRECISION_MS <= arrivedMs;
  return isBetweenNodes(message) &&
    shown.filter((other) => other.m > m).some((later) =>
      (later.src === dest && isEarlier(later.sentMs)) ||
      (later.dest === dest && isEarlier(later.arrivedMs))
    );
}
