/** The evidence for a cause, as a short timeline. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { groupBy } from "../../util/group_by.ts";
import { listed } from "../../util/listed.ts";
import type { Evidence } from "../detectors/cause.ts";
import {
  clientOf,
  isInternal,
  linkOf,
  type TracedFault,
  type TracedMessage,
} from "../messages/message.ts";
import { seconds, shown } from "./phrases.ts";

/** The maximum number of lines in a timeline. */
const MAX_STEPS = 8;
/** The maximum length of a body or a result. */
export const MAX_BODY = 160;

/** A line of a timeline. */
type Step = readonly [atMs: number, text: string];

type Events = Pick<Evidence, "operations" | "messages" | "crash">;

/** Lists the operations, messages and crash of a cause by time. */
export function evidenceLines(cause: Events): string[] {
  const { operations = [], crash } = cause;
  // An operation's line covers its request and its reply.
  const messages = cause.messages.filter((one) =>
    operations.length === 0 || isInternal(one) || one.lost !== undefined
  );
  const steps: Step[] = [
    ...operations.map((one): Step => [one.invokedAt, operationText(one)]),
    ..."value" in cause
      ? grouped(messages).map((group) => sendingStep(group, "it"))
      : messages.map((one) => sendingStep([one], bodyText(one.body))),
    ...crash ? [[crash.fromMs, `${crash.node} crashed`] as const] : [],
  ];
  const lines = steps.sort((a, b) => a[0] - b[0]).map((one) => stepLine(one));
  return lines.length <= MAX_STEPS
    ? lines
    : [...lines.slice(0, MAX_STEPS - 2), `${" ".repeat(11)}…`, lines.at(-1)!];
}

/** Formats a line of a timeline. */
export function stepLine([atMs, text]: Step, timeOf = seconds): string {
  return `${timeOf(atMs).padStart(9)}  ${text}`;
}

/** Describes a request and its result. */
export function operationText(entry: HistoryEntry, timeOf = seconds): string {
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
  const firsts = [...groupBy(messages, linkOf).values()].map(([one]) => one!);
  const fateOf = ({ src, lost, fault }: TracedMessage) =>
    `${isToOne ? "" : src} ${lost} ${fault?.fromMs}`;
  return [...groupBy(firsts, fateOf).values()];
}

function sendingStep(group: TracedMessage[], what: string): Step {
  const [from, to] = (["src", "dest"] as const).map((end) =>
    listed([...new Set(group.map((one) => one[end]))])
  );
  const { sentMs, lost, fault } = group[0]!;
  const sent = `${from} sent ${what} to ${to}`;
  if (lost === undefined) return [sentMs, sent];
  const were = ["it was", "both were"][group.length - 1] ?? "all were";
  return [sentMs, `${sent}; ${were} lost (${fault ? spanOf(fault) : lost})`];
}

function spanOf({ kind, fromMs, untilMs }: TracedFault): string {
  const until = untilMs === Infinity ? "the end" : seconds(untilMs);
  return `${kind} from ${seconds(fromMs)} to ${until}`;
}
