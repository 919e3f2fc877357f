/**
 * Finds two transactions that wait for each other's locks in a store. A lock is
 * a key that one `cas` has changed, and on which another `cas` then keeps failing.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import {
  type Access,
  isConflict,
} from "../../../testing/causes/detectors/stores/accesses.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import { guessKeyName } from "../../../testing/causes/messages/relevance.ts";
import { isSentWhileServing } from "../../../testing/causes/messages/serving.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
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

/** A successful write, and the conflicts that it has caused. */
interface Contest {
  key: string;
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
  const contests = listContests(accesses)
    .filter(({ key }) => keysOf(failed).includes(key));
  const mayTake = (entry: HistoryEntry, { key, taken }: Contest) =>
    keysOf(entry).includes(key) && isSentWhileServing(taken, entry, table);
  const own = contests.filter((contest) => mayTake(failed, contest));
  const awaited = contests.filter(({ refused }) =>
    refused.some((call) => isSentWhileServing(call, failed, table))
  );
  for (const theirs of awaited) {
    const [rival, other] = history.filter((entry) =>
      entry !== failed && mayTake(entry, theirs)
    );
    if (rival === undefined || other !== undefined) continue;
    const pair = [failed, rival] as const;
    const cycle = own.map((ours) => toCycle(pair, [ours, theirs], subject))
      .find((cycle) => cycle !== undefined);
    // The calls of one node don't say which request they serve.
    const isOnOneNode = failed.node === rival.node;
    if (cycle && (!isOnOneNode || locksInOrderOfRequest(owners))) return cycle;
  }
  return undefined;
}

/** Returns the writes after which a `cas` on the same key failed more than once. */
function listContests(accesses: readonly Access[]): Contest[] {
  const conflicts = accesses.filter(isConflict);
  return [...groupBy(conflicts, ({ lastWrite }) => lastWrite)]
    .flatMap(([write, group]) => {
      const key = write && guessKeyName(write.request);
      if (!write || key === undefined || group.length < 2) return [];
      const refused = group.map(({ request }) => request);
      return { key, taken: write.request, refused };
    });
}

/** Checks that each transaction names its own lock's key first, and keeps failing at the other lock. */
function toCycle(
  [first, second]: readonly [HistoryEntry, HistoryEntry],
  [ours, theirs]: readonly [Contest, Contest],
  { table }: Subject,
): LockCycle | undefined {
  const bothTaken = Math.max(ours.taken.m, theirs.taken.m);
  const toLock = (
    [holder, waiter]: readonly [HistoryEntry, HistoryEntry],
    { key, taken, refused }: Contest,
    wanted: Contest,
  ): HeldLock | undefined => {
    const keys = keysOf(holder);
    const isTakenFirst = keys.includes(key) &&
      keys.indexOf(key) < keys.indexOf(wanted.key);
    const heldUntil = table.replyTo(holder)?.m ?? Infinity;
    const [attempt, ...retries] = refused.filter((call) =>
      bothTaken < call.m && call.m < heldUntil &&
      isSentWhileServing(call, waiter, table)
    );
    if (!isTakenFirst || !attempt || retries.length === 0) return undefined;
    return { holder, waiter, taken, refused: [attempt, ...retries] };
  };
  const own = toLock([first, second], ours, theirs);
  const rivals = toLock([second, first], theirs, ours);
  return own && rivals && [own, rivals];
}

/** Whether the calls with a certain owner show that the program takes the keys in the order of a request. */
function locksInOrderOfRequest(owners: Owners): boolean {
  const writes = [...owners].filter(([{ body }]) => body.type === "cas");
  const transactions = [...groupBy(writes, ([, owner]) => owner)]
    .filter(([owner]) => keysOf(owner).length > 1);
  return transactions.length > 0 && transactions.every(([owner, calls]) => {
    const request = keysOf(owner);
    const names = new Set(calls.map(([call]) => guessKeyName(call) ?? ""));
    const positions = [...names].map((name) => request.indexOf(name))
      .filter((position) => position >= 0);
    return positions.every((position, i) =>
      position > (positions[i - 1] ?? -1)
    );
  });
}

/** Returns the distinct keys of a transaction, in the order of its steps. */
function keysOf({ value }: HistoryEntry): string[] {
  const steps: unknown[][] = Array.isArray(value) ? value : [];
  return [...new Set(steps.map(([, key]) => `${key}`))];
}

/** Marks the calls that took both locks, and the first attempt that failed at each. */
export function lockCycleMarks(cycle: LockCycle): Mark[] {
  return cycle.flatMap(({ holder, waiter, taken, refused }) => {
    const [attempt, ...retries] = refused;
    const holds = `taken for operation ${holder.index}`;
    const waits = `refused for operation ${waiter.index}`;
    return [
      ...mark(attempt, "write", {
        label: { kind: "lock", text: waits },
        alike: retries.map(({ m }) => m),
      }),
      ...mark(taken, "write", { label: { kind: "lock", text: holds } }),
    ];
  });
}
