/** The leader's side of commands and queries. */
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { eitherSignal } from "../../util/either_signal.ts";
import { maybeApplied, notApplied } from "./errors.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { checkSize } from "./message_size.ts";
import type { Member } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import { checkPeer } from "./peers.ts";
import type { Raft } from "./raft.ts";
import type { Result, SessionCommand, Sessions } from "./sessions.ts";

/** The timeout of a request whose deadline has already passed. */
const MIN_TIMEOUT_MS = 1;

/** A command or a query for the state machine. */
export type MachineRequest =
  | { command: SessionCommand; query?: undefined }
  | { command?: undefined; query: unknown };

/** The body of a `raft_request`: a request to the leader of one term. */
type LeaderRequest = MachineRequest & { leader: Member; term: number };

/** A term and its leader, if known. */
export interface Leadership {
  leader: Member | undefined;
  term: number;
}

interface LeaderRequestsOptions {
  node: AnyNode;
  journaled: JournaledRaft;
  sessions: Sessions;
  settings: ReplicaSettings;
  /** Called after a request has been passed to Raft, which then has output to flush. */
  onAccept: () => void;
}

/** A query that waits until the leader has confirmed its leadership. */
interface PendingQuery {
  query: unknown;
  answer: PromiseWithResolvers<Result>;
}

/**
 * Handles the requests that a node receives as the leader. An accepted request
 * settles when it is applied, times out, or this node steps down.
 */
export class LeaderRequests {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #sessions: Sessions;
  readonly #settings: ReplicaSettings;
  readonly #onAccept: () => void;
  /** Accepted commands that are not applied yet, keyed by `keyOf`. */
  readonly #pendingCommands: Map<string, PromiseWithResolvers<Result>> =
    new Map();
  /** Accepted queries, keyed by the id that `Raft.read` returned. */
  readonly #pendingQueries: Map<number, PendingQuery> = new Map();
  /**
   * The commands that were in flight when this node last stepped down with any
   * pending. A later leader may still commit these commands.
   */
  #abandoned = { term: 0, commands: new Set<string>() };

  /** Registers the handler of `raft_request`. */
  constructor(
    { node, journaled, sessions, settings, onAccept }: LeaderRequestsOptions,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#sessions = sessions;
    this.#settings = settings;
    this.#onAccept = onAccept;
    node.on<LeaderRequest>("raft_request", async (message, limits) => {
      const { src, body: request } = message;
      checkPeer(node, src);
      if (request.command) {
        checkSize(node, request.command, journaled.ensureOpen().raft.id);
      }
      return { result: await this.handle(request, limits) };
    });
  }

  /**
   * Rejects all pending requests with an indefinite error after a change of leader
   * or term.
   */
  abandon(previous: Leadership): void {
    const error = maybeApplied(
      `${previous.leader} stopped leading in term ${previous.term}`,
    );
    if (this.#pendingCommands.size > 0) {
      this.#abandoned = {
        term: previous.term,
        commands: new Set(this.#pendingCommands.keys()),
      };
    }
    for (const { reject } of this.#pendingCommands.values()) reject(error);
    for (const { answer } of this.#pendingQueries.values()) {
      answer.reject(error);
    }
    this.#pendingCommands.clear();
    this.#pendingQueries.clear();
  }

  /**
   * Settles the pending request for a command that has been committed.
   *
   * @param result The command's result. `undefined`, as for an ended session,
   * rejects the request.
   */
  settle(command: SessionCommand, result: Result | undefined): void {
    const key = keyOf(command);
    const pending = this.#pendingCommands.get(key);
    if (pending === undefined) return; // no request is waiting on this node
    this.#pendingCommands.delete(key);
    if (result) return pending.resolve(result);
    pending.reject(maybeApplied(`the session of ${command.session} has ended`));
  }

  /**
   * Answers a query for which the leader has confirmed its leadership.
   *
   * @param id The id that `Raft.read` returned.
   * @param read Runs the query against the state machine.
   */
  answer(id: number, read: (query: unknown) => Result): void {
    const pending = this.#pendingQueries.get(id);
    if (pending === undefined) {
      throw new Error(`Cannot answer read ${id} as it has no query`);
    }
    this.#pendingQueries.delete(id);
    pending.answer.resolve(read(pending.query));
  }

  /**
   * Executes a request as the leader. Rejects with an indefinite error at the
   * deadline or after `requestTimeoutMs`, whichever comes first, and with the
   * signal's reason if it is aborted.
   */
  async handle(
    request: LeaderRequest,
    { deadline = Infinity, signal: callerSignal }: RpcOptions,
  ): Promise<Result> {
    const timeoutController = new AbortController();
    const { signal, release } = eitherSignal(
      timeoutController.signal,
      callerSignal,
    );
    const remainingMs = Math.ceil(deadline - this.#node.now());
    const timeoutMs = Math.min(
      this.#settings.requestTimeoutMs,
      Math.max(MIN_TIMEOUT_MS, remainingMs),
    );
    try {
      return await Promise.race([
        this.#accept(request),
        this.#node.sleep(timeoutMs, { signal }).then(() => {
          throw maybeApplied(`not committed within ${timeoutMs} ms`);
        }),
      ]);
    } finally {
      timeoutController.abort("settled"); // a reason saves creating a costly DOMException
      release();
    }
  }

  /**
   * Passes a request to Raft, unless its result is cached. A request is valid only
   * in the term that it names, so a delayed duplicate can't take effect later.
   */
  #accept({ leader, term, command, query }: LeaderRequest): Promise<Result> {
    const raft = this.#journaled.ensureWritten();
    const cachedResult = command ? this.#sessions.resultOf(command) : undefined;
    if (cachedResult) return Promise.resolve(cachedResult);
    const isAddressedLeader = raft.role === "leader" && raft.id === leader &&
      raft.currentTerm === term;
    if (!isAddressedLeader) {
      const text = `${leader} no longer leads in term ${term}`;
      if (command && this.#mayHaveAccepted(command, term)) {
        throw maybeApplied(text);
      }
      // The forwarding node trusts a refusal only from the member that it
      // addressed.
      throw notApplied(text, { refusedBy: raft.id });
    }
    if (command === undefined) return this.#acceptQuery(raft, query);
    return this.#acceptCommand(raft, command);
  }

  #acceptQuery(raft: Raft, query: unknown): Promise<Result> {
    const id = raft.read();
    if (id === undefined) throw notApplied(`${raft.id} does not lead`);
    const answer = Promise.withResolvers<Result>();
    this.#pendingQueries.set(id, { query, answer });
    this.#onAccept();
    return answer.promise;
  }

  #acceptCommand(raft: Raft, command: SessionCommand): Promise<Result> {
    const key = keyOf(command);
    const duplicate = this.#pendingCommands.get(key);
    if (duplicate) return duplicate.promise;
    // A session is named after a member, and lasts as long as its membership.
    const hasSession = raft.log.members.includes(command.session);
    const index = hasSession ? raft.propose(command) : undefined;
    if (index === undefined) {
      // The error is indefinite: a duplicate of this request may yet be accepted in
      // this term.
      throw maybeApplied(`${raft.id} does not accept commands now`);
    }
    const answer = Promise.withResolvers<Result>();
    this.#pendingCommands.set(key, answer);
    this.#onAccept();
    return answer.promise;
  }

  /** Whether this node may have accepted a command when it led in an earlier term. */
  #mayHaveAccepted(command: SessionCommand, term: number): boolean {
    // Only one term's abandoned commands are kept, and a restart loses them. For
    // older terms, assume that the command was accepted.
    const isForgotten = term < this.#abandoned.term ||
      term < this.#journaled.ensureOpen().firstTermSinceStart;
    return isForgotten || this.#abandoned.commands.has(keyOf(command));
  }
}

/** Identifies a command across its retries. */
function keyOf({ session, number, process }: SessionCommand): string {
  return `${number} ${session} ${process}`;
}
