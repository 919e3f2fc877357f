/**
 * Plays the seeds of a search side by side, and sums up their results. A seed
 * is "unbroken" if it passed, or had only a data race.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { countLeaderChanges } from "../../testing/elections/leader_watch.ts";
import {
  type FinalGap,
  findElectionGap,
  findGap,
} from "../../testing/maelstrom/gaps.ts";
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import {
  countErrorReplies,
  type ErrorReplies,
  joinErrorReplies,
} from "../diagnosis/analysis/error_replies.ts";
import {
  countReplies,
  joinReplyCounts,
  type MissingReplies,
} from "../diagnosis/analysis/missing_replies.ts";
import type { ElectionCounts } from "../diagnosis/analysis/reservations.ts";
import {
  joinPaces,
  measurePace,
  NO_REQUESTS,
  type ReplyPace,
} from "../diagnosis/analysis/slow_replies.ts";
import { checkHints, riskHints } from "../diagnosis/hints.ts";
import { raftHints } from "../diagnosis/notes.ts";
import type { Note } from "../diagnosis/words/note.ts";
import type { Coverage } from "../languages/runtime.ts";
import { WorkloadError } from "../modules/workload_error.ts";
import { Exercised } from "../runner/exercised.ts";
import { listChecks, type TestResult } from "../runner/result.ts";
import { classifySplit, type Split } from "../runner/splits.ts";
import { type Race, raceKey } from "../runner/threads/races.ts";
import { joinCoverage } from "./blind_spots.ts";
import {
  type Cut,
  type Engine,
  type IsWanted,
  type Played,
  type Trial,
  unlessDropped,
  type WarmUp,
} from "./engine.ts";
import { breaksCheck } from "./judge.ts";
import { NotableRuns } from "./notable_runs.ts";
import { mayBeTooEarly } from "./programs/warm_up.ts";
import { type SeedPlan, SeedQueue } from "./seed_queue.ts";
import { problemText } from "./short_run.ts";
import { Successes } from "./successes.ts";
import { WorkerError } from "./watched_worker.ts";

/**
 * In real time, one of this many seeds doesn't wait until the nodes serve, because
 * their start may have bugs, too.
 */
const EARLY_EVERY = 10;

/** Plays the seeds of one search, and holds their totals. */
export class Seeds {
  passed = 0;
  /** The seeds that did not pass. */
  readonly failed: number[] = [];
  /** The number of requests in unbroken seeds, and how many succeeded. */
  readonly requests = { sent: 0, ok: 0 };
  /** The errors that clients got in unbroken seeds. */
  errorReplies: readonly ErrorReplies[] = [];
  /** The requests of unbroken seeds by type, and how many got no reply. */
  replyCounts: readonly MissingReplies[] = [];
  /** The planned and the sent requests of unbroken seeds, and their slow replies. */
  pace: ReplyPace = NO_REQUESTS;
  /** The unbroken seeds that have forced elections. */
  readonly elections: ElectionCounts = { runs: 0, leaderChanges: 0 };
  /** Whether a fault has restarted a node in an unbroken seed. */
  hasCrashes = false;
  /** The number of unbroken seeds in which a replica's `restore` never ran. */
  withoutRestore = 0;
  /** The ways in which partitions have split the clusters of unbroken seeds. */
  readonly splits: Set<Split> = new Set();
  /**
   * The lowest unbroken seed in which a node had no successful final request.
   */
  unread: { seed: number; gap: FinalGap } | undefined;
  /** Whether a hint of an unbroken seed shows a mistake. */
  hasMistake = false;
  /** The number of unbroken seeds in which no write succeeded. */
  withoutWrites = 0;
  /** The number of seeds that broke no check, but had a data race. */
  onlyRaced = 0;
  /** The names of the checks that any unbroken seed had evidence for. */
  readonly checks: Set<string> = new Set();
  /** For each kind of hint, the hint from the lowest seed. */
  readonly hints: Map<string, Pick<Note, "text" | "rows"> & { seed: number }> =
    new Map();
  /** For each pair of places, the data race of the lowest seed. */
  readonly races: Map<string, Required<Race>> = new Map();
  /** The kinds of bugs that the seeds could show. */
  coverage: Coverage | undefined;
  /**
   * The extent to which unbroken seeds have tested replication and partitions.
   */
  readonly exercised: Exercised = new Exercised();
  /**
   * The time that the nodes need before they serve. It is measured only once a
   * seed has had requests that the nodes didn't serve.
   */
  warmUp: WarmUp | undefined;
  readonly #plan: SeedPlan;
  readonly #engine: Engine;
  #warmingUp: Promise<WarmUp> | undefined;
  /** In real time: the wait with which further seeds start, in ms. */
  #waitMs: number | undefined;

  constructor(plan: SeedPlan, engine: Engine) {
    this.#plan = plan;
    this.#engine = engine;
  }

  /**
   * Runs the seeds. Returns the run of the lowest seed that does not pass, or
   * else the last run. A data race that broke no check may hide a worse bug, so
   * the search goes on after it.
   *
   * @param width The number of seeds that run at once.
   * @param onEnded Called with the run of each seed.
   * @param stop Drops the seeds that are running. Then there may be no result.
   */
  async run(
    width: number,
    onEnded: (played: Played) => void,
    stop?: AbortSignal,
  ): Promise<Played | undefined> {
    const queue = new SeedQueue(this.#plan, stop);
    const notable = new NotableRuns(this.#plan);
    const successes = this.#createSuccesses(width);
    const firstPlayed = Promise.withResolvers<void>();
    const { warmUp, isRealTime } = this.#engine;
    // Many programs fail in their first seed, so no other worker starts before its end.
    const isFirstAlone = warmUp !== undefined && !isRealTime;

    /** Plays seeds from the queue, one after the other. */
    const playLane = async (lane: number) => {
      if (lane > 0 && isFirstAlone) await firstPlayed.promise;
      for (const seed of queue.take()) {
        const isWanted: IsWanted = (hasStarted) =>
          queue.isWanted(seed, hasStarted);
        const played = await unlessDropped(
          this.#playSeed(seed, successes, isWanted),
        );
        firstPlayed.resolve();
        if (played === undefined) return;
        notable.add(played);
        this.#add(played);
        if (endsSearch(played.result, this.#plan)) {
          // In virtual time, lower seeds go on, so that every machine reports
          // the same one.
          queue.dropFrom(isRealTime ? this.#plan.firstSeed : seed);
        }
        onEnded(played);
      }
    };
    await Promise.all(
      Array.from({ length: width }, (_, lane) => playLane(lane)),
    );
    this.failed.sort((a, b) => a - b);
    return notable.choose();
  }

  /** Marks data races as covered, if `raceSeeds` ran under a race detector. */
  addRaceCoverage(raceSeeds: Seeds): void {
    if (this.coverage && raceSeeds.coverage?.detectsRaces) {
      this.coverage.detectsRaces = true;
    }
  }

  /** Adds the races and failed seeds of a search under a race detector. */
  addRaceFailures(raceSeeds: Seeds): void {
    for (const [key, race] of raceSeeds.races) this.races.set(key, race);
    this.revoke(raceSeeds.failed);
  }

  /**
   * Turns passed seeds into failed seeds, after a race detector has found races
   * in them. Raced seeds that this search never played are added as failed,
   * too.
   */
  revoke(raced: readonly number[]): void {
    const { firstSeed } = this.#plan;
    const revoked = raced.filter((seed) =>
      seed >= firstSeed && seed < firstSeed + this.passed
    );
    this.passed -= revoked.length;
    this.onlyRaced += revoked.length;
    this.failed.push(...raced);
  }

  #add(played: Played): void {
    const { seed, result } = played;
    for (const race of result.races ?? []) {
      keepLowest(this.races, raceKey(race), { ...race, seed });
    }
    if (result.outcome === "valid") this.passed++;
    else this.failed.push(seed);
    if (breaksCheck(result)) return;
    if (result.outcome !== "valid") this.onlyRaced++;
    this.#collectHints(played);
    this.#addToTotals(played);
    this.#noteGaps(played);
    if (played.restoreGap) this.withoutRestore++;
  }

  #createSuccesses(width: number): Successes {
    return new Successes({
      width,
      warmUp: async () => (await this.#warmUp())?.succeeded ?? [],
      play: (seed, isWanted) => {
        const cut = { waitMs: this.warmUp?.waitMs };
        return this.#play({ seed, cut, demands: { strict: false } }, isWanted);
      },
    });
  }

  /**
   * Plays a seed. If it has a type of request that never succeeds, plays it
   * again with the demand that this type succeeds, so that the run fails.
   */
  async #playSeed(
    seed: number,
    successes: Successes,
    isWanted: IsWanted,
  ): Promise<Played> {
    const played = await this.#playWhenServed(seed, isWanted);
    const { result, cut, demands } = played;
    if (breaksCheck(result) || !needsSuccesses(this.#plan)) return played;
    if (played.options.forcesElections) return played; // its requests may all fail
    const mustSucceed = await successes.findHopeless(played);
    if (mustSucceed === undefined) return played;
    return this.#play(
      { seed, cut, demands: { ...demands, mustSucceed } },
      () => isWanted(true),
    );
  }

  /**
   * Plays a seed. If it passes, but its requests came before the nodes served, plays
   * it again after a wait. A cut from the plan has its own wait.
   */
  async #playWhenServed(seed: number, isWanted: IsWanted): Promise<Played> {
    const { cut: fixedCut, demands, firstSeed } = this.#plan;
    const play = (cut: Cut) => this.#play({ seed, cut, demands }, isWanted);
    if (fixedCut) return play(fixedCut);
    const testsStart = this.#engine.isRealTime && seed !== firstSeed &&
      seed % EARLY_EVERY === 0;
    if (testsStart) return play({});
    const knownWaitMs = this.#waitMs;
    const played = await play(knownWaitMs ? { waitMs: knownWaitMs } : {});
    // An election run waits for its first leader by itself.
    if (played.options.forcesElections) return { ...played, cut: {} };
    const { outcome, history } = played.result;
    if (knownWaitMs || outcome !== "valid" || !mayBeTooEarly(history)) {
      return played;
    }
    const waitMs = await this.#measureWait(seed);
    return waitMs ? play({ waitMs }) : played;
  }

  /** Finds out how long the nodes need until they serve, after they have refused a seed's requests. */
  async #measureWait(seed: number): Promise<number | undefined> {
    const warmUp = await this.#warmUp();
    if (warmUp === undefined) return undefined;
    const { waitMs, failure } = warmUp;
    if (failure !== undefined) {
      const text =
        `requests were refused, and a further run without faults then failed: ${failure}`;
      keepLowest(this.hints, "warm-up", { seed, text });
    }
    // In virtual time, a seed must play the same runs as it does alone.
    if (this.#engine.isRealTime) this.#waitMs = waitMs;
    return waitMs;
  }

  /** Lets the engine measure the nodes' start, only once for all seeds. */
  async #warmUp(): Promise<WarmUp | undefined> {
    this.#warmingUp ??= this.#engine.warmUp?.();
    this.warmUp = await this.#warmingUp;
    return this.warmUp;
  }

  /** Plays a trial. If the node's code stops the worker, the error names the seed, unless there is only one. */
  async #play(trial: Trial, isWanted?: IsWanted): Promise<Played> {
    const { seeds } = this.#plan;
    try {
      return await this.#engine.play(trial, isWanted);
    } catch (error) {
      if (error instanceof WorkloadError) error.seed = trial.seed;
      const needsSeedInMessage = error instanceof WorkerError && seeds > 1 &&
        (error.kind === "stalled" || error.kind === "forbidden");
      if (needsSeedInMessage) {
        error.message = `seed ${trial.seed}: ${error.message}`;
      }
      throw error;
    }
  }

  #collectHints({ seed, result, unconfirmed, hints = [] }: Played): void {
    for (const { check, text } of hints) {
      keepLowest(this.hints, check, { seed, text });
    }
    if (unconfirmed) {
      const problem = problemText(unconfirmed);
      const text =
        `one run failed, but not again with few other runs. The cause is a busy machine or a rare bug: ${problem}`;
      this.hints.set(`unconfirmed ${seed}`, { seed, text });
    }
    const mistakes = checkHints(result, ". That fails only with --strict");
    this.hasMistake ||= mistakes.length > 0;
    for (const note of [...mistakes, ...riskHints(result)]) {
      keepLowest(this.hints, note.check ?? note.kind, { ...note, seed });
    }
    // One mistake may break several rules of Raft, so they share one hint.
    for (const note of raftHints(result)) {
      keepLowest(this.hints, "raft", { ...note, seed });
    }
  }

  #addToTotals({ result, options }: Played): void {
    this.coverage = joinCoverage([this.coverage, ...result.coverage ?? []]);
    this.exercised.add(result);
    for (const check of listChecks(result)) this.checks.add(check);
    this.requests.sent += result.history.length;
    this.requests.ok += result.history.filter(isOk).length;
    this.hasCrashes ||= result.causedFaults.some(({ scripted }) =>
      scripted?.kind === "crash"
    );
    this.splits.add(classifySplit(result, options));
    if (result.leadership) {
      // Errors and missing replies are normal during forced elections.
      this.elections.runs++;
      this.elections.leaderChanges += countLeaderChanges(result.leadership);
      return;
    }
    this.errorReplies = joinErrorReplies([
      ...this.errorReplies,
      ...countErrorReplies(result),
    ]);
    this.replyCounts = joinReplyCounts([
      ...this.replyCounts,
      ...countReplies(result),
    ]);
    // Only the runs of a program have a script, which says how many requests were planned.
    if (options.script) {
      this.pace = joinPaces(this.pace, measurePace(result, options));
    }
  }

  /** Notes whether a seed had no final read, or no write. */
  #noteGaps({ seed, result, options }: Played): void {
    const { history, finalReads = [] } = result;
    this.#noteUnread(seed, findElectionGap(finalReads, options.nodeIds));
    // Without a challenge, the simulator makes this check itself, and returns
    // no history.
    if (history.length === 0) return;
    const workload = findWorkload(options.workload)?.create(options);
    const gap = workload
      ? findGap(workload, history, options.nodeIds)
      : undefined;
    const lacksFinalRead = gap?.kind === "no-final-read";
    if (lacksFinalRead) this.#noteUnread(seed, gap);
    if (!needsSuccesses(this.#plan)) return;
    // `findGap` returns only one gap, so a missing final read may hide that no
    // write has succeeded either.
    const missing = lacksFinalRead
      ? workload?.missingEvidence?.(history)
      : gap?.kind;
    if (missing === "no-write" || !history.some(isOk)) this.withoutWrites++;
  }

  #noteUnread(seed: number, gap: FinalGap | undefined): void {
    const isLowest = seed < (this.unread?.seed ?? Infinity);
    if (gap && isLowest) this.unread = { seed, gap };
  }
}

/** Whether a run ends the search. With `playsAll`, only a run that has ended early does. */
function endsSearch(result: TestResult, { playsAll }: SeedPlan): boolean {
  return breaksCheck(result) && (!playsAll || result.failure !== undefined);
}

function isOk({ status }: HistoryEntry): boolean {
  return status === "ok";
}

/**
 * Whether the plan's runs must have successful requests. A cut-down run need
 * not, because it may have only reads, or only requests that must fail.
 */
function needsSuccesses({ cut, demands }: SeedPlan): boolean {
  return !cut?.requests && !cut?.nodes && !demands.onlyRaces;
}

/** Stores a value under a key, unless a value from a lower seed is there. */
function keepLowest<T extends { seed: number }>(
  kept: Map<string, T>,
  key: string,
  value: T,
): void {
  if (value.seed < (kept.get(key)?.seed ?? Infinity)) kept.set(key, value);
}
