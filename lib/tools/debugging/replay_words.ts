/** The sentences with which a replay describes its messages and its outcome. */
import {
  formatPreciseSeconds,
  formatValue,
} from "../../testing/causes/phrases.ts";
import type { ReplayCheck } from "../../testing/causes/pointers.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { contentText, sentText } from "../diagnosis/words/event_words.ts";
import type { NodeScript, TimedMessage } from "./node_script.ts";
import { WATCH_MS } from "./recurrence.ts";

/** The findings of a finished replay. */
export interface ReplayOutcome {
  /** Whether the failure has shown again; `undefined` if the replay can't tell. */
  hasRecurred: boolean | undefined;
  /** Whether the node's other messages were those of the stored run. */
  isFaithful: boolean;
}

/** Says whether the failure of the stored run has shown again, if it had one. */
export function describeOutcome(
  { node, blame }: Pick<NodeScript, "node" | "blame">,
  { hasRecurred, isFaithful }: ReplayOutcome,
): string | undefined {
  if (blame === undefined) return undefined;
  const { symptom } = blame;
  if (hasRecurred && symptom) {
    const claim = isFaithful
      ? "The replay has repeated the run, and its failure"
      : "The failure has shown again";
    return `${claim}: ${node} ${describeSymptom(symptom)}.`;
  }
  if (blame.isRace) {
    return "The run has a race between threads, and a replay doesn't control their order. See the run's verdict.";
  }
  if (blame.node !== node) {
    return `The failure points to ${blame.node}: replay that node.`;
  }
  return hasRecurred === false
    ? describeAbsence(node, symptom)
    : "This replay can't tell whether the failure would happen again.";
}

function describeSymptom(symptom: ReplayCheck): string {
  const within = `within ${WATCH_MS / 1000} s`;
  switch (symptom.kind) {
    case "crash":
      return "crashed in the same way";
    case "misprint":
      return "printed the same wrong line";
    case "messages":
      return "sent the marked messages again";
    case "silence":
      return `did not answer the marked request ${within}`;
    case "withheld": {
      const value = formatValue(symptom.value);
      return `sent no further message with ${value} to ${symptom.dest} ${within}`;
    }
  }
}

/**
 * Says that the failure has not recurred. The text doesn't claim a fix, because
 * a replay runs no checkers and the new messages may be just as wrong.
 */
function describeAbsence(
  node: string,
  symptom: ReplayCheck | undefined,
): string {
  const start = "The failure has not shown again";
  if (symptom?.kind === "messages") return `${start} with the same messages.`;
  if (symptom?.kind !== "withheld") return `${start}.`;
  const value = formatValue(symptom.value);
  return `${start}: ${node} sent ${value} to ${symptom.dest} more often than in the run.`;
}

/** Names a client's request by its operation, or else by its type. */
export function nameRequest({ op, body }: TimedMessage): string {
  return op === undefined ? body.type : `operation ${op}`;
}

/** Describes a stored message with its number and time. */
export function describeStored(stored: TimedMessage): string {
  const time = formatPreciseSeconds(stored.t);
  return `message ${stored.m}: at ${time}, ${sentText(stored)}`;
}

/** Says how a reply differs from the stored one, or that the stored run has none. */
export function describeDifference(
  stored: TracedBody | undefined,
  replayed: TracedBody,
): string {
  if (stored === undefined) return "the stored run has no reply";
  const text = `the stored reply is ${contentText(stored)}`;
  const storedValues = findReadValues(stored);
  const replayedValues = findReadValues(replayed);
  if (!storedValues || !replayedValues) return text;
  // A long set is printed only in part, which may hide the difference.
  const onlyThen = formatValue(subtract(storedValues, replayedValues));
  const onlyNow = formatValue(subtract(replayedValues, storedValues));
  return `${text}; only then: ${onlyThen}, only now: ${onlyNow}`;
}

function findReadValues(body: TracedBody): unknown[] | undefined {
  if (body.type !== "read_ok") return undefined;
  return Object.values(body).find(Array.isArray);
}

function subtract(
  values: readonly unknown[],
  others: readonly unknown[],
): unknown[] {
  const excluded = new Set(others.map(canonical));
  return values.filter((value) => !excluded.has(canonical(value)));
}
