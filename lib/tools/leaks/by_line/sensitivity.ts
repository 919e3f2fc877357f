/**
 * Computes the smallest growth that a leak check can detect, and the number of
 * faults (such as lost messages) that the check needs before it reports a pass.
 * A sampling probe, which estimates memory from a share of the allocations, is
 * noisy and needs more faults.
 */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  countEvents,
  excessOf,
  lastTwo,
  type LineSample,
  type Span,
} from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

/**
 * Returns the threshold in bytes below which growth is ignored. It applies to
 * the second half of the run, which is the usual distance between the last two
 * samples.
 *
 * @param events The number of events so far that could each have leaked
 * something.
 */
export function growthFloor(
  { from, to }: Span,
  events: number = countEvents(to),
): number {
  const { bytesPerEvent, bytesPerRound, slowTimerMs } = THRESHOLDS;
  const periods = to.question === "healthy"
    ? Math.ceil(to.ms / slowTimerMs)
    : to.rounds;
  const inWholeRun = Math.min(
    bytesPerEvent * events,
    bytesPerRound * to.nodes * periods,
  );
  return Math.max(inWholeRun / 2, samplingNoise(from));
}

/**
 * Returns the smallest growth in bytes that all samples of a question would
 * have shown.
 */
export function visibleBytes(samples: Readonly<NonEmpty<LineSample>>): number {
  // The floor applies to half of the run.
  return 2 * growthFloor({ from: samples[0], to: lastItem(samples) });
}

/**
 * Returns the bound that a pass states, in bytes for each event. It exceeds the
 * growth that the rule could have missed. It also exceeds the rise of all sites
 * together from the first sample to the last, which the report's chart shows: many
 * sites can each stay below the threshold, or grow only once.
 *
 * @param countOf Counts the events up to a sample.
 */
export function boundPerEvent(
  samples: Readonly<NonEmpty<LineSample>>,
  countOf: (sample: LineSample) => number = countEvents,
): number {
  const [first] = samples;
  const last = lastItem(samples);
  const events = Math.max(1, countOf(last) - countOf(first));
  const rise = excessOf(last) - excessOf(first);
  return Math.max(
    Math.ceil(visibleBytes(samples) / countOf(last)),
    Math.floor(rise / events) + 1,
  );
}

/**
 * Returns the noise threshold of a sampling probe, or 0 for other probes. A
 * sampling probe also counts the code of functions that run for the first time,
 * so the threshold rises with the program's initial size.
 */
export function samplingNoise(
  first: Pick<LineSample, "live" | "bytes">,
): number {
  const isSampled = Object.values(first.live)
    .some(({ site, objects }) => objects === 0 && !site.variable);
  return isSampled ? THRESHOLDS.noise * Math.sqrt(first.bytes) : 0;
}

/**
 * Returns the number of faults after which even a leak of the smallest
 * callbacks would exceed the sampling noise. Only the second half of the faults
 * counts, hence the factor of 2.
 */
export function faultsToBeatNoise(first: LineSample): number {
  return 2 * samplingNoise(first) / THRESHOLDS.lost.bytesEach;
}

/** Returns the number of faults that a pass needs, given the first sample. */
export function faultsForPass(first: LineSample): number {
  return Math.max(
    THRESHOLDS.lost.messages,
    Math.ceil(faultsToBeatNoise(first)),
  );
}

/** Too few lost messages, or lost RPCs, for a pass. */
export interface Shortfall {
  count: number;
  needed: number;
  areRpcs: boolean;
}

/** Returns the shortfall of a run's samples, if too little was lost so far. */
export function findShortfall(
  samples: readonly LineSample[],
): Shortfall | undefined {
  const [first] = samples;
  const latest = lastTwo(samples);
  if (!first || !latest) return undefined;
  const [previous, last] = latest;
  const lost = last.unanswered - first.unanswered;
  // Require a minimum only if the nodes send messages that can be lost. For the
  // question "lost", any message between nodes shows that. In an outage, only
  // recent ones do, because the nodes may have given up retrying.
  const hasTraffic = last.question === "lost"
    ? lost > 0 || last.delivered > first.delivered
    : last.unanswered > previous.unanswered;
  if (!hasTraffic) return undefined;
  const needed = faultsForPass(first);
  if (lost < needed) return { count: lost, needed, areRpcs: false };
  const rpcs = last.rpcs - first.rpcs;
  if (rpcs === 0 || rpcs >= THRESHOLDS.lost.rpcs) return undefined;
  return { count: rpcs, needed: THRESHOLDS.lost.rpcs, areRpcs: true };
}
