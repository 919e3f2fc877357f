/**
 * Separates the payload of messages from their bookkeeping: constants,
 * addresses, counters and timestamps. That lets detectors recognize a repeated
 * message even if each copy has, say, a new sequence number.
 *
 * A field is a path into the bodies of one message type. A cell holds one
 * message's values ("parts") at that path. A link is a sender-receiver pair.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { type Cell, type Field, isNumeric } from "./fields.ts";
import type { Links } from "./links.ts";
import {
  isClient,
  linkOf,
  type TracedMessage,
  wasSentBefore,
} from "./message.ts";
import { dataOf } from "./relevance.ts";
import type { SetValues } from "./set_values.ts";

/** A hop count or a list of names has at most this many different values. */
const MAX_ROUTING_VALUES = 64;
/** The start of a date and time, such as "2024-05-17T09:30". */
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d/;
/** A Unix time from 2001 to 2065, in seconds, ms, µs or ns. */
const UNIX_TIME = /^[12]\d{9}(\d{3})*(\.\d+)?$/;
/** Digits that are not part of a name such as "n1". */
const NUMBERS = /\b\d+/g;
const DIGIT = /\d/;

/** The fields of a message that are not bookkeeping, by their paths. */
export type Payload = Record<string, unknown>;
type Payloads = Map<TracedMessage, Payload>;

/** The data that clients gave to the nodes. */
interface ClientInput {
  /** The requests that contain a number, which are assumed to supply data. */
  writes: TracedMessage[];
  /** How many numbers those requests contain in total. */
  numberCount: number;
}

/**
 * Returns the payload of each message among nodes and services. Messages that
 * contain only bookkeeping are omitted.
 */
export function extractPayloads(links: Links, values: SetValues): Payloads {
  const { fields, valueFields, isTraceable } = values;
  const payloads: Payloads = new Map();
  // Fields that are known to carry set values always count as payload.
  const knownFields = new Set(
    isTraceable ? valueFields.map(({ field }) => field) : [],
  );
  for (const field of knownFields) addField(payloads, field);

  const input = readClientInput(links.messages);
  for (const fieldsOfType of groupBy(fields, ({ type }) => type).values()) {
    const others = fieldsOfType.filter((field) => !knownFields.has(field));
    const carriesSetValues = others.length < fieldsOfType.length;
    const selected = carriesSetValues
      ? others.filter((field) => mayAffectRouting(field, links, payloads))
      : selectDataFields(others, input);
    for (const field of selected) addField(payloads, field);
  }
  return payloads;
}

function addField(payloads: Payloads, { path, cells }: Field): void {
  const name = path.join("");
  const createPayload = () => ({});
  for (const { message, parts } of cells) {
    getOrInsert(payloads, message, createPayload)[name] = parts;
  }
}

function readClientInput(messages: readonly TracedMessage[]): ClientInput {
  const input: ClientInput = { writes: [], numberCount: 0 };
  for (const message of messages) {
    if (!isClient(message.src)) continue;
    const numbers = canonical(dataOf(message.body)).match(NUMBERS);
    if (numbers === null) continue;
    input.writes.push(message);
    input.numberCount += numbers.length;
  }
  return input;
}

/**
 * Whether a field that accompanies set values may affect where the values are
 * forwarded. Examples are a list of visited nodes and a hop count.
 */
function mayAffectRouting(
  field: Field,
  links: Links,
  payloads: Payloads,
): boolean {
  const parts = [...distinctParts(field.cells)];
  if (parts.length > MAX_ROUTING_VALUES) return false;
  const isConstantPerLink = groupByLink(field.cells).every(areAllEqual);
  if (isConstantPerLink) return false;
  // A part without digits can't be a counter or a timestamp.
  const isName = (part: unknown) =>
    (typeof part === "string" && links.internalIds.has(part)) ||
    !DIGIT.test(`${part}`);
  if (parts.every(isName)) return true;
  return areConsecutive(parts.map(Number)) && !isTimestamp(field) &&
    behavesLikeHopCount(field, links, payloads);
}

function areConsecutive(distinct: readonly number[]): boolean {
  return Math.max(...distinct) - Math.min(...distinct) === distinct.length - 1;
}

/**
 * Whether a field counts hops, rather than attempts. Both kinds of count start
 * at the same number for every payload. But only a hop count can have the same
 * number twice for one payload on one link, because a retry increases the
 * number of attempts and not the number of hops.
 */
function behavesLikeHopCount(
  { cells }: Field,
  links: Links,
  payloads: Payloads,
): boolean {
  const payloadKey = ({ message }: Cell) => canonical(payloads.get(message));
  const byPayload = [...groupBy(cells, payloadKey).values()];
  const starts = distinctParts(byPayload.map(([first]) => first));
  // If the trace lacks the first messages, the real starts are unknown.
  const { completeFromMessage = 0 } = links.facts;
  const hasFirstMessages = completeFromMessage === 0;
  if (hasFirstMessages && starts.size > 1) return false;
  const repeatsNumber = (copies: readonly Cell[]) =>
    distinctParts(copies).size < copies.length;
  return byPayload.flatMap(groupByLink).some(repeatsNumber);
}

/** Selects the payload fields of a message type that carries no set values. */
function selectDataFields(
  fields: readonly Field[],
  { writes, numberCount }: ClientInput,
): Field[] {
  const varying = fields.filter((field) =>
    !isFixedBookkeeping(field, writes) && !isTimestamp(field)
  );
  const data = varying.filter((field) => !isCounter(field, numberCount));
  if (data.length > 0) return data;
  // Every varying field looks like a counter. Keep strings and lists, because
  // they may combine a counter with data.
  return varying.filter(({ cells }) => !cells.every(isSingleNumber));
}

/**
 * Whether a field is constant on each link, and can't be unchanged data: it is
 * empty, holds only the sender's or receiver's id, or stays the same after a
 * client has given the sender new data.
 */
function isFixedBookkeeping(
  field: Field,
  writes: readonly TracedMessage[],
): boolean {
  const cellsByLink = groupByLink(field.cells);
  if (!cellsByLink.every(areAllEqual)) return false;
  return field.cells.every(isEmptyOrAddress) ||
    cellsByLink.some((cells) => spansWrite(cells, writes));
}

/**
 * Whether a client sent a write to a node between that node's first and its
 * last message on a link.
 */
function spansWrite(
  cells: NonEmpty<Cell>,
  writes: readonly TracedMessage[],
): boolean {
  const first = cells[0].message;
  const last = lastItem(cells).message;
  return writes.some((write) =>
    write.dest === first.src && wasSentBefore(first, write) &&
    wasSentBefore(write, last)
  );
}

/** Whether the first part of every cell looks like a date or a Unix time. */
function isTimestamp({ cells }: Field): boolean {
  return cells.every(({ parts: [part] }) =>
    ISO_TIME.test(`${part}`) || UNIX_TIME.test(`${part}`)
  );
}

/**
 * Whether a field is a counter or a clock. On some link, it must have more
 * different values than the clients' input can explain. It must also have more
 * than half as many values as there are milliseconds in which it is sent.
 */
function isCounter(field: Field, clientNumberCount: number): boolean {
  // Without numbers from clients, there is no bound on the states of real data.
  if (clientNumberCount === 0) return false;
  // Real data has an initial state, and changes at most once for each number
  // that a client sent.
  const maxDataStates = clientNumberCount + 1;
  return groupByLink(field.cells).some((cells) => {
    const sendTimesMs = new Set(
      cells.map(({ message }) => Math.floor(message.sentMs)),
    );
    const versions = new Set(cells.map(({ parts }) => parts.join()));
    // A list that only rearranges the same items has no new state.
    const stateCount = Math.min(versions.size, distinctParts(cells).size);
    const exceedsClientInput = stateCount > maxDataStates;
    // A clock may tick only once per ms, so messages within one ms count once.
    const changesOften = stateCount > sendTimesMs.size / 2;
    return exceedsClientInput && changesOften;
  });
}

/** Whether each part is falsy, like 0, or is the sender's or receiver's id. */
function isEmptyOrAddress({ message: { src, dest }, parts }: Cell): boolean {
  return parts.every((part) => !part || part === src || part === dest);
}

function isSingleNumber({ parts }: Cell): boolean {
  return parts.length === 1 && isNumeric(parts[0]);
}

function groupByLink(cells: readonly Cell[]): NonEmpty<Cell>[] {
  return [...groupBy(cells, ({ message }) => linkOf(message)).values()];
}

function distinctParts(cells: readonly Cell[]): Set<unknown> {
  const distinct = new Set<unknown>();
  for (const { parts } of cells) {
    for (const part of parts) distinct.add(part);
  }
  return distinct;
}

function areAllEqual(cells: NonEmpty<Cell>): boolean {
  const first = cells[0].parts.join();
  return cells.every(({ parts }) => parts.join() === first);
}
