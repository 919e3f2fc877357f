/**
 * Collects the operations involved in a failed check, so that a report has
 * evidence to show even if no cause is found.
 */
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { ProvenConflict } from "../../checkers/proof_words.ts";
import { isInternal, type TracedMessage } from "../messages/message.ts";
import { contains } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause } from "./cause.ts";
import { isRounded } from "./rounding.ts";
import { isFromCheck } from "../../checkers/check_name.ts";

/**
 * The operations involved in a failed check. `messages` holds their replies or,
 * for "same-id", the messages in which the id originated.
 */
export interface OperationFacts extends PlainCause {
  kind: "conflict" | "same-id" | "operations";
  /** The first operation shows the problem, and contradicts the others. */
  operations: Readonly<NonEmpty<HistoryEntry>>;
  /** Set if the operations alone prove the problem. The finding then says so itself. */
  proven?: Omit<ProvenConflict, "operations">;
}

/**
 * Returns the operations involved in the problem, or `undefined` if there are
 * none. Includes any crash of the contradicted operation's node between the
 * start of that operation and the start of the failed one. A duplicate id is
 * also traced back to the nodes that generated it.
 */
export function collectFacts(subject: Subject): OperationFacts | undefined {
  const { problem, operations, table } = subject;
  if (!isNonEmpty(operations)) return undefined;
  const [failed, contradicted] = operations;
  const crash = contradicted
    ? table.findCrash(
      contradicted.node,
      contradicted.invokedAt,
      failed.invokedAt,
    )
    : undefined;
  const replies = operations
    .map((operation) => table.replyTo(operation))
    .filter((reply) => reply !== undefined);
  // The text of a conflict with one operation speaks of a value that nobody stored.
  const isConflict = problem.kind === "not-linearizable" &&
    (contradicted !== undefined || table.dataKind === "registers");
  const facts: OperationFacts = {
    kind: isConflict ? "conflict" : "operations",
    atMs: failed.invokedAt,
    node: failed.node,
    operations,
    crash,
    messages: replies,
    remedy: undefined,
  };
  const { proof, keys: [key] = [], values: [value] = [] } = problem;
  if (proof && facts.kind === "conflict") {
    return { ...facts, proven: { proof, key, value } };
  }
  const isDuplicateId = problem.kind === "duplicate" &&
    isFromCheck(problem, "unique-ids");
  return isDuplicateId ? traceDuplicateId(facts, subject) : facts;
}

/**
 * Replaces the replies in `facts` with the messages in which the duplicate id
 * originated, since the replying nodes may only have relayed the id. Suggests
 * per-node ids if different nodes generated it and it doesn't look rounded.
 */
function traceDuplicateId(
  facts: OperationFacts,
  { history, table }: Subject,
): OperationFacts {
  const id = facts.operations[0].result;
  const origins = facts.messages.map((reply) => findOrigin(id, reply, table));
  const generatingNodes = new Set(origins.map(({ src }) => src));
  const needsOwnIds = generatingNodes.size > 1 && !isRounded(id, history);
  return {
    ...facts,
    kind: "same-id",
    messages: origins,
    remedy: needsOwnIds ? { kind: "own-ids" } : undefined,
  };
}

/**
 * Returns the node's last input before `reply`, if that input is an RPC reply
 * that contains the id. Otherwise, returns `reply` itself.
 */
function findOrigin(
  id: unknown,
  reply: TracedMessage,
  table: MessageTable,
): TracedMessage {
  const lastInput = table.lastInputBefore(reply);
  if (lastInput === undefined) return reply;
  const isRpcReply = lastInput.request !== undefined && isInternal(lastInput);
  return isRpcReply && contains(lastInput.body, id) ? lastInput : reply;
}
