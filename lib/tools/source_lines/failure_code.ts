/**
 * Finds the functions behind a failure: the handlers of its requests, and the
 * user's functions that those call. It combines the stacks and the line counts
 * of the run with a search of the source text.
 *
 * A lead is a step of the failure whose code is worth reading. A part is a
 * function, or one branch of a dispatcher. A helper only passes messages on.
 */
import {
  isClient,
  isInternal,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { isOwnFile } from "../languages/shared/own_files.ts";
import type { Place } from "../languages/shared/place.ts";
import { isWithin, linesOf } from "../source/span.ts";
import { findLinesRunFor, isSetUpRequest } from "./counted_handlers.ts";
import { mentionsType } from "./dispatch.ts";
import { Helpers } from "./helpers.ts";
import { findLeads, type Lead, maySuspectCallees } from "./leads.ts";
import { failedNodeOf } from "./margin.ts";
import type { ObservedRun } from "./observed_run.ts";
import { idOf, type Part, ProgramText } from "./program_text.ts";
import type { RunCounts } from "./run_counts.ts";
import type { SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";
import { hasStopped, TIMER_GAPS } from "./stopped.ts";
import { findTasks, type Task } from "./tasks.ts";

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
  /** The threads and timers, without those that only pass messages on. */
  readonly tasks: readonly Task[];
  readonly #run: ObservedRun & Failed;
  readonly #index: SenderIndex;
  readonly #text: ProgramText;
  readonly #helpers: Helpers;
  readonly #counts: RunCounts;

  constructor(
    run: ObservedRun & Failed,
    index: SenderIndex,
    counts: RunCounts,
    sources: SourceFiles,
  ) {
    this.#run = run;
    this.#index = index;
    const types = listHandledTypes(run.table);
    this.#text = new ProgramText(listOwnFiles(run), types, sources);
    this.#helpers = new Helpers(run.table, index, this.#text);
    this.#counts = counts;
    this.tasks = findTasks(this.#text, counts)
      .filter(({ code }) =>
        !this.#helpers.has(code) && !dispatches(code, index)
      );
  }

  /**
   * Returns the functions and branches by importance, each followed by its
   * constants.
   *
   * @param timeline The lines that the timeline names.
   */
  blocks(timeline: readonly Place[]): Block[] {
    const onLeads = findLeads(this.#run)
      .flatMap((lead) => this.#followWithCallees(lead));
    // No lead suspects the rest of their functions, so they need only their line.
    const inTimeline = timeline
      .filter((place) => !onLeads.some((part) => contains(part, place)))
      .flatMap((place) => this.#text.statementAt(place) ?? [])
      .filter(({ file }) => !this.#helpers.hasFile(file));
    // The code around a branch may parse the request, or build the reply.
    const enclosing = onLeads.filter(({ isPartial }) => !isPartial)
      .flatMap(({ file, from: line }) =>
        this.#text.functionAt({ file, line }) ?? []
      );
    const isInTimeline = (part: Part) =>
      timeline.some((place) => contains(part, place));
    const parts = withoutDuplicates([...onLeads, ...inTimeline, ...enclosing])
      .filter((part, i) => i < MAX_PARTS || isInTimeline(part))
      .flatMap((part) => [part, ...this.#findConstants(part)]);
    return withoutDuplicates(parts)
      .flatMap((part) => this.#text.withoutBranches(part).slice(0, MAX_PIECES))
      .map((part) => ({
        file: part.file,
        line: part.from,
        lastLine: part.to,
        isInTimeline: isInTimeline(part) || undefined,
        isPartial: part.isPartial,
      }));
  }

  /** Removes the calls in helpers, and the callers that only dispatch. */
  withoutHelpers(stack: Stack): Stack {
    return this.#helpers.strip(stack);
  }

  /** Returns the call in a request's handler that led to sending message number `m`, if there is one. */
  callInHandler(request: TracedMessage, m: number): Place | undefined {
    const handlers = this.#findHandlers(request);
    return this.#index.wholeStackOf(m).find((call) =>
      handlers.some((part) => contains(part, call))
    );
  }

  /** Returns the code that a lead points to, and the callees that may have the mistake. */
  #followWithCallees(lead: Lead): Part[] {
    const parts = this.#follow(lead);
    if (!maySuspectCallees(this.#run)) return parts;
    const isAboutSetUp = parts.every((part) =>
      this.#counts.phaseOf(part) === "set-up"
    );
    const hasTakenPart = (callee: Part) => {
      const phase = this.#counts.phaseOf(callee);
      return phase === "set-up" ? isAboutSetUp : phase !== "never";
    };
    const callers = parts.filter(({ isPartial }) => !isPartial);
    return [...parts, ...this.#findCallees(callers, hasTakenPart)];
  }

  /** Returns the definitions of a part's numbers, including those that only the set-up assigns. */
  #findConstants(part: Part): Part[] {
    const isFixed = ({ file, from }: Part) =>
      this.#counts.phaseOfLines(file, [from]) === "set-up";
    return this.#text.constantsOf(part, isFixed).slice(0, MAX_CONSTANTS);
  }

  /**
   * Returns the code of the tasks that send to peers or services, or that seem to
   * be meant to. The function that sends comes before its callers.
   *
   * @param accepts Judges a task by the messages that it sent in the failed node.
   */
  #findSendingTasks(accepts: (sent: TracedMessage[]) => boolean): Part[] {
    const node = failedNodeOf(this.#run);
    const byStack = groupBy(
      this.#run.table.messages.filter(isInternal),
      ({ m }) => this.#index.wholeStackOf(m),
    );
    const possibleSenders = new Set(this.#text.senders().map(idOf));
    return this.tasks.flatMap((task) => {
      const sent = [...byStack]
        .filter(([stack]) => stack.some((call) => contains(task.code, call)))
        .flatMap(([, messages]) => messages)
        .sort((a, b) => a.m - b.m);
      const reached = [
        task.code,
        ...this.#findCallees([task.code], () => true),
      ];
      const isSender = sent.length > 0 ||
        reached.some((part) => possibleSenders.has(idOf(part)));
      const own = sent.filter(({ src }) => src === node);
      if (!isSender || !accepts(own)) return [];
      return [...this.#findSenders(sent.at(-1)?.m), ...this.#partsOf(task)];
    });
  }

  /** Returns the code of a task, and its start if that sets a time or has never happened. */
  #partsOf({ code, start }: Task): Part[] {
    if (start === undefined) return [code];
    const isTelling = this.#text.hasNumber(start) ||
      this.#findConstants(start).length > 0 ||
      this.#counts.phaseOf(code) === "never";
    return isTelling ? [code, start] : [code];
  }

  /** Whether a task's messages have ended long before the run did, or have never started. */
  #haveStopped(sent: readonly TracedMessage[]): boolean {
    if (!isNonEmpty(sent)) return true;
    const endMs = this.#run.table.messages.at(-1)?.sentMs ?? 0;
    const series = {
      // One turn of a timer may send several messages.
      count: new Set(sent.map(({ sentMs }) => Math.round(sentMs))).size,
      firstMs: sent[0].sentMs,
      lastMs: lastItem(sent).sentMs,
    };
    return hasStopped(series, endMs, TIMER_GAPS);
  }

  /** Returns the code that a lead points to. */
  #follow(lead: Lead): Part[] {
    if (lead === "loop") return this.#findMainLoops();
    if (lead === "background") {
      return this.tasks.flatMap((task) => this.#partsOf(task));
    }
    if (lead === "senders") return this.#findSendingTasks(() => true);
    if (lead === "stopped-senders") {
      return this.#findSendingTasks((sent) => this.#haveStopped(sent));
    }
    if ("name" in lead) return [...this.#text.functionsNamed(lead.name)];
    if ("place" in lead) {
      const part = this.#text.functionAt(lead.place);
      return part ? [part] : [];
    }
    switch (lead.verb) {
      case "sent":
        return this.#findSenders(lead.message.m);
      case "built":
        return this.#partsOn(this.#index.trimmedStackOf(lead.message.m));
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
  #findCallees(
    parts: readonly Part[],
    accepts: (callee: Part) => boolean,
  ): Part[] {
    // A set's iterator also visits the items that are added on the way.
    const reached = new Set(parts);
    for (const part of reached) {
      if (reached.size > MAX_PARTS) break;
      for (const callee of this.#text.calleesOf(part)) {
        if (this.#helpers.has(callee) || this.#text.isTrivial(callee)) continue;
        if (accepts(callee)) reached.add(callee);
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
    return this.#partsOn(this.withoutHelpers(this.#index.trimmedStackOf(m)));
  }

  #partsOn(stack: Stack): Part[] {
    return stack
      .flatMap((place) => this.#text.partAt(place) ?? [])
      // A caller that ran only in the set-up has only started the sender.
      .filter((part, i) => i === 0 || this.#counts.phaseOf(part) !== "set-up")
      .filter(({ file }) => !this.#helpers.hasFile(file));
  }

  /**
   * Finds the handlers of a request: the function that is registered for its
   * type, or else the code that ran for each such request. It also uses the stack
   * of a successful reply to a request of the same type. If nothing shows a
   * handler for a client's operation, a main loop has replied.
   */
  #findHandlers(message: TracedMessage): Part[] {
    const { src, body } = message;
    const { table } = this.#run;
    const answered = this.#listAnsweredRequests();
    const similarRequest = answered.find((request) =>
      request.body.type === body.type && isClient(request.src) === isClient(src)
    );
    // A library may answer `init` by itself, while `main` only waits for it.
    const fromStack = this.#findSenders(similarRequest?.reply).filter((part) =>
      part.name !== "main" || this.#counts.phaseOf(part) !== "set-up"
    );
    const nearFile = fromStack[0]?.file ??
      this.#findMainFile(similarRequest ?? answered.at(-1));
    const type = typeLabelOf(body);
    const fromText = this.#text.handlersOf(type, nearFile);
    // A stack is certain, so it wins if the text has several candidates.
    if (fromStack.length > 0 && fromText.length > 1) return fromStack;
    const handlers = isNonEmpty(fromText) ? [...fromText, ...fromStack] : [
      ...this.#findPartsRunFor(message),
      ...this.#text.branchesFor(type, nearFile),
      ...fromStack,
    ];
    if (handlers.length > 0) return handlers;
    const isAnsweredInLoop = similarRequest !== undefined &&
      table.operationOf(similarRequest) !== undefined;
    return isAnsweredInLoop ? this.#findMainLoops() : [];
  }

  /** Returns the functions and branches that ran once for each message of a type. */
  #findPartsRunFor(message: TracedMessage): Part[] {
    const parts = findLinesRunFor(message, this.#run.table, this.#counts)
      .flatMap((place) => this.#text.partAt(place) ?? [])
      .filter((part) => part.handles || !this.#helpers.has(part));
    const distinct = withoutDuplicates(parts);
    // All code of the set-up runs once, so only a name tells its parts apart.
    if (isSetUpRequest(message, this.#run.table)) {
      const type = typeLabelOf(message.body);
      return distinct.filter(({ name = "" }) =>
        name !== "__init__" && mentionsType(name, type)
      );
    }
    // The others are callees, which only some failures need.
    const callees = distinct.filter((part) => part.handles === undefined)
      .flatMap((part) => this.#text.calleesOf(part))
      .map(idOf);
    return distinct.filter((part) => !callees.includes(idOf(part)));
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

/** Whether a task only runs the handlers, each in a thread of its own. */
function dispatches(code: Part, { sites }: SenderIndex): boolean {
  const { file } = code;
  return linesOf(code).some((line) => sites.isDispatcher({ file, line }));
}

function contains(part: Part, { file, line = 0 }: Place): boolean {
  return part.file === file && isWithin(line, part);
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
