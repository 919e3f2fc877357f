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
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { Random } from "../../../util/random.ts";
import type { Coverage, Frame, StackFormat } from "../../languages/runtime.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import { framesAt } from "../../languages/shared/native_frames.ts";
import type { Place } from "../../languages/shared/place.ts";
import { keyOfPlace, type LockPlace } from "../../process/lock_experiment.ts";
import { DEBUG_REGISTERS } from "../../process/native/x86_64.ts";
import { parseStacks } from "../../runner/threads/stacks.ts";
import type { ThreadSwitch } from "../../runner/threads/switch.ts";
import { sourceLine } from "../../source/source_line.ts";
import type { Played } from "../engine.ts";
import {
  type Experiments,
  NoSwitch,
  type Outcome,
  OutOfTime,
  type Variant,
} from "./experiments.ts";

/** The number of timings that must not fail without any switch. */
const CONTROLS = 12;
/** Each place is tried with at least this many timings. */
const MIN_ROUNDS = 10;
/**
 * Few places get more timings, so that all together get about this many runs.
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
/** The largest number of frames that are shown for a place. */
const MAX_FRAMES = 3;
const OUT_OF_TIME =
  "Gyre ran out of time while it tested whether the failure needs a thread switch.";

/**
 * Builds the program again if the present build has no line numbers, and
 * returns its path.
 */
export type BuildWithLines = () => Promise<string | undefined>;

/** The places at which the threads of a run take locks. */
interface Survey {
  places: LockPlace[];
  stacks: StackFormat | undefined;
  /** The user's frames at each place, unless the runtime prints them itself. */
  frames: Map<LockPlace, Frame[]>;
}

/**
 * Returns the run to show for a failure, or `undefined` if it needs no switch.
 * If one switch suffices, that run has no other.
 */
export async function findSwitch(
  failing: Played,
  experiments: Experiments,
  buildWithLines?: BuildWithLines,
): Promise<Played | undefined> {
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
  // Even without a single place, the confirmation must show that switches matter.
  const confirmed = await confirm(
    experiments,
    (timing) =>
      place ? holdAt(place, timing) : holdAtRandomSites(survey, timing),
  );
  if (!place) return withSwitch(failing, { unit });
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
  return await findSufficientPlace(experiments, chosen) ??
    await findSufficientPlace(experiments, others);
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

function cannotSwitch(coverage: Coverage | undefined): boolean {
  return coverage?.machine === "traced" &&
    (!coverage.hasThreads || coverage.locks === "none-found");
}

/**
 * Lists the places that the user's code reaches. Each run can watch only a few
 * sites.
 */
async function surveyPlaces(experiments: Experiments): Promise<Survey> {
  const { count } = DEBUG_REGISTERS;
  const watching = (batch: number): Variant => (
    { sites: range(count).map((i) => batch * count + i), timing: 0 }
  );
  const first = await experiments.play(watching(0));
  const batches = range(Math.ceil(first.record.siteCount / count)).slice(1);
  const records = [first, ...await experiments.playAll(batches.map(watching))]
    .map(({ record }) => record);
  const places = records.flatMap((record) => [...record.places.values()]);
  if (places.length === 0) throw new NoSwitch();
  const runtimeNames = records.map(({ runtime }) => runtime);
  const stacks = RUNTIMES.find(({ name }) => runtimeNames.includes(name))
    ?.stacks;
  const runtimePrintsFrames = stacks?.followsTrap;
  const frames = await resolveOwnFrames(runtimePrintsFrames ? [] : places);
  // A library's own threads take many locks. Without symbols, they can't be
  // told apart.
  const own = places.filter((place) => frames.get(place)?.length);
  return { places: own.length > 0 ? own : places, stacks, frames };
}

async function resolveOwnFrames(
  places: readonly LockPlace[],
): Promise<Survey["frames"]> {
  const own: Survey["frames"] = new Map();
  const compiled = places.filter(({ frame }) => frame === undefined);
  for (const [file, group] of groupBy(compiled, (place) => place.file)) {
    const framesByAddress = await framesAt(
      file,
      group.flatMap(({ stack }) => stack),
    );
    for (const place of group) {
      const frames = place.stack.flatMap((address) =>
        framesByAddress.get(address) ?? []
      );
      // Beside frames with lines, the others belong to code that the compiler
      // has added.
      const hasLines = frames.some(({ isOwn, line }) => isOwn && line);
      own.set(
        place,
        frames.filter(({ isOwn, line }) => isOwn && (line || !hasLines)),
      );
    }
  }
  return own;
}

/** Returns a place at which holding threads up has made the run fail. */
async function findSufficientPlace(
  experiments: Experiments,
  places: readonly LockPlace[],
): Promise<LockPlace | undefined> {
  if (places.length === 0) return undefined;
  const rounds = Math.max(MIN_ROUNDS, Math.floor(MIN_TRIALS / places.length));
  for (const timing of range(rounds)) {
    const outcomes = await experiments.playAll(
      places.map((place) => holdAt(place, timing)),
    );
    const sufficient = places.filter((_, i) => outcomes[i]?.fails);
    if (!isNonEmpty(sufficient)) continue;
    // A wait at any lock between a read and its use causes the failure, even at
    // a logger's lock. Choose the place that is reached last, which is the use.
    return await findLastReached(experiments, sufficient, timing);
  }
  return undefined;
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
 */
async function confirm(
  experiments: Experiments,
  variantOf: (timing: number) => Variant,
): Promise<Outcome[]> {
  const confirmed: Outcome[] = [];
  const atOnce = Math.floor(experiments.width / RUNS_PER_TIMING);
  // The search for a place has used the timings below `MIN_TRIALS`.
  let nextTiming = MIN_TRIALS;
  while (confirmed.length < CONFIRMATIONS) {
    const lastHit = confirmed.at(-1)?.variant.timing ?? MIN_TRIALS;
    if (nextTiming > lastHit + MAX_MISSES) throw new NoSwitch();
    const variants = range(atOnce).map((i) => variantOf(nextTiming + i));
    const outcomes = await experiments.playAll(variants.flatMap(withControls));
    // The third outcome needs no check: `playAll` throws if a control fails.
    while (outcomes.length > 0) {
      const [held, stalled] = outcomes.splice(0, RUNS_PER_TIMING);
      if (held?.fails && stalled?.passes) confirmed.push(held);
    }
    nextTiming += atOnce;
  }
  return confirmed;
}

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
): Promise<(Outcome & { node: string }) | undefined> {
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

/**
 * Plays a variant again, and lets the runtime print the stack at its place. The
 * runtime knows inlined calls, even in a stripped program.
 */
async function replayForFrames(
  experiments: Experiments,
  variant: Variant,
): Promise<readonly Frame[]> {
  const { run, record } = await experiments.play({
    ...variant,
    action: "print",
  });
  const [firstWait] = record.waits;
  if (firstWait === undefined) return []; // no thread has reached the place
  const { node, fromMs } = firstWait;
  // The log may have earlier stacks. A node's clock is at most 1 ms ahead of
  // its log.
  const sinceMs = fromMs - startMsOf(run) - 1;
  const lines = run.logs.filter((line) =>
    line.node === node && line.atMs >= sinceMs
  );
  return parseStacks(node, lines.map(({ text }) => text))?.threads[0] ?? [];
}

function describePlace(
  { node, run, record }: Outcome & { node: string },
  frames: readonly Place[],
): NonNullable<ThreadSwitch["place"]> {
  const sinceStart = (ms: number) =>
    Math.round((ms - startMsOf(run)) * 1000) / 1000;
  const shown = withoutClosureCalls(frames).slice(0, MAX_FRAMES);
  return {
    node,
    frames: shown.map(({ name, file, line }) => (
      { name, file, line, code: sourceLine(file, line) }
    )),
    waits: record.waits.map(({ fromMs, untilMs }) => (
      { fromMs: sinceStart(fromMs), untilMs: sinceStart(untilMs) }
    )),
  };
}

/**
 * Drops the inner frames of a closure that is called from the line that defines
 * it. The frames in between add nothing.
 */
function withoutClosureCalls(frames: readonly Place[]): readonly Place[] {
  const [innermost] = frames;
  if (!innermost?.line) return frames;
  const outermostCall = frames.findLastIndex(({ file, line }) =>
    file === innermost.file && line === innermost.line
  );
  return frames.slice(outermostCall);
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

function startMsOf({ result: { startUs = 0 } }: Played): number {
  return startUs / 1000;
}

function range(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}
