/** The checker for logs. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup, groupBy } from "../../util/group_by.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import {
  byShape,
  finding,
  keyProblem,
  type Problem,
  problem,
  undecided,
  valuesOf,
} from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { processOf } from "./incarnations.ts";

/** The message at an offset, and the operation that returned it. */
interface Seen {
  value: string;
  entry: HistoryEntry;
}
type StartOf = (offsets: { requested: number; first: number }) => number;
/** The sends of each message. Interventions may send one more than once. */
type Sends = ReadonlyMap<string, readonly HistoryEntry[]>;
type Logs = ReadonlyMap<string, ReadonlyMap<number, Seen>>;
type Offsets = Record<string, number>;
type Pairs = [offset: number, msg: unknown][];
type Messages = Record<string, Pairs>;
/** The messages that one poll returned for one key. */
type Batch = [poll: HistoryEntry, key: string, pairs: Pairs];

/**
 * Checks the logs of Maelstrom's workload `kafka`: one log for each key, with a
 * message at each offset.
 *
 * - `shape`: replies have the right fields.
 * - `unrequested`: replies have no keys that were not requested. Maelstrom doesn't
 *   check this.
 * - `offsets`: an offset always has the same message.
 * - `duplicates`: a message that was sent once has one offset.
 * - `unsent`: polls return only messages that were sent to that key before, and
 *   whose send did not fail.
 * - `order`: the offsets in a poll increase, and start at the requested one or
 *   later. The offsets of successive sends to a node increase, too.
 * - `skipped`: a poll omits no known message between the requested offset and its
 *   last one, so that a client that continues from there misses none.
 * - `lost`: the final polls of each node return all confirmed messages. They
 *   continue until no more messages come.
 * - `committed`: a node reports only offsets that a client has committed, or 0. Until
 *   it restarts, it reports none below one that it has confirmed or reported before.
 *   At the end, all nodes report the same offsets, none below a confirmed one.
 *
 * @param history Operations with these fields:
 *   - `send`: the log is `key`, the message `value`, and the offset the result.
 *   - `poll` and `commit`: the offsets are `value`, by log.
 *   - `committed`: the logs are `value`, and their offsets the result.
 */
export function checkLogs(history: readonly HistoryEntry[]): Finding[] {
  return checkLogsFrom(history, ({ requested }) => requested);
}

/**
 * Like {@linkcode checkLogs}.
 *
 * @param startOf Returns the offset from which a poll must skip nothing.
 */
export function checkLogsFrom(
  history: readonly HistoryEntry[],
  startOf: StartOf,
): Finding[] {
  const { ok, malformed } = byShape(history, hasShape, operation);
  const batches = ok.flatMap(batchesOf);
  const sends = groupBy(
    history.filter(({ f }) => f === "send"),
    ({ key, value }) => messageId(key, value),
  );
  const { logs, offsets, duplicates } = logsOf(sends, ok);
  const { lost, isDecided } = checkLost(history, ok);
  const problems = {
    shape: malformed,
    unrequested: [...checkRequested(ok)],
    offsets,
    duplicates,
    unsent: [...checkSent(batches, sends)],
    order: [...checkPollOrder(batches), ...checkSendOrder(ok)],
    skipped: [...checkSkipped(batches, logs, startOf)],
    lost,
    committed: [
      ...checkCommitted(ok, history),
      ...checkFinallyCommitted(ok),
      ...checkCommittedBefore(ok),
    ],
  };
  return Object.entries(problems).flatMap(([check, found]) =>
    check === "lost" && found.length === 0 && !isDecided
      ? undecided(
        check,
        "no node answered its final polls until there was nothing more",
        "no-final-read",
      )
      : finding(check, found, `${ok.length} operations`)
  );
}

/**
 * Returns the delay of each poll, in ms: the age of the oldest confirmed message
 * that it should have returned after its last one, or 0.
 *
 * @param history A history for {@linkcode checkLogs}.
 */
export function pollsBehind(history: readonly HistoryEntry[]): number[] {
  const { ok } = byShape(history, hasShape, operation);
  const sends = groupBy(
    ok.filter(({ f }) => f === "send"),
    ({ key }) => key as string,
  );
  return ok.filter(({ f, final, probe }) => f === "poll" && !final && !probe)
    .map(({ value, result, invokedAt }) => {
      let oldest = invokedAt;
      for (const [key, from] of Object.entries(value as Offsets)) {
        const last = (result as Messages)[key]?.at(-1)?.[0] ?? -1;
        for (const { result: offset, completedAt } of sends.get(key) ?? []) {
          if ((offset as number) < from || (offset as number) <= last) continue;
          oldest = Math.min(oldest, completedAt);
        }
      }
      return invokedAt - oldest;
    });
}

/** Returns the next offset. One that a number would round is a bigint. */
export function offsetAfter(offset: number | bigint): number | bigint {
  return typeof offset === "bigint" ? offset + 1n : offset + 1;
}

function operation({ index, f, node }: HistoryEntry): string {
  const name = f === "committed" ? "list of committed offsets" : f;
  return `operation ${index}, a ${name} at ${node},`;
}

function hasShape({ f, result }: HistoryEntry): boolean {
  const isInteger = (value: unknown) =>
    Number.isSafeInteger(value) || typeof value === "bigint";
  const isOffset = (offset: unknown) =>
    isInteger(offset) && (offset as number) >= 0;
  if (f === "send") return isOffset(result);
  if (f === "commit") return true;
  if (typeof result !== "object" || result === null || Array.isArray(result)) {
    return false;
  }
  return Object.values(result).every((told) =>
    f === "poll"
      ? told === null ||
        Array.isArray(told) &&
          told.every((pair) =>
            Array.isArray(pair) && pair.length === 2 && isOffset(pair[0])
          )
      : isInteger(told)
  );
}

/** Returns the keys in the request of a `poll` or `committed`. */
function requestedKeys({ f, value }: HistoryEntry): string[] {
  return f === "poll" ? Object.keys(value as Offsets) : value as string[];
}

function* checkRequested(ok: readonly HistoryEntry[]): Generator<Problem> {
  for (const entry of ok) {
    const { f, index, node, request, result } = entry;
    if (f !== "poll" && f !== "committed") continue;
    const requested = requestedKeys(entry);
    const key = Object.keys(result as Offsets)
      .find((key) => !requested.includes(key));
    if (key === undefined) continue;
    const type = request?.type ?? f;
    const keys = requested.map((key) => `"${key}"`).join(", ") || "none";
    const text =
      `${node}'s reply to operation ${index}, ${type}, has key "${key}", but the requested keys are: ${keys}`;
    yield problem("malformed-result", [entry], text, { keys: [key] });
  }
}

/** Returns the messages of a key in a poll. Maelstrom accepts `null` for an empty list. */
function pairsOf({ result }: HistoryEntry, key: string): Pairs {
  return (result as Messages)[key] ?? [];
}

/** Splits a poll by its keys. Other operations have no batches. */
function batchesOf(entry: HistoryEntry): Batch[] {
  const keys = entry.f === "poll" ? Object.keys(entry.result as Messages) : [];
  return keys.map((key) => [entry, key, pairsOf(entry, key)]);
}

/** Returns the offsets that a `commit` has sent, or that a `committed` has returned. */
function offsetsOf({ f, value, result }: HistoryEntry): Offsets {
  return (f === "commit" ? value : result) as Offsets;
}

/** Identifies a message and its log. JSON has no spaces between values. */
function messageId(key: unknown, message: unknown): string {
  return `${canonical(message)} ${key}`;
}

/** Returns the known messages of each log by offset, and the conflicts between them. */
function logsOf(
  sends: Sends,
  ok: readonly HistoryEntry[],
): { logs: Logs; offsets: Problem[]; duplicates: Problem[] } {
  const offsets: Problem[] = [];
  const duplicates: Problem[] = [];
  const logs = new Map<string, Map<number, Seen>>();
  const places = new Map<string, Map<number, HistoryEntry>>();
  const see = (
    key: string,
    offset: number,
    msg: unknown,
    entry: HistoryEntry,
  ) => {
    const log = getOrInsert(logs, key, () => new Map<number, Seen>());
    const value = canonical(msg);
    const seen = getOrInsert(log, offset, () => ({ value, entry }));
    if (seen.value !== value) {
      const text = seen.entry.f === "send" && entry.f === "send"
        ? `messages ${seen.value} and ${value} of key "${key}" both got offset ${offset}, in operations ${seen.entry.index} and ${entry.index}`
        : `offset ${offset} of key "${key}" has ${seen.value} in operation ${seen.entry.index}, but ${value} in operation ${entry.index}`;
      const both = [entry, seen.entry];
      const values = valuesOf(value, seen.value);
      offsets.push(keyProblem("disagreement", both, text, key, values));
    }
    const message = messageId(key, msg);
    const known = getOrInsert(places, message, () => new Map());
    if (known.has(offset)) return;
    const [[other, before] = []] = known;
    known.set(offset, entry);
    if (before === undefined) return;
    const possible = sends.get(message)?.filter((one) => one.status !== "fail");
    if (known.size <= (possible?.length ?? 0)) return;
    const text =
      `${value} of key "${key}" has offset ${other} in operation ${before.index}, but ${offset} in operation ${entry.index}`;
    duplicates.push(keyProblem("duplicate", [entry, before], text, key, [msg]));
  };
  for (const entry of ok) {
    if (entry.f === "send") {
      see(entry.key as string, entry.result as number, entry.value, entry);
    }
    for (const [, key, pairs] of batchesOf(entry)) {
      for (const [offset, msg] of pairs) see(key, offset, msg, entry);
    }
  }
  return { logs, offsets, duplicates };
}

function* checkSent(batches: Batch[], sends: Sends): Generator<Problem> {
  for (const [poll, key, pairs] of batches) {
    for (const [, msg] of pairs) {
      const all = sends.get(messageId(key, msg)) ?? [];
      const sent = all.filter(({ invokedAt }) => invokedAt <= poll.completedAt);
      if (sent.some(({ status }) => status !== "fail")) continue;
      const failed = sent.slice(0, 1);
      const why = failed[0]
        ? `operation ${failed[0].index} failed to send`
        : `nobody sent${all.length === 0 ? "" : " before"}`;
      const what = `${operation(poll)} has ${canonical(msg)} of key "${key}"`;
      const text = `${what}, which ${why}`;
      yield keyProblem("unsent-value", [poll, ...failed], text, key, [msg]);
    }
  }
}

function* checkPollOrder(batches: Batch[]): Generator<Problem> {
  for (const [poll, key, pairs] of batches) {
    let least = (poll.value as Offsets)[key] ?? 0;
    for (const [offset] of pairs) {
      if (offset < least) {
        const what = `${operation(poll)} has offset ${offset} of key "${key}"`;
        const text = `${what} where it is to be ${least} or more`;
        yield keyProblem("wrong-order", [poll], text, key, [offset]);
      }
      least = offsetAfter(offset) as number;
    }
  }
}

function* checkSendOrder(ok: readonly HistoryEntry[]): Generator<Problem> {
  const earlier = new Map<string, HistoryEntry[]>();
  for (const send of ok) {
    const { f, key, result: offset, incarnation, invokedAt } = send;
    if (f !== "send" || incarnation === undefined) continue;
    const place = `${processOf(send)} ${canonical(key)}`;
    const before = earlier.get(place)?.find(({ completedAt, result }) =>
      completedAt < invokedAt && (result as number) >= (offset as number)
    );
    addToGroup(earlier, place, send);
    if (before === undefined) continue;
    const what = `${operation(send)} got offset ${offset} of key "${key}"`;
    const text =
      `${what}, after operation ${before.index} had got ${before.result} there`;
    const values = [offset, before.result];
    yield keyProblem("wrong-order", [send, before], text, key, values);
  }
}

function* checkSkipped(
  batches: Batch[],
  logs: Logs,
  startOf: StartOf,
): Generator<Problem> {
  for (const [poll, key, pairs] of batches) {
    const requested = (poll.value as Offsets)[key];
    if (requested === undefined || pairs.length === 0) continue;
    const from = startOf({ requested, first: pairs[0]![0] });
    const to = pairs.at(-1)![0];
    const has = new Set(pairs.map(([offset]) => offset));
    for (const [offset, { value, entry }] of logs.get(key) ?? []) {
      if (offset < from || offset > to || has.has(offset)) continue;
      const what = `${operation(poll)} skips message ${value} of key "${key}"`;
      const text =
        `${what}, to which operation ${entry.index} gave offset ${offset}`;
      const values = valuesOf(value);
      yield keyProblem("missing-values", [poll, entry], text, key, values);
      break;
    }
  }
}

/**
 * Checks the final polls of each node.
 *
 * @returns `isDecided` is whether at least one log with confirmed messages was polled to its end, or there is none.
 */
function checkLost(
  history: readonly HistoryEntry[],
  ok: readonly HistoryEntry[],
): { lost: Problem[]; isDecided: boolean } {
  const lost: Problem[] = [];
  const sends = groupBy(
    ok.filter(({ f, probe }) => f === "send" && !probe),
    ({ key }) => key as string,
  );
  const polls = history.filter(({ f, final }) => f === "poll" && final);
  const answered = new Set(ok);
  let isDecided = sends.size === 0;
  for (const [node, ofNode] of groupBy(polls, ({ node }) => node)) {
    const byKey = new Map<string, HistoryEntry[]>();
    for (const poll of ofNode) {
      for (const key of requestedKeys(poll)) addToGroup(byKey, key, poll);
    }
    for (const [key, confirmed] of sends) {
      const ofKey = byKey.get(key) ?? [];
      const last = ofKey.at(-1);
      if (last === undefined || !answered.has(last)) continue;
      if (requestedKeys(last).some((key) => pairsOf(last, key).length > 0)) {
        continue; // there may be more
      }
      isDecided = true;
      const from = (ofKey[0]!.value as Offsets)[key]!;
      const polled = new Set(
        ofKey.filter((poll) => answered.has(poll))
          .flatMap((poll) => pairsOf(poll, key))
          .map(([offset]) => offset),
      );
      for (const send of confirmed) {
        const { value, result, index } = send;
        if ((result as number) < from || polled.has(result as number)) continue;
        const what = `${node}'s final polls lack ${canonical(value)}`;
        const text =
          `${what}, which operation ${index} sent to offset ${result} of key "${key}"`;
        const both = [last, send];
        lost.push(keyProblem("missing-values", both, text, key, [value]));
      }
    }
  }
  return { lost, isDecided };
}

function* checkCommitted(
  ok: readonly HistoryEntry[],
  history: readonly HistoryEntry[],
): Generator<Problem> {
  /** The time of the first commit, by key and offset. */
  const committedAt = new Map<string, number>();
  for (const { f, status, value, invokedAt } of history) {
    if (f !== "commit" || status === "fail") continue;
    for (const [key, offset] of Object.entries(value as Offsets)) {
      const place = `${offset} ${key}`;
      const first = committedAt.get(place) ?? Infinity;
      committedAt.set(place, Math.min(first, invokedAt));
    }
  }
  for (const entry of ok.filter(({ f }) => f === "committed")) {
    for (const [key, offset] of Object.entries(entry.result as Offsets)) {
      if (offset <= 0) continue; // no offset is known
      const tried = committedAt.get(`${offset} ${key}`) ?? Infinity;
      if (tried <= entry.completedAt) continue;
      const what = `${operation(entry)} says ${offset} of key "${key}"`;
      const text = `${what}, which nobody committed`;
      yield keyProblem("unsent-value", [entry], text, key, [offset]);
    }
  }
}

/** Checks that a process never reports a lower offset than it has confirmed or reported before. */
function* checkCommittedBefore(
  ok: readonly HistoryEntry[],
): Generator<Problem> {
  /** The offsets so far, by process and key. */
  const before = new Map<string, { offset: number; entry: HistoryEntry }[]>();
  for (const entry of ok) {
    const { f, incarnation, invokedAt } = entry;
    if (f !== "commit" && f !== "committed" || incarnation === undefined) {
      continue;
    }
    const place = (key: string) => `${processOf(entry)} ${key}`;
    for (const key of f === "committed" ? requestedKeys(entry) : []) {
      const last = offsetsOf(entry)[key];
      const higher = before.get(place(key))?.find((earlier) =>
        earlier.entry.completedAt < invokedAt && earlier.offset > (last ?? -1)
      );
      if (higher === undefined) continue;
      const what = `${operation(entry)} says ${last ?? "nothing"}`;
      const text =
        `${what} of key "${key}", after operation ${higher.entry.index} had it at ${higher.offset}`;
      const values = [last ?? null, higher.offset];
      yield keyProblem("stale-read", [entry, higher.entry], text, key, values);
      break;
    }
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      addToGroup(before, place(key), { offset, entry });
    }
  }
}

/** Checks that all nodes know all committed offsets at the end. */
function* checkFinallyCommitted(
  ok: readonly HistoryEntry[],
): Generator<Problem> {
  const least = new Map<string, { offset: number; entry: HistoryEntry }>();
  const isFinalList = ({ f, final }: HistoryEntry) =>
    f === "committed" && final;
  for (const entry of ok) {
    if (entry.f !== "commit" && !isFinalList(entry)) continue;
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      if (offset > (least.get(key)?.offset ?? -1)) {
        least.set(key, { offset, entry });
      }
    }
  }
  for (const final of ok.filter(isFinalList)) {
    for (const key of requestedKeys(final).filter((key) => least.has(key))) {
      const { offset, entry } = least.get(key)!;
      const said = offsetsOf(final)[key];
      if ((said ?? -1) >= offset) continue;
      const text = `${final.node}'s committed offset of key "${key}" is ${
        said ?? "missing"
      } at the end, but ${entry.node} confirmed ${offset} in operation ${entry.index}`;
      const values = [said ?? null, offset];
      yield keyProblem("stale-read", [final, entry], text, key, values);
    }
  }
}
