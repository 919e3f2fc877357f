/**
 * Measures how long nodes keep the memory for a lost message. With a very long
 * timeout, memory stops growing and so isn't a leak, but the user should still
 * hear about it.
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import { noCounts } from "../sample.ts";
import type { GrownSite, Lingering } from "../verdict.ts";
import type { Cluster } from "./cluster.ts";
import type { Live } from "./probes.ts";
import { IDLE, repeated, roundsIn } from "./rounds.ts";
import {
  changeOf,
  countLost,
  type LineSample,
  type Quantity,
  spanOf,
} from "./samples.ts";
import { visibleBytes } from "./sensitivity.ts";
import { THRESHOLDS } from "./thresholds.ts";

/**
 * Each wait lasts this fraction of the time since the last loss, so the result
 * is about that precise.
 */
const STEP = 0.05;
/**
 * Memory counts as freed once less than this fraction is left. Sampling noise
 * alone doesn't cause such a drop.
 */
const NEARLY_GONE = 0.25;

/**
 * A site (a place that holds memory) that is larger than in the run without
 * loss.
 */
interface Suspect {
  id: string;
  /** The amount by which the site is larger. */
  excess: GrownSite;
  /** Whether the excess is measured in objects or in bytes. */
  quantity: Quantity;
  /** An excess below this amount is negligible. */
  threshold: number;
}

interface Freed extends Suspect {
  /** The fraction of the excess that is left. */
  shareLeft: number;
}

/** Lets time pass, and keeps track of the suspects that aren't freed yet. */
class SuspectWatch {
  readonly #cluster: Cluster;
  readonly #lastSample: LineSample;
  #unfreed: readonly Suspect[];

  constructor(cluster: Cluster, samples: Readonly<NonEmpty<LineSample>>) {
    this.#cluster = cluster;
    this.#lastSample = lastItem(samples);
    this.#unfreed = findSuspects(samples);
  }

  get hasSuspects(): boolean {
    return this.#unfreed.length > 0;
  }

  /**
   * Lets the nodes run for `ms` without requests or faults. Then removes and
   * returns the suspects that were freed.
   */
  async waitAndTakeFreed(ms: number): Promise<Freed[]> {
    const measured = await this.#cluster.use(() =>
      this.#cluster.measureAfter(repeated(roundsIn(ms, IDLE), IDLE))
    );
    // Without a new measurement, nothing counts as freed.
    const live = measured?.live ?? this.#lastSample.live;
    const freed = this.#unfreed.flatMap((suspect) =>
      checkFreed(suspect, this.#lastSample, live) ?? []
    );
    const freedIds = new Set(freed.map(({ id }) => id));
    this.#unfreed = this.#unfreed.filter(({ id }) => !freedIds.has(id));
    return freed;
  }
}

/**
 * Waits in virtual time until the memory for lost messages is freed, but at
 * most about as long as it took to collect the samples.
 *
 * @param samples The samples so far, which must have shown no leak.
 */
export async function findLingering(
  cluster: Cluster,
  samples: readonly LineSample[],
): Promise<Lingering | undefined> {
  if (!isNonEmpty(samples)) return undefined;
  const watch = new SuspectWatch(cluster, samples);
  // Memory that stays for longer than the run would not have stopped growing.
  const patienceMs = lastItem(samples).ms;
  const { lingersMs } = THRESHOLDS;
  if (!watch.hasSuspects || patienceMs <= lingersMs) return undefined;
  await watch.waitAndTakeFreed(lingersMs);

  const sites: GrownSite[] = [];
  let stayMs = 0;
  while (watch.hasSuspects && cluster.sinceLossMs < patienceMs) {
    const fromMs = cluster.sinceLossMs;
    const freed = await watch.waitAndTakeFreed(STEP * fromMs);
    for (const { excess, shareLeft } of freed) {
      sites.push(excess);
      // Entries expire at a constant rate, so extrapolate to the time when the
      // remaining ones will be gone.
      const middleOfWaitMs = (fromMs + cluster.sinceLossMs) / 2;
      stayMs = middleOfWaitMs / (1 - shareLeft);
    }
  }
  sites.sort((a, b) => b.bytes - a.bytes);
  return isNonEmpty(sites) ? { sites, stayMs } : undefined;
}

/**
 * Returns the sites whose excess is large enough to be memory for lost
 * messages: an object for most of the messages that a round loses.
 */
function findSuspects(samples: Readonly<NonEmpty<LineSample>>): Suspect[] {
  const last = lastItem(samples);
  const lastWithRequests = spanOf(samples)?.to ?? last;
  const { writes, rounds } = lastWithRequests;
  const { count } = countLost({ from: noCounts(), to: lastWithRequests });
  // Retries can lose many messages for one write, and share its memory.
  const lost = Math.min(count, writes);
  if (lost === 0) return [];
  const thresholds = {
    objects: Math.max(1, THRESHOLDS.most * lost / rounds),
    bytes: visibleBytes(samples),
  };
  return Object.entries(last.live).flatMap(([id, { site, objects }]) => {
    // A sampling probe reports only bytes, not numbers of objects.
    const quantity = objects > 0 ? "objects" : "bytes";
    const threshold = thresholds[quantity];
    const excess = { ...site, ...changeOf(id, last.control, last.live) };
    return excess[quantity] >= threshold
      ? { id, excess, quantity, threshold }
      : [];
  });
}

/** Returns the suspect with its remainder if nearly all its excess is gone. */
function checkFreed(
  suspect: Suspect,
  last: LineSample,
  live: Live,
): Freed | undefined {
  const { id, excess, quantity, threshold } = suspect;
  const left = changeOf(id, last.control, live)[quantity];
  const shareLeft = Math.max(0, left) / excess[quantity];
  const isFreed = shareLeft < NEARLY_GONE && left < threshold;
  return isFreed ? { ...suspect, shareLeft } : undefined;
}
