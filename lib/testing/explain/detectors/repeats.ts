/** Chooses the advice for a node that sends the same message too often. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy } from "./cause.ts";
import {
  computeQuartiles,
  findSteadyInterval,
  isSentRightAfter,
} from "./intervals.ts";

/** An interval below this is too short even for retries that get no reply. */
const SHORT_INTERVAL_MS = 50;
/** Fewer copies than this show no pattern. */
const MIN_COPIES = 5;
/** Copies that are all sent within a shorter time may be a single burst. */
const MIN_SPAN_MS = 250;

/**
 * The equal messages from one node to one receiver, in the order of sending.
 */
type Copies = Readonly<NonEmpty<TracedMessage>>;

/** Returns a remedy if the copies show why the node repeats its message. */
export function remedyForRepeats(
  copies: Copies,
  table: MessageTable,
): Remedy | undefined {
  const [first] = copies;
  if (copies.length < MIN_COPIES || table.isAcknowledgement(first)) {
    return undefined;
  }
  if (isStore(first.dest)) {
    return isStaleCas(copies, table) ? { kind: "read-again" } : undefined;
  }
  // If the request fails, repeating it less often would only hide the error.
  if (table.errorOf(first)) return undefined;
  const everyMs = findTimerInterval(copies);
  if (everyMs === undefined || mayBeForwarded(copies, table)) return undefined;
  return remedyForTimer(copies, everyMs, table);
}

/** Returns the interval of the timer that sends the copies, if a timer does. */
function findTimerInterval(copies: Copies): number | undefined {
  const intervalMs = findSteadyInterval(copies);
  if (intervalMs === undefined) return undefined;
  // The gaps within bursts are steady, too. But unlike a timer's intervals,
  // they add up to less than half of the time from the first copy to the last.
  const spanMs = lastItem(copies).sentMs - copies[0].sentMs;
  const hasLongPauses = intervalMs * copies.length < spanMs / 2;
  return spanMs < MIN_SPAN_MS || hasLongPauses ? undefined : intervalMs;
}

function remedyForTimer(
  copies: Copies,
  everyMs: number,
  table: MessageTable,
): Remedy | undefined {
  const [first, second] = copies;
  const node = first.src;
  const roundTripsMs = copies.map(({ reply, sentMs }) =>
    (table.at(reply)?.arrivedMs ?? Infinity) - sentMs
  );
  const replyMs = computeQuartiles(roundTripsMs).median;
  const isAnswered = replyMs < Infinity;
  if (isAnswered && everyMs <= replyMs) {
    return { kind: "wait-for-reply", node, everyMs, replyMs };
  }
  // If the copies share a `msg_id`, it is unclear which one a reply answers.
  const hasFreshIds = second?.body.msg_id !== first.body.msg_id;
  const ignoresReplies = isAnswered && hasFreshIds;
  if (ignoresReplies || everyMs < SHORT_INTERVAL_MS) {
    return { kind: "repeat-less", node, everyMs, isAnswered };
  }
  return undefined;
}

/**
 * Whether each of the last copies left just after an equal message had arrived.
 */
function mayBeForwarded(copies: Copies, table: MessageTable): boolean {
  const content = table.contentOf(copies[0]);
  return copies.slice(-MIN_COPIES).every((copy) =>
    table.internal.some((input) =>
      isSentRightAfter(copy, input) && table.contentOf(input) === content
    )
  );
}

/**
 * Whether a node read a key, and then repeated a failing `cas` mostly without
 * reading again. This excludes a `cas` that waits for a lock, which follows no
 * read.
 */
function isStaleCas(copies: Copies, table: MessageTable): boolean {
  const [first] = copies;
  const last = lastItem(copies);
  const code = table.errorOf(first)?.["code"];
  if (code !== ErrorCode.preconditionFailed) return false;

  const key = canonical(first.body["key"]);
  const reads = table.messages
    .filter(({ src, dest }) => src === first.src && dest === first.dest)
    .filter(({ body }) =>
      body.type === "read" && canonical(body["key"]) === key
    );
  const hasReadBefore = reads.some(({ m }) => m <= first.m);
  const readsInLoop = reads.filter(({ m }) => first.m < m && m < last.m);
  return hasReadBefore && readsInLoop.length < copies.length / 2;
}
