/**
 * Makes Maelstrom's check that each type of request succeeds. One short run proves
 * nothing, so fixed control seeds decide, however many seeds the user has asked for.
 */
import { isServed } from "../../testing/checkers/final_errors.ts";
import {
  type HistoryEntry,
  requestTypeOf,
} from "../../testing/checkers/history.ts";
import { WORKLOADS } from "../../testing/maelstrom/workloads.ts";
import { type IsWanted, type Played, unlessDropped } from "./engine.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/** The control ends after this many seeds, or this many requests of the type. */
const CONTROL = { seeds: 40, requests: 300 };
/** Fewer answers such as "key does not exist" may be bad luck. */
const ENOUGH_ANSWERS = 100;
/** The largest number of control seeds at once. It usually suffices for all their requests. */
const MAX_WIDTH = 12;

/** The runs in which a type of request gets further chances. */
export interface Chances {
  /** Returns the types that succeed on a healthy network, if the engine can tell. */
  warmUp(): Promise<readonly string[]>;
  play(seed: number, isWanted: IsWanted): Promise<Played>;
  /** The number of runs that the engine plays at once. */
  width: number;
}

export class Successes {
  /** The types that have succeeded in some run. */
  readonly #succeeded = new Set<string>();
  readonly #chances: Chances;
  readonly #controls = new Map<string, Promise<boolean>>();

  constructor(chances: Chances) {
    this.#chances = chances;
  }

  /** Returns a type of request that succeeds neither in this run nor in further runs. */
  async findHopeless(
    { result: { history }, options }: Played,
  ): Promise<string | undefined> {
    const workload = WORKLOADS[options.workload]?.create(options);
    const optionalRequestTypes = workload?.optionalRequestTypes ?? [];
    this.#note(history);
    // Refused types come first, because reads find no key if all writes are refused.
    const served = new Set(history.filter(isServed).map(requestTypeOf));
    const refused = history.map(requestTypeOf).filter((type) =>
      !served.has(type)
    );
    for (const type of new Set([...refused, ...served])) {
      if (optionalRequestTypes.includes(type) || this.#succeeded.has(type)) {
        continue;
      }
      const control = getOrInsert(
        this.#controls,
        type,
        () => this.#isHopeless(type),
      );
      if (await control) return type;
    }
    return undefined;
  }

  async #isHopeless(type: string): Promise<boolean> {
    const { warmUp, play, width } = this.#chances;
    for (const succeeded of await warmUp()) this.#succeeded.add(succeeded);
    const sent: HistoryEntry[] = [];
    let next = 1;
    let isCutShort = false;
    const isOpen = () =>
      !this.#succeeded.has(type) && sent.length < CONTROL.requests &&
      !isCutShort;
    const length = Math.min(width, MAX_WIDTH);
    await Promise.all(Array.from({ length }, async () => {
      while (isOpen() && next <= CONTROL.seeds) {
        const { result } = await unlessDropped(play(next++, isOpen)) ?? {};
        // After a crash, a loop or a flood, further runs would be slow and show little.
        isCutShort ||= result === undefined || result.failure !== undefined;
        const history = result?.history ?? [];
        this.#note(history);
        for (const entry of history) {
          if (requestTypeOf(entry) === type) sent.push(entry);
        }
      }
    }));
    const isRefused = !isCutShort && sent.length > 0 && !sent.some(isServed);
    return !this.#succeeded.has(type) &&
      (isRefused || sent.length >= ENOUGH_ANSWERS);
  }

  #note(history: readonly HistoryEntry[]): void {
    for (const entry of history) {
      if (entry.status === "ok") this.#succeeded.add(requestTypeOf(entry));
    }
  }
}
