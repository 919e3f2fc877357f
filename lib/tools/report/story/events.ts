/** The events of a failure's timeline: its marked messages, and the faults and log lines among them. */
import {
  isClient,
  isStore,
} from "../../../testing/explain/messages/message.ts";
import { entriesOf } from "../../../testing/explain/messages/subject.ts";
import { operationText } from "../../../testing/explain/evidence_lines.ts";
import { MAX_LINE, preciseSeconds } from "../../../testing/explain/phrases.ts";
import { tableOf } from "../../runner/trace.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { Arrow, Period } from "../diagram/sequence.ts";
import { arrowsOf, periodsOf } from "../evidence/arrows.ts";
import type { ToldRun } from "../evidence/told_run.ts";
import { isTrouble, logText } from "../text/event_words.ts";
import type { LogLine } from "../text/timeline.ts";

/** The largest number of log lines. */
const MAX_LOGS = 3;
/** Matches the line with which Gyre's and Maelstrom's libraries start a log. */
const STARTED = /^initialized as |Node \S+ initialized$/;
/** The meanings of a store's errors. Their own texts repeat whole values. */
const STORE_ERRORS: Readonly<Record<string, string>> = {
  20: "no such key",
  22: "conflict",
};

export interface TimelineEvent {
  atMs: number;
  /** Orders events with the same time: it is the number of messages sent before. */
  order: number;
  /** A message's sender and receiver. Other events have none. */
  ends?: string;
  text: string;
  /** The part that it plays in the failure. */
  remark?: string | undefined;
  isBlamed?: boolean | undefined;
  /** The operation that it starts, or the line that sent it. */
  origin?: string | Place | undefined;
}

export function eventsOf(
  told: ToldRun,
  logs: readonly LogLine[],
): TimelineEvent[] {
  const { result, diagnosis } = told;
  const table = tableOf(result);
  const arrows = arrowsOf(table, diagnosis);
  const messages = arrows.map(({ m }) => table.at(m)!);
  return [
    ...exchangeEvents(arrows, told),
    ...messages.length > 0 ? periodsOf(result, messages).map(periodEvent) : [],
    ...unstoredEvents(told),
    ...logEvents(logs, told),
  ].sort((a, b) => a.atMs - b.atMs || a.order - b.order);
}

/** A service's reply and a peer's bare acknowledgement or error share the row of their request. */
function exchangeEvents(
  arrows: readonly Arrow[],
  { result, found }: ToldRun,
): TimelineEvent[] {
  const table = tableOf(result);
  const { stacks = [], byMessage = [] } = found?.senders ?? {};
  const joinedTo = ({ m, src }: Arrow) =>
    arrows.find((reply) =>
      reply.m === table.at(m)!.reply && !isClient(src) && !reply.isLost &&
      (table.roleOf(reply.src) === "service" || reply.fields === "" ||
        reply.type === "error")
    );
  const joined = new Set(arrows.map(joinedTo));
  return arrows.filter((one) => !joined.has(one)).map((arrow) => {
    const { m, src, dest, operation } = arrow;
    const reply = joinedTo(arrow);
    // The order in which a service has handled its requests is the one that counts.
    const moment = reply && table.roleOf(dest) === "service" ? reply : arrow;
    const answer = reply
      ? `: ${answerText(reply, table.at(reply.m)!.body["code"])}`
      : "";
    const isFinal = table.operationOf(table.at(m)!)?.final;
    return {
      atMs: moment.atMs,
      order: moment.m,
      ends: `${src} → ${dest}`,
      text: contentOf(arrow) + answer,
      // The row of the request has the operation's number.
      remark: [arrow.label, reply?.label]
        .filter((label) => label && label !== `operation ${operation}`).join(
          ", ",
        ),
      isBlamed: arrow.isBlamed || reply?.isBlamed,
      origin: isClient(src) && operation !== undefined
        ? `${isFinal ? "final " : ""}operation ${operation}`
        : stacks[byMessage[m]!]?.[0],
    };
  });
}

function contentOf({ type, fields }: Arrow): string {
  return `${type} ${fields}`.trimEnd();
}

function answerText(reply: Arrow, code: unknown): string {
  const meaning = isStore(reply.src) && STORE_ERRORS[`${code}`];
  if (meaning) return `error ${code} (${meaning})`;
  return reply.type.endsWith("_ok") ? reply.fields || "ok" : contentOf(reply);
}

function periodEvent(
  { kind, fromMs, untilMs = Infinity, text }: Period,
): TimelineEvent {
  const isEnded = kind === "fault" && fromMs < untilMs && untilMs < Infinity;
  return {
    atMs: fromMs,
    // A fault affects the messages of its first moment, but a thread has to get one first.
    order: kind === "fault" ? -1 : Infinity,
    text: isEnded ? `until ${preciseSeconds(untilMs)}, ${text}` : text,
  };
}

/** Shows the operations whose messages came too late in a long run to be kept. */
function unstoredEvents({ result, diagnosis }: ToldRun): TimelineEvent[] {
  return entriesOf(result.history, diagnosis.operations)
    .filter((entry) => !tableOf(result).requestOf(entry))
    .map((entry) => ({
      atMs: entry.invokedAt,
      order: Infinity,
      text: operationText(entry, preciseSeconds),
    }));
}

/**
 * Shows the first errors that a node logged while one of the failure's operations failed.
 * In a shrunken run, any error may matter, and so may the other lines if they are few.
 */
function logEvents(
  logs: readonly LogLine[],
  { result, diagnosis }: ToldRun,
): TimelineEvent[] {
  const { history, isShort } = result;
  const failed = entriesOf(history, diagnosis.operations)
    .filter(({ status }) => status !== "ok");
  const isRelated = ({ atMs, node }: LogLine) =>
    isShort ||
    failed.some((one) =>
      one.node === node && one.invokedAt <= atMs && atMs <= one.completedAt
    );
  const own = logs.filter((line) =>
    !line.isDump && isRelated(line) && !STARTED.test(line.text)
  );
  const shown = isShort && own.length <= MAX_LOGS
    ? own
    : own.filter(({ text }) => isTrouble(text)).slice(0, MAX_LOGS);
  return shown.map(({ atMs, node, text, sent = Infinity }) => ({
    atMs,
    order: sent - 0.5,
    text: `${node} logged: ${logText(text).trim().slice(0, MAX_LINE)}`,
  }));
}
