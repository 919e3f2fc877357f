/** Generates the operations of the workload `kafka` as Maelstrom's clients do. */
import type { Random } from "../../../util/random.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import {
  isListing,
  isPoll,
  isSend,
  type Offsets,
  type Poll,
} from "../../checkers/kafka/operations.ts";
import type { WorkloadOptions } from "../test_workload.ts";
import type { WorkloadClient } from "../workload.ts";
import {
  commitAfter,
  lastPolledOffsets,
  positionsAfter,
  raiseOffset,
  startOffsets,
} from "./kafka_offsets.ts";
import { KeyPool } from "./keys.ts";

/** The share of the operations that assign other logs to their client. */
const ASSIGN_SHARE = 1 / 64;
/** The share of those assignments that include every log with unpolled messages. */
const CATCH_UP_SHARE = 1 / 3;
/** The mean time until a client crashes and forgets its logs. */
const CLIENT_LIFETIME_MS = 30_000;

/**
 * All clients of a test. Half of their operations send, and the others poll the logs
 * that are assigned to the client, and then commit. At the end, each client polls
 * all logs from the start, until it has seen their ends.
 */
export class KafkaClients {
  readonly #keys: KeyPool;
  readonly #meanCrashIntervalMs: number;
  readonly #isShort: boolean;
  /** The logs that are assigned to each client, and the offsets at which it continues. */
  readonly #positions = new Map<string, Offsets>();
  /** The highest acknowledged offset of each log. */
  readonly #ends: Offsets = {};
  /** The same, but only for the logs that nobody has polled to their end. */
  readonly #unpolledEnds: Offsets = {};
  #nextCrashMs = -Infinity;

  constructor(options: WorkloadOptions) {
    this.#keys = new KeyPool(options);
    this.#meanCrashIntervalMs = CLIENT_LIFETIME_MS / options.concurrency;
    this.#isShort = options.isShort ?? false;
  }

  /** Returns a client's next operation. */
  generate(random: Random, client: WorkloadClient): Operation {
    this.#crashIfDue(random, client);
    if (random.chance(ASSIGN_SHARE)) return this.#generateAssignment(random);
    if (random.chance(0.5)) {
      // A short test may end before any assignment, so each poll adds a log.
      const added = this.#isShort ? { [this.#keys.pick(random)]: 0 } : {};
      const value = { ...added, ...this.#positions.get(client.id) };
      return { f: "poll", value };
    }
    const { key, value } = this.#keys.pickWrite(random);
    return { f: "send", key: String(key), value };
  }

  /** Records a completed operation, and returns those that must follow it. */
  followUp(entry: HistoryEntry, clientId: string): Operation[] {
    if (isPoll(entry)) {
      this.#recordPoll(entry, clientId);
      return commitAfter(entry);
    }
    if (entry.status !== "ok") return [];
    if (isListing(entry)) {
      // Maelstrom ignores the offsets in the reply.
      const before = this.#positions.get(clientId);
      this.#positions.set(clientId, startOffsets(entry.value, before));
    } else if (isSend(entry)) {
      raiseOffset(this.#ends, entry.key, entry.result);
      raiseOffset(this.#unpolledEnds, entry.key, entry.result);
    }
    return [];
  }

  /** Returns the poll with which each client begins at the end, unless all logs are empty. */
  firstFinal(): Operation[] {
    const keys = Object.keys(this.#ends);
    return keys.length === 0 ? [] : [{ f: "poll", value: startOffsets(keys) }];
  }

  /** Returns a client's next poll at the end, unless it has read all logs to their ends. */
  nextFinal(clientId: string): Operation | undefined {
    const positions = this.#positions.get(clientId) ?? {};
    const isDone = Object.entries(this.#ends).every(([key, end]) => {
      const position = positions[key];
      return position !== undefined && position > end;
    });
    return isDone ? undefined : { f: "poll", value: positions };
  }

  #crashIfDue(random: Random, { id, history }: WorkloadClient): void {
    // This is drawn even without a crash, so that timing doesn't shift later draws.
    const intervalMs = 2 * random.fraction() * this.#meanCrashIntervalMs;
    const nowMs = history.at(-1)?.invokedAt;
    if (nowMs === undefined || nowMs < this.#nextCrashMs) return;
    this.#positions.delete(id);
    this.#nextCrashMs = nowMs + intervalMs;
  }

  /** A client that is assigned logs asks for their committed offsets. */
  #generateAssignment(random: Random): Operation {
    const catchesUp = random.chance(CATCH_UP_SHARE);
    const keys = new Set(catchesUp ? Object.keys(this.#unpolledEnds) : []);
    keys.add(String(this.#keys.pick(random)));
    return { f: "committed", value: [...keys] };
  }

  #recordPoll(poll: Poll, clientId: string): void {
    // A failed final poll must be repeated from the same offsets.
    if (poll.status === "ok" || poll.final) {
      this.#positions.set(clientId, positionsAfter(poll));
    }
    for (const [key, offset] of lastPolledOffsets(poll)) {
      const end = this.#unpolledEnds[key];
      if (end !== undefined && offset >= end) delete this.#unpolledEnds[key];
    }
  }
}
