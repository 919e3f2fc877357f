/**
 * Reduces a failing run of a program to a smaller run that fails in the same
 * way. Each attempt plays a cut, which keeps only some nodes, requests and
 * faults. A cut may also change the timing, a number that selects other random
 * latencies. The suspects are the requests that the failure names.
 */
import { reduceList } from "../../../testing/sim/shrink.ts";
import { inTurn } from "../../runner/in_turn.ts";
import { listFaults, listRequests } from "../../runner/script.ts";
import type { Cut, Played } from "../engine.ts";
import { cutRun, listKeptParts } from "./cut_run.ts";
import type { ScriptedRun } from "./draw_run.ts";
import type { PlayedRun } from "./play_run.ts";

/**
 * The limits for waits, in ms. The first one with which the run fails is kept.
 */
export const MAX_GAPS_MS: readonly number[] = [0, 10, 1000];
const MAX_FAULTS_MS = [100, 1000, 6000];
/**
 * The number of runs that are tried at once. It is fixed, so that all machines
 * find the same cut.
 */
const PARALLEL_RUNS = 2;
/**
 * A race may need many timings to show again. Shrinking tries new timings for
 * as long as more than this many requests are left.
 */
const FEW_REQUESTS = 3;
/** Shrinking ends after this many rounds in a row that remove no request. */
const MAX_IDLE_ROUNDS = 5;
/** The number of attempts to reproduce a race with the suspects alone. */
const RACE_TIMINGS = 20;
/** The numbers of nearby requests that such attempts keep too, in turn. */
const NEIGHBOUR_COUNTS = [0, 6, 2, 4];

/** A trial of a program, and its result. */
export type ProgramRun = Played & PlayedRun;

/** The environment of {@linkcode shrinkRun}. */
export interface ShrinkContext {
  /**
   * Runs a cut. Returns its failure if that is of the original kind. Calls may
   * overlap.
   */
  run(cut: Cut): Promise<ProgramRun | undefined>;
  /** Whether the time for shrinking is over. */
  isOver(): boolean;
  /** Called after each attempt, with the smallest cut so far. */
  onAttempt(cut: Cut): void;
}

/** Finds a smaller cut of a run that fails in the same way. */
export async function shrinkRun(
  run: ScriptedRun,
  first: ProgramRun,
  context: ShrinkContext,
): Promise<ProgramRun> {
  const shrinker = new RunShrinker(run, first, context);
  if (run.forcesElections) await shrinkElections(shrinker);
  else await shrinkTimedRun(shrinker, first, context);
  await shrinker.tryInOrder(
    MAX_FAULTS_MS.map((maxFaultMs) => ({ maxFaultMs })),
  );
  return shrinker.best;
}

/**
 * Shrinks an election run. Each step depends on the leaders before it, so a step
 * that is needed now may be needless once others are gone.
 */
async function shrinkElections(shrinker: RunShrinker): Promise<void> {
  await shrinker.tryInOrder([{ faults: [] }]);
  let before: ProgramRun;
  do {
    before = shrinker.best;
    await shrinker.keepNearSuspects(NEIGHBOUR_COUNTS.length);
    await shrinker.removeSteps();
    await shrinker.removeSome("nodes");
  } while (shrinker.best !== before);
  await shrinker.tryInOrder(MAX_GAPS_MS.map((maxGapMs) => ({ maxGapMs })));
}

/** Shrinks a run whose requests and faults have fixed times. */
async function shrinkTimedRun(
  shrinker: RunShrinker,
  first: ProgramRun,
  context: ShrinkContext,
): Promise<void> {
  // After a slow run, there is no time for another one of its size.
  if (first.isSlow) {
    await shrinker.keepNearSuspects(NEIGHBOUR_COUNTS.length);
    await shrinker.removeSome("nodes");
  }
  // Most bugs don't need faults, and a run without them is easiest to read.
  await shrinker.tryInOrder([{ faults: [] }]);
  const isRace = first.suspects.length > 1;
  await shrinker.keepNearSuspects(
    isRace ? RACE_TIMINGS : NEIGHBOUR_COUNTS.length,
  );
  await shrinker.removeSome("nodes"); // early, because it makes runs faster
  let idleRounds = 0;
  while (idleRounds < MAX_IDLE_ROUNDS && !context.isOver()) {
    const hasRemovedRequests = await shrinker.shrinkEachPart();
    idleRounds = hasRemovedRequests ? 0 : idleRounds + 1;
    if (shrinker.listKept("requests").length <= FEW_REQUESTS) break;
    // So many requests remain that the failure may depend on a lucky timing.
    shrinker.variesTiming = true;
  }
}

type Part = "nodes" | "requests" | "faults";

/** Tries cuts, and keeps the smallest run that still fails. */
class RunShrinker {
  best: ProgramRun;
  /**
   * Whether each run gets a new timing. Any change upsets a race, so only luck
   * shrinks it.
   */
  variesTiming = false;
  readonly #run: ScriptedRun;
  readonly #context: ShrinkContext;
  /** The runs so far, as JSON. */
  readonly #tried = new Set<string>();
  #lastTiming = 0;

  constructor(run: ScriptedRun, first: ProgramRun, context: ShrinkContext) {
    this.best = first;
    this.#run = run;
    this.#context = context;
  }

  listKept(part: Part): number[] {
    return listKeptParts(this.#run, this.best.cut)[part];
  }

  /**
   * Tries to remove requests, faults and nodes, and to shorten the gaps between
   * them. Returns whether an attempt to remove requests has worked.
   */
  async shrinkEachPart(): Promise<boolean> {
    const hasKeptOnlyNear = this.variesTiming &&
      await this.keepNearSuspects(RACE_TIMINGS);
    const hasRemovedOthers = await this.removeSome("requests");
    await this.removeSome("faults");
    await this.removeSome("nodes");
    await this.tryInOrder(MAX_GAPS_MS.map((maxGapMs) => ({ maxGapMs })));
    return hasKeptOnlyNear || hasRemovedOthers;
  }

  /** Removes nodes, requests or faults. Returns whether it could. */
  async removeSome(part: Part): Promise<boolean> {
    // A user's check may assume the exercise's nodes, and so fail falsely with fewer.
    if (part === "nodes" && this.#run.workloadFile) return false;
    return await reduceList(
      this.listKept(part),
      (rests) => this.tryInOrder(rests.map((rest) => ({ [part]: rest }))),
      this.#context.isOver,
      PARALLEL_RUNS,
    );
  }

  /** Removes neighbouring requests and faults of an election run together. */
  async removeSteps(): Promise<void> {
    const { script } = this.#run;
    const requests = listRequests(script);
    const faults = listFaults(script);
    const kept = new Set<unknown>([
      ...this.listKept("requests").map((number) => requests[number]),
      ...this.listKept("faults").map((number) => faults[number]),
    ]);
    const events = [...script.faults, ...script.elections?.steps ?? []];
    const toCut = (positions: readonly number[]): Cut => {
      const rest = new Set<unknown>(positions.map((i) => events[i]));
      const numbersIn = (list: readonly unknown[]) =>
        [...list.keys()].filter((number) => rest.has(list[number]));
      return { requests: numbersIn(requests), faults: numbersIn(faults) };
    };
    await reduceList(
      [...events.keys()].filter((position) => kept.has(events[position])),
      (rests) => this.tryInOrder(rests.map(toCut)),
      this.#context.isOver,
      PARALLEL_RUNS,
    );
  }

  /**
   * Keeps only the requests that the problem names, and those closest to them
   * in time. Makes up to `attempts` attempts, and returns whether one worked.
   */
  async keepNearSuspects(attempts: number): Promise<boolean> {
    const { cut, suspects } = this.best;
    if (suspects.length === 0) return false;
    // Suspects are positions in the cut run. A cut lists the numbers that the
    // requests have in the whole run.
    const numbers = this.listKept("requests");
    const nearest = orderByDistance(cutRun(this.#run, cut), suspects);
    const changes = Array.from({ length: attempts }, (_, i): Cut => {
      const size = suspects.length + inTurn(NEIGHBOUR_COUNTS, i);
      const kept = nearest.slice(0, size);
      const requests = numbers.filter((_, position) => kept.includes(position));
      // Each size is first tried with the present timing.
      if (i < NEIGHBOUR_COUNTS.length) return { requests };
      return { requests, timing: this.#nextTiming() };
    });
    return await this.tryInOrder(changes) >= 0;
  }

  /**
   * Keeps the first change with which the run still fails. Returns its index,
   * or -1.
   */
  async tryInOrder(changes: readonly Cut[]): Promise<number> {
    const { isOver, onAttempt } = this.#context;
    for (
      let start = 0;
      start < changes.length && !isOver();
      start += PARALLEL_RUNS
    ) {
      const failing = await Promise.all(
        changes.slice(start, start + PARALLEL_RUNS).map((change) =>
          this.#try(change)
        ),
      );
      const smaller = failing.find((run) => run !== undefined);
      if (smaller) this.best = smaller;
      onAttempt(this.best.cut);
      if (smaller) return start + failing.indexOf(smaller);
    }
    return -1;
  }

  /**
   * Plays a change of the best cut, unless its run is no smaller or was tried.
   */
  async #try(change: Cut): Promise<ProgramRun | undefined> {
    const before = cutRun(this.#run, this.best.cut);
    const timing = this.variesTiming ? { timing: this.#nextTiming() } : {};
    const cut = { ...this.best.cut, ...timing, ...change };
    const run = cutRun(this.#run, cut);
    const key = JSON.stringify(run);
    const isWorthIt = listRequests(run.script).length > 0 &&
      sizeOf(run) < sizeOf(before) && !this.#tried.has(key);
    if (!isWorthIt) return undefined;
    this.#tried.add(key);
    return await this.#context.run(cut);
  }

  #nextTiming(): number {
    return ++this.#lastTiming;
  }
}

/**
 * Returns the positions of a run's requests: the suspects, and then the others
 * by their distance in time.
 */
export function orderByDistance(
  run: ScriptedRun,
  suspects: readonly number[],
): number[] {
  // The requests of an election run have only an order.
  const times = listRequests(run.script)
    .map((request, position) => "atMs" in request ? request.atMs : position);
  const suspectTimes = times.filter((_, position) =>
    suspects.includes(position)
  );
  const distances = times.map((ms, position) => {
    if (suspects.includes(position)) return { position, distance: -1 };
    const gaps = suspectTimes.map((suspectMs) => Math.abs(suspectMs - ms));
    return { position, distance: Math.min(...gaps) };
  });
  return distances.sort((a, b) => a.distance - b.distance)
    .map(({ position }) => position);
}

/**
 * Returns the size by which runs are compared: the number of nodes, requests
 * and faults, plus a fraction below 1 that lets the duration break ties.
 */
export function sizeOf({ nodeIds, script, timeLimitMs }: ScriptedRun): number {
  const parts = nodeIds.length + listRequests(script).length +
    listFaults(script).length;
  return parts + timeLimitMs / (timeLimitMs + 1);
}
