/** Reconstructs logs from the replies to sends and polls, and finds contradictions in them. */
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
  type Offset,
  type Send,
  splitIntoBatches,
} from "./operations.ts";

/**
 * Returns the offset from which a poll must skip nothing, given the requested
 * offset and the first returned one.
 */
export type PollStart = (
  offsets: { requested: Offset; first: Offset },
) => Offset;

/** An operation's claim that a log has a message at an offset. */
interface Observation {
  entry: HistoryEntry;
  key: string;
  offset: Offset;
  message: unknown;
  /** The message as canonical JSON. */
  json: string;
}

/** All that a history shows of the contents of its logs. */
export class ObservedLogs {
  /** The offsets that have more than one message. */
  readonly conflicts: Problem[] = [];
  /** The messages that have more offsets than sends. */
  readonly duplicates: Problem[] = [];
  /** The sends by {@linkcode messageId}. A test may send a message more than once. */
  readonly #sends: ReadonlyMap<string, Send[]>;
  /** The first observation of each offset, by log. */
  readonly #logs = new Map<string, Map<Offset, Observation>>();
  /** An observation for each offset of a message, by {@linkcode messageId}. */
  readonly #copies = new Map<string, NonEmpty<Observation>>();

  /** @param ok The operations of the history that have a valid result. */
  constructor(history: readonly HistoryEntry[], ok: readonly HistoryEntry[]) {
    this.#sends = groupBy(
      history.filter(isSend),
      ({ key, value }) => messageId(key, canonical(value)),
    );
    for (const entry of ok) {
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
        const sends = this.#sends.get(messageId(key, json)) ?? [];
        const earlier = sends.filter((send) =>
          send.invokedAt <= poll.completedAt
        );
        if (earlier.some(mayHaveHappened)) continue;
        const [failed] = earlier;
        const subject = describeOperation(poll);
        const reason = explainUnsent(sends, failed);
        const text = `${subject} has ${json} of key "${key}", which ${reason}`;
        const entries = failed ? [poll, failed] : [poll];
        yield keyProblem("unsent-value", entries, text, key, [message]);
      }
    }
  }

  /** Finds, for each batch, a known message that it omits before its last one. */
  *findSkipped(
    batches: readonly Batch[],
    pollStart: PollStart,
  ): Generator<Problem> {
    for (const { poll, key, records } of batches) {
      const requested = poll.value[key];
      const offsets = records.map(([offset]) => offset);
      if (requested === undefined || !isNonEmpty(offsets)) continue;
      const from = pollStart({ requested, first: offsets[0] });
      const to = lastItem(offsets);
      const polled = new Set(offsets);
      for (const { offset, json, entry } of this.#getLog(key).values()) {
        if (offset < from || offset > to || polled.has(offset)) continue;
        const subject = describeOperation(poll);
        const text =
          `${subject} skips message ${json} of key "${key}", to which operation ${entry.index} gave offset ${offset}`;
        const values = [parseCanonical(json)];
        yield keyProblem("missing-values", [poll, entry], text, key, values);
        break;
      }
    }
  }

  #observe(
    entry: HistoryEntry,
    key: string,
    offset: Offset,
    message: unknown,
  ): void {
    const json = canonical(message);
    const log = this.#getLog(key);
    const first = log.get(offset);
    if (first?.json === json) return; // most polls repeat what is already known
    const observation = { entry, key, offset, message, json };
    if (first === undefined) log.set(offset, observation);
    else this.conflicts.push(reportConflict(first, observation));
    this.#countCopy(observation);
  }

  #countCopy(observation: Observation): void {
    const id = messageId(observation.key, observation.json);
    const copies = this.#copies.get(id);
    if (copies === undefined) {
      this.#copies.set(id, [observation]);
      return;
    }
    if (copies.some(({ offset }) => offset === observation.offset)) return;
    copies.push(observation);
    const sends = this.#sends.get(id) ?? [];
    if (copies.length > sends.filter(mayHaveHappened).length) {
      this.duplicates.push(reportDuplicate(copies[0], observation));
    }
  }

  #getLog(key: string): Map<Offset, Observation> {
    return getOrInsert(this.#logs, key, () => new Map());
  }
}

/** Identifies a message and its log. The JSON comes first, because its end is unambiguous. */
function messageId(key: string, json: string): string {
  return `${json} ${key}`;
}

function mayHaveHappened({ status }: Send): boolean {
  return status !== "fail";
}

function explainUnsent(
  sends: readonly Send[],
  failed: Send | undefined,
): string {
  if (failed) return `operation ${failed.index} failed to send`;
  return sends.length === 0 ? "nobody sent" : "nobody sent before";
}

function reportConflict(
  first: Observation,
  { entry, key, offset, json }: Observation,
): Problem {
  const text = isSend(first.entry) && isSend(entry)
    ? `messages ${first.json} and ${json} of key "${key}" both got offset ${offset}, in operations ${first.entry.index} and ${entry.index}`
    : `offset ${offset} of key "${key}" has ${first.json} in operation ${first.entry.index}, but ${json} in operation ${entry.index}`;
  const values = [json, first.json].map(parseCanonical);
  return keyProblem("disagreement", [entry, first.entry], text, key, values);
}

function reportDuplicate(
  first: Observation,
  { entry, key, offset, message, json }: Observation,
): Problem {
  const text =
    `${json} of key "${key}" has offset ${first.offset} in operation ${first.entry.index}, but ${offset} in operation ${entry.index}`;
  return keyProblem("duplicate", [entry, first.entry], text, key, [message]);
}
