/**
 * Finds the sites (places that hold memory, usually source lines) that have
 * grown with the latest sample. Growth is measured against a control cluster,
 * which gets the same requests but loses no messages.
 */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { isTable } from "./entries.ts";
import {
  dataOf,
  gainOf,
  isInLeakyLibrary,
  type LineSample,
  mayBeData,
  type Span,
} from "./samples.ts";
import { growthFloor } from "./sensitivity.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** The sites that have grown, and whether their memory may only have moved. */
export interface Growth {
  /** The ids of the sites, the fastest first. */
  sites: string[];
  /**
   * Whether other sites hold correspondingly less than in the run without loss.
   * The growth may then be data that arrived by another route, and was
   * allocated on another line.
   */
  mayHaveMoved: boolean;
  /**
   * Like `mayHaveMoved`, but counting only differences that exceed the noise.
   */
  hasMoved: boolean;
}

/**
 * Finds the sites that have grown up to a sample, and whether their memory may
 * only have moved.
 *
 * @param earlier All samples before `to`.
 */
export function measureGrowth(
  earlier: Readonly<NonEmpty<LineSample>>,
  to: LineSample,
): Growth {
  const from = lastItem(earlier);
  const gain = (id: string) => gainOf([id], from, to);
  const sites = findGrownSites(earlier, to).sort((x, y) => gain(y) - gain(x));
  const grownData = gainOf(sites.filter((id) => mayBeData(id, to)), from, to);
  const explainsGrowth = (ids: string[]) =>
    -gainOf(ids, from, to) >= THRESHOLDS.most * grownData;
  const shrunkIds = Object.keys(to.control ?? {})
    .filter((id) => mayBeData(id, to) && gain(id) < 0);
  const clearlyShrunkIds = shrunkIds.filter((id) =>
    -gain(id) > noiseOf(id, to)
  );
  return {
    sites,
    mayHaveMoved: explainsGrowth(shrunkIds),
    hasMoved: explainsGrowth(clearlyShrunkIds),
  };
}

/**
 * Returns the ids of the sites that exceed all their earlier samples. A site
 * that only returns to an earlier size is just fluctuating.
 */
function findGrownSites(
  earlier: Readonly<NonEmpty<LineSample>>,
  to: LineSample,
): string[] {
  const span = { from: earlier[0], to };
  const floor = growthFloor(span);
  // For a leaky library, base the threshold on lost RPCs alone. Otherwise many
  // heartbeats would raise it, and hide the leaked callbacks.
  const libraryFloor = to.rpcs > 0 ? growthFloor(span, to.rpcs) : floor;
  return Object.keys(to.live).filter((id) => {
    if (followsElections(id, span)) return false;
    const ownFloor = isInLeakyLibrary(id, to) ? libraryFloor : floor;
    const threshold = Math.max(ownFloor, noiseOf(id, to));
    return earlier.every((from) =>
      gainOf([id], from, to) - slackOf(id, from, to) >= threshold
    );
  });
}

/**
 * Whether a site gains an object with each round of loss, and not with each lost
 * message or RPC. A correct node may log each election, and the control has none.
 */
function followsElections(id: string, { from, to }: Span): boolean {
  if (to.question !== "lost" || !mayBeData(id, to) || isTable(id, to)) {
    return false;
  }
  const { objects: most, messagesEach } = THRESHOLDS.election;
  const objects = gainOf([id], from, to, "objects");
  const rounds = to.rounds - from.rounds;
  const rpcs = to.rpcs - from.rpcs;
  return objects >= THRESHOLDS.most * rounds &&
    objects <= most * to.nodes * rounds &&
    to.unanswered - from.unanswered >= messagesEach * objects &&
    Math.abs(objects - rpcs) > THRESHOLDS.little * rpcs;
}

/** Returns how many bytes a site's size may vary by chance. */
function noiseOf(id: string, sample: LineSample): number {
  const held = sample.live[id];
  // A site without objects was measured by sampling, so its whole size is
  // noisy.
  const sampled = held?.objects === 0 ? held.bytes : 0;
  return THRESHOLDS.noise * Math.sqrt(Math.max(sampled, dataOf(id, sample)));
}

/**
 * Returns the growth in bytes that a table's spare capacity can explain. With
 * the same data, a table may be twice as large in one run as in the other. It
 * then has more bytes, but no more objects.
 */
function slackOf(id: string, from: LineSample, to: LineSample): number {
  const isCounted = (to.live[id]?.objects ?? 0) > 0;
  // A real leak adds at least one object per round.
  const hasMoreObjects =
    gainOf([id], from, to, "objects") >= to.rounds - from.rounds;
  return isCounted && !hasMoreObjects
    ? Math.max(0, dataOf(id, to) - dataOf(id, from))
    : 0;
}
