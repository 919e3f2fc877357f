/** The leader's side of commands and queries. */
import { type Deferred, deferred } from "../../util/deferred.ts";
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { maybeApplied, notApplied } from "./errors.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { checkSize } from "./message_size.ts";
import type { Member } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import { checkPeer } from "./peers.ts";
import type { Raft } from "./raft.ts";
import type { Result, SessionCommand, Sessions } from "./sessions.ts";

/** A command or a query for the state machine. */
export type MachineRequest =
  | { command: SessionCommand; query?: undefined }
  | { command?: undefined; query: unknown };

/** The body of a `raft_request`: a request to the leader of one term. */
type LeaderRequest = MachineRequest & { leader: Member; term: number };

/** A term, and its leader if that is known. */
export interface Leadership {
  leader: Member | undefined;
  term: number;
}

interface LeaderRequestsParts {
  node: AnyNode;
  journaled: JournaledRaft;
  sessions: Sessions;
  settings: ReplicaSettings;
  /** Called when the Raft has accepted a request. */
  onAccept: () => void;
}

/** A query that waits until the leader has confirmed its leadership. */
interface PendingQuery {
  query: unknown;
  answer: Deferred<Result>;
}

/**
 * Handles the requests that a node gets as the leader. An accepted request settles
 * when it is applied, or when this node stops leading.
 */
export class LeaderRequests {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #sessions: Sessions;
  readonly #settings: ReplicaSettings;
  readonly #onAccept: () => void;
  /** Accepted commands that are not applied yet. */
  readonly #commands: Map<string, Deferred<Result>> = new Map();
  readonly #queries: Map<number, PendingQuery> = new Map();
  /** Commands that were not settled when this node last stopped leading: they may be applied. */
  #unsettled = { term: 0, commands: new Set<string>() };

  /** Registers the handler of `raft_request`. */
  constructor(
    { node, journaled, sessions, settings, onAccept }: LeaderRequestsParts,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#sessions = sessions;
    this.#settings = settings;
    this.#onAccept = onAccept;
    node.on<LeaderRequest>("raft_request", async (message, limits) => {
      const { src, body: request } = message;
      checkPeer(node, src);
      if (request.command) checkSize(node, request.command, journaled.raft.id);
      return { result: await this.handle(request, limits) };
    });
  }

  /** Fails all accepted requests, because a leadership has ended. */
  abandon(previous: Leadership): void {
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
  async handle(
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
      settled.abort("settled"); // a reason saves creating a costly DOMException
    }
  }

  /**
   * Passes a request to the Raft. A request to the leader of another term is
   * refused for good, so that a late duplicate has no effect.
   */
  #accept({ leader, term, command, query }: LeaderRequest): Promise<Result> {
    const raft = this.#journaled.ensureWritten();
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
      term < this.#journaled.firstTerm;
    return isForgotten || this.#unsettled.commands.has(keyOf(command));
  }
}

function keyOf({ session, number, process }: SessionCommand): string {
  return `${number} ${session} ${process}`;
}
