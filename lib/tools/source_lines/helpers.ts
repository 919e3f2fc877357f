/**
 * Recognises helpers: the functions and files that only send or dispatch
 * messages, and so say nothing about a failure. A part is a function, or one
 * branch of a dispatcher.
 */
import type { MessageTable } from "../../testing/explain/messages/table.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { keyOf } from "./place_key.ts";
import { idOf, type Part, type ProgramText } from "./program_text.ts";
import type { SenderIndex } from "./senders.ts";

/** The helpers of one program, as the stacks of its messages show them. */
export class Helpers {
  readonly #text: ProgramText;
  readonly #index: SenderIndex;
  /** The keys of the calls in helpers through which messages were sent. */
  readonly #calls = new Set<string>();
  /** The ids of the helpers, including the main loops. */
  readonly #parts = new Set<string>();
  /** The files that only pass messages on. */
  readonly #files: ReadonlySet<string>;

  constructor(table: MessageTable, index: SenderIndex, text: ProgramText) {
    this.#text = text;
    this.#index = index;
    this.#files = new Set(index.sites.helperFiles());
    const receiverByStack = new Map(
      table.messages.map(({ m, dest }) => [index.wholeStackOf(m), dest]),
    );

    for (const loop of text.loops()) this.#parts.add(idOf(loop));
    for (const place of [...receiverByStack.keys()].flat()) {
      if (index.sites.isDispatcher(place)) this.#add(place);
    }
    const dispatchers = new Set(this.#parts);
    for (const [stack, dest] of receiverByStack) {
      const isToService = table.roleOf(dest) === "service";
      this.#addInnermost(stack, { isToService, dispatchers });
    }
  }

  /** Whether a part is a helper, or is in a file of helpers. */
  has(part: Part): boolean {
    return this.#parts.has(idOf(part)) || this.hasFile(part.file);
  }

  /** Whether a whole file only passes messages on, as a copied library does. */
  hasFile(file: string): boolean {
    return this.#files.has(file);
  }

  /** Returns a stack without the calls in helpers, and without the callers that only dispatch. */
  strip(stack: Stack): Stack {
    const [first, ...callers] = stack
      .filter((place) => !this.#calls.has(keyOf(place)));
    if (first === undefined) return [];
    const isInHelper = (place: Place) => {
      const part = this.#text.functionAt(place);
      return part !== undefined && this.#parts.has(idOf(part));
    };
    return [first, ...callers.filter((place) => !isInHelper(place))];
  }

  /**
   * Adds a stack's calls from the inside out, as long as they are in helpers. A helper sends
   * several types of messages, or does nothing but call a service. However, a function
   * that a dispatcher calls is a handler, even if it is that simple.
   */
  #addInnermost(
    stack: Stack,
    { isToService, dispatchers }: {
      isToService: boolean;
      dispatchers: ReadonlySet<string>;
    },
  ): void {
    const parts = stack.map((place) => this.#text.partAt(place));
    for (const [i, place] of stack.entries()) {
      const [part, caller] = parts.slice(i);
      if (!part || !caller || part.handles) return;
      const isWrapper = isToService && this.#text.isPlain(part) &&
        !dispatchers.has(idOf(caller));
      if (!isWrapper && !this.#index.sites.isShared(place)) return;
      this.#add(place);
    }
  }

  #add(place: Place): void {
    const part = this.#text.partAt(place);
    if (!part || part.handles) return;
    this.#calls.add(keyOf(place));
    this.#parts.add(idOf(part));
  }
}
