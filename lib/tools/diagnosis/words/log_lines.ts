/**
 * Cleans up and classifies the lines of a node's log. It recognizes the lines
 * that report an error, and those that only repeat a message.
 */
import { plainText } from "../../util/plain_text.ts";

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
