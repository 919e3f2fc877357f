/** Runs one node as a process, and connects its stdin and stdout to NATS. */
import { devNull } from "node:os";
import { LineProcess, type ProcessExit } from "../process/line_process.ts";
import type { SendBody } from "../node/handler.ts";
import { decode, type Message } from "../rpc/message.ts";
import { ErrorCode, type RpcError } from "../util/errors.ts";
import type { Connection } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import { initLine, STARTER } from "./init.ts";
import type { Presence } from "./presence.ts";
import { notRunning, type Subjects } from "./subjects.ts";

/** The first pause before a crashed node is started again, in ms. It doubles with each crash in a row, ... */
const MIN_PAUSE_MS = 200;
/** ... up to this pause. */
const MAX_PAUSE_MS = 10_000;
/** After so many ms without a reply to `init`, a line says so. */
const SILENT_MS = 5000;
/** A node that ran for so many ms has not crashed in a row. */
const STABLE_MS = 10_000;

/** Options of a {@linkcode Launcher}. */
export interface LauncherOptions {
  /** The node's id. */
  id: string;
  /** The ids of all nodes. */
  nodeIds: readonly string[];
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** The path of the program. */
  file: string;
  /** Its arguments. */
  args: readonly string[];
  /** Prints a line about the node. */
  print(line: string): void;
}

/** Runs a node, and restarts it if it crashes. */
export class Launcher {
  /** Resolves when the node has answered `init` for the first time. */
  readonly ready: Promise<void>;
  readonly #connection: Connection;
  readonly #subjects: Subjects;
  readonly #options: LauncherOptions;
  readonly #endpoint: Endpoint;
  #process: LineProcess | undefined;
  #startedAt = 0;
  #pauseMs = 0;
  #restart: ReturnType<typeof setTimeout> | undefined;
  #silence: ReturnType<typeof setTimeout> | undefined;
  #isRestarted = false;
  #isJournalOutdated = false;
  #isReady = false;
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
    this.#subjects = subjects;
    this.#options = options;
    this.#endpoint = new Endpoint(
      connection,
      subjects,
      options.id,
      (line) => this.#receive(line),
    );
    this.ready = new Promise((resolve) => this.#onReady = resolve);
  }

  /** The node's id. */
  get id(): string {
    return this.#options.id;
  }

  /** Whether the node has ever answered `init`. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** What other nodes may know about this one. */
  get presence(): Pick<Presence, "heard"> & Partial<Presence> {
    const heard = [...this.#endpoint.heard];
    return this.#process === undefined
      ? { heard }
      : { heard, pid: this.#process.pid };
  }

  /**
   * Starts the node.
   *
   * @param isRestarted Whether it has run before, and may have lost its memory.
   * @param isJournalOutdated Whether it has run without its journal since it last used it.
   * @throws {Error} The server refuses the node, or the program can't be started.
   */
  async start(isRestarted: boolean, isJournalOutdated: boolean): Promise<void> {
    this.#isRestarted = isRestarted;
    this.#isJournalOutdated = isJournalOutdated;
    if (isJournalOutdated) {
      this.#options.print(
        "has run without its journal, which is out of date: gets the data from the other nodes",
      );
    }
    await this.#launch();
    await this.#endpoint.open(); // after `init` has been written
  }

  /** Ends the node. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restart);
    clearTimeout(this.#silence);
    this.#endpoint.close();
    await this.#process?.stop();
  }

  async #launch(): Promise<void> {
    const { id, nodeIds, isNew, file, args, print } = this.#options;
    this.#process = await LineProcess.start({
      file,
      args,
      logFile: devNull,
      onLine: (line) => this.#send(line),
      onLog: print,
      onExit: (exit) => this.#ended(exit),
    });
    this.#startedAt = performance.now();
    clearTimeout(this.#silence);
    this.#silence = setTimeout(
      () => print("has not replied to init yet: nodes reply with init_ok"),
      SILENT_MS,
    );
    this.#process.send(initLine(id, nodeIds, {
      isRestarted: this.#isRestarted || this.#isReady,
      isJournalOutdated: this.#isJournalOutdated && !this.#isReady,
      isNew,
      maxMessageBytes: this.#connection.maxMessageBytes,
    }));
  }

  #ended({ code, signal }: ProcessExit): void {
    clearTimeout(this.#silence);
    if (this.#isStopping) return;
    this.#process = undefined;
    const wasStable = performance.now() - this.#startedAt > STABLE_MS;
    this.#pauseMs = wasStable || this.#pauseMs === 0
      ? MIN_PAUSE_MS
      : Math.min(2 * this.#pauseMs, MAX_PAUSE_MS);
    const { print } = this.#options;
    const how = signal === null ? `with exit code ${code}` : `by ${signal}`;
    print(`ended ${how}; it starts again in ${this.#pauseMs / 1000} s`);
    this.#restart = setTimeout(() => {
      this.#launch().catch((error) => print(error.message));
    }, this.#pauseMs);
  }

  /** Passes a message on to the node. While there is none, requests get an error. */
  #receive(line: string): void {
    if (this.#process !== undefined) return this.#process.send(line);
    const { src, body } = decode(line);
    if (body.msg_id === undefined || body.in_reply_to !== undefined) return;
    this.#reply(src, { ...notRunning(this.id), in_reply_to: body.msg_id });
  }

  /** Sends a message in place of the node. */
  #reply(dest: string, body: SendBody): void {
    const line = JSON.stringify({ src: this.id, dest, body });
    this.#endpoint.send(line, { dest, msgId: undefined });
  }

  /** Sends a line of the node's output. */
  #send(line: string): void {
    const { id, print } = this.#options;
    const start = line.slice(0, 100);
    let message: Message;
    try {
      message = decode(line);
    } catch (error) {
      return print(`not a message: ${(error as Error).message}: ${start}`);
    }
    const { src, dest, body } = message;
    if (dest === STARTER) return this.#initialized(message);
    if (src !== id) {
      return print(`sent a message as ${src}, which is dropped: ${start}`);
    }
    const msgId = body.in_reply_to === undefined ? body.msg_id : undefined;
    try {
      this.#endpoint.send(line, { dest, msgId });
    } catch (error) {
      this.#reject(message, error as RpcError);
    }
  }

  #initialized({ body }: Message): void {
    clearTimeout(this.#silence);
    if (body.type !== "init_ok") {
      return this.#options.print(`init failed: ${JSON.stringify(body)}`);
    }
    this.#isReady = true;
    this.#onReady();
  }

  /** Tells the node, or the receiver of its reply, that a message can't be sent. */
  #reject({ dest, body }: Message, { code, message: text }: RpcError): void {
    const { id, print } = this.#options;
    if (code !== ErrorCode.temporarilyUnavailable) {
      print(`a message to ${dest} can't be sent: ${text}`);
    }
    const error = { type: "error", code, text };
    if (body.in_reply_to === undefined) {
      if (body.msg_id === undefined) return;
      const reply = { ...error, in_reply_to: body.msg_id };
      this.#process!.send(JSON.stringify({ src: dest, dest: id, body: reply }));
    } else if (code === ErrorCode.malformedRequest) {
      // The request may have had an effect.
      const { in_reply_to } = body;
      this.#reply(dest, { ...error, code: ErrorCode.crash, in_reply_to });
    }
  }
}
