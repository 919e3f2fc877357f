/** The causes of a value that a set lacks. */
import { listed } from "../../../util/listed.ts";
import { plural } from "../../../util/plural.ts";
import type { Conditions, Label, Mark } from "../pointers.ts";
import type { ValueCause } from "../detectors/cause.ts";
import { missingValue } from "../detectors/missing_value.ts";
import { isBetweenNodes, type TracedMessage } from "../messages/message.ts";
import { isCollection } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import { at, say, shown, wasLost } from "../phrases.ts";
import {
  mark,
  operationMarks,
  receiptMark,
  type RuleBlame,
  type Rules,
} from "./rule.ts";

/** The maximum number of nodes that are named as having a value. */
const MAX_HOLDERS = 4;

const VALUE = {
  find: missingValue,
  hides: [],
  label: "Cause",
  code: "unused",
} as const;

export const VALUE_RULES: Rules<ValueCause> = {
  "value-lost": {
    ...VALUE,
    proves: "after-recovery",
    outranksError: "elsewhere",
    words({ node, value, messages, retriedMs }) {
      const [first] = messages as [TracedMessage];
      const later = plural(messages.length - 1, "later message");
      const like = messages.length > 1 ? `, like ${later} with that value` : "";
      const hasRetries =
        new Set(messages.map(({ src }) => src)).size < messages.length;
      return [
        ...say`${first.src} sent the value ${shown(value)} to ${node}, but `,
        ...say`${wasLost(first)}${like}. No node tried again`,
        ...hasRetries ? say` after ${at(messages.at(-1)!.sentMs)}` : [],
        ...retriedMs === undefined ? [] : say` until ${at(retriedMs)}`,
      ];
    },
    marks: (cause, subject) => [
      ...cause.messages.flatMap((one) => mark(one, "lost")),
      ...routeMarks(cause, subject),
    ],
    blame: (cause) => ({
      node: cause.messages[0]!.src,
      symptom: { kind: "withheld", value: cause.value, dest: cause.node },
      filter: filterOf(cause, [cause.messages[0]!.src]),
    }),
  },
  "value-forgotten": {
    ...VALUE,
    proves: "always",
    words: (cause) =>
      say`${got(cause)}, but crashed at ${at(cause.atMs)} and forgot it`,
    marks: arrivalMarks,
    blame: receiver,
  },
  "value-ignored": {
    ...VALUE,
    proves: "after-recovery",
    words: (cause) =>
      say`${got(cause)} at ${at(cause.atMs)}, but its later reply lacks it`,
    marks: arrivalMarks,
    blame: receiver,
  },
  "value-as-string": {
    ...VALUE,
    remedy: { kind: "keep-numbers" },
    proves: "always",
    words: ({ node, value }) =>
      say`${node} returned ${shown(value)} as a string, "${shown(value)}"`,
    marks: (_, subject) => operationMarks(subject).concat(receiptMark(subject)),
    blame: receiver,
  },
  "value-spreading": {
    ...VALUE,
    proves: "never",
    words: ({ node, value, atMs }) =>
      say`${shown(value)} was still spreading when ${node} was read at ${
        at(atMs)
      }`,
    marks: lastHopMarks,
    blame: (...facts) => ({ ...holder(...facts), symptom: undefined }),
  },
  "value-not-sent": {
    ...VALUE,
    proves: "after-recovery",
    words(cause) {
      const { node, value, operations, crash } = cause;
      const { code, error } = operations![0]!;
      const [origin, ...others] = holdersOf(cause);
      const reached = others.length > MAX_HOLDERS
        ? `${others.length} others`
        : listed(others);
      return [
        `${origin} got ${shown(value)}`,
        code === undefined ? "" : ` and answered with error ${error}`,
        `, but no message with it was sent to ${node}`,
        others.length > 0 ? `, although it reached ${reached}` : "",
        ...crash ? say`. ${origin!} crashed at ${at(crash.fromMs)}` : [],
      ];
    },
    marks: lastHopMarks,
    blame: holder,
  },
};

function got({ node, value, messages: [first] }: ValueCause): string {
  return `${node} got ${shown(value)} from ${first!.src}`;
}

/** Returns the nodes that the value reached, starting with the client's. */
function holdersOf({ messages, operations }: ValueCause): string[] {
  const arrived = messages.filter((one) => one.arrivals && isBetweenNodes(one));
  return [
    ...new Set([operations![0]!.node, ...arrived.map((one) => one.dest)]),
  ];
}

function routeMarks(
  { messages, value }: ValueCause,
  { table }: Subject,
): Mark[] {
  return table.routeTo(messages[0]!.src, value).flatMap((hop) =>
    mark(hop, "context")
  );
}

function arrivalMarks(cause: ValueCause, subject: Subject): Mark[] {
  const { node, messages: [arrival], operations = [] } = cause;
  const label: Label = { kind: "gets-value", text: `${node} gets the value` };
  return [
    ...mark(subject.table.at(arrival!.reply), "receipt"),
    ...operationMarks({ ...subject, operations: operations.slice(1) }),
    ...operationMarks(subject),
    ...mark(arrival, "carrier", { label }),
    ...routeMarks(cause, subject),
  ];
}

function lastHopMarks(cause: ValueCause, subject: Subject): Mark[] {
  const { messages, operations } = cause;
  const instead = subject.table.internal.findLast((one) =>
    one.src === operations![0]!.node && one.arrivals > 0 &&
    !subject.table.acknowledges(one)
  );
  const last = messages.findLast(({ arrivals }) => arrivals > 0);
  return [
    ...last ? mark(last, "carrier") : mark(instead, "call"),
    ...mark(subject.table.at(last?.reply), "receipt"),
    ...receiptMark(subject),
  ];
}

function receiver(cause: ValueCause): RuleBlame {
  const filter = filterOf(cause, [cause.node]);
  return { symptom: { kind: "messages" }, filter };
}

/** Blames a node that had the value, and sent other messages to the node that lacks it. */
function holder(cause: ValueCause, { table }: Subject): RuleBlame {
  const { node: dest, value, operations } = cause;
  const holders = holdersOf(cause);
  const sender = holders.find((id) =>
    holders.length === 1 ||
    table.messages.some((one) => one.src === id && one.dest === dest)
  );
  return {
    node: sender ?? holders[0]!,
    atMs: operations![0]!.invokedAt,
    symptom: sender ? { kind: "withheld", value, dest } : undefined,
    filter: filterOf(cause, []), // any node may have held the value up
  };
}

function filterOf(cause: ValueCause, ends: string[]): Conditions {
  const { invokedAt, completedAt } = cause.operations![0]!;
  const { sentMs = 0, arrivedMs = 0 } = cause.messages.at(-1) ?? {};
  const times = [invokedAt, completedAt, sentMs, arrivedMs];
  const value = isCollection(cause.value) ? undefined : String(cause.value);
  return { ends, value, toMs: Math.max(...times.filter(Number.isFinite)) };
}
