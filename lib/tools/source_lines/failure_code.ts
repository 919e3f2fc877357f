/** Finds the functions behind a failure: the handlers of its requests, and the user's functions that they call. */
import {
  isClient,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import { type Lead, leadsOf } from "./leads.ts";
import type { ObservedRun } from "./observed_run.ts";
import { type Part, ProgramText } from "./program_text.ts";
import { keyOf, type SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";
import type { Place } from "../languages/shared/place.ts";
import { isWithin } from "../source/span.ts";

const MAX_FUNCTIONS = 12;
/** The largest number of pieces into which the branches of a dispatcher cut a function. */
const MAX_PIECES = 50;
/** The largest number of types whose branches are looked for. A faulty node may invent one for each message. */
const MAX_TYPES = 50;

export class FailureCode {
  readonly #run: Failed;
  readonly #index: SenderIndex;
  readonly #text: ProgramText;
  /** The calls that only send or dispatch messages, and their functions. */
  readonly #helperCalls = new Set<string>();
  readonly #helpers = new Set<string>();
  readonly #helperFiles: readonly string[];
  /** The functions through which any node has sent a message. */
  readonly #usedSenders = new Set<string>();

  constructor(
    run: ObservedRun & Failed,
    index: SenderIndex,
    sources: SourceFiles,
  ) {
    const { table, processes } = run;
    const reports = processes.flatMap(({ report }) => report ?? []);
    const files = reports.flatMap(({ files = [], stacks, counts = [] }) =>
      files.concat(
        [...stacks.flat(), ...counts].flatMap(({ file }) => file ?? []),
      )
    );
    const types = table.messages
      .filter(({ src, dest }) =>
        table.roleOf(dest) === "node" && table.roleOf(src) !== "service"
      )
      .map(({ body }) => typeLabelOf(body));
    this.#run = run;
    this.#index = index;
    this.#text = new ProgramText(
      [...new Set(files)].filter(isOwnFile),
      [...new Set(types)].slice(0, MAX_TYPES),
      sources,
    );
    this.#helperFiles = index.helperFiles();
    for (const loop of this.#text.loops()) this.#helpers.add(idOf(loop));
    const examples = new Map(
      table.messages.map((one) => [index.wholeOf(one.m), one]),
    );
    const dispatching = [...examples.keys()].flat().filter((place) =>
      index.isDispatcher(place)
    );
    for (const place of dispatching) this.#addHelper(place);
    const dispatchers = new Set(this.#helpers);
    for (const [stack, message] of examples) {
      for (const place of stack) {
        const sender = this.#text.functionAt(place);
        if (sender) this.#usedSenders.add(idOf(sender));
      }
      this.#findHelpers(stack, message, dispatchers);
    }
  }

  /** Returns the functions and branches, by importance. */
  blocks(): Block[] {
    const found = new Map<string, Part>();
    const add = (parts: readonly Part[]) => {
      for (const part of parts) {
        if (!found.has(idOf(part))) found.set(idOf(part), part);
      }
    };
    for (const lead of leadsOf(this.#run)) {
      const parts = this.#partsOf(lead);
      // A function that decides something is more likely to be wrong.
      const rankOf = (part: Part) => Number(this.#text.isPlain(part));
      add([
        ...parts,
        ...this.#calleesOf(parts).sort((a, b) => rankOf(a) - rankOf(b)),
      ]);
    }
    // The code around a branch may parse the request, or build the reply.
    const around = [...found.values()].flatMap(({ file, from: line }) =>
      this.#text.functionAt({ file, line }) ?? []
    );
    add(around);
    return [...found.values()].slice(0, MAX_FUNCTIONS)
      .flatMap((part) => this.#text.withoutBranches(part).slice(0, MAX_PIECES))
      .map(({ file, from, to }) => ({ file, line: from, lastLine: to }));
  }

  /** Removes the calls in helpers, and the callers that only dispatch. */
  withoutHelpers(stack: Stack): Stack {
    return stack.filter((place) => !this.#helperCalls.has(keyOf(place))).filter(
      (place, i) => {
        const part = this.#text.functionAt(place);
        return i === 0 || !part || !this.#helpers.has(idOf(part));
      },
    );
  }

  /** Returns the line in the handler of a request through which a message was sent, if there is one. */
  callInHandler(request: TracedMessage, m: number): Place | undefined {
    const handlers = this.#handlersOf(request);
    return this.#index.wholeOf(m).find(({ file, line = 0 }) =>
      handlers.some((part) => part.file === file && isWithin(line, part))
    );
  }

  /** A helper sends several types of messages, or does nothing but call a service. A function that a dispatcher calls is a handler. */
  #findHelpers(
    stack: Stack,
    { dest }: TracedMessage,
    dispatchers: ReadonlySet<string>,
  ): void {
    const isToService = this.#run.table.roleOf(dest) === "service";
    const parts = stack.map((place) => this.#text.partAt(place));
    for (const [i, place] of stack.entries()) {
      const [part, caller] = parts.slice(i);
      if (!part || !caller || part.handles) return;
      const isWrapper = isToService && this.#text.isPlain(part) &&
        !dispatchers.has(idOf(caller));
      if (!isWrapper && !this.#index.isShared(place)) return;
      this.#addHelper(place);
    }
  }

  #addHelper(place: Place): void {
    const part = this.#text.partAt(place);
    if (!part || part.handles) return;
    this.#helperCalls.add(keyOf(place));
    this.#helpers.add(idOf(part));
  }

  /** Returns the functions that some code calls, and then those that these call. */
  #calleesOf(parts: readonly Part[]): Part[] {
    const reached = new Set(parts);
    for (const part of reached) {
      if (reached.size > MAX_FUNCTIONS) break;
      for (const callee of this.#text.calleesOf(part)) {
        if (!this.#isHelper(callee)) reached.add(callee);
      }
    }
    return [...reached].slice(parts.length);
  }

  #isHelper(part: Part): boolean {
    return this.#helpers.has(idOf(part)) ||
      this.#helperFiles.includes(part.file);
  }

  #partsOf(lead: Lead): Part[] {
    if (lead === "loop") return this.#loops();
    if (lead === "background") {
      return this.#text.background().filter((one) => !this.#isHelper(one));
    }
    if (lead.verb === "could-send") return this.#unusedSenders(lead.message);
    return lead.verb === "sent"
      ? this.#sendersOf(lead.message.m)
      : this.#handlersOf(lead.message);
  }

  /** The file that prints the messages is a library, unless it also has the handler of a request. */
  #unusedSenders(request: TracedMessage): Part[] {
    const handlerFiles = this.#handlersOf(request).slice(0, 1).map(({ file }) =>
      file
    );
    const [printer] = this.#index.wholeOf(request.reply ?? -1);
    return this.#text.senders().filter((part) => {
      const isLibrary = part.file === printer?.file &&
        !handlerFiles.includes(part.file);
      return !isLibrary && !this.#usedSenders.has(idOf(part));
    });
  }

  #sendersOf(m: number | undefined): Part[] {
    return this.withoutHelpers(this.#index.ofMessage(m ?? -1))
      .flatMap((place) => this.#text.partAt(place) ?? [])
      .filter(({ file }) => !this.#helperFiles.includes(file));
  }

  /** The stack of a reply shows a handler for certain. Without any handler, the main loop has answered. */
  #handlersOf({ src, body }: TracedMessage): Part[] {
    const { table } = this.#run;
    const answered = table.messages.filter((one) =>
      !table.errorOf(one) && this.#index.wholeOf(one.reply ?? -1).length > 0
    );
    const alike = answered.find((one) =>
      one.body.type === body.type && isClient(one.src) === isClient(src)
    );
    const stack = this.#index.wholeOf((alike ?? answered.at(-1))?.reply ?? -1);
    const replying = this.#sendersOf(alike?.reply);
    const near = replying[0]?.file ?? stack.at(-1)?.file ?? "";
    const named = this.#text.handlersOf(typeLabelOf(body), near);
    const found = replying.length > 0 && named.length > 1
      ? replying
      : [...named, ...replying];
    return found.length === 0 && alike && table.operationOf(alike)
      ? this.#loops()
      : found;
  }

  #loops(): Part[] {
    return this.#text.loops().filter(({ file, from, to }) =>
      from < to && !this.#helperFiles.includes(file)
    );
  }
}

function idOf({ file, from }: Part): string {
  return `${file}:${from}`;
}
