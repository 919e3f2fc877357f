/**
 * Places a message in a timeline. Most messages stand at the time of their
 * sending. The last inputs of a crashed node stand at their arrival, because
 * the crash may depend on how late they came.
 */
import type { Arrow } from "../../diagnosis/story/story.ts";
import { formatEventTime } from "../text/event_time.ts";

/** The precision of a timeline's times. */
const PRECISION_MS = 1;

/** Returns the time at which a timeline shows a message. */
export function shownMs(
  { atMs, arrivedMs = atMs, precedesCrash }: Arrow,
): number {
  return precedesCrash ? arrivedMs : atMs;
}

/** Returns a remark if a timeline shows a message at a later time than its sending. */
export function arrivalRemarks(arrow: Arrow): string[] {
  if (shownMs(arrow) - arrow.atMs < PRECISION_MS) return [];
  return [`arrives now, sent at ${formatEventTime(arrow.atMs)}`];
}

/** Whether a message arrives later than its row suggests, or is never delivered although it wasn't lost. */
export function isDelayed({ labels }: Arrow): boolean {
  return labels.some(({ kind }) => kind === "delayed");
}
