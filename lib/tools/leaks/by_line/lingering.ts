/**
 * Measures how long nodes keep the memory for a lost message. With a very long
 * timeout, memory stops growing and so isn't a leak, but the user should still
 * hear about it.
 */
import { noCounts } from "../sample.ts";
import type { GrownSite, Lingering } from "../verdict.ts";
import type { Cluster } from "./cluster.ts";
import type { Live } from "./probes.ts";
import { lengthOf, PHASE_MS, type Round } from "./rounds.ts";
import { floorOf } from "./rule.ts";
import { changeOf, type LineSample, lostOf } from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

const DEADLINE_MS = THRESHOLDS.deadlineMs.virtual;
const RUNNING_MS = PHASE_MS.busy + PHASE_MS.idle;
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
 * Waits in virtual time until the memory for lost messages is freed, but at
 * most about as long as it took to collect the samples.
 *
 * @param round The round that produced the samples. They must have shown no
 * leak.
 */
export async function findLingering(
  cluster: Cluster,
  samples: readonly LineSample[],
  round: Round,
): Promise<Lingering | undefined> {
  const last = samples.at(-1)!;
  const busy = samples.findLast(({ isQuiet }) => !isQuiet)!;
  const lost = Math.min(lostOf(busy, noCounts()).count, busy.writes);
  const least = {
    objects: Math.max(1, THRESHOLDS.most * lost / busy.rounds),
    bytes: 2 * floorOf(samples),
  };
  const excessOf = (id: string, live: Live) => changeOf(id, last.control, live);
  // A sampling probe reports only bytes, not numbers of objects.
  const quantityOf = (id: string) =>
    last.live[id]!.objects > 0 ? "objects" : "bytes";
  const amountOf = (id: string, live: Live) =>
    excessOf(id, live)[quantityOf(id)];
  let left = Object.keys(last.live)
    .filter((id) =>
      lost > 0 && amountOf(id, last.live) >= least[quantityOf(id)]
    );
  /**
   * Lets time pass. Returns the sites whose memory was freed meanwhile, each
   * with the fraction that is left.
   */
  const wait = async (phases: number, pauseMs: number) => {
    const { live = last.live } =
      await cluster.use((one) =>
        one.measureAfter(phases, [{ loses: false, pauseMs }])
      ) ?? {};
    const gone = left.map((id) => (
      { id, share: Math.max(0, amountOf(id, live)) / amountOf(id, last.live) }
    )).filter(({ id, share }) =>
      share < NEARLY_GONE && amountOf(id, live) < least[quantityOf(id)]
    );
    left = left.filter((id) => !gone.some((one) => one.id === id));
    return gone;
  };
  // First let the nodes run without pauses. A backlog doesn't drain while they
  // are suspended, and a timeout that counts ticks doesn't expire.
  if (left.length > 0) await wait(DEADLINE_MS / RUNNING_MS, 0);
  const roundMs = lengthOf(round) + round.length * DEADLINE_MS;
  const sites: GrownSite[] = [];
  let stayMs = 0;
  while (left.length > 0 && cluster.sinceLossMs < (last.rounds + 1) * roundMs) {
    const { sinceLossMs: fromMs } = cluster;
    const pauseMs = Math.round(STEP * fromMs) - RUNNING_MS;
    for (const { id, share } of await wait(1, pauseMs)) {
      sites.push({ ...last.live[id]!.site, ...excessOf(id, last.live) });
      // Entries expire at a constant rate, so extrapolate to the time when the
      // remaining ones will be gone.
      stayMs = (fromMs + cluster.sinceLossMs) / 2 / (1 - share);
    }
  }
  sites.sort((a, b) => b.bytes - a.bytes);
  return sites.length > 0 ? { sites, stayMs } : undefined;
}
