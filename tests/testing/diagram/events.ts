/** Short notation for the events of a diagram. By default, they happen at 0 ms. */
import { type Layout, layOut } from "../../../lib/testing/diagram/layout.ts";
import type { DiagramOptions } from "../../../lib/testing/diagram/options.ts";
import type { Row } from "../../../lib/testing/diagram/rows.ts";
import type {
  KnownEvent,
  RpcEndEvent,
  SendEvent,
} from "../../../lib/testing/trace/known_event.ts";

export function send(m: number, change: Partial<SendEvent> = {}): SendEvent {
  return {
    t: 0,
    e: "send",
    m,
    src: "n0",
    dest: "n1",
    body: { type: "tell" },
    ...change,
  };
}

export function receive(m: number, t = 0): KnownEvent {
  return { t, e: "recv", m };
}

export function lose(m: number, t = 0): KnownEvent {
  return { t, e: "lost", m, why: "loss" };
}

export function startRpc(id: number, node = "n0"): KnownEvent {
  return { t: 0, e: "rpc", node, id };
}

export function endRpc(
  id: number,
  how: RpcEndEvent["how"] = "replied",
): KnownEvent {
  return { t: 0, e: "end", node: "n0", id, how };
}

export function startFault(
  fault: number,
  kind: "crash" | "pause" | "drift",
  node = "n0",
): KnownEvent {
  return { t: 0, e: "fault", fault, kind, node, rate: 2, at: 0, until: 0 };
}

export function heal(fault: number): KnownEvent {
  return { t: 0, e: "heal", fault };
}

export function note(
  t: number,
  texts: Record<string, string> = {},
): KnownEvent {
  return { t, e: "note", texts };
}

export function violation(text: string, t = 0): KnownEvent {
  return { t, e: "violation", check: "set", text };
}

/** Lays events out with lanes for n0 and n1, which lie at 160 and 310 px by default. */
export function layOutPair(
  events: KnownEvent[] = [],
  options: DiagramOptions = {},
): Layout {
  const starts = ["n0", "n1"].map((node): KnownEvent => ({
    t: 0,
    e: "start",
    node,
  }));
  return layOut([...starts, ...events], options);
}

/** Gives each event a row whose `y` is its index. */
export function toRows(...events: KnownEvent[]): Row[] {
  return events.map((event, y) => ({ event, y, part: "inside" }));
}

/** Returns the first group of each match. */
export function extract(markup: string, pattern: RegExp): unknown[] {
  return Array.from(markup.matchAll(pattern), ([, group]) => group);
}
