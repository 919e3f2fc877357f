/** The part of a cluster that one `gyre up` runs: nodes, services, and perhaps a server. */
import process from "node:process";
import type { LineProcess } from "../process/line_process.ts";
import type { Settings } from "../../protocols/raft/settings.ts";
import { Admission } from "../../protocols/nats/admission.ts";
import {
  type Connection,
  ConnectionFailure,
  connectTo,
} from "../../protocols/nats/connection.ts";
import { labelJournal } from "./journal_label.ts";
import { Launcher, type LauncherOptions } from "./launcher.ts";
import {
  forgetLogin,
  hasCredentialsOrTls,
  type Login,
  showServers,
} from "../../protocols/nats/login.ts";
import type { RecoverValue } from "../../protocols/nats/recover_value.ts";
import { Recovery } from "./recovery.ts";
import { startServer } from "./server.ts";
import { serveServices } from "./services.ts";
import { SpentValues } from "./spent_values.ts";
import { Subjects } from "../../protocols/nats/subjects.ts";

/** Options of a {@linkcode Host}. */
export interface HostOptions
  extends Settings, Pick<LauncherOptions, "isNew" | "file" | "args"> {
  login: Login;
  /** The cluster's name. */
  cluster: string;
  /** The nodes to run here. */
  only: readonly string[];
  /** The journal to continue from, with `--recover`. It needs `journals`. */
  source: RecoverValue | undefined;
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
    const records = new Map(
      journals === undefined ? [] : only.map((id) => {
        const print = (text: string) => log(id, text);
        return [
          id,
          new SpentValues({ id, source, directory: journals, print }),
        ];
      }),
    );
    const recoveries = only.map((id) =>
      source && new Recovery({
        ...{ id, source, directory: journals!, nodeIds },
        running: () => admission.running,
        print: (text) => log(id, text),
      })
    );
    let remaining = only.length;
    const admission: Admission = new Admission(connection, subjects, {
      ...options,
      recoverFrom: source,
      stateOf(id) {
        const spent = records.get(id)?.numbers;
        const state = { ...launcherOf(id).state, spent };
        const recovery = recoveries[only.indexOf(id)];
        return state.replica ? state : { ...state, ...recovery?.state };
      },
      observe: (own, running) => records.get(own.id)?.observe(own, running),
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
        admits: admission.admitOrRefuse.bind(admission, id),
        onChange: () => admission.update(),
      })
    );
    const restarted = await admission.start();
    if (journals && workload) {
      for (const id of only) labelJournal(journals, id, workload, isNew);
    }
    if (only.includes(nodeIds[0]!)) {
      const admits = admission.admitOrRefuse.bind(admission, nodeIds[0]!);
      const services = await serveServices(connection, subjects, admits);
      if (only.length < nodeIds.length) {
        options.report(
          "services",
          `${services.join(", ")} run here; their data is lost when this ends`,
        );
      }
    }
    await Promise.all(only.map(async (id, i) => {
      await recoveries[i]?.prepare();
      await launcherOf(id).start(restarted.has(id));
    }));
    await Promise.all(this.#launchers.map(({ ready }) => ready));
  }

  async #connect(): Promise<Connection> {
    const { login, nodeIds, only, report, log } = this.#options;
    const address = showServers(login);
    // A server of its own would have no login, and other machines can't reach it.
    const mayStart = /^(127\.0\.0\.1|localhost):\d+$/.test(address) &&
      only.length === nodeIds.length && !hasCredentialsOrTls(login);
    const print = (text: string) => log("nats", text);
    const options = { print, waitsForServer: !mayStart };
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
