/** The words for messages, log lines and faults. Timelines, `gyre show` and `gyre replay` share them. */
import { stripVTControlCharacters } from "node:util";
import { formatBody } from "../../../testing/explain/evidence_lines.ts";
import {
  type AddressedBody,
  isReply,
  type LinkedMessage,
} from "../../../testing/explain/messages/linker.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/explain/phrases.ts";
import type { TracedBody } from "../../../testing/trace/event.ts";
import {
  describeFault,
  describePartition,
  type Fault,
} from "../../../testing/trace/fault.ts";
import { excerpt } from "../../../util/shorten.ts";

/** Matches the time at the start of a log line, such as "2024/05/01 12:00:00 " or "[12:00:00.123] ". */
const STAMP = /^\[?(\d{4}[-/]\d\d[-/]\d\d[ T])?\d\d:\d\d:\d\d[\d.,:Z+]*\]? */;
/**
 * Matches words such as "received" that commonly surround a logged message, and
 * add no information.
 */
const FILLER =
  /\b(received?|receiving|recv|got|sent|send(ing)?|in|out|from|to|message|msg|request|reply|info|debug|trace|root|__main__|line|input|output|[nc]\d+|\w+-kv)\b|[\W\d]/gi;
/** Matches a logged message, either as JSON or in Go's format, `{c1 n0 {…}}`. */
const MESSAGE = /^\{\S+ \S+ \{|\b(msg_id|in_reply_to|body)\b/i;
/**
 * Matches the lines in which Maelstrom's Go library logs every message. This is
 * a fast path for the most common case.
 */
const LIBRARY_ECHO =
  /^[\d/]+ [\d:]+ (Received \{\S+ \S+ \{|Sent \{"src":"[^"]*","dest":"[^"]*","body":)/;
/**
 * Recognizes a structured log entry, which looks like a message but has a
 * "level" field.
 */
const LEVEL = /\blevel\b/i;

/** A line of a node's log. */
export interface LogLine {
  atMs: number;
  node: string;
  text: string;
  /**
   * The number of messages sent before this line. It orders events that have
   * the same time.
   */
  sent?: number;
  /**
   * Whether the line is part of a race report or a stack dump, which the
   * timeline leaves out.
   */
  isDump?: boolean;
}

/**
 * Removes control characters, so that a node's output can't manipulate the
 * terminal.
 */
export function plainText(text: string): string {
  return /\p{Cc}/u.test(text)
    ? stripVTControlCharacters(text).replace(/\p{Cc}/gu, " ")
    : text;
}

/** Formats a body without its ids. */
export function contentText(
  { msg_id: _, in_reply_to: __, ...content }: TracedBody,
): string {
  return formatBody(content);
}

/** Returns the verb for sending a message: "sent" or "replied". */
export function verbOf(message: LinkedMessage): string {
  return isReply(message) ? "replied" : "sent";
}

/** Describes a message from its sender's point of view. */
export function sentText(message: LinkedMessage): string {
  const { src, dest, body } = message;
  return `${src} ${verbOf(message)} ${contentText(body)} to ${dest}`;
}

/** Describes a message from its receiver's point of view. */
export function gotText({ src, dest, body }: AddressedBody): string {
  return `${dest} got ${contentText(body)} from ${src}`;
}

/** Describes what the network did to a message; "" if it delivered it once. */
export function fateOf(
  { lost, arrivals }: { lost?: string | undefined; arrivals: number },
): string {
  if (arrivals > 1) return "delivered twice";
  return lost && arrivals === 0 ? `lost (${lost})` : "";
}

/** Describes a fault, without its times. */
export function faultText(fault: Fault): string {
  return fault.kind === "partition" && fault.shape === "links"
    ? `partition: ${describePartition(fault.drops ?? {})}`
    : describeFault(fault);
}

/** Describes a line after which Maelstrom ignores a node's output. */
export function rejectionText(node: string, line: string): string {
  const start = excerpt(line, 0, MAX_QUOTED_LINE_LENGTH);
  return `${node} printed ${start}, and is ignored from now on`;
}

/**
 * Removes control characters from a log line. It also removes the node's own
 * timestamp, which wouldn't match the run's clock.
 */
export function logText(line: string): string {
  return plainText(line).replace(STAMP, "");
}

/** Whether a log line seems to report an error, or to be part of its stack. */
export function isTrouble(line: string): boolean {
  return /error|panic|exception|fail|warn|^\s+at /i.test(line);
}

/** Whether a log line only says that a message was sent or received. */
export function repeatsMessage(line: string): boolean {
  if (LIBRARY_ECHO.test(line) && line.endsWith("}")) return true;
  const start = line.indexOf("{");
  if (start < 0) return false;
  // A message that was cut off has no closing brace.
  const lastBrace = line.lastIndexOf("}");
  const end = lastBrace > start ? lastBrace : line.length;
  const message = line.slice(start, end);
  if (!MESSAGE.test(message) || LEVEL.test(message)) return false;
  const surroundings = line.slice(0, start) + line.slice(end);
  return surroundings.replace(STAMP, "").replace(FILLER, "") === "";
}
