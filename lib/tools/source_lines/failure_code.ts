/**
 * Finds the functions behind a failure: the code that its leads point to, and
 * the user's functions that this code has called.
 *
 * A lead is a step of the failure whose code is worth reading. A part is a
 * function, or one branch of a dispatcher. A helper only passes messages on.
 */
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { Background } from "./background.ts";
import type { CodeIndex } from "./code_index.ts";
import { Handlers } from "./handlers.ts";
import { findLeads, type Lead, maySuspectCallees } from "./leads.ts";
import {
  contains,
  idOf,
  type Part,
  withoutDuplicates,
} from "./program_text.ts";

/** The largest number of parts that are returned, besides those with a line in the timeline. */
const MAX_PARTS = 12;
/** The largest number of pieces into which the branches of a dispatcher cut a function. */
const MAX_PIECES = 50;

/** The user's code that is involved in one failed run. */
export class FailureCode {
  readonly background: Background;
  readonly #code: CodeIndex;
  readonly #handlers: Handlers;

  constructor(code: CodeIndex) {
    this.background = new Background(code);
    this.#code = code;
    this.#handlers = new Handlers(code);
  }

  /**
   * Returns the functions and branches by importance, each followed by its
   * constants.
   *
   * @param timeline The lines that the timeline names.
   */
  blocks(timeline: readonly Place[]): Block[] {
    const { run, text, helpers } = this.#code;
    const onLeads = findLeads(run)
      .flatMap((lead) => this.#followWithCallees(lead));
    if (onLeads.length === 0) return [];
    // No lead suspects the rest of their functions, so they need only their line.
    const otherLines = timeline
      .filter((place) => !onLeads.some((part) => contains(part, place)))
      .flatMap((place) => text.statementAt(place) ?? [])
      .filter(({ file }) => !helpers.hasFile(file));
    // The code around a branch may parse the request, or build the reply.
    const enclosing = onLeads.filter(({ isPartial }) => !isPartial)
      .flatMap(({ file, from: line }) => text.functionAt({ file, line }) ?? []);
    const timelineLineOf = (part: Part) =>
      timeline.find((place) => contains(part, place))?.line;
    const parts = withoutDuplicates([...onLeads, ...otherLines, ...enclosing])
      .filter((part, i) => i < MAX_PARTS || timelineLineOf(part))
      .flatMap((part) => [part, ...this.#code.constantsOf(part)]);
    return withoutDuplicates(parts)
      .flatMap((part) => text.withoutBranches(part).slice(0, MAX_PIECES))
      .map((part) => ({
        file: part.file,
        line: part.from,
        lastLine: part.to,
        timelineLine: timelineLineOf(part),
        isPartial: part.isPartial,
      }));
  }

  /** Removes the calls in helpers, and the callers that only dispatch. */
  withoutHelpers(stack: Stack): Stack {
    return this.#code.helpers.strip(stack);
  }

  /** Returns the call in a request's handler that led to sending message number `m`, if there is one. */
  callInHandler(request: TracedMessage, m: number): Place | undefined {
    const handlers = this.#handlers.of(request);
    return this.#code.stacks.wholeStackOf(m).find((call) =>
      handlers.some((part) => contains(part, call))
    );
  }

  /** Returns the code that a lead points to, and the callees that may have the mistake. */
  #followWithCallees(lead: Lead): Part[] {
    const { run, counts } = this.#code;
    const parts = this.#follow(lead);
    if (!maySuspectCallees(run)) return parts;
    const callers = parts.filter(({ isPartial }) => !isPartial);
    const isAboutSetUp = callers.every((part) =>
      counts.phaseOf(part) === "set-up"
    );
    const hasTakenPart = (callee: Part) => {
      const phase = counts.phaseOf(callee);
      if (phase === "set-up") return isAboutSetUp;
      return phase !== "never" && !this.#handlers.isNamesake(callee, callers);
    };
    return [...parts, ...this.#code.calleesOf(callers, hasTakenPart)];
  }

  /** Returns the code that a lead points to. */
  #follow(lead: Lead): Part[] {
    const code = this.#code;
    if (lead === "loop") return code.mainLoops();
    if (lead === "background") return this.background.all();
    if (lead === "senders" || lead === "stopped-senders") {
      return this.background.senders({ includesBusy: lead === "senders" });
    }
    if ("name" in lead) return [...code.text.functionsNamed(lead.name)];
    if ("place" in lead) {
      const part = code.text.functionAt(lead.place);
      return part ? [part] : [];
    }
    switch (lead.verb) {
      case "sent":
        return code.sendersOf(lead.message.m);
      case "built":
        return code.partsOn(code.stacks.trimmedStackOf(lead.message.m));
      case "awaited":
        return this.#findWaitingHelpers(lead.message);
      case "handled":
        return this.#handlers.of(lead.message);
      case "could-send":
        return this.#findUnusedSenders(lead.message);
    }
  }

  /** Returns the sender of a call, and the helper through which it called, if that has a condition or a loop. */
  #findWaitingHelpers({ m }: TracedMessage): Part[] {
    const code = this.#code;
    const senders = code.sendersOf(m);
    const parts = code.partsOn(code.stacks.wholeStackOf(m));
    const senderIds = senders.map(idOf);
    const position = parts.findIndex((part) => senderIds.includes(idOf(part)));
    const helper = parts[position - 1];
    return helper && !code.text.isPlain(helper)
      ? [helper, ...senders]
      : senders;
  }

  /** Returns the functions that seem to send messages, although no node has sent one through them. */
  #findUnusedSenders(request: TracedMessage): Part[] {
    const { run, text, stacks } = this.#code;
    const usedStacks = new Set(
      run.table.messages.map(({ m }) => stacks.wholeStackOf(m)),
    );
    const usedFunctions = [...usedStacks].flat()
      .flatMap((place) => text.functionAt(place) ?? []);
    const usedIds = new Set(usedFunctions.map(idOf));
    // The file that prints the messages is a library, unless it also has the request's handler.
    const [handler] = this.#handlers.of(request);
    const [printer] = stacks.wholeStackOf(request.reply);
    const isLibrary = (file: string) =>
      file === printer?.file && file !== handler?.file;
    return text.senders()
      .filter((part) => !isLibrary(part.file) && !usedIds.has(idOf(part)));
  }
}
