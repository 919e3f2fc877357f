/**
 * The rules that state facts about operations whose reply is missing or wrong.
 */
import { lastItem } from "../../../util/non_empty.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { collectFacts, type OperationFacts } from "../detectors/facts.ts";
import {
  explainMissingReply,
  type MissingReply,
} from "../detectors/missing_reply.ts";
import { findMissingAddition } from "../detectors/missing_value.ts";
import { findOwnSum, type OwnSum } from "../detectors/own_sum.ts";
import {
  clientOf,
  hasArrived,
  isError,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import {
  at,
  describeError,
  describeLoss,
  describeRegisterOperation,
  formatType,
  formatValue,
  type Phrase,
  say,
} from "../phrases.ts";
import type { Label } from "../pointers.ts";
import { mark, markReceipt, markReplies } from "./marks.ts";
import type { Rule, RuleBlame, Rules } from "./rule.ts";

const SAME_ID: Label = { kind: "same-id", text: "the same id" };

/**
 * The defaults for a rule that proves nothing, and points to the failed
 * operations.
 */
export const FACT_DEFAULTS: Omit<Rule, "find" | "words"> = {
  hides: [],
  label: "Seen",
  code: "unused",
  proves: "never",
  marks: (_, subject) => [...markReplies(subject), ...markReceipt(subject)],
  blame: (_, subject) => blameOperations(subject),
};

/**
 * The rules for missing replies, and for wrong ones whose cause may be unknown.
 */
export const OPERATION_RULES: Rules<OwnSum | MissingReply | OperationFacts> = {
  "no-messages": {
    ...FACT_DEFAULTS,
    find: findOwnSum,
    proves: "after-recovery",
    words: ({ node }) => [`${node} returned only the sum of its own additions`],
  },
  "undelivered": {
    ...FACT_DEFAULTS,
    find: explainMissingReply,
    label: "Cause",
    words({ messages }) {
      const lost = lastItem(messages);
      const sent = `${lost.src} sent ${formatType(lost)} to ${lost.dest}`;
      return say`${sent}, but ${describeLoss(lost)}`;
    },
    blame: () => ({}),
  },
  "waiting": {
    ...FACT_DEFAULTS,
    find: explainMissingReply,
    code: "stuck",
    words({ node, atMs, messages: [request, rpc, reply] }) {
      const outcome = describeRpcOutcome(rpc, reply);
      return [
        ...say`${node} got ${formatType(request)} at ${at(atMs)}`,
        ", and never answered. Meanwhile, the node ",
        ...say`sent ${formatType(rpc)} to ${rpc.dest}, ${outcome}`,
      ];
    },
    marks: ({ messages: [, rpc] }) => mark(rpc, "last"),
  },
  "silent": {
    ...FACT_DEFAULTS,
    find: explainMissingReply,
    code: "stuck",
    words({ node, atMs, messages: [request], crash }) {
      const phrases = say`${node} got ${formatType(request)} at ${at(atMs)}`;
      phrases.push(", and sent nothing afterwards");
      if (crash) phrases.push(...say`. It crashed at ${at(crash.fromMs)}`);
      return phrases;
    },
  },
  "conflict": {
    ...FACT_DEFAULTS,
    find: collectFacts,
    words: describeConflict,
    drawsOperations: true,
  },
  "same-id": {
    ...FACT_DEFAULTS,
    find: collectFacts,
    words: describeDuplicateId,
    marks: ({ messages }, subject) => [
      ...markReplies(subject),
      ...messages.flatMap((reply) => mark(reply, "reply", { label: SAME_ID })),
    ],
  },
  "operations": {
    ...FACT_DEFAULTS,
    find: collectFacts,
    label: undefined,
    code: "stuck",
    words: describeStartTimes,
  },
};

function blameOperations(subject: Subject): RuleBlame {
  // For a missing value, debugging starts at the node where a client added it.
  const addition = findMissingAddition(subject);
  if (addition) {
    return {
      node: addition.node,
      atMs: addition.invokedAt,
      operations: [...subject.operations, addition].map(({ index }) => index),
      messages: [],
    };
  }
  const [failed] = subject.operations;
  const hasReply = failed !== undefined && !failed.unanswered;
  return { symptom: { kind: hasReply ? "messages" : "silence" } };
}

/** Continues a sentence about an RPC of a node that left its client waiting. */
function describeRpcOutcome(
  rpc: TracedMessage,
  reply: TracedMessage | undefined,
): Phrase[] {
  if (rpc.lost !== undefined) return say`and ${describeLoss(rpc)}`;
  if (!reply || !hasArrived(reply)) return say`and got no reply`;
  const answer = isError(reply) ? describeError(reply) : "the reply";
  return say`and got ${answer}`;
}

/** Returns, say, "Operation 4 began at 9 ms, operation 2 began at 5 ms". */
function describeStartTimes({ operations }: OperationFacts): Phrase[] {
  return operations.flatMap(({ index, invokedAt }, i) => [
    i === 0 ? "Operation" : ", operation",
    ...say` ${index} began at ${at(invokedAt)}`,
  ]);
}

function describeDuplicateId(
  { operations, messages }: OperationFacts,
): Phrase[] {
  const sentences = operations.map((operation, i) => {
    const { node, result, completedAt } = operation;
    const origin = messages[i]?.src ?? node;
    const relay = origin === node ? "" : ` through ${node}`;
    const got = `${clientOf(operation)} got ${formatValue(result)}`;
    return say`${got} from ${origin}${relay} at ${at(completedAt)}`;
  });
  // The duplicate is the first operation, but it reads better after the
  // original.
  return sentences.reduce((later, earlier) => say`${earlier}. ${later}`);
}

/** Describes an operation on a register, and the one that it contradicts. */
function describeConflict({ operations }: OperationFacts): Phrase[] {
  const [failed, contradicted] = operations;
  const { node, key, invokedAt } = failed;
  const { action, precondition } = describeAction(failed);
  const time = at(invokedAt);
  const keyText = formatValue(key);
  const start = say`${node} ${action} for key ${keyText} at ${time}`;
  if (contradicted === undefined) {
    return say`${start}, but no client had stored ${precondition}`;
  }
  const otherAction = describeRegisterOperation(contradicted);
  const other = `${otherAction} at ${contradicted.node}`;
  return contradicted.completedAt < invokedAt
    ? say`${start}, but ${other} had completed before`
    : say`${start}, which fits no order of the concurrent operations, such as ${other}`;
}

/**
 * Returns the two variable parts of the sentence "n1 `action`, but no client
 * had stored `precondition`".
 */
function describeAction(
  operation: HistoryEntry,
): { action: string; precondition: string } {
  const { f, status, result, error } = operation;
  const name = describeRegisterOperation(operation);
  if (status === "fail") {
    const action = `refused ${name} with error ${error}`;
    return { action, precondition: "a value" };
  }
  if (f === "read") {
    return { action: `read ${formatValue(result)}`, precondition: "it" };
  }
  return {
    action: `accepted ${name}`,
    precondition: "the value that it expects",
  };
}
