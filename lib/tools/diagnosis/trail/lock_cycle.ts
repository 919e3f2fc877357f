/**
 * Finds two transactions that wait for each other's locks in a store. A lock is
 * a key that one `cas` has changed, and on which another `cas` then keeps failing.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import {
  type Access,
  isConflict,
  toStoreKey,
} from "../../../testing/causes/detectors/stores/accesses.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import { guessKeyName } from "../../../testing/causes/messages/relevance.ts";
import { isSentWhileServing } from "../../../testing/causes/messages/serving.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import type { Owners } from "../owners.ts";

/** A lock that one transaction holds, and that the other one fails to get. */
export interface HeldLock {
  holder: HistoryEntry;
  waiter: HistoryEntry;
  /** The `cas` that took the lock. */
  taken: TracedMessage;
  /** The attempts that failed while both transactions were open. */
  refused: NonEmpty<TracedMessage>;
}

/** The lock of the failed transaction, and that of its rival. */
export type LockCycle = readonly [own: HeldLock, rivals: HeldLock];

/** A successful `cas`, and the conflicts that it has caused. */
interface Contest {
  taken: TracedMessage;
  refused: readonly TracedMessage[];
}

/** Returns the cycle in which the problem's first transaction waits, if there is one. */
export function findLockCycle(
  subject: Subject,
  accesses: readonly Access[],
  owners: Owners,
): LockCycle | undefined {
  const { table, history, operations: [failed] } = subject;
  if (table.dataKind !== "transactions") return undefined;
  if (failed === undefined || failed.status === "ok") return undefined;
  const contests = listContests(accesses);
  const own = selectLongestPerKey(
    contests.filter(({ taken }) => maySend(failed, taken, table)),
  );
  const awaited = selectLongestPerKey(
    contests.filter(({ refused }) =>
      refused.some((call) => maySend(failed, call, table))
    ),
  );
  for (const theirs of awaited) {
    const rival = history.find((entry) =>
      entry !== failed && maySend(entry, theirs.taken, table)
    );
    if (rival === undefined) continue;
    const cycle = own
      .map((ours) => toCycle([failed, rival], [ours, theirs], table))
      .find((locks) =>
        locks && involvesNoThird(locks, accesses, subject) &&
        hasCertainHolders(locks, owners)
      );
    if (cycle) return cycle;
  }
  return undefined;
}

/** Whether a transaction was open at a call's node, and has the call's key. */
function maySend(
  entry: HistoryEntry,
  call: TracedMessage,
  table: MessageTable,
): boolean {
  return isSentWhileServing(call, entry, table) && positionIn(entry, call) >= 0;
}

/** Returns each successful `cas` after which another `cas` on its key failed. */
function listContests(accesses: readonly Access[]): Contest[] {
  const conflicts = accesses.filter(isConflict);
  return [...groupBy(conflicts, ({ lastWrite }) => lastWrite?.request)]
    .flatMap(([taken, group]) =>
      taken?.body.type === "cas"
        ? { taken, refused: group.map(({ request }) => request) }
        : []
    );
}

/** Keeps the contest with the most conflicts for each key, because a deadlock lasts. */
function selectLongestPerKey(contests: readonly Contest[]): Contest[] {
  const sorted = contests.toSorted((a, b) =>
    b.refused.length - a.refused.length
  );
  return [...groupBy(sorted, ({ taken }) => toStoreKey(taken)).values()]
    .map(([longest]) => longest);
}

/** Returns the cycle of two locks, if each transaction kept failing at the other's lock at the same time. */
function toCycle(
  [first, second]: readonly [HistoryEntry, HistoryEntry],
  [ours, theirs]: readonly [Contest, Contest],
  table: MessageTable,
): LockCycle | undefined {
  const bothTaken = Math.max(ours.taken.m, theirs.taken.m);
  const toLock = (
    holder: HistoryEntry,
    waiter: HistoryEntry,
    { taken, refused: all }: Contest,
  ): HeldLock | undefined => {
    const heldUntil = table.replyTo(holder)?.m ?? Infinity;
    const refused = all.filter((call) =>
      bothTaken < call.m && call.m < heldUntil && maySend(waiter, call, table)
    );
    return isNonEmpty(refused) ? { holder, waiter, taken, refused } : undefined;
  };
  const own = toLock(first, second, ours);
  const rivals = toLock(second, first, theirs);
  if (!own || !rivals || ours === theirs) return undefined;
  const startsBeforeEnd = (a: HeldLock, b: HeldLock) =>
    a.refused[0].m < lastItem(b.refused).m;
  const overlaps = startsBeforeEnd(own, rivals) && startsBeforeEnd(rivals, own);
  return overlaps ? [own, rivals] : undefined;
}

/** Whether no third transaction may have taken either lock, or made all attempts at it. */
function involvesNoThird(
  [own, rivals]: LockCycle,
  accesses: readonly Access[],
  { history, table }: Subject,
): boolean {
  const thirds = history.filter((entry) =>
    entry !== own.holder && entry !== rivals.holder
  );
  const isFromPair = (call: TracedMessage) =>
    !thirds.some((entry) => maySend(entry, call, table));
  const isWanted = ({ taken, waiter, refused }: HeldLock, held: HeldLock) => {
    const key = toStoreKey(taken);
    // The first attempts may have failed at an earlier holder's lock.
    const attempts = accesses
      .filter((access) => access.storeKey === key && isConflict(access))
      .map(({ request }) => request)
      .filter((call) => maySend(waiter, call, table));
    // The next step after taking a lock belongs to that lock's holder.
    return attempts.some(({ after }) => after === held.taken.reply) ||
      [...attempts.slice(0, 1), refused[0]].some(isFromPair);
  };
  return isFromPair(own.taken) && isFromPair(rivals.taken) &&
    isWanted(own, rivals) && isWanted(rivals, own);
}

/**
 * Whether it is clear which transaction holds which lock. The calls of one node
 * don't say which request they serve. There, each transaction must name its own
 * lock first, and the calls with a certain owner must show that the program takes
 * its locks in that order.
 */
function hasCertainHolders([own, rivals]: LockCycle, owners: Owners): boolean {
  if (own.holder.node !== rivals.holder.node) return true;
  const writes = [...owners].filter(([{ body }]) => body.type === "cas");
  const knownOrders = [...groupBy(writes, ([, owner]) => owner)]
    .map(([owner, calls]) => listPositions(owner, calls.map(([call]) => call)))
    .filter((positions) => positions.length > 1);
  const orders = [
    listPositions(own.holder, [own.taken, rivals.taken]),
    listPositions(rivals.holder, [rivals.taken, own.taken]),
    ...knownOrders,
  ];
  const rises = (positions: readonly number[]) =>
    positions.every((position, i) => position > (positions[i - 1] ?? -1));
  return knownOrders.length > 0 && orders.every(rises);
}

/** Returns the positions of a transaction's keys, in the order of the first calls for them. */
function listPositions(
  entry: HistoryEntry,
  calls: readonly TracedMessage[],
): number[] {
  const positions = new Set(calls.map((call) => positionIn(entry, call)));
  return [...positions].filter((position) => position >= 0);
}

/** Returns the index of a transaction's first step with a call's key, or -1. */
function positionIn({ value }: HistoryEntry, call: TracedMessage): number {
  const steps: unknown[][] = Array.isArray(value) ? value : [];
  const name = guessKeyName(call);
  return steps.findIndex(([, key]) => `${key}` === name);
}

/** Marks the calls that took both locks, and the first attempt that failed at each. */
export function lockCycleMarks(cycle: LockCycle): Mark[] {
  return cycle.flatMap(({ holder, waiter, taken, refused }) => {
    const [attempt, ...retries] = refused;
    const holds = `taken for operation ${holder.index}`;
    const waits = `wanted by operation ${waiter.index}`;
    return [
      ...mark(attempt, "write", {
        label: { kind: "lock", text: waits },
        alike: retries.map(({ m }) => m),
      }),
      ...mark(taken, "write", { label: { kind: "lock", text: holds } }),
    ];
  });
}
