/** The workload `kafka`. */
import {
  checkLogs,
  checkLogsFrom,
  offsetAfter,
  pollsBehind,
} from "../../checkers/kafka.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import {
  checkLogsFilled,
  checkOffsetsSmall,
} from "../../checkers/maelstrom_crashes.ts";
import { checkPolls } from "../../checkers/polls.ts";
import type { KafkaProtocol } from "../../../core/node/protocols.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import type { Random } from "../../../util/random.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload, WorkloadClient } from "../workload.ts";
import {
  acknowledged,
  hadNoEffect,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { Keys, type KeyUse, partsOf, PROBED } from "./keys.ts";

/** The largest number of logs in one request. */
const MAX_LOGS = 4;
/** A client stops its final polls after this many in a row without a new message. */
const EMPTY_POLLS = 3;
const LOGS: KeyUse = { atOnce: 4, operations: 30 };

const REPLIES: RepliesOf<KafkaProtocol> = {
  send: { offset: "integer" },
  poll: { msgs: { mapOf: { listOf: { tuple: ["integer", "any"] } } } },
  commit_offsets: {},
  list_committed_offsets: { offsets: { mapOf: "integer" } },
};

/** Returns one of the logs in use when an operation is generated. They are replaced one at a time, as in Maelstrom. */
function pickLog(random: Random, index: number): string {
  const { atOnce, operations } = LOGS;
  const slot = random.int(atOnce);
  const age = index + slot * operations;
  return String(Math.floor(age / (atOnce * operations)) * atOnce + slot);
}

/** An offset. One that a number would round is a bigint. */
type Offset = number | bigint;
/** Offsets by log. */
type Offsets = Record<string, Offset>;

/** Raises the offset of a log, unless it is higher. */
function raise(offsets: Offsets, key: string, offset: Offset): void {
  const before = offsets[key] ?? 0;
  offsets[key] = offset > before ? offset : before;
}

/** The last offset of each log that a poll returned messages of. */
function lastPolled({ status, result }: HistoryEntry): [string, Offset][] {
  if (status !== "ok") return [];
  const logs = Object.entries(result as Record<string, [Offset][] | null>);
  return logs.flatMap(([key, messages]): [string, Offset][] => {
    const last = messages?.at(-1);
    return last === undefined ? [] : [[key, last[0]]];
  });
}

/** The offsets from which a client goes on after a poll. */
function positionsAfter(poll: HistoryEntry): Offsets {
  const positions = { ...poll.value as Offsets };
  for (const [key, last] of lastPolled(poll)) {
    raise(positions, key, offsetAfter(last));
  }
  return positions;
}

/** Whether a client's last polls, all from the same offsets, returned nothing. */
function hasPolledInVain({ history }: WorkloadClient): boolean {
  const last = history.slice(-EMPTY_POLLS);
  return last.length === EMPTY_POLLS &&
    last.every((poll) =>
      poll.f === "poll" && poll.final &&
      canonical(poll.value) === canonical(last[0]!.value)
    );
}

/**
 * The workload `kafka`: logs that lose, duplicate and skip no message. A client
 * polls a few logs, starting after its last poll, and then commits the offsets.
 */
export const kafkaWorkload: Workload = {
  generate(random, index, _nodes, client) {
    const log = () => pickLog(random, index);
    if (random.chance(0.5)) return { f: "send", key: log(), value: index };
    if (random.chance(0.2)) {
      return { f: "committed", value: [...new Set([log(), log()])] };
    }
    const before = client?.history.findLast(({ f }) => f === "poll");
    const positions = before ? positionsAfter(before) : {};
    if (random.chance(0.6)) return { f: "poll", value: positions };
    const logs = [log(), log()];
    return {
      f: "poll",
      value: Object.fromEntries(logs.map((key) => [key, positions[key] ?? 0])),
    };
  },
  request({ f, key, value }) {
    if (f === "send") return { type: f, key, msg: value };
    if (f === "poll") return { type: f, offsets: value };
    return f === "commit"
      ? { type: "commit_offsets", offsets: value }
      : { type: "list_committed_offsets", keys: value };
  },
  replies: REPLIES,
  result: ({ f }, { offset, msgs, offsets }) =>
    f === "send" ? offset : f === "poll" ? msgs : offsets,
  followUp(entry, client) {
    if (entry.f === "send" && entry.probe && entry.status === "ok") {
      // A probe's poll may return nothing yet, and so leave nothing to commit.
      const value = { [entry.key as string]: entry.result };
      return [{ f: "commit", value }];
    }
    if (entry.f !== "poll") return [];
    if (entry.final) {
      return hasPolledInVain(client)
        ? []
        : [{ f: "poll", value: positionsAfter(entry) }];
    }
    const polled = lastPolled(entry);
    return polled.length === 0
      ? []
      : [{ f: "commit", value: Object.fromEntries(polled) }];
  },
  probe(_, number) {
    const key = String(PROBED + number);
    return [
      { f: "send", key, value: PROBED + number },
      { f: "poll", value: { [key]: 0 } },
      { f: "committed", value: [key] },
    ];
  },
  final(history = []) {
    const sent = history.filter(({ f, probe }) => f === "send" && !probe)
      .map(({ key }) => key as string);
    const parts = partsOf([...new Set(sent)], MAX_LOGS);
    return parts.flatMap((keys): Operation[] => [
      { f: "poll", value: Object.fromEntries(keys.map((key) => [key, 0])) },
      { f: "committed", value: keys },
    ]);
  },
  latencies: (history) => ({ "polls behind": pollsBehind(history) }),
  check: (history) => checkLogs(history),
};

/** Checks that are stricter than Maelstrom's. */
const STRICTER = ["committed", "unrequested", "lost"];
/** The share of the operations that assign other logs to their client. */
const ASSIGNS = 1 / 64;
/** The mean time until a client crashes and forgets its logs, in ms. */
const CRASH_MS = 30_000;

/** The workload as `gyre test` runs it. */
export function kafkaTest(options: WorkloadOptions): TestWorkload {
  const consumers = new Consumers(options);
  return {
    ...kafkaWorkload,
    generate: (random, _, __, client) => consumers.generate(random, client!),
    followUp: (entry, { id }) => consumers.followUp(entry, id),
    final: () => consumers.firstFinal(),
    finalAgain: (id) => consumers.nextFinal(id),
    keepsClient: (entry) => hadNoEffect(entry, "committed"),
    withNewValues: (operation, newValue) =>
      operation.f === "send" ? { ...operation, value: newValue() } : operation,
    leakLoad: {
      first: (value) => ({ f: "send", key: String(value % 4), value }),
      repeated: [
        { f: "poll", value: { "0": 0 } },
        { f: "committed", value: ["0"] },
      ],
    },
    optional: ["list_committed_offsets"],
    check: (history) => [
      // Maelstrom doesn't notice if a client's first poll of a log begins too late.
      ...checkLogsFrom(history, ({ requested, first }) => requested || first)
        .filter(({ check }) => !STRICTER.includes(check)),
      ...checkPolls(history),
    ],
    isProvisional: ({ check }) => check === "unseen",
    checkMore: (history) => [
      ...checkOffsetsSmall(history),
      // Unlike Maelstrom's tests, a short run often polls a log that nobody writes to.
      ...options.isShort ? [] : checkLogsFilled(history),
      ...checkLogs(history),
    ],
    missingEvidence: (history) =>
      acknowledged(history, "send") === 0 ? "no-write" : undefined,
    summary: (history) =>
      `polls returned all ${
        plural(acknowledged(history, "send"), "message")
      } in order`,
  };
}

/**
 * Maelstrom's clients. Half of their operations send, and the others poll the logs
 * that are assigned to the client, and then commit. At the end, each client polls
 * all logs from the start, until it has seen their ends.
 */
class Consumers {
  readonly #keys: Keys;
  readonly #crashMs: number;
  readonly #isShort: boolean;
  /** By client: the offset at which it continues in each of its logs. */
  readonly #positions = new Map<string, Offsets>();
  /** The highest offset of each log, and of those logs that nobody has polled to their end. */
  readonly #ends: Offsets = {};
  readonly #unseen: Offsets = {};
  #nextCrashMs: number | undefined;

  constructor(options: WorkloadOptions) {
    this.#keys = new Keys(options);
    this.#crashMs = CRASH_MS / options.concurrency;
    this.#isShort = options.isShort ?? false;
  }

  generate(random: Random, { id, history }: WorkloadClient): Operation {
    const nowMs = history.at(-1)?.invokedAt;
    const share = random.fraction(); // always drawn, so that the past doesn't change the operation
    if (nowMs !== undefined && nowMs >= (this.#nextCrashMs ?? nowMs)) {
      this.#positions.delete(id);
      this.#nextCrashMs = nowMs + 2 * share * this.#crashMs;
    }
    if (random.chance(ASSIGNS)) {
      const more = random.chance(1 / 3) ? Object.keys(this.#unseen) : [];
      const key = String(this.#keys.pick(random));
      return { f: "committed", value: [...new Set([...more, key])] };
    }
    if (random.chance(0.5)) {
      const added = this.#isShort ? { [this.#keys.pick(random)]: 0 } : {};
      return { f: "poll", value: { ...added, ...this.#positions.get(id) } };
    }
    const [key, value] = this.#keys.write(random);
    return { f: "send", key: String(key), value };
  }

  followUp(entry: HistoryEntry, client: string): Operation[] {
    const { f, key, value, result, status } = entry;
    if (f === "poll" && (entry.final || status === "ok")) {
      this.#positions.set(client, positionsAfter(entry));
    }
    if (status !== "ok") return [];
    if (f === "committed") { // Maelstrom ignores the reply
      const before = this.#positions.get(client) ?? {};
      const logs = (value as string[]).map((key) => [key, before[key] ?? 0]);
      this.#positions.set(client, Object.fromEntries(logs));
    } else if (f === "send") {
      for (const ends of [this.#ends, this.#unseen]) {
        raise(ends, key as string, result as Offset);
      }
    }
    const polled = f === "poll" ? lastPolled(entry) : [];
    for (const [key, offset] of polled) {
      if (offset >= this.#unseen[key]!) delete this.#unseen[key];
    }
    return polled.length === 0
      ? []
      : [{ f: "commit", value: Object.fromEntries(polled) }];
  }

  firstFinal(): Operation[] {
    const starts = Object.keys(this.#ends).map((key) => [key, 0]);
    return starts.length === 0
      ? []
      : [{ f: "poll", value: Object.fromEntries(starts) }];
  }

  nextFinal(client: string): Operation | undefined {
    const value = this.#positions.get(client) ?? {};
    const isDone = Object.entries(this.#ends).every(([key, end]) =>
      value[key]! > end
    );
    return isDone ? undefined : { f: "poll", value };
  }
}
