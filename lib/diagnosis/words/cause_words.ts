/** Puts causes into words, for the terminal and for pages. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type {
  Cause,
  PlainCause,
  StoreCause,
  ValueCause,
} from "../detectors/cause.ts";
import {
  clientOf,
  isBetweenNodes,
  type TracedMessage,
} from "../messages/table.ts";
import { canonicalStart } from "../../util/canonical.ts";
import { listed } from "../../util/listed.ts";
import { plural } from "../../util/plural.ts";

/** A part of a sentence. A page links it to a time, or to the message with the number `m`. */
export type Phrase = string | { atMs: number } | { text: string; m: number };

/** The maximum length of a value in a sentence. */
const MAX_VALUE = 80;
/** The maximum number of nodes that are named as having a value. */
const MAX_HOLDERS = 4;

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

/** Formats a value as JSON, and shortens it. */
export function shown(value: unknown, most: number = MAX_VALUE): string {
  const text = canonicalStart(value, most);
  return text.length > most ? `${text.slice(0, most)}…` : text;
}

/**
 * Describes a cause in one sentence, without a full stop. The wording may change.
 *
 * @param cause A result of {@linkcode explain}.
 */
export function describeCause(cause: Cause): string {
  return textOf(phrasesOf(cause));
}

/** Describes a cause in one sentence, without a full stop. */
export function phrasesOf(cause: Cause): Phrase[] {
  if ("value" in cause) return aboutValue(cause);
  return aboutStore(cause as StoreCause) ?? aboutMessages(cause as PlainCause);
}

function typeOf(message: TracedMessage | undefined): string {
  return shown(message?.body.type ?? "(no type)");
}

function wasLost({ m, lost }: TracedMessage): Phrase[] {
  const why =
    { partition: " in a partition", down: ": its receiver was down" }[lost!];
  return [{ text: "that message was lost", m }, why ?? ""];
}

function aboutValue(
  { kind, node, value, messages, operations, crash, atMs, retriedMs }:
    ValueCause,
): Phrase[] {
  const [first] = messages as [TracedMessage];
  const it = shown(value);
  const { node: origin, code, error } = operations![0]!;
  switch (kind) {
    case "value-lost": {
      const others = messages.length - 1;
      const links = new Set(messages.map(({ src }) => src)).size;
      return say`${first.src} sent the value ${it} to ${node}, but ${
        wasLost(first)
      }${
        others > 0
          ? `, like ${plural(others, "later message")} with that value`
          : ""
      }. No node tried again${
        links === messages.length
          ? ""
          : say` after ${{ atMs: messages.at(-1)!.sentMs }}`
      }${retriedMs === undefined ? "" : say` until ${{ atMs: retriedMs }}`}`;
    }
    case "value-forgotten":
      return say`${node} got ${it} from ${first.src}, but crashed at ${{
        atMs,
      }} and forgot it`;
    case "value-ignored":
      return say`${node} got ${it} from ${first.src} at ${{
        atMs,
      }}, but its later reply lacks it`;
    case "value-as-string":
      return say`${node} returned ${it} as a string, "${it}"`;
    case "value-spreading":
      return say`${it} was still spreading when ${node} was read at ${{
        atMs,
      }}`;
    case "value-not-sent": {
      const others = new Set(
        messages.filter(isBetweenNodes).flatMap(({ dest, arrivals }) =>
          arrivals > 0 && dest !== origin ? dest : []
        ),
      );
      const holders = others.size > MAX_HOLDERS
        ? `${others.size} others`
        : listed([...others]);
      return say`${origin} got ${it}${
        code === undefined ? "" : ` and answered with error ${error}`
      }, but no message with it was sent to ${node}${
        others.size > 0 ? `, although it reached ${holders}` : ""
      }${crash ? say`. ${origin} crashed at ${{ atMs: crash.fromMs }}` : ""}`;
    }
  }
}

function aboutStore(
  { kind, node, messages: [request, other, basis], seen, latest, crash, atMs }:
    StoreCause,
): Phrase[] | undefined {
  const { dest: store = "", body } = request ?? {};
  const key = `key ${shown(body?.["key"])} of ${store}`;
  const read = seen === undefined ? "no value" : shown(seen);
  const stored = body?.["to"] ?? body?.["value"];
  const at = { atMs };
  switch (kind) {
    case "overwrite": {
      const hasRead = seen !== undefined || basis !== undefined;
      const writer = latest!.writer === node && !crash
        ? "another of its requests"
        : latest!.writer;
      const isStale = basis && basis.m > other!.reply!;
      return say`${
        hasRead ? `${node} read ${read}, ${isStale ? "although" : "then"} ` : ""
      }${writer} ${isStale ? "had " : ""}stored ${
        shown(latest!.value)
      } in ${key}. At ${at}, ${node} overwrote that with ${shown(stored)}${
        hasRead ? "" : ` without reading it${crash ? " after its crash" : ""}`
      }`;
    }
    case "stale-read":
      return say`${node} read ${read} from ${key} at ${at}, although ${
        latest!.writer
      } had stored ${shown(latest!.value)}`;
    case "ignored-conflict":
      return say`${node}'s cas of ${key} got ${
        errorOf(other!)
      } at ${at}, but ${node} acknowledged the addition`;
    case "null-stored":
      return say`${node} stored no number in ${key} at ${at}`;
  }
}

function aboutMessages(cause: PlainCause): Phrase[] {
  const { node, messages, operations = [], atMs, count = 0, crash } = cause;
  const [first, second, third] = messages as TracedMessage[] as [
    TracedMessage,
    TracedMessage,
    TracedMessage?,
  ];
  const type = typeOf(first);
  const at = { atMs };
  switch (cause.kind) {
    case "no-messages":
      return say`${node} returned only the sum of its own additions`;
    case "circle":
      return say`${
        first.body.type === "error"
          ? "Errors answer errors without end"
          : `The same ${type} goes round and round`
      }: ${[...messages.map(({ src }) => src), node].join(" → ")}`;
    case "storm":
      return say`The nodes sent ${cause.perRequest!} messages per request${
        count > 1
          ? `. ${node} sent the same ${type} to ${first.dest} at least ${count} times`
          : ""
      }${second?.body.type === "error" ? `, and got ${errorOf(second)}` : ""}`;
    case "undelivered": {
      const lost = messages.at(-1)!;
      return say`${lost.src} sent ${typeOf(lost)} to ${lost.dest}, but ${
        wasLost(lost)
      }`;
    }
    case "waiting":
      return say`${node} got ${type} at ${at}, sent ${
        typeOf(second)
      } to ${second.dest}, ${outcomeOf(second, third)}`;
    case "silent":
      return say`${node} got ${type} at ${at}, and sent nothing afterwards${
        crash ? say`. It crashed at ${{ atMs: crash.fromMs }}` : ""
      }`;
    case "conflict":
      return aboutConflict(operations as [HistoryEntry]);
    case "same-id":
      return operations.toReversed().flatMap((entry, i) => {
        const source = messages[operations.length - 1 - i]?.src ?? entry.node;
        const through = source === entry.node ? "" : ` through ${entry.node}`;
        return say`${i > 0 ? ". " : ""}${clientOf(entry)} got ${
          shown(entry.result)
        } from ${source}${through} at ${{ atMs: entry.completedAt }}`;
      });
    case "operations":
      return operations.flatMap(({ index, invokedAt }, i) =>
        say`${i > 0 ? ", operation" : "Operation"} ${index} began at ${{
          atMs: invokedAt,
        }}`
      );
  }
}

/** Continues a sentence about an RPC of a node that left its client waiting. */
function outcomeOf(
  request: TracedMessage,
  reply: TracedMessage | undefined,
): Phrase[] {
  if (request.lost !== undefined) return say`and ${wasLost(request)}`;
  if (!reply?.arrivals) return say`and got no reply`;
  const got = reply.body.type === "error" ? errorOf(reply) : "the reply";
  return say`got ${got}, and never answered its client`;
}

function errorOf({ body: { code, text } }: TracedMessage): string {
  const name = code === undefined ? "an error" : `error ${code}`;
  return text === undefined ? name : `${name} (${text})`;
}

/** Describes an operation on a register, and the earlier one that it contradicts. */
function aboutConflict(
  [stuck, ...others]: readonly [HistoryEntry, ...HistoryEntry[]],
): Phrase[] {
  const { node, f, status, result, error, key, invokedAt } = stuck;
  const did = status === "fail"
    ? `refused ${registerOperationText(stuck)} with error ${error}`
    : f === "read"
    ? `read ${shown(result)}`
    : `accepted ${registerOperationText(stuck)}`;
  const start = say`${node} ${did} for key ${shown(key)} at ${{
    atMs: invokedAt,
  }}`;
  const [before] = others;
  if (before === undefined) {
    return say`${start}, but no client had stored ${
      status === "fail"
        ? "a value"
        : f === "read"
        ? "it"
        : "the value that it expects"
    }`;
  }
  return before.completedAt < invokedAt
    ? say`${start}, but ${
      registerOperationText(before)
    } at ${before.node} had completed before`
    : say`${start}, which fits no order of the concurrent operations, such as ${
      registerOperationText(before)
    } at ${before.node}`;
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
