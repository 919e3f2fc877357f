/**
 * Decides whether a flood of messages caused a run's failure or only coincided
 * with it.
 */
import { isObject } from "../../../util/is_object.ts";
import type { DataKind } from "../../checkers/data_kind.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { requestedOperations } from "../../checkers/txn/operations.ts";
import type { Assessment } from "../detectors/cause.ts";
import type { ForwardingLoop, Storm } from "../detectors/flood.ts";
import { isStore, type TracedMessage } from "../messages/message.ts";
import { guessKeyName } from "../messages/relevance.ts";
import { listInvolvedValues, type Subject } from "../messages/subject.ts";
import type { WeighOptions } from "./rule.ts";

/** Assesses a loop, in which nodes forward a message forever. */
export function weighForwardingLoop(
  loop: ForwardingLoop,
  subject: Subject,
): ForwardingLoop & Assessment {
  const [failed] = subject.operations;
  // A loop delays all replies, so it can explain any timeout.
  const hasWrongReply = failed !== undefined && !hasTimedOut(failed);
  const isUnrelated = hasWrongReply &&
    !concernsProblem(loop.messages[0], subject);
  return { ...loop, isUnrelated, isOnlyObservation: isUnrelated };
}

/**
 * Assesses a storm, in which a node keeps resending a message. Omits the remedy
 * if the storm is only an observation. Returns `undefined` to drop the storm if
 * the run's ratio of messages to requests is not meaningful.
 */
export function weighStorm(
  storm: Storm,
  subject: Subject,
  { isRatioMeaningful }: WeighOptions,
): (Storm & Assessment) | undefined {
  if (!isRatioMeaningful) return undefined;
  const [repeated] = storm.messages;
  const isUnrelated = !mayExplainFailure(repeated, subject);
  // Loops are recognized by equal content at each hop. If nodes encode their
  // values, for example as ranges, the content may differ from hop to hop. The
  // storm may then be one link of an undetected loop, which needs another remedy.
  const isOnlyObservation = isUnrelated ||
    subject.table.mayEncodeValues(repeated);
  const remedy = isOnlyObservation ? undefined : storm.remedy;
  return { ...storm, remedy, isUnrelated, isOnlyObservation };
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
  return hasTimedOut(failed) && concernsProblem(repeated, subject);
}

function hasTimedOut({ unanswered }: HistoryEntry): boolean {
  return unanswered !== undefined;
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
    return operations.some((operation) =>
      listKeys(operation, table.dataKind).some((key) => `${key}` === keyName)
    );
  }
  return listInvolvedValues(subject).some((value) =>
    table.carries(message, value)
  );
}

/** Returns the keys of the registers, lists or logs that an operation uses. */
function listKeys(
  operation: HistoryEntry,
  dataKind: DataKind | undefined,
): unknown[] {
  const { f, key, value } = operation;
  if (dataKind === "transactions" && f === "txn") {
    return requestedOperations(operation).map(([, key]) => key);
  }
  if (dataKind !== "logs") return [key];
  // A request for committed offsets lists its logs, as in `["7"]`.
  if (f === "committed" && Array.isArray(value)) return value;
  // A poll or a commit maps its logs to offsets, as in `{ "7": 0 }`.
  return isObject(value) ? [key, ...Object.keys(value)] : [key];
}
