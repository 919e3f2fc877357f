/**
 * Refuses nodes that contradict running ones. This catches mistakes early, but
 * silent nodes can't object: the safety of Raft rests on `lib/protocols/raft/founding.ts`.
 */
import { hostname } from "node:os";
import process from "node:process";
import { decode } from "../../core/rpc/message.ts";
import { deferred } from "../../util/deferred.ts";
import { ErrorCode } from "../../util/errors.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import {
  describeStandoff,
  describeStop,
  processText,
} from "./conflict_texts.ts";
import {
  collides,
  isOlder,
  succeeds,
  type Verdict,
  verdictOf,
} from "./conflicts.ts";
import type { Connection } from "./connection.ts";
import { clusterOf } from "./election.ts";
import { Endpoint } from "./endpoint.ts";
import {
  ANNOUNCE_MS,
  listen,
  type NodeState,
  type Presence,
  type Standoff,
} from "./presence.ts";
import {
  findObjection,
  findRestarted,
  type PlannedStart,
} from "./objections.ts";
import type { Subjects } from "./subjects.ts";

/** How long running nodes have to object to a start, in ms. */
const OBJECTION_MS = 500;
/**
 * A conflict must last for so many rounds of announcements. A process that wakes
 * up first reads old ones, whose senders may be gone.
 */
const CONFIRMING_ROUNDS = 2;
/** An announcement counts for so many rounds. */
const VALID_ROUNDS = 3;

/** An announcement, with the round in which it arrived. */
type Announcement = Presence & { round: number };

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

/** Announces nodes until the connection closes, and settles their conflicts with others. */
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
  /** The nodes here that have not been evicted. */
  readonly #ids: Set<string>;
  /** The number of regular announcements. Unlike time, it stands still while this process is cut off. */
  #round = 0;
  /** The latest announcements of other processes, by owner and id. */
  readonly #peers = new Map<string, Announcement>();
  /** The nodes here that are about to yield, and the round in which that began. */
  readonly #yielding = new Map<string, number>();
  /** The nodes here that had clients without a conflict. Later requests may be for the rival. */
  readonly #used = new Set<string>();
  /** The nodes here that refuse clients. */
  readonly #standoffs = new Map<string, Standoff>();

  constructor(
    connection: Connection,
    subjects: Subjects,
    options: AdmissionOptions,
  ) {
    this.#connection = connection;
    this.#subjects = subjects;
    this.#options = options;
    this.#ids = new Set(options.only);
  }

  /** The announcements of all running nodes, here and elsewhere. */
  get running(): Announcement[] {
    const round = this.#round;
    const own = [...this.#ids].map((id) => ({
      ...this.#presenceOf(id),
      round,
    }));
    return [...own, ...this.#peers.values()];
  }

  /** Returns whether a message may reach a node here. Answers the clients that it refuses. */
  admits(id: string, line: string, endpoint: Endpoint): boolean {
    if (this.#yielding.has(id) || !this.#ids.has(id)) return false;
    const standoff = this.#standoffs.get(id);
    if (standoff === undefined) return true;
    const { src, body } = decode(line);
    const isPeer = this.#options.nodeIds.includes(src);
    if (isPeer || body.in_reply_to !== undefined) return true;
    // The error is definite, so no other process of this node may execute the request.
    const twins = [...this.#peers.values()].filter((peer) => peer.id === id);
    if (twins.some((twin) => !twin.standoff)) return false;
    const code = ErrorCode.temporarilyUnavailable;
    const text = `${id} ${describeStandoff(standoff)}`;
    endpoint.refuse(line, { type: "error", code, text });
    return false;
  }

  /**
   * Begins to announce the nodes.
   *
   * @returns The nodes that a running one has had messages from.
   * @throws {Error} A running node objects, or this user may not run the nodes.
   */
  async start(): Promise<ReadonlySet<string>> {
    const { client } = this.#connection;
    for (const id of this.#ids) {
      const trial = new Endpoint(
        this.#connection,
        this.#subjects,
        id,
        () => {},
      );
      await trial.open(); // throws if this user may not run the node
      trial.close();
    }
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

  async #listen(): Promise<void> {
    const hear = (other: Presence | undefined) => {
      const isRollCall = other === undefined;
      if (isRollCall) this.#announce();
      else this.#hear(other);
    };
    const listenTo = (id: string) =>
      listen(this.#connection, this.#subjects, id, hear);
    if (await listenTo("*")) return;
    const subject = this.#subjects.presence("*");
    this.#options.print(
      `this user may not subscribe to ${subject}: allow that, so that wrong settings of a node are refused at its start`,
    );
    await Promise.all(this.#options.only.map(listenTo));
  }

  #presenceOf(id: string): Presence {
    const { nodeIds, workload, isNew, source, stateOf } = this.#options;
    return {
      id,
      nodeIds,
      workload,
      isNew,
      source,
      ...stateOf(id),
      hasClients: this.#used.has(id),
      standoff: this.#standoffs.get(id),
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
    for (const id of this.#ids) {
      const subject = this.#subjects.presence(id);
      client.publish(subject, JSON.stringify(this.#presenceOf(id)));
    }
  }

  #nextRound(): void {
    if (!this.#connection.isUp) return;
    this.#round++;
    for (const [key, { round }] of this.#peers) {
      if (round + VALID_ROUNDS < this.#round) this.#peers.delete(key);
    }
    this.#noteClients();
    this.update();
  }

  /** Settles conflicts, and announces the nodes. Call it when one of them has a new cluster or leader. */
  update(): void {
    this.#settle();
    this.#announce();
  }

  #hear(other: Presence): void {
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
    const key = `${other.owner} ${other.id}`;
    const known = this.#peers.get(key);
    if (!known) this.#noteClients(); // before the newcomer counts as a rival
    this.#peers.set(key, { ...other, round: this.#round });
    const isNews = !known || clusterOf(known) !== clusterOf(other) ||
      JSON.stringify(known.spent) !== JSON.stringify(other.spent);
    const isTwin = this.#ids.has(other.id);
    if (isNews || isTwin) this.#settle();
  }

  /** Marks the nodes here as used that have clients and no rival. */
  #noteClients(): void {
    for (const id of this.#ids) {
      if (this.#used.has(id) || !this.#options.stateOf(id).hasClients) continue;
      const own = this.#presenceOf(id);
      const hasRival = [...this.#peers.values()].some((peer) =>
        collides(own, peer)
      );
      if (!hasRival) this.#used.add(id);
    }
  }

  /** Applies the verdicts on conflicts to each node here. */
  #settle(): void {
    if (this.#phase !== "running") return;
    const { running } = this;
    const ownNodes = running.filter(({ owner }) => owner === this.#owner);
    for (const own of ownNodes) {
      this.#options.observe?.(own, running);
      const rivalsWith = (verdict: Verdict) =>
        running.filter((other) => verdictOf(own, other, running) === verdict);
      const winners = rivalsWith("stop");
      if (isNonEmpty(winners)) {
        this.#yieldTo(own, winners);
        continue;
      }
      this.#yielding.delete(own.id);
      const [rival] = rivalsWith("refuse");
      if (rival) this.#refuseClients(own, rival);
      else this.#acceptClients(own);
    }
  }

  /** Mutes a node that must stop, and evicts it once the conflict is confirmed. */
  #yieldTo(own: Presence, winners: NonEmpty<Announcement>): void {
    const since = this.#yielding.get(own.id) ?? this.#round;
    this.#yielding.set(own.id, since);
    const isConfirmed = winners.some(({ round }) =>
      round >= since + CONFIRMING_ROUNDS
    );
    if (!isConfirmed) return;
    this.#ids.delete(own.id);
    this.#options.onEvicted(own.id, new Error(describeStop(own, winners)));
  }

  #refuseClients(own: Presence, rival: Presence): void {
    const standoff = {
      rival: `${rival.id} (${processText(rival)})`,
      isReplaced: succeeds(rival, own),
    };
    this.#standoffs.set(own.id, standoff);
    if (own.standoff) return; // it has said so before
    this.#options.print(`${own.id} ${describeStandoff(standoff)}`);
    this.#announce();
  }

  #acceptClients(own: Presence): void {
    this.#standoffs.delete(own.id);
    if (!own.standoff) return;
    this.#options.print(`${own.id} accepts clients again`);
    this.#announce();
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
