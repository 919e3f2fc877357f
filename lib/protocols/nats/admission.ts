/**
 * Refuses nodes that contradict running ones. This catches mistakes early, but
 * silent nodes can't object: the safety of Raft rests on `lib/protocols/raft/founding.ts`.
 */
import { hostname } from "node:os";
import process from "node:process";
import { deferred } from "../../util/deferred.ts";
import { ConflictState } from "./conflict_state.ts";
import { collides, isOlder } from "./conflicts.ts";
import type { Connection } from "./connection.ts";
import { clusterOf } from "./election.ts";
import { Endpoint } from "./endpoint.ts";
import {
  ANNOUNCE_MS,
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
const OBJECTION_MS = 500;

/** The nodes to start, and the launcher's functions. */
export interface AdmissionOptions extends PlannedStart {
  /** Returns the state of one of these nodes. */
  stateOf(id: string): NodeState;
  /** Prints a line about the cluster. */
  print(text: string): void;
  /** Gets the announcement of one of these nodes and those of all, each round and after a change. */
  observe?(own: Presence, running: readonly Presence[]): void;
  /** Called if one of these nodes must stop. */
  onEvicted(id: string, error: Error): void;
}

/** Announces a launcher's local nodes until the connection closes, and settles their conflicts with others. */
export class Admission {
  readonly #connection: Connection;
  readonly #subjects: Subjects;
  readonly #options: AdmissionOptions;
  readonly #owner: string = crypto.randomUUID();
  readonly #startedAt = Date.now();
  readonly #restarted = new Set<string>();
  /** Resolves when the time for objections is over, or at the first one. */
  readonly #decided = deferred<void>();
  #refusal: Error | undefined;
  #phase: "starting" | "running" | "refused" = "starting";
  readonly #roster = new Roster();
  /** The local nodes that have not been evicted, by id. */
  readonly #localNodes = new Map<string, ConflictState>();
  /**
   * The local nodes that got a client's request outside a conflict. Requests during a
   * conflict don't count, because they may be meant for the rival.
   */
  readonly #used = new Set<string>();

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

  /** Returns whether a message may reach a local node. A refused client gets an error reply. */
  admitOrRefuse(id: string, line: string, endpoint: Endpoint): boolean {
    const state = this.#localNodes.get(id);
    return state !== undefined && state.admitOrRefuse(line, endpoint);
  }

  /**
   * Begins to announce the nodes, and waits for objections.
   *
   * @returns The local nodes that have run before, according to their peers.
   * @throws {Error} A running node objects, or this user may not run the nodes.
   */
  async start(): Promise<ReadonlySet<string>> {
    const { client } = this.#connection;
    await this.#checkPermissions();
    await this.#listen();
    this.#announce();
    this.#connection.onReconnect(() => this.#announce());
    const announcing = setInterval(() => this.#nextRound(), ANNOUNCE_MS);
    client.closed().then(() => clearInterval(announcing));
    const timer = setTimeout(this.#decided.resolve, OBJECTION_MS);
    await this.#decided.promise;
    clearTimeout(timer);
    await this.#connection.flush(); // reads the objections that have arrived
    if (this.#refusal) throw this.#refusal;
    this.#phase = "running";
    this.update();
    return this.#restarted;
  }

  /** Subscribes to each node's messages for a moment, so that the server can refuse that. */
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

  async #listen(): Promise<void> {
    const listenTo = (id: string) =>
      listen(this.#connection, this.#subjects, id, {
        onAnnouncement: (other) => this.#handleAnnouncement(other),
        onRollCall: () => this.#announce(),
      });
    if (await listenTo("*")) return;
    const subject = this.#subjects.presence("*");
    this.#options.print(
      `this user may not subscribe to ${subject}: allow that, so that wrong settings of a node are refused at its start`,
    );
    await Promise.all(this.#options.only.map(listenTo));
  }

  #buildPresence(id: string): Presence {
    const { nodeIds, workload, isNew, source, stateOf } = this.#options;
    return {
      id,
      nodeIds,
      workload,
      isNew,
      source,
      ...stateOf(id),
      hasClients: this.#used.has(id),
      standoff: this.#localNodes.get(id)?.standoff,
      owner: this.#owner,
      ownerPid: process.pid,
      host: hostname(),
      startedAt: this.#startedAt,
      isStarting: this.#phase === "starting",
    };
  }

  #announce(): void {
    const { isUp, client } = this.#connection;
    if (this.#phase === "refused" || !isUp || client.isClosed()) return;
    for (const id of this.#localNodes.keys()) {
      const subject = this.#subjects.presence(id);
      client.publish(subject, JSON.stringify(this.#buildPresence(id)));
    }
  }

  #nextRound(): void {
    if (!this.#connection.isUp) return;
    this.#roster.nextRound();
    this.#noteClients();
    this.update();
  }

  /** Settles conflicts, and announces the nodes. Call it when one of them has a new cluster or leader. */
  update(): void {
    this.#resolveConflicts();
    this.#announce();
  }

  #handleAnnouncement(other: Presence): void {
    if (other.owner === this.#owner || this.#phase === "refused") return;
    if (!other.isStarting) this.#remember(other);
    const ownStart = { startedAt: this.#startedAt, owner: this.#owner };
    const wasHereFirst = this.#phase === "running" || !isOlder(other, ownStart);
    // The later launcher checks its start against the earlier one's announcement.
    if (other.isStarting && wasHereFirst) this.#announce();
    else if (this.#phase === "starting") this.#checkStart(other);
  }

  /** Stores a running node's announcement, and settles conflicts at once if it may change them. */
  #remember(other: Presence): void {
    const known = this.#roster.findPrevious(other);
    if (!known) this.#noteClients(); // before the newcomer counts as a rival
    this.#roster.add(other);
    const isNews = !known || clusterOf(known) !== clusterOf(other) ||
      JSON.stringify(known.spent) !== JSON.stringify(other.spent);
    const isTwin = this.#localNodes.has(other.id);
    if (isNews || isTwin) this.#resolveConflicts();
  }

  /** Marks each local node as used if it has clients and no rival. */
  #noteClients(): void {
    for (const id of this.#localNodes.keys()) {
      if (this.#used.has(id) || !this.#options.stateOf(id).hasClients) continue;
      const own = this.#buildPresence(id);
      const hasRival = this.#roster.nodes.some((peer) => collides(own, peer));
      if (!hasRival) this.#used.add(id);
    }
  }

  /** Applies the verdicts on conflicts to each local node. */
  #resolveConflicts(): void {
    if (this.#phase !== "running") return;
    const { running } = this;
    const ownNodes = running.filter(({ owner }) => owner === this.#owner);
    for (const own of ownNodes) {
      this.#options.observe?.(own, running);
      this.#localNodes.get(own.id)?.update(own, running);
    }
  }

  #checkStart(other: Presence): void {
    const objection = findObjection(this.#options, other, this.running);
    if (objection === undefined) {
      for (const id of findRestarted(this.#options, other)) {
        this.#restarted.add(id);
      }
      return;
    }
    this.#phase = "refused";
    this.#refusal = new Error(objection);
    this.#decided.resolve();
  }
}
