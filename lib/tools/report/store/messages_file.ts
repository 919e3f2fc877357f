/**
 * Writes `messages.jsonl`: the messages, faults and log lines of a run, in the
 * order of time. In each line, `e` is the kind of event, and `t` is its time.
 */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { AddressedBody } from "../../../testing/causes/messages/linker.ts";
import { isClient } from "../../../testing/causes/messages/message.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/causes/phrases.ts";
import type { Blame, StoredMark } from "../../../testing/causes/pointers.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { parseExact, stringifyExact } from "../../../util/exact_json.ts";
import { shorten } from "../../../testing/util/shorten.ts";
import type { Senders } from "../../diagnosis/analysis/source_lines.ts";
import type { NodeCommand } from "../../languages/runtime.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainFaults, tableOf } from "../../runner/trace.ts";
import { withoutValues } from "../secrets/env_file.ts";
import type { TimedLogs } from "./timed_logs.ts";

/** The name of the file in a run's directory. */
export const MESSAGES_FILE = "messages.jsonl";
/**
 * The file for the messages of a second run, in which Gyre found the user's
 * source lines. It exists only if those messages differ from the first run's.
 */
export const REPEAT_FILE = "repeat.jsonl";
/** The version of the format, which the header names. */
export const FORMAT = 1;
/** The number of characters in one write. Larger strings each need fresh pages of memory. */
const BATCH_LENGTH = 32_768;
/** In Deno, this encodes text several times as fast as `writeFileSync` does. */
const ENCODER = new TextEncoder();

/** The first line of the file. */
export interface RunHeader {
  e: "run";
  format: number;
  /** The number of lines after the header, for detecting a truncated file. */
  events?: number;
  nodes: readonly string[];
  challenge?: string | undefined;
  /**
   * The value of `--bin` and its arguments. Nodes in the simulator have none. The
   * values of its variables are hidden, except in runs of earlier versions.
   */
  program?: NodeCommand | undefined;
  /** The node that the failure points to. Runs of earlier versions lack it. */
  blame?: Blame | undefined;
  /** The marks of the diagnosis. Runs of earlier versions lack them. */
  marks?: readonly StoredMark[] | undefined;
  /** The calls that sent messages, if Gyre knows them. */
  stacks?: Senders["stacks"] | undefined;
  /**
   * The times at which a node's input was closed, and its output without a line
   * break. Runs of earlier versions lack them.
   */
  pipes?: readonly PipeEvent[] | undefined;
  /**
   * Counts what the file omits: messages and log lines beyond the size limits,
   * and `echoes`, which are log lines that only repeat a message.
   */
  leftOut: { messages: number; logs: number; echoes: number };
}

/**
 * The closing of a node's input, or output of the node that lacks a line break.
 */
export interface PipeEvent {
  t: number;
  /** Either "eof" or "unfinished". */
  e: string;
  node: string | undefined;
  text: string | undefined;
}

/** The line of a message. `m` is the message's number in the run. */
export interface StoredMessage extends AddressedBody {
  e: "send";
  m: number;
  /** The time of each arrival, in ms. */
  arrived: number[];
  /**
   * The sequence number of the message's first arrival. It orders arrivals that
   * have the same time.
   */
  turn?: number;
  /** The reason why the message got lost, such as "partition". */
  lost?: string;
  /** The operation that a client's request starts. */
  op?: number;
  /** The index of the message's stack in the header's `stacks`. */
  stack?: number;
}

/**
 * A line after the header. `t` is in ms since the first request. `until` is
 * `null` if a fault never ended.
 */
export type StoredEvent =
  & { t: number }
  & (
    | StoredMessage
    | { e: "log" | "rejected"; node: string; text: string }
    | { e: "fault"; until: number | null } & WithoutTimes<Fault>
  );

/** Removes the times from each member of a union of faults. */
type WithoutTimes<Each> = Each extends Fault ? Omit<Each, "at" | "until">
  : never;

/** An event other than a message. */
interface OtherEvent {
  event: StoredEvent;
  /**
   * The number of messages sent before it, which places it among the messages
   * that have the same time.
   */
  sentBefore: number;
}

/** The values of `sentBefore` for the first and last events of a moment. */
const BEFORE_ALL = -1;
const AFTER_ALL = Infinity;

/** Options of {@linkcode writeMessages}. */
interface WriteOptions {
  /** The calls that sent the messages, if they are known. */
  senders?: Senders | undefined;
  /** The name of the file. The default is {@linkcode MESSAGES_FILE}. */
  name?: string;
}

/** Writes the file into a run's directory. */
export function writeMessages(
  directory: string,
  result: TestResult,
  logs: TimedLogs,
  { nodeIds, named }: TestOptions,
  { challenge, blame, marks }: Pick<RunHeader, "challenge" | "blame" | "marks">,
  { senders, name = MESSAGES_FILE }: WriteOptions = {},
): void {
  const others = listOtherEvents(result, logs);
  const header: RunHeader = {
    e: "run",
    format: FORMAT,
    events: tableOf(result).messages.length + others.length,
    nodes: nodeIds,
    challenge,
    program: named && withoutValues(named),
    blame,
    marks,
    stacks: senders?.stacks,
    pipes: listPipeEvents(result),
    leftOut: {
      messages: result.messageCount - result.messages.length,
      logs: logs.dropped,
      echoes: logs.echoes,
    },
  };
  const lines = formatEvents(result, others, -Infinity, senders);
  writeInBatches(join(directory, name), stringifyExact(header), lines);
}

function listPipeEvents({ pipeEvents }: TestResult): PipeEvent[] {
  return pipeEvents.filter(({ e }) => e !== "exit").map((event) => {
    const { t, e, node, text } = event;
    const shortened = text ? shorten(text, MAX_QUOTED_LINE_LENGTH) : text;
    return { t, e, node, text: shortened };
  });
}

function writeInBatches(
  path: string,
  header: string,
  lines: Iterable<string>,
): void {
  const file = openSync(path, "w");
  try {
    let batch = `${header}\n`;
    for (const line of lines) {
      batch += `${line}\n`;
      if (batch.length < BATCH_LENGTH) continue;
      writeFileSync(file, ENCODER.encode(batch));
      batch = "";
    }
    writeFileSync(file, ENCODER.encode(batch));
  } finally {
    closeSync(file);
  }
}

/**
 * Yields the events that the file would contain, without writing it. Messages
 * sent before `fromMs` are skipped.
 */
export function* storedEvents(
  result: TestResult,
  logs: TimedLogs,
  fromMs: number,
): Generator<StoredEvent> {
  const others = listOtherEvents(result, logs);
  for (const line of formatEvents(result, others, fromMs)) {
    yield parseExact(line) as StoredEvent;
  }
}

/** Merges the messages with the other events, and yields each as a line of JSON. */
function* formatEvents(
  result: TestResult,
  others: readonly OtherEvent[],
  fromMs: number,
  senders?: Senders,
): Generator<string> {
  const messages = (result.setUp ?? []).concat(result.messages);
  const table = tableOf(result);
  let othersDone = 0;
  for (const [m, message] of messages.entries()) {
    const t = message.sentUs / 1000;
    let other = others[othersDone];
    while (other && precedesMessage(other, t, m)) {
      yield JSON.stringify(other.event);
      other = others[++othersDone];
    }
    if (t < fromMs) continue;
    const request = isClient(message.src) ? table.at(m) : undefined;
    const operation = request ? table.operationOf(request) : undefined;
    yield messageLine(message, m, operation?.index, senders?.byMessage[m]);
  }
  for (const { event } of others.slice(othersDone)) yield JSON.stringify(event);
}

/** Whether an event comes before message number `m`, which was sent at `t`. */
function precedesMessage(
  { event, sentBefore }: OtherEvent,
  t: number,
  m: number,
): boolean {
  return event.t === t ? sentBefore <= m : event.t < t;
}

/** Returns the log lines, faults and rejected lines in the order of time. */
function listOtherEvents(
  { causedFaults, rejections }: TestResult,
  logs: TimedLogs,
): OtherEvent[] {
  const others: OtherEvent[] = [];
  const add = (event: StoredEvent, sentBefore: number) =>
    others.push({ event, sentBefore });
  for (const { atMs: t, node, text, sent = 0 } of logs.lines) {
    add({ t, e: "log", node, text }, sent);
  }
  for (const { at: t, ...fault } of plainFaults(causedFaults)) {
    add({ t, e: "fault", ...fault }, BEFORE_ALL);
  }
  for (const { atUs, nodes: [node], line: text } of rejections) {
    // A line that was only misread has no time. The file has its message.
    if (atUs === undefined) continue;
    add({ t: atUs / 1000, e: "rejected", node, text }, AFTER_ALL);
  }
  return others.sort((a, b) =>
    a.event.t - b.event.t || a.sentBefore - b.sentBefore
  );
}

/**
 * Formats a message as a line of the file. The body is copied as text, which is
 * fast and keeps its numbers exact.
 */
function messageLine(
  { sentUs, arrivedUs, againUs, turn, lost, line }: SentMessage,
  m: number,
  op: number | undefined,
  stack: number | undefined,
): string {
  let fields = `"t":${sentUs / 1000},"e":"send","m":${m}`;
  if (op !== undefined) fields += `,"op":${op}`;
  const again = againUs === undefined ? "" : `,${againUs / 1000}`;
  const arrived = arrivedUs === undefined ? "" : `${arrivedUs / 1000}${again}`;
  fields += `,"arrived":[${arrived}]`;
  if (turn !== undefined) fields += `,"turn":${turn}`;
  if (lost !== undefined) fields += `,"lost":${JSON.stringify(lost)}`;
  if (stack !== undefined) fields += `,"stack":${stack}`;
  // `line` is `{"id":…,"src":…,"dest":…,"body":…}`. The file omits the id.
  const rest = line.slice(line.indexOf('"src"'));
  return `{${fields},${rest}`;
}
