/** Replicates a state machine on all nodes of a cluster with Raft. */
import type { Message } from "../../core/rpc/message.ts";
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { optionsOrEmpty } from "../../util/call_form.ts";
import { copyJson } from "../../util/copy_json.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { FORMS } from "./call_forms.ts";
import { notApplied } from "./errors.ts";
import { Forwarder } from "./forwarder.ts";
import { recordTick, registerRaft, registerReplica } from "./inspection.ts";
import { Founding } from "./founding.ts";
import { clusterIdOf, uniqueName } from "./identity.ts";
import { IsolatedMachine } from "./isolated_machine.ts";
import { JournaledRaft } from "./journaled_raft.ts";
import { LauncherLink } from "./launcher_link.ts";
import { LeaderRequests } from "./leader_requests.ts";
import {
  type Entry,
  MESSAGE_TYPES,
  type RaftMessage,
  serverOf,
} from "./messages.ts";
import {
  type ReplicaOptions,
  type ReplicaSettings,
  replicaSettings,
} from "./options.ts";
import { checkPeer, sendToPeer } from "./peers.ts";
import { Rejoining } from "./rejoining.ts";
import { type SessionCommand, Sessions } from "./sessions.ts";
import type { StateMachine } from "./state_machine.ts";

export type { ReplicaOptions, StateMachine };

/** The number of ticks between attempts to join or rejoin the cluster. */
const JOIN_INTERVAL_TICKS = 2;
/**
 * Scales the snapshot interval with the size of the state, to bound the cost per
 * entry. After a snapshot of a million characters, the next is due in 10,000
 * entries, unless `compactAfter` is higher.
 */
const SNAPSHOT_CHARS_PER_ENTRY = 100;
/**
 * The fraction of the snapshot interval's entries that compaction keeps for
 * lagging followers.
 */
const RETAINED_FRACTION = 0.25;
/** Each process that uses a journal gets its own range of this many command numbers. */
const COMMANDS_PER_PROCESS = 2 ** 32;

/**
 * A node's copy of a replicated state machine. All nodes apply the same commands
 * in the same order. Commands and queries are linearizable on every node.
 *
 * The node forwards each request to the leader and retries it. A command is
 * applied at most once, however often it is sent. If it fails with a definite
 * error, it was not applied and never will be. After an indefinite error, it may
 * have been applied.
 *
 * Commands, queries and results are copied as JSON, on the leader too. A caller
 * may therefore change any object after a call, and a `Date` arrives as a string.
 */
export class Replica<Command, Query> {
  readonly #node: AnyNode;
  readonly #machine: IsolatedMachine;
  readonly #settings: ReplicaSettings;
  readonly #sessions = new Sessions();
  readonly #journaled: JournaledRaft;
  readonly #requests: LeaderRequests;
  readonly #forwarder: Forwarder;
  readonly #rejoining: Rejoining;
  readonly #founding: Founding;
  readonly #launcher: LauncherLink;
  /** Identifies this process in its commands. Used only outside tests. */
  #processName: string | undefined;
  /** The number of ticks since this node was first allowed to contact its peers. */
  #tickCount = 0;
  #hasTickedRaft = false;
  #isFlushScheduled = false;
  #nextCommandNumber = 0;
  /** The commit index at the last attempt to take a snapshot. */
  #lastSaveIndex = 0;
  /** The sequence numbers of the commands in flight, in ascending order. */
  readonly #unsettledNumbers: Set<number> = new Set();

  /**
   * Creates a replica, and registers its timer and message handlers on the node.
   *
   * @param machine The state machine, in the same initial state on all nodes.
   * @param options Timeouts, limits and the journal.
   * @throws {RangeError} An option is out of range.
   * @throws {TypeError} An option is unknown, or has a wrong type.
   */
  constructor(
    node: AnyNode,
    machine: StateMachine<Command, Query>,
    options: ReplicaOptions = {},
  ) {
    FORMS.create.check(arguments, node);
    const settings = replicaSettings(optionsOrEmpty(options));
    this.#node = node;
    this.#machine = new IsolatedMachine(node, machine, settings.compactAfter);
    registerReplica(node, this.#machine);
    this.#settings = settings;
    const journaled = new JournaledRaft(node, settings, (raft, founders) => {
      this.#sessions.setMembers(founders);
      registerRaft(node, raft, clusterIdOf(founders));
    });
    this.#journaled = journaled;
    if (settings.journal) this.#openJournalAfterInit();
    const founding = new Founding(node, journaled, settings.electionTimeoutMs);
    this.#founding = founding;
    this.#launcher = new LauncherLink(node, journaled, founding);
    this.#registerRaftInputs();

    const flushSoon = () => this.#flushSoon();
    const sharedOptions = { node, journaled, settings };
    this.#rejoining = new Rejoining(node, journaled, flushSoon);
    const requests = new LeaderRequests({
      ...sharedOptions,
      sessions: this.#sessions,
      onAccept: flushSoon,
    });
    this.#requests = requests;
    this.#forwarder = new Forwarder({ ...sharedOptions, founding, requests });
  }

  /**
   * Opens the journal as early as possible, to persist the member's id. If all
   * nodes crashed before doing so, each would restart with a new id, and none
   * could vote.
   */
  #openJournalAfterInit(): void {
    // Unlike `after`, `every` waits for `init`.
    const stop = this.#node.every(1, () => {
      stop();
      this.#journaled.ignoreJournalErrors(() => this.#journaled.ensureOpen());
    });
  }

  /** Registers the timer and the handlers that pass ticks and messages to Raft. */
  #registerRaftInputs(): void {
    const node = this.#node;
    const journaled = this.#journaled;
    node.every(this.#settings.heartbeatMs, () => {
      recordTick(node);
      journaled.ignoreJournalErrors(() => this.#tick());
      if (node.startsIndependently) {
        journaled.ignoreJournalErrors(() => this.#launcher.report());
      }
    });
    for (const type of MESSAGE_TYPES) {
      node.on<RaftMessage>(type, (message) => {
        journaled.ignoreJournalErrors(() => this.#receive(message));
      });
    }
  }

  /**
   * Applies a command on all nodes: exactly once if the call succeeds, and at most
   * once otherwise.
   *
   * @param limits Usually the second argument of the client's handler. `timeoutMs`
   * limits the whole call, including retries, and defaults to `requestTimeoutMs`.
   * `signal` ends the call at once, but the command may still be applied.
   * @returns The result of the state machine.
   * @throws {RpcError} The state machine's error. Or a definite error, such as
   * code 11 when there is no leader, if the command was not applied and never
   * will be. Or an indefinite error if it may have been applied. A command that
   * is too large, or not JSON, gets the definite error 12.
   * @throws The signal's reason, if it is aborted.
   */
  command(command: Command, limits: RpcOptions = {}): Promise<unknown> {
    FORMS.command.check(arguments, this.#node);
    return this.#withCopy(command, "command", (copy) => {
      const number = this.#nextCommandNumber++;
      this.#unsettledNumbers.add(number);
      return this.#forwarder.send(
        () => ({ command: this.#toSessionCommand(copy, number) }),
        { ...optionsOrEmpty(limits), idempotent: true, readOnly: false },
      ).finally(() => this.#unsettledNumbers.delete(number));
    });
  }

  /** Copies a caller's value for `send`. Rejects with error 12 if it is not JSON. */
  #withCopy(
    value: unknown,
    name: string,
    send: (copy: unknown) => Promise<unknown>,
  ): Promise<unknown> {
    let copy: unknown;
    try {
      copy = copyJson(value, name);
    } catch (error) {
      const text = errorMessage(error);
      return Promise.reject(new RpcError(ErrorCode.malformedRequest, text));
    }
    return send(copy);
  }

  /**
   * Adds the session fields that deduplicate a command. Throws a definite error if
   * this node is not a member yet.
   */
  #toSessionCommand(command: unknown, number: number): SessionCommand {
    const { raft, startCount } = this.#journaled.ensureOpen();
    const session = raft.id;
    if (!raft.log.members.includes(session)) {
      throw notApplied(`${session} is not a member of the cluster yet`);
    }
    // A session outlives a restart with a journal, but `number` starts at 0 again.
    // The offset keeps new commands from being mistaken for duplicates.
    const rangeStart = (startCount - 1) * COMMANDS_PER_PROCESS;
    const [oldestUnsettled = number] = this.#unsettledNumbers;
    const numbers = {
      number: rangeStart + number,
      settled: rangeStart + oldestUnsettled,
    };
    if (this.#node.isToldOfRestarts) {
      return { session, ...numbers, command };
    }
    this.#processName ??= uniqueName(this.#node.random);
    return { session, ...numbers, process: this.#processName, command };
  }

  /**
   * Answers a query from a state that includes every command that had completed
   * before this call.
   *
   * @param limits The same limits as for {@linkcode Replica.command}.
   * @returns The result of the state machine.
   * @throws {RpcError} The state machine's error, or the last attempt's if no
   * leader answered in time.
   * @throws The signal's reason, if it is aborted.
   */
  read(query: Query, limits: RpcOptions = {}): Promise<unknown> {
    FORMS.read.check(arguments, this.#node);
    return this.#withCopy(query, "query", (copy) =>
      this.#forwarder.send(
        () => ({ query: copy }),
        { ...optionsOrEmpty(limits), readOnly: true },
      ));
  }

  // ---- Raft input ----

  /**
   * Drives founding, rejoining and Raft's clock. A blank node has not joined a
   * cluster yet, so it takes part only in founding.
   */
  #tick(): void {
    const { isBlank } = this.#journaled.ensureOpen();
    const raft = this.#journaled.ensureWritten();
    if (!this.#mayContactPeers) return;
    const isJoinAttemptDue = this.#tickCount % JOIN_INTERVAL_TICKS === 0;
    this.#tickCount++;
    if (isBlank) {
      if (isJoinAttemptDue) this.#founding.tick();
      return;
    }
    if (isJoinAttemptDue) {
      this.#rejoining.requestAdmissionIfNeeded();
      if (!this.#node.isToldOfRestarts) this.#founding.tick();
    }
    if (!this.#hasTickedRaft && this.#shouldStartFirstElection) raft.campaign();
    else raft.tick();
    this.#hasTickedRaft = true;
    this.#flush();
  }

  #receive({ src, body: message }: Message<RaftMessage>): void {
    checkPeer(this.#node, src);
    if (!this.#journaled.isFromOwnCluster(message)) return;
    if (message.to !== this.#journaled.ensureOpen().raft.id) return; // to an earlier incarnation
    this.#journaled.ensureWritten().step(message);
    this.#flushSoon();
  }

  /** Whether this node is first in `nodeIds`. Maelstrom initializes that node last. */
  get #isFirstNode(): boolean {
    return this.#node.nodeId === this.#node.nodeIds[0];
  }

  /**
   * Whether the peers can be assumed to be initialized, which is always so after a
   * restart.
   */
  get #mayContactPeers(): boolean {
    return this.#isFirstNode || this.#node.isRestarted ||
      this.#node.mayContactPeers;
  }

  /**
   * Whether this node should start a new cluster's first election without waiting
   * for a timeout. Outside tests, the peers may already have a
   * leader. The node then campaigns only for term 1, because a higher term would
   * depose that leader.
   */
  get #shouldStartFirstElection(): boolean {
    const { isRestarted, isToldOfRestarts } = this.#node;
    const { startCount, raft } = this.#journaled.ensureOpen();
    const isFirstProcess = !isRestarted && startCount === 1;
    const mayDeposeLeader = !isToldOfRestarts && raft.currentTerm > 0;
    return this.#isFirstNode && isFirstProcess && !mayDeposeLeader;
  }

  // ---- Raft output ----

  /**
   * Fails the requests to a replaced leader immediately, and schedules a flush in
   * a microtask, so that the output of the current event is batched.
   */
  #flushSoon(): void {
    this.#forwarder.updateLeadership();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    Promise.resolve().then(() =>
      this.#journaled.ignoreJournalErrors(() => this.#flush())
    );
  }

  /** Persists Raft's state, then applies entries, answers reads and sends messages. */
  #flush(): void {
    this.#isFlushScheduled = false;
    this.#forwarder.updateLeadership();
    // The state must be durable before any output. If saving throws, the output
    // stays queued for the next flush.
    this.#journaled.save();
    this.#launcher.reportLeader();
    const { raft } = this.#journaled.ensureOpen();
    const { snapshot, committed, reads, messages } = raft.ready();
    if (snapshot) this.#sessions.restore(this.#machine.restore(snapshot.data));
    for (const { entry, index } of committed) this.#apply(entry, index);
    for (const id of reads) {
      this.#requests.answer(id, (query) => this.#machine.read(query));
    }
    const { cluster } = this.#journaled.ensureOpen();
    for (const message of messages) {
      const body = cluster ? { ...message, cluster } : { ...message };
      sendToPeer(this.#node, serverOf(message.to), body);
    }
    this.#compactIfDue();
  }

  #apply({ members, command, term }: Entry, index: number): void {
    if (members) this.#sessions.setMembers(members);
    // Configuration changes and a leader's first entry have no command.
    if (command === undefined) return;
    // Raft treats commands as opaque. Replicas propose only session commands.
    const sessionCommand = command as SessionCommand;
    const result = this.#sessions.apply(
      sessionCommand,
      (command) => this.#machine.apply({ index, term, command }),
    );
    this.#requests.settle(sessionCommand, result);
  }

  /** Replaces the applied entries with a snapshot once enough have accumulated. */
  #compactIfDue(): void {
    const { raft } = this.#journaled.ensureOpen();
    const { commitIndex, log: { snapshot } } = raft;
    const entriesPerSnapshot = Math.max(
      this.#settings.compactAfter,
      snapshot.data.length / SNAPSHOT_CHARS_PER_ENTRY,
    );
    // After a failed attempt, the next one waits for a whole interval too.
    const lastIndex = Math.max(snapshot.index, this.#lastSaveIndex);
    if (commitIndex - lastIndex < entriesPerSnapshot) return;
    this.#lastSaveIndex = commitIndex;
    const data = this.#machine.save(this.#sessions.save());
    if (data === undefined) return;
    raft.compact(data, Math.ceil(entriesPerSnapshot * RETAINED_FRACTION));
  }
}
