/**
 * Reconstructs logs from the replies to sends and polls, and finds
 * contradictions in them.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import {
  type Batch,
  describeOperation,
  isPoll,
  isSend,
  isSendRequest,
  type Offset,
  type Poll,
  type SendRequest,
  splitIntoBatches,
  type ValidOperation,
} from "./operations.ts";

/**
 * Chooses the offset at which to start looking for gaps in a poll, given the
 * requested offset and the first offset returned.
 */
export type PollStart = (
  offsets: { requested: Offset; first: Offset },
) => Offset;

/** An operation's claim that a log has a message at an offset. */
interface Observation {
  entry: ValidOperation;
  key: string;
  offset: Offset;
  message: unknown;
  /** The message as canonical JSON. */
  json: string;
}

/** The contents of the logs, as observed by the clients in a history. */
export class ObservedLogs {
  /** Problems in which different messages were observed at the same offset. */
  readonly conflicts: Problem[] = [];
  /**
   * Problems in which a message has several offsets, and too few sends to
   * explain them.
   */
  readonly duplicates: Problem[] = [];
  /** The sends by {@linkcode messageId}. A test may send a message more than once. */
  readonly #sendsByMessage: ReadonlyMap<string, SendRequest[]>;
  /** The first observation of each offset, by log. */
  readonly #logs = new Map<string, Map<Offset, Observation>>();
  /** An observation for each offset of a message, by {@linkcode messageId}. */
  readonly #copiesByMessage = new Map<string, NonEmpty<Observation>>();

  /** Reconstructs the logs, and fills in `conflicts` and `duplicates`. */
  constructor(
    history: readonly HistoryEntry[],
    successful: readonly ValidOperation[],
  ) {
    this.#sendsByMessage = groupBy(
      history.filter(isSendRequest),
      ({ key, value }) => messageId(key, canonical(value)),
    );
    for (const entry of successful) {
      if (isSend(entry)) {
        this.#observe(entry, entry.key, entry.result, entry.value);
      } else if (isPoll(entry)) {
        for (const { key, records } of splitIntoBatches(entry)) {
          for (const [offset, message] of records) {
            this.#observe(entry, key, offset, message);
          }
        }
      }
    }
  }

  /** Finds polled messages that no client had sent, or whose sends had all failed. */
  *findUnsent(batches: readonly Batch[]): Generator<Problem> {
    for (const { poll, key, records } of batches) {
      for (const [, message] of records) {
        const json = canonical(message);
        const sends = this.#sendsByMessage.get(messageId(key, json)) ?? [];
        const earlierSends = sends.filter((send) =>
          send.invokedAt <= poll.completedAt
        );
        if (earlierSends.some(mayHaveSucceeded)) continue;
        // At this point, every earlier send is known to have failed.
        const [failedSend] = earlierSends;
        const subject = describeOperation(poll);
        const reason = explainUnsent(sends, failedSend);
        const text = `${subject} has ${json} of key "${key}", which ${reason}`;
        const entries = failedSend ? [poll, failedSend] : [poll];
        yield keyProblem("unsent-value", entries, text, key, [message]);
      }
    }
  }

  /**
   * Finds gaps in polls: known messages that a batch omits although it contains a
   * later offset. Reports at most one gap per batch.
   */
  *findSkipped(
    batches: readonly Batch[],
    pollStart: PollStart,
  ): Generator<Problem> {
    for (const { poll, key, records } of batches) {
      const requested = poll.value[key];
      const offsets = records.map(([offset]) => offset);
      if (requested === undefined || !isNonEmpty(offsets)) continue;
      const start = pollStart({ requested, first: offsets[0] });
      const skipped = this.#findOmitted(key, start, offsets);
      if (skipped) yield skipProblem(poll, skipped);
    }
  }

  /** Finds a known message from `start` to the last polled offset that was not polled. */
  #findOmitted(
    key: string,
    start: Offset,
    polledOffsets: NonEmpty<Offset>,
  ): Observation | undefined {
    const log = this.#logs.get(key);
    if (log === undefined) return undefined;
    const end = lastItem(polledOffsets);
    const polled = new Set(polledOffsets);
    for (const observation of log.values()) {
      const { offset } = observation;
      const isInRange = start <= offset && offset <= end;
      if (isInRange && !polled.has(offset)) return observation;
    }
    return undefined;
  }

  /** Records a message at an offset, and any conflict or duplicate that this reveals. */
  #observe(
    entry: ValidOperation,
    key: string,
    offset: Offset,
    message: unknown,
  ): void {
    const json = canonical(message);
    const log = this.#getOrCreateLog(key);
    const first = log.get(offset);
    if (first?.json === json) return; // most polls repeat what is already known
    const observation = { entry, key, offset, message, json };
    if (first === undefined) log.set(offset, observation);
    else this.conflicts.push(conflictProblem(first, observation));
    this.#recordCopy(observation);
  }

  /**
   * Records a copy of a message. Adds to `duplicates` if the copies outnumber the sends
   * that may have succeeded. A first copy is never a duplicate: if nobody sent it,
   * `findUnsent` reports it.
   */
  #recordCopy(observation: Observation): void {
    const id = messageId(observation.key, observation.json);
    const copies = this.#copiesByMessage.get(id);
    if (copies === undefined) {
      this.#copiesByMessage.set(id, [observation]);
      return;
    }
    if (copies.some(({ offset }) => offset === observation.offset)) return;
    copies.push(observation);
    const sends = this.#sendsByMessage.get(id) ?? [];
    if (copies.length > sends.filter(mayHaveSucceeded).length) {
      this.duplicates.push(duplicateProblem(copies[0], observation));
    }
  }

  #getOrCreateLog(key: string): Map<Offset, Observation> {
    return getOrInsert(this.#logs, key, () => new Map());
  }
}

/**
 * Returns a map key for a message in a log. The JSON comes first: unlike the log's
 * key, it is self-delimiting, so ids can't collide.
 */
function messageId(key: string, json: string): string {
  return `${json} ${key}`;
}

function mayHaveSucceeded({ status }: SendRequest): boolean {
  return status !== "fail";
}

function explainUnsent(
  sends: readonly SendRequest[],
  failedSend: SendRequest | undefined,
): string {
  if (failedSend) return `operation ${failedSend.index} failed to send`;
  return sends.length === 0 ? "nobody sent" : "nobody sent before";
}

function skipProblem(
  poll: Poll,
  { entry, key, offset, json }: Observation,
): Problem {
  const subject = describeOperation(poll);
  const text =
    `${subject} skips message ${json} of key "${key}", to which operation ${entry.index} gave offset ${offset}`;
  const values = [parseCanonical(json)];
  return keyProblem("missing-values", [poll, entry], text, key, values);
}

function conflictProblem(
  first: Observation,
  { entry, key, offset, json }: Observation,
): Problem {
  const text = isSend(first.entry) && isSend(entry)
    ? `messages ${first.json} and ${json} of key "${key}" both got offset ${offset}, in operations ${first.entry.index} and ${entry.index}`
    : `offset ${offset} of key "${key}" has ${first.json} in operation ${first.entry.index}, but ${json} in operation ${entry.index}`;
  const values = [json, first.json].map(parseCanonical);
  return keyProblem("disagreement", [entry, first.entry], text, key, values);
}

function duplicateProblem(
  first: Observation,
  { entry, key, offset, message, json }: Observation,
): Problem {
  const text =
    `${json} of key "${key}" has offset ${first.offset} in operation ${first.entry.index}, but ${offset} in operation ${entry.index}`;
  return keyProblem("duplicate", [entry, first.entry], text, key, [message]);
}
