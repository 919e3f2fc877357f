/** Notices reads of old values from `seq-kv`, which may return them. */
import { ErrorCode } from "../../lib/util/errors.ts";
import type { TraceEvent } from "./trace_event.ts";

const STORE = "seq-kv";

/**
 * Whether a node got an old value, or none although there was one.
 *
 * @param events The events of the trace.
 */
export function readsOldIn(events: readonly TraceEvent[]): boolean {
  const requests = new Map<string, NonNullable<TraceEvent["body"]>>();
  const latest = new Map<string, string>();
  return events.some(({ e, src, dest, body }) => {
    if (e !== "send") return false;
    const { type, msg_id, in_reply_to, value, code } = body!;
    if (dest === STORE) requests.set(`${src} ${msg_id}`, body!);
    if (src !== STORE) return false;
    const asked = requests.get(`${dest} ${in_reply_to}`);
    if (asked === undefined) return false;
    const key = JSON.stringify(asked.key);
    if (type === "write_ok") latest.set(key, JSON.stringify(asked.value));
    if (type === "cas_ok") latest.set(key, JSON.stringify(asked.to));
    const now = latest.get(key);
    if (asked.type !== "read" || now === undefined) return false;
    return type === "read_ok"
      ? JSON.stringify(value) !== now
      : code === ErrorCode.keyDoesNotExist;
  });
}
