/**
 * Turns the source lines that a repeat has found into marks. A repeat is a
 * second run of a failed test, in which Gyre records stacks and counts lines.
 * It finds the lines that sent the failure's messages, the lines at which nodes
 * wait, and a reaper's code that never ran.
 */
import { formatValue } from "../../../testing/causes/phrases.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type {
  Block,
  FrequentLine,
  SentBy,
  SourceLines,
  StuckAt,
} from "../analysis/source_lines.ts";
import type { SourceMark } from "../story/story.ts";
import { explainMissingLines } from "./missing_lines.ts";
import {
  flagIfChanged,
  MAX_CALLS,
  type Remark,
  repeatMarks,
  unblamed,
} from "./places.ts";
import type { StackRule } from "./rule.ts";

/** The largest number of places, besides the blocks that never ran. */
const MAX_SHOWN_PLACES = 5;
/** A line that sent this share of the nodes' messages is blamed, even if another sent more. */
const MAJOR_SHARE = 0.1;

/**
 * The rank of a place is the position of its item, plus this much for each level
 * of callers. So the first item's caller comes between the second and the third item.
 */
const RANK_PER_CALLER = 1.5;

/** A stack to show, with the label and the texts for its innermost call. */
interface Item extends Remark {
  stack: Stack;
  /**
   * Whether the item only accompanies the first item, like the reply that
   * follows a stale read. A minor item is not blamed.
   */
  isMinor?: boolean;
}

/** The rule that shows the lines of a repeat. */
export const REPEAT_LINES: StackRule = {
  places({ lines }) {
    if (lines === undefined) return [];
    const items = fitItems(listItems(lines));
    return [...items.flatMap(itemMarks), ...lines.neverRan.map(blockMark)];
  },
  caveats: explainMissingLines,
};

function itemMarks({ stack, isMinor, ...remark }: Item): SourceMark[] {
  const marks = repeatMarks(stack, remark)
    .map((mark) => ({ ...mark, isInTimeline: remark.isInTimeline }));
  return isMinor ? unblamed(marks) : marks;
}

function blockMark(block: Block): SourceMark {
  return flagIfChanged({
    ...block,
    kind: "never-ran",
    tone: "unused",
    label: "Never ran",
  });
}

function listItems({ stuck, sent, frequent }: SourceLines): Item[] {
  // A cause may blame a request to a store, or a message that breaks Raft. The
  // other messages, such as the wrong reply that follows, are then only minor.
  const isBlamed = ({ role }: SentBy) => role === "access" || role === "breach";
  const leadsWithBlame = sent[0] !== undefined && isBlamed(sent[0]);
  const sentItems = sent.map((message): Item => ({
    kind: "sent",
    label: "Sent here",
    text: describeMessage(message),
    brief: describeBriefly(message),
    isInTimeline: message.m !== undefined,
    isMinor: leadsWithBlame && !isBlamed(message),
    stack: message.stack,
  }));
  return [...stuck.map(stuckItem), ...sentItems, ...frequent.map(frequentItem)];
}

function frequentItem(
  { type, count, share, stack }: FrequentLine,
  position: number,
): Item {
  const messages = `${formatThousands(count)} messages ${formatValue(type)}`;
  const percent = Math.round(100 * share);
  const text = `${messages}, ${percent} % of the nodes' traffic`;
  return {
    kind: "frequent",
    label: "Sent here",
    text,
    brief: `Sent ${text}`,
    isMinor: position > 0 && share < MAJOR_SHARE,
    stack,
  };
}

function describeBriefly(
  { type, isEarlierCopy, stack: [place] }: SentBy,
): string {
  if (isEarlierCopy) return "Printed the first copy";
  if (place?.isHandler) {
    if (type === "error") return "This handler ended with an error";
    const reply = type ? formatValue(type) : "the wrong reply";
    return `This handler returned ${reply}`;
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
  const kind = isRunning ? "runs" : "waits";
  const label = isRunning ? "Still runs here" : "Waits here";
  const text = `${node} at the end of the run`;
  if (sent === undefined) return { kind, label, text, stack };
  const after = `after sending ${formatValue(sent)}`;
  const brief = `Still waits here, ${after}`;
  return { kind, label, text: `${text}, ${after}`, brief, stack };
}

/** Shortens the stacks of items, and drops whole items, until `MAX_SHOWN_PLACES` places remain. */
function fitItems(items: readonly Item[]): Item[] {
  const places = items.flatMap((item, position) =>
    item.stack.slice(0, MAX_CALLS).map((place, depth) => ({
      item,
      place,
      rank: position + RANK_PER_CALLER * depth,
    }))
  );
  const kept = places.sort((a, b) => a.rank - b.rank).slice(
    0,
    MAX_SHOWN_PLACES,
  );
  const keptStackOf = (item: Item) =>
    kept.filter((entry) => entry.item === item).map(({ place }) => place);
  return items
    .map((item) => ({ ...item, stack: keptStackOf(item) }))
    .filter(({ stack }) => stack.length > 0);
}

function describeMessage(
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
    case "breach":
    case "repeated":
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
