/** Puts the observations of a trail into words. A trail is the chain of messages that led to a wrong result. */
import { formatType, formatValue } from "../../../testing/causes/phrases.ts";
import { formatThousands } from "../../util/format_thousands.ts";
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
  const { sample, areCopiesJoined, total, lost, repeated, unconfirmed } =
    deliveries;
  const [type, { dest }] = [formatType(sample), sample];
  if (total === 1) {
    const fate = lost.length > 0 ? "never arrived" : "arrived more than once";
    return `the only ${type} message to ${dest} ${fate}.`;
  }
  const count = ({ length }: readonly unknown[]) => formatThousands(length);
  const different = areCopiesJoined ? " different" : "";
  let text = `of ${
    formatThousands(total)
  }${different} ${type} messages to ${dest}, `;
  text += lost.length === 0 ? "all arrived" : `${count(lost)} never arrived`;
  if (repeated.length > 0) {
    text += `, and ${count(repeated)} arrived more than once`;
  }
  if (unconfirmed.length === 0) return `${text}.`;
  const replies = unconfirmed.length === 1
    ? "its reply was"
    : "their replies were";
  return `${text}. ${count(unconfirmed)} arrived, but ${replies} lost.`;
}

function describeLockCycle([own, rivals]: LockCycle): string {
  const keyOf = ({ taken }: HeldLock) => formatValue(taken.body["key"]);
  const first = `${own.holder.index} holds ${keyOf(own)}`;
  const second = `${rivals.holder.index} holds ${keyOf(rivals)}`;
  return `two operations seem to wait for each other in ${own.taken.dest}: ${first}, ${second}, and each keeps asking for the other's key.`;
}
