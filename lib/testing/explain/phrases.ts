/** The parts of sentences, for the terminal and for pages. */
import type { HistoryEntry } from "../checkers/history.ts";
import { canonicalStart } from "../../util/canonical.ts";
import type { TracedMessage } from "./messages/message.ts";
import { shorten } from "../../util/shorten.ts";

/** A part of a sentence. A page links it to a time, or to the message with the number `m`. */
export type Phrase = string | { atMs: number } | { text: string; m: number };

/** The maximum length of a value in a sentence. */
const MAX_VALUE = 80;
/** The maximum length of a type, and of a value in a mark's label. */
export const MAX_WORD = 40;
/** The maximum length of a line that a node printed. */
export const MAX_LINE = 300;

/**
 * A template tag that builds a sentence as phrases, so that a page can turn its
 * times and messages into links.
 */
export function say(
  texts: TemplateStringsArray,
  ...parts: readonly (Phrase | readonly Phrase[] | number)[]
): Phrase[] {
  return texts.flatMap((text, i) => [text, parts[i] ?? []].flat())
    .map((part) => typeof part === "number" ? String(part) : part);
}

/** Joins the parts of a sentence. */
export function textOf(
  phrases: readonly Phrase[],
  timeOf: (ms: number) => string = milliseconds,
): string {
  return phrases.map((one) =>
    typeof one === "string" ? one : "text" in one ? one.text : timeOf(one.atMs)
  ).join("");
}

/** Formats a time in whole ms. */
export function milliseconds(ms: number): string {
  return `${Math.round(ms)} ms`;
}

/** Formats a time in seconds, such as "3.37 s". */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

/** Formats a time in seconds, with whole ms. `toFixed` would be five times as slow. */
export function preciseSeconds(ms: number): string {
  if (!Number.isFinite(ms)) return `${ms} s`;
  const digits = String(Math.round(Math.abs(ms))).padStart(4, "0");
  return `${ms < 0 ? "-" : ""}${digits.slice(0, -3)}.${digits.slice(-3)} s`;
}

/** Formats a value as JSON, and shortens it. */
export function shown(value: unknown, most: number = MAX_VALUE): string {
  return shorten(canonicalStart(value, most), most);
}

export function at(atMs: number): Phrase {
  return { atMs };
}

export function typeText(message: TracedMessage | undefined): string {
  return shown(message?.body.type ?? "(no type)");
}

export function wasLost({ m, lost }: TracedMessage): Phrase[] {
  const why =
    { partition: " in a partition", down: ": its receiver was down" }[lost!];
  return [{ text: "that message was lost", m }, why ?? ""];
}

export function errorText({ body: { code, text } }: TracedMessage): string {
  const name = code === undefined ? "an error" : `error ${code}`;
  return text === undefined ? name : `${name} (${text})`;
}

/** Names an operation on a register, such as "the write of 1". */
export function registerOperationText(
  { f, value, result, status }: HistoryEntry,
): string {
  if (f === "read") {
    return status === "ok" ? `a read of ${shown(result)}` : "a read";
  }
  const [from, to] = f === "cas" ? value as unknown[] : [];
  return f === "cas"
    ? `the cas from ${shown(from)} to ${shown(to)}`
    : `the ${f} of ${shown(value)}`;
}
