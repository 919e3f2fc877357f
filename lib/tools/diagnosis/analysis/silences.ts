/**
 * Finds periods in which a node stalled. A timeline lists only events, so a
 * stall would otherwise be invisible in it.
 */
import type { TestResult } from "../../runner/result.ts";

/** The shortest silence that counts, in µs. */
const MIN_SILENCE_US = 2_000_000;
/** Another node counts as active if it sent a message in each of this many equal parts of a silence. */
const PARTS = 4;
/** The largest number of silences that are returned. */
const MAX_SILENCES = 3;

/** A period in which a node sent no message. */
export interface Silence {
  node: string;
  fromMs: number;
  untilMs: number;
}

/** Returns the longest silences between two messages of a node, during which at least half of the other nodes were active. */
export function silencesOf({ messages, history }: TestResult): Silence[] {
  const sentUs = new Map(history.map(({ node }) => [node, [] as number[]]));
  for (const message of messages) sentUs.get(message.src)?.push(message.sentUs);
  const isBusy = (fromUs: number, untilUs: number) => {
    const partOf = (us: number) =>
      Math.floor((us - fromUs) / (untilUs - fromUs) * PARTS);
    const active = [...sentUs.values()].filter((times) =>
      new Set(times.filter((us) => fromUs < us && us < untilUs).map(partOf))
        .size === PARTS
    );
    return active.length > 0 && 2 * active.length >= sentUs.size - 1;
  };
  return [...sentUs].flatMap(([node, times]) =>
    times.flatMap((untilUs, i) => {
      const fromUs = times[i - 1] ?? untilUs;
      return untilUs - fromUs >= MIN_SILENCE_US && isBusy(fromUs, untilUs)
        ? { node, fromMs: fromUs / 1000, untilMs: untilUs / 1000 }
        : [];
    })
  ).sort((a, b) => b.untilMs - b.fromMs - (a.untilMs - a.fromMs))
    .slice(0, MAX_SILENCES);
}
