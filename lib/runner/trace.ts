/** A test's messages and faults in the format of a simulation's trace. */
import type { TraceEvent } from "../sim/trace/event.ts";
import type { CausedFault } from "./nemesis.ts";
import type { SentMessage } from "./network.ts";

const KINDS = {
  partition: "partition",
  kill: "crash",
  pause: "pause",
} as const;

/** Returns the events of a trace, in order. It ends with the last message. */
export function eventsOf(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): TraceEvent[] {
  const events: TraceEvent[] = [];
  messages.forEach(({ sentUs, arrivedUs, lost, src, dest, line }, m) => {
    const t = sentUs / 1000;
    events.push({ t, e: "send", m, src, dest, body: JSON.parse(line).body });
    if (lost !== undefined) events.push({ t, e: "lost", m, why: lost });
    if (arrivedUs !== undefined) {
      events.push({ t: arrivedUs / 1000, e: "recv", m });
    }
  });
  const last = events.reduce((last, { t }) => Math.max(last, t), 0);
  let fault = 0;
  for (const { kind, fromUs, untilUs, nodes, drops } of faults) {
    if (fromUs / 1000 > last) continue;
    const each = kind === "partition"
      ? [{ shape: "links", drops }]
      : nodes.map((node) => ({ node }));
    for (const fields of each) {
      const what = { fault, kind: KINDS[kind], ...fields };
      events.push({ t: fromUs / 1000, e: "fault", ...what });
      events.push({ t: untilUs / 1000, e: "heal", fault });
      fault++;
    }
  }
  return events.sort((a, b) => a.t - b.t);
}

/** Returns the same events as lines, for diagrams and the player. */
export function traceOf(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): string[] {
  return eventsOf(messages, faults).map((event) => JSON.stringify(event));
}
