/** The lines of the user's code behind a failure, in words. */
import type {
  BlamedMessage,
  Lack,
  SentBy,
  SourceLines,
  StuckAt,
} from "../../diagnosis/analysis/source_lines.ts";
import { lockWaitsOf } from "../../diagnosis/analysis/stuck.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { shown } from "../../../testing/explain/phrases.ts";
import type { TestResult } from "../../runner/result.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";
import { listed } from "../../../util/listed.ts";
import { thousands } from "../../../util/thousands.ts";

const MAX_PLACES = 5;
/** The largest number of calls of one stack that are shown. */
const MAX_CALLS = 3;
/** A line that sent this share of a flood is blamed, even if another sent more. */
const MAJOR_SHARE = 0.1;

/** A heading, and the places below it. */
export interface Item {
  kind: "sent" | "waits" | "runs" | "handles" | "locks";
  heading: string;
  /** The remark beside its line in the terminal, which has the timeline for the rest. */
  brief?: string;
  isInTimeline?: boolean;
  stack: Stack;
  /** Whether it only accompanies the first item, as the reply that follows a stale read does. */
  isMinor?: boolean;
}

/** Returns the items that fit beside the blocks that never ran. */
export function shownItems(lines: SourceLines): Item[] {
  return fitted(itemsOf(lines), MAX_PLACES - lines.neverRan.length);
}

/**
 * Says why a repeat has added no lines, or which limits they have.
 *
 * @param places All places of the failure, such as those of a crash or a data race.
 */
export function lineCaveats(
  lines: SourceLines,
  places: readonly Place[],
): string[] {
  const { neverRan, lack } = lines;
  if (shownItems(lines).length + neverRan.length > 0) {
    return lack
      ? [`Not checked for code that never ran: ${lackText(lack, lines)}.`]
      : [];
  }
  if (places.some(({ line }) => line)) return [];
  const reason = lack
    ? lackText(lack, lines)
    : "a repeat showed none that belongs to this failure";
  return [`No lines of your code: ${reason}.`];
}

/** Warns that the lines of a deadlock may be innocent, unless the line that kept the lock is known. */
export function lockCaveats(
  result: TestResult,
  { stacksOf }: Diagnosis,
  lines: SourceLines | undefined,
): string[] {
  return lockWaitsOf(result, stacksOf) && !lines?.unreleased?.length
    ? [
      "The lines that wait for a lock may be correct: they only wait. Gyre doesn't know which line took it.",
    ]
    : [];
}

/** Returns a function that names a place by its line, and by as much of its path as tells it from the others. */
export function placeNamer(places: readonly Place[]): (place: Place) => string {
  const files = [...new Set(places.map(({ file = "" }) => file))];
  const endOf = (file: string, parts: number) =>
    file.split(/[/\\]/).slice(-parts).join("/");
  return ({ file = "", line }) => {
    let parts = 1;
    while (
      parts < file.length &&
      files.some((other) =>
        other !== file && endOf(other, parts) === endOf(file, parts)
      )
    ) parts++;
    // The folder that contains all files tells nothing.
    const folder = file.slice(0, file.length - endOf(file, 1).length);
    const isAtTop = files.every((other) => other.startsWith(folder));
    return `${endOf(file, isAtTop ? 1 : parts)}:${line}`;
  };
}

function itemsOf(lines: SourceLines): Item[] {
  const { unreleased = [], stuck, sent, frequent } = lines;
  const hasCause = sent[0]?.role === "access";
  return [
    ...unreleased.map(({ node, stack }): Item => ({
      kind: "locks",
      heading: `${node} never released this lock`,
      brief: "Took a lock that was never released",
      stack,
    })),
    ...stuck.map(stuckItem),
    ...sent.map((one): Item => ({
      kind: "sent",
      heading: messageText(one),
      brief: briefOf(one),
      isInTimeline: one.m !== undefined,
      isMinor: hasCause && one.role !== sent[0]!.role,
      stack: one.stack,
    })),
    ...frequent.map(({ type, count, share, stack }, i): Item => {
      const heading = `${thousands(count)} messages ${shown(type)}, ${
        Math.round(100 * share)
      } % of the nodes' traffic`;
      const brief = `Sent ${heading}`;
      const isMinor = i > 0 && share < MAJOR_SHARE;
      return { kind: "sent", isMinor, heading, brief, stack };
    }),
  ];
}

function briefOf({ type, stack: [place] }: SentBy): string {
  if (place?.isHandler && type === "error") {
    return "This handler ended with an error";
  }
  if (place?.isHandler) {
    return `This handler returned ${type ? shown(type) : "the wrong reply"}`;
  }
  return type === undefined
    ? "Printed the wrong output"
    : `Sent ${shown(type)}`;
}

function stuckItem({ node, isRunning, stack, sent, handles }: StuckAt): Item {
  if (handles !== undefined) {
    const heading = `${node} did not reply to ${shown(handles)}`;
    return {
      kind: "handles",
      heading,
      brief: "This handler sent no reply",
      stack,
    };
  }
  const after = sent === undefined ? "" : `, after sending ${shown(sent)}`;
  return {
    kind: isRunning ? "runs" : "waits",
    heading: `${node} at the end of the run${after}`,
    ...after && { brief: `Still waits here${after}` },
    stack,
  };
}

/** Shortens items to a number of places. The first item's caller comes before a third item. */
function fitted(items: readonly Item[], room: number): Item[] {
  const kept = items.flatMap(({ stack }, item) =>
    stack.slice(0, MAX_CALLS).map((_, depth) => ({
      item,
      rank: item + 1.5 * depth,
    }))
  ).sort((a, b) => a.rank - b.rank).slice(0, room);
  return items.map((one, i) => ({
    ...one,
    stack: one.stack.slice(0, kept.filter(({ item }) => item === i).length),
  }))
    .filter(({ stack }) => stack.length > 0);
}

function messageText(
  { role, src, dest, type, operation }: BlamedMessage,
): string {
  const message = `${shown(type)} from ${src} to ${dest}`;
  switch (role) {
    case "lost":
    case "missed":
      return `The lost ${message}`;
    case "carrier":
      return `The ${message}, which had the value`;
    case "receipt":
      return `The ${message}, after ${src} got the message`;
    case "reply":
      return operation === undefined
        ? `The reply ${message}`
        : `The reply ${shown(type)} to operation ${operation}`;
    case "write":
    case "read":
    case "call":
      return operation === undefined
        ? `The ${message}`
        : `The ${message} during operation ${operation}`;
    case "access":
    case "input":
      return `The ${message}`;
    case "last":
      return `The ${message}, after which the client got no reply`;
    case "kept":
      return `The RPC ${message}`;
    case "slow":
      return `The ${message}, which was the longest step of the slowest value`;
    case "rejected":
      return `The wrong output of ${src}`;
  }
}

function lackText(lack: Lack, { isRealTime }: SourceLines): string {
  const repeat = `a repeat in ${isRealTime ? "real" : "virtual"} time`;
  switch (lack.kind) {
    case "language":
      return `Gyre finds them only in ${
        listed(
          RUNTIMES.filter(({ observer }) => observer).map(({ name }) => name)
            .sort(),
        )
      }`;
    case "source":
      return "for that, --bin must name the source";
    case "virtual-time":
      return `they need a repeat in virtual time, but ${lack.reason}`;
    case "build":
      return `the build for a repeat failed (${lack.reason})`;
    case "error":
      return `Gyre could not repeat the run (${lack.reason})`;
    case "passed":
      return `${repeat} passed, so the failure may depend on timing`;
    case "other-failure":
      return `${repeat} failed in another way`;
    case "no-cause":
      return `${repeat} failed without this cause${
        isRealTime ? "" : "; add --virtual-time"
      }`;
    case "tool":
      return lack.reason;
    case "no-verdict":
      return `${repeat} had no verdict`;
    case "slow":
      return `${repeat} took too long`;
    case "interrupted":
      return "the repeat was interrupted";
    case "no-report":
      return "Gyre could not observe this program in a repeat";
  }
}
