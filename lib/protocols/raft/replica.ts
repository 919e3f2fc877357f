/** Replicates a state machine on all nodes of a cluster with Raft. */
import type { Message } from "../../core/rpc/message.ts";
import type { AnyNode, RpcOptions } from "../../core/node/node.ts";
import { orNoOptions } from "../../util/call_form.ts";
import { FORMS } from "./call_forms.ts";
import { logFailure, notApplied } from "./errors.ts";
import { Forwarder } from "./forwarder.ts";
import { notifyOfTick, registerRaft } from "./inspection.ts";
import { Founding } from "./founding.ts";
import { clusterIdOf, uniqueName } from "./identity.ts";
import { JournaledRaft } from "./journaled_raft.ts";
import { LauncherLink } from "./launcher_link.ts";
import { LeaderRequests } from "./leader_requests.ts";
import {
  type Entry,
  MESSAGE_TYPES,
  type RaftMessage,
  serverOf,
  type Snapshot,
} from "./messages.ts";
import {
  type ReplicaOptions,
  type ReplicaSettings,
  replicaSettings,
} from "./options.ts";
import { checkPeer, sendToPeer } from "./peers.ts";
import { Rejoining } from "./rejoining.ts";
import {
  type Result,
  type SavedSessions,
  type SessionCommand,
  Sessions,
} from "./sessions.ts";
import { captureResult, type StateMachine } from "./state_machine.ts";

export type { ReplicaOptions, StateMachine };

/**
 * The former name of {@linkcode StateMachine}.
 *
 * @deprecated Use {@linkcode StateMachine}.
 */
export type Machine<Command, Query> = StateMachine<Command, Query>;

/** The data of a snapshot, as JSON. */
interface SavedState {
  state: unknown;
  sessions: SavedSessions;
}

/** Heartbeats between two requests to rejoin the cluster. */
const HELLO_TICKS = 2;
/**
 * A large state is saved less often, so that its cost for each entry stays low: after
 * a snapshot of a million characters, the next one waits for 10,000 entries.
 */
const SNAPSHOT_CHARS_PER_ENTRY = 100;
/** This share of the entries since the last snapshot stays, for followers that are a little behind. */
const KEPT_SHARE = 0.25;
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
 */
export class Replica<Command, Query> {
  readonly #node: AnyNode;
  readonly #machine: StateMachine<Command, Query>;
  readonly #settings: ReplicaSettings;
  readonly #sessions = new Sessions();
  readonly #journaled: JournaledRaft;
  readonly #requests: LeaderRequests;
  readonly #forwarder: Forwarder;
  readonly #rejoining: Rejoining;
  readonly #founding: Founding;
  readonly #launcher: LauncherLink;
  /** The name of this process in its commands, if nodes start independently. */
  #processName: string | undefined;
  #ticks = 0;
  #hasTickedRaft = false;
  #isFlushScheduled = false;
  /** The number of the next command in this process. */
  #nextNumber = 0;
  /** The numbers of the commands that still wait for their results, in ascending order. */
  readonly #unsettled: Set<number> = new Set();

  /**
   * Registers the handlers of the messages between nodes.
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
    const settings = replicaSettings(orNoOptions(options));
    this.#node = node;
    this.#machine = machine;
    this.#settings = settings;
    const journaled = new JournaledRaft(node, settings, (raft, members) => {
      this.#sessions.setMembers(members);
      registerRaft(node, raft, clusterIdOf(members));
    });
    this.#journaled = journaled;
    if (settings.journal) this.#openJournalAfterInit();
    const founding = new Founding(node, journaled, settings.electionTimeoutMs);
    this.#founding = founding;
    this.#launcher = new LauncherLink(node, journaled, founding);
    this.#feedRaft();

    const flushSoon = () => this.#flushSoon();
    const parts = { node, journaled, settings };
    this.#rejoining = new Rejoining(node, journaled, flushSoon);
    const requests = new LeaderRequests({
      ...parts,
      sessions: this.#sessions,
      onAccept: flushSoon,
    });
    this.#requests = requests;
    this.#forwarder = new Forwarder({ ...parts, founding, requests });
  }

  /**
   * Stores the member's id as early as possible. If all nodes crashed before that, each
   * would restart with a new id, and none could vote.
   */
  #openJournalAfterInit(): void {
    // Unlike `after`, `every` waits for `init`.
    const stop = this.#node.every(1, () => {
      stop();
      this.#journaled.ignoreJournalErrors(() => this.#journaled.open());
    });
  }

  /** Passes the node's ticks and messages on to the Raft. */
  #feedRaft(): void {
    const node = this.#node;
    const journaled = this.#journaled;
    node.every(this.#settings.heartbeatMs, () => {
      notifyOfTick(node);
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
   * Applies a command on all nodes, exactly once.
   *
   * @param limits The time limit of the client's request: the second argument of its handler.
   * @returns The result of the state machine.
   * @throws {RpcError} The state machine's error. Or a definite error, such as code 11 when there is no leader, if the command was not applied and never will be. Or an indefinite error if it may have been applied.
   */
  command(command: Command, limits: RpcOptions = {}): Promise<unknown> {
    FORMS.command.check(arguments, this.#node);
    const number = this.#nextNumber++;
    this.#unsettled.add(number);
    return this.#forwarder.send(
      () => ({ command: this.#toSessionCommand(command, number) }),
      { ...orNoOptions(limits), idempotent: true },
    ).finally(() => this.#unsettled.delete(number));
  }

  /** Adds the fields by which the cluster recognizes a duplicate of a command. */
  #toSessionCommand(command: Command, number: number): SessionCommand {
    const { raft, starts } = this.#journaled;
    const session = raft.id;
    if (!raft.log.members.includes(session)) {
      throw notApplied(`${session} is not a member of the cluster yet`);
    }
    const base = (starts - 1) * COMMANDS_PER_PROCESS;
    const [oldestUnsettled = number] = this.#unsettled;
    const numbers = { number: base + number, settled: base + oldestUnsettled };
    if (!this.#node.startsIndependently) {
      return { session, ...numbers, command };
    }
    this.#processName ??= uniqueName(this.#node.random);
    return { session, ...numbers, process: this.#processName, command };
  }

  /**
   * Answers a query from a state that includes every command that had completed
   * before this call.
   *
   * @param limits The time limit of the client's request: the second argument of its handler.
   * @returns The result of the state machine.
   * @throws {RpcError} The state machine's error, or the last attempt's if no leader answered in time.
   */
  read(query: Query, limits: RpcOptions = {}): Promise<unknown> {
    FORMS.read.check(arguments, this.#node);
    return this.#forwarder.send(
      () => ({ query }),
      { ...orNoOptions(limits), readOnly: true },
    );
  }

  // ---- Input of the Raft ----

  #tick(): void {
    const { isBlank } = this.#journaled;
    const raft = this.#journaled.ensureWritten();
    if (!this.#mayContactPeers) return;
    const isHelloDue = this.#ticks % HELLO_TICKS === 0;
    this.#ticks++;
    if (isHelloDue) {
      if (!isBlank) this.#rejoining.sayHello();
      if (isBlank || this.#node.startsIndependently) this.#founding.tick();
    }
    if (isBlank) return;
    if (!this.#hasTickedRaft && this.#startsFirstElection) raft.campaign();
    else raft.tick();
    this.#hasTickedRaft = true;
    this.#flush();
  }

  #receive({ src, body: message }: Message<RaftMessage>): void {
    checkPeer(this.#node, src);
    this.#founding.joinLegacyCluster(message);
    if (!this.#journaled.isFromOwnCluster(message)) return;
    if (message.to !== this.#journaled.raft.id) return; // to an earlier incarnation
    this.#journaled.ensureWritten().step(message);
    this.#flushSoon();
  }

  /** Whether this node is the first one, which Maelstrom initializes last. */
  get #isFirst(): boolean {
    return this.#node.nodeId === this.#node.nodeIds[0];
  }

  /** Whether the other nodes may have started. A restarted node knows that they have. */
  get #mayContactPeers(): boolean {
    return this.#isFirst || this.#node.isRestarted ||
      this.#node.mayContactPeers;
  }

  /**
   * Whether this node starts the first election of a new cluster, without waiting
   * for a timeout. If the others may have started long before, it does so only in
   * term 1, as a higher term would depose their leader.
   */
  get #startsFirstElection(): boolean {
    const { isRestarted, startsIndependently } = this.#node;
    const { starts, raft } = this.#journaled;
    const isFirstProcess = !isRestarted && starts === 1;
    const mayDeposeLeader = startsIndependently && raft.currentTerm > 0;
    return this.#isFirst && isFirstProcess && !mayDeposeLeader;
  }

  // ---- Output of the Raft ----

  /** Flushes after the current event, so that its messages leave together. */
  #flushSoon(): void {
    this.#forwarder.updateLeadership();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    Promise.resolve().then(() =>
      this.#journaled.ignoreJournalErrors(() => this.#flush())
    );
  }

  #flush(): void {
    this.#isFlushScheduled = false;
    this.#forwarder.updateLeadership();
    // The state must be durable before any output. If this throws, the output waits.
    this.#journaled.save();
    this.#launcher.reportLeader();
    const { snapshot, committed, reads, messages } = this.#journaled.raft
      .ready();
    if (snapshot) this.#restore(snapshot);
    for (const { entry } of committed) this.#apply(entry);
    for (const id of reads) {
      this.#requests.answer(
        id,
        (query) => this.#runMachine(() => this.#machine.read(query as Query)),
      );
    }
    const { cluster } = this.#journaled;
    for (const message of messages) {
      const body = cluster ? { ...message, cluster } : { ...message };
      sendToPeer(this.#node, serverOf(message.to), body);
    }
    this.#compact();
  }

  #apply({ members, command }: Entry): void {
    if (members) this.#sessions.setMembers(members);
    if (command === undefined) return;
    const sessionCommand = command as SessionCommand;
    const result = this.#sessions.apply(
      sessionCommand,
      (command) =>
        this.#runMachine(() => this.#machine.apply(command as Command)),
    );
    this.#requests.settle(sessionCommand, result);
  }

  #runMachine(method: () => unknown): Result {
    return captureResult(method, (error) => logFailure(this.#node, error));
  }

  #restore({ data }: Snapshot): void {
    const { state, sessions } = JSON.parse(data) as SavedState;
    this.#machine.restore(state);
    this.#sessions.restore(sessions);
  }

  /** Replaces applied entries with a snapshot if there are enough of them. */
  #compact(): void {
    const { raft } = this.#journaled;
    const { commitIndex, log: { snapshot } } = raft;
    const interval = Math.max(
      this.#settings.compactAfter,
      snapshot.data.length / SNAPSHOT_CHARS_PER_ENTRY,
    );
    if (commitIndex - snapshot.index < interval) return;
    const saved: SavedState = {
      state: this.#machine.save(),
      sessions: this.#sessions.save(),
    };
    raft.compact(JSON.stringify(saved), Math.ceil(interval * KEPT_SHARE));
  }
}
