/** Recognizes a node that passes on a set's values, but has fallen behind. */
import { findMissingAddition } from "../../testing/causes/detectors/missing_value.ts";
import {
  linkOf,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import {
  formatPreciseSeconds,
  formatValue,
  MAX_WORD_LENGTH,
} from "../../testing/causes/phrases.ts";
import type { Label } from "../../testing/causes/pointers.ts";

/** A node that sends in batches may keep a value for up to this long. */
const MAX_BATCH_MS = 2000;

/**
 * Labels a call that is still about values from before the missing one: it has
 * only such values, and is the first to take the newest of them to its receiver.
 */
export function labelBacklog(call: TracedMessage, subject: Subject): Label[] {
  const { table, history, isTruncated } = subject;
  const missing = findMissingAddition(subject);
  if (!missing || isTruncated) return [];
  if (call.sentMs <= missing.invokedAt + MAX_BATCH_MS) return [];
  // Each search for a value's carriers reads the whole run, so the payload narrows the values first.
  const parts = new Set(
    Object.values(table.payloadOf(call)).flat().map(String),
  );
  const newest = history.findLast(({ f, value }) =>
    f === missing.f && parts.has(String(value)) && table.carries(call, value)
  );
  if (newest === undefined || newest.index >= missing.index) return [];
  const input = table.values.firstArrivalAt(call.src, newest.value);
  const firstCall = [...table.values.findCarriers(newest.value)]
    .find((carrier) => linkOf(carrier) === linkOf(call));
  const isBehind = firstCall === call && input !== undefined &&
    input.arrivedMs <= missing.invokedAt;
  if (!isBehind) return [];
  const value = formatValue(newest.value, MAX_WORD_LENGTH);
  const time = formatPreciseSeconds(input.arrivedMs);
  const text = `sent late: ${call.src} got ${value} at ${time}`;
  return [{ kind: "sent-late", text }];
}
