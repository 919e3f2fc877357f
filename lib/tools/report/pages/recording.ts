/** Chooses the messages and log lines that a report's player shows. */
import { gzipSync } from "node:zlib";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/causes/phrases.ts";
import type { Hider } from "../../../testing/util/secrets.ts";
import { excerpt } from "../../../testing/util/shorten.ts";
import { type LogLine, logText } from "../../diagnosis/words/log_lines.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { findChangedLogs, hideInJson } from "../secrets/json.ts";
import type { BlameLabels } from "./blamed.ts";

/** These limits keep a report small enough for a browser. */
const MAX_MESSAGES = 20_000;
const MAX_LOG_LINES = 20_000;
/** The largest number of characters in all messages together. */
const MAX_CHARACTERS = 10_000_000;
/**
 * A shortened recording begins this long before the moment at which the player
 * opens, in µs.
 */
const LEAD_US = 1_000_000;
/** The level of compression. The default takes three times as long, and saves a fifth of the size. */
const LEVEL = 2;

interface RecordedMessage
  extends Pick<SentMessage, "sentUs" | "src" | "dest" | "line"> {
  arrivedUs: number | undefined;
  /** The time at which a duplicate arrived. */
  againUs: number | undefined;
  /** The reason for which the message was lost. */
  lost: string | undefined;
  /** The label of a blamed message. */
  blame: string | undefined;
}

type RecordedLog = Pick<LogLine, "atMs" | "node" | "text">;

/** The times of the first and the last recorded message. */
export interface TimeRange {
  fromUs: number;
  untilUs: number;
}

/** The data that the player gets. */
export interface Recording {
  messages: RecordedMessage[];
  logs: RecordedLog[];
  /**
   * The period that a shortened recording covers, or `undefined` if the
   * recording has all messages of the run.
   */
  range: TimeRange | undefined;
}

/**
 * Selects the messages and log lines for the player, and converts them to its
 * format.
 *
 * @param startMs The time at which the player opens.
 * @param blamed The messages to mark. A shortened recording has them even if
 * they are outside its period.
 */
export function record(
  { messages, messageCount }: Pick<TestResult, "messages" | "messageCount">,
  logs: readonly LogLine[],
  startMs: number,
  blamed: BlameLabels = new Map(),
): Recording {
  const kept = selectMessages(messages, startMs * 1000);
  // The run itself may have kept fewer messages than it has counted.
  const isShortened = kept.length < messageCount;
  const range = isShortened ? rangeOf(kept) : undefined;
  const keptLogs = logs.filter(({ atMs }) => !range || isDuring(range, atMs));
  const shown = new Set([...kept, ...takeFitting([...blamed.keys()])]);
  return {
    messages: messages.filter((message) => shown.has(message))
      .map((message) => recordMessage(message, blamed.get(message))),
    logs: keptLogs.slice(0, MAX_LOG_LINES).map(recordLog),
    range,
  };
}

/**
 * Returns the messages that fit into a report. If not all fit, the selection
 * begins shortly before `startUs`.
 */
function selectMessages(
  messages: readonly SentMessage[],
  startUs: number,
): readonly SentMessage[] {
  const allFit = messages.length <= MAX_MESSAGES &&
    messages.reduce((sum, { line }) => sum + line.length, 0) <= MAX_CHARACTERS;
  if (allFit) return messages;
  const first = messages.findIndex(({ sentUs }) => sentUs >= startUs - LEAD_US);
  if (first === -1) return [];
  return takeFitting(messages.slice(first, first + MAX_MESSAGES));
}

/** Returns the first messages that have at most `MAX_CHARACTERS` together. */
function takeFitting(messages: readonly SentMessage[]): SentMessage[] {
  const selected: SentMessage[] = [];
  let characters = 0;
  for (const message of messages) {
    characters += message.line.length;
    if (characters > MAX_CHARACTERS) break;
    selected.push(message);
  }
  return selected;
}

/**
 * Returns the period that some messages span. It is empty if there are no
 * messages.
 */
function rangeOf(messages: readonly SentMessage[]): TimeRange {
  return {
    fromUs: messages[0]?.sentUs ?? 0,
    untilUs: messages.at(-1)?.sentUs ?? 0,
  };
}

function isDuring({ fromUs, untilUs }: TimeRange, ms: number): boolean {
  return fromUs / 1000 <= ms && ms <= untilUs / 1000;
}

function recordMessage(
  message: SentMessage,
  blame: string | undefined,
): RecordedMessage {
  const { sentUs, arrivedUs, againUs, lost, src, dest, line } = message;
  return { sentUs, arrivedUs, againUs, lost, src, dest, line, blame };
}

function recordLog({ atMs, node, text }: LogLine): RecordedLog {
  return {
    atMs,
    node,
    text: excerpt(logText(text), 0, MAX_QUOTED_LINE_LENGTH),
  };
}

/** Hides the secrets in all that the nodes have contributed to a recording. */
export function hideInRecording<Data extends Omit<Recording, "range">>(
  recording: Data,
  hider: Hider | undefined,
): Data {
  if (!hider) return recording;
  const { messages, logs } = recording;
  const changed = findChangedLogs(logs, hider);
  return {
    ...recording,
    messages: messages.map((message) => ({
      ...message,
      dest: hider.hide(message.dest),
      line: hideInJson(message.line, hider),
      blame: message.blame && hider.hide(message.blame),
    })),
    logs: logs.map((log) => ({ ...log, text: changed.get(log) ?? log.text })),
  };
}

/** Returns the player's data as compressed JSON in Base64. */
export function compressRecording(recording: object): string {
  // The browser puts the JSON into a script element.
  const json = JSON.stringify(recording).replaceAll("<", "\\u003c");
  return gzipSync(new TextEncoder().encode(json), { level: LEVEL })
    .toString("base64");
}
