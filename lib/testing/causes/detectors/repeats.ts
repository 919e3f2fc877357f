/** Chooses the advice for a node that sends the same message too often. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  isStore,
  type TracedMessage,
  wasSentBefore,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy } from "./cause.ts";
import {
  computeQuartiles,
  findSteadyInterval,
  isSentRightAfter,
} from "./intervals.ts";

/** An interval below this is too short even for retries that get no reply. */
const SHORT_INTERVAL_MS = 50;
/** The minimum number of copies needed to recognize a pattern. */
const MIN_COPIES = 5;
/** The number of copies, counted from the end, to examine for forwarding. */
const RECENT_COPY_COUNT = 5;
/**
 * Copies that span less time than this may be one burst rather than periodic.
 */
const MIN_SPAN_MS = 250;

/** Identical messages with the same sender and receiver, in sending order. */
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
  const intervalMs = findTimerInterval(copies);
  if (intervalMs === undefined || mayBeForwarded(copies, table)) {
    return undefined;
  }
  return remedyForTimer(copies, intervalMs, table);
}

/**
 * Returns the interval between the copies in ms, or `undefined` if they don't
 * appear to be sent by a timer.
 */
function findTimerInterval(copies: Copies): number | undefined {
  const intervalMs = findSteadyInterval(copies);
  if (intervalMs === undefined) return undefined;
  // Bursts also have a steady median gap. Recognize them by the pauses between
  // bursts, which take up more than half of the total time.
  const spanMs = lastItem(copies).sentMs - copies[0].sentMs;
  const spanWithoutPausesMs = intervalMs * copies.length;
  const hasLongPauses = spanWithoutPausesMs < spanMs / 2;
  const mayBeBursts = spanMs < MIN_SPAN_MS || hasLongPauses;
  return mayBeBursts ? undefined : intervalMs;
}

/**
 * Returns a remedy if the timer fires before a reply can arrive, keeps firing
 * despite replies, or has a very short interval.
 */
function remedyForTimer(
  copies: Copies,
  intervalMs: number,
  table: MessageTable,
): Remedy | undefined {
  const [first, second] = copies;
  const node = first.src;
  const replyMs = measureMedianRoundTrip(copies, table);
  const isAnswered = replyMs !== undefined;
  if (isAnswered && intervalMs <= replyMs) {
    return { kind: "wait-for-reply", node, everyMs: intervalMs, replyMs };
  }
  // If the copies share a `msg_id`, it is unclear which one a reply answers.
  const hasFreshIds = second?.body.msg_id !== first.body.msg_id;
  const ignoresReplies = isAnswered && hasFreshIds;
  if (ignoresReplies || intervalMs < SHORT_INTERVAL_MS) {
    return { kind: "repeat-less", node, everyMs: intervalMs, isAnswered };
  }
  return undefined;
}

/**
 * Returns the median time until a reply arrived, in ms, or `undefined` if at
 * least half of the copies got no reply.
 */
function measureMedianRoundTrip(
  copies: Copies,
  table: MessageTable,
): number | undefined {
  const roundTripsMs = copies.map((copy) => {
    const reply = table.firstReplyTo(copy);
    return reply ? reply.arrivedMs - copy.sentMs : Infinity;
  });
  const { median } = computeQuartiles(roundTripsMs);
  return Number.isFinite(median) ? median : undefined;
}

/**
 * Whether the node may be forwarding rather than retrying: it sent each of the
 * last few copies right after receiving an identical message.
 */
function mayBeForwarded(copies: Copies, table: MessageTable): boolean {
  const content = table.contentOf(copies[0]);
  return copies.slice(-RECENT_COPY_COUNT).every((copy) =>
    table.internal.some((input) =>
      isSentRightAfter(copy, input) && table.contentOf(input) === content
    )
  );
}

/**
 * Whether a node read a key, and then kept retrying a failing `cas`, mostly
 * without rereading the key. Requiring the initial read excludes a node that
 * spins on a lock with `cas`.
 */
function isStaleCas(copies: Copies, table: MessageTable): boolean {
  const [first] = copies;
  const last = lastItem(copies);
  const code = table.errorOf(first)?.["code"];
  if (code !== ErrorCode.preconditionFailed) return false;

  const key = canonical(first.body["key"]);
  const reads = table.messages.filter(({ src, dest, body }) =>
    src === first.src && dest === first.dest && body.type === "read" &&
    canonical(body["key"]) === key
  );
  const hasReadBefore = reads.some((read) => !wasSentBefore(first, read));
  const readsInLoop = reads.filter((read) =>
    wasSentBefore(first, read) && wasSentBefore(read, last)
  );
  const rarelyRereads = readsInLoop.length < copies.length / 2;
  return hasReadBefore && rarelyRereads;
}
