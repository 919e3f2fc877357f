/** Selects the messages that a node sent while it served an operation. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Mark, Role } from "../../../testing/explain/pointers.ts";
import { mark } from "../../../testing/explain/causes/marks.ts";
import {
  type Access,
  findWriteOfSameValue,
} from "../../../testing/explain/detectors/stores/accesses.ts";
import { findWrongValues } from "../../../testing/explain/messages/focus.ts";
import {
  isStore,
  linkOf,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import {
  contains,
  containsUnderKey,
  guessKeyName,
  hasData,
  toExactContentKey,
} from "../../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";

/** Up to this many similar calls are not folded. */
const MAX_ALIKE = 3;

export interface CallMarks {
  /** The requests to peers, then the writes and the calls that failed. The latest come first. */
  decisive: Mark[];
  others: Mark[];
  /** The write whose value the node read last. If it found none: the last write of that key, in any store. */
  earlier: Mark[];
}

export function callMarks(
  entry: HistoryEntry,
  own: readonly TracedMessage[],
  subject: Subject,
  accesses: readonly Access[],
): CallMarks {
  const { table } = subject;
  const request = table.requestOf(entry);
  // Once its client has given up, the next request begins.
  const direct = (request ? callsDuring(request, own, subject) : [])
    .filter(({ sentMs }) => !entry.unanswered || sentMs < entry.completedAt);
  // A node may forward the operation to the owner of its key.
  const forwarded = direct.flatMap((call) =>
    table.roleOf(call.dest) === "node" ? callsDuring(call, [], subject) : []
  ).filter(({ dest }) => isStore(dest));
  const calls = folded([...direct, ...forwarded], subject);
  const marksOf = ([call, alike]: [TracedMessage, number[]]) => [
    ...mark(call, roleOf(call), { alike }),
    ...answerMarks(call, subject),
  ];
  const groups = groupBy(
    [...calls].reverse(),
    ([call]) => roleOf(call) !== "read" || !!table.errorOf(call),
  );
  const read = accesses.findLast(({ request, didWrite }) =>
    !didWrite && calls.has(request)
  );
  const hasItsKey = ({ body }: TracedMessage) =>
    canonical(body["key"]) === canonical(read?.request.body["key"]);
  const write = read && (findWriteOfSameValue(read) ??
    accesses.findLast(({ request, reply, didWrite }) =>
      didWrite && reply.m < read.reply.m && hasItsKey(request)
    ));
  const decisive = groups.get(true)?.sort(([a], [b]) =>
    Number(isStore(a.dest)) - Number(isStore(b.dest))
  );
  return {
    decisive: decisive?.flatMap(marksOf) ?? [],
    others: groups.get(false)?.flatMap(marksOf) ?? [],
    earlier: mark(write?.request, "write"),
  };
}

export function roleOf({ dest, body }: TracedMessage): Role {
  if (!isStore(dest)) return "call";
  return body.type === "read" ? "read" : "write";
}

/** Marks a peer's reply that has data, because its line may have computed the result. */
function answerMarks(call: TracedMessage, { table }: Subject): Mark[] {
  const reply = table.at(call.reply);
  return reply && hasData(reply) && table.roleOf(reply.src) === "node"
    ? mark(reply, "input")
    : [];
}

/**
 * Returns the messages that a request's receiver sent before its reply. If some
 * concern the problem's key, it leaves out those for other keys.
 *
 * @param own The calls that are known to belong to the request.
 */
function callsDuring(
  request: TracedMessage,
  own: readonly TracedMessage[],
  { table, operations, problem: { keys: [key] = [] } }: Subject,
): TracedMessage[] {
  const { m: first, reply: last = -1, dest: node, arrivedMs } = request;
  // A wrong reply can't depend on a peer that has not answered. An earlier write may spread through one.
  const isWrong = key === undefined ||
    table.operationOf(request) === operations[0];
  const needsAnswer = isWrong && !table.errorOf(request);
  const sent = table.internal.filter((one) =>
    first < one.m && one.m < last && one.src === node &&
    one.sentMs >= arrivedMs && !table.isAcknowledgement(one) &&
    (isStore(one.dest) || !needsAnswer || (one.reply ?? Infinity) < last)
  );
  const hasKey = (one: TracedMessage) =>
    isStore(one.dest)
      ? guessKeyName(one) === `${key}` ||
        valuesIn(one, table.at(one.reply)).some((value) =>
          !Array.isArray(value) && Object.hasOwn(Object(value), `${key}`)
        )
      : containsUnderKey(one.body, key);
  if (key !== undefined && sent.some(hasKey)) {
    return sent.filter((one) =>
      hasKey(one) || own.includes(one) && guessKeyName(one) === undefined
    );
  }
  return sent.filter((one) => isStore(one.dest) || key === undefined);
}

/** Returns the values that a request to a store has stored or read. */
function valuesIn(request: TracedMessage, reply?: TracedMessage): unknown[] {
  return [request.body["value"], request.body["to"], reply?.body["value"]];
}

/**
 * Drops exact repeats. Of many similar calls, it keeps the first, the last, and the first with a wrong value.
 *
 * @returns For each call that is kept, the numbers of the others that it stands for.
 */
function folded(
  calls: readonly TracedMessage[],
  subject: Subject,
): Map<TracedMessage, number[]> {
  const { table } = subject;
  const values = findWrongValues(subject);
  const shapeOf = (call: TracedMessage) =>
    canonical([
      call.src,
      call.body.type,
      canonical(call.body["key"]).replace(/\d+/g, ""),
      table.errorOf(call)?.["code"],
    ]);
  const hasValue = (call: TracedMessage) =>
    values.some((value) =>
      contains(valuesIn(call, table.at(call.reply)), value)
    );
  const contentOf = (call: TracedMessage) =>
    linkOf(call) +
    [call, table.at(call.reply) ?? call].map((one) =>
      isStore(one.dest) ? table.contentOf(one) : toExactContentKey(one)
    );
  const counts = [...groupBy(calls, shapeOf).values()].flatMap((group) => {
    const different = [...groupBy(group, contentOf).values()].map(([one]) =>
      one!
    );
    const kept = different.length <= MAX_ALIKE ? different : [
      ...new Set([
        group[0]!,
        group.find(hasValue) ?? group[0]!,
        group.at(-1)!,
      ]),
    ];
    const rest = group.filter((call) => !kept.includes(call)).map(({ m }) => m);
    return kept.map((
      call,
      i,
    ): [TracedMessage, number[]] => [call, i === 0 ? rest : []]);
  });
  return new Map(counts.sort(([a], [b]) => a.m - b.m));
}
