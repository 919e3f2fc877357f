/** Options of a `Replica`, and their defaults. */
import { checkNames } from "../../util/check_names.ts";
import { checkDuration, checkLimit } from "../../util/check_range.ts";
import { show } from "../../core/rpc/message.ts";
import type { Journal } from "./journal.ts";

/** The defaults of {@linkcode ReplicaOptions}. */
export const REPLICA_DEFAULTS = {
  electionTimeoutMs: 400,
  heartbeatMs: 50,
  requestTimeoutMs: 2000,
  unavailableAfterMs: Infinity as number,
  compactAfter: 1000,
  maxMessageSize: 16_384,
} as const;

/** Options of a `Replica`. */
export interface ReplicaOptions {
  /**
   * Shortest election timeout, in ms. A node starts an election when it has not
   * heard from the leader for a random time between this and twice this. Allow
   * for several round trips between nodes.
   *
   * @default {400}
   */
  electionTimeoutMs?: number | undefined;
  /**
   * Time between a leader's heartbeats, in ms. The election timeout is rounded
   * up to a multiple of it, and is at least twice as long.
   *
   * @default {50}
   */
  heartbeatMs?: number | undefined;
  /**
   * Time limit of a command or query, in ms, unless the call has a `timeoutMs`.
   *
   * @default {2000}
   */
  requestTimeoutMs?: number | undefined;
  /**
   * Time that a request waits for a leader, in ms. Then it fails with the definite
   * error 11 (temporarily unavailable). A request that a leader may have accepted
   * is retried until its time limit instead.
   *
   * @default {Infinity}
   */
  unavailableAfterMs?: number | undefined;
  /**
   * Number of applied log entries after which a snapshot of the state replaces
   * them. A large state is saved less often.
   *
   * @default {1000}
   */
  compactAfter?: number | undefined;
  /**
   * Maximum size of the commands, or of the part of a snapshot, in one message
   * between nodes, in characters. A longer command is sent alone.
   *
   * @default {16_384}
   */
  maxMessageSize?: number | undefined;
  /**
   * Whether elections follow figure 2 of the Raft paper: there are no pre-votes, and
   * a leader only steps down when it learns of a later term. This is for teaching.
   * A node that was cut off deposes the leader when it returns, and a leader that is
   * cut off keeps all requests in memory until then.
   *
   * @default {false}
   */
  plainElections?: boolean | undefined;
  /**
   * The node's journal, or a function that opens it by node id, such as
   * `journalsIn` of `@gyre/node/journal` returns. A restarted node continues with
   * the state in its journal. Each node needs its own journal, and a new cluster
   * needs new journals.
   *
   * @default none, so a restarted node rejoins the cluster with an empty state
   */
  journal?: Journal | ((nodeId: string) => Journal) | undefined;
}

/** The validated options, with defaults filled in. */
export interface ReplicaSettings
  extends Record<keyof typeof REPLICA_DEFAULTS, number> {
  /** Whether elections follow figure 2 of the Raft paper. */
  plainElections: boolean;
  /** Opens the node's journal. */
  journal: ((nodeId: string) => Journal) | undefined;
}

/**
 * Checks options and fills in the defaults.
 *
 * @throws {RangeError} A number is out of range.
 * @throws {TypeError} An option is unknown, or has a wrong type.
 */
export function replicaSettings(options: ReplicaOptions): ReplicaSettings {
  const {
    electionTimeoutMs = REPLICA_DEFAULTS.electionTimeoutMs,
    heartbeatMs = REPLICA_DEFAULTS.heartbeatMs,
    requestTimeoutMs = REPLICA_DEFAULTS.requestTimeoutMs,
    unavailableAfterMs = REPLICA_DEFAULTS.unavailableAfterMs,
    compactAfter = REPLICA_DEFAULTS.compactAfter,
    maxMessageSize = REPLICA_DEFAULTS.maxMessageSize,
    plainElections = false,
    journal,
  } = options;
  if (typeof plainElections !== "boolean") {
    throw new TypeError(
      `'plainElections' must be true or false, got ${show(plainElections)}`,
    );
  }
  checkDuration(electionTimeoutMs, "electionTimeoutMs");
  checkDuration(heartbeatMs, "heartbeatMs");
  checkDuration(requestTimeoutMs, "requestTimeoutMs");
  if (unavailableAfterMs !== Infinity) {
    checkDuration(unavailableAfterMs, "unavailableAfterMs");
  }
  checkLimit(compactAfter, "compactAfter", 1, Number.MAX_SAFE_INTEGER);
  checkLimit(maxMessageSize, "maxMessageSize", 1, Number.MAX_SAFE_INTEGER);
  const settings = {
    electionTimeoutMs,
    heartbeatMs,
    requestTimeoutMs,
    unavailableAfterMs,
    compactAfter,
    maxMessageSize,
    plainElections,
    journal: journalOpener(journal),
  };
  // `settings` has a key for every option, so it serves as the list of valid names.
  checkNames(options, settings, "a Replica");
  return settings;
}

function journalOpener(
  journal: ReplicaOptions["journal"],
): ReplicaSettings["journal"] {
  if (journal === undefined) return undefined;
  if (typeof journal === "function") return journal;
  // Plain JavaScript may pass anything, even `null`.
  if (typeof journal?.append === "function") return () => journal;
  const expected = "a Journal or a function that opens one by node id";
  throw new TypeError(`'journal' must be ${expected}, got ${show(journal)}`);
}
