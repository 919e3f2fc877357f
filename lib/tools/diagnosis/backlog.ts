/** Recognises a node that passes on a set's values, but has fallen behind. */
import { findMissingAddition } from "../../testing/causes/detectors/missing_value.ts";
import {
  linkOf,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import { formatPreciseSeconds } from "../../testing/causes/phrases.ts";
import type { Label } from "../../testing/causes/pointers.ts";

/** A node that sends in batches may keep a value for up to this long. */
const MAX_BATCH_MS = 2000;

/**
 * Labels a call that is still about values from before the missing one: it has
 * only such values, and is the first to take one of them to its receiver.
 */
export function labelBacklog(call: TracedMessage, subject: Subject): Label[] {
  const { table, history } = subject;
  const missing = findMissingAddition(subject);
  if (!missing || call.sentMs <= missing.invokedAt + MAX_BATCH_MS) return [];
  const carried = history.filter(({ f, value }) =>
    f === missing.f && table.carries(call, value)
  );
  const newest = carried.at(-1);
  if (newest === undefined || newest.index >= missing.index) return [];
  const input = table.values.firstArrivalAt(call.src, newest.value);
  const firstCall = [...table.values.findCarriers(newest.value)]
    .find((carrier) => linkOf(carrier) === linkOf(call));
  const isBehind = firstCall === call && input !== undefined &&
    input.arrivedMs <= missing.invokedAt;
  if (!isBehind) return [];
  const time = formatPreciseSeconds(input.arrivedMs);
  const text = `sent late: ${call.src} got ${newest.value} at ${time}`;
  return [{ kind: "sent-late", text }];
}
