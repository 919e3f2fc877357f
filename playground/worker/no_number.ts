/** Notices nodes that store no number where a sum should be. */
import { STORE, type TraceEvent } from "./trace_event.ts";

/**
 * Explains the first request to store `null` or nothing; `undefined` if there is none.
 *
 * @param events The events of the trace.
 */
export function noNumberIn(events: readonly TraceEvent[]): string | undefined {
  for (const { t, e, src, dest, body } of events) {
    if (e !== "send" || !STORE.test(dest!)) continue;
    const { type } = body!;
    if (type !== "write" && type !== "cas") continue;
    const stored = type === "write" ? body!.value : body!.to;
    if (stored != null) continue;
    return `At ${Math.round(t)} ms, ${src} stored ${
      stored === null
        ? "null, which NaN becomes. Is the name of a field wrong?"
        : "nothing. Does the function of kv.update return the new value?"
    }`;
  }
  return undefined;
}
