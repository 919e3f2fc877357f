/** Sends a node's commands and queries to the current leader, and retries them. */
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { retry, type RetryOptions } from "../../core/node/retry.ts";
import { RpcError } from "../../util/errors.ts";
import { listed } from "../../util/listed.ts";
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

interface ForwarderParts {
  node: AnyNode;
  journaled: JournaledRaft;
  /** Knows why the node has no cluster. */
  founding: Founding;
  /** Handles the requests while this node leads. */
  requests: LeaderRequests;
  settings: ReplicaSettings;
}

export class Forwarder {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #founding: Founding;
  readonly #requests: LeaderRequests;
  readonly #settings: ReplicaSettings;
  #leadership: Leadership = { leader: undefined, term: 0 };
  /** Aborts the RPCs to a leader that has been replaced. */
  #replaced = new AbortController();

  constructor(
    { node, journaled, founding, requests, settings }: ForwarderParts,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#founding = founding;
    this.#requests = requests;
    this.#settings = settings;
  }

  /** Fails the requests to the previous leader if the leader or the term has changed. */
  updateLeadership(): void {
    const { leader, currentTerm: term } = this.#journaled.raft;
    const previous = this.#leadership;
    if (leader === previous.leader && term === previous.term) return;
    this.#leadership = { leader, term };
    this.#replaced.abort();
    this.#replaced = new AbortController();
    this.#requests.abandon(previous);
  }

  /**
   * Sends a request to the leader until it is answered.
   *
   * @param createRequest Returns the request. Called before each attempt.
   * @param options Time limits and what may be retried.
   * @returns The state machine's result.
   * @throws {RpcError} The state machine's error, or that of the last attempt.
   */
  async send(
    createRequest: () => MachineRequest,
    options: RetryOptions,
  ): Promise<unknown> {
    const { requestTimeoutMs, unavailableAfterMs } = this.#settings;
    const unavailableAt = this.#node.now() + unavailableAfterMs;
    let isMaybeApplied = false;
    // A request that may have been applied gets the full time to learn its result.
    const retryIf = (error: unknown, byDefault: boolean) => {
      const isDefinite = error instanceof RpcError && error.definite;
      if (!isDefinite) isMaybeApplied = true;
      return byDefault && (isMaybeApplied || this.#node.now() < unavailableAt);
    };
    // Without a leader, many attempts fail for one reason, and errors are slow to create.
    const unavailable = memoized(notApplied);
    const result = await retry(
      this.#node,
      (limits) => this.#attempt(createRequest, unavailable, limits),
      { ...options, ...RETRY_DELAYS_MS, totalMs: requestTimeoutMs, retryIf },
    );
    if ("code" in result) throw new RpcError(result.code, result.text);
    return result.value;
  }

  /** Sends a request once to the current leader, which may be this node. */
  async #attempt(
    createRequest: () => MachineRequest,
    unavailable: (reason: string) => RpcError,
    limits: RpcOptions,
  ): Promise<Result> {
    const { leader, term } = this.#leadership;
    const { journalError } = this.#journaled;
    if (journalError) throw unavailable(journalError);
    if (leader === undefined) throw unavailable(this.#noLeaderReason);
    const shortage = this.#memberShortage;
    if (shortage) throw unavailable(shortage);

    const request = { ...createRequest(), leader, term };
    if (request.command) checkSize(this.#node, request.command);
    if (leader === this.#journaled.raft.id) {
      return await this.#requests.handle(request, limits);
    }
    const timeoutMs = 2 * this.#settings.electionTimeoutMs;
    const { result } = await this.#node.rpc<{ result: Result }>(
      serverOf(leader),
      { type: "raft_request", ...request },
      { ...limits, timeoutMs, signal: this.#replaced.signal },
    ).catch((error: RpcError) => {
      throw interpretError(error, leader);
    });
    return result;
  }

  /** The reason why no request can succeed although there is a leader. */
  get #memberShortage(): string | undefined {
    const { minCopies, raft: { log: { members } } } = this.#journaled;
    if (members.length >= minCopies) return undefined;
    const ids = listed(members.map(serverOf));
    return `the cluster needs ${minCopies} members, and has only ${ids}: start the other nodes`;
  }

  get #noLeaderReason(): string {
    const text = "no leader is known";
    if (!this.#node.startsIndependently) return text;
    const reason = this.#founding.waiting ?? this.#founding.refusal;
    return reason ? `${text}: ${reason}` : text;
  }
}

/**
 * Only the leader's own refusal is definite: another incarnation of its server may
 * refuse a duplicate of a request that the leader has accepted.
 */
function interpretError(error: RpcError, leader: Member): RpcError {
  if (!error.definite) return error;
  if (error.details["refusedBy"] !== leader) return maybeApplied(error.message);
  return new RpcError(error.code, error.message); // without the internal details
}
