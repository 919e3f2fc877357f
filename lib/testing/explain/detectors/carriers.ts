/** Finds the carriers of a set's value: the messages that pass it on. */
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
 * Returns the request that added a value, and the messages that pass it on. An
 * acknowledgement that echoes the value tells its receiver nothing new, so it
 * counts only if the receiver has crashed before.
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
    if (!isEcho || table.findCrash(message.dest, 0, message.sentMs)) {
      carriers.push(message);
    }
  }
  return carriers;
}

/**
 * Returns the carrier from which a node learned a value before a read. That is
 * the first to arrive, unless the node crashed and then got the value again.
 */
export function findArrivalBefore(
  { node, invokedAt }: HistoryEntry,
  carriers: readonly TracedMessage[],
  table: MessageTable,
): TracedMessage | undefined {
  const arrived = carriers
    .filter(({ dest, arrivedMs }) => dest === node && arrivedMs <= invokedAt)
    .sort(byArrival);
  const last = arrived.at(-1);
  if (last === undefined) return undefined;
  const firstSinceCrash = arrived.find(({ arrivedMs }) =>
    !table.findCrash(node, arrivedMs, last.arrivedMs)
  );
  return firstSinceCrash ?? last;
}

/**
 * Whether an added value may have been sent to a node in a form that {@linkcode
 * listCarriers} misses, such as 7 inside the string "3,7".
 */
export function mayHaveHiddenCarrier(
  addition: HistoryEntry,
  node: string,
  table: MessageTable,
): boolean {
  const knowsValueFields = table.values.found.length > 0;
  const mentionsValue = (part: unknown) => hasToken(part, `${addition.value}`);

  return table.internal.some((message) => {
    if (message.sentMs < addition.invokedAt || isError(message)) return false;
    // If no field is known to carry values, any data between nodes may encode
    // them.
    if (!knowsValueFields && isBetweenNodes(message)) {
      return table.hasPayload(message);
    }
    if (message.dest !== node) return false;
    const parts = Object.values(table.payloadOf(message)).flat();
    // The fields that carry values are searched elsewhere. If any are known, a
    // plain number in another field equals the value only by chance.
    const suspects = knowsValueFields
      ? parts.filter((part) => !isNumeric(part))
      : parts;
    return suspects.some(mentionsValue);
  });
}

/** Whether a token occurs in a value's JSON: "3,17" has "17", but not "7". */
function hasToken(value: unknown, token: string): boolean {
  return canonical(value).split(SEPARATORS).includes(token);
}
