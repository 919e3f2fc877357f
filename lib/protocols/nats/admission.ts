/**
 * Announces a launcher's nodes, refuses to start them if they conflict with running
 * nodes, and resolves conflicts that appear later. The check at startup only catches
 * mistakes early, because unreachable nodes can't object. Raft's safety relies on
 * `lib/protocols/raft/founding.ts` instead.
 */
import { hostname } from "node:os";
import process from "node:process";
import { ConflictState } from "./conflict_state.ts";
import { collides, isOlder } from "./conflicts.ts";
import type { Connection } from "./connection.ts";
import { clusterOf } from "./election.ts";
import { Endpoint } from "./endpoint.ts";
import {
  ANNOUNCE_INTERVAL_MS,
  listen,
  type NodeState,
  type Presence,
} from "./presence.ts";
import { type Announcement, Roster } from "./roster.ts";
import {
  findObjection,
  findRestarted,
  type PlannedStart,
} from "./objections.ts";
import type { Subjects } from "./subjects.ts";

/** The time in which running nodes may object to a start, in ms. */
const OBJECTION_WINDOW_MS = 500;

/** The local nodes to start, and the launcher's callbacks. */
export interface AdmissionOptions extends PlannedStart {
  /** Returns the current state of a local node. */
  stateOf(id: string): NodeState;
  /** Logs a message about the cluster. */
  print(text: string): void;
  /**
   * Called for each local node, in every announcement round and after changes,
   * with the node's own announcement and the announcements of all running nodes.
   */
  observe?(own: Presence, running: readonly Presence[]): void;
  /** Called when a local node has lost a conflict and must stop. */
  onEvicted(id: string, error: Error): void;
}

type Phase = { name: "starting" } | { name: "running" } | {
  name: "refused";
  reason: Error;
};

/**
 * Announces a launcher's local nodes until the connection closes, and settles
 * their conflicts with others.
 */
export class Admission {
  readonly #connection: Connection;
  readonly #subjects: Subjects;
  readonly #options: AdmissionOptions;
  readonly #launcherId: string = crypto.randomUUID();
  readonly #startedAt = Date.now();
  readonly #restartedIds = new Set<string>();
  /** Resolves at the first objection, or when the objection window closes. */
  readonly #startDecided = Promise.withResolvers<void>();
  #phase: Phase = { name: "starting" };
  readonly #roster = new Roster();
  /** The local nodes that have not been evicted, by id. */
  readonly #localNodes = new Map<string, ConflictState>();
  /**
   * The local nodes that have had clients. A node is not added while it has a
   * rival, because the requests may be meant for the rival.
   */
  readonly #idsWithClients = new Set<string>();

  constructor(
    connection: Connection,
    subjects: Subjects,
    options: AdmissionOptions,
  ) {
    this.#connection = connection;
    this.#subjects = subjects;
    this.#options = options;
    for (const id of options.only) this.#addLocalNode(id);
  }

  #addLocalNode(id: string): void {
    const state = new ConflictState({
      id,
      nodeIds: this.#options.nodeIds,
      roster: this.#roster,
      onStandoffChange: (text) => {
        this.#options.print(text);
        this.#announce();
      },
      onEvicted: (reason) => {
        this.#localNodes.delete(id);
        this.#options.onEvicted(id, reason);
      },
    });
    this.#localNodes.set(id, state);
  }

  /** The announcements of all running nodes, including the local ones. */
  get running(): Announcement[] {
    const { round, nodes: others } = this.#roster;
    const local = [...this.#localNodes.keys()].map((id) => ({
      ...this.#buildPresence(id),
      round,
    }));
    return [...local, ...others];
  }

  /**
   * Returns whether a message may reach a local node. A refused client gets an
   * error reply.
   */
  admitOrRefuse(id: string, line: string, endpoint: Endpoint): boolean {
    const state = this.#localNodes.get(id);
    return state !== undefined && state.admitOrRefuse(line, endpoint);
  }

  /**
   * Begins to announce the nodes, and waits for objections.
   *
   * @returns The local nodes that have run before, according to their peers.
   * @throws {Error} The start conflicts with a running node (see
   * {@linkcode findObjection}), or the server denies a node's subscription.
   */
  async start(): Promise<ReadonlySet<string>> {
    await this.#checkPermissions();
    await this.#listen();
    this.#announce();
    this.#keepAnnouncing();
    const timer = setTimeout(this.#startDecided.resolve, OBJECTION_WINDOW_MS);
    await this.#startDecided.promise;
    clearTimeout(timer);
    await this.#connection.flush(); // handles announcements that are still in flight
    if (this.#phase.name === "refused") throw this.#phase.reason;
    this.#phase = { name: "running" };
    this.update();
    return this.#restartedIds;
  }

  /** Announces periodically and after each reconnect, until the connection closes. */
  #keepAnnouncing(): void {
    this.#connection.onReconnect(() => this.#announce());
    const timer = setInterval(() => this.#nextRound(), ANNOUNCE_INTERVAL_MS);
    this.#connection.client.closed().then(() => clearInterval(timer));
  }

  /**
   * Briefly subscribes to each local node's messages. Throws if the server denies
   * a subscription.
   */
  async #checkPermissions(): Promise<void> {
    for (const id of this.#localNodes.keys()) {
      const trial = new Endpoint(
        this.#connection,
        this.#subjects,
        id,
        () => {},
      );
      await trial.open();
      trial.close();
    }
  }

  /**
   * Listens to all announcements or, if the server denies that, to those of the
   * local ids.
   */
  async #listen(): Promise<void> {
    const listenTo = (id: string) =>
      listen(this.#connection, this.#subjects, id, {
        onAnnouncement: (other) => this.#handleAnnouncement(other),
        onRollCall: () => this.#announce(),
      });
    const isWildcardAllowed = await listenTo("*");
    if (isWildcardAllowed) return;
    const subject = this.#subjects.presence("*");
    this.#options.print(
      `this user may not subscribe to ${subject}: allow that, so that wrong settings of a node are refused at its start`,
    );
    await Promise.all(this.#options.only.map(listenTo));
  }

  #buildPresence(id: string): Presence {
    const { nodeIds, workload, isNew, recoverFrom, stateOf } = this.#options;
    return {
      id,
      nodeIds,
      workload,
      isNew,
      source: recoverFrom,
      ...stateOf(id),
      // Overrides the value of `stateOf`, which may count a rival's clients.
      hasClients: this.#idsWithClients.has(id),
      standoff: this.#localNodes.get(id)?.standoff,
      owner: this.#launcherId,
      ownerPid: process.pid,
      host: hostname(),
      startedAt: this.#startedAt,
      isStarting: this.#phase.name === "starting",
    };
  }

  #announce(): void {
    const { isConnected, client } = this.#connection;
    if (this.#phase.name === "refused" || !isConnected || client.isClosed()) {
      return;
    }
    for (const id of this.#localNodes.keys()) {
      const subject = this.#subjects.presence(id);
      client.publish(subject, JSON.stringify(this.#buildPresence(id)));
    }
  }

  #nextRound(): void {
    // Announcements can't arrive while disconnected, so peers must not age.
    if (!this.#connection.isConnected) return;
    this.#roster.nextRound();
    this.#recordNodesWithClients();
    this.update();
  }

  /**
   * Resolves conflicts, and announces the local nodes. Call this when a local
   * node's cluster or leader changes.
   */
  update(): void {
    this.#resolveConflicts();
    this.#announce();
  }

  #handleAnnouncement(other: Presence): void {
    if (other.owner === this.#launcherId || this.#phase.name === "refused") {
      return;
    }
    if (!other.isStarting) this.#recordAnnouncement(other);
    const ownStart = { startedAt: this.#startedAt, owner: this.#launcherId };
    const wasHereFirst = this.#phase.name === "running" ||
      !isOlder(other, ownStart);
    // The launcher that started later does the check, so the earlier launcher only
    // announces itself. A starting launcher also checks against every running node,
    // whichever of them started first.
    if (other.isStarting && wasHereFirst) this.#announce();
    else if (this.#phase.name === "starting") this.#checkStart(other);
  }

  /**
   * Stores a running node's announcement. Re-evaluates conflicts immediately if
   * the node is new, its cluster state has changed, or it has a local id. Other
   * changes wait for the next update.
   */
  #recordAnnouncement(other: Presence): void {
    const previous = this.#roster.findPrevious(other);
    if (!previous) this.#recordNodesWithClients(); // before the newcomer counts as a rival
    this.#roster.add(other);
    const hasChanged = !previous || hasClusterStateChanged(previous, other);
    const duplicatesLocalNode = this.#localNodes.has(other.id);
    if (hasChanged || duplicatesLocalNode) this.#resolveConflicts();
  }

  /**
   * Records which local nodes have had clients, skipping nodes that currently have
   * a rival.
   */
  #recordNodesWithClients(): void {
    for (const id of this.#localNodes.keys()) {
      if (this.#idsWithClients.has(id)) continue;
      if (!this.#options.stateOf(id).hasClients) continue;
      const own = this.#buildPresence(id);
      const hasRival = this.#roster.nodes.some((peer) => collides(own, peer));
      if (!hasRival) this.#idsWithClients.add(id);
    }
  }

  /** Applies the verdicts on conflicts to each local node. */
  #resolveConflicts(): void {
    if (this.#phase.name !== "running") return;
    const { running } = this;
    const ownNodes = running.filter(({ owner }) => owner === this.#launcherId);
    for (const own of ownNodes) {
      this.#options.observe?.(own, running);
      this.#localNodes.get(own.id)?.update(own, running);
    }
  }

  /**
   * Refuses the start if it conflicts with `other`. Otherwise records restarted
   * nodes.
   */
  #checkStart(other: Presence): void {
    const objection = findObjection(this.#options, other, this.running);
    if (objection === undefined) {
      for (const id of findRestarted(this.#options, other)) {
        this.#restartedIds.add(id);
      }
      return;
    }
    this.#phase = { name: "refused", reason: new Error(objection) };
    this.#startDecided.resolve();
  }
}

/**
 * Whether a node has changed its cluster, or its record of used-up `--recover`
 * values.
 */
function hasClusterStateChanged(
  previous: Presence,
  current: Presence,
): boolean {
  return clusterOf(previous) !== clusterOf(current) ||
    JSON.stringify(previous.spent) !== JSON.stringify(current.spent);
}
