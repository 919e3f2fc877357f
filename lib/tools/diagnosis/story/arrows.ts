/** Describes the marked messages for the timeline and the diagram. */
import { isReply } from "../../../testing/explain/messages/linker.ts";
import {
  isClient,
  isLost,
  isStore,
  type TracedMessage,
  typeLabelOf,
} from "../../../testing/explain/messages/message.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";
import {
  formatValue,
  MAX_WORD_LENGTH,
} from "../../../testing/explain/phrases.ts";
import { canonical } from "../../../util/canonical.ts";
import { fateOf, plainText } from "../words/event_words.ts";
import { briefFields, briefValue, type Focus, focusOn } from "./brief_body.ts";
import type { Examination } from "../examine.ts";
import type { Senders } from "../analysis/source_lines.ts";
import type { Arrow } from "./story.ts";
import type { Label } from "../../../testing/explain/pointers.ts";
import { repeatMarks } from "../stacks/places.ts";
import { excerpt } from "../../../util/shorten.ts";

/** The largest length of a body, in characters. */
const MAX_BODY = 1000;
/** The fields of a store's messages that have the value of a key. */
const VALUE_FIELDS = ["value", "from", "to"];
/** The meanings of a store's errors. Their own texts repeat whole values. */
const STORE_ERRORS: Readonly<Record<string, string>> = {
  20: "error 20 (no such key)",
  22: "error 22 (conflict)",
};

export function arrowsOf(run: Examination, senders?: Senders): Arrow[] {
  const { table, marks } = run;
  const { stacks = [], byMessage = [] } = senders ?? {};
  const { contrast } = run.problems;
  const focus = focusOn(run);
  // Of replies that only contradict each other, none is blamed.
  const suspects = contrast?.found.map(({ operation }) => operation) ??
    run.problem.operations;
  const wrong = suspects?.length === 1 ? suspects[0] : undefined;
  const proof = { ...focus, values: contrast?.proof ?? focus.values };
  const messages = marks.map(({ m }) => table.at(m)!);
  const request = failedRequest(run, wrong ?? run.involved[0]?.index, messages);
  const awaited = marks.find(({ role }) => role === "last");
  const essential = [request?.m, request?.reply, awaited?.m];
  return marks.map(({ m, labels, operation, alike = [] }): Arrow => {
    const message = table.at(m)!;
    const { src, dest, body, reply, arrivals } = message;
    const fields = fieldsOf(
      message,
      operation === wrong && isClient(dest) ? proof : focus,
      (field) => versionsOf(field, message, messages, table),
    );
    const similar: Label = {
      kind: "similar",
      text: `and ${alike.length} more like it`,
    };
    const stack = stacks[byMessage[m] ?? -1] ?? [];
    return {
      m,
      reply,
      atMs: message.sentMs,
      arrivedMs: arrivals > 0 ? message.arrivedMs : undefined,
      src,
      dest,
      type: plainText(excerpt(typeLabelOf(body), 0, MAX_WORD_LENGTH)),
      fields: plainText(fields),
      body: plainText(formatValue(body, MAX_BODY)),
      meaning: isStore(src) ? STORE_ERRORS[`${body["code"]}`] : undefined,
      fate: fateOf(message),
      isReply: isReply(message),
      isLost: isLost(message),
      isFromService: table.roleOf(src) === "service",
      operation,
      isFinal: !!table.operationOf(message)?.final,
      isEssential: essential.includes(m),
      labels: alike.length > 0 ? [...labels, similar] : labels,
      isBlamed: labels.some(({ kind }) =>
        kind === "operation" ? operation === wrong : kind !== "node-call"
      ),
      senders: repeatMarks(stack, { kind: "sent", label: "Sent here" }),
    };
  }).sort((a, b) => a.m - b.m);
}

/** Returns the request of an operation. A crash or wrong output has none, but may leave a marked request unanswered. */
function failedRequest(
  { table }: Examination,
  operation: number | undefined,
  marked: readonly TracedMessage[],
): TracedMessage | undefined {
  const requests = marked.filter(({ src }) => isClient(src)).sort((a, b) =>
    a.m - b.m
  );
  return operation === undefined
    ? requests.find(({ reply }) => reply === undefined)
    : requests.find((request) =>
      table.operationOf(request)?.index === operation
    );
}

/** A store's messages need few names, as in `"sum" from 1 to 3`. */
function fieldsOf(
  { src, dest, body }: TracedMessage,
  focus: Focus,
  versionsOf: (field: string) => unknown[],
): string {
  const names = ["key", ...VALUE_FIELDS].filter((name) => name in body);
  if (![src, dest].some(isStore) || names.length === 0) {
    return briefFields(body, focus, versionsOf);
  }
  return names.map((name) => {
    const text = briefValue(body[name], focus, versionsOf(name));
    return name === "key" || isStore(src) ? text : `${name} ${text}`;
  }).join(" ");
}

/** Returns the values of a field in the messages of one type, or all values of one key of a store. */
function versionsOf(
  field: string,
  message: TracedMessage,
  messages: readonly TracedMessage[],
  table: MessageTable,
): unknown[] {
  const topicOf = (one: TracedMessage) => {
    const { dest, body } = table.at(one.request) ?? one;
    return isStore(dest) ? canonical([dest, body["key"]]) : one.body.type;
  };
  const isStored = VALUE_FIELDS.includes(field) &&
    [message.src, message.dest].some(isStore);
  return messages.filter((one) => topicOf(one) === topicOf(message))
    .flatMap(({ body }) =>
      (isStored ? VALUE_FIELDS : [field]).map((name) => body[name])
    );
}
