/** The evidence for a cause, as a short timeline. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { listed } from "../../util/listed.ts";
import type { AnyCause } from "../detectors/cause.ts";
import {
  clientOf,
  isInternal,
  type TracedMessage,
} from "../messages/message.ts";
import { shown } from "./phrases.ts";

/** Formats a time that is given in ms. */
export type TimeFormat = (ms: number) => string;

/** The maximum number of lines in a timeline. */
const MAX_STEPS = 8;
/** The maximum length of a body or a result. */
export const MAX_BODY = 160;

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
