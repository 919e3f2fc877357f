/**
 * Explains why a value is missing from a node's set, by tracing the value from
 * the client that added it.
 *
 * A carrier is a message that contains the value. A final read is made at the
 * end of a run, after the nodes have had time to catch up.
 */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { lacksData } from "../../checkers/traits.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import { isBuiltInProblem, type Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import {
  findArrivalBefore,
  listCarriers,
  mayHaveHiddenCarrier,
} from "./carriers.ts";
import type { ValueCause } from "./cause.ts";
import {
  MAX_RETRY_WAIT_MS,
  remedyForDelay,
  remedyForLoss,
} from "./value_remedies.ts";

/**
 * The time after an addition, and before a read, that
 * {@linkcode isStillSpreading} counts as close to that operation.
 */
const SPREADING_WINDOW_MS = 5000;

interface ValueEvidence extends Omit<ValueCause, "kind" | "messages"> {
  /**
   * The operation that added the value. If the checker reported a different
   * node's read, the second element is `node`'s own read.
   */
  operations:
    | readonly [addition: HistoryEntry]
    | readonly [addition: HistoryEntry, read: HistoryEntry];
}

/** The value was sent to the node. `messages` holds the relevant carriers. */
export interface SentValue extends ValueEvidence {
  kind: "value-lost" | "value-forgotten" | "value-ignored";
  messages: Readonly<NonEmpty<TracedMessage>>;
  /** If the value arrived in a reply, the time for which the node had waited. */
  waitedMs?: number | undefined;
}

/**
 * The value didn't reach the node in time. The messages show how far it got.
 */
interface StuckValue extends ValueEvidence {
  kind: "value-spreading" | "value-not-sent";
  messages: readonly TracedMessage[];
}

/**
 * The node returned the value as a string. `messages` holds the node's reply,
 * if the reply was recorded.
 */
interface ValueAsString extends ValueEvidence {
  kind: "value-as-string";
  messages: readonly TracedMessage[];
}

/**
 * A {@linkcode ValueCause}, narrowed to the evidence that each kind guarantees.
 */
export type MissingValue = SentValue | StuckValue | ValueAsString;

/** An added value, and a read that lacks it. */
interface Omission {
  addition: HistoryEntry;
  read: HistoryEntry;
  table: MessageTable;
}

/** The messages with the value, starting with the client's request. */
type Carriers = readonly TracedMessage[];

/**
 * Returns the operation that added the first missing value, or `undefined` if
 * the problem is not about a value missing from a set.
 */
export function findMissingAddition(
  { problem, history, table }: Subject,
): HistoryEntry | undefined {
  if (!isBuiltInProblem({ problem, table }, "set") || !lacksData(problem)) {
    return undefined;
  }
  const missing = canonical(problem.values?.[0]);
  return history.find(({ f, status, value }) =>
    f === "add" && status !== "fail" && canonical(value) === missing
  );
}

/** Explains what happened to the first value that is missing from the read. */
export function explainMissingValue(
  subject: Subject,
): MissingValue | undefined {
  const { operations: [read], table, isTruncated } = subject;
  const addition = findMissingAddition(subject);
  if (addition === undefined || read === undefined) return undefined;
  const omission = { addition, read, table };
  const asString = explainAsString(omission);
  if (asString) return asString;
  // The other causes can only be proven with a complete trace.
  if (isTruncated) return undefined;

  const carriers = listCarriers(addition.value, table);
  const dropped = explainAsDropped(omission, carriers);
  if (dropped) return dropped;
  // The remaining causes claim that no message brought the value to the node.
  if (!areAllCarriersKnown(omission)) return undefined;
  return explainAsLost(omission, carriers) ??
    explainAsStuck(omission, carriers);
}

function toEvidence({ addition, read }: Omission): ValueEvidence {
  return {
    node: read.node,
    value: addition.value,
    operations: [addition],
    atMs: read.invokedAt,
  };
}

/**
 * Whether all messages that carried the value to the reading node are known.
 * The fields that carry values are inferred from their contents, and that
 * inference can be inconclusive.
 */
function areAllCarriersKnown({ addition, read, table }: Omission): boolean {
  const unconfirmed = table.values.findUnconfirmedCarriers(addition.value);
  const mayHaveReachedNode = unconfirmed.some((message) =>
    message.dest === read.node && !table.isAcknowledgement(message)
  );
  return table.values.isTraceable && !mayHaveReachedNode;
}

/** Recognizes a read that returned "7" instead of 7. */
function explainAsString(omission: Omission): ValueAsString | undefined {
  const { addition: { value }, read, table } = omission;
  const returnedNumberAsString = typeof value === "number" &&
    Array.isArray(read.result) && read.result.includes(`${value}`);
  if (!returnedNumberAsString) return undefined;
  const reply = table.replyTo(read);
  const messages = reply ? [reply] : [];
  return { ...toEvidence(omission), kind: "value-as-string", messages };
}

/** Recognizes a node that had received the value before the read. */
function explainAsDropped(
  omission: Omission,
  carriers: Carriers,
): SentValue | undefined {
  const { read, table } = omission;
  const arrival = findArrivalBefore(read, carriers, table);
  if (arrival === undefined) return undefined;
  const crash = table.findCrash(read.node, arrival.arrivedMs, read.invokedAt);
  const request = table.requestAnsweredBy(arrival);
  return {
    ...toEvidence(omission),
    kind: crash ? "value-forgotten" : "value-ignored",
    crash,
    messages: [arrival],
    atMs: crash?.fromMs ?? arrival.arrivedMs,
    waitedMs: request && arrival.arrivedMs - request.sentMs,
  };
}

/**
 * Finds a node that missed the value because the network lost the carriers, and
 * no sender retried in time.
 */
function explainAsLost(
  omission: Omission,
  carriers: Carriers,
): SentValue | undefined {
  const { read, table } = omission;
  const carriersToReader = carriers.filter(({ dest }) => dest === read.node);
  // If nothing was sent to the reading node, an earlier hop may have been lost.
  const suspects = carriersToReader.length > 0 ? carriersToReader : carriers;
  for (const [node, attempts] of groupBy(suspects, ({ dest }) => dest)) {
    if (isStore(node)) continue;
    const retry = attempts.find((attempt) => attempt.lost === undefined);
    const lost = retry ? attempts.slice(0, attempts.indexOf(retry)) : attempts;
    if (!isNonEmpty(lost)) continue;
    if (retry && !isOverdueForFinalRead(retry, lastItem(lost), read)) continue;
    return {
      ...toEvidence(omission),
      kind: "value-lost",
      node,
      messages: lost,
      atMs: lost[0].sentMs,
      retriedMs: retry?.sentMs,
      remedy: remedyForLoss({ lost, retry, readMs: read.invokedAt }, table),
    };
  }
  return undefined;
}

/**
 * Whether `read` is the final read of the retry's receiver, and the retry came
 * too long after the last lost attempt.
 */
function isOverdueForFinalRead(
  retry: TracedMessage,
  lastLost: TracedMessage,
  read: HistoryEntry,
): boolean {
  return read.final && retry.dest === read.node &&
    retry.sentMs - lastLost.sentMs >= MAX_RETRY_WAIT_MS;
}

/**
 * Explains a value that didn't reach the node in time, although no loss is to
 * blame.
 */
function explainAsStuck(
  omission: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  return isStillSpreading(omission, carriers)
    ? explainAsSpreading(omission, carriers)
    : explainAsNotSent(omission, carriers);
}

/** Explains a value that the nodes were still passing on. */
function explainAsSpreading(
  omission: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  const { read, table } = omission;
  // Only a final read is guaranteed to allow time for propagation. An earlier
  // read may simply have come too soon.
  if (!read.final) return undefined;
  const dropped = explainAsDroppedElsewhere(omission, carriers);
  if (dropped) return dropped;
  return {
    ...toStuckValue("value-spreading", omission, carriers),
    remedy: remedyForDelay(carriers, table),
  };
}

/** Explains a value that the nodes were not passing on. */
function explainAsNotSent(
  omission: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  const { addition, read, table } = omission;
  const dropped = explainAsDroppedElsewhere(omission, carriers);
  if (dropped) return dropped;
  if (mayHaveHiddenCarrier(addition, read.node, table)) return undefined;
  return toStuckValue("value-not-sent", omission, carriers);
}

function toStuckValue(
  kind: "value-spreading" | "value-not-sent",
  omission: Omission,
  carriers: Carriers,
): MissingValue {
  const { addition, read, table } = omission;
  const [_clientRequest, ...forwarded] = carriers;
  return {
    ...toEvidence(omission),
    kind,
    messages: forwarded,
    crash: table.findCrashUntil(addition.node, read.invokedAt),
    remedy: undefined,
  };
}

/**
 * Whether the value was sent to the reading node at all, or was still reaching
 * new nodes long after the addition and around the time of the read.
 */
function isStillSpreading(
  { addition, read, table }: Omission,
  carriers: Carriers,
): boolean {
  if (carriers.some(({ dest }) => dest === read.node)) return true;
  const lastToNewNode = carriers.findLast((message) =>
    message === table.values.firstArrivalAt(message.dest, addition.value)
  );
  if (lastToNewNode === undefined) return false;
  const { sentMs } = lastToNewNode;
  // Every value reaches some nodes right after its addition, even if it then
  // gets stuck. Only later progress shows that it is spreading slowly.
  const isLongAfterAddition = sentMs > addition.invokedAt + SPREADING_WINDOW_MS;
  const isRecent = sentMs > read.invokedAt - SPREADING_WINDOW_MS;
  return isLongAfterAddition && isRecent;
}

/**
 * Finds another node that received the value and dropped it, and so couldn't
 * pass it on.
 */
function explainAsDroppedElsewhere(
  { addition, read, table }: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  // The node at which the value was added is to blame only if it acknowledged
  // the value, never forwarded it, and didn't crash.
  const hasOnlyClientRequest = carriers.length === 1;
  const mayBlameOrigin = addition.status === "ok" && hasOnlyClientRequest &&
    !table.findCrashUntil(addition.node, read.invokedAt);
  const incompleteReads = table.history.filter(({ final, result }) =>
    final && Array.isArray(result) && !contains(result, addition.value)
  );
  for (const otherRead of incompleteReads) {
    if (otherRead.node === addition.node && !mayBlameOrigin) continue;
    const omission = { addition, read: otherRead, table };
    const dropped = explainAsDropped(omission, carriers);
    if (dropped === undefined) continue;
    const cause = explainAsString(omission) ?? dropped;
    return { ...cause, operations: [addition, otherRead] };
  }
  return undefined;
}
