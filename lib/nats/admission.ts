/**
 * Refuses nodes that contradict running ones. This catches mistakes early, but
 * silent nodes can't object: the safety of Raft rests on `lib/raft/founding.ts`.
 */
import { hostname } from "node:os";
import { deferred } from "../util/deferred.ts";
import type { Connection } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import {
  ANNOUNCE_MS,
  listen,
  type NodeState,
  type Presence,
  type Settings,
} from "./presence.ts";
import type { Subjects } from "./subjects.ts";

/** How long running nodes have to object to a start, in ms. */
const OBJECTION_MS = 500;

/** The nodes to start. */
export interface AdmissionOptions extends Settings {
  /** The nodes to start here. */
  only: readonly string[];
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** Returns the state of one of these nodes. */
  stateOf(id: string): NodeState;
  /** Prints a line about the cluster. */
  print(text: string): void;
  /** Called if the nodes must stop, because of one that was silent at their start. */
  onEvicted(error: Error): void;
}

/**
 * Announces nodes until the connection closes, unless a running node objects.
 *
 * @returns The nodes that a running one has had messages from.
 * @throws {Error} A running node objects, or this user may not run the nodes.
 */
export async function admit(
  connection: Connection,
  subjects: Subjects,
  options: AdmissionOptions,
): Promise<ReadonlySet<string>> {
  for (const id of options.only) {
    const trial = new Endpoint(connection, subjects, id, () => {});
    await trial.open(); // throws if this user may not run the node
    trial.close();
  }
  return await new Admission(connection, subjects, options).start();
}

class Admission {
  readonly #connection: Connection;
  readonly #subjects: Subjects;
  readonly #options: AdmissionOptions;
  readonly #owner: string = crypto.randomUUID();
  readonly #startedAt = Date.now();
  readonly #restarted = new Set<string>();
  /** Resolves when the time for objections is over, or at the first one. */
  readonly #decided = deferred<void>();
  #refusal: Error | undefined;
  #phase: "starting" | "running" | "stopped" = "starting";

  constructor(
    connection: Connection,
    subjects: Subjects,
    options: AdmissionOptions,
  ) {
    this.#connection = connection;
    this.#subjects = subjects;
    this.#options = options;
  }

  async start(): Promise<ReadonlySet<string>> {
    const { client } = this.#connection;
    await this.#listen();
    this.#announce();
    this.#connection.onReconnect(() => this.#announce());
    const announcing = setInterval(() => this.#announce(), ANNOUNCE_MS);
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

  #announce(): void {
    const { isUp, client } = this.#connection;
    if (this.#phase === "stopped" || !isUp || client.isClosed()) return;
    const { only, nodeIds, workload, isNew, stateOf } = this.#options;
    for (const id of only) {
      const presence: Presence = {
        ...{ id, nodeIds, workload, isNew, ...stateOf(id) },
        owner: this.#owner,
        host: hostname(),
        startedAt: this.#startedAt,
        isStarting: this.#phase === "starting",
      };
      const subject = this.#subjects.presence(id);
      client.publish(subject, JSON.stringify(presence));
    }
  }

  #hear(other: Presence | undefined): void {
    if (other === undefined) return this.#announce();
    if (other.owner === this.#owner || this.#phase === "stopped") return;
    const isOlder = other.startedAt === this.#startedAt
      ? other.owner < this.#owner
      : other.startedAt < this.#startedAt;
    if (other.isStarting && (this.#phase === "running" || !isOlder)) {
      this.#announce(); // it gives way
    } else if (this.#phase === "starting") this.#checkStart(other);
    else this.#checkRun(other, isOlder);
  }

  #checkStart(other: Presence): void {
    const { only, isNew } = this.#options;
    const { id, heard } = other;
    // A blank replica has nothing to lose, and its messages promise nothing.
    const isServing = other.uptimeMs !== undefined && !other.replica?.waiting;
    const known = isServing ? only.filter((one) => heard.includes(one)) : [];
    if (only.includes(id)) {
      return this.#stop(`${id} is already running: ${placeOf(other)}`);
    }
    const difference = differenceOf(this.#options, other);
    if (difference) return this.#stop(difference);
    if (!isNew) return known.forEach((one) => this.#restarted.add(one));
    // With --new on all machines, the last ones may find the others serving.
    if (!isServing || (other.isNew && known.length === 0)) return;
    this.#stop(
      `--new is refused while ${id} is running (${
        placeOf(other)
      }): leave it out to join the cluster, or stop all nodes first`,
    );
  }

  #checkRun(other: Presence, isOlder: boolean): void {
    const difference = differenceOf(this.#options, other);
    if (difference) {
      if (isOlder) this.#stop(difference);
    } else if (this.#options.only.includes(other.id) && !isOlder) {
      // It was started to replace this one. Both would execute each request.
      this.#stop(
        `${other.id} has been started again as ${
          placeOf(other)
        }: this one stops`,
      );
    }
  }

  #stop(reason: string): void {
    const error = new Error(reason);
    if (this.#phase === "running") this.#options.onEvicted(error);
    this.#phase = "stopped";
    this.#refusal = error;
    this.#decided.resolve();
  }
}

function placeOf({ pid, host }: Presence): string {
  return `process ${pid} on ${host}`;
}

/** Describes how the settings of another node differ, if they do. */
function differenceOf(own: Settings, other: Presence): string | undefined {
  const { id, nodeIds, workload } = other;
  const advice = "or another name with --cluster";
  if (nodeIds.length > 0 && `${nodeIds}` !== `${own.nodeIds}`) {
    return `${id} runs with the nodes ${nodeIds}, not ${own.nodeIds}: use --nodes ${nodeIds} and choose nodes with --only, ${advice}`;
  }
  if (workload && own.workload && workload !== own.workload) {
    return `${id} runs ${workload}, not ${own.workload}: use the same workload, ${advice}`;
  }
  return undefined;
}
