/** The part of a cluster that one `gyre up` runs: nodes, services, and perhaps a server. */
import process from "node:process";
import type { LineProcess } from "../process/line_process.ts";
import { admit } from "./admission.ts";
import { type Connection, ConnectionFailure, connectTo } from "./connection.ts";
import { labelJournal } from "./journal_label.ts";
import { Launcher } from "./launcher.ts";
import { forgetLogin, hasSecret, type Login, showServers } from "./login.ts";
import type { Settings } from "./presence.ts";
import { startServer } from "./server.ts";
import { serveServices } from "./services.ts";
import { Subjects } from "./subjects.ts";

/** Options of a {@linkcode Host}. */
export interface HostOptions extends Settings {
  login: Login;
  /** The cluster's name. */
  cluster: string;
  /** The nodes to run here. */
  only: readonly string[];
  /** Whether to start an empty cluster. */
  isNew: boolean;
  /** The program of a node, and its arguments. */
  file: string;
  args: readonly string[];
  /** The directory of the workload's journals, if it has any. */
  journals: string | undefined;
  /** Prints a line of the summary of the start. */
  report(topic: string, text: string): void;
  /** Prints a line of the log about a node, or about "nats". */
  log(source: string, text: string): void;
  /** Called if the nodes must stop. */
  onFailure(error: Error): void;
}

/** Starts and stops the part of a cluster that runs here. */
export class Host {
  readonly #options: HostOptions;
  #server: LineProcess | undefined;
  #connection: Connection | undefined;
  #launchers: readonly Launcher[] = [];

  constructor(options: HostOptions) {
    this.#options = options;
  }

  /** Starts everything, and waits for the nodes' replies to `init`. */
  async start(): Promise<void> {
    const options = this.#options;
    const { nodeIds, only, isNew, workload, journals, log } = options;
    const subjects = new Subjects(options.cluster);
    const connection = this.#connection = await this.#connect();
    forgetLogin(process.env);
    const fail = (error: Error) => {
      // At once: requests that follow in the same input must not reach them.
      for (const launcher of this.#launchers) launcher.disconnect();
      options.onFailure(error);
    };
    this.#launchers = only.map((id) =>
      new Launcher(connection, subjects, {
        ...options,
        id,
        print: (text) => log(id, text),
        onRefused: fail,
      })
    );
    const restarted = await admit(connection, subjects, {
      ...options,
      stateOf: (id) => this.#launchers[only.indexOf(id)]!.state,
      print: (text) => log("nats", text),
      onEvicted: fail,
    });
    if (journals && workload) {
      for (const id of only) labelJournal(journals, id, workload, isNew);
    }
    if (only.includes(nodeIds[0]!)) {
      const services = (await serveServices(connection, subjects)).join(", ");
      if (only.length < nodeIds.length) {
        options.report(
          "services",
          `${services} run here; their data is lost when this ends`,
        );
      }
    }
    for (const launcher of this.#launchers) {
      await launcher.start(restarted.has(launcher.id));
    }
    await Promise.all(this.#launchers.map(({ ready }) => ready));
  }

  async #connect(): Promise<Connection> {
    const { login, nodeIds, only, report, log } = this.#options;
    const address = showServers(login);
    // A server of its own would have no login, and other machines can't reach it.
    const mayStart = /^(127\.0\.0\.1|localhost):\d+$/.test(address) &&
      only.length === nodeIds.length && !hasSecret(login);
    const print = (text: string) => log("nats", text);
    const options = { print, isPatient: !mayStart };
    try {
      const connection = await connectTo(login, options);
      report("nats", connection.client.getServer());
      return connection;
    } catch (error) {
      const isUnreachable = error instanceof ConnectionFailure &&
        error.isUnreachable;
      if (!mayStart || !isUnreachable) throw error;
    }
    this.#server = await startServer(address);
    report("nats", `${address}, started for this cluster`);
    return connectTo(login, options);
  }

  /** Ends the nodes, then the server. */
  async stop(): Promise<void> {
    await Promise.all(this.#launchers.map((launcher) => launcher.stop()));
    await this.#connection?.close();
    await this.#server?.stop();
  }
}
