/** Measures latencies in Maelstrom's histories: of requests, and of the recovery after partitions. */

/** A heal counts only if reads continue, and no partition starts, for this time, in ms. */
const WATCHED_MS = 2000;

/** The start or end of an operation, or a step of the nemesis. */
interface Event {
  ms: number;
  type: string;
  process: string;
  f: string;
  value: string;
}

/** A successful read. */
interface Read {
  invokedAt: number;
  elements: Set<string>;
}

function eventsOf(history: string): Event[] {
  return [...history.matchAll(
    /:time (\d+), :type :(\w+), :process :?(\w+), :f :([\w-]+), :value (.*)\}/g,
  )].map(([, time, type, process, f, value]) => ({
    ms: Number(time) / 1e6,
    type: type!,
    process: process!,
    f: f!,
    value: value!,
  }));
}

/** The definite results: success, or a refusal because of the current value. */
const ANSWERED =
  /^ok |^fail .*:error \[:(key-does-not-exist|precondition-failed)/;

/**
 * Returns the number of replies per second, and the latency of each, in ms. Most
 * `cas` of `lin-kv` fail because they expect another value: this is a reply, too.
 * The final requests after the quiet time are omitted.
 *
 * @param history Maelstrom's `history.edn`.
 */
export function answers(
  history: string,
): { perSecond: number; latenciesMs: number[] } {
  const latenciesMs: number[] = [];
  const invokedAt = new Map<string, number>(); // of each process, its last operation
  let [first, last] = [Infinity, 0];
  for (const { ms, type, process, value } of eventsOf(history)) {
    if (process === "nemesis" || value.includes(":final?")) continue;
    if (type === "invoke") {
      invokedAt.set(process, ms);
      first = Math.min(first, ms);
      last = ms;
    } else if (ANSWERED.test(`${type} ${value}`)) {
      latenciesMs.push(ms - invokedAt.get(process)!);
    }
  }
  return {
    perSecond: 1000 * latenciesMs.length / Math.max(1, last - first),
    latenciesMs,
  };
}

/**
 * Returns the number of requests, other than `cas`, that were refused because the key
 * does not exist. In `lin-kv` that is the correct reply to an early read.
 *
 * @param history Maelstrom's `history.edn`.
 */
export function missingKeys(history: string): number {
  return eventsOf(history).filter(({ type, f, value }) =>
    type === "fail" && f !== "cas" &&
    value.includes(":error [:key-does-not-exist")
  ).length;
}

/**
 * Returns the recovery time after each heal of a partition, in ms: until the start
 * of the last read that lacked an element confirmed before the heal, or 0. The
 * precision depends on the number of reads. Heals are omitted if the next partition
 * or the end of the reads follows within 2 s. Only for `broadcast` and `g-set`.
 *
 * @param history Maelstrom's `history.edn`.
 */
export function recoveriesMs(history: string): number[] {
  const events = eventsOf(history);
  if (!events.some(({ f }) => f === "broadcast" || f === "add")) return [];
  const reads: Read[] = [];
  const confirmed: { element: string; ms: number }[] = [];
  const invokedAt = new Map<string, number>(); // of each process, its last operation
  for (const { ms, type, process, f, value } of events) {
    if (type === "invoke") invokedAt.set(process, ms);
    if (type !== "ok") continue;
    if (f === "add" || f === "broadcast") {
      confirmed.push({ element: value, ms });
    } else if (
      f === "read" && value.startsWith("[") && !value.includes(":final?")
    ) {
      const elements = new Set(value.match(/\d+/g));
      reads.push({ invokedAt: invokedAt.get(process)!, elements });
    }
  }
  const cuts = events.filter(({ f }) => f === "start-partition");
  return events.filter(({ value }) => value === ":network-healed")
    .flatMap(({ ms: heal }) => {
      const cut = cuts.find(({ ms }) => ms > heal)?.ms ?? Infinity;
      const before = confirmed.filter(({ ms }) => ms <= heal);
      const after = reads.filter(({ invokedAt }) =>
        invokedAt > heal && invokedAt < cut
      );
      const end = heal + WATCHED_MS;
      if (cut < end || !after.some(({ invokedAt }) => invokedAt >= end)) {
        return [];
      }
      const lacking = after.filter(({ elements }) =>
        before.some(({ element }) => !elements.has(element))
      );
      const last = Math.max(heal, ...lacking.map((read) => read.invokedAt));
      return [Math.round(last - heal)];
    });
}

/**
 * Returns the time after each heal of a partition during which clients waited until
 * the first request succeeded, in ms.
 *
 * @param history Maelstrom's `history.edn`.
 */
export function silencesMs(history: string): number[] {
  const silences: number[] = [];
  const waiting = new Set<string>();
  /** The heals without a success so far, with the time since which a client has waited. */
  let since: (number | undefined)[] = [];
  for (const { ms, type, process, value } of eventsOf(history)) {
    if (process === "nemesis") {
      if (value !== ":network-healed") continue;
      since.push(waiting.size > 0 ? ms : undefined);
    } else if (type === "invoke") {
      waiting.add(process);
      since = since.map((from) => from ?? ms);
    } else {
      waiting.delete(process);
      if (type !== "ok") continue;
      silences.push(...since.map((from) => Math.round(ms - from!)));
      since = [];
    }
  }
  return silences;
}
