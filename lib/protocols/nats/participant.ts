/** Connects a node or client in the current process to a cluster over NATS. */
import process from "node:process";
import type { AnyNode, LogLevel } from "../../core/node/node.ts";
import type { Message } from "../../core/rpc/message.ts";
import { LAUNCHER } from "../raft/status.ts";
import { Admission } from "./admission.ts";
import type { Connection } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import { INIT_SENDER, initLine } from "./init.ts";
import type { NodeState } from "./presence.ts";
import { ReplicaWatch } from "./replica_watch.ts";
import type { Subjects } from "./subjects.ts";

interface ParticipantOptions {
  id: string;
  /** The ids of the cluster's nodes; `undefined` for a client. */
  nodeIds: readonly string[] | undefined;
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  log: (level: LogLevel, text: string) => unknown;
  /** Prints a warning about the cluster. */
  print: (text: string) => void;
}

/**
 * Acts as a node's launcher: it announces the node, sends its `init`, and
 * carries its messages.
 */
export class Participant {
  readonly #node: AnyNode;
  readonly #connection: Connection;
  readonly #options: ParticipantOptions;
  readonly #endpoint: Endpoint;
  readonly #replicaWatch: ReplicaWatch;
  /** Undefined for a client, because clients can't conflict with nodes. */
  readonly #admission: Admission | undefined;
  readonly #startedAtMs: number;
  readonly #initReply = Promise.withResolvers<void>();
  readonly #eviction = Promise.withResolvers<Error>();
  #isInitialized = false;

  constructor(
    node: AnyNode,
    connection: Connection,
    subjects: Subjects,
    options: ParticipantOptions,
  ) {
    const { id, nodeIds, isNew, log } = options;
    this.#node = node;
    this.#connection = connection;
    this.#options = options;
    this.#startedAtMs = node.now();
    const receive = (line: string) => this.#receive(line);
    this.#endpoint = new Endpoint(connection, subjects, id, receive, nodeIds);
    this.#replicaWatch = new ReplicaWatch({
      id,
      isNew,
      onChange: () => this.#admission?.update(),
      // Defer the reply, because the node is still inside the call that sends its
      // report.
      send: (line) => queueMicrotask(() => node.receive(line)),
      print: (text) => log("info", text),
    });
    this.#admission = nodeIds === undefined
      ? undefined
      : this.#createAdmission(subjects, nodeIds);
  }

  #createAdmission(subjects: Subjects, nodeIds: readonly string[]): Admission {
    const { id, isNew, print } = this.#options;
    return new Admission(this.#connection, subjects, {
      nodeIds,
      only: [id],
      isNew,
      print,
      onEvicted: (_id, reason) => this.#evict(reason),
      stateOf: () => this.#state,
    });
  }

  /** Resolves with the reason after the node has lost a conflict and been closed. */
  get evicted(): Promise<Error> {
    return this.#eviction.promise;
  }

  /**
   * Gives running nodes time to object, then connects and initializes the node.
   *
   * @throws {Error} The start conflicts with a running node, the server denies
   * a subscription, or `init` fails.
   */
  async join(): Promise<void> {
    // A client is initialized as if it were the only node.
    const { id, nodeIds = [id] } = this.#options;
    const restartedIds = await this.#admission?.start();
    this.#connectNode();
    await this.#endpoint.open();
    const { maxMessageBytes } = this.#connection;
    const isRestarted = restartedIds?.has(id) ?? false;
    const line = initLine(id, nodeIds, { isRestarted, maxMessageBytes });
    this.#node.receive(line);
    await this.#initReply.promise;
    this.#isInitialized = true;
  }

  /** Closes the node, sends its last messages, and closes the connection. */
  async close(): Promise<void> {
    await this.#node.close();
    await this.#connection.flush();
    await this.#connection.close();
  }

  #connectNode(): void {
    const connection = this.#connection;
    this.#node.connect({
      send() {}, // unused: the node prefers `sendTo`
      sendTo: (line, dest, msgId) => this.#send(line, dest, msgId),
      get maxMessageBytes() {
        return connection.maxMessageBytes;
      },
      caughtUp: () => connection.flush(),
      log: this.#options.log,
    });
  }

  #receive(line: string): void {
    const { id } = this.#options;
    const isAdmitted = this.#admission === undefined ||
      this.#admission.admitOrRefuse(id, line, this.#endpoint);
    if (isAdmitted) this.#node.receive(line);
  }

  /** Handles the node's messages to its launcher locally, and publishes all others. */
  #send(line: string, dest: string, msgId: number | undefined): void {
    if (dest === LAUNCHER) {
      const { body }: Message = JSON.parse(line);
      this.#replicaWatch.handleStatus(body);
    } else if (dest === INIT_SENDER) {
      this.#handleInitReply(line);
    } else {
      this.#endpoint.send(line, { dest, msgId });
    }
  }

  #handleInitReply(line: string): void {
    const { body }: Message = JSON.parse(line);
    if (body.type === "init_ok") this.#initReply.resolve();
    else this.#initReply.reject(new Error(`init failed: ${body["text"]}`));
  }

  /** The state that the node's announcements carry. */
  get #state(): NodeState {
    const uptimeMs = Math.round(this.#node.now() - this.#startedAtMs);
    return {
      ...this.#replicaWatch.state,
      pid: process.pid,
      heard: [...this.#endpoint.heardFrom],
      hasClients: this.#endpoint.hasClients,
      pendingRpcs: this.#node.pendingCount, // newer than the replica's report
      uptimeMs: this.#isInitialized ? uptimeMs : undefined,
    };
  }

  /** Closes the node after it has lost a conflict, then resolves `evicted`. */
  #evict(reason: Error): void {
    const { log } = this.#options;
    this.#endpoint.close();
    log("error", reason.message);
    this.close().then(() => this.#eviction.resolve(reason));
  }
}
