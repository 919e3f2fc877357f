/**
 * The workload `kafka`. Its operations are "send", "poll", "commit", and
 * "committed", which lists the committed offsets.
 */
import {
  checkLogs,
  checkLogsWith,
  measurePollLags,
} from "../../checkers/kafka.ts";
import type {
  Finding,
  HistoryEntry,
  Operation,
} from "../../checkers/history.ts";
import {
  checkOffsetsSmall,
  checkPolledLogsNonEmpty,
} from "../../checkers/maelstrom_crashes.ts";
import {
  isPollRequest,
  isSend,
  isSendRequest,
  isTrustedSuccess,
} from "../../checkers/kafka/operations.ts";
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
  type WorkloadOptions,
} from "../built_in.ts";
import { KafkaClients } from "./kafka_clients.ts";
import { commitAfter, positionsAfter, startOffsets } from "./kafka_offsets.ts";
import { FIRST_PROBE_KEY, type KeyRotation, splitIntoChunks } from "./keys.ts";
import { isFromCheck } from "../../checkers/check_name.ts";

/** The largest number of logs in one final request. */
const MAX_LOGS_PER_FINAL_REQUEST = 4;
/**
 * A client stops its final polling after this many consecutive polls from the
 * same offsets.
 */
const MAX_IDENTICAL_POLLS = 3;
const LOG_ROTATION: KeyRotation = { activeKeyCount: 4, operationsPerKey: 30 };
/** The share of a simulation's operations that send a message. */
const SEND_SHARE = 0.5;
/** The share of non-send operations that list committed offsets. */
const LISTING_SHARE = 0.2;
/**
 * The share of the polls that read the same logs as the client's previous poll.
 * Without a previous poll, they read no logs.
 */
const SAME_LOGS_SHARE = 0.6;
/** The checks of `checkLogs` that Maelstrom doesn't have. */
const STRICTER_CHECKS = ["committed", "unrequested", "lost"] as const;

const REPLIES: RepliesOf<KafkaProtocol> = {
  send: { offset: "integer" },
  poll: { msgs: { mapOf: { listOf: { tuple: ["integer", "any"] } } } },
  commit_offsets: {},
  list_committed_offsets: { offsets: { mapOf: "integer" } },
};

/**
 * Picks one of the logs that are active at operation number `index`. As in
 * Maelstrom, active logs are replaced one at a time. They start as 0, 1, 2 and
 * 3. Then 7 replaces 3, later 6 replaces 2, and so on.
 */
function pickLog(random: Random, index: number): string {
  const { activeKeyCount, operationsPerKey } = LOG_ROTATION;
  const slot = random.int(activeKeyCount);
  // A log keeps its slot for `activeKeyCount * operationsPerKey` operations. Each
  // slot has a head start on the previous one, so they change at different times.
  const staggeredIndex = index + slot * operationsPerKey;
  const generation = Math.floor(
    staggeredIndex / (activeKeyCount * operationsPerKey),
  );
  return String(generation * activeKeyCount + slot);
}

/**
 * Whether a client's last few operations were all final polls from the same
 * offsets.
 */
function hasFinalPollingStalled({ history }: WorkloadClient): boolean {
  const polls = history.slice(-MAX_IDENTICAL_POLLS).filter((entry) =>
    isPollRequest(entry) && entry.final
  );
  const requests = new Set(polls.map(({ value }) => canonical(value)));
  return polls.length === MAX_IDENTICAL_POLLS && requests.size === 1;
}

/** Generates a send, a poll, or a listing of committed offsets. */
function generateOperation(
  random: Random,
  index: number,
  _nodes: readonly string[],
  client?: WorkloadClient,
): Operation {
  const randomLog = () => pickLog(random, index);
  if (random.chance(SEND_SHARE)) {
    return { f: "send", key: randomLog(), value: index };
  }
  if (random.chance(LISTING_SHARE)) {
    return {
      f: "committed",
      value: [...new Set([randomLog(), randomLog()])],
    };
  }
  const lastPoll = client?.history.findLast(isPollRequest);
  const positions = lastPoll ? positionsAfter(lastPoll) : {};
  if (random.chance(SAME_LOGS_SHARE)) return { f: "poll", value: positions };
  return {
    f: "poll",
    value: startOffsets([randomLog(), randomLog()], positions),
  };
}

/**
 * The workload `kafka`: append-only logs that must not lose, duplicate or skip
 * messages. A client polls a few logs, starting after its last poll, and then
 * commits the offsets.
 */
export const kafkaWorkload: Workload = {
  dataKind: "logs",
  generate: generateOperation,
  request({ f, key, value }) {
    if (f === "send") return { type: f, key, msg: value };
    if (f === "poll") return { type: f, offsets: value };
    if (f === "commit") return { type: "commit_offsets", offsets: value };
    return { type: "list_committed_offsets", keys: value };
  },
  replies: REPLIES,
  result({ f }, { offset, msgs, offsets }) {
    if (f === "send") return offset;
    return f === "poll" ? msgs : offsets;
  },
  followUp(entry, client) {
    if (entry.probe && isTrustedSuccess(entry) && isSend(entry)) {
      // Probes test whether a node serves every kind of request again after the
      // faults. A probe's poll may return nothing to commit, so commit the offset
      // of the send.
      return [{ f: "commit", value: { [entry.key]: entry.result } }];
    }
    if (!isPollRequest(entry)) return [];
    if (!entry.final) return commitAfter(entry);
    // A node may return a log in parts, so poll until the offsets stop advancing.
    if (hasFinalPollingStalled(client)) return [];
    return [{ f: "poll", value: positionsAfter(entry) }];
  },
  probe(_node, probeNumber) {
    const key = String(FIRST_PROBE_KEY + probeNumber);
    return [
      { f: "send", key, value: FIRST_PROBE_KEY + probeNumber },
      { f: "poll", value: { [key]: 0 } },
      { f: "committed", value: [key] },
    ];
  },
  final(history = []) {
    const sends = history.filter(isSendRequest).filter(({ probe }) => !probe);
    const logs = new Set(sends.map(({ key }) => key));
    const groups = splitIntoChunks([...logs], MAX_LOGS_PER_FINAL_REQUEST);
    return groups.flatMap((keys): Operation[] => [
      { f: "poll", value: startOffsets(keys) },
      { f: "committed", value: keys },
    ]);
  },
  latencies: (history) => ({ "polls behind": measurePollLags(history) }),
  // No rule forbids a reply with further logs.
  check: (history) =>
    checkLogs(history).filter((found) => !isUnrequested(found)),
  checkForHints: (history) => checkLogs(history).filter(isUnrequested),
};

function isUnrequested(finding: Finding): boolean {
  return isFromCheck(finding, "unrequested");
}

/** Creates the `kafka` workload for `gyre test`. */
export function kafkaTest(options: WorkloadOptions): Workload {
  const clients = new KafkaClients(options);
  return {
    ...kafkaWorkload,
    generate: (random, _index, _nodes, client) =>
      clients.generate(random, requireClient(client)),
    followUp: (entry, { id }) => clients.followUp(entry, id),
    final: () => clients.firstFinalPoll(),
    nextFinal: (id) => clients.nextFinalPoll(id),
    isClientReusedAfter: (entry) => hadNoEffect(entry, "committed"),
    withNewValues: (operation, newValue) =>
      operation.f === "send" ? { ...operation, value: newValue() } : operation,
    leakLoad: {
      createUpdate: (value) => ({
        f: "send",
        key: String(value % LOG_ROTATION.activeKeyCount),
        value,
      }),
      repeated: [
        { f: "poll", value: { "0": 0 } },
        { f: "committed", value: ["0"] },
      ],
    },
    optionalRequestTypes: ["list_committed_offsets"],
    check: checkLikeMaelstrom,
    // A later poll may still return a message that no client has seen yet.
    isProvisional: (finding) => isFromCheck(finding, "unseen"),
    checkForHints(history) {
      // Unlike Maelstrom's tests, a short run often polls a log that nobody
      // writes to.
      const emptyLogFindings = options.isShort
        ? []
        : checkPolledLogsNonEmpty(history);
      return [
        ...checkOffsetsSmall(history),
        ...emptyLogFindings,
        ...checkLogs(history),
      ];
    },
    missingEvidence: (history) =>
      countAcknowledged(history, "send") === 0 ? "no-write" : undefined,
    summary(history) {
      const messages = plural(countAcknowledged(history, "send"), "message");
      return `polls returned all ${messages} in order`;
    },
  };
}

/**
 * Reports only the problems that Maelstrom's own checker would find.
 *
 * Promise: A log has increasing offsets, with one sent message at each, and
 * polls skip and lose none.
 * Source: docs/reference/requests.md#kafka
 */
function checkLikeMaelstrom(history: readonly HistoryEntry[]): Finding[] {
  // Maelstrom doesn't notice if a client's first poll of a log skips the log's
  // first messages. A poll from offset 0 is therefore checked only from the first
  // offset that it returned.
  const findings = checkLogsWith(history, {
    pollStart: ({ requested, first }) => requested === 0 ? first : requested,
    without: STRICTER_CHECKS,
  });
  return [...findings, ...checkPolls(history)];
}
