/**
 * Collects the operations of a problem, which help even if no cause is found.
 */
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { isInternal, type TracedMessage } from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause } from "./cause.ts";
import { isRounded } from "./rounding.ts";

/** The operations of a problem, with their replies as the messages. */
export interface OperationFacts extends PlainCause {
  kind: "conflict" | "same-id" | "operations";
  /** The first operation shows the problem, and contradicts the others. */
  operations: Readonly<NonEmpty<HistoryEntry>>;
}

/** Returns the problem's operations, and any crash between the first two. */
export function collectFacts(subject: Subject): OperationFacts | undefined {
  const { problem, operations, table } = subject;
  if (!isNonEmpty(operations)) return undefined;
  const [failed, earlier] = operations;
  const crash = earlier
    ? table.findCrash(earlier.node, earlier.invokedAt, failed.invokedAt)
    : undefined;
  const replies = operations
    .map((operation) => table.replyTo(operation))
    .filter((reply) => reply !== undefined);
  const facts: OperationFacts = {
    kind: problem.kind === "not-linearizable" ? "conflict" : "operations",
    atMs: failed.invokedAt,
    node: failed.node,
    operations,
    crash,
    messages: replies,
    remedy: undefined,
  };
  const isDuplicateId = problem.kind === "duplicate" &&
    problem.check === "unique-ids";
  return isDuplicateId ? traceDuplicateId(facts, subject) : facts;
}

/**
 * Points to the nodes that made a duplicate id, instead of those that relayed
 * it.
 */
function traceDuplicateId(
  facts: OperationFacts,
  { history, table }: Subject,
): OperationFacts {
  const id = facts.operations[0].result;
  const origins = facts.messages.map((reply) => findOrigin(id, reply, table));
  const makers = new Set(origins.map(({ src }) => src));
  const needsOwnIds = makers.size > 1 && !isRounded(id, history);
  return {
    ...facts,
    kind: "same-id",
    messages: origins,
    remedy: needsOwnIds ? { kind: "own-ids" } : undefined,
  };
}

/**
 * Returns the reply from which a node took an id, or else the node's own reply.
 */
function findOrigin(
  id: unknown,
  reply: TracedMessage,
  table: MessageTable,
): TracedMessage {
  const lastInput = table.at(reply.after);
  if (lastInput === undefined) return reply;
  const isRpcReply = lastInput.request !== undefined && isInternal(lastInput);
  return isRpcReply && contains(lastInput.body, id) ? lastInput : reply;
}
