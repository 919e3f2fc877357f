/**
 * Builds the sentences that describe a run, for the terminal and for web pages.
 */
import { canonicalStart } from "../../util/canonical.ts";
import { shorten } from "../util/shorten.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { TracedMessage } from "./messages/message.ts";

/**
 * A sentence fragment: plain text, a time, or a reference to message number
 * `m`. Web pages render times and message references as links.
 */
export type Phrase = string | { atMs: number } | { text: string; m: number };

/** The default limit on the length of a value in a sentence. */
const MAX_VALUE_LENGTH = 80;
/** A tighter limit, for a message type or a value where space is short. */
export const MAX_WORD_LENGTH = 40;
/** The maximum length of a line that a node printed. */
export const MAX_QUOTED_LINE_LENGTH = 300;

/**
 * A template tag that builds a sentence as phrases, so that a page can turn its
 * times and messages into links.
 */
export function say(
  texts: TemplateStringsArray,
  ...parts: readonly (Phrase | readonly Phrase[] | number)[]
): Phrase[] {
  const phrases: Phrase[] = [];
  for (const [i, text] of texts.entries()) {
    phrases.push(text);
    const part = parts[i];
    if (typeof part === "number") phrases.push(String(part));
    else if (part !== undefined) phrases.push(...[part].flat());
  }
  return phrases;
}

/** Joins the parts of a sentence into plain text. */
export function joinPhrases(
  phrases: readonly Phrase[],
  formatTime: (ms: number) => string = formatMilliseconds,
): string {
  const texts = phrases.map((phrase) => {
    if (typeof phrase === "string") return phrase;
    return "text" in phrase ? phrase.text : formatTime(phrase.atMs);
  });
  return texts.join("");
}

/** Formats a time in whole ms. */
function formatMilliseconds(ms: number): string {
  return `${Math.round(ms)} ms`;
}

/** Formats a time in seconds, such as "3.37 s". */
export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

/** Formats a time in seconds with three decimals, such as "0.042 s". */
export function formatPreciseSeconds(ms: number): string {
  if (!Number.isFinite(ms)) return `${ms} s`;
  // Inserting the decimal point by hand is five times as fast as `toFixed`. The
  // padding leaves a digit before the point: 42 becomes "0042".
  const digits = String(Math.round(Math.abs(ms))).padStart(4, "0");
  const sign = ms < 0 ? "-" : "";
  return `${sign}${digits.slice(0, -3)}.${digits.slice(-3)} s`;
}

/** Formats a value as JSON, truncated to `maxLength` characters. */
export function formatValue(
  value: unknown,
  maxLength: number = MAX_VALUE_LENGTH,
): string {
  return shorten(canonicalStart(value, maxLength), maxLength);
}

/**
 * Returns the phrase for a time. The time is formatted when the sentence is
 * rendered.
 */
export function at(atMs: number): Phrase {
  return { atMs };
}

/** Formats a message's type, in quotes. */
export function formatType({ body }: TracedMessage): string {
  return formatValue(body.type ?? "(no type)");
}

/**
 * Says that a message was lost. Includes the reason if it was a partition or a
 * crash.
 */
export function describeLoss({ m, lost }: TracedMessage): Phrase[] {
  let reason = "";
  if (lost === "partition") reason = " in a partition";
  else if (lost === "down") reason = ": its receiver was down";
  return [{ text: "that message was lost", m }, reason];
}

/** Describes an error reply, such as "error 20 (key does not exist)". */
export function describeErrorReply(
  { body: { code, text } }: TracedMessage,
): string {
  const name = code === undefined ? "an error" : `error ${code}`;
  return text === undefined ? name : `${name} (${text})`;
}

/** Names an operation on a register, such as "the write of 1". */
export function describeRegisterOperation(
  { f, value, result, status }: HistoryEntry,
): string {
  if (f === "read") {
    return status === "ok" ? `a read of ${formatValue(result)}` : "a read";
  }
  if (f === "cas" && Array.isArray(value)) {
    const [from, to] = value;
    return `the cas from ${formatValue(from)} to ${formatValue(to)}`;
  }
  return `the ${f} of ${formatValue(value)}`;
}
