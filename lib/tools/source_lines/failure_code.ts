/**
 * Finds the functions behind a failure: the handlers of its requests, and the
 * user's functions that those call. It combines the stacks that were recorded
 * in the run with a search of the source text.
 *
 * A lead is a step of the failure whose code is worth reading. A part is a
 * function, or one branch of a dispatcher. A helper only passes messages on.
 */
import {
  isClient,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import type { Place } from "../languages/shared/place.ts";
import { isWithin } from "../source/span.ts";
import { Helpers } from "./helpers.ts";
import { findLeads, type Lead, maySuspectCallees } from "./leads.ts";
import type { ObservedRun } from "./observed_run.ts";
import { idOf, type Part, ProgramText } from "./program_text.ts";
import type { SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";

/** The largest number of parts that are returned. The search for callees also stops there. */
const MAX_PARTS = 12;
/** The largest number of constants that are returned for one part. */
const MAX_CONSTANTS = 5;
/** The largest number of pieces into which the branches of a dispatcher cut a function. */
const MAX_PIECES = 50;
/** The largest number of types whose branches are looked for. A faulty node may invent one for each message. */
const MAX_TYPES = 50;

/** The user's code that is involved in one failed run. */
export class FailureCode {
  readonly #run: Failed;
  readonly #index: SenderIndex;
  readonly #text: ProgramText;
  readonly #helpers: Helpers;

  constructor(
    run: ObservedRun & Failed,
    index: SenderIndex,
    sources: SourceFiles,
  ) {
    this.#run = run;
    this.#index = index;
    const types = listHandledTypes(run.table);
    this.#text = new ProgramText(listOwnFiles(run), types, sources);
    this.#helpers = new Helpers(run.table, index, this.#text);
  }

  /** Returns the functions and branches by importance, each followed by its constants. */
  blocks(): Block[] {
    const hasCallees = maySuspectCallees(this.#run);
    const onLeads = withoutDuplicates(
      findLeads(this.#run).flatMap((lead) => {
        const parts = this.#follow(lead);
        return hasCallees ? [...parts, ...this.#findCallees(parts)] : parts;
      }),
    );
    // The code around a branch may parse the request, or build the reply.
    const enclosing = onLeads.flatMap(({ file, from: line }) =>
      this.#text.functionAt({ file, line }) ?? []
    );
    const parts = withoutDuplicates([...onLeads, ...enclosing])
      .slice(0, MAX_PARTS)
      .flatMap((part) => [
        part,
        ...this.#text.constantsOf(part).slice(0, MAX_CONSTANTS),
      ]);
    return withoutDuplicates(parts)
      .flatMap((part) => this.#text.withoutBranches(part).slice(0, MAX_PIECES))
      .map(({ file, from, to }) => ({ file, line: from, lastLine: to }));
  }

  /** Removes the calls in helpers, and the callers that only dispatch. */
  withoutHelpers(stack: Stack): Stack {
    return this.#helpers.strip(stack);
  }

  /** Returns the call in a request's handler that led to sending message number `m`, if there is one. */
  callInHandler(request: TracedMessage, m: number): Place | undefined {
    const handlers = this.#findHandlers(request);
    return this.#index.wholeStackOf(m).find(({ file, line = 0 }) =>
      handlers.some((part) => part.file === file && isWithin(line, part))
    );
  }

  /** Returns the code that a lead points to. */
  #follow(lead: Lead): Part[] {
    if (lead === "loop") return this.#findMainLoops();
    if (lead === "background") {
      return this.#text.background().filter((part) => !this.#helpers.has(part));
    }
    if ("name" in lead) return [...this.#text.functionsNamed(lead.name)];
    if ("place" in lead) {
      const part = this.#text.functionAt(lead.place);
      return part ? [part] : [];
    }
    switch (lead.verb) {
      case "sent":
        return this.#findSenders(lead.message.m);
      case "handled":
        return this.#findHandlers(lead.message);
      case "could-send":
        return this.#findUnusedSenders(lead.message);
    }
  }

  /**
   * Returns the functions that some code calls, directly or not. Functions with
   * a condition or a loop are more likely to be wrong, and come first.
   */
  #findCallees(parts: readonly Part[]): Part[] {
    // A set's iterator also visits the items that are added on the way.
    const reached = new Set(parts);
    for (const part of reached) {
      if (reached.size > MAX_PARTS) break;
      for (const callee of this.#text.calleesOf(part)) {
        if (this.#helpers.has(callee) || this.#text.isTrivial(callee)) continue;
        reached.add(callee);
      }
    }
    const rankOf = (part: Part) => this.#text.isPlain(part) ? 1 : 0;
    return [...reached].slice(parts.length)
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  /** Returns the functions that seem to send messages, although no node has sent one through them. */
  #findUnusedSenders(request: TracedMessage): Part[] {
    const stacks = new Set(
      this.#run.table.messages.map(({ m }) => this.#index.wholeStackOf(m)),
    );
    const usedFunctions = [...stacks].flat()
      .flatMap((place) => this.#text.functionAt(place) ?? []);
    const usedIds = new Set(usedFunctions.map(idOf));
    // The file that prints the messages is a library, unless it also has the request's handler.
    const [handler] = this.#findHandlers(request);
    const [printer] = this.#index.wholeStackOf(request.reply);
    const isLibrary = (file: string) =>
      file === printer?.file && file !== handler?.file;
    return this.#text.senders()
      .filter((part) => !isLibrary(part.file) && !usedIds.has(idOf(part)));
  }

  /** Returns the parts on the stack that sent message number `m`, without helpers. */
  #findSenders(m: number | undefined): Part[] {
    return this.withoutHelpers(this.#index.trimmedStackOf(m))
      .flatMap((place) => this.#text.partAt(place) ?? [])
      .filter(({ file }) => !this.#helpers.hasFile(file));
  }

  /**
   * Finds the handlers of a request. It searches the program's text, and also
   * uses the stack of a successful reply to a request of the same type. If
   * neither shows a handler for a client's operation, a main loop has replied.
   */
  #findHandlers({ src, body }: TracedMessage): Part[] {
    const { table } = this.#run;
    const answered = this.#listAnsweredRequests();
    const similarRequest = answered.find((request) =>
      request.body.type === body.type && isClient(request.src) === isClient(src)
    );
    const fromStack = this.#findSenders(similarRequest?.reply);
    const nearFile = fromStack[0]?.file ??
      this.#findMainFile(similarRequest ?? answered.at(-1));
    const fromText = this.#text.handlersOf(typeLabelOf(body), nearFile);
    // A stack is certain, so it wins if the text has several candidates.
    if (fromStack.length > 0 && fromText.length > 1) return fromStack;
    const handlers = [...fromText, ...fromStack];
    if (handlers.length > 0) return handlers;
    const isAnsweredInLoop = similarRequest !== undefined &&
      table.operationOf(similarRequest) !== undefined;
    return isAnsweredInLoop ? this.#findMainLoops() : [];
  }

  /** Returns the requests that got a successful reply whose stack is known. */
  #listAnsweredRequests(): TracedMessage[] {
    const { table } = this.#run;
    return table.messages.filter((request) =>
      !table.errorOf(request) &&
      this.#index.wholeStackOf(request.reply).length > 0
    );
  }

  /** Returns the file of the outermost call that sent the reply to a request, or "" if it is unknown. */
  #findMainFile(request: TracedMessage | undefined): string {
    return this.#index.wholeStackOf(request?.reply).at(-1)?.file ?? "";
  }

  /** Returns the loops that read the input, except for one-liners and those in the files of helpers. */
  #findMainLoops(): Part[] {
    return this.#text.loops().filter(({ file, from, to }) =>
      from < to && !this.#helpers.hasFile(file)
    );
  }
}

/** Returns the user's files that any observer, or the failed check, has named. */
function listOwnFiles({ processes, problem }: ObservedRun & Failed): string[] {
  const reports = processes.flatMap(({ report }) => report ?? []);
  const files = reports.flatMap(({ files = [], stacks, counts = [] }) => [
    ...files,
    ...[...stacks.flat(), ...counts].flatMap(({ file }) => file ?? []),
  ]);
  const named = (problem.places ?? []).map(({ file }) => file);
  return [...new Set([...files, ...named])].filter(isOwnFile);
}

/** Returns the types of the messages that clients and nodes have sent to nodes. */
function listHandledTypes(table: MessageTable): string[] {
  const types = table.messages
    .filter(({ src, dest }) =>
      table.roleOf(dest) === "node" && table.roleOf(src) !== "service"
    )
    .map(({ body }) => typeLabelOf(body));
  return [...new Set(types)].slice(0, MAX_TYPES);
}

/** Keeps the first of the parts that start at the same line. */
function withoutDuplicates(parts: readonly Part[]): Part[] {
  return [...groupBy(parts, idOf).values()].map(([first]) => first);
}
