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
  const gone = new Set(events.flatMap(({ e, m }) => e === "lost" ? [m] : []));
  const { length } = events.filter(({ e, m, src, dest }) =>
    e === "send" && gone.has(m) && /^n\d/.test(src!) && /^n\d/.test(dest!)
  );
  return length === 0
    ? undefined
    : `The nodes lost ${
      plural(length, "message")
    } to each other. Do they send the same again, as in lesson 8?`;
}
