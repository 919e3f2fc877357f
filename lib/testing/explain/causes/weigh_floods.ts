/**
 * Judges whether too many messages caused a run's failure, or merely occurred
 * in the same run. A report states the latter as a fact, not as the cause.
 */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { AnyCause } from "../detectors/cause.ts";
import type { Circle, Storm } from "../detectors/flood.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import {
  guessKeyName,
  listInvolvedValues,
  type Subject,
} from "../messages/subject.ts";
import type { WeighOptions } from "./rule.ts";

/** Judges a message that nodes pass around without end. */
export function weighCircle(circle: Circle, subject: Subject): AnyCause {
  const [failed] = subject.operations;
  // A circle delays all replies, so it can explain any timeout.
  const hasWrongReply = failed !== undefined && !failed.unanswered;
  const isUnrelated = hasWrongReply &&
    !concernsProblem(circle.messages[0], subject);
  return { ...circle, isUnrelated, isFact: isUnrelated };
}

/**
 * Judges a message that a node keeps repeating. Returns `undefined`, which
 * drops the storm, if the number of messages per request is meaningless.
 */
export function weighStorm(
  storm: Storm,
  subject: Subject,
  { isRatioMeaningful }: WeighOptions,
): AnyCause | undefined {
  if (!isRatioMeaningful) return undefined;
  const [repeated] = storm.messages;
  const isUnrelated = !mayExplainFailure(repeated, subject);
  // If the message encodes its values, for example as ranges, the storm may
  // really be a circle. It is then reported without advice.
  const isFact = isUnrelated || subject.table.mayEncodeValues(repeated);
  const remedy = isFact ? undefined : storm.remedy;
  return { ...storm, remedy, isUnrelated, isFact };
}

function mayExplainFailure(repeated: TracedMessage, subject: Subject): boolean {
  const { problem, operations: [failed], table } = subject;
  // If a node never answered a set-up request such as `init`, and the repeated
  // message gets no error, the handler of that request probably runs the
  // sending loop. The storm is then a symptom, not the cause.
  if (problem.kind === "no-set-up" && !table.errorOf(repeated)) return false;
  if (failed === undefined) return true;
  // A storm can delay a reply, but doesn't show why a reply is wrong.
  return failed.unanswered !== undefined && concernsProblem(repeated, subject);
}

/** Whether a message has a key or a value of the failed operations. */
function concernsProblem(message: TracedMessage, subject: Subject): boolean {
  const { operations, table } = subject;
  const keyName = isStore(message.dest) ? guessKeyName(message) : undefined;
  if (keyName !== undefined) {
    return operations.some((operation) => usesKey(operation, keyName));
  }
  return listInvolvedValues(subject).some((value) =>
    table.carries(message, value)
  );
}

/**
 * Whether an operation uses a key. An operation on several logs has their keys
 * in its value, as in `{ "7": 0 }`.
 */
function usesKey({ key, value }: HistoryEntry, name: string): boolean {
  return `${key}` === name || Object.hasOwn(value ?? {}, name);
}
