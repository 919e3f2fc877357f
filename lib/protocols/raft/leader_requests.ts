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
  #leadership = { leader: undefined as Member | undefined, term: 0 };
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
   * @param node The node.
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
    node.on("raft_request", async ({ src, body }, limits) => {
      checkPeer(node, src);
      const request = body as unknown as LeaderRequest;
      if (request.command) checkSize(node, request.command, member.raft.id);
      return { result: await this.#handle(request, limits) };
    });
  }

  /**
   * Sends a request to the leader until it is answered.
   *
   * @param request Returns the request. Called before each attempt.
   * @param options Time limits and what may be retried.
   * @returns The state machine's result.
   * @throws {RpcError} The state machine's error, or that of the last attempt.
   */
  async send(request: () => Request, options: RetryOptions): Promise<unknown> {
    const { requestTimeoutMs, electionTimeoutMs, unavailableAfterMs } =
      this.#settings;
    const unavailableAt = this.#node.now() + unavailableAfterMs;
    let isMaybeApplied = false;
    /** The error of attempts without a leader. Creating one for each attempt would be slow. */
    let unavailable: RpcError | undefined;
    const result = await retry(
      this.#node,
      async (limits): Promise<Result> => {
        const { leader, term } = this.#leadership;
        const obstacle = this.#member.journalError ??
          (leader && this.#tooFewMembers);
        if (leader === undefined || obstacle !== undefined) {
          const text = obstacle ?? this.#noLeader;
          if (unavailable?.message !== text) unavailable = notApplied(text);
          throw unavailable;
        }
        const body = { ...request(), leader, term };
        if (body.command) checkSize(this.#node, body.command);
        if (leader === this.#member.raft.id) {
          return await this.#handle(body, limits);
        }
        const reply = await this.#node.rpc(
          serverOf(leader),
          { type: "raft_request", ...body },
          {
            ...limits,
            timeoutMs: 2 * electionTimeoutMs,
            signal: this.#replaced.signal,
          },
        ).catch((error: RpcError) => {
          if (!error.definite) throw error;
          // Only the leader's own refusal is definite: another incarnation of
          // its server may refuse a duplicate of a request that it accepted.
          throw error.details["refusedBy"] === leader
            ? new RpcError(error.code, error.message)
            : maybeApplied(error.message);
        });
        return reply["result"] as Result;
      },
      {
        ...options,
        ...RETRY_DELAYS_MS,
        totalMs: requestTimeoutMs,
        retryIf: (error, byDefault) => {
          isMaybeApplied ||= !(error as RpcError).definite;
          return byDefault &&
            (isMaybeApplied || this.#node.now() < unavailableAt);
        },
      },
    );
    if ("code" in result) throw new RpcError(result.code, result.text);
    return result.value;
  }

  /** The reason why no request can succeed although there is a leader. */
  get #tooFewMembers(): string | undefined {
    const { minCopies, raft: { log: { members } } } = this.#member;
    if (members.length >= minCopies) return undefined;
    const ids = listed(members.map(serverOf));
    return `the cluster needs ${minCopies} members, and has only ${ids}: start the other nodes`;
  }

  get #noLeader(): string {
    const reason = this.#node.startsIndependently &&
      (this.#founding.waiting ?? this.#founding.refusal);
    return reason ? `no leader is known: ${reason}` : "no leader is known";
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
   * @param command The command.
   * @param result Its result; `undefined` if its session has ended.
   */
  settle(command: SessionCommand, result: Result | undefined): void {
    const key = keyOf(command);
    const pending = this.#commands.get(key);
    this.#commands.delete(key);
    if (result) pending?.resolve(result);
    else {
      pending?.reject(
        maybeApplied(`the session of ${command.session} has ended`),
      );
    }
  }

  /**
   * Answers a query for which the leader has confirmed its leadership.
   *
   * @param id The number of the Raft's read.
   * @param read Reads the state.
   */
  answer(id: number, read: (query: unknown) => Result): void {
    const { query, answer } = this.#queries.get(id)!;
    this.#queries.delete(id);
    answer.resolve(read(query));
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
    const known = command && this.#sessions.resultOf(command);
    if (known) return Promise.resolve(known);
    if (
      raft.role !== "leader" || raft.id !== leader || raft.currentTerm !== term
    ) {
      const text = `${leader} no longer leads in term ${term}`;
      throw command !== undefined && this.#isMaybeAccepted(command, term)
        ? maybeApplied(text)
        : notApplied(text, { refusedBy: raft.id });
    }
    const answer = deferred<Result>();
    if (command === undefined) {
      this.#queries.set(raft.read()!, { query, answer });
    } else {
      const key = keyOf(command);
      const duplicate = this.#commands.get(key);
      if (duplicate) return duplicate.promise;
      if (
        !raft.log.members.includes(command.session) ||
        raft.propose(command) === undefined
      ) throw maybeApplied(`${leader} does not accept commands now`);
      this.#commands.set(key, answer);
    }
    this.#onAccept();
    return answer.promise;
  }

  /** Whether this node may have accepted a command when it led in an earlier term. */
  #isMaybeAccepted(command: SessionCommand, term: number): boolean {
    return term < Math.max(this.#unsettled.term, this.#member.firstTerm) ||
      this.#unsettled.commands.has(keyOf(command));
  }
}

function keyOf({ session, number, process }: SessionCommand): string {
  return `${number} ${session} ${process}`;
}
