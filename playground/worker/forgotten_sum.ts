/** Notices nodes that overwrite a stored sum after a restart. */
import { STORED } from "../../lib/maelstrom/services.ts";
import { STORE, type TraceEvent } from "./trace_event.ts";

/**
 * Explains the first write of a node that replaces a stored sum by a smaller one, as
 * the node has not read it since its start; `undefined` if there is none.
 *
 * @param events The events of the trace.
 */
export function forgottenSumIn(
  events: readonly TraceEvent[],
): string | undefined {
  /** The keys and new values of requests, by sender and id. */
  const asked = new Map<string, { name: string; value: unknown }>();
  /** The stored sums. */
  const sums = new Map<string, number>();
  /** The keys that each node has used since its start. */
  const known = new Map<string, Set<string>>();
  for (const { t, e, node, src, dest, body } of events) {
    if (e === "start") known.set(node!, new Set());
    if (e !== "send") continue;
    const { type, key, msg_id, in_reply_to } = body!;
    if (STORE.test(dest!)) {
      const name = `${dest} ${JSON.stringify(key)}`;
      const value = type === "cas" ? body!.to : body!.value;
      const sum = sums.get(name) ?? -Infinity;
      const keys = known.get(src!);
      if (
        type === "write" && Number.isInteger(value) &&
        value as number < sum && !keys?.has(name)
      ) {
        return `At ${
          Math.round(t)
        } ms, ${src} overwrote the sum ${sum} in ${dest} with ${value}: it had not read it since its start`;
      }
      keys?.add(name);
      asked.set(`${src} ${msg_id}`, { name, value });
    } else if (STORE.test(src!) && STORED.test(type)) {
      const { name, value } = asked.get(`${dest} ${in_reply_to}`) ?? {};
      if (Number.isInteger(value)) sums.set(name!, value as number);
    }
  }
  return undefined;
}
