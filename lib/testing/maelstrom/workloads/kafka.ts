/**
 * The workload `kafka`. Its operations are "send", "poll", "commit", and "committed",
 * which lists the committed offsets.
 */
import { checkLogs, checkLogsFrom, pollsBehind } from "../../checkers/kafka.ts";
import type {
  Finding,
  HistoryEntry,
  Operation,
} from "../../checkers/history.ts";
import {
  checkLogsFilled,
  checkOffsetsSmall,
} from "../../checkers/maelstrom_crashes.ts";
import { isPoll, isSend } from "../../checkers/kafka/operations.ts";
import { checkPolls } from "../../checkers/kafka/polls.ts";
import type { KafkaProtocol } from "../../../core/node/protocols.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import type { Random } from "../../../util/random.ts";
import type { RepliesOf } from "../reply_schema.ts";
import {
  requireClient,
  type Workload,
  type WorkloadClient,
} from "../workload.ts";
import {
  countAcknowledged,
  hadNoEffect,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { KafkaClients } from "./kafka_clients.ts";
import { commitAfter, positionsAfter, startOffsets } from "./kafka_offsets.ts";
import { FIRST_PROBE_KEY, type KeyRotation, splitIntoChunks } from "./keys.ts";

/** The largest number of logs in one final request. */
const MAX_LOGS = 4;
/** A client stops its final polls after this many in a row without a new message. */
const MAX_EMPTY_POLLS = 3;
const LOGS: KeyRotation = { atOnce: 4, operations: 30 };
/** The share of the operations other than sends that list committed offsets. */
const LISTING_SHARE = 0.2;
/** The share of the polls that stay with the logs of the client's previous poll. */
const SAME_LOGS_SHARE = 0.6;
/** The checks of `checkLogs` that Maelstrom doesn't have. */
const STRICTER_CHECKS = ["committed", "unrequested", "lost"];

const REPLIES: RepliesOf<KafkaProtocol> = {
  send: { offset: "integer" },
  poll: { msgs: { mapOf: { listOf: { tuple: ["integer", "any"] } } } },
  commit_offsets: {},
  list_committed_offsets: { offsets: { mapOf: "integer" } },
};

/**
 * Returns one of the logs in use when an operation is generated. They are
 * replaced one at a time, as in Maelstrom: at first they are 0, 1, 2 and 3. Then 7
 * replaces 3, later 6 replaces 2, and so on.
 */
function pickLog(random: Random, index: number): string {
  const { atOnce, operations } = LOGS;
  const slot = random.int(atOnce);
  const staggeredIndex = index + slot * operations;
  const generation = Math.floor(staggeredIndex / (atOnce * operations));
  return String(generation * atOnce + slot);
}

/** Whether a client's last few operations were all final polls from the same offsets. */
function hasPolledInVain({ history }: WorkloadClient): boolean {
  const polls = history.slice(-MAX_EMPTY_POLLS).filter((entry) =>
    isPoll(entry) && entry.final
  );
  const requests = new Set(polls.map(({ value }) => canonical(value)));
  return polls.length === MAX_EMPTY_POLLS && requests.size === 1;
}

/** Generates a send half of the time, and otherwise a poll or a listing of committed offsets. */
function generateOperation(
  random: Random,
  index: number,
  _nodes: readonly string[],
  client?: WorkloadClient,
): Operation {
  const randomLog = () => pickLog(random, index);
  if (random.chance(0.5)) {
    return { f: "send", key: randomLog(), value: index };
  }
  if (random.chance(LISTING_SHARE)) {
    return {
      f: "committed",
      value: [...new Set([randomLog(), randomLog()])],
    };
  }
  const lastPoll = client?.history.findLast(isPoll);
  const positions = lastPoll ? positionsAfter(lastPoll) : {};
  if (random.chance(SAME_LOGS_SHARE)) return { f: "poll", value: positions };
  return {
    f: "poll",
    value: startOffsets([randomLog(), randomLog()], positions),
  };
}

/**
 * The workload `kafka`: logs that lose, duplicate and skip no message. A client
 * polls a few logs, starting after its last poll, and then commits the offsets.
 */
export const kafkaWorkload: Workload = {
  generate: generateOperation,
  request({ f, key, value }) {
    if (f === "send") return { type: f, key, msg: value };
    if (f === "poll") return { type: f, offsets: value };
    return f === "commit"
      ? { type: "commit_offsets", offsets: value }
      : { type: "list_committed_offsets", keys: value };
  },
  replies: REPLIES,
  result({ f }, { offset, msgs, offsets }) {
    if (f === "send") return offset;
    return f === "poll" ? msgs : offsets;
  },
  followUp(entry, client) {
    if (isSend(entry) && entry.probe && entry.status === "ok") {
      // Probes test whether a node serves every kind of request again after the faults.
      // Their poll may return nothing to commit, so commit the offset of the send.
      return [{ f: "commit", value: { [entry.key]: entry.result } }];
    }
    if (!isPoll(entry)) return [];
    if (!entry.final) return commitAfter(entry);
    if (hasPolledInVain(client)) return [];
    return [{ f: "poll", value: positionsAfter(entry) }];
  },
  probe(_, number) {
    const key = String(FIRST_PROBE_KEY + number);
    return [
      { f: "send", key, value: FIRST_PROBE_KEY + number },
      { f: "poll", value: { [key]: 0 } },
      { f: "committed", value: [key] },
    ];
  },
  final(history = []) {
    const sends = history.filter(isSend).filter(({ probe }) => !probe);
    const logs = new Set(sends.map(({ key }) => key));
    const groups = splitIntoChunks([...logs], MAX_LOGS);
    return groups.flatMap((keys): Operation[] => [
      { f: "poll", value: startOffsets(keys) },
      { f: "committed", value: keys },
    ]);
  },
  latencies: (history) => ({ "polls behind": pollsBehind(history) }),
  check: (history) => checkLogs(history),
};

/** The workload as `gyre test` runs it. */
export function kafkaTest(options: WorkloadOptions): TestWorkload {
  const clients = new KafkaClients(options);
  return {
    ...kafkaWorkload,
    generate: (random, _index, _nodes, client) =>
      clients.generate(random, requireClient(client)),
    followUp: (entry, { id }) => clients.followUp(entry, id),
    final: () => clients.firstFinal(),
    nextFinal: (id) => clients.nextFinal(id),
    keepsClient: (entry) => hadNoEffect(entry, "committed"),
    withNewValues: (operation, newValue) =>
      operation.f === "send" ? { ...operation, value: newValue() } : operation,
    leakLoad: {
      first: (value) => ({
        f: "send",
        key: String(value % LOGS.atOnce),
        value,
      }),
      repeated: [
        { f: "poll", value: { "0": 0 } },
        { f: "committed", value: ["0"] },
      ],
    },
    optional: ["list_committed_offsets"],
    check: checkLikeMaelstrom,
    isProvisional: ({ check }) => check === "unseen",
    checkMore(history) {
      // Unlike Maelstrom's tests, a short run often polls a log that nobody writes to.
      const filled = options.isShort ? [] : checkLogsFilled(history);
      return [...checkOffsetsSmall(history), ...filled, ...checkLogs(history)];
    },
    missingEvidence: (history) =>
      countAcknowledged(history, "send") === 0 ? "no-write" : undefined,
    summary(history) {
      const messages = plural(countAcknowledged(history, "send"), "message");
      return `polls returned all ${messages} in order`;
    },
  };
}

/** Reports only the problems that Maelstrom's own checker would find. */
function checkLikeMaelstrom(history: readonly HistoryEntry[]): Finding[] {
  // Maelstrom doesn't notice if a client's first poll of a log begins too late.
  const findings = checkLogsFrom(
    history,
    ({ requested, first }) => requested === 0 ? first : requested,
  );
  return [
    ...findings.filter(({ check }) => !STRICTER_CHECKS.includes(check)),
    ...checkPolls(history),
  ];
}
