/** Sends a node's commands and queries to the current leader, and retries them. */
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { retry, type RetryOptions } from "../../core/node/retry.ts";
import { checkDuration } from "../../util/check_range.ts";
import { copyJson } from "../../util/copy_json.ts";
import { eitherSignal } from "../../util/either_signal.ts";
import { RpcError } from "../../util/errors.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { memoized } from "../../util/memoized.ts";
import { maybeApplied, notApplied } from "./errors.ts";
import type { Founding } from "./founding.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import type {
  LeaderRequests,
  Leadership,
  MachineRequest,
} from "./leader_requests.ts";
import { checkSize } from "./message_size.ts";
import { type Member, serverOf } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import type { Result } from "./sessions.ts";

/** The bounds of the backoff between attempts. */
const RETRY_DELAYS_MS = { minDelayMs: 10, maxDelayMs: 40 };

/** An RPC to the leader times out after this many election timeouts. */
const ELECTION_TIMEOUTS_PER_RPC = 2;

interface ForwarderOptions {
  node: AnyNode;
  journaled: JournaledRaft;
  /** Supplies the reason why the node has no cluster, for error messages. */
  founding: Founding;
  /** Handles the requests while this node leads. */
  requests: LeaderRequests;
  settings: ReplicaSettings;
}

/** Tracks the current leader, and routes requests to it locally or by RPC. */
export class Forwarder {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #founding: Founding;
  readonly #requests: LeaderRequests;
  readonly #settings: ReplicaSettings;
  #leadership: Leadership = { leader: undefined, term: 0 };
  /** Aborts the RPCs to a leader that has been replaced. */
  #leaderRpcController = new AbortController();

  constructor(
    { node, journaled, founding, requests, settings }: ForwarderOptions,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#founding = founding;
    this.#requests = requests;
    this.#settings = settings;
  }

  /**
   * Records Raft's current leader and term. If either has changed, fails the
   * attempts in flight.
   */
  updateLeadership(): void {
    const { leader, currentTerm: term } = this.#journaled.ensureOpen().raft;
    const previous = this.#leadership;
    if (leader === previous.leader && term === previous.term) return;
    this.#leadership = { leader, term };
    this.#leaderRpcController.abort();
    this.#leaderRpcController = new AbortController();
    this.#requests.abandon(previous);
  }

  /**
   * Sends a request to the leader, retrying until it is answered or times out.
   *
   * @param createRequest Returns the request. Called before each attempt.
   * @param options Time limits and what may be retried. `timeoutMs` limits all
   * attempts together.
   * @returns The state machine's result.
   * @throws {RpcError} The state machine's error, or the last attempt's error.
   */
  async send(
    createRequest: () => MachineRequest,
    options: RetryOptions,
  ): Promise<unknown> {
    const { requestTimeoutMs, unavailableAfterMs } = this.#settings;
    const { timeoutMs: totalMs = requestTimeoutMs } = options;
    if (totalMs !== Infinity) checkDuration(totalMs, "timeoutMs");
    const unavailableAtMs = this.#node.now() + unavailableAfterMs;
    let isMaybeApplied = false;
    // Once an attempt may have been applied, ignore `unavailableAfterMs` and keep
    // retrying, to learn the outcome.
    const retryIf = (error: unknown, isRetryable: boolean) => {
      const isDefinite = error instanceof RpcError && error.definite;
      if (!isDefinite) isMaybeApplied = true;
      if (!isRetryable) return false;
      return isMaybeApplied || this.#node.now() < unavailableAtMs;
    };
    // Errors are expensive to create, and attempts often fail for the same reason,
    // so cache the errors by message.
    const unavailableError = memoized(notApplied);
    const result = await retry(
      this.#node,
      (limits) => this.#attempt(createRequest, unavailableError, limits),
      { ...options, ...RETRY_DELAYS_MS, totalMs, retryIf },
    );
    // The state machine's errors arrive as results, so that they are not retried.
    if (!("code" in result)) return result.value;
    throw new RpcError(result.code, result.text, { details: result.details });
  }

  /** Sends a request once to the current leader, which may be this node. */
  async #attempt(
    createRequest: () => MachineRequest,
    unavailableError: (reason: string) => RpcError,
    limits: RpcOptions,
  ): Promise<Result> {
    const { leader, term } = this.#leadership;
    const { journalError } = this.#journaled;
    if (journalError) throw unavailableError(journalError);
    if (leader === undefined) throw unavailableError(this.#noLeaderReason);
    const tooFewMembersReason = this.#tooFewMembersReason;
    if (tooFewMembersReason) throw unavailableError(tooFewMembersReason);

    const request = { ...createRequest(), leader, term };
    if (request.command) checkSize(this.#node, request.command);
    if (leader === this.#journaled.ensureOpen().raft.id) {
      const result = await this.#requests.handle(request, limits);
      // The sessions keep the result of a command, and save it in snapshots.
      return request.command ? copyJson(result) : result;
    }
    const timeoutMs = ELECTION_TIMEOUTS_PER_RPC *
      this.#settings.electionTimeoutMs;
    const { signal, release } = eitherSignal(
      this.#leaderRpcController.signal,
      limits.signal,
    );
    try {
      const { result } = await this.#node.rpc<{ result: Result }>(
        serverOf(leader),
        { type: "raft_request", ...request },
        { ...limits, timeoutMs, signal },
      ).catch((error: RpcError) => {
        throw downgradeUnlessFromLeader(error, leader);
      });
      return result;
    } finally {
      release();
    }
  }

  /** An error message if the configuration has too few members to commit anything. */
  get #tooFewMembersReason(): string | undefined {
    const { minCopies } = this.#journaled;
    const { raft } = this.#journaled.ensureOpen();
    const { members } = raft.log;
    if (members.length >= minCopies) return undefined;
    const ids = joinWithAnd(members.map(serverOf));
    return `the cluster needs ${minCopies} members, and has only ${ids}: start the other nodes`;
  }

  /** Adds details only outside tests, where nodes must found their cluster. */
  get #noLeaderReason(): string {
    const text = "no leader is known";
    if (this.#node.isToldOfRestarts) return text;
    const reason = this.#founding.waitReason ?? this.#founding.refusalReason;
    return reason ? `${text}: ${reason}` : text;
  }
}

/**
 * Makes a definite error indefinite unless the addressed leader itself sent it.
 * After a restart, a new incarnation of the server may refuse a duplicate of a
 * request that the leader had already accepted.
 */
function downgradeUnlessFromLeader(error: RpcError, leader: Member): RpcError {
  if (!error.definite) return error;
  if (error.details["refusedBy"] !== leader) return maybeApplied(error.message);
  return new RpcError(error.code, error.message); // without the internal details
}
