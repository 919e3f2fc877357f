/** Detects a counter node that never learned of the other nodes' additions. */
import { deltaOf } from "../../checkers/counter_sums.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { possibleAdds } from "../../checkers/reads.ts";
import { hasArrived, isBetweenNodes, isError } from "../messages/message.ts";
import { isBuiltInProblem, type Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { REACTION_MS } from "../messages/timing.ts";
import type { PlainCause } from "./cause.ts";
import { replayStores } from "./stores/accesses.ts";
import { selectCounterAccesses } from "./stores/counter_keys.ts";

/** A read returned only the sum of the additions at its own node. */
export interface OwnSum extends PlainCause {
  kind: "no-messages";
}

/**
 * Explains a read that returned only the sum of its own node's additions.
 * Returns `undefined` if a message had told the node the correct sum, or if the
 * node keeps its sum in a store, because the bug then lies elsewhere.
 */
export function findOwnSum(subject: Subject): OwnSum | undefined {
  const { operations: [read], history, table } = subject;
  if (!isBuiltInProblem(subject, "counter") || !read) return undefined;
  const { node, invokedAt: atMs } = read;
  // An addition with an unknown outcome counts as applied. If it wasn't, the sums
  // differ, and this detector finds nothing.
  const additions = possibleAdds(history).filter((addition) =>
    deltaOf(addition) !== 0 && addition.invokedAt < read.completedAt
  );
  const lastAddition = additions.at(-1);
  if (lastAddition === undefined) return undefined;
  if (!hasOnlyOwnAdditions(read, additions)) return undefined;
  if (receivedExpectedSum(node, lastAddition, subject)) return undefined;
  const accesses = selectCounterAccesses(replayStores(table), read, table);
  if (accesses.length > 0) return undefined;

  const isSharing = sharesCounts(node, lastAddition, table);
  return {
    kind: "no-messages",
    node,
    atMs,
    messages: [],
    remedy: isSharing ? undefined : { kind: "share-counts" },
  };
}

/**
 * Whether a read returned the sum of its own node's additions, although other
 * nodes had additions too.
 */
function hasOnlyOwnAdditions(
  read: HistoryEntry,
  additions: readonly HistoryEntry[],
): boolean {
  const own = additions.filter(({ node }) => node === read.node);
  const ownSum = own.reduce((sum, addition) => sum + deltaOf(addition), 0);
  const othersHaveAdded = own.length < additions.length;
  return othersHaveAdded && read.result === ownSum;
}

/**
 * Whether the node received the least expected sum in a message that was sent
 * after the last addition began.
 */
function receivedExpectedSum(
  node: string,
  lastAddition: HistoryEntry,
  { problem, table }: Subject,
): boolean {
  // The checker lists the wrong result, followed by the sums that it expected.
  const [_result, leastExpectedSum] = problem.values ?? [];
  const received = table.internal.filter((message) =>
    message.dest === node && hasArrived(message) &&
    message.sentMs >= lastAddition.invokedAt
  );
  return received.some((message) =>
    !isError(message) && table.carries(message, leastExpectedSum)
  );
}

/**
 * Whether the nodes appear to share their counts: `node` received data from a
 * peer, or nodes sent data or gossiped too long after the last addition to be
 * reacting to it.
 */
function sharesCounts(
  node: string,
  lastAddition: HistoryEntry,
  table: MessageTable,
): boolean {
  const sent = table.internal.filter((message) =>
    isBetweenNodes(message) && !isError(message)
  );
  const received = sent.filter((message) =>
    message.dest === node && hasArrived(message)
  );
  const sentLater = sent.filter(({ sentMs }) =>
    sentMs > lastAddition.invokedAt + REACTION_MS
  );
  // Several late messages suggest periodic gossip. Even empty messages count,
  // because serialization may have dropped their data: a `Map` becomes `{}`.
  const gossip = sentLater.filter((message) =>
    !table.isAcknowledgement(message) && !table.errorOf(message)
  );
  if (gossip.length > 1) return true;
  return sentLater.concat(received).some((message) =>
    table.hasPayload(message)
  );
}
