/** The checker for the exercise of the callback reaper: a node's counts must agree with its outstanding RPCs. */
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { plural } from "../../util/plural.ts";
import { finding, type Problem, problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** No callback may expire before this age, in ms. It allows for a clock that rounds. */
const KEPT_MS = 1995;
/** Every callback must have gone at this age, in ms. */
export const GONE_MS = 3000;
/** A node with threads may handle a request before a reply that came so many ms earlier. */
const REORDER_MS = 250;
/** A threshold below this, in ms, shows before the test sends its first extra reply. */
const CLEARLY_EARLY_MS = 1700;

/** A reaper counts as stopped if it removes nothing for this long, in ms. That is more than the wait before the last count. */
const STOPPED_MS = 4000;

/** An RPC as its target saw it. */
export interface SeenRpc {
  msgId: number | undefined;
  /** The times of the target's replies, on the clock of the history. */
  repliedAt: number[];
}

/** An operation "fire", and its RPC. */
interface Rpc extends SeenRpc {
  fire: HistoryEntry;
}

/** An operation that returned a count, and the RPCs that bound it. */
interface Count {
  entry: HistoryEntry;
  count: number;
  /** The RPCs that are certainly pending, the oldest first. */
  certain: Rpc[];
  /** The number of RPCs that may be pending. */
  possible: number;
  /** The RPCs that must have expired, and have no reply yet. */
  expired: Rpc[];
  /** The RPCs that a reply must have removed. */
  answered: Rpc[];
  /** The number of RPCs of any age that have no reply yet. */
  unanswered: number;
}

/**
 * Checks each node's replies and counts, and names its first mistake. The findings of {@linkcode checkProof} follow.
 *
 * @param seen The RPCs that reached their target, by the index of their operation.
 * @param delayMs The extra time that a node gets to remove a callback.
 */
export function checkCallbacks(
  history: readonly HistoryEntry[],
  seen: ReadonlyMap<unknown, SeenRpc>,
  nodeIds: readonly string[],
  delayMs = 0,
): Finding[] {
  const counts: Count[] = [];
  const byNode = groupBy(history, ({ node }) => node);
  const problems = [...byNode.values()].flatMap((own) => {
    const fires = own.filter(({ f }) => f === "fire");
    const rpcs = fires.filter(({ index }) => seen.has(index))
      .map((fire) => ({ ...seen.get(fire.index)!, fire }));
    const ownCounts = own.filter(({ status }) => status === "ok")
      .map((entry) => bound(entry, rpcs, delayMs));
    for (const count of ownCounts) counts.push(count);
    return failedRequest(own) ?? wrongRpc(fires, seen) ??
      wrongCount(ownCounts, rpcs) ?? [];
  });
  return [
    ...finding("callbacks", problems, `${seen.size} RPCs`),
    ...checkProof(counts, nodeIds),
  ];
}

/**
 * Checks what right counts prove. A node has no verdict unless it lost an RPC, and
 * gave a count after the last deadline. Each other case that the run lacks gets a
 * passed finding of the kind "unchecked".
 */
function checkProof(counts: Count[], nodeIds: readonly string[]): Finding[] {
  const check = "proof";
  const unproven = nodeIds.find((node) =>
    !counts.some(({ entry, expired }) =>
      entry.node === node && entry.final && expired.length > 0
    )
  );
  if (unproven !== undefined) {
    return [undecided(
      check,
      `${unproven} lost no RPC, so its reaper was not tested. It needs more requests: raise --time-limit, --rate or --concurrency`,
    )];
  }
  return Object.entries(CASES).filter(([, shows]) => !counts.some(shows))
    .map(([text]) => ({ check, outcome: "pass", kind: "unchecked", text }));
}

/** The cases that a short run may lack, and the counts that show them. */
const CASES: Readonly<Record<string, (count: Count) => boolean>> = {
  "whether callbacks stay for 2 s": ({ entry, certain: [oldest] }) =>
    oldest !== undefined &&
    entry.invokedAt > oldest.fire.completedAt + CLEARLY_EARLY_MS,
  "whether callbacks always go within 3 s": ({ entry, expired }) =>
    !entry.final && expired.length > 0,
  "whether a reply removes its callback": showsRemovalByReply,
  "late replies": ({ answered }) =>
    answered.some(({ fire, repliedAt }) =>
      repliedAt[0]! > fire.invokedAt + GONE_MS
    ),
  "repeated replies": ({ answered }) =>
    answered.some(({ repliedAt }) => repliedAt.length > 1),
};

/** Whether a count leaves out an answered RPC that was too young to expire. */
function showsRemovalByReply(count: Count): boolean {
  return excessOf(count) <= 0 &&
    count.answered.some(({ fire }) =>
      count.entry.completedAt < fire.invokedAt + KEPT_MS
    );
}

/** Finds a request that got no reply, or an error. A node with a full table may refuse another RPC. */
function failedRequest(entries: readonly HistoryEntry[]): Problem | undefined {
  const failed = entries.find(({ f, unanswered, code }) =>
    unanswered || code !== undefined &&
      !(f === "fire" && code === ErrorCode.temporarilyUnavailable)
  );
  if (failed === undefined) return undefined;
  const { node, index, request, unanswered, error } = failed;
  const name = `"${request!.type}" in operation ${index}`;
  const text = unanswered
    ? `${node} did not answer ${name} in time`
    : `${node} answered ${name} with error ${error}`;
  return problem(unanswered ? "no-progress" : "unavailable", [failed], text);
}

/** Finds an RPC that was not sent, or that can't be answered. */
function wrongRpc(
  fires: readonly HistoryEntry[],
  seen: ReadonlyMap<unknown, SeenRpc>,
): Problem | undefined {
  const ids = new Set<unknown>([undefined]);
  for (const fire of fires.filter(({ status }) => status === "ok")) {
    const rpc = seen.get(fire.index);
    if (rpc === undefined) {
      const text =
        `${fire.node} acknowledged send_fire_forget, but never sent the payload to its target`;
      return problem("missing-values", [fire], text);
    }
    if (ids.has(rpc.msgId)) {
      const text =
        `${fire.node} sent an RPC without a msg_id of its own, so no reply can find its callback`;
      return problem("wrong-value", [fire], text);
    }
    ids.add(rpc.msgId);
  }
  return undefined;
}

function bound(
  entry: HistoryEntry,
  rpcs: readonly Rpc[],
  delayMs: number,
): Count {
  const { invokedAt, completedAt } = entry;
  const count: Count = {
    entry,
    count: entry.result as number,
    certain: [],
    possible: 0,
    expired: [],
    answered: [],
    unanswered: 0,
  };
  for (const rpc of rpcs) {
    const { fire, repliedAt: [answeredAt = Infinity] } = rpc;
    if (fire.invokedAt > completedAt) break;
    const isRegistered = fire === entry || fire.completedAt <= invokedAt;
    if (isRegistered && answeredAt > completedAt) {
      count.unanswered++;
      if (completedAt < fire.invokedAt + KEPT_MS) count.certain.push(rpc);
    }
    const goneAt = Math.min(
      fire.completedAt + GONE_MS,
      answeredAt + REORDER_MS,
    );
    if (invokedAt < goneAt + delayMs) count.possible++;
    else if (answeredAt > completedAt) count.expired.push(rpc);
    else count.answered.push(rpc);
  }
  return count;
}

function wrongCount(
  counts: readonly Count[],
  rpcs: readonly Rpc[],
): Problem | undefined {
  const first = counts.find((one) => isTooLow(one) || one.count > one.possible);
  if (first === undefined) return undefined;
  return isTooLow(first)
    ? wrongValue(first, whyTooLow(first, counts, rpcs))
    : tooHigh(first, counts);
}

function wrongValue(
  { entry, count, certain, possible }: Count,
  text: string,
): Problem {
  const values = [count, certain.length, possible];
  return problem("wrong-value", [entry], text, { values });
}

/**
 * Blames some of the RPCs that should have gone. If n of them stayed, one of those is not among the last n - 1.
 *
 * @param gone In the order in which they should have gone.
 */
function kept(count: Count, gone: readonly Rpc[], text: string): Problem {
  const earliest = gone.slice(
    0,
    Math.max(1, gone.length - excessOf(count) + 1),
  );
  const keys = earliest.map(({ msgId }) => msgId);
  return { ...wrongValue(count, text), kind: "kept-callback", keys };
}

function excessOf({ count, possible }: Count): number {
  return count - possible;
}

function isTooLow({ count, certain }: Count): boolean {
  return count < certain.length;
}

/** Returns the reason why counts are too high, with the count that shows it best. */
function tooHigh(first: Count, counts: readonly Count[]): Problem {
  const { count, possible, expired, answered, entry } = first;
  const fact = `${entry.node} counts ${count}, but at most ${
    pending(possible)
  }`;
  if (excessOf(first) > expired.length + answered.length) {
    return wrongValue(
      first,
      `${fact}: it counts more callbacks than it has sent RPCs`,
    );
  }
  if (expired.length === 0) {
    const byReply = answered.toSorted((a, b) =>
      a.repliedAt[0]! - b.repliedAt[0]!
    );
    return kept(first, byReply, `${fact}: answered RPCs are not removed`);
  }
  if (excessOf(first) <= answered.length && !counts.some(showsRemovalByReply)) {
    return wrongValue(first, `${fact}: it keeps answered or expired callbacks`);
  }
  const last = counts.at(-1)!;
  const worst = counts.reduce((a, b) => excessOf(b) > excessOf(a) ? b : a);
  const stop = excessOf(last) > 0 ? stopOf(counts) : undefined;
  const shown = stop ? last : worst;
  const left = excessOf(shown);
  const late = excessOf(last) > 0 ? "too late, or not at all" : "too late";
  return kept(
    shown,
    shown.expired,
    `${plural(left, "callback")} ${
      left === 1 ? "is" : "are"
    } still pending after ${seconds(GONE_MS)}: ${
      stop ?? `expired callbacks are removed ${late}`
    }`,
  );
}

/** Describes a reaper that has removed nothing for a long time before the last count, if that is so. */
function stopOf(counts: readonly Count[]): string | undefined {
  const last = counts.at(-1)!;
  if (counts.every(({ count, expired }) => count >= expired.length)) {
    const ms = last.entry.invokedAt - counts[0]!.entry.completedAt;
    return `expired callbacks are never removed, or only after more than ${
      seconds(ms)
    }`;
  }
  const reaped = ({ count, unanswered }: Count) => unanswered - count;
  const done = counts.find((one) => reaped(one) >= reaped(last))!;
  const idleMs = last.entry.invokedAt - done.entry.completedAt;
  return idleMs > STOPPED_MS
    ? `reaping has stopped, as far as the test can see: it removed none in the last ${
      seconds(idleMs)
    }`
    : undefined;
}

function whyTooLow(
  first: Count,
  counts: readonly Count[],
  rpcs: readonly Rpc[],
): string {
  const { entry, count, certain } = first;
  const fact = `${entry.node} counts ${count}, but at least ${
    pending(certain.length)
  }`;
  const tooLow = counts.filter(isTooLow);
  if (counts.every((one) => one.count === 0)) {
    return `${fact}: callbacks are not registered, or are removed at once`;
  }
  if (
    tooLow.every((one) =>
      one.entry.f === "fire" && one.count === one.certain.length - 1
    )
  ) {
    return `${fact}: 'pending' must include the callback that the request has registered`;
  }
  // If the oldest callbacks go first, one of them had gone at this age.
  const ageMs = Math.min(
    ...tooLow.map(({ entry, count, certain }) =>
      count < 0 ? 0 : entry.completedAt - certain.at(-1 - count)!.fire.invokedAt
    ),
  );
  const hadExtraReply = rpcs.some(({ fire, repliedAt }) =>
    repliedAt.some((at, i) =>
      at < entry.completedAt && (i > 0 || at > fire.invokedAt + KEPT_MS)
    )
  );
  return hadExtraReply && ageMs < CLEARLY_EARLY_MS
    ? `${fact}: a late or repeated reply lowers the count, although its callback has gone`
    : `${fact}: a callback was removed after ${
      seconds(Math.max(ageMs, 100))
    } or less, but none may expire before 2.0 s`;
}

function pending(count: number): string {
  return `${plural(count, "RPC")} ${count === 1 ? "is" : "are"} pending`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
