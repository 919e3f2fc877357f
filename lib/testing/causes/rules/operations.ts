/** Rules that describe client operations with a missing or wrong reply. */
import { lastItem } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { describeProof, findSighting } from "../../checkers/proof_words.ts";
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
  describeErrorReply,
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

const SAME_ID_LABEL: Label = { kind: "same-id", text: "the same id" };

/**
 * Defaults for rules that report an observation rather than a proven cause.
 * Such rules point the user to the failed operations.
 */
export const OBSERVATION_DEFAULTS: Omit<Rule, "find" | "describe"> = {
  hides: [],
  label: "Seen",
  sourceToShow: "omission",
  holdsDespiteDelays: "never",
  marks: (_, subject) => [...markReplies(subject), ...markReceipt(subject)],
  blame: (_, subject) => blameOperations(subject),
};

/** Rules for missing replies, and for wrong replies with no known cause. */
export const OPERATION_RULES: Rules<OwnSum | MissingReply | OperationFacts> = {
  // "no-messages" is the stored name of an `OwnSum`.
  "no-messages": {
    ...OBSERVATION_DEFAULTS,
    find: findOwnSum,
    holdsDespiteDelays: "after-recovery",
    describe({ node }) {
      return [`${node} returned only the sum of its own additions`];
    },
  },
  "undelivered": {
    ...OBSERVATION_DEFAULTS,
    find: explainMissingReply,
    label: "Cause",
    describe({ messages }) {
      const lost = lastItem(messages);
      const sent = `${lost.src} sent ${formatType(lost)} to ${lost.dest}`;
      return say`${sent}, but ${describeLoss(lost)}`;
    },
    blame: blameCauseItself,
  },
  "waiting": {
    ...OBSERVATION_DEFAULTS,
    find: explainMissingReply,
    sourceToShow: "stuck",
    describe({ node, atMs, messages: [request, rpc, reply] }) {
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
    ...OBSERVATION_DEFAULTS,
    find: explainMissingReply,
    sourceToShow: "stuck",
    describe({ node, atMs, messages: [request], crash }) {
      const phrases = say`${node} got ${formatType(request)} at ${at(atMs)}`;
      phrases.push(", and sent nothing afterwards");
      if (crash) phrases.push(...say`. It crashed at ${at(crash.fromMs)}`);
      return phrases;
    },
  },
  "conflict": {
    ...OBSERVATION_DEFAULTS,
    find: collectFacts,
    describe: describeConflict,
    repeatsProblem: ({ proven }) =>
      proven !== undefined && proven.proof !== "revived-value",
    drawsOperations: true,
  },
  "same-id": {
    ...OBSERVATION_DEFAULTS,
    find: collectFacts,
    describe: describeDuplicateId,
    marks: ({ messages }, subject) => [
      ...markReplies(subject),
      ...messages.flatMap((reply) =>
        mark(reply, "reply", { label: SAME_ID_LABEL })
      ),
    ],
  },
  "operations": {
    ...OBSERVATION_DEFAULTS,
    find: collectFacts,
    // This fallback explains nothing, so the report shows only its evidence.
    label: undefined,
    sourceToShow: "stuck",
    describe: describeStartTimes,
  },
};

/** Overrides nothing, so the report points to the cause's node and time. */
export function blameCauseItself(): RuleBlame {
  return {};
}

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
  const hasReply = failed !== undefined && failed.unanswered === undefined;
  return { symptom: { kind: hasReply ? "messages" : "silence" } };
}

/**
 * Describes what happened to an RPC, in a clause such as "and got no reply".
 */
function describeRpcOutcome(
  rpc: TracedMessage,
  reply: TracedMessage | undefined,
): Phrase[] {
  if (rpc.lost !== undefined) return say`and ${describeLoss(rpc)}`;
  if (!reply || !hasArrived(reply)) return say`and got no reply`;
  const answer = isError(reply) ? describeErrorReply(reply) : "the reply";
  return say`and got ${answer}`;
}

/** Example: "Operation 4 began at 9 ms, operation 2 began at 5 ms". */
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
    // `messages` holds the message in which each id originated. Its sender differs
    // from `node` if `node` only relayed the id.
    const origin = messages[i]?.src ?? node;
    const relay = origin === node ? "" : ` through ${node}`;
    const clientResult = `${clientOf(operation)} got ${formatValue(result)}`;
    return say`${clientResult} from ${origin}${relay} at ${at(completedAt)}`;
  });
  // `operations` lists the duplicate before the original. Join the sentences in
  // reverse, so that the original comes first.
  return sentences.reduce((later, earlier) => say`${earlier}. ${later}`);
}

/** Describes a register operation and the operations that it contradicts, if any. */
function describeConflict({ operations, proven }: OperationFacts): Phrase[] {
  if (proven?.proof === "revived-value") return describeRevival(operations);
  if (proven) return describeProof({ ...proven, operations });
  const [failed, ...others] = operations;
  const { node, key, invokedAt } = failed;
  const { action, precondition } = describeAction(failed);
  const time = at(invokedAt);
  const keyText = formatValue(key);
  const start = say`${node} ${action} for key ${keyText} at ${time}`;
  if (others.length === 0) {
    return say`${start}, but no client had stored ${precondition}`;
  }
  const count = plural(others.length, "other operation");
  return say`${start}, which fits no order of ${count} on that key`;
}

/** Says why the write of a value that has returned can't simply have been slow. */
function describeRevival(operations: OperationFacts["operations"]): Phrase[] {
  const [wrong, _witness, source = wrong] = operations;
  const write = describeRegisterOperation(source);
  const time = at(findSighting(operations).completedAt);
  return [
    ...say`${write} (operation ${source.index}) had taken effect by ${time}`,
    `, and no other write explains operation ${wrong.index}`,
    `. So it took effect twice, or ${wrong.node} answered from an old state`,
  ];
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
