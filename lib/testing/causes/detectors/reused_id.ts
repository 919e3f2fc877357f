/** Finds a program that gives different requests the same `msg_id`. */
import { canonical } from "../../../util/canonical.ts";
import { Linker } from "../messages/linker.ts";
import {
  isInternal,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "../messages/message.ts";
import { contains, dataOf } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { ReusedId } from "./cause.ts";

/**
 * Finds the first two requests with the same sender, receiver and `msg_id` that
 * neither a retry nor a restart explains. Gives up if the second request was
 * merely forwarded.
 */
export function findReusedId({ table }: Subject): ReusedId | undefined {
  // The last request with each combination of sender, receiver and `msg_id`.
  const lastRequestById = new Linker<TracedMessage>();
  for (const request of listRequests(table)) {
    const { src: node, sentMs: atMs } = request;
    const earlier = lastRequestById.get(request);
    // The first argument supplies the key, and the second is the value.
    lastRequestById.set(request, request);
    if (!earlier || mayBeRetry(earlier, request, table)) continue;
    // A restart may reset the node's id counter.
    if (table.findCrash(node, earlier.sentMs, atMs)) continue;
    // A program that forwards whole bodies doesn't choose their ids.
    if (isForwarded(request, table)) return undefined;
    return { kind: "reused-id", node, atMs, messages: [earlier, request] };
  }
  return undefined;
}

/**
 * Lists the requests that nodes sent. Skips messages that may really be
 * acknowledgements that echo the peer's id in `msg_id`.
 */
function listRequests(table: MessageTable): TracedMessage[] {
  const requests: TracedMessage[] = [];
  const usedIds = new Set<string>();
  for (const message of table.internal) {
    if (!table.isRequest(message)) continue;
    const id = message.body.msg_id;
    usedIds.add(`${linkOf(message)} ${id}`);
    const mayBeEcho = message.reply === undefined &&
      usedIds.has(`${reverseLinkOf(message)} ${id}`);
    if (!mayBeEcho) requests.push(message);
  }
  return requests;
}

/**
 * Whether `second` may be a retry of `first`, in which case reusing the id is
 * legitimate. A retry can update fields such as a counter or a timestamp, so
 * the same type and one equal field are enough.
 */
function mayBeRetry(
  first: TracedMessage,
  second: TracedMessage,
  table: MessageTable,
): boolean {
  if (table.contentOf(first) === table.contentOf(second)) return true;
  if (first.body.type !== second.body.type) return false;
  const secondPayload = table.payloadOf(second);
  return Object.entries(table.payloadOf(first)).some(([field, value]) =>
    canonical(value) === canonical(secondPayload[field])
  );
}

/**
 * Whether the sender of `request` had earlier received a message with the same
 * type, id and data.
 */
function isForwarded(request: TracedMessage, table: MessageTable): boolean {
  const { type, msg_id: id } = request.body;
  const earlierInputs = table.messages.filter(({ dest, arrivedMs }) =>
    dest === request.src && arrivedMs <= request.sentMs
  );
  return earlierInputs.some((input) =>
    input.body.type === type && input.body.msg_id === id &&
    repeatsData(request, input, table)
  );
}

function repeatsData(
  request: TracedMessage,
  input: TracedMessage,
  table: MessageTable,
): boolean {
  if (isInternal(input)) {
    return table.contentOf(input) === table.contentOf(request);
  }
  // `contentOf` strips bookkeeping from messages between nodes but not from a
  // client's request, so the two are not comparable. Look for each value.
  const clientValues = Object.values(dataOf(input.body));
  return clientValues.every((value) => contains(request.body, value));
}
