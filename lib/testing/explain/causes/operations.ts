/** The facts about operations whose reply is missing or wrong. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { PlainCause } from "../detectors/cause.ts";
import { factsOf, ownSum } from "../detectors/facts.ts";
import { missingReply } from "../detectors/missing_reply.ts";
import { missingAddition } from "../detectors/missing_value.ts";
import { clientOf, type TracedMessage } from "../messages/message.ts";
import {
  at,
  errorText,
  type Phrase,
  registerOperationText,
  say,
  shown,
  typeText,
  wasLost,
} from "../phrases.ts";
import type { FLOOD_RULES } from "./floods.ts";
import {
  mark,
  operationMarks,
  receiptMark,
  type Rule,
  type Rules,
} from "./rule.ts";
import type { Label } from "../pointers.ts";

const SAME_ID: Label = { kind: "same-id", text: "the same id" };

/** The defaults of a fact: it points to the failed operations. */
export const FACT: Omit<Rule, "find" | "words"> = {
  hides: [],
  label: "Seen",
  code: "unused",
  proves: "never",
  marks: (_, subject) => operationMarks(subject).concat(receiptMark(subject)),
  blame(_, subject) {
    const [first] = subject.operations;
    const kind = !first || first.unanswered ? "silence" : "messages";
    // If the messages don't show where a value got stuck, start where it came in.
    const add = missingAddition(subject);
    if (!add) return { symptom: { kind } };
    const operations = [...subject.operations, add].map(({ index }) => index);
    return { node: add.node, atMs: add.invokedAt, operations, messages: [] };
  },
};

type Kind = Exclude<PlainCause["kind"], keyof typeof FLOOD_RULES>;

export const OPERATION_RULES: Rules<PlainCause, Kind> = {
  "no-messages": {
    ...FACT,
    find: ownSum,
    proves: "after-recovery",
    words: ({ node }) => [`${node} returned only the sum of its own additions`],
  },
  "undelivered": {
    ...FACT,
    find: missingReply,
    label: "Cause",
    words({ messages }) {
      const lost = messages.at(-1)!;
      const sent = `${lost.src} sent ${typeText(lost)} to ${lost.dest}`;
      return say`${sent}, but ${wasLost(lost)}`;
    },
    blame: () => ({}),
  },
  "waiting": {
    ...FACT,
    find: missingReply,
    code: "stuck",
    words: ({ node, atMs, messages: [request, rpc, reply] }) => [
      ...say`${node} got ${typeText(request)} at ${at(atMs)}`,
      ", and never answered. Meanwhile, the node ",
      ...say`sent ${typeText(rpc)} to ${rpc!.dest}, ${outcomeOf(rpc!, reply)}`,
    ],
    marks: ({ messages: [, rpc] }) => mark(rpc, "last"),
  },
  "silent": {
    ...FACT,
    find: missingReply,
    code: "stuck",
    words: ({ node, atMs, messages: [request], crash }) => [
      ...say`${node} got ${typeText(request)} at ${at(atMs)}`,
      ", and sent nothing afterwards",
      ...crash ? say`. It crashed at ${at(crash.fromMs)}` : [],
    ],
  },
  "conflict": {
    ...FACT,
    find: factsOf,
    words: aboutConflict,
    drawsOperations: true,
  },
  "same-id": {
    ...FACT,
    find: factsOf,
    words: ({ operations = [], messages }) =>
      operations.map((entry, i) => {
        const source = messages[i]?.src ?? entry.node;
        const through = source === entry.node ? "" : ` through ${entry.node}`;
        const got = `${clientOf(entry)} got ${shown(entry.result)}`;
        return say`${got} from ${source}${through} at ${at(entry.completedAt)}`;
      }).reduce((later, earlier) => say`${earlier}. ${later}`),
    marks: ({ messages }, subject) => [
      ...operationMarks(subject),
      ...messages.flatMap((id) => mark(id, "reply", { label: SAME_ID })),
    ],
  },
  "operations": {
    ...FACT,
    find: factsOf,
    label: undefined,
    code: "stuck",
    words: ({ operations = [] }) =>
      operations.flatMap(({ index, invokedAt }, i) => [
        i > 0 ? ", operation" : "Operation",
        ...say` ${index} began at ${at(invokedAt)}`,
      ]),
  },
};

/** Continues a sentence about an RPC of a node that left its client waiting. */
function outcomeOf(
  request: TracedMessage,
  reply: TracedMessage | undefined,
): Phrase[] {
  if (request.lost !== undefined) return say`and ${wasLost(request)}`;
  if (!reply?.arrivals) return say`and got no reply`;
  const got = reply.body.type === "error" ? errorText(reply) : "the reply";
  return say`and got ${got}`;
}

/** Describes an operation on a register, and the earlier one that it contradicts. */
function aboutConflict({ operations }: PlainCause): Phrase[] {
  const [stuck, before] = operations as [HistoryEntry, HistoryEntry?];
  const { node, f, status, result, error, key, invokedAt } = stuck;
  const [did, needed] = status === "fail"
    ? [`refused ${registerOperationText(stuck)} with error ${error}`, "a value"]
    : f === "read"
    ? [`read ${shown(result)}`, "it"]
    : [`accepted ${registerOperationText(stuck)}`, "the value that it expects"];
  const start = say`${node} ${did} for key ${shown(key)} at ${at(invokedAt)}`;
  if (!before) return say`${start}, but no client had stored ${needed}`;
  const other = `${registerOperationText(before)} at ${before.node}`;
  return before.completedAt < invokedAt
    ? say`${start}, but ${other} had completed before`
    : say`${start}, which fits no order of the concurrent operations, such as ${other}`;
}
