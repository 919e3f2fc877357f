/** Explains a counter whose sum is wrong. */
import { plural } from "../../lib/util/plural.ts";
import { forgottenSumIn } from "./forgotten_sum.ts";
import { hastyReadIn } from "./hasty_read.ts";
import { lostAdditionIn } from "./lost_addition.ts";
import { noNumberIn } from "./no_number.ts";
import { readsOldIn } from "./old_read.ts";
import type { TraceEvent } from "./trace_event.ts";

/**
 * Returns a sentence about the probable cause; `undefined` if nothing is known.
 *
 * @param trace The lines of the trace.
 */
export function counterHint(trace: readonly string[]): string | undefined {
  const events = trace.map((line): TraceEvent => JSON.parse(line));
  const mistake = noNumberIn(events) ?? hastyReadIn(events) ??
    forgottenSumIn(events);
  if (mistake !== undefined) return mistake;
  const lost = lostAdditionIn(events);
  if (lost !== undefined) {
    const { writer, other, read, sum } = lost;
    const at = `At ${Math.round(lost.atMs)} ms`;
    return writer === other
      ? `${at}, ${writer} overwrote its own sum ${sum}: another of its requests had read ${read} before`
      : `${writer} read ${read}, then ${other} stored ${sum}. ${at}, ${writer} overwrote that with its own sum: see lesson 7`;
  }
  if (readsOldIn(events)) {
    return "A read from seq-kv may return an old value, as in lesson 9. With the option { sync: true }, it is fresh";
  }
  const arrived = events.flatMap(({ e, m }) => e === "recv" ? [m] : []);
  if (new Set(arrived).size < arrived.length) {
    return "Some messages arrived twice. Each may count only once, as in lesson 6";
  }
  const isPeer = ({ e, src, dest }: TraceEvent) =>
    e === "send" && /^n\d/.test(src!) && /^n\d/.test(dest!);
  const sent = events.filter(isPeer);
  if (sent.length > 0 && agreeIn(events)) {
    return "All nodes have the same wrong sum, so their messages got through. How do they merge them? Keep one count per node, and never replace it with a lower one";
  }
  const gone = new Set(events.flatMap(({ e, m }) => e === "lost" ? [m] : []));
  const { length } = sent.filter(({ m }) => gone.has(m));
  return length === 0
    ? undefined
    : `The network lost ${
      plural(length, "message")
    } between nodes. Keep one count per node, and send all counts again and again, like the gossip in lesson 8`;
}

/** Whether all nodes have answered their last reads at once, and with the same sum. */
function agreeIn(events: readonly TraceEvent[]): boolean {
  const replies = events.filter(({ e, dest, body }) =>
    e === "send" && body!.type === "read_ok" && /^c\d/.test(dest!)
  );
  const last = replies.filter(({ t }) => t === replies.at(-1)!.t);
  return last.length > 1 &&
    new Set(last.map(({ body }) => body!.value)).size === 1;
}
