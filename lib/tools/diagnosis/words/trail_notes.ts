/** Puts the observations of a trail into words. A trail is the chain of messages that led to a wrong result. */
import { formatType, formatValue } from "../../../testing/causes/phrases.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import type { Deliveries } from "../trail/deliveries.ts";
import type { HeldLock, LockCycle } from "../trail/lock_cycle.ts";
import type { Losses } from "../trail/losses.ts";
import type { Trail } from "../trail/trail.ts";
import type { Note } from "./note.ts";

/** Returns the most telling observation of a trail, if it has any. */
export function trailNotes({ losses, deliveries, lockCycle }: Trail): Note[] {
  const seen = (kind: Note["kind"], text: string): Note[] => [
    { label: "Seen", kind, text },
  ];
  if (lockCycle) return seen("lock-cycle", describeLockCycle(lockCycle));
  if (deliveries) return seen("deliveries", describeDeliveries(deliveries));
  return losses?.isFinal ? seen("lost-inputs", describeLosses(losses)) : [];
}

/** Describes the lost messages. They have a `sum` if their amounts add up to what a counter lacks. */
function describeLosses({ messages: [first], count, sum }: Losses): string {
  const type = formatType(first);
  const loss = count === 1
    ? `a ${type} message to ${first.dest} was lost`
    : `${count} ${type} messages to ${first.dest} were lost`;
  if (sum === undefined) return `${loss}, and no copy arrived in time.`;
  const amount = count === 1 ? "Its amount is" : "Their amounts add up to";
  return `${loss}. ${amount} the missing ${sum}.`;
}

function describeDeliveries(deliveries: Deliveries): string {
  const { sample, areCopiesJoined, total, lost, repeated } = deliveries;
  const countOf = ({ length }: readonly unknown[]) =>
    length === 0 ? "none" : formatThousands(length);
  const kind = `${areCopiesJoined ? "different " : ""}${formatType(sample)}`;
  const messages = `${kind} message${total === 1 ? "" : "s"}`;
  const never = lost.length === 0
    ? "all arrived"
    : `${countOf(lost)} never arrived`;
  const again = `${countOf(repeated)} arrived more than once`;
  // A message that has never arrived may have been resent with the same content.
  const fates = areCopiesJoined || repeated.length > 0
    ? `${never}, and ${again}`
    : never;
  return `of ${
    formatThousands(total)
  } ${messages} to ${sample.dest}, ${fates}.`;
}

function describeLockCycle([own, rivals]: LockCycle): string {
  const keyOf = ({ taken }: HeldLock) => formatValue(taken.body["key"]);
  const first = `${own.holder.index} holds ${keyOf(own)}`;
  const second = `${rivals.holder.index} holds ${keyOf(rivals)}`;
  return `two operations seem to wait for each other in ${own.taken.dest}: ${first}, ${second}, and each keeps asking for the other's key.`;
}
