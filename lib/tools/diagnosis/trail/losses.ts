/** Finds the messages that a node never got before it returned a wrong result. */
import type { FindingKind } from "../../../testing/checkers/facts.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { groupBy } from "../../../util/group_by.ts";
import { findWrongValues } from "../../../testing/explain/messages/focus.ts";
import {
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import {
  containsUnderKey,
  hasData,
  isCollection,
} from "../../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";

/** The problems in which a result lacks something that a peer may have sent. */
const LACKS: readonly (FindingKind | undefined)[] = [
  "missing-values",
  "stale-read",
  "disagreement",
];

export interface Losses {
  /** They have one type and one receiver. */
  messages: readonly TracedMessage[];
  /** Whether no later message can have replaced them. */
  isFinal: boolean;
  /** The amount that a counter lacks, if one of their fields adds up to it. */
  sum?: number | undefined;
  /** Their number. In a sum, the copies of a message count once. */
  count: number;
}

export function lossesOf(
  entry: HistoryEntry,
  subject: Subject,
): Losses | undefined {
  const {
    table,
    problem: { kind, keys: [key] = [], values: [result, least] = [] },
  } = subject;
  // A loss explains only a result that lacks something.
  const lacks = kind === "wrong-sum"
    ? Number(result) < Number(least)
    : LACKS.includes(kind);
  if (!lacks) return undefined;
  const { m: last } = table.replyTo(entry)!;
  const sent = table.internal.filter((one) =>
    one.m < last && one.dest === entry.node && isBetweenNodes(one) &&
    hasData(one)
  );
  const relevant = key === undefined ? [sent] : findWrongValues(subject)
    .map((value) =>
      sent.filter(({ body }) => containsUnderKey(body, key, value))
    )
    .filter((carriers) => carriers.every(isLost));
  const all = relevant.flatMap((messages) =>
    [...groupBy(messages, ({ body }) => body.type).values()]
      .flatMap((ofType) => lossesAmong(ofType, entry, subject) ?? [])
  );
  return all.find(({ isFinal }) => isFinal) ?? all[0];
}

/** @param sent The messages of one type to the node. */
function lossesAmong(
  sent: readonly TracedMessage[],
  { final }: HistoryEntry,
  subject: Subject,
): Losses | undefined {
  const { table } = subject;
  if (!sent.some(isLost)) return undefined;
  const sum = sumOf(sent, subject);
  const resent = sum ? undefined : sumWithoutCopies(sent, subject);
  if (resent) return { ...resent, isFinal: final };
  const keyOf = (one: TracedMessage) => `${one.src} ${table.contentOf(one)}`;
  const known = new Set(sent.filter(({ arrivals }) => arrivals > 0).map(keyOf));
  const isKnown = (one: TracedMessage) => known.has(keyOf(one));
  // If the sum lacks all lost amounts, an equal message had another addition.
  const all = sent.filter((one) => isLost(one) && (sum || !isKnown(one)))
    .sort((a, b) => Number(isKnown(a)) - Number(isKnown(b)));
  const arrived = groupBy(sent.filter((one) => !isLost(one)), ({ src }) => src);
  const lastTwoAfter = ({ src, m }: TracedMessage) =>
    (arrived.get(src) ?? []).slice(-2).filter((later) => later.m > m);
  // A peer that keeps repeating one message sends its whole state.
  const isMadeUpFor = (one: TracedMessage) => {
    const [before, last] = lastTwoAfter(one);
    return last && table.contentOf(before!) === table.contentOf(last);
  };
  // Any later message may have the whole state, unless the sum shows otherwise.
  const lost = sum ? all : all.filter((one) => !isMadeUpFor(one));
  const lasting = sum
    ? all
    : all.filter((one) => lastTwoAfter(one).length === 0);
  if (lost.length === 0) return undefined;
  // Before the final read, a node may still be about to repeat them.
  const isFinal = final && lasting.length > 0;
  return isFinal
    ? { messages: lasting, count: lasting.length, sum, isFinal }
    : { messages: lost, count: lost.length, isFinal };
}

/** Finds the messages of which all copies were lost, if those add up to the missing amount. A copy repeats the `msg_id`. */
function sumWithoutCopies(
  sent: readonly TracedMessage[],
  subject: Subject,
): Omit<Losses, "isFinal"> | undefined {
  const copyKey = (message: TracedMessage) =>
    message.body.msg_id === undefined
      ? message
      : `${message.src} ${message.body.msg_id}`;
  const groups = [...groupBy(sent, copyKey).values()];
  const lostGroups = groups.filter((copies) => copies.every(isLost));
  if (lostGroups.length === 0) return undefined;
  const distinct = groups.flatMap((copies) =>
    copies.find((copy) => !isLost(copy)) ?? copies.slice(0, 1)
  );
  const sum = sumOf(distinct, subject);
  const messages = lostGroups.flat().sort((a, b) => a.m - b.m);
  return sum ? { messages, count: lostGroups.length, sum } : undefined;
}

/** Returns the amount that a counter lacks, if the lost ones among these messages carried it. */
function sumOf(
  sent: readonly TracedMessage[],
  { table, problem: { kind, values: [result, least, most] = [] } }: Subject,
): number | undefined {
  if (kind !== "wrong-sum" || least !== most) return undefined;
  const missing = Number(least) - Number(result);
  const payloads = sent.filter(isLost).map((one) => table.payloadOf(one));
  const addsUp = (field: string) =>
    amountOf(payloads.map((payload) => payload[field])) === missing &&
    passesOnAdditions(field, sent, table);
  return Object.keys(payloads[0]!).some(addsUp) ? missing : undefined;
}

/**
 * Whether a field has the amounts that clients added at each sender, one by one
 * or in batches. Any other small numbers may add up to a missing amount by chance.
 */
function passesOnAdditions(
  field: string,
  sent: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  return [...groupBy(sent, ({ src }) => src)].every(([sender, messages]) => {
    const additions = table.history.filter(({ f, node, status }) =>
      f === "add" && status === "ok" && node === sender
    );
    const totals = new Set(runningTotals(additions.map(({ value }) => value)));
    return runningTotals(messages.map((one) => table.payloadOf(one)[field]))
      .every((total) => totals.has(total));
  });
}

function runningTotals(values: readonly unknown[]): number[] {
  let total = 0;
  return [0, ...values.map((value) => total += amountOf(value))];
}

/** Adds up the numbers in a field. A missing one is 0, and other text is `NaN`. */
function amountOf(value: unknown): number {
  return isCollection(value)
    ? Object.values(value).reduce((sum, one) => sum + amountOf(one), 0)
    : Number(value ?? 0);
}
