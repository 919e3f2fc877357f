/**
 * Turns the messages that show a failure into arrows: plain data from which the
 * terminal's timeline and the report's diagram are drawn. Such messages are
 * called marked. A message's number `m` is its position in the order of sending.
 */
import { ALL_RULES } from "../../../testing/causes/rules/programs.ts";
import { isReply } from "../../../testing/causes/messages/linker.ts";
import {
  isClient,
  isLost,
  isStore,
  type TracedMessage,
  typeLabelOf,
} from "../../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import {
  formatValue,
  MAX_WORD_LENGTH,
} from "../../../testing/causes/phrases.ts";
import type { Label, Mark } from "../../../testing/causes/pointers.ts";
import { canonical } from "../../../util/canonical.ts";
import { excerpt } from "../../../testing/util/shorten.ts";
import { lookUpSenderStack, type Senders } from "../analysis/source_lines.ts";
import type { Examination } from "../examine.ts";
import { listSuspectInputs } from "../last_messages.ts";
import { messageAt } from "../message_at.ts";
import { repeatMarks } from "../stacks/places.ts";
import { findWritten } from "../trail/copies.ts";
import { describeFate } from "../words/event_words.ts";
import { plainText } from "../../util/plain_text.ts";
import {
  briefFields,
  briefValue,
  fieldsWithoutItems,
  type Focus,
  focusOn,
} from "./brief_body.ts";
import { labelDelay } from "./delays.ts";
import type { Arrow } from "./story.ts";

/** The largest length of a body, in characters. */
const MAX_BODY_LENGTH = 1000;
/** The fields of a store's messages that have the value of a key. */
const VALUE_FIELDS = ["value", "from", "to"];
/** The meanings of a store's errors. Their own texts repeat whole values. */
const STORE_ERRORS: Readonly<Record<string, string>> = {
  20: "error 20 (no such key)",
  22: "error 22 (conflict)",
};

/** The facts about a failure that all of its arrows share. */
interface Scene {
  table: MessageTable;
  /** The marked messages. */
  messages: readonly TracedMessage[];
  senders: Senders | undefined;
  /** The index of the operation whose reply is wrong, if a single one can be blamed. */
  wrongOperation: number | undefined;
  /** The values that a shortened message must keep. */
  focus: Focus;
  /** The focus for the wrong reply, which must keep the values that prove it wrong. */
  wrongReplyFocus: Focus;
  /** The inputs that a node may have been handling when it crashed. */
  suspectInputs: readonly TracedMessage[];
  /** The short form of a write's copies. Their other fields, such as a whole log, would bury the value. */
  copyFields: string;
  /** The messages that prove a broken rule of Raft. Their entries would bury their terms and indexes. */
  raftEvidence: readonly TracedMessage[];
}

/** Returns an arrow for each marked message, in the order of their sending. */
export function createArrows(
  run: Examination,
  senders: Senders | undefined,
): Arrow[] {
  const scene = createScene(run, senders);
  const arrows = run.marks.map((mark) => toArrow(mark, scene));
  return arrows.sort((a, b) => a.m - b.m);
}

function createScene(run: Examination, senders: Senders | undefined): Scene {
  const { table, marks, problems: { contrast }, cause } = run;
  const messages = marks.map(({ m }) => messageAt(table, m));
  const wrongOperation = findWrongOperation(run);
  const focus = focusOn(run);
  const wrongReplyFocus = { ...focus, values: contrast?.proof ?? focus.values };
  return {
    table,
    messages,
    senders,
    wrongOperation,
    focus,
    wrongReplyFocus,
    suspectInputs: listSuspectInputs(run.result, table),
    raftEvidence: cause && ALL_RULES[cause.kind].breaksRaft
      ? cause.messages
      : [],
    copyFields: `with the value ${
      formatValue(findWritten(run)?.value, MAX_WORD_LENGTH)
    }`,
  };
}

/** Returns the index of the one operation whose reply is to blame. */
function findWrongOperation(
  { problem, problems: { contrast } }: Examination,
): number | undefined {
  const suspects = contrast?.found.map(({ operation }) => operation) ??
    problem.operations;
  // If two replies only contradict each other, neither is blamed.
  return suspects?.length === 1 ? suspects[0] : undefined;
}

function toArrow(mark: Mark, scene: Scene): Arrow {
  const { m, role, labels, operation } = mark;
  const { table, senders } = scene;
  const message = messageAt(table, m);
  const { src, dest, body, reply, arrivals } = message;
  const isOfWrongOperation = operation === scene.wrongOperation;
  const focus = isOfWrongOperation && isClient(dest)
    ? scene.wrongReplyFocus
    : scene.focus;
  const stack = senders ? lookUpSenderStack(m, senders) : [];
  return {
    m,
    reply,
    atMs: message.sentMs,
    arrivedMs: arrivals > 0 ? message.arrivedMs : undefined,
    src,
    dest,
    type: plainText(excerpt(typeLabelOf(body), 0, MAX_WORD_LENGTH)),
    fields: plainText(
      role === "copy" ? scene.copyFields : formatFields(message, focus, scene),
    ),
    body: plainText(formatValue(body, MAX_BODY_LENGTH)),
    meaning: isStore(src) ? STORE_ERRORS[`${body["code"]}`] : undefined,
    fate: describeFate(message),
    isReply: isReply(message),
    isLost: isLost(message),
    isFromService: table.roleOf(src) === "service",
    operation,
    isFinal: table.operationOf(message)?.final ?? false,
    isProbe: table.operationOf(message)?.probe,
    precedesCrash: scene.suspectInputs.includes(message),
    labels: [...labels, ...labelArrival(mark, scene), ...labelCount(mark)],
    isBlamed: labels.some((label) => isBlaming(label, { isOfWrongOperation })),
    senders: repeatMarks(stack, { kind: "sent", label: "Sent here" }),
  };
}

/** Whether a label points out a mistake. Most labels do. */
function isBlaming(
  { kind }: Label,
  { isOfWrongOperation }: { isOfWrongOperation: boolean },
): boolean {
  // This label only gives the number of the message's operation.
  if (kind === "operation") return isOfWrongOperation;
  // This label only warns that a call "may serve another request".
  if (kind === "node-call") return false;
  // A slow network is no mistake of a node.
  return kind !== "delayed";
}

/** Labels a late message, unless its cause has done so, or the timeline shows it at its arrival. */
function labelArrival({ m, labels }: Mark, scene: Scene): Label[] {
  const message = messageAt(scene.table, m);
  const isKnown = labels.some(({ kind }) => kind === "delayed") ||
    scene.suspectInputs.includes(message);
  return isKnown ? [] : labelDelay(message, scene.messages);
}

/** Counts the other messages for which a mark stands. */
function labelCount({ alike = [] }: Mark): Label[] {
  if (alike.length === 0) return [];
  return [{ kind: "similar", text: `and ${alike.length} more like it` }];
}

/**
 * Formats a message's fields. A store's messages leave out the obvious names,
 * as in `"sum" from 1 to 3`.
 */
function formatFields(
  message: TracedMessage,
  focus: Focus,
  scene: Scene,
): string {
  const { src, body } = message;
  if (scene.raftEvidence.includes(message)) {
    return fieldsWithoutItems(body, focus);
  }
  const versionsOf = (field: string) => findVersions(field, message, scene);
  const names = ["key", ...VALUE_FIELDS].filter((name) => name in body);
  const hasStoreFields = involvesStore(message) && names.length > 0;
  if (!hasStoreFields) {
    return briefFields(body, focus, versionsOf);
  }
  return names.map((name) => {
    const text = briefValue(body[name], focus, versionsOf(name));
    const isNameObvious = name === "key" || isStore(src);
    return isNameObvious ? text : `${name} ${text}`;
  }).join(" ");
}

/**
 * Returns the values with which a field is compared, so that its short form
 * keeps the differences. These are the field's values in the marked messages of
 * the same type. For a store's value, they are all values that the marked
 * messages read or write under the same key.
 */
function findVersions(
  field: string,
  message: TracedMessage,
  { table, messages }: Scene,
): unknown[] {
  const topic = topicOf(message, table);
  const isStoredValue = VALUE_FIELDS.includes(field) && involvesStore(message);
  const fields = isStoredValue ? VALUE_FIELDS : [field];
  return messages
    .filter((other) => topicOf(other, table) === topic)
    .flatMap(({ body }) => fields.map((name) => body[name]));
}

/** Returns the store and the key that a message concerns, or else its type. */
function topicOf(message: TracedMessage, table: MessageTable): string {
  const { dest, body } = table.at(message.request) ?? message;
  return isStore(dest) ? canonical([dest, body["key"]]) : message.body.type;
}

function involvesStore({ src, dest }: TracedMessage): boolean {
  return isStore(src) || isStore(dest);
}
