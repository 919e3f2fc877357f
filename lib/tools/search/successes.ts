/**
 * Implements Maelstrom's check that each type of request succeeds at least
 * once. One short run without a success proves nothing. So such a type gets
 * further chances in control runs with fixed seeds, however many seeds the user
 * asked for.
 */
import { isServed } from "../../testing/checkers/final_errors.ts";
import {
  type HistoryEntry,
  requestTypeOf,
} from "../../testing/checkers/history.ts";
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import { type IsWanted, type Played, unlessDropped } from "./engine.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/**
 * The control runs for a type end after this many seeds, or this many requests
 * of the type.
 */
const CONTROL = { seeds: 40, requests: 300 };
/**
 * A type that gets proper answers, such as "key does not exist", fails only
 * after this many requests without a success. Fewer may be bad luck.
 */
const ENOUGH_ANSWERS = 100;
/**
 * The largest number of control runs at once. That many runs usually send
 * enough requests.
 */
const MAX_WIDTH = 12;

/** The means to play control runs. */
export interface ControlRuns {
  /**
   * Returns the types that succeed on a healthy network, if the engine can
   * tell.
   */
  warmUp(): Promise<readonly string[]>;
  play(seed: number, isWanted: IsWanted): Promise<Played>;
  /** The number of runs that the engine plays at once. */
  width: number;
}

/** Tracks which types of request have succeeded during a search. */
export class Successes {
  /** The types that have succeeded in some run. */
  readonly #succeeded = new Set<string>();
  readonly #controlRuns: ControlRuns;
  /** For each type, whether its control runs prove that it never succeeds. */
  readonly #isHopelessByType = new Map<string, Promise<boolean>>();

  constructor(controlRuns: ControlRuns) {
    this.#controlRuns = controlRuns;
  }

  /**
   * Returns a type of request that succeeds neither in this run nor in further
   * runs.
   */
  async findHopeless(
    { result: { history }, options }: Played,
  ): Promise<string | undefined> {
    const workload = findWorkload(options.workload)?.create(options);
    const optionalRequestTypes = workload?.optionalRequestTypes ?? [];
    this.#recordSuccesses(history);
    for (const type of listRequestTypes(history)) {
      if (optionalRequestTypes.includes(type) || this.#succeeded.has(type)) {
        continue;
      }
      const isHopeless = await getOrInsert(
        this.#isHopelessByType,
        type,
        () => this.#runControls(type),
      );
      if (isHopeless) return type;
    }
    return undefined;
  }

  /**
   * Plays control runs, and returns whether they prove that a type never
   * succeeds.
   */
  async #runControls(type: string): Promise<boolean> {
    const { warmUp, play, width } = this.#controlRuns;
    for (const succeeded of await warmUp()) this.#succeeded.add(succeeded);
    const sent: HistoryEntry[] = [];
    let nextSeed = 1;
    let isCutShort = false;
    const isUndecided = () =>
      !this.#succeeded.has(type) && sent.length < CONTROL.requests &&
      !isCutShort;
    const playUntilDecided = async () => {
      while (isUndecided() && nextSeed <= CONTROL.seeds) {
        const seed = nextSeed++;
        const played = await unlessDropped(play(seed, isUndecided));
        if (played === undefined) {
          isCutShort = true;
          return;
        }
        const { failure, history } = played.result;
        // After a crash, a loop or a flood, further runs would be slow and show
        // little.
        if (failure !== undefined) isCutShort = true;
        this.#recordSuccesses(history);
        for (const entry of history) {
          if (requestTypeOf(entry) === type) sent.push(entry);
        }
      }
    };
    const runsAtOnce = Math.min(width, MAX_WIDTH);
    await Promise.all(Array.from({ length: runsAtOnce }, playUntilDecided));

    if (this.#succeeded.has(type)) return false;
    if (sent.length >= ENOUGH_ANSWERS) return true;
    // Fewer requests suffice if the runs were complete, and refused them all.
    return !isCutShort && sent.length > 0 && !sent.some(isServed);
  }

  #recordSuccesses(history: readonly HistoryEntry[]): void {
    for (const entry of history) {
      if (entry.status === "ok") this.#succeeded.add(requestTypeOf(entry));
    }
  }
}

/**
 * Returns the types of request in a history. Those that were never served come
 * first, as the likelier cause: if all writes are refused, reads find no key.
 */
function listRequestTypes(history: readonly HistoryEntry[]): string[] {
  const all = new Set(history.map(requestTypeOf));
  const served = new Set(history.filter(isServed).map(requestTypeOf));
  const refused = [...all].filter((type) => !served.has(type));
  return [...refused, ...served];
}
