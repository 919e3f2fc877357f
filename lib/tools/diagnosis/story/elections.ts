/**
 * Selects the leaders and the partitions for the timeline of a run with forced
 * elections. Such a run may have dozens of both, even after shrinking.
 */
import type { Takeover } from "../../../testing/elections/leader_watch.ts";
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import { takeoverText } from "../words/event_words.ts";
import type { Period } from "./story.ts";

/** A timeline with fewer leaders also gets earlier ones. */
const MIN_LEADERS = 2;
/** The number of first leaders, and of first faults, that always get their own rows. So does the last one. */
const FIRST_ROWS = 3;
/** The largest number of rows for leaders, and for faults. */
const MAX_ROWS = FIRST_ROWS + 2;

/** The time from a timeline's first message to its last. */
export interface Span {
  fromMs: number;
  untilMs: number;
}

/** Returns the leader at the start of a timeline, and each new one until its end. */
export function selectTakeovers(
  takeovers: readonly Takeover[],
  { fromMs, untilMs }: Span,
): Takeover[] {
  const past = takeovers.filter((takeover) => timeOf(takeover) <= untilMs);
  const atStart = past.findLastIndex((takeover) => timeOf(takeover) <= fromMs);
  return past.slice(Math.max(0, Math.min(atStart, past.length - MIN_LEADERS)));
}

/** Returns the partitions during which a leader took over from one that was shown before it. */
export function findDeposingPartitions(
  takeovers: readonly Takeover[],
  faults: readonly Fault[],
): Fault[] {
  return takeovers.flatMap((takeover, i) => {
    const previous = takeovers[i - 1];
    if (previous === undefined) return [];
    const hasDeposed = (fault: Fault) =>
      fault.kind === "partition" && fault.at <= timeOf(takeover) &&
      fault.until > timeOf(previous) &&
      fault.drops?.[takeover.node]?.includes(previous.node);
    return faults.findLast(hasDeposed) ?? [];
  });
}

/**
 * Returns the rows of the leaders.
 *
 * @param lanes The nodes that a diagram has a column for.
 */
export function leaderPeriods(
  takeovers: readonly Takeover[],
  lanes: readonly string[],
): Period[] {
  const periods = takeovers.map((takeover): Period => ({
    kind: "leader",
    fromMs: timeOf(takeover),
    text: takeoverText(takeover.node),
    isMoment: true,
    node: lanes.find((lane) => lane === takeover.node),
  }));
  const middle = listMiddle(takeovers);
  if (!isNonEmpty(middle)) return periods;
  const names = joinWithAnd(middle.map(({ node }) => node));
  const until = formatPreciseSeconds(timeOf(lastItem(middle)));
  const shared: Period = {
    kind: "leader",
    fromMs: timeOf(middle[0]),
    text: `until ${until}, ${names} become the leader in turn`,
    isMoment: true,
  };
  return periods.toSpliced(FIRST_ROWS, middle.length, shared);
}

/** Returns the leaders or faults that get no rows of their own, if there are too many. */
export function listMiddle<Item>(items: readonly Item[]): Item[] {
  return items.length > MAX_ROWS ? items.slice(FIRST_ROWS, -1) : [];
}

function timeOf({ atUs }: Takeover): number {
  return atUs / 1000;
}
