/** The causes of too many messages. */
import type { Mark } from "../pointers.ts";
import type { PlainCause } from "../detectors/cause.ts";
import { storm } from "../detectors/storm.ts";
import {
  isStore,
  labelOf,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import { errorText, typeText } from "../phrases.ts";
import { mark, MAX_EVIDENCE, type Rule, type Rules } from "./rule.ts";

/** The number of later messages that are searched for copies. */
const SEARCHED = 5000;
/** The number of earlier additions that are searched for their value. */
const RECENT = 10;

const FLOOD: Omit<Rule<PlainCause>, "words" | "marks" | "proves"> = {
  find: storm,
  // A message that has arrived may still wait in the node's input.
  hides: ["value-ignored", "waiting", "silent"],
  label: "Cause",
  code: "frequent",
  suspect({ messages }) {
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
    .flatMap((copy) => mark(copy, "evidence", { label: "the same again" }))
    .concat(mark(start && table.requestOf(start), "context"));
}
