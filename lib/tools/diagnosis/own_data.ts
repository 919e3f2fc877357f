/**
 * Chooses the evidence for a user's workload. Gyre doesn't know what its data means,
 * so it can't follow a value. It goes by the operations that the finding names, and by
 * the messages that were lost.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  hasArrived,
  isLost,
  linkOf,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import {
  dataOf,
  toExactContentKey,
} from "../../testing/causes/messages/relevance.ts";
import { isSentWhileServing } from "../../testing/causes/messages/serving.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { listExchange } from "../../testing/causes/rules/marks.ts";
import { canonical } from "../../util/canonical.ts";

/** Whether a run has data of a kind that Gyre doesn't know. The workload `echo` has no data. */
export function hasOwnData({ table }: Pick<Subject, "table">): boolean {
  return table.dataKind === undefined &&
    table.history.some(({ f }) => f !== "echo");
}

/**
 * Returns a test of whether a message was sent during an operation that shrinking can't
 * remove, and that has nothing to do with the failure. Such an operation has succeeded,
 * and the finding doesn't name it. It is a final one, or a probe with a key of its own.
 */
export function createUnrelatedTest(
  { history, operations, table }: Subject,
): (m: number) => boolean {
  if (!hasOwnData({ table }) || operations.length === 0) return () => false;
  const hasOtherKey = ({ key }: HistoryEntry) =>
    key !== undefined &&
    operations.every((named) =>
      named.key !== undefined && canonical(named.key) !== canonical(key)
    );
  const isUnrelated = (entry: HistoryEntry) =>
    entry.status === "ok" && !operations.includes(entry) &&
    (entry.final || (entry.probe && hasOtherKey(entry)));
  const requests = history.filter(isUnrelated)
    .flatMap((entry) => table.requestOf(entry) ?? []);
  return (m) =>
    requests.some((request) => request.m <= m && m <= (request.reply ?? 0));
}

/** Returns each exchange that has lost a message, followed by its first retry that arrived. */
export function listLossesAndRetries(table: MessageTable): number[][] {
  return table.internal.filter(isLost).flatMap((lost) => {
    const call = table.at(lost.request) ?? lost;
    const content = toExactContentKey(call);
    const retry = table.internal.find((other) =>
      other.m > lost.m && hasArrived(other) && linkOf(other) === linkOf(call) &&
      toExactContentKey(other) === content
    );
    return [lost, retry].flatMap((message) =>
      message ? [listExchange(message)] : []
    );
  });
}

/**
 * Returns a node that says more about a finding than the one with the wrong result. A node
 * that has missed a reply comes first, because its reaction shows only in its own counts.
 */
export function findTellingNode(subject: Subject): string | undefined {
  const { operations, table } = subject;
  const lostCalls = table.internal.filter(isLost)
    .map((lost) => table.at(lost.request) ?? lost);
  const waiting = operations.find((entry) =>
    lostCalls.some((call) => isSentWhileServing(call, entry, table))
  );
  return waiting?.node ?? findRelayedPeer(subject);
}

/** Returns the peer whose reply a node has passed on unchanged, as the wrong result. */
function findRelayedPeer(
  { operations: [wrong], table }: Subject,
): string | undefined {
  const reply = wrong && table.replyTo(wrong);
  if (!reply) return undefined;
  const contentOf = ({ body }: TracedMessage) =>
    canonical([body.type, dataOf(body)]);
  const isRelayed = (call: TracedMessage) => {
    const answer = table.at(call.reply);
    return answer !== undefined && answer.m === reply.after &&
      contentOf(answer) === contentOf(reply);
  };
  return table.internal.find((call) =>
    table.roleOf(call.dest) === "node" && isRelayed(call) &&
    isSentWhileServing(call, wrong, table)
  )?.dest;
}
