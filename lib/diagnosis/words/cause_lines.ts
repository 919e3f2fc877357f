/** Causes in the terminal: a sentence, a timeline of the evidence, and a fix. */
import { allAdvice } from "../../runtimes/runtimes.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Cause } from "../detectors/cause.ts";
import type { KeptCallback } from "../detectors/kept_callback.ts";
import type { ProgramCause } from "../detectors/programs.ts";
import { clientOf, isInternal, type TracedMessage } from "../messages/table.ts";
import { listed } from "../../util/listed.ts";
import { phrasesOf, shown, textOf } from "./cause_words.ts";
import { fixNotes, fixText } from "./fix_words.ts";
import { type Note, noteLines } from "./note.ts";

/** A result of `explain` or `explainPrograms`. It `isUnrelated` if its messages don't concern the failed operations. */
export type AnyCause = (Cause | ProgramCause | KeptCallback) & {
  isUnrelated?: boolean;
};

/** Formats a time that is given in ms. */
type TimeFormat = (ms: number) => string;

/** The maximum number of lines in a timeline. */
const MAX_STEPS = 8;
/** The maximum length of a body or a result. */
export const MAX_BODY = 160;

/** The kinds that state facts, but don't prove a cause. */
const FACTS: readonly AnyCause["kind"][] = [
  "conflict",
  "same-id",
  "operations",
  "silent",
  "waiting",
  "no-messages",
  "late-input",
  "kept-callback",
];
/** The kinds that are mistakes, but need not have caused the problem. */
const RISKS: readonly string[] = ["reused-id", "rounded-id", "unsynced-read"];

export function isRisk({ kind }: AnyCause): boolean {
  return RISKS.includes(kind);
}

/** Formats a time in seconds, such as "3.37 s". */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

/**
 * Returns the lines for the causes of a run that did not pass. With
 * `hasTimeline`, the evidence is omitted, because the caller prints a full
 * timeline.
 */
export function causeLines(
  causes: readonly AnyCause[],
  timeOf: TimeFormat,
  { hasTimeline = false, usesLibrary = false } = {},
): string[] {
  // A cause of the kind "operations" has no heading, so it must come first,
  // directly below the problem that it illustrates.
  const rank = ({ kind }: AnyCause) => kind === "operations" ? 0 : 1;
  return causes.toSorted((a, b) => rank(a) - rank(b)).flatMap((cause) => {
    const notes = causeNotes(cause, timeOf, usesLibrary);
    return [
      ...noteLines(notes.filter(({ label }) => label !== "Fix")),
      ...hasTimeline || isRisk(cause) ? [] : evidenceLines(cause, timeOf),
      ...noteLines(notes.filter(({ label }) => label === "Fix")),
    ];
  });
}

/** Returns the statement of a cause and its fix, without the evidence. */
export function causeNotes(
  cause: AnyCause,
  timeOf: TimeFormat,
  usesLibrary: boolean,
): Note[] {
  const { kind, isUnrelated, remedy } = cause;
  if (isRisk(cause)) return [{ label: "Hint", text: hintOf(cause, timeOf) }];
  const statement: Note = {
    label: FACTS.includes(kind) || isUnrelated ? "Seen" : "Cause",
    text: `${sentenceOf(cause, timeOf)}.`,
  };
  return [
    ...kind === "operations" ? [] : [statement],
    ...fixNotes(remedy, usesLibrary),
  ];
}

/** Describes a cause and its fix in one line. */
export function hintOf(cause: AnyCause, timeOf: TimeFormat): string {
  const fix = cause.remedy ? ` Fix: ${fixText(cause.remedy)}.` : "";
  return `${sentenceOf(cause, timeOf)}.${fix}`;
}

function sentenceOf(cause: AnyCause, timeOf: TimeFormat): string {
  if (cause.kind === "kept-callback") return keptSentence(cause, timeOf);
  return programSentence(cause as ProgramCause, timeOf) ??
    textOf(phrasesOf(cause as Cause), timeOf);
}

function keptSentence(
  { node, messages: [rpc, reply], ageMs, isCertain }: KeptCallback,
  timeOf: TimeFormat,
): string {
  const fate = reply ? "was answered" : "got no reply";
  const callback = isCertain
    ? "its callback"
    : "its callback, or an earlier one,";
  return `the RPC with the 'msg_id' ${
    shown(rpc!.body.msg_id)
  } ${fate}, and ${node} still counted ${callback} ${
    timeOf(ageMs)
  } after sending it`;
}

function programSentence(
  { kind, node, messages, text, ms = 0 }: ProgramCause,
  timeOf: TimeFormat,
): string | undefined {
  const [request, reply] = messages as [TracedMessage, TracedMessage];
  const type = shown(request?.body.type);
  switch (kind) {
    case "wrong-id": {
      const { in_reply_to: id } = reply.body;
      return `${node}'s reply to ${type} has ${
        id === undefined ? "no 'in_reply_to'" : `the 'in_reply_to' ${shown(id)}`
      }, but the request's 'msg_id' is ${request.body.msg_id}`;
    }
    case "wrong-address":
      return `${node}'s reply to ${request.src} has the 'src' ${reply.src} and the 'dest' ${reply.dest}`;
    case "buffered":
      return `${node} printed its reply to ${type} only when its input was closed`;
    case "slow":
      return `${node} replied to ${type} only after ${timeOf(ms)}`;
    case "late-input":
      return `${node} acted on a line only when the next one came: it got ${type} at ${
        timeOf(request.arrivedMs)
      }, and replied ${timeOf(ms)} later, right after its next input`;
    case "no-line-break":
      return `${node} printed no line break after ${text!.slice(0, MAX_BODY)}`;
    case "reused-id":
      return `${node} gave different requests to ${request.dest} the same 'msg_id', ${request.body.msg_id}`;
    case "rounded-id":
      return `The ids above ${Number.MAX_SAFE_INTEGER} have only the digits of a float, so they seem to be rounded, for example by ${
        allAdvice("rounding").join(" or ")
      }`;
    case "unsynced-read":
      return `${node}'s final read was correct, but it only read ${
        shown(request.body["key"])
      }, which another node had written`;
  }
}

/** A line of a timeline. */
type Step = readonly [atMs: number, text: string];

/** Lists the operations, messages and crash of a cause by time. */
export function evidenceLines(cause: AnyCause, timeOf: TimeFormat): string[] {
  const { operations = [], crash } = cause;
  // An operation's line covers its request and its reply.
  const messages = cause.messages.filter((one) =>
    operations.length === 0 || isInternal(one) || one.lost !== undefined
  );
  const steps: Step[] = [
    ...operations.map((
      entry,
    ): Step => [entry.invokedAt, operationText(entry, timeOf)]),
    ...("value" in cause ? grouped(messages) : messages.map((one) => [one]))
      .map((group): Step => [
        group[0]!.sentMs,
        sendingText(group, "value" in cause) + lossText(group, timeOf),
      ]),
    ...crash ? [[crash.fromMs, `${crash.node} crashed`] as const] : [],
  ];
  steps.sort((a, b) => a[0] - b[0]);
  const lines = steps.map((step) => stepLine(step, timeOf));
  return lines.length <= MAX_STEPS
    ? lines
    : [...lines.slice(0, MAX_STEPS - 2), `${" ".repeat(11)}…`, lines.at(-1)!];
}

/** Formats a line of a timeline. */
export function stepLine([atMs, text]: Step, timeOf: TimeFormat): string {
  return `${timeOf(atMs).padStart(9)}  ${text}`;
}

/** Describes a request and its result. */
export function operationText(entry: HistoryEntry, timeOf: TimeFormat): string {
  const { index, node, completedAt, status, result, error, code } = entry;
  const { request = { type: entry.f } } = entry;
  const reply = status !== "ok"
    ? `${code === undefined ? "" : "error "}${error ?? "no reply"}`
    : result === undefined
    ? "ok"
    : shown(result, MAX_BODY);
  const end = completedAt === Infinity ? "" : ` at ${timeOf(completedAt)}`;
  return `operation ${index}: ${clientOf(entry)} sent ${
    bodyText(request)
  } to ${node}, result${end}: ${reply}`;
}

/** Formats a message's type and fields. */
export function bodyText(
  { type = "a message without 'type'", ...fields }: { type?: string },
): string {
  return Object.keys(fields).length === 0
    ? type
    : `${type} ${shown(fields, MAX_BODY)}`;
}

/**
 * Takes the first message from each sender to each receiver, and groups these
 * by whether and why they were lost. Different senders share a group only if
 * all messages have the same receiver.
 */
function grouped(messages: readonly TracedMessage[]): TracedMessage[][] {
  const isToOne = new Set(messages.map(({ dest }) => dest)).size === 1;
  const links = new Set<string>();
  const groups = new Map<string, TracedMessage[]>();
  for (const message of messages) {
    const { src, dest, lost, fault } = message;
    if (links.has(`${src} ${dest}`)) continue;
    links.add(`${src} ${dest}`);
    const key = `${isToOne ? "" : src} ${lost} ${fault?.fromMs}`;
    groups.set(key, [...groups.get(key) ?? [], message]);
  }
  return [...groups.values()];
}

function sendingText(group: TracedMessage[], isValue: boolean): string {
  const [from, to] = (["src", "dest"] as const)
    .map((end) => listed([...new Set(group.map((one) => one[end]))]));
  return `${from} sent ${isValue ? "it" : bodyText(group[0]!.body)} to ${to}`;
}

function lossText(group: readonly TracedMessage[], timeOf: TimeFormat): string {
  const { lost, fault } = group[0]!;
  if (lost === undefined) return "";
  const until = fault?.untilMs === Infinity
    ? "the end"
    : fault && timeOf(fault.untilMs);
  const why = fault
    ? `${fault.kind} from ${timeOf(fault.fromMs)} to ${until}`
    : lost;
  return `; ${
    ["it was", "both were"][group.length - 1] ?? "all were"
  } lost (${why})`;
}
