/**
 * Refuses nodes that contradict running ones. This catches mistakes early, but
 * silent nodes can't object: the safety of Raft rests on `lib/protocols/raft/founding.ts`.
 */
import { hostname } from "node:os";
import process from "node:process";
import type { Settings } from "../raft/settings.ts";
import { decode } from "../../core/rpc/message.ts";
import { deferred } from "../../util/deferred.ts";
import { ErrorCode } from "../../util/errors.ts";
import {
  collides,
  describeStandoff,
  describeStop,
  isOlder,
  mismatchOf,
  processText,
  succeeds,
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
import { isSpent, type RecoverValue, showValue } from "./recover_value.ts";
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
  source?: RecoverValue | undefined;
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
  readonly #peers = new Map<string, Presence & { round: number }>();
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
  get running(): (Presence & { round: number })[] {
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
    const twins = [...this.#peers.values()].filter((one) => one.id === id);
    if (twins.some((one) => !one.standoff)) return false;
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
    await client.flush().catch(() => {}); // reads the objections that have arrived
    if (this.#refusal) throw this.#refusal;
    this.#phase = "running";
    this.update();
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

  #hear(other: Presence | undefined): void {
    if (other === undefined) return this.#announce();
    if (other.owner === this.#owner || this.#phase === "refused") return;
    if (!other.isStarting) {
      const key = `${other.owner} ${other.id}`;
      const known = this.#peers.get(key);
      if (!known) this.#noteClients();
      this.#peers.set(key, { ...other, round: this.#round });
      const isNews = !known || clusterOf(known) !== clusterOf(other) ||
        JSON.stringify(known.spent) !== JSON.stringify(other.spent);
      if (isNews || this.#ids.has(other.id)) this.#settle();
    }
    const isLater = this.#phase === "running" ||
      !isOlder(other, { startedAt: this.#startedAt, owner: this.#owner });
    if (other.isStarting && isLater) this.#announce(); // it gives way
    else if (this.#phase === "starting") this.#checkStart(other);
  }

  #noteClients(): void {
    for (const id of this.#ids) {
      if (this.#used.has(id) || !this.#options.stateOf(id).hasClients) continue;
      const own = this.#presenceOf(id);
      if ([...this.#peers.values()].some((one) => collides(own, one))) continue;
      this.#used.add(id);
    }
  }

  /** Applies the verdicts on conflicts. A node that must stop is muted, and evicted if that lasts. */
  #settle(): void {
    if (this.#phase !== "running") return;
    const { running } = this;
    for (const own of running.slice(0, this.#ids.size)) {
      this.#options.observe?.(own, running);
      const rivalsFor = (verdict: ReturnType<typeof verdictOf>) =>
        running.filter((one) => verdictOf(own, one, running) === verdict);
      const winners = rivalsFor("stop");
      const since = this.#yielding.get(own.id) ?? this.#round;
      if (winners.length > 0) this.#yielding.set(own.id, since);
      else this.#yielding.delete(own.id);
      if (winners.some(({ round }) => round >= since + CONFIRMING_ROUNDS)) {
        this.#ids.delete(own.id);
        this.#options.onEvicted(own.id, new Error(describeStop(own, winners)));
      } else if (winners.length === 0) {
        this.#holdOff(own, rivalsFor("refuse")[0]);
      }
    }
  }

  /** Lets a node refuse clients while it has a rival, and logs and announces each change. */
  #holdOff(own: Presence, rival: Presence | undefined): void {
    const { id } = own;
    const standoff = rival && {
      rival: `${rival.id} (${processText(rival)})`,
      isReplaced: succeeds(rival, own),
    };
    if (standoff) this.#standoffs.set(id, standoff);
    else this.#standoffs.delete(id);
    if (!standoff === !own.standoff) return;
    const text = standoff
      ? describeStandoff(standoff)
      : "accepts clients again";
    this.#options.print(`${id} ${text}`);
    this.#announce();
  }

  #checkStart(other: Presence): void {
    const { only, isNew, source } = this.#options;
    const { id, heard } = other;
    // A blank replica has nothing to lose, and its messages promise nothing.
    const isServing = other.uptimeMs !== undefined && !other.replica?.waiting;
    const known = isServing ? only.filter((one) => heard.includes(one)) : [];
    if (only.includes(id)) {
      return this.#refuse(`${id} is already running: ${processText(other)}`);
    }
    const mismatch = mismatchOf(this.#options, other);
    if (mismatch) return this.#refuse(mismatch);
    const theirs = other.journal && other.source;
    if (
      source && theirs?.cluster === source.cluster && theirs.id !== source.id &&
      theirs.number === source.number && !isSpent(source, this.running)
    ) {
      return this.#refuse(
        `${id} runs with --recover ${
          showValue(theirs)
        }: use the same value on all machines`,
      );
    }
    if (!isNew) return known.forEach((one) => this.#restarted.add(one));
    // With --new on all machines, the last ones may find the others serving.
    if (!isServing || (other.isNew && known.length === 0)) return;
    this.#refuse(
      `--new is refused while ${id} is running (${
        processText(other)
      }): leave it out to join the cluster, or stop all nodes first`,
    );
  }

  #refuse(reason: string): void {
    this.#phase = "refused";
    this.#refusal = new Error(reason);
    this.#decided.resolve();
  }
}
