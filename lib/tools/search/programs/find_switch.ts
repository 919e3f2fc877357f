/**
 * Finds the thread switch that a failure needs, by playing the failing run
 * again with changes. The terms:
 *
 * - A site is an instruction at which the program takes a lock.
 * - A place is a site together with the calls that lead to it.
 * - A hold makes one thread wait at a place, and a stall makes its whole node
 *   wait.
 * - A timing is a number that selects other random latencies.
 *
 * A hold also delays the thread's messages, which can cause a failure by
 * itself, or by chance. So a switch counts only if many timings fail with it,
 * and none fails if the whole node or the network is slow instead.
 */
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { Random } from "../../../util/random.ts";
import type { Coverage } from "../../languages/runtime.ts";
import { keyOfPlace, type LockPlace } from "../../process/lock_experiment.ts";
import { DEBUG_REGISTERS } from "../../process/native/x86_64.ts";
import type { ThreadSwitch } from "../../runner/threads/switch.ts";
import type { Played } from "../engine.ts";
import {
  type Experiments,
  NoSwitch,
  type Outcome,
  OutOfTime,
  type Variant,
} from "./experiments.ts";
import { type Survey, surveyPlaces } from "./lock_survey.ts";
import {
  describePlace,
  type OutcomeOnNode,
  replayForFrames,
} from "./switch_place.ts";

/** The number of timings that must not fail without any switch. */
const CONTROLS = 12;
/** Each place is tried with at least this many timings. */
const MIN_ROUNDS = 10;
/**
 * If there are few places, each gets more timings, so that all of them together
 * get about this many runs.
 */
const MIN_TRIALS = 150;
/**
 * This many further timings must fail with the switch. If it made no
 * difference, a control would fail first in 127 of 128 cases.
 */
const CONFIRMATIONS = 7;
/**
 * The confirmation gives up after this many timings in a row that don't fail.
 */
const MAX_MISSES = 60;
/** A timing is played with holds, with stalls, and with a slow network. */
const RUNS_PER_TIMING = 3;
const OUT_OF_TIME =
  "Gyre ran out of time while it tested whether the failure needs a thread switch.";

/**
 * Builds the program again if the present build has no line numbers, and
 * returns its path.
 */
export type BuildWithLines = () => Promise<string | undefined>;

/**
 * Returns the run to show for a failure, or `undefined` if it needs no switch.
 * If one switch suffices, that run has no other.
 */
export async function findSwitch(
  failing: Played,
  experiments: Experiments,
  buildWithLines?: BuildWithLines,
): Promise<Played | undefined> {
  // A line with several messages shows its cause without any experiment.
  if (failing.result.rejections[0]?.sharedLine) return undefined;
  try {
    return await isolateSwitch(failing, experiments, buildWithLines);
  } catch (error) {
    if (error instanceof NoSwitch) return undefined;
    if (!(error instanceof OutOfTime)) throw error;
    return { ...failing, notes: [...failing.notes ?? [], OUT_OF_TIME] };
  }
}

async function isolateSwitch(
  failing: Played,
  experiments: Experiments,
  buildWithLines: BuildWithLines | undefined,
): Promise<Played> {
  await ruleOutOtherCauses(failing, experiments);
  experiments.bin = await buildWithLines?.() ?? experiments.bin;
  const survey = await surveyPlaces(experiments);
  const unit = survey.stacks?.unit ?? "thread";
  const place = await findPlace(experiments, survey);
  if (!place) {
    // No single place suffices, so confirm only that switches matter.
    await confirm(experiments, (timing) => holdAtRandomSites(survey, timing));
    return withSwitch(failing, { unit });
  }
  const confirmed = await confirm(
    experiments,
    (timing) => holdAt(place, timing),
  );
  const shown = await narrowToOneNode(experiments, confirmed);
  if (!shown) return withSwitch(failing, { unit });
  const knownFrames = place.frame ? [place.frame] : survey.frames.get(place);
  const frames = knownFrames ??
    await replayForFrames(experiments, shown.variant);
  return withSwitch(shown.run, { unit, place: describePlace(shown, frames) });
}

/** Finds a place at which one hold makes the run fail. */
async function findPlace(
  experiments: Experiments,
  { places }: Survey,
): Promise<LockPlace | undefined> {
  // The lines at which the failing run has paused are the most likely.
  const chosen = places.filter(({ isChosen }) => isChosen);
  const others = places.filter(({ isChosen }) => !isChosen);
  const likely = await findFailingTiming(experiments, chosen);
  const found = likely ?? await findFailingTiming(experiments, others);
  if (!found) return undefined;
  const { timing, sufficient } = found;
  if (likely) {
    sufficient.push(...await keepSufficient(experiments, others, timing));
  }
  // Earlier waits can cause the failure too: one at a logger's lock between a
  // read and its use, or one with a lock held, behind which the racing threads
  // line up. Choose the place that is reached last, which is the race itself.
  return await findLastReached(experiments, sufficient, timing);
}

/**
 * Checks that a switch between threads can be the cause of the failure.
 *
 * @throws {NoSwitch} No thread can be held up, or a run fails without a switch.
 */
async function ruleOutOtherCauses(
  { result: { coverage, hasPauses } }: Played,
  experiments: Experiments,
): Promise<void> {
  if (!hasPauses && coverage?.every(cannotSwitch)) throw new NoSwitch();
  const { record } = await experiments.play({ sites: [], timing: 0 });
  if (record.siteCount === 0) throw new NoSwitch();
  // The controls take turns between all four combinations of the two flags.
  await experiments.playAll(
    range(CONTROLS).map((i) => ({
      sites: [],
      timing: i + 1,
      isCrowded: i % 2 === 0,
      hasSlowNetwork: i % 4 >= 2,
    })),
  );
}

/** Whether a program is known to have no threads, or no locks at which to hold them up. */
function cannotSwitch(coverage: Coverage | undefined): boolean {
  return coverage?.machine === "traced" &&
    (!coverage.hasThreads || coverage.locks === "none-found");
}

/** Returns the first timing that a hold makes fail, and the places of such holds. */
async function findFailingTiming(
  experiments: Experiments,
  places: readonly LockPlace[],
): Promise<{ timing: number; sufficient: NonEmpty<LockPlace> } | undefined> {
  if (places.length === 0) return undefined;
  const rounds = Math.max(MIN_ROUNDS, Math.floor(MIN_TRIALS / places.length));
  for (const timing of range(rounds)) {
    const sufficient = await keepSufficient(experiments, places, timing);
    if (isNonEmpty(sufficient)) return { timing, sufficient };
  }
  return undefined;
}

/** Returns the places at which a hold makes a run with this timing fail. */
async function keepSufficient(
  experiments: Experiments,
  places: readonly LockPlace[],
  timing: number,
): Promise<LockPlace[]> {
  const outcomes = await experiments.playAll(
    places.map((place) => holdAt(place, timing)),
  );
  return places.filter((_, i) => outcomes[i]?.fails);
}

/** Returns the place that a run with this timing reaches last. */
async function findLastReached(
  experiments: Experiments,
  [first, ...others]: Readonly<NonEmpty<LockPlace>>,
  timing: number,
): Promise<LockPlace> {
  let last = first;
  for (const other of others) {
    const sites = [last.site, other.site];
    const { record } = await experiments.play({ sites, timing });
    const order = [...record.places.keys()];
    const positionOf = (place: LockPlace) => order.indexOf(keyOfPlace(place));
    if (positionOf(other) > positionOf(last)) last = other;
  }
  return last;
}

/**
 * Plays new timings, each with holds, with stalls and with a slow network.
 * Returns those that have failed only with the holds.
 *
 * @throws {NoSwitch} Too few timings fail, or one fails without a hold.
 */
async function confirm(
  experiments: Experiments,
  variantOf: (timing: number) => Variant,
): Promise<Outcome[]> {
  const confirmed: Outcome[] = [];
  const timingsAtOnce = Math.floor(experiments.width / RUNS_PER_TIMING);
  // The search for a place has used the timings below `MIN_TRIALS`.
  let nextTiming = MIN_TRIALS;
  while (confirmed.length < CONFIRMATIONS) {
    const lastHit = confirmed.at(-1)?.variant.timing ?? MIN_TRIALS;
    if (nextTiming > lastHit + MAX_MISSES) throw new NoSwitch();
    const variants = range(timingsAtOnce).map((i) => variantOf(nextTiming + i));
    const outcomes = await experiments.playAll(variants.flatMap(withControls));
    // The third outcome needs no check: `playAll` throws if a control fails.
    while (outcomes.length > 0) {
      const [held, stalled] = outcomes.splice(0, RUNS_PER_TIMING);
      if (held?.fails && stalled?.passes) confirmed.push(held);
    }
    nextTiming += timingsAtOnce;
  }
  return confirmed;
}

/** Returns the runs of one timing: with holds, with stalls, and with a slow network. */
function withControls(variant: Variant): Variant[] {
  return [
    variant,
    { ...variant, action: "stall" },
    { ...variant, action: undefined, hasSlowNetwork: true },
  ];
}

/**
 * Returns a run that fails if only the threads of one node wait, and passes if
 * none do.
 */
async function narrowToOneNode(
  experiments: Experiments,
  confirmed: readonly Outcome[],
): Promise<OutcomeOnNode | undefined> {
  for (const { variant, record } of confirmed) {
    const control = await experiments.play({ ...variant, action: undefined });
    if (!control.passes) continue;
    for (const node of new Set(record.waits.map((wait) => wait.node))) {
      const held = await experiments.play({
        ...variant,
        node,
        wantsStacks: true,
      });
      if (held.fails) return { ...held, node };
    }
  }
  return undefined;
}

function holdAt(place: LockPlace, timing: number): Variant {
  return { sites: [place.site], action: "hold", place, timing };
}

/** Holds threads up at as many sites as one run can watch. */
function holdAtRandomSites({ places }: Survey, timing: number): Variant {
  const sites = [...new Set(places.map(({ site }) => site))];
  const shuffled = new Random(timing, "sites").shuffle(sites);
  return {
    sites: shuffled.slice(0, DEBUG_REGISTERS.count),
    action: "hold",
    timing,
    isCrowded: timing % 2 === 0,
  };
}

function withSwitch(run: Played, threadSwitch: ThreadSwitch): Played {
  return { ...run, result: { ...run.result, threadSwitch } };
}

function range(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}
