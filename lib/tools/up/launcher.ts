/** Runs one node as a process, and connects its stdin and stdout to NATS. */
import process from "node:process";
import { LineProcess } from "../process/line_process.ts";
import type { ProcessExit } from "../process/machine.ts";
import type { Settings } from "../../protocols/raft/settings.ts";
import { LAUNCHER } from "../../protocols/raft/status.ts";
import { decodeForRouting, type Message } from "../../core/rpc/message.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { ErrorCode, type RpcError } from "../../util/errors.ts";
import type { Connection } from "../../protocols/nats/connection.ts";
import { Endpoint } from "../../protocols/nats/endpoint.ts";
import { INIT_SENDER, initLine } from "../../protocols/nats/init.ts";
import type { NodeState } from "../../protocols/nats/presence.ts";
import { ReplicaWatch } from "../../protocols/nats/replica_watch.ts";
import { notRunning, type Subjects } from "../../protocols/nats/subjects.ts";

/** The most input that is kept for a node that doesn't read it, in MiB. */
const MAX_UNREAD_MIB = 16;
/** The pause before a crashed node is started again, in ms. It doubles with each crash in a row. */
const MIN_PAUSE_MS = 200;
/** The longest pause before a restart, in ms. */
const MAX_PAUSE_MS = 10_000;
/** The log reports a node that has not replied to `init` within this time, in ms. */
const SILENT_MS = 5000;
/** A crash after this uptime gets the shortest pause again, in ms. */
const STABLE_MS = 10_000;
/** The log quotes this many characters of a line that is dropped. */
const QUOTED_LENGTH = 100;
/** The shortest time between two lines about dropped messages, in ms. */
const DROP_LOG_MS = 5000;

/** Options of a {@linkcode Launcher}. */
export interface LauncherOptions extends Settings {
  /** The node's id. */
  id: string;
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** The path of the program. */
  file: string;
  /** The program's arguments. */
  args: readonly string[];
  /** Prints a line about the node. */
  print(line: string): void;
  /**
   * Decides whether a message may reach the node. If not, this function may
   * send a refusal through the endpoint.
   */
  admits(line: string, endpoint: Endpoint): boolean;
  /** Called when the node's replica reports a new cluster or leader. */
  onChange(): void;
}

/** Runs a node, and restarts it if it crashes. */
export class Launcher {
  /** Resolves when the node has answered `init` for the first time. */
  readonly ready: Promise<void>;
  readonly #connection: Connection;
  readonly #options: LauncherOptions;
  readonly #endpoint: Endpoint;
  #process: LineProcess | undefined;
  #watch: ReplicaWatch | undefined;
  /** Whether the current process has answered `init`. */
  #isInitialized = false;
  /** The number of messages that were dropped because the node didn't read its input. */
  #dropped = 0;
  #dropLogTimer: ReturnType<typeof setTimeout> | undefined;
  #startedAt = 0;
  /** The pause before the latest restart, or 0 before the first crash. */
  #pauseMs = 0;
  #restartTimer: ReturnType<typeof setTimeout> | undefined;
  #silenceTimer: ReturnType<typeof setTimeout> | undefined;
  #hasRunBefore = false;
  #isStopping = false;
  #onReady: () => void = () => {};

  /**
   * @param connection The connection to the server.
   * @param subjects The cluster's subjects.
   * @param options The node and its program.
   */
  constructor(
    connection: Connection,
    subjects: Subjects,
    options: LauncherOptions,
  ) {
    this.#connection = connection;
    this.#options = options;
    this.#endpoint = new Endpoint(
      connection,
      subjects,
      options.id,
      (line) => {
        if (options.admits(line, this.#endpoint)) this.#deliver(line);
      },
      options.nodeIds,
    );
    this.ready = new Promise((resolve) => this.#onReady = resolve);
  }

  /** The state of the node, which is announced to the other hosts. */
  get state(): NodeState {
    const state = {
      pid: this.#process?.pid ?? process.pid,
      heard: [...this.#endpoint.heardFrom],
      hasClients: this.#endpoint.hasClients,
      dropped: this.#dropped,
    };
    if (!this.#isInitialized) return state;
    const uptimeMs = Math.round(performance.now() - this.#startedAt);
    return { ...state, uptimeMs, ...this.#watch?.state };
  }

  /**
   * Starts the node.
   *
   * @param isRestarted Whether the node is known to have run before.
   * @throws {Error} The server refuses the node, or the program can't be
   * started.
   */
  async start(isRestarted: boolean): Promise<void> {
    if (this.#isStopping) return;
    this.#hasRunBefore = isRestarted;
    await this.#launch();
    // `init` must be the node's first message, so others are accepted only now.
    await this.#endpoint.open();
  }

  /** Ends the node. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#endpoint.close();
    clearTimeout(this.#restartTimer);
    clearTimeout(this.#silenceTimer);
    clearTimeout(this.#dropLogTimer);
    await this.#process?.stop();
  }

  async #launch(): Promise<void> {
    const { id, nodeIds, file, args, print } = this.#options;
    const isRestarted = this.#hasRunBefore;
    const isNew = this.#options.isNew && !isRestarted;
    this.#watch = new ReplicaWatch({
      ...this.#options,
      isNew,
      send: (line) => this.#write(line),
    });
    this.#process = await LineProcess.start({
      file,
      args,
      onLine: (line) => {
        if (line.trim() !== "") this.#handleOutput(line);
      },
      onLog: print,
      onExit: (exit) => this.#handleExit(exit),
    });
    this.#startedAt = performance.now();
    clearTimeout(this.#silenceTimer);
    this.#silenceTimer = setTimeout(
      () => print("has not replied to init yet: nodes reply with init_ok"),
      SILENT_MS,
    );
    const { maxMessageBytes } = this.#connection;
    this.#write(
      initLine(id, nodeIds, {
        isRestarted,
        isJournalOutdated: isNew,
        maxMessageBytes,
      }),
    );
  }

  /**
   * Writes a line to the node's stdin, or drops the line if the node has too
   * much unread input.
   */
  #write(line: string): void {
    if (this.#process === undefined) return;
    if (this.#process.unread <= MAX_UNREAD_MIB * 2 ** 20) {
      return this.#process.send(line);
    }
    this.#dropped++;
    if (this.#dropLogTimer === undefined) this.#logDrops();
  }

  /** Logs the number of dropped messages, and again later if it has grown. */
  #logDrops(): void {
    const logged = this.#dropped;
    this.#options.print(
      `has ${MAX_UNREAD_MIB} MiB of unread messages: further ones are dropped, ${logged} so far`,
    );
    this.#dropLogTimer = setTimeout(() => {
      this.#dropLogTimer = undefined;
      if (this.#dropped > logged) this.#logDrops();
    }, DROP_LOG_MS);
  }

  /** Schedules a restart after a crash, with exponential backoff. */
  #handleExit({ code, signal }: ProcessExit): void {
    clearTimeout(this.#silenceTimer);
    if (this.#isStopping) return;
    this.#process = undefined;
    this.#isInitialized = false;
    const wasStable = performance.now() - this.#startedAt > STABLE_MS;
    this.#pauseMs = wasStable || this.#pauseMs === 0
      ? MIN_PAUSE_MS
      : Math.min(2 * this.#pauseMs, MAX_PAUSE_MS);
    const { print } = this.#options;
    const cause = signal === null ? `with exit code ${code}` : `by ${signal}`;
    print(`ended ${cause}; it starts again in ${this.#pauseMs / 1000} s`);
    this.#restartTimer = setTimeout(() => {
      this.#launch().catch((error) => print(error.message));
    }, this.#pauseMs);
  }

  /**
   * Passes a message on to the node. While the node's process is down, requests
   * get an error.
   */
  #deliver(line: string): void {
    if (this.#process !== undefined) return this.#write(line);
    this.#endpoint.refuse(line, notRunning(this.#options.id));
  }

  /**
   * Handles a line of the node's stdout: routes a message, or logs why the line
   * is dropped.
   */
  #handleOutput(line: string): void {
    const { id, print } = this.#options;
    const quoted = line.slice(0, QUOTED_LENGTH);
    let message: Message;
    try {
      message = decodeForRouting(line);
    } catch (error) {
      return print(`not a message: ${errorMessage(error)}: ${quoted}`);
    }
    const { src, dest, body } = message;
    if (dest === INIT_SENDER) return this.#handleInitReply(message);
    if (dest === LAUNCHER) return this.#watch?.handleStatus(body);
    if (src !== id) {
      return print(`sent a message as ${src}, which is dropped: ${quoted}`);
    }
    this.#publish(line, message);
  }

  /** Sends a node's message to its receiver, through NATS. */
  #publish(line: string, message: Message): void {
    const { dest, body } = message;
    // Only the sender of a request is told if nobody receives it.
    const msgId = body.in_reply_to === undefined ? body.msg_id : undefined;
    try {
      this.#endpoint.send(line, { dest, msgId });
    } catch (error) {
      // `send` reports each of its refusals as an `RpcError`.
      this.#reportUnsendable(message, error as RpcError);
    }
  }

  #handleInitReply({ body }: Message): void {
    clearTimeout(this.#silenceTimer);
    if (body.type !== "init_ok") {
      return this.#options.print(`init failed: ${JSON.stringify(body)}`);
    }
    this.#isInitialized = true;
    this.#hasRunBefore = true; // for the next process
    this.#onReady();
  }

  /** Tells the node, or the receiver of its reply, that a message can't be sent. */
  #reportUnsendable(
    { dest, body }: Message,
    { code, message: text }: RpcError,
  ): void {
    const { id, print } = this.#options;
    // Without a connection every message fails, which would flood the log.
    if (code !== ErrorCode.temporarilyUnavailable) {
      print(`a message to ${dest} can't be sent: ${text}`);
    }
    const error = { type: "error", code, text };
    const { msg_id, in_reply_to } = body;
    const isReply = in_reply_to !== undefined;
    if (!isReply && msg_id !== undefined) {
      const reply = { ...error, in_reply_to: msg_id };
      this.#write(JSON.stringify({ src: dest, dest: id, body: reply }));
    } else if (isReply && code === ErrorCode.malformedRequest) {
      // The reply is unsendable, but its request may have had an effect. So
      // report `crash`, which leaves the outcome open.
      this.#endpoint.reply(dest, {
        ...error,
        code: ErrorCode.crash,
        in_reply_to,
      });
    }
  }
}
