/** Finds the facts about a problem whose cause the messages may not show. */
import { REACTION_MS } from "../messages/links.ts";
import {
  isBetweenNodes,
  isInternal,
  type TracedMessage,
} from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { Cause } from "./cause.ts";
import { isRounded } from "./rounding.ts";
import { Stores } from "./stores.ts";
import type { MessageTable } from "../messages/table.ts";

/** Finds a wrong sum that has only the additions of its node, and doesn't stem from a store. */
export function ownSum(subject: Subject): Cause | undefined {
  const { problem, operations: [read], history, table } = subject;
  if (problem.check !== "counter" || !read) return undefined;
  const { node, result, invokedAt: atMs, completedAt } = read;
  const adds = history.filter((one) =>
    one.value && one.invokedAt < completedAt
  );
  const own = adds.filter((one) => one.node === node);
  const sum = own.reduce((sum, { value }) => sum + Number(value), 0);
  const wasTold = table.internal.some((one) =>
    one.dest === node && one.arrivals > 0 &&
    one.sentMs >= (adds.at(-1)?.invokedAt ?? 0) &&
    one.body.type !== "error" && table.carries(one, problem.values?.[1])
  );
  const isOwn = result === sum && own.length < adds.length;
  const isStored = new Stores(subject).ofCounter(read).length > 0;
  if (!isOwn || wasTold || isStored) return undefined;
  const shares = sharesCounts(node, adds.at(-1)!.invokedAt, table);
  const remedy = shares ? undefined : { kind: "share-counts" } as const;
  return { kind: "no-messages", node, atMs, messages: [], remedy };
}

/** Whether a peer's data has reached a node, or some node tries to share data even after the last addition. */
function sharesCounts(
  node: string,
  lastAddMs: number,
  table: MessageTable,
): boolean {
  const sent = table.internal.filter((message) =>
    isBetweenNodes(message) && message.body.type !== "error"
  );
  const hasData = (message: TracedMessage) =>
    Object.keys(table.payloadOf(message)).length > 0;
  const arrived = sent.filter(({ dest, arrivals }) =>
    dest === node && arrivals > 0
  );
  const unprompted = sent.filter(({ sentMs }) =>
    sentMs > lastAddMs + REACTION_MS
  );
  // A timer's messages count even if they are empty: JSON may have dropped their data.
  const hasTimer =
    unprompted.filter((message) =>
      !table.acknowledges(message) && !table.errorOf(message)
    ).length > 1;
  return hasTimer || unprompted.some(hasData) || arrived.some(hasData);
}

/** Returns the problem's operations, and a crash between them. */
export function factsOf(
  { problem, operations, history, table }: Subject,
): Cause | undefined {
  const [first, other] = operations;
  if (first === undefined) return undefined;
  const isId = problem.kind === "duplicate" && problem.check === "unique-ids";
  const replies = operations.flatMap((entry) => table.replyTo(entry) ?? []);
  const messages = !isId ? replies : replies.map((reply) => {
    // The node may have passed on the reply of another node.
    const before = table.at(reply.after);
    const isSource = before?.request !== undefined && isInternal(before) &&
      contains(before.body, first.result);
    return isSource ? before : reply;
  });
  const needsOwnIds = isId &&
    new Set(messages.map(({ src }) => src)).size > 1 &&
    !isRounded(first.result, history);
  const isConflict = problem.kind === "not-linearizable";
  return {
    kind: isConflict ? "conflict" : isId ? "same-id" : "operations",
    atMs: first.invokedAt,
    node: first.node,
    operations,
    crash: other &&
      table.crashOf(other.node, other.invokedAt, first.invokedAt),
    messages,
    remedy: needsOwnIds ? { kind: "own-ids" } : undefined,
  };
}
