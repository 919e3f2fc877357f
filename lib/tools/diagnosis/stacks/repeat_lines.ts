/** The rule for the lines that a repeat has found: those that sent the marked messages, wait, or never ran. */
import {
  type Block,
  hasPlaces,
  type Lack,
  type SentBy,
  type SourceLines,
  type StuckAt,
} from "../analysis/source_lines.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import {
  MAX_CALLS,
  type Remark,
  repeatMarks,
  unblamed,
  withAge,
} from "./places.ts";
import type { StackRule } from "./rule.ts";
import { type Note, notesOf } from "../words/note.ts";
import type { SourceMark } from "../story/story.ts";

/** The largest number of places, besides the blocks that never ran. */
const MAX_PLACES = 5;
/** A line that sent this share of a flood is blamed, even if another sent more. */
const MAJOR_SHARE = 0.1;

const NO_REPEAT =
  "Gyre has not looked for lines: it skips that in a table, and after Ctrl-C. The command “Repeat this run” looks for them.";

/** A stack, and the words at its innermost call. */
interface Item extends Remark {
  stack: Stack;
  /** Whether it only accompanies the first item, as the reply that follows a stale read does. */
  isMinor?: boolean;
}

export const REPEAT_LINES: StackRule = {
  places({ lines }) {
    if (lines === undefined) return [];
    const items = fitted(itemsOf(lines), MAX_PLACES);
    return [...items.flatMap(itemMarks), ...lines.neverRan.map(blockMark)];
  },
  caveats({ lines, awaitsLines }, places) {
    if (lines) return lackNotes(lines, places);
    return awaitsLines
      ? [{ kind: "no-lines", text: NO_REPEAT, only: "report" }]
      : [];
  },
};

/** Says why a repeat has added no lines, or which limits they have. */
function lackNotes(
  lines: SourceLines,
  places: readonly Place[],
): Note[] {
  const reason = lines.lack && lackText(lines.lack, lines);
  if (hasPlaces(lines)) {
    const text = `Not checked for code that never ran: ${reason}.`;
    return reason ? notesOf("no-counts", text) : [];
  }
  if (places.some(({ line }) => line)) {
    return notesOf("no-lines", reason && `No further lines: ${reason}.`);
  }
  const why = reason ??
    "a repeat showed no handler or sender of these messages";
  return notesOf("no-lines", `No lines of your code: ${why}.`);
}

function itemMarks({ stack, isMinor, ...remark }: Item): SourceMark[] {
  const marks = repeatMarks(stack, remark)
    .map((mark) => ({
      ...mark,
      looksAhead: mark.isHandler,
      isInTimeline: remark.isInTimeline,
    }));
  return isMinor ? unblamed(marks) : marks;
}

function blockMark(block: Block): SourceMark {
  return withAge({
    ...block,
    kind: "never-ran",
    tone: "unused",
    label: "Never ran",
  });
}

function itemsOf({ stuck, sent, frequent }: SourceLines): Item[] {
  return [
    ...stuck.map(stuckItem),
    ...sent.map((one): Item => ({
      kind: "sent",
      label: "Sent here",
      text: messageText(one),
      brief: briefOf(one),
      isInTimeline: one.m !== undefined,
      isMinor: sent[0]?.role === "access" && one.role !== "access",
      stack: one.stack,
    })),
    ...frequent.map(({ type, count, share, stack }, i): Item => {
      const text = `${formatThousands(count)} messages ${formatValue(type)}, ${
        Math.round(100 * share)
      } % of the nodes' traffic`;
      const brief = `Sent ${text}`;
      const isMinor = i > 0 && share < MAJOR_SHARE;
      return {
        kind: "frequent",
        label: "Sent here",
        text,
        brief,
        isMinor,
        stack,
      };
    }),
  ];
}

function briefOf({ type, isEarlierCopy, stack: [place] }: SentBy): string {
  if (isEarlierCopy) return "Printed the first copy";
  if (place?.isHandler && type === "error") {
    return "This handler ended with an error";
  }
  if (place?.isHandler) {
    return `This handler returned ${
      type ? formatValue(type) : "the wrong reply"
    }`;
  }
  return type === undefined
    ? "Printed the wrong output"
    : `Sent ${formatValue(type)}`;
}

function stuckItem({ node, isRunning, stack, sent, handles }: StuckAt): Item {
  if (handles !== undefined) {
    return {
      kind: "handles",
      label: "Handled here",
      text: `${node} did not reply to ${formatValue(handles)}`,
      brief: "This handler sent no reply",
      stack,
    };
  }
  const after = sent === undefined
    ? ""
    : `, after sending ${formatValue(sent)}`;
  return {
    kind: isRunning ? "runs" : "waits",
    label: isRunning ? "Still runs here" : "Waits here",
    text: `${node} at the end of the run${after}`,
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
  { role, src, dest, type, operation, isEarlierCopy }: SentBy,
): string {
  const message = `${formatValue(type)} from ${src} to ${dest}`;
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
        : `The reply ${formatValue(type)} to operation ${operation}`;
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
      return isEarlierCopy
        ? `The first copy of the wrong output of ${src}`
        : `The wrong output of ${src}`;
  }
}

function lackText(lack: Lack, { isRealTime }: SourceLines): string {
  const repeat = `a repeat in ${isRealTime ? "real" : "virtual"} time`;
  switch (lack.kind) {
    case "language":
      return `Gyre finds them only in ${
        joinWithAnd(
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
