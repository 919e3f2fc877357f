/**
 * Selects the calls that may explain an operation's wrong result. A call is a
 * message that a node sent to a peer or a store while it served the operation.
 * Similar calls are folded: one example stands for the others.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import {
  type Access,
  findWriteOfSameValue,
  toStoreKey,
} from "../../../testing/causes/detectors/stores/accesses.ts";
import { findWrongValues } from "../../../testing/causes/messages/focus.ts";
import {
  isStore,
  linkOf,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import {
  contains,
  containsUnderKey,
  guessKeyName,
  hasData,
  isCollection,
  toExactContentKey,
} from "../../../testing/causes/messages/relevance.ts";
import { createServingTest } from "../../../testing/causes/messages/serving.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import type { Label, Mark, Role } from "../../../testing/causes/pointers.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { hasOwnData } from "../own_data.ts";

/** Among similar calls, up to this many different ones are all shown. */
const MAX_EXAMPLES = 3;

/** The marks of an operation's calls. In each list, the latest call comes first. */
export interface CallMarks {
  /** The writes that stored the operation's own value, if results disagree about it. */
  contested: Mark[];
  /** The requests to peers, followed by the writes and the failed reads of stores. */
  decisive: Mark[];
  /** The successful reads from stores. */
  reads: Mark[];
  /**
   * The write whose value the node read last. If no write stored that value,
   * this is the last write of the same key in any store.
   */
  earlierWrite: Mark[];
}

/** A call, and the numbers of the similar calls that it stands for. */
interface FoldedCall {
  call: TracedMessage;
  alike: number[];
}

/**
 * Marks the calls that a node made for an operation.
 *
 * @param ownCalls The calls that certainly belong to the operation.
 * @param accesses All accesses to stores during the run.
 */
export function callMarks(
  operation: HistoryEntry,
  ownCalls: readonly TracedMessage[],
  subject: Subject,
  accesses: readonly Access[],
): CallMarks {
  const { table } = subject;
  const allCalls = listCalls(operation, ownCalls, subject);
  const calls = foldCalls(allCalls, subject);
  const latestFirst = calls.toReversed();
  const isSuccessfulRead = ({ call }: FoldedCall) =>
    classifyCall(call) === "read" && !table.errorOf(call);
  const decisive = latestFirst.filter((folded) => !isSuccessfulRead(folded));
  const toPeers = decisive.filter(({ call }) => !isStore(call.dest));
  const toStores = decisive.filter(({ call }) => isStore(call.dest));
  const toMarks = ({ call, alike }: FoldedCall) => [
    ...mark(call, classifyCall(call), { alike }),
    ...markPeerReply(call, subject),
  ];
  const shown = new Set(calls.map(({ call }) => call));
  return {
    contested: markContestedWrites(operation, allCalls, subject),
    decisive: [...toPeers, ...toStores].flatMap(toMarks),
    reads: latestFirst.filter(isSuccessfulRead).flatMap(toMarks),
    earlierWrite: mark(findEarlierWrite(shown, accesses)?.request, "write"),
  };
}

/**
 * Marks the writes that stored a value from an operation, if the problem is about
 * that value. Later writes of the same key may only have kept it.
 */
function markContestedWrites(
  operation: HistoryEntry,
  calls: readonly TracedMessage[],
  subject: Subject,
): Mark[] {
  const { table, problem: { keys: [key] = [] } } = subject;
  const values = findWrongValues(subject)
    .filter((value) => containsUnderKey(operation.request, key, value));
  const writes = calls.filter((call) =>
    classifyCall(call) === "write" && call.reply !== undefined &&
    !table.errorOf(call) && values.some((value) => addsValue(call, value))
  );
  const firstWrites = [...groupBy(writes, toStoreKey).values()]
    .map(([first]) => first);
  const hasFailed = table.replyTo(operation)?.body.type === "error";
  const text = `stored, but operation ${operation.index} then failed`;
  // Of several writes, one may be a counter that equals the value by chance.
  const label: Label | undefined = hasFailed && firstWrites.length === 1
    ? { kind: "stored-in-vain", text }
    : undefined;
  return firstWrites.flatMap((write) => mark(write, "write", { label }));
}

/** Whether a write's new value has a value more often than the one that it replaces, if it names that. */
function addsValue({ body }: TracedMessage, value: unknown): boolean {
  const countIn = (part: unknown): number =>
    isCollection(part)
      ? Object.values(part).reduce((sum, item) => sum + countIn(item), 0)
      : Number(part === value);
  return countIn(body["to"] ?? body["value"]) > countIn(body["from"]);
}

/** Returns the role of a node's call to a peer or a service. */
export function classifyCall({ dest, body }: TracedMessage): Role {
  if (!isStore(dest)) return "call";
  return body.type === "read" ? "read" : "write";
}

/**
 * Returns the calls of an operation's node, and the store accesses of the peers
 * that it called.
 */
function listCalls(
  operation: HistoryEntry,
  ownCalls: readonly TracedMessage[],
  subject: Subject,
): TracedMessage[] {
  const { table } = subject;
  const request = table.requestOf(operation);
  if (request === undefined) return [];
  const direct = listCallsDuring(request, ownCalls, subject);
  // A node may forward the operation to the owner of its key.
  const forwarded = direct
    .filter(({ dest }) => table.roleOf(dest) === "node")
    .flatMap((call) => listCallsDuring(call, [], subject))
    .filter(({ dest }) => isStore(dest));
  return [...direct, ...forwarded];
}

/** Finds the write behind the last read among some calls. */
function findEarlierWrite(
  calls: ReadonlySet<TracedMessage>,
  accesses: readonly Access[],
): Access | undefined {
  const read = accesses.findLast(({ request, didWrite }) =>
    !didWrite && calls.has(request)
  );
  if (read === undefined) return undefined;
  const key = canonical(read.request.body["key"]);
  const isEarlierWriteOfKey = ({ request, reply, didWrite }: Access) =>
    didWrite && reply.m < read.reply.m &&
    canonical(request.body["key"]) === key;
  return findWriteOfSameValue(read) ?? accesses.findLast(isEarlierWriteOfKey);
}

/** Marks a peer's reply that has data. The source line that sent the reply may have computed the wrong result. */
function markPeerReply(call: TracedMessage, { table }: Subject): Mark[] {
  const reply = table.at(call.reply);
  return reply && hasData(reply) && table.roleOf(reply.src) === "node"
    ? mark(reply, "input")
    : [];
}

/**
 * Returns the calls that a request's receiver made before its reply, and that
 * may bear on the problem.
 *
 * @param ownCalls The calls that certainly belong to the request.
 */
function listCallsDuring(
  request: TracedMessage,
  ownCalls: readonly TracedMessage[],
  subject: Subject,
): TracedMessage[] {
  const { table, problem } = subject;
  const reply = table.at(request.reply);
  if (reply === undefined) return [];
  const key = problem.keys?.[0];
  const mayServe = createServingTest(request, table);
  const keepsUnanswered = canDependOnSilentPeer(request, subject);
  const wasAnswered = (call: TracedMessage) =>
    call.reply !== undefined && call.reply < reply.m;
  // A store may have applied a call even if its answer never came.
  const mayMatter = (call: TracedMessage) =>
    wasAnswered(call) || isStore(call.dest) || keepsUnanswered;
  const calls = table.internal
    .filter((call) => mayServe(call) && !table.isAcknowledgement(call))
    .filter(mayMatter);
  return key === undefined ? calls : narrowToKey(calls, key, ownCalls, subject);
}

/** Whether a call that a peer had not answered by the time of a request's reply may still bear on the problem. */
function canDependOnSilentPeer(
  request: TracedMessage,
  { table, operations: [faultyOperation], problem }: Subject,
): boolean {
  // The missing answer may be the reason for an error.
  if (table.errorOf(request)) return true;
  // In a user's workload, the reaction to a timeout may be the mistake.
  if (hasOwnData({ table })) return true;
  // Without a key, any request may be the one with the wrong result, and that
  // result was computed without the answer.
  if (problem.keys?.[0] === undefined) return false;
  // Any other operation on the key is an earlier one, whose write may still
  // spread through the peer.
  return table.operationOf(request) !== faultyOperation;
}

/**
 * Keeps the calls that concern a key, and those of `ownCalls` that name no key.
 * If no call concerns the key, it keeps the calls to stores.
 */
function narrowToKey(
  calls: readonly TracedMessage[],
  key: unknown,
  ownCalls: readonly TracedMessage[],
  subject: Subject,
): TracedMessage[] {
  const hasKey = (call: TracedMessage) => concernsKey(call, key, subject);
  if (!calls.some(hasKey)) return calls.filter(({ dest }) => isStore(dest));
  const isOwnWithoutKey = (call: TracedMessage) =>
    ownCalls.includes(call) && guessKeyName(call) === undefined;
  return calls.filter((call) => hasKey(call) || isOwnWithoutKey(call));
}

function concernsKey(
  call: TracedMessage,
  key: unknown,
  { table }: Subject,
): boolean {
  if (!isStore(call.dest)) return containsUnderKey(call.body, key);
  const name = `${key}`;
  // A node may keep all keys in one map, under a single key of the store.
  const isMapWithKey = (value: unknown) =>
    !Array.isArray(value) && Object.hasOwn(Object(value), name);
  return guessKeyName(call) === name ||
    listStoredValues(call, table).some(isMapWithKey);
}

/** Returns the values that a request to a store has stored or read. */
function listStoredValues(call: TracedMessage, table: MessageTable): unknown[] {
  const reply = table.at(call.reply);
  return [call.body["value"], call.body["to"], reply?.body["value"]];
}

/** Reduces each group of similar calls to a few examples, in the order of their sending. */
function foldCalls(
  calls: readonly TracedMessage[],
  subject: Subject,
): FoldedCall[] {
  const groups = groupBy(calls, (call) => toSimilarityKey(call, subject.table));
  return [...groups.values()]
    .flatMap((group) => foldGroup(group, subject))
    .sort((a, b) => a.call.m - b.call.m);
}

/** Returns the examples of some similar calls. The first stands for all calls that are left out. */
function foldGroup(
  group: NonEmpty<TracedMessage>,
  subject: Subject,
): FoldedCall[] {
  const examples = selectExamples(group, subject);
  const omitted = group.filter((call) => !examples.includes(call));
  const alike = omitted.map(({ m }) => m);
  return examples.map((call, i) => ({ call, alike: i === 0 ? alike : [] }));
}

/**
 * Returns a key that is equal for similar calls. They have the same sender, type
 * and error, and their keys differ only in numbers, like "log-1" and "log-2".
 * In a user's workload any value may matter, so calls and replies must be the same.
 */
function toSimilarityKey(call: TracedMessage, table: MessageTable): string {
  if (hasOwnData({ table })) return toExchangeKey(call, table);
  const keyWithoutNumbers = canonical(call.body["key"]).replace(/\d+/g, "");
  const errorCode = table.errorOf(call)?.["code"];
  return canonical([call.src, call.body.type, keyWithoutNumbers, errorCode]);
}

/** Drops exact repeats. Of many different calls, it keeps the first, the first with a wrong value, and the last. */
function selectExamples(
  calls: NonEmpty<TracedMessage>,
  subject: Subject,
): TracedMessage[] {
  const { table } = subject;
  const byContent = groupBy(calls, (call) => toExchangeKey(call, table));
  if (byContent.size <= MAX_EXAMPLES) {
    return [...byContent.values()].map(([first]) => first);
  }
  const wrongValues = findWrongValues(subject);
  const withWrongValue = calls.find((call) =>
    wrongValues.some((value) => contains(listStoredValues(call, table), value))
  );
  const examples = new Set([calls[0], withWrongValue, lastItem(calls)]);
  return [...examples].filter((call) => call !== undefined);
}

/**
 * Returns a key that is equal for calls with the same sender, receiver, content
 * and reply.
 */
function toExchangeKey(call: TracedMessage, table: MessageTable): string {
  // A store ignores unknown fields, so its requests are compared only by the fields that it reads.
  const toComparisonKey = (message: TracedMessage) =>
    isStore(message.dest)
      ? table.contentOf(message)
      : toExactContentKey(message);
  const lastMessage = table.at(call.reply) ?? call;
  return `${linkOf(call)} ${toComparisonKey(call)} ${
    toComparisonKey(lastMessage)
  }`;
}
