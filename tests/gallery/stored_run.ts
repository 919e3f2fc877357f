/** Reads a run's files without Gyre's code, so that the properties don't share its mistakes. */
import { join } from "node:path";
import type { HistoryEntry } from "../../lib/testing/checkers/history.ts";
import type { SourceLines } from "../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { Body } from "./spellings.ts";
import type { Diagnosed } from "../../lib/tools/diagnosis/diagnose.ts";

export interface StoredMessage {
  m: number;
  t: number;
  arrived: number[];
  lost?: string;
  op?: number;
  src: string;
  dest: string;
  body: Body;
}

export interface StoredRun {
  directory: string;
  /** The output of the command. */
  printed: string;
  /** The output of `gyre show --json`. */
  shown: string;
  /** The report's HTML. */
  page: string;
  results: Diagnosed & {
    kind: string;
    program: string;
    text: string[];
    lines?: SourceLines;
  };
  history: HistoryEntry[];
  messages: StoredMessage[];
}

export function parseLines<T>(text: string): T[] {
  return text.split("\n").filter(Boolean).map((line) => JSON.parse(line));
}

export function messagesIn(text: string): StoredMessage[] {
  return parseLines<StoredMessage & { e: string }>(text).filter(({ e }) =>
    e === "send"
  ).sort((a, b) => a.m - b.m);
}

export function readRun(
  directory: string,
  printed: string,
  shown: string,
): StoredRun {
  const read = (name: string) => Deno.readTextFileSync(join(directory, name));
  return {
    directory: Deno.realPathSync(directory),
    printed,
    shown,
    page: read("index.html"),
    results: JSON.parse(read("results.json")),
    history: parseLines<HistoryEntry>(read("history.jsonl")).map((one) => ({
      ...one,
      completedAt: one.completedAt ?? Infinity,
    })),
    messages: messagesIn(read("messages.jsonl")),
  };
}

/** Returns the words of the terminal and of the report. */
export function wordsOf({ printed, page }: StoredRun): string {
  return printed + page.replace(/<(script|style)\b.*?<\/\1>/gs, "")
    .replace(/<[^>]*>/g, "\n").replaceAll("&quot;", '"');
}

export function hasClient({ src, dest }: StoredMessage): boolean {
  return /^c\d+$/.test(src) || /^c\d+$/.test(dest);
}

/** Whether each pattern has matched so far. One that never does has missed a change of wording. */
export const hasMatched = new Map<string, boolean>();

/** Returns the sentences that match a pattern and are false. In the pattern, `#` captures a number. */
export function falseClaims(
  text: string,
  pattern: RegExp,
  isTrue: (...parts: string[]) => boolean,
): string[] {
  const source = pattern.source.replaceAll("#", "\\b(\\d+(?:\\.\\d+)?)");
  const claims = [
    ...text.replace(/(?<=\d),(?=\d{3}\b)/g, "").matchAll(RegExp(source, "gi")),
  ];
  if (!hasMatched.get(pattern.source)) {
    hasMatched.set(pattern.source, claims.length > 0);
  }
  return claims.filter(([, ...parts]) => !isTrue(...parts)).map(([claim]) =>
    claim
  );
}

/** Whether a printed number is a value after rounding. */
export function isRounded(printed: string, value: number): boolean {
  const digits = printed.split(".")[1]?.length ?? 0;
  return Math.abs(Number(printed) - value) <= 0.5001 / 10 ** digits;
}
