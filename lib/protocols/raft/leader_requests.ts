/** Requests to the leader: any node sends them, and the leader handles them. */
import { type Deferred, deferred } from "../../util/deferred.ts";
import { RpcError } from "../../util/errors.ts";
import { listed } from "../../util/listed.ts";
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { retry, type RetryOptions } from "../../core/node/retry.ts";
import { maybeApplied, notApplied } from "./errors.ts";
import type { Founding } from "./founding.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { checkSize } from "./message_size.ts";
import { type Member, serverOf } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import { checkPeer } from "./peers.ts";
import type { Raft } from "./raft.ts";
import type { Result, SessionCommand, Sessions } from "./sessions.ts";

/** The time between two attempts grows from the first to the second, in ms. */
const RETRY_DELAYS_MS = { minDelayMs: 10, maxDelayMs: 40 };

/** A command or a query. */
export interface Request {
  command?: SessionCommand;
  query?: unknown;
}

/** The body of a `raft_request`: a request to the leader of one term. */
interface LeaderRequest extends Request {
  leader: Member;
  term: number;
}

/** The state that the attempts of one request share. */
interface Attempts {
  createRequest: () => Request;
  /** The error of the last attempt without a leader. Creating one each time would be slow. */
  unavailable?: RpcError;
}

/** A query that waits until the leader has confirmed its leadership. */
interface PendingQuery {
  query: unknown;
  answer: Deferred<Result>;
}

/**
 * Sends a node's requests to the leader, and handles those that this node gets
 * as the leader. An accepted request settles when it is applied, or when this
 * node stops leading.
 */
export class LeaderRequests {
  readonly #node: AnyNode;
  readonly #member: JournaledRaft;
  readonly #founding: Founding;
  readonly #sessions: Sessions;
  readonly #settings: ReplicaSettings;
  readonly #onAccept: () => void;
  #leadership: { leader: Member | undefined; term: number } = {
    leader: undefined,
    term: 0,
  };
  /** Aborts the RPCs to a leader that has been replaced. */
  #replaced = new AbortController();
  /** Accepted commands that are not applied yet. */
  readonly #commands: Map<string, Deferred<Result>> = new Map();
  readonly #queries: Map<number, PendingQuery> = new Map();
  /** Commands that were not settled when this node last stopped leading: they may be applied. */
  #unsettled = { term: 0, commands: new Set<string>() };

  /**
   * Registers the handler of `raft_request`.
   *
   * @param member The node's Raft.
   * @param founding Knows why the node has no cluster.
   * @param sessions The results of applied commands.
   * @param settings The time limits.
   * @param onAccept Called when the Raft has accepted a request.
   */
  constructor(
    node: AnyNode,
    member: JournaledRaft,
    founding: Founding,
    sessions: Sessions,
    settings: ReplicaSettings,
    onAccept: () => void,
  ) {
    this.#node = node;
    this.#member = member;
    this.#founding = founding;
    this.#sessions = sessions;
    this.#settings = settings;
    this.#onAccept = onAccept;
    node.on<LeaderRequest>("raft_request", async (message, limits) => {
      const { src, body: request } = message;
      checkPeer(node, src);
      if (request.command) checkSize(node, request.command, member.raft.id);
      return { result: await this.#handle(request, limits) };
    });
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
    createRequest: () => Request,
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
    const attempts: Attempts = { createRequest };
    const result = await retry(
      this.#node,
      (limits) => this.#attempt(attempts, limits),
      { ...options, ...RETRY_DELAYS_MS, totalMs: requestTimeoutMs, retryIf },
    );
    if ("code" in result) throw new RpcError(result.code, result.text);
    return result.value;
  }

  /** Sends a request once to the current leader, which may be this node. */
  async #attempt(attempts: Attempts, limits: RpcOptions): Promise<Result> {
    const { leader, term } = this.#leadership;
    const { journalError } = this.#member;
    if (journalError) throw unavailable(attempts, journalError);
    if (leader === undefined) throw unavailable(attempts, this.#noLeaderReason);
    const shortage = this.#memberShortage;
    if (shortage) throw unavailable(attempts, shortage);

    const request = { ...attempts.createRequest(), leader, term };
    if (request.command) checkSize(this.#node, request.command);
    if (leader === this.#member.raft.id) {
      return await this.#handle(request, limits);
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
    const { minCopies, raft: { log: { members } } } = this.#member;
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

  /** Fails the requests to the previous leader if the leader or the term has changed. */
  updateLeadership(): void {
    const { leader, currentTerm: term } = this.#member.raft;
    const previous = this.#leadership;
    if (leader === previous.leader && term === previous.term) return;
    this.#leadership = { leader, term };
    this.#replaced.abort();
    this.#replaced = new AbortController();
    const error = maybeApplied(
      `${previous.leader} stopped leading in term ${previous.term}`,
    );
    if (this.#commands.size > 0) {
      this.#unsettled = {
        term: previous.term,
        commands: new Set(this.#commands.keys()),
      };
    }
    for (const { reject } of this.#commands.values()) reject(error);
    for (const { answer } of this.#queries.values()) answer.reject(error);
    this.#commands.clear();
    this.#queries.clear();
  }

  /**
   * Settles a command that was applied.
   *
   * @param result Its result; `undefined` if its session has ended.
   */
  settle(command: SessionCommand, result: Result | undefined): void {
    const key = keyOf(command);
    const pending = this.#commands.get(key);
    if (pending === undefined) return; // another leader has accepted it
    this.#commands.delete(key);
    if (result) return pending.resolve(result);
    pending.reject(maybeApplied(`the session of ${command.session} has ended`));
  }

  /**
   * Answers a query for which the leader has confirmed its leadership.
   *
   * @param id The number of the Raft's read.
   * @param read Reads the state.
   */
  answer(id: number, read: (query: unknown) => Result): void {
    const pending = this.#queries.get(id);
    if (pending === undefined) {
      throw new Error(`Cannot answer read ${id} as it has no query`);
    }
    this.#queries.delete(id);
    pending.answer.resolve(read(pending.query));
  }

  /** Handles a request to this node as leader, within its time limit. */
  async #handle(
    request: LeaderRequest,
    { deadline = Infinity }: RpcOptions,
  ): Promise<Result> {
    const settled = new AbortController();
    const { signal } = settled;
    const leftMs = Math.ceil(deadline - this.#node.now());
    const timeoutMs = Math.min(
      this.#settings.requestTimeoutMs,
      Math.max(1, leftMs),
    );
    try {
      return await Promise.race([
        this.#accept(request),
        this.#node.sleep(timeoutMs, { signal }).then(() => {
          throw maybeApplied(`not committed within ${timeoutMs} ms`);
        }),
      ]);
    } finally {
      settled.abort("settled"); // without a reason, it would create an error
    }
  }

  /**
   * Passes a request to the Raft. A request to the leader of another term is
   * refused for good, so that a late duplicate has no effect.
   */
  #accept({ leader, term, command, query }: LeaderRequest): Promise<Result> {
    const raft = this.#member.writtenRaft;
    const known = command ? this.#sessions.resultOf(command) : undefined;
    if (known) return Promise.resolve(known);
    const isAddressedLeader = raft.role === "leader" && raft.id === leader &&
      raft.currentTerm === term;
    if (!isAddressedLeader) {
      const text = `${leader} no longer leads in term ${term}`;
      if (command && this.#isMaybeAccepted(command, term)) {
        throw maybeApplied(text);
      }
      throw notApplied(text, { refusedBy: raft.id });
    }
    if (command === undefined) return this.#acceptQuery(raft, query);
    return this.#acceptCommand(raft, command);
  }

  #acceptQuery(leader: Raft, query: unknown): Promise<Result> {
    const id = leader.read();
    if (id === undefined) throw notApplied(`${leader.id} does not lead`);
    const answer = deferred<Result>();
    this.#queries.set(id, { query, answer });
    this.#onAccept();
    return answer.promise;
  }

  #acceptCommand(leader: Raft, command: SessionCommand): Promise<Result> {
    const key = keyOf(command);
    const duplicate = this.#commands.get(key);
    if (duplicate) return duplicate.promise;
    const hasSession = leader.log.members.includes(command.session);
    const index = hasSession ? leader.propose(command) : undefined;
    if (index === undefined) {
      throw maybeApplied(`${leader.id} does not accept commands now`);
    }
    const answer = deferred<Result>();
    this.#commands.set(key, answer);
    this.#onAccept();
    return answer.promise;
  }

  /** Whether this node may have accepted a command when it led in an earlier term. */
  #isMaybeAccepted(command: SessionCommand, term: number): boolean {
    // It remembers only its last term with unsettled commands, and only within this process.
    const isForgotten = term < this.#unsettled.term ||
      term < this.#member.firstTerm;
    return isForgotten || this.#unsettled.commands.has(keyOf(command));
  }
}

/** Returns the definite error of an attempt that sent nothing. */
function unavailable(attempts: Attempts, reason: string): RpcError {
  if (attempts.unavailable?.message !== reason) {
    attempts.unavailable = notApplied(reason);
  }
  return attempts.unavailable;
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

function keyOf({ session, number, process }: SessionCommand): string {
  return `${number} ${session} ${process}`;
}
