/**
 * Finds carriers: the messages that contain a value that was added to a set.
 */
import { canonical } from "../../../util/canonical.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { isNumeric } from "../messages/fields.ts";
import {
  byArrival,
  isBetweenNodes,
  isError,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";

/** Splits a text such as "3,-1.5;n2" into "3", "-1.5" and "n2". */
const SEPARATORS = /[^\w.-]+/;

/**
 * Returns the client request that added a value, and the messages that forward
 * the value. An acknowledgement that merely echoes the value is skipped, unless
 * its receiver has crashed and may have forgotten the value.
 */
export function listCarriers(
  value: unknown,
  table: MessageTable,
): TracedMessage[] {
  const carriers: TracedMessage[] = [];
  const usedLinks = new Set<string>();
  for (const message of table.values.findCarriers(value)) {
    usedLinks.add(linkOf(message));
    const isEcho = usedLinks.has(reverseLinkOf(message)) &&
      isBetweenNodes(message) && table.isAcknowledgement(message);
    if (!isEcho || table.findCrashUntil(message.dest, message.sentMs)) {
      carriers.push(message);
    }
  }
  return carriers;
}

/**
 * Returns the carrier from which a node learned a value before a read. This is
 * normally the first carrier to arrive. If the node crashed and then received
 * the value again, it is the first carrier after that crash.
 */
export function findArrivalBefore(
  read: HistoryEntry,
  carriers: readonly TracedMessage[],
  table: MessageTable,
): TracedMessage | undefined {
  const arrived = carriers
    .filter(({ dest, arrivedMs }) =>
      dest === read.node && arrivedMs <= read.invokedAt
    )
    .sort(byArrival);
  const lastArrival = arrived.at(-1);
  if (lastArrival === undefined) return undefined;
  // A crash between two arrivals may have erased the earlier one's value.
  const firstSinceCrash = arrived.find((carrier) =>
    !table.findCrash(read.node, carrier.arrivedMs, lastArrival.arrivedMs)
  );
  // No carrier qualifies if the node crashed just as the last one arrived.
  return firstSinceCrash ?? lastArrival;
}

/**
 * Whether an added value may have been sent to a node in a form that
 * {@linkcode listCarriers} misses, such as 7 inside the string "3,7".
 */
export function mayHaveHiddenCarrier(
  addition: HistoryEntry,
  node: string,
  table: MessageTable,
): boolean {
  const knowsValueFields = table.values.valueFields.length > 0;
  const token = `${addition.value}`;

  function mayHideValue(message: TracedMessage): boolean {
    if (message.sentMs < addition.invokedAt || isError(message)) return false;
    // If no field is known to carry values, any payload between nodes may
    // encode the value. Its route is then unknown, so every receiver counts.
    const mayBeEncoded = !knowsValueFields && isBetweenNodes(message);
    if (mayBeEncoded) return table.hasPayload(message);
    return message.dest === node && mentionsValue(message);
  }

  function mentionsValue(message: TracedMessage): boolean {
    const parts = Object.values(table.payloadOf(message)).flat();
    // `listCarriers` already covers the fields that are known to carry values.
    // If there are such fields, a matching number in any other field is a
    // coincidence.
    const suspects = knowsValueFields
      ? parts.filter((part) => !isNumeric(part))
      : parts;
    return suspects.some((part) => hasToken(part, token));
  }

  return table.internal.some(mayHideValue);
}

/** Whether a token occurs in a value's JSON: "3,17" has "17", but not "7". */
function hasToken(value: unknown, token: string): boolean {
  return canonical(value).split(SEPARATORS).includes(token);
}
