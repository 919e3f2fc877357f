/**
 * Describes messages and faults in words. Timelines, `gyre show` and `gyre
 * replay` share these descriptions.
 */
import { formatBody } from "../../../testing/causes/evidence_lines.ts";
import {
  type AddressedBody,
  isReply,
  type LinkedMessage,
} from "../../../testing/causes/messages/linker.ts";
import {
  formatPreciseSeconds,
  MAX_QUOTED_LINE_LENGTH,
} from "../../../testing/causes/phrases.ts";
import type { TracedBody } from "../../../testing/trace/event.ts";
import {
  describeFault,
  describePartition,
  type Fault,
} from "../../../testing/trace/fault.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { excerpt } from "../../../testing/util/shorten.ts";

/** A message that travels this long is slow. */
const LONG_DELAY_MS = 200;

/** The times of a message. One that never arrived has `Infinity`. */
interface Journey {
  sentMs: number;
  arrivedMs: number;
}

/** Formats a body without its ids. */
export function contentText(
  { msg_id: _, in_reply_to: __, ...content }: TracedBody,
): string {
  return formatBody(content);
}

/** Returns the verb for sending a message: "sent" or "replied". */
export function chooseVerb(message: LinkedMessage): string {
  return isReply(message) ? "replied" : "sent";
}

/** Describes a message from its sender's point of view. */
export function sentText(message: LinkedMessage): string {
  const { src, dest, body } = message;
  return `${src} ${chooseVerb(message)} ${contentText(body)} to ${dest}`;
}

/** Describes a message from its receiver's point of view. */
export function gotText({ src, dest, body }: AddressedBody): string {
  return `${dest} got ${contentText(body)} from ${src}`;
}

/** Describes what the network did to a message; "" if it delivered it once. */
export function describeFate(
  { lost, arrivals }: { lost?: string | undefined; arrivals: number },
): string {
  if (arrivals > 1) return "delivered twice";
  return lost && arrivals === 0 ? `lost (${lost})` : "";
}

/** Whether a message has travelled so long that a timeline must say so. */
export function isSlow({ sentMs, arrivedMs }: Journey): boolean {
  return arrivedMs - sentMs >= LONG_DELAY_MS;
}

/** Says when a message arrived that the network has not lost. */
export function describeDelay({ arrivedMs }: Journey): string {
  return arrivedMs < Infinity
    ? `delayed until ${formatPreciseSeconds(arrivedMs)}`
    : "still in flight at the end";
}

/** Describes a fault, without its times. */
export function faultText(fault: Fault): string {
  return fault.kind === "partition" && fault.shape === "links"
    ? `partition: ${describePartition(fault.drops ?? {})}`
    : describeFault(fault);
}

/** Like {@linkcode faultText}, but shorter for a partition into two sides that hear nothing from each other. */
export function cutOffText(fault: Fault): string {
  const drops = fault.kind === "partition" ? fault.drops ?? {} : {};
  const namesOf = (ids: readonly string[]) => joinWithAnd(ids.toSorted());
  const sides = [
    ...groupBy(Object.keys(drops), (id) => namesOf(drops[id] ?? [])),
  ]
    .sort(([, a], [, b]) => a.length - b.length);
  const [small, large, third] = sides;
  if (!small || !large || third) return faultText(fault);
  const [[unheardBySmall, few], [unheardByLarge, many]] = [small, large];
  const isMutual = unheardBySmall === namesOf(many) &&
    unheardByLarge === namesOf(few);
  return isMutual
    ? `a partition separates ${namesOf(few)} from ${namesOf(many)}`
    : faultText(fault);
}

/** Describes a change of leader. */
export function takeoverText(node: string): string {
  return `${node} becomes the leader`;
}

/** Describes a line after which Maelstrom ignores a node's output. */
export function rejectionText(node: string, line: string): string {
  const start = excerpt(line, 0, MAX_QUOTED_LINE_LENGTH);
  return `${node} printed ${start}, and is ignored from now on`;
}
