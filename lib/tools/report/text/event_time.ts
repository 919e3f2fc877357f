/** The time of an event, in timelines and diagrams. */
import { formatPreciseSeconds } from "../../../testing/explain/phrases.ts";

/** Times count from the first request, so those of the set-up are negative. */
export function formatEventTime(ms: number): string {
  return ms < 0 ? "set-up" : formatPreciseSeconds(ms);
}
