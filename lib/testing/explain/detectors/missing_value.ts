/**
 * Explains why a node's set lacks a value, by following it from the client that
 * added it.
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
import { isStore, type TracedMessage } from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import {
  findArrivalBefore,
  listCarriers,
  mayHaveHiddenCarrier,
} from "./carriers.ts";
import type { ValueCause } from "./cause.ts";
import { remedyForDelay, remedyForLoss, STOPPED_MS } from "./value_remedies.ts";

/**
 * A value is still spreading if it reaches a new node more than this long after
 * its addition, and less than this long before the read.
 */
const SPREADING_MS = 5000;

interface ValueEvidence extends Omit<ValueCause, "kind" | "messages"> {
  /**
   * The operation that added the value. If the checker complained about another
   * node's read, the read of `node` follows.
   */
  operations: readonly [addition: HistoryEntry, ...read: HistoryEntry[]];
}

/** The value was sent to the node, in these messages. */
export interface SentValue extends ValueEvidence {
  kind: "value-lost" | "value-forgotten" | "value-ignored";
  messages: Readonly<NonEmpty<TracedMessage>>;
}

/**
 * The value didn't reach the node in time. The messages show how far it got.
 */
interface StuckValue extends ValueEvidence {
  kind: "value-spreading" | "value-not-sent";
  messages: readonly TracedMessage[];
}

/**
 * The node returned the value as a string. The message is its reply, if the
 * trace has it.
 */
interface ValueAsString extends ValueEvidence {
  kind: "value-as-string";
  messages: readonly TracedMessage[];
}

/**
 * A {@linkcode ValueCause}, with the evidence that each kind is sure to have.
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
 * Returns the operation that added a value, if the problem is that a set lacks
 * it.
 */
export function findMissingAddition(
  { problem, history }: Subject,
): HistoryEntry | undefined {
  const { check, kind, values = [] } = problem;
  const lacksValue = kind === "missing-values" || kind === "disagreement" ||
    kind === "stale-read";
  if (check !== "set" || !lacksValue) return undefined;
  const missing = canonical(values[0]);
  return history.find(({ f, status, value }) =>
    f === "add" && status !== "fail" && canonical(value) === missing
  );
}

/** Finds out what became of the first value that the problem's read lacks. */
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
 * Whether it is certain which messages carried the value to the reading node.
 * Fields are recognized by their contents, so some can remain in doubt.
 */
function areAllCarriersKnown({ addition, read, table }: Omission): boolean {
  const doubtful = table.values.findDoubtfulCarriers(addition.value);
  const mayHaveReachedNode = doubtful.some((message) =>
    message.dest === read.node && !table.isAcknowledgement(message)
  );
  return table.values.isClear && !mayHaveReachedNode;
}

/** Recognizes a read that returned "7" instead of 7. */
function explainAsString(omission: Omission): ValueAsString | undefined {
  const { addition: { value }, read, table } = omission;
  if (typeof value !== "number" || !Array.isArray(read.result)) {
    return undefined;
  }
  if (!read.result.includes(`${value}`)) return undefined;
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
  return {
    ...toEvidence(omission),
    kind: crash ? "value-forgotten" : "value-ignored",
    crash,
    messages: [arrival],
    atMs: crash?.fromMs ?? arrival.arrivedMs,
  };
}

/**
 * Finds a node to which the value was sent, lost, and not sent again in time.
 */
function explainAsLost(
  omission: Omission,
  carriers: Carriers,
): SentValue | undefined {
  const { read, table } = omission;
  const toReader = carriers.filter(({ dest }) => dest === read.node);
  // If nothing was sent to the reading node, an earlier hop may have been lost.
  const suspects = toReader.length > 0 ? toReader : carriers;
  for (const [node, tries] of groupBy(suspects, ({ dest }) => dest)) {
    const retry = tries.find(({ lost }) => lost === undefined);
    const lost = retry ? tries.slice(0, tries.indexOf(retry)) : tries;
    if (isStore(node) || !isNonEmpty(lost)) continue;
    if (retry && !isOverdue(retry, lastItem(lost), read)) continue;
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

/** Whether a retry missed its receiver's final read because of a long pause. */
function isOverdue(
  retry: TracedMessage,
  lastLost: TracedMessage,
  read: HistoryEntry,
): boolean {
  return read.final && retry.dest === read.node &&
    retry.sentMs - lastLost.sentMs >= STOPPED_MS;
}

/**
 * Explains a value that didn't reach the node in time, although no loss is to
 * blame.
 */
function explainAsStuck(
  omission: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  const { addition, read, table } = omission;
  const isSpreading = isStillSpreading(omission, carriers);
  // Only a final read leaves values time to spread. Any other may be too early.
  if (isSpreading && !read.final) return undefined;
  const dropped = explainAsDroppedElsewhere(omission, carriers);
  if (dropped) return dropped;
  if (!isSpreading && mayHaveHiddenCarrier(addition, read.node, table)) {
    return undefined;
  }
  return {
    ...toEvidence(omission),
    kind: isSpreading ? "value-spreading" : "value-not-sent",
    messages: carriers.slice(1),
    crash: table.findCrash(addition.node, 0, read.invokedAt),
    remedy: isSpreading ? remedyForDelay(carriers, table) : undefined,
  };
}

function isStillSpreading(
  { addition, read, table }: Omission,
  carriers: Carriers,
): boolean {
  if (carriers.some(({ dest }) => dest === read.node)) return true;
  const lastToNewNode = carriers.findLast((message) =>
    message === table.values.firstArrivalAt(message.dest, addition.value)
  );
  if (lastToNewNode === undefined) return false;
  return lastToNewNode.sentMs > addition.invokedAt + SPREADING_MS &&
    lastToNewNode.sentMs > read.invokedAt - SPREADING_MS;
}

/**
 * Finds another node that received the value and dropped it, and so couldn't
 * pass it on.
 */
function explainAsDroppedElsewhere(
  { addition, read, table }: Omission,
  carriers: Carriers,
): MissingValue | undefined {
  // The client's node is to blame only if it acknowledged the value, passed it
  // on to nobody, and didn't crash.
  const hasOnlyClientRequest = carriers.length === 1;
  const mayBlameOrigin = addition.status === "ok" && hasOnlyClientRequest &&
    !table.findCrash(addition.node, 0, read.invokedAt);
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
