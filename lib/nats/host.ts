/** The part of a cluster that one `gyre up` runs: nodes, services, and perhaps a server. */
import process from "node:process";
import type { LineProcess } from "../process/line_process.ts";
import type { Settings } from "../raft/settings.ts";
import type { Source } from "../raft/successor.ts";
import { Admission } from "./admission.ts";
import { type Connection, ConnectionFailure, connectTo } from "./connection.ts";
import { labelJournal } from "./journal_label.ts";
import { Launcher } from "./launcher.ts";
import { forgetLogin, hasSecret, type Login, showServers } from "./login.ts";
import type { RecoveryWait } from "./presence.ts";
import {
  describeWait,
  isPending,
  recover,
  type RecoveryOptions,
  refuseReplaced,
} from "./recovery.ts";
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
  /** The journal to continue from, with `--recover`. It needs `journals`. */
  source: Source | undefined;
  /** The program of a node, and its arguments. */
  file: string;
  args: readonly string[];
  /** The directory of the nodes' journals, if it is known. */
  journals: string | undefined;
  /** Prints a line of the summary of the start. */
  report(topic: string, text: string): void;
  /** Prints a line of the log about a node, or about "nats". */
  log(source: string, text: string): void;
  /** Called if the last node here must stop. */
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
    const { nodeIds, only, isNew, source, workload, journals, log } = options;
    const subjects = new Subjects(options.cluster);
    const connection = this.#connection = await this.#connect();
    forgetLogin(process.env);
    const launcherOf = (id: string) => this.#launchers[only.indexOf(id)]!;
    const waits = new Map<string, RecoveryWait>();
    const journalOf = (id: string): RecoveryOptions => ({
      ...{ id, directory: journals!, nodeIds },
      running: () => admission.running,
      print: (text) => log(id, text),
    });
    // The others give up their journals only for a source that has its own.
    const isSpent = source && only.includes(source.id) &&
      !isPending(source, journalOf(source.id));
    let remaining = only.length;
    const admission: Admission = new Admission(connection, subjects, {
      ...options,
      source: isSpent ? undefined : source,
      stateOf: (id) => ({ ...launcherOf(id).state, recovery: waits.get(id) }),
      print: (text) => log("nats", text),
      onEvicted(id, error) {
        if (--remaining === 0) return options.onFailure(error);
        log(id, `stops: ${error.message}`);
        launcherOf(id).stop();
      },
    });
    this.#launchers = only.map((id) =>
      new Launcher(connection, subjects, {
        ...options,
        id,
        print: (text) => log(id, text),
        isMuted: () => admission.isMuted(id),
        onRefused: (error) => admission.evict(id, error),
      })
    );
    const restarted = await admission.start();
    if (journals && workload) {
      for (const id of only) labelJournal(journals, id, workload, isNew);
    }
    if (only.includes(nodeIds[0]!)) {
      const isMuted = () => admission.isMuted(nodeIds[0]!);
      const services = await serveServices(connection, subjects, isMuted);
      if (only.length < nodeIds.length) {
        options.report(
          "services",
          `${services.join(", ")} run here; their data is lost when this ends`,
        );
      }
    }
    const start = async (id: string) => {
      if (source) {
        await recover(source, journalOf(id), (wait) => {
          waits.set(id, wait);
          log(id, describeWait(wait));
        });
        waits.delete(id);
      }
      if (journals && !isNew) refuseReplaced(journalOf(id));
      await launcherOf(id).start(restarted.has(id));
    };
    await Promise.all(only.map(start));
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
