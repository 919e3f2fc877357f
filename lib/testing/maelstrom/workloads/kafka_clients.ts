/**
 * Generates the operations of the workload `kafka` as Maelstrom's clients do.
 */
import type { Random } from "../../../util/random.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import {
  isListing,
  isPollRequest,
  isSend,
  isTrustedSuccess,
  type Offsets,
  type PollRequest,
} from "../../checkers/kafka/operations.ts";
import type { WorkloadOptions } from "../built_in.ts";
import type { WorkloadClient } from "../workload.ts";
import {
  commitAfter,
  lastPolledOffsets,
  positionsAfter,
  raiseOffset,
  startOffsets,
} from "./kafka_offsets.ts";
import { KeyPool } from "./keys.ts";

/** The share of the operations that assign a new set of logs to a client. */
const ASSIGN_SHARE = 1 / 64;
/** The share of the other operations that are polls. The rest are sends. */
const POLL_SHARE = 0.5;
/**
 * The share of log assignments that include every log with unpolled messages.
 */
const CATCH_UP_SHARE = 1 / 3;
/** The mean time until a client crashes and loses its log assignment. */
const MEAN_CLIENT_LIFETIME_MS = 30_000;

/**
 * Tracks the state of all clients in a test. About half of the operations are
 * sends. A few assign new logs to a client, and the rest poll the assigned
 * logs. A commit follows each poll that returns messages. In the final phase,
 * each client polls every log from offset 0 to the last acknowledged offset.
 */
export class KafkaClients {
  readonly #keys: KeyPool;
  readonly #meanCrashIntervalMs: number;
  readonly #isShortTest: boolean;
  /** For each client, the next offset to poll in each of its assigned logs. */
  readonly #positions = new Map<string, Offsets>();
  /** The highest acknowledged offset of each log. */
  readonly #endOffsets: Offsets = {};
  /**
   * The highest acknowledged offset of each log that no client has polled to
   * the end.
   */
  readonly #unpolledEndOffsets: Offsets = {};
  /**
   * The time at which the next client crashes. The first crash is due at once.
   */
  #nextCrashAtMs = -Infinity;

  constructor(options: WorkloadOptions) {
    this.#keys = new KeyPool(options);
    this.#meanCrashIntervalMs = MEAN_CLIENT_LIFETIME_MS / options.concurrency;
    this.#isShortTest = options.isShort ?? false;
  }

  /**
   * Generates a client's next operation. May first simulate a client crash,
   * which clears the client's log assignment.
   */
  generate(random: Random, client: WorkloadClient): Operation {
    this.#crashIfDue(random, client);
    if (random.chance(ASSIGN_SHARE)) return this.#generateAssignment(random);
    if (random.chance(POLL_SHARE)) return this.#generatePoll(random, client.id);
    const { key, value } = this.#keys.pickWrite(random);
    return { f: "send", key: String(key), value };
  }

  /**
   * Records a completed operation, and returns the operations that must follow
   * it.
   */
  followUp(entry: HistoryEntry, clientId: string): Operation[] {
    if (isPollRequest(entry)) {
      this.#recordPoll(entry, clientId);
      return commitAfter(entry);
    }
    if (!isTrustedSuccess(entry)) return [];
    if (isListing(entry)) {
      // Maelstrom ignores the offsets in the reply.
      const oldPositions = this.#positions.get(clientId);
      this.#positions.set(clientId, startOffsets(entry.value, oldPositions));
    } else if (isSend(entry)) {
      raiseOffset(this.#endOffsets, entry.key, entry.result);
      raiseOffset(this.#unpolledEndOffsets, entry.key, entry.result);
    }
    return [];
  }

  /**
   * Returns each client's first poll of the final phase, or no operation if no
   * send was acknowledged.
   */
  firstFinalPoll(): Operation[] {
    const keys = Object.keys(this.#endOffsets);
    return keys.length === 0 ? [] : [{ f: "poll", value: startOffsets(keys) }];
  }

  /**
   * Returns a client's next poll of the final phase, or `undefined` once the
   * client has read every log to the end.
   */
  nextFinalPoll(clientId: string): Operation | undefined {
    const positions = this.#positions.get(clientId) ?? {};
    const isDone = Object.entries(this.#endOffsets).every(([key, end]) => {
      const position = positions[key];
      return position !== undefined && position > end;
    });
    return isDone ? undefined : { f: "poll", value: positions };
  }

  #crashIfDue(random: Random, { id, history }: WorkloadClient): void {
    // The interval is drawn even without a crash, so that timing doesn't shift
    // later draws. It is uniform between 0 and twice the mean.
    const intervalMs = 2 * random.fraction() * this.#meanCrashIntervalMs;
    // Workloads have no clock, so the client's last request supplies the time.
    const nowMs = history.at(-1)?.invokedAt;
    if (nowMs === undefined || nowMs < this.#nextCrashAtMs) return;
    this.#positions.delete(id);
    this.#nextCrashAtMs = nowMs + intervalMs;
  }

  #generatePoll(random: Random, clientId: string): Operation {
    // A short test may end before any assignment, so each poll adds a log.
    // If the client already has that log, its position overrides the 0.
    const extraLog = this.#isShortTest ? { [this.#keys.pick(random)]: 0 } : {};
    const offsets = { ...extraLog, ...this.#positions.get(clientId) };
    return { f: "poll", value: offsets };
  }

  /**
   * Picks new logs for a client, and returns the operation that lists their
   * committed offsets. The assignment takes effect in `followUp`, if that
   * operation succeeds.
   */
  #generateAssignment(random: Random): Operation {
    const catchesUp = random.chance(CATCH_UP_SHARE);
    const keys = new Set(
      catchesUp ? Object.keys(this.#unpolledEndOffsets) : [],
    );
    keys.add(String(this.#keys.pick(random)));
    return { f: "committed", value: [...keys] };
  }

  #recordPoll(poll: PollRequest, clientId: string): void {
    // A failed final poll must be repeated from the offsets that it requested, which
    // `positionsAfter` returns unchanged. They replace the client's old assignment.
    if (poll.status === "ok" || poll.final) {
      this.#positions.set(clientId, positionsAfter(poll));
    }
    for (const [key, offset] of lastPolledOffsets(poll)) {
      const end = this.#unpolledEndOffsets[key];
      if (end !== undefined && offset >= end) {
        delete this.#unpolledEndOffsets[key];
      }
    }
  }
}
