/** Finds an addition that a later write has overwritten in a store that the nodes share. */
import { STORE, type TraceEvent } from "./trace_event.ts";

/** An addition that was overwritten. */
export interface LostAddition {
  /** The node that has overwritten it. */
  writer: string;
  /** The number that this node had read before. */
  read: number;
  /** The node that had made the addition. */
  other: string;
  /** The sum that this node had written. */
  sum: number;
  atMs: number;
}

/**
 * Returns the first one: a node has read a number, and at once written a sum, although
 * another value was written in between.
 *
 * @param events The events of the trace.
 */
export function lostAdditionIn(
  events: readonly TraceEvent[],
): LostAddition | undefined {
  const sent = new Map<number, TraceEvent>();
  /** The keys of the nodes' requests to read. */
  const asked = new Map<string, string>();
  /** The latest number that a node has read, by node and key, and its time. */
  const read = new Map<string, { value: number; atMs: number }>();
  /** What the nodes had read when they sent their writes, by message. */
  const bases = new Map<number, number>();
  const entries = new Map<string, { value: number; writer: string }>();
  for (const event of events) {
    const { t: atMs, e, m } = event;
    if (e === "send") {
      sent.set(m!, event);
      const { src, dest, body } = event;
      if (!STORE.test(dest!)) continue;
      const { type, msg_id, key } = body!;
      const name = nameOf(dest!, key);
      if (type === "read") asked.set(`${src} ${msg_id}`, name);
      const known = read.get(`${src} ${name}`);
      if (type === "write" && known?.atMs === atMs) {
        bases.set(m!, known.value);
      }
    } else if (e === "recv") {
      const { src, dest, body } = sent.get(m!) ?? {};
      if (src === undefined) continue;
      const { type, in_reply_to, key, value } = body!;
      if (typeof value !== "number") continue;
      if (STORE.test(src)) {
        const name = asked.get(`${dest} ${in_reply_to}`);
        if (name) read.set(`${dest} ${name}`, { value, atMs });
      } else if (STORE.test(dest!) && type === "write") {
        const name = nameOf(dest!, key);
        const before = entries.get(name);
        const base = bases.get(m!);
        if (before && base !== undefined && base !== before.value) {
          const { writer: other, value: sum } = before;
          return { writer: src, read: base, other, sum, atMs };
        }
        entries.set(name, { value, writer: src });
      }
    }
  }
  return undefined;
}

function nameOf(store: string, key: unknown): string {
  return `${store} ${JSON.stringify(key)}`;
}
