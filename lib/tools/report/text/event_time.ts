/** Formats the time of an event, for timelines and diagrams. */
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";

/**
 * Formats a time in seconds. Times count from the first request, so a negative
 * time is shown as "set-up".
 */
export function formatEventTime(ms: number): string {
  return ms < 0 ? "set-up" : formatPreciseSeconds(ms);
}
