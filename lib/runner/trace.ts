/** A test's messages and faults in the format of a simulation's trace, for diagrams and the player. */
import type { CausedFault } from "./nemesis.ts";
import type { SentMessage } from "./network.ts";

const KINDS = {
  partition: "partition",
  kill: "crash",
  pause: "pause",
} as const;

/**
 * Returns the lines of a trace.
 *
 * @param messages Messages of the test.
 * @param faults The faults of the test. Later ones than the messages are left out.
 */
export function traceOf(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): string[] {
  const events: { t: number; [field: string]: unknown }[] = [];
  messages.forEach(({ sentUs, arrivedUs, lost, src, dest, line }, m) => {
    const { body } = JSON.parse(line);
    events.push({ t: sentUs / 1000, e: "send", m, src, dest, body });
    events.push(
      arrivedUs === undefined
        ? { t: sentUs / 1000, e: "lost", m, why: lost }
        : { t: arrivedUs / 1000, e: "recv", m },
    );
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
  return events.sort((a, b) => a.t - b.t).map((event) => JSON.stringify(event));
}
