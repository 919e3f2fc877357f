/**
 * Recognises helpers: the functions and files that only send or dispatch
 * messages, and so say nothing about a failure.
 *
 * A dispatcher passes incoming messages on to their handlers. A part is a
 * function, or a dispatcher's branch for one type of message.
 */
import { parse } from "node:path";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { findLinesRunFor, listOperationRequests } from "./counted_handlers.ts";
import { keyOf } from "./place_key.ts";
import { idOf, type Part, type ProgramText } from "./program_text.ts";
import type { RunCounts } from "./run_counts.ts";
import type { SenderIndex } from "./senders.ts";

/** Matches a line that loads another file, in Python or JavaScript. */
const IMPORT = /\b(import|from|require)\b/;

/** The helpers of one program, as the stacks of its messages show them. */
export class Helpers {
  readonly #text: ProgramText;
  readonly #index: SenderIndex;
  /** The keys of the calls in helpers through which messages were sent. */
  readonly #calls = new Set<string>();
  /** The ids of the parts that are helpers, including the main loops. */
  readonly #parts = new Set<string>();
  /** The files that only pass messages on. */
  readonly #files: ReadonlySet<string>;

  constructor(
    table: MessageTable,
    index: SenderIndex,
    text: ProgramText,
    counts: RunCounts,
  ) {
    this.#text = text;
    this.#index = index;
    this.#files = new Set(
      index.sites.helperFiles() ?? findLibraryFiles(table, text, counts),
    );
    const receiverByStack = new Map(
      table.messages.map(({ m, dest }) => [index.wholeStackOf(m), dest]),
    );

    for (const loop of text.loops()) this.#parts.add(idOf(loop));
    for (const place of [...receiverByStack.keys()].flat()) {
      if (index.sites.isDispatcher(place)) this.#add(place);
    }
    // So far, all known helpers are main loops or other dispatchers.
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

  /**
   * Returns a stack without the known calls in helpers. The innermost of the
   * other calls always stays. Its callers stay unless their functions are helpers.
   */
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

  /** Starts a stack at its first call outside of helpers, unless that is only the main loop's. */
  skipWrappers(stack: Stack): Stack {
    const [first] = this.strip(stack);
    const part = first && this.#text.partAt(first);
    if (!first || !part || this.#parts.has(idOf(part))) return stack;
    return stack.slice(stack.indexOf(first));
  }

  /**
   * Adds a stack's calls from the inside out, as long as they are in helpers. A
   * helper either sends several types of messages, or only wraps a call of a
   * service.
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
      const part = parts[i];
      const caller = parts[i + 1];
      if (!part || !caller || part.handles) return;
      // A function that a dispatcher calls is a handler, however simple it is.
      const isHandler = dispatchers.has(idOf(caller));
      const wrapsService = isToService && !isHandler &&
        this.#text.isPlain(part);
      if (!wrapsService && !this.#index.sites.isShared(place)) return;
      this.#add(place);
    }
  }

  /** Marks a call and its part as a helper, unless the part handles a type of message. */
  #add(place: Place): void {
    const part = this.#text.partAt(place);
    if (!part || part.handles) return;
    this.#calls.add(keyOf(place));
    this.#parts.add(idOf(part));
  }
}

/**
 * Recognises a library if all messages have the same stack, because another
 * thread prints them. It reads the input, and a file whose code ran for single
 * types of requests imports it.
 */
function findLibraryFiles(
  table: MessageTable,
  text: ProgramText,
  counts: RunCounts,
): string[] {
  const handlerFiles = listOperationRequests(table)
    .flatMap((request) => findLinesRunFor(request, table, counts))
    .map(({ file }) => file);
  const imports = text.linesMatching(IMPORT)
    .filter(({ file }) => handlerFiles.includes(file));
  const isImported = (library: string) =>
    imports.some(({ file, text }) =>
      file !== library && text.split(/[^\w-]+/).includes(parse(library).name)
    );
  return text.loops().map(({ file }) => file).filter(isImported);
}
