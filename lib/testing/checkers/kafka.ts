/** The checker for logs. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup, groupBy } from "../../util/group_by.ts";
import {
  byShape,
  finding,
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
type Messages = Record<string, [offset: number, msg: unknown][]>;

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
  const polls = ok.filter(({ f }) => f === "poll");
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
    unsent: [...checkSent(polls, sends)],
    order: [...checkOrder(ok)],
    skipped: [...checkSkipped(polls, logs, startOf)],
    lost,
    committed: [...checkCommitted(ok, history)],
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
    yield problem(
      "malformed-result",
      [entry],
      `${node}'s reply to operation ${index}, ${type}, has key "${key}", but the requested keys are: ${keys}`,
      { keys: [key] },
    );
  }
}

/** Returns the messages of a poll. Maelstrom accepts `null` for an empty list. */
function messagesOf({ result }: HistoryEntry): Messages {
  const messages = result as Record<string, Messages[""] | null>;
  if (!Object.values(messages).includes(null)) return messages as Messages;
  return Object.fromEntries(
    Object.entries(messages).map(([key, pairs]) => [key, pairs ?? []]),
  );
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
    let log = logs.get(key);
    if (log === undefined) logs.set(key, log = new Map());
    const value = canonical(msg);
    const seen = log.get(offset);
    if (seen === undefined) log.set(offset, { value, entry });
    else if (seen.value !== value) {
      offsets.push(
        problem(
          "disagreement",
          [entry, seen.entry],
          seen.entry.f === "send" && entry.f === "send"
            ? `messages ${seen.value} and ${value} of key "${key}" both got offset ${offset}, in operations ${seen.entry.index} and ${entry.index}`
            : `offset ${offset} of key "${key}" has ${seen.value} in operation ${seen.entry.index}, but ${value} in operation ${entry.index}`,
          { keys: [key], values: valuesOf(value, seen.value) },
        ),
      );
    }
    const message = messageId(key, msg);
    const known = places.get(message) ?? new Map<number, HistoryEntry>();
    places.set(message, known);
    if (known.has(offset)) return;
    const [[other, before] = []] = known;
    known.set(offset, entry);
    if (before === undefined) return;
    const possible = sends.get(message)?.filter((one) => one.status !== "fail");
    if (known.size <= (possible?.length ?? 0)) return;
    duplicates.push(
      problem(
        "duplicate",
        [entry, before],
        `${value} of key "${key}" has offset ${other} in operation ${before.index}, but ${offset} in operation ${entry.index}`,
        { keys: [key], values: [msg] },
      ),
    );
  };
  for (const entry of ok) {
    if (entry.f === "send") {
      see(entry.key as string, entry.result as number, entry.value, entry);
    }
    if (entry.f !== "poll") continue;
    for (const [key, pairs] of Object.entries(messagesOf(entry))) {
      for (const [offset, msg] of pairs) see(key, offset, msg, entry);
    }
  }
  return { logs, offsets, duplicates };
}

function* checkSent(
  polls: readonly HistoryEntry[],
  sends: Sends,
): Generator<Problem> {
  for (const poll of polls) {
    for (const [key, pairs] of Object.entries(messagesOf(poll))) {
      for (const [, msg] of pairs) {
        const before = sends.get(messageId(key, msg)) ?? [];
        const sent = before.filter(({ invokedAt }) =>
          invokedAt <= poll.completedAt
        );
        const what = `${operation(poll)} has ${canonical(msg)} of key "${key}"`;
        if (sent.length === 0) {
          const when = before.length === 0 ? "" : " before";
          yield problem(
            "unsent-value",
            [poll],
            `${what}, which nobody sent${when}`,
            { keys: [key], values: [msg] },
          );
        } else if (sent.every(({ status }) => status === "fail")) {
          yield problem(
            "unsent-value",
            [poll, sent[0]!],
            `${what}, which operation ${sent[0]!.index} failed to send`,
            { keys: [key], values: [msg] },
          );
        }
      }
    }
  }
}

function* checkOrder(ok: readonly HistoryEntry[]): Generator<Problem> {
  for (const entry of ok) {
    if (entry.f !== "poll") continue;
    for (const [key, pairs] of Object.entries(messagesOf(entry))) {
      let least = (entry.value as Offsets)[key] ?? 0;
      for (const [offset] of pairs) {
        if (offset < least) {
          yield problem(
            "wrong-order",
            [entry],
            `${
              operation(entry)
            } has offset ${offset} of key "${key}" where it is to be ${least} or more`,
            { keys: [key], values: [offset] },
          );
        }
        least = offsetAfter(offset) as number;
      }
    }
  }
  const earlier = new Map<string, HistoryEntry[]>();
  for (const send of ok) {
    if (send.f !== "send" || send.incarnation === undefined) continue;
    const place = `${processOf(send)} ${canonical(send.key)}`;
    const before = earlier.get(place)?.find(({ completedAt, result }) =>
      completedAt < send.invokedAt &&
      (result as number) >= (send.result as number)
    );
    addToGroup(earlier, place, send);
    if (before === undefined) continue;
    yield problem(
      "wrong-order",
      [send, before],
      `${
        operation(send)
      } got offset ${send.result} of key "${send.key}", after operation ${before.index} had got ${before.result} there`,
      { keys: [send.key], values: [send.result, before.result] },
    );
  }
}

function* checkSkipped(
  polls: readonly HistoryEntry[],
  logs: Logs,
  startOf: StartOf,
): Generator<Problem> {
  for (const poll of polls) {
    for (const [key, pairs] of Object.entries(messagesOf(poll))) {
      const requested = (poll.value as Offsets)[key];
      if (requested === undefined || pairs.length === 0) continue;
      const from = startOf({ requested, first: pairs[0]![0] });
      const to = pairs.at(-1)![0];
      const has = new Set(pairs.map(([offset]) => offset));
      for (const [offset, { value, entry }] of logs.get(key) ?? []) {
        if (offset < from || offset > to || has.has(offset)) continue;
        yield problem(
          "missing-values",
          [poll, entry],
          `${
            operation(poll)
          } skips message ${value} of key "${key}", to which operation ${entry.index} gave offset ${offset}`,
          { keys: [key], values: valuesOf(value) },
        );
        break;
      }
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
      const messages = messagesOf(last);
      if (requestedKeys(last).some((key) => messages[key]?.length)) {
        continue; // there may be more
      }
      isDecided = true;
      const from = (ofKey[0]!.value as Offsets)[key]!;
      const polled = new Set(
        ofKey.filter((poll) => answered.has(poll))
          .flatMap((poll) => messagesOf(poll)[key] ?? [])
          .map(([offset]) => offset),
      );
      for (const send of confirmed) {
        const { value, result, index } = send;
        if ((result as number) < from || polled.has(result as number)) continue;
        lost.push(
          problem(
            "missing-values",
            [last, send],
            `${node}'s final polls lack ${
              canonical(value)
            }, which operation ${index} sent to offset ${result} of key "${key}"`,
            { keys: [key], values: [value] },
          ),
        );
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
      yield problem(
        "unsent-value",
        [entry],
        `${
          operation(entry)
        } says ${offset} of key "${key}", which nobody committed`,
        { keys: [key], values: [offset] },
      );
    }
  }
  yield* checkFinallyCommitted(ok);
  yield* checkCommittedBefore(ok);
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
    const said = (f === "commit" ? entry.value : entry.result) as Offsets;
    const place = (key: string) => `${processOf(entry)} ${key}`;
    for (const key of f === "committed" ? entry.value as string[] : []) {
      const last = said[key];
      const higher = before.get(place(key))?.find((earlier) =>
        earlier.entry.completedAt < invokedAt && earlier.offset > (last ?? -1)
      );
      if (higher === undefined) continue;
      yield problem(
        "stale-read",
        [entry, higher.entry],
        `${operation(entry)} says ${
          last ?? "nothing"
        } of key "${key}", after operation ${higher.entry.index} had it at ${higher.offset}`,
        { keys: [key], values: [last ?? null, higher.offset] },
      );
      break;
    }
    for (const [key, offset] of Object.entries(said)) {
      addToGroup(before, place(key), { offset, entry });
    }
  }
}

/** Checks that all nodes know all committed offsets at the end. */
function* checkFinallyCommitted(
  ok: readonly HistoryEntry[],
): Generator<Problem> {
  const least = new Map<string, { offset: number; entry: HistoryEntry }>();
  const finals = ok.filter(({ f, final }) => f === "committed" && final);
  for (const entry of ok) {
    if (entry.f !== "commit" && !(entry.f === "committed" && entry.final)) {
      continue;
    }
    const said = entry.f === "commit" ? entry.value : entry.result;
    for (const [key, offset] of Object.entries(said as Offsets)) {
      if (offset > (least.get(key)?.offset ?? -1)) {
        least.set(key, { offset, entry });
      }
    }
  }
  for (const final of finals) {
    for (const key of final.value as string[]) {
      const { offset, entry } = least.get(key) ?? {};
      const said = (final.result as Offsets)[key];
      if (offset === undefined || (said ?? -1) >= offset) continue;
      yield problem(
        "stale-read",
        [final, entry!],
        `${final.node}'s committed offset of key "${key}" is ${
          said ?? "missing"
        } at the end, but ${entry!.node} confirmed ${offset} in operation ${
          entry!.index
        }`,
        { keys: [key], values: [said ?? null, offset] },
      );
    }
  }
}
