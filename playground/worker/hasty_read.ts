/** Notices nodes that answer a client although they have just asked a store. */
import { STORE, type TraceEvent } from "./trace_event.ts";

/** A client's request that a node has just got. */
interface Request {
  atMs: number;
  id: number | undefined;
  /** The store that the node has asked since. */
  store?: string;
}

/**
 * Explains the first read that was answered without waiting for the store;
 * `undefined` if there is none.
 *
 * @param events The events of the trace.
 */
export function hastyReadIn(events: readonly TraceEvent[]): string | undefined {
  const sent = new Map<number, TraceEvent>();
  const latest = new Map<string, Request>();
  for (const event of events) {
    const { t: atMs, e, m } = event;
    if (e === "recv") {
      const { dest, body } = sent.get(m!) ?? {};
      if (dest !== undefined) latest.set(dest, { atMs, id: body!.msg_id });
    } else if (e === "send") {
      sent.set(m!, event);
      const { src, dest, body } = event;
      const request = latest.get(src!);
      if (request?.atMs !== atMs) continue;
      if (STORE.test(dest!)) request.store = dest!;
      const isAnswer = body!.type === "read_ok" &&
        body!.in_reply_to === request.id;
      if (isAnswer && request.store !== undefined) {
        return `At ${
          Math.round(atMs)
        } ms, ${src} answered a read before ${request.store} had answered ${src}: await each reply. forEach doesn't wait`;
      }
    }
  }
  return undefined;
}
