/** The causes of too many messages. */
import type { Label, Mark } from "../pointers.ts";
import type { PlainCause } from "../detectors/cause.ts";
import { storm } from "../detectors/storm.ts";
import {
  isStore,
  labelOf,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import { nameIn, type Subject, valuesOf } from "../messages/subject.ts";
import { errorText, typeText } from "../phrases.ts";
import { mark, MAX_EVIDENCE, type Rule, type Rules } from "./rule.ts";

/** The number of later messages that are searched for copies. */
const SEARCHED = 5000;
/** The number of earlier additions that are searched for their value. */
const RECENT = 10;

type Weigh = Required<Rule<PlainCause>>["weigh"];

const SAME_AGAIN: Label = { kind: "same-again", text: "the same again" };

const FLOOD: Omit<Rule<PlainCause>, "words" | "marks" | "proves"> = {
  find: storm,
  // A message that has arrived may still wait in the node's input.
  hides: ["value-ignored", "waiting", "silent"],
  label: "Cause",
  code: "frequent",
  blame({ messages }) {
    const { body, sentMs } = messages[0]!;
    return { atMs: sentMs, filter: { types: [labelOf(body)], fromMs: sentMs } };
  },
};

export const FLOOD_RULES: Rules<PlainCause, "circle" | "storm"> = {
  circle: {
    ...FLOOD,
    proves: "always",
    words: ({ node, messages }) => [
      messages[0]!.body.type === "error"
        ? "Errors answer errors without end: "
        : `The same ${typeText(messages[0])} goes round and round: `,
      [...messages.map(({ src }) => src), node].join(" → "),
    ],
    marks: ({ messages }, subject) =>
      copyMarks(messages.slice(0, MAX_EVIDENCE), 1, subject),
  },
  storm: {
    ...FLOOD,
    proves: "never",
    // It may have nothing to do with the failure.
    comesLast: true,
    words({ node, perRequest, count = 0, messages: [first, reply] }) {
      const same = `the same ${typeText(first)} to ${first!.dest}`;
      const sentences = [
        ...perRequest
          ? [`The nodes sent ${perRequest} messages per request`]
          : [],
        ...count > 1 ? [`${node} sent ${same} at least ${count} times`] : [],
      ];
      return [
        sentences.join(". "),
        reply?.body.type === "error" ? `, and got ${errorText(reply)}` : "",
      ];
    },
    marks: ({ messages }, subject) => copyMarks([messages[0]!], 2, subject),
  },
};

/** Only a diagnosis weighs causes, so the playground leaves these out. */
export const WEIGH: Record<"circle" | "storm", Weigh> = {
  circle(cause, subject) {
    // A circle delays all replies.
    const isLate = subject.operations[0]?.unanswered;
    const isUnrelated = !isLate && concernsOthers(cause, subject);
    return { ...cause, isUnrelated, isFact: isUnrelated };
  },
  storm(cause, subject, hasRatio) {
    if (!hasRatio) return undefined;
    // A storm can delay a reply, but doesn't show why one is wrong.
    const [failed] = subject.operations;
    // During the set-up, it is more likely that the loop itself is in the handler.
    const mayBeEffect = subject.problem.kind === "no-set-up" &&
      !subject.table.errorOf(cause.messages[0]!);
    const isUnrelated = mayBeEffect || failed !== undefined &&
        (!failed.unanswered || concernsOthers(cause, subject));
    // Without its values, a storm can't be told from a circle.
    const isFact = isUnrelated || subject.table.mayEncode(cause.messages[0]!);
    const remedy = isFact ? undefined : cause.remedy;
    return { ...cause, remedy, isUnrelated, isFact };
  },
};

/** Whether the repeated messages have no key or value of the failed operations. */
function concernsOthers({ messages }: PlainCause, subject: Subject): boolean {
  const { operations, table } = subject;
  if (operations.length === 0) return false;
  const [first] = messages as [TracedMessage];
  const name = isStore(first.dest) ? nameIn(first) : undefined;
  return name === undefined
    ? !valuesOf(subject).some((value) => table.carries(first, value))
    : !operations.some(({ key, value }) =>
      `${key}` === name || Object.hasOwn(Object(value), name)
    );
}

/** Marks the repeats in a round of messages, `more` later copies that take its links in turn, and the request with their value. */
function copyMarks(
  round: readonly TracedMessage[],
  more: number,
  { table, history }: Subject,
): Mark[] {
  const keyOf = (one: TracedMessage) => linkOf(one) + table.contentOf(one);
  const copies = [...round];
  const next = round.at(-1)!.m + 1;
  for (const one of table.messages.slice(next, next + SEARCHED)) {
    if (keyOf(one) === keyOf(copies.at(-round.length)!)) copies.push(one);
  }
  const start = history.filter(({ f, invokedAt }) =>
    !isStore(round[0]!.dest) && f === "add" && invokedAt <= round[0]!.sentMs
  ).slice(-RECENT).find(({ value }) => table.carries(round[0]!, value));
  return copies.slice(1, round.length + more)
    .flatMap((copy) => mark(copy, "evidence", { label: SAME_AGAIN }))
    .concat(mark(start && table.requestOf(start), "context"));
}
