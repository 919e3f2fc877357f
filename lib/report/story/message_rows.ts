/** The timeline of a failure: its marked messages, each with the line that sent it. */
import { isClient, isStore } from "../../diagnosis/messages/message.ts";
import { entriesOf } from "../../diagnosis/messages/subject.ts";
import { operationText } from "../../diagnosis/words/evidence_lines.ts";
import { MAX_LINE, preciseSeconds } from "../../diagnosis/words/phrases.ts";
import { tableOf } from "../../runner/trace.ts";
import type { Place } from "../../runtimes/shared/place.ts";
import type { Arrow, Period } from "../diagram/sequence.ts";
import { arrowsOf, periodsOf } from "../evidence/arrows.ts";
import type { ToldRun } from "../evidence/told_run.ts";
import { isTrouble, logText, plainText } from "../text/event_words.ts";
import { placeNamer } from "../text/place_lines.ts";
import type { LogLine } from "../text/timeline.ts";
import { type Style, widthOf, wrapped } from "./style.ts";

/** The largest number of rows for one event, and the largest number of log lines. */
const MAX_ROWS = 3;
const MAX_LOGS = 3;
const INDENT = 4;
const GAP = "  ";
/** A text gets this many columns even on a narrow terminal. */
const MIN_WIDTH = 20;
/** A longer place is named by its line alone, if all places are in one file. */
const MAX_PLACE = 18;
/** Matches the line with which Gyre's and Maelstrom's libraries start a log. */
const STARTED = /^initialized as |Node \S+ initialized$/;
/** The meanings of a store's errors. Their own texts repeat whole values. */
const STORE_ERRORS: Readonly<Record<string, string>> = {
  20: "no such key",
  22: "conflict",
};

interface Row {
  atMs: number;
  /** Orders rows with the same time: it is the number of messages sent before. */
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

export function messageRows(
  told: ToldRun,
  logs: readonly LogLine[],
  style: Style,
): string[] {
  const { result, diagnosis } = told;
  const table = tableOf(result);
  const arrows = arrowsOf(table, diagnosis);
  const messages = arrows.map(({ m }) => table.at(m)!);
  const rows = [
    ...exchangeRows(arrows, told),
    ...messages.length > 0 ? periodsOf(result, messages).map(periodRow) : [],
    ...unstoredRows(told),
    ...logRows(logs, told),
  ].sort((a, b) => a.atMs - b.atMs || a.order - b.order);
  return laidOut(rows, style);
}

/** A service's reply and a peer's bare acknowledgement or error share the row of their request. */
function exchangeRows(
  arrows: readonly Arrow[],
  { result, found }: ToldRun,
): Row[] {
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

function periodRow({ kind, fromMs, untilMs = Infinity, text }: Period): Row {
  const isEnded = kind === "fault" && fromMs < untilMs && untilMs < Infinity;
  return {
    atMs: fromMs,
    // A fault affects the messages of its first moment, but a thread has to get one first.
    order: kind === "fault" ? -1 : Infinity,
    text: isEnded ? `until ${preciseSeconds(untilMs)}, ${text}` : text,
  };
}

/** Shows the operations whose messages came too late in a long run to be kept. */
function unstoredRows({ result, diagnosis }: ToldRun): Row[] {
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
function logRows(
  logs: readonly LogLine[],
  { result, diagnosis }: ToldRun,
): Row[] {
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

function laidOut(rows: readonly Row[], style: Style): string[] {
  const { paint } = style;
  const times = rows.map(({ atMs }) =>
    atMs < 0 ? "set-up" : preciseSeconds(atMs)
  );
  const origins = originsOf(rows);
  const timeWidth = widest(times);
  const endsWidth = widest(rows.map(({ ends = "" }) => ends)) + GAP.length;
  const room = widthOf(style) - INDENT - timeWidth - GAP.length;
  const cells = rows.map((row, i) => {
    const taken = origins[i] ? origins[i].length + GAP.length : 0;
    return cellsOf(
      row,
      row.ends === undefined ? room : room - endsWidth - taken,
    );
  });
  // Origins line up, unless a long text needs their room.
  const column = Math.min(
    widest(
      cells.filter((_, i) => origins[i]).map(([first]) => first!.join("")),
    ),
    room - endsWidth - widest(origins) - GAP.length,
  );
  return rows.flatMap(({ ends, isBlamed, origin }, i) => {
    const margin = ends === undefined ? 0 : endsWidth;
    const [first, ...rest] = cells[i]!.map(([text, remark]) =>
      (ends === undefined ? paint(text, "unknown") : text) +
      (remark && paint(remark, "invalid"))
    );
    const time = times[i] === times[i - 1] ? "" : times[i]!;
    const { length } = cells[i]![0]!.join("");
    return [
      [
        isBlamed ? paint("  > ", "invalid") : " ".repeat(INDENT),
        paint(time.padStart(timeWidth), "soft") + GAP,
        plainText(ends ?? "").padEnd(margin) + first,
        origin && " ".repeat(Math.max(0, column - length)) + GAP,
        origin &&
        paint(origins[i]!, typeof origin === "string" ? "soft" : "place"),
      ].join(""),
      ...rest.map((text) =>
        " ".repeat(INDENT + timeWidth + GAP.length + margin) + text
      ),
    ];
  });
}

function widest(texts: readonly string[]): number {
  return Math.max(0, ...texts.map(({ length }) => length));
}

/** Breaks an event's words into rows. Its remark follows in the last one, if it fits there. */
function cellsOf(row: Row, room: number): [text: string, remark: string][] {
  const width = Math.max(MIN_WIDTH, room);
  const parts = wrapped(plainText(row.text), width);
  const texts = parts.length > MAX_ROWS
    ? parts.toSpliced(1, parts.length - MAX_ROWS + 1, "…")
    : parts;
  const remark = row.remark ? `← ${plainText(row.remark)}` : "";
  const fits = `${texts.at(-1)}${GAP}${remark}`.length <= width;
  const cells = texts.map((text, i): [string, string] => [
    text,
    remark && fits && i === texts.length - 1 ? GAP + remark : "",
  ]);
  return remark && !fits
    ? cells.concat(wrapped(remark, width).map((part) => ["", part]))
    : cells;
}

function originsOf(rows: readonly Row[]): string[] {
  const places = rows.flatMap(({ origin }) =>
    typeof origin === "object" ? origin : []
  );
  const nameOf = placeNamer(places);
  const needsNoFile = places.every(({ file }) => file === places[0]!.file) &&
    places.some((place) => nameOf(place).length > MAX_PLACE);
  return rows.map(({ origin = "" }) =>
    typeof origin === "string"
      ? origin
      : needsNoFile
      ? `line ${origin.line}`
      : plainText(nameOf(origin))
  );
}
