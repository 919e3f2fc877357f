/**
 * Finds the part of a stack that says most about the message that it sent.
 * Shared helpers and the main loop send many types of messages, so the calls
 * through which the fewest types were sent are the most telling.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { keyOf } from "./place_key.ts";

/**
 * The reply to `init` is special: programs often send it from their main loop,
 * and not in their usual way.
 */
const INIT_REPLY = "init_ok";

/**
 * The type of the message in a line of output. A line that Maelstrom rejected
 * has none.
 */
export type LineType = string | undefined;

/** The calls in all stacks of a run, with the types of the messages that were sent through each. */
export class CallSites {
  readonly #typesByPlace = new Map<string, Set<LineType>>();
  /** The distinct stacks, except those that only answered `init`. */
  readonly #usualStacks: Readonly<NonEmpty<Place>>[] = [];
  /** The number of those stacks that contain each place. */
  readonly #usualCounts = new Map<string, number>();

  /** Records the lines that were printed with a stack. Call it once for each distinct stack. */
  add(stack: Stack, types: readonly LineType[]): void {
    if (!isNonEmpty(stack)) return;
    const isUsual = types.some((type) => type !== INIT_REPLY);
    if (isUsual) this.#usualStacks.push(stack);
    for (const key of new Set(stack.map((place) => keyOf(place)))) {
      const typesSeen = getOrInsert(this.#typesByPlace, key, () => new Set());
      for (const type of types) typesSeen.add(type);
      if (!isUsual) continue;
      this.#usualCounts.set(key, (this.#usualCounts.get(key) ?? 0) + 1);
    }
  }

  /** Whether several types of messages were sent through a place. */
  isShared(place: Place): boolean {
    return this.#countTypes(place) > 1;
  }

  /** Whether the replies to several types of requests were sent through a place. */
  isDispatcher(place: Place): boolean {
    const types = [...this.#typesAt(place)];
    return types.filter((type) => type?.endsWith("_ok")).length > 1;
  }

  /**
   * Returns the files that only pass on the messages of other files, as a
   * copied library does. A file may be listed more than once. The result is
   * `undefined` if no stack shows a file that sends its own messages.
   */
  helperFiles(): string[] | undefined {
    const sendingFiles = new Set<string | undefined>();
    for (const stack of this.#usualStacks) {
      const [lead] = this.trim(stack);
      if (lead && !this.isShared(lead)) sendingFiles.add(lead.file);
    }
    if (sendingFiles.size === 0) return undefined;
    return this.#usualStacks
      .flatMap(([innermost]) => innermost.file ?? [])
      .filter((file) => !sendingFiles.has(file));
  }

  /**
   * Returns the telling part of a stack. It starts at the call that the fewest
   * types of messages share, and leaves out the calls of the main loop.
   */
  trim(stack: Stack): Stack {
    if (!isNonEmpty(stack)) return [];
    const fewest = Math.min(...stack.map((place) => this.#countTypes(place)));
    const calls = stack.filter((place) => !this.#isEverywhere(place));
    const specific = calls.filter((place) =>
      this.#countTypes(place) === fewest
    );
    if (!isNonEmpty(specific)) return [];

    const lead = chooseLead(stack[0], specific);
    // The main loop is shared by more types, and has also answered `init`.
    const isInMainLoop = (place: Place) =>
      this.#countTypes(place) > fewest && this.#typesAt(place).has(INIT_REPLY);
    const kept = calls.slice(calls.indexOf(lead))
      .filter((place) => !isInMainLoop(place));
    return withoutRepeats(kept);
  }

  /** Whether all messages after `init` were sent through a place, although their types differ. */
  #isEverywhere(place: Place): boolean {
    return this.isShared(place) &&
      this.#usualCounts.get(keyOf(place)) === this.#usualStacks.length;
  }

  #countTypes(place: Place): number {
    return this.#typesAt(place).size;
  }

  /**
   * Returns the types that share a place. A handler counts as shared by none,
   * even if some of its replies are errors, so that it is the most telling call.
   */
  #typesAt(place: Place): ReadonlySet<LineType> {
    if (place.isHandler) return new Set();
    return this.#typesByPlace.get(keyOf(place)) ?? new Set();
  }
}

/** Keeps each place once, so that a recursive function is named once. */
function withoutRepeats(stack: Stack): Stack {
  const byKey = new Map(stack.map((place) => [keyOf(place), place]));
  return [...byKey.values()];
}

/**
 * Chooses the call at which a trimmed stack starts. That is the innermost call
 * if it is specific. Otherwise, a call in another file is preferred, because the
 * file with a shared `send` may also have a helper that only one type uses, such
 * as `rpc`.
 *
 * @param specific The calls that the fewest types share, innermost first.
 */
function chooseLead(innermost: Place, specific: NonEmpty<Place>): Place {
  const [first] = specific;
  if (first === innermost) return first;
  return specific.find(({ file }) => file !== innermost.file) ?? first;
}
