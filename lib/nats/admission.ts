/**
 * Refuses nodes that contradict running ones. This catches mistakes early, but
 * silent nodes can't object: the safety of Raft rests on `lib/raft/founding.ts`.
 */
import { hostname } from "node:os";
import process from "node:process";
import type { Settings } from "../raft/settings.ts";
import type { Source } from "../raft/successor.ts";
import { deferred } from "../util/deferred.ts";
import {
  conflictOf,
  isOlder,
  mismatchOf,
  mustYield,
  placeOf,
} from "./conflicts.ts";
import type { Connection } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import {
  ANNOUNCE_MS,
  listen,
  type NodeState,
  type Presence,
} from "./presence.ts";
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

/** The nodes to start. */
export interface AdmissionOptions extends Settings {
  /** The nodes to start here. */
  only: readonly string[];
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  source?: Source | undefined;
  /** Returns the state of one of these nodes. */
  stateOf(id: string): NodeState;
  /** Prints a line about the cluster. */
  print(text: string): void;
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
  readonly #peers = new Map<string, Presence & { round: number }>();
  /** The nodes here that are about to yield, and the round in which that began. */
  readonly #yielding = new Map<string, number>();
  /** The nodes here that had clients without a conflict. Later requests may be for the rival. */
  readonly #used = new Set<string>();
  /** The owners whose conflict is logged. */
  readonly #logged = new Set<string>();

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
  get running(): Presence[] {
    const own = [...this.#ids].map((id) => this.#presenceOf(id));
    return [...own, ...this.#peers.values()];
  }

  /** Whether a node here has yielded or is about to. It and its rival would both execute requests. */
  isMuted(id: string): boolean {
    return this.#yielding.has(id) || !this.#ids.has(id);
  }

  /** Stops announcing a node, and calls `onEvicted`. */
  evict(id: string, error: Error): void {
    if (this.#ids.delete(id)) this.#options.onEvicted(id, error);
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
    await client.flush().catch(() => {}); // reads the objections that have arrived
    if (this.#refusal) throw this.#refusal;
    this.#phase = "running";
    this.#announce();
    return this.#restarted;
  }

  async #listen(): Promise<void> {
    const listenTo = (id: string) =>
      listen(this.#connection, this.#subjects, id, (one) => this.#hear(one));
    if (await listenTo("*")) return;
    this.#options.print(
      `this user may not subscribe to ${
        this.#subjects.presence("*")
      }: allow that, so that wrong settings of a node are refused at its start`,
    );
    await Promise.all(this.#options.only.map(listenTo));
  }

  #presenceOf(id: string): Presence {
    const { nodeIds, workload, isNew, source, stateOf } = this.#options;
    return {
      ...{ id, nodeIds, workload, isNew, source, ...stateOf(id) },
      hasClients: this.#used.has(id),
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
    this.#settle();
    this.#announce();
  }

  #hear(other: Presence | undefined): void {
    if (other === undefined) return this.#announce();
    if (other.owner === this.#owner || this.#phase === "refused") return;
    if (!other.isStarting) {
      const key = `${other.owner} ${other.id}`;
      const isKnown = this.#peers.has(key);
      if (!isKnown) this.#noteClients();
      this.#peers.set(key, { ...other, round: this.#round });
      if (!isKnown || this.#ids.has(other.id)) this.#settle();
    }
    const isLater = this.#phase === "running" ||
      !isOlder(other, { startedAt: this.#startedAt, owner: this.#owner });
    if (other.isStarting && isLater) this.#announce(); // it gives way
    else if (this.#phase === "starting") this.#checkStart(other);
  }

  #noteClients(): void {
    for (const id of this.#ids) {
      if (this.#used.has(id) || !this.#options.stateOf(id).hasClients) continue;
      if (this.#rivalsOf(this.#presenceOf(id)).length === 0) this.#used.add(id);
    }
  }

  #rivalsOf(own: Presence): (Presence & { round: number })[] {
    return [...this.#peers.values()].filter((one) => conflictOf(own, one));
  }

  /** Mutes the nodes that lose a conflict, and evicts them if it lasts. */
  #settle(): void {
    if (this.#phase !== "running") return;
    const { running } = this;
    for (const own of running.slice(0, this.#ids.size)) {
      const rivals = this.#rivalsOf(own);
      const winners = rivals.filter((one) => mustYield(own, one, running));
      const since = this.#yielding.get(own.id) ?? this.#round;
      if (winners.length > 0) this.#yielding.set(own.id, since);
      else this.#yielding.delete(own.id);
      const winner = winners.find(({ round }) =>
        round >= since + CONFIRMING_ROUNDS
      );
      if (winner) this.evict(own.id, new Error(conflictOf(own, winner)));
      for (const rival of winners.length > 0 ? [] : rivals) {
        if (this.#logged.has(rival.owner)) continue;
        this.#logged.add(rival.owner);
        this.#options.print(
          `${own.id} keeps running despite a conflict with ${rival.id}, ${
            placeOf(rival)
          }: if that one doesn't stop by itself, stop one of the two`,
        );
      }
    }
  }

  #checkStart(other: Presence): void {
    const { only, isNew, source } = this.#options;
    const { id, heard } = other;
    // A blank replica has nothing to lose, and its messages promise nothing.
    const isServing = other.uptimeMs !== undefined && !other.replica?.waiting;
    const known = isServing ? only.filter((one) => heard.includes(one)) : [];
    if (only.includes(id)) {
      return this.#refuse(`${id} is already running: ${placeOf(other)}`);
    }
    const mismatch = mismatchOf(this.#options, other);
    if (mismatch) return this.#refuse(mismatch);
    const theirs = other.source;
    if (
      source && theirs?.cluster === source.cluster && theirs.id !== source.id
    ) {
      return this.#refuse(
        `${id} runs with --recover ${theirs.id}@${theirs.cluster}: use the same value on all machines`,
      );
    }
    if (!isNew) return known.forEach((one) => this.#restarted.add(one));
    // With --new on all machines, the last ones may find the others serving.
    if (!isServing || (other.isNew && known.length === 0)) return;
    this.#refuse(
      `--new is refused while ${id} is running (${
        placeOf(other)
      }): leave it out to join the cluster, or stop all nodes first`,
    );
  }

  #refuse(reason: string): void {
    this.#phase = "refused";
    this.#refusal = new Error(reason);
    this.#decided.resolve();
  }
}
