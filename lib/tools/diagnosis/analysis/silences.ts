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
export function findSilences({ messages, history }: TestResult): Silence[] {
  const timesByNode = new Map<string, number[]>(
    history.map(({ node }) => [node, []]),
  );
  for (const { src, sentUs } of messages) timesByNode.get(src)?.push(sentUs);

  const silences: Silence[] = [];
  for (const [node, timesUs] of timesByNode) {
    for (const gap of findLongGaps(timesUs)) {
      if (!wereOthersActive([...timesByNode.values()], gap)) continue;
      silences.push({
        node,
        fromMs: gap.fromUs / 1000,
        untilMs: gap.untilUs / 1000,
      });
    }
  }
  const durationOf = ({ fromMs, untilMs }: Silence) => untilMs - fromMs;
  return silences.sort((a, b) => durationOf(b) - durationOf(a)).slice(
    0,
    MAX_SILENCES,
  );
}

/** The time between two consecutive messages of a node. */
interface Gap {
  fromUs: number;
  untilUs: number;
}

function* findLongGaps(timesUs: readonly number[]): Generator<Gap> {
  for (const [i, untilUs] of timesUs.entries()) {
    const fromUs = timesUs[i - 1];
    if (fromUs !== undefined && untilUs - fromUs >= MIN_SILENCE_US) {
      yield { fromUs, untilUs };
    }
  }
}

/**
 * Whether at least half of the other nodes were active during a gap.
 *
 * @param timesOfNodes The sending times of each node, including the silent one.
 */
function wereOthersActive(
  timesOfNodes: readonly (readonly number[])[],
  gap: Gap,
): boolean {
  const activeCount =
    timesOfNodes.filter((times) => wasActive(times, gap)).length;
  const otherCount = timesOfNodes.length - 1;
  return activeCount > 0 && activeCount >= otherCount / 2;
}

/**
 * Whether a node sent a message in each of the `PARTS` equal parts of a gap.
 */
function wasActive(
  timesUs: readonly number[],
  { fromUs, untilUs }: Gap,
): boolean {
  const parts = timesUs
    .filter((us) => fromUs < us && us < untilUs)
    .map((us) => Math.floor((us - fromUs) / (untilUs - fromUs) * PARTS));
  return new Set(parts).size === PARTS;
}
