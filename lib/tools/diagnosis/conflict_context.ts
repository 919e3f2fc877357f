/** Finds what a reader needs besides the operations that contradict each other. */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  mayHaveWritten,
  toAccesses,
} from "../../testing/checkers/linearizability/register_access.ts";
import {
  arrivedBeforeSending,
  isBetweenNodes,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { REACTION_MS } from "../../testing/causes/messages/timing.ts";
import { canonical } from "../../util/canonical.ts";
import type { Case } from "./case.ts";
import { isSlow } from "./words/event_words.ts";

/**
 * Returns the write of the value that a successful `cas` has replaced, if only one
 * operation has written it. Without that write, the `cas` would look wrong.
 */
export function findReplacedWrite(
  cas: HistoryEntry,
  history: readonly HistoryEntry[],
): HistoryEntry[] {
  if (cas.f !== "cas" || cas.status !== "ok") return [];
  const key = canonical(cas.key);
  const accesses = toAccesses(
    history.filter((entry) => canonical(entry.key) === key),
  );
  const replaced = accesses.find(({ entry }) => entry === cas)?.before;
  const writes = accesses.filter((access) =>
    access.entry !== cas && mayHaveWritten(access) && access.after === replaced
  );
  return writes.length === 1 ? writes.map(({ entry }) => entry) : [];
}

/** Returns the last late message that reached a node just before its wrong reply, such as an old reply to a heartbeat. */
export function findLateArrival(
  { operations: [wrong], table }: Pick<Case, "operations" | "table">,
): TracedMessage[] {
  const reply = wrong && table.replyTo(wrong);
  if (reply === undefined) return [];
  return table.messages.filter((input) =>
    input.dest === reply.src && isBetweenNodes(input) && isSlow(input) &&
    arrivedBeforeSending(input, reply) &&
    reply.sentMs - input.arrivedMs <= REACTION_MS
  ).slice(-1);
}
