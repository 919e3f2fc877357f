/**
 * Decides whether a flood of messages caused a run's failure or only coincided
 * with it. The result is recorded in two flags: `isUnrelated` if the flood has
 * no link to the failed operations, and `isFact` if the report should present
 * the flood as an observation rather than as the cause.
 */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { AnyCause } from "../detectors/cause.ts";
import type { ForwardingLoop, Storm } from "../detectors/flood.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import { guessKeyName } from "../messages/relevance.ts";
import { listInvolvedValues, type Subject } from "../messages/subject.ts";
import type { WeighOptions } from "./rule.ts";

/**
 * Assesses a loop, in which nodes forward a message forever. Returns a copy
 * with `isUnrelated` and `isFact` filled in.
 */
export function weighForwardingLoop(
  loop: ForwardingLoop,
  subject: Subject,
): AnyCause {
  const [failed] = subject.operations;
  // A loop delays all replies, so it can explain any timeout.
  const hasWrongReply = failed !== undefined && !failed.unanswered;
  const isUnrelated = hasWrongReply &&
    !concernsProblem(loop.messages[0], subject);
  return { ...loop, isUnrelated, isFact: isUnrelated };
}

/**
 * Assesses a storm, in which a node keeps resending a message. Returns a copy
 * with `isUnrelated` and `isFact` filled in, and without the remedy if the
 * storm is only an observation. Returns `undefined` to drop the storm if the
 * run's ratio of messages to requests is not meaningful.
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
  // really be a loop. It is then reported without advice.
  const isFact = isUnrelated || subject.table.mayEncodeValues(repeated);
  const remedy = isFact ? undefined : storm.remedy;
  return { ...storm, remedy, isUnrelated, isFact };
}

/**
 * Whether a storm may have caused the problem. If the problem names no
 * operation, this is assumed unless the storm looks like a symptom.
 */
function mayExplainFailure(repeated: TracedMessage, subject: Subject): boolean {
  const { problem, operations: [failed], table } = subject;
  // If a node never answered a set-up request such as `init`, and the repeated
  // message gets no error, the handler of that request probably runs the
  // sending loop. The storm is then a symptom, not the cause.
  const isSymptom = problem.kind === "no-set-up" && !table.errorOf(repeated);
  if (isSymptom) return false;
  if (failed === undefined) return true;
  // A storm can delay a reply, but doesn't show why a reply is wrong.
  const hasTimedOut = failed.unanswered !== undefined;
  return hasTimedOut && concernsProblem(repeated, subject);
}

/**
 * Whether a message relates to the failed operations. A request to a store is
 * matched by its key, if that names a log or register. Any other message must
 * carry a value involved in the problem.
 */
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
 * Whether an operation uses the named key. An operation on several logs lists
 * its keys in `value`, as in `{ "7": 0 }`.
 */
function usesKey({ key, value }: HistoryEntry, name: string): boolean {
  return `${key}` === name || Object.hasOwn(value ?? {}, name);
}
