/** The part of a cluster that one `gyre up` runs: nodes, services, and perhaps a server. */
import process from "node:process";
import type { LineProcess } from "../process/line_process.ts";
import type { Unlock } from "../../protocols/raft/file_lock.ts";
import type { Settings } from "../../protocols/raft/settings.ts";
import { Admission } from "../../protocols/nats/admission.ts";
import {
  type Connection,
  ConnectionFailure,
  connectTo,
} from "../../protocols/nats/connection.ts";
import { Launcher, type LauncherOptions } from "./launcher.ts";
import {
  forgetLogin,
  hasCredentialsOrTls,
  type Login,
  showServers,
} from "../../protocols/nats/login.ts";
import type { RecoverValue } from "../../protocols/nats/recover_value.ts";
import { Recovery } from "./recovery.ts";
import { reserveJournal } from "./reserve_journal.ts";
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
  /**
   * The value of `--recover`, which names the journal to continue from. It
   * requires `journals`.
   */
  source: RecoverValue | undefined;
  /** The directory of the nodes' journals, if it is known. */
  journals: string | undefined;
  /** Prints a line of the summary that is shown at start-up. */
  report(topic: string, text: string): void;
  /** Prints a line of the log about a node, or about "nats". */
  log(source: string, text: string): void;
  /**
   * Called when the last node on this host has been evicted from the cluster.
   */
  onFailure(error: Error): void;
}

/** Matches a single server on this machine, such as "localhost:4222". */
const LOCAL_ADDRESS = /^(127\.0\.0\.1|localhost):\d+$/;

/** The parts of a node that runs here. */
interface HostedNode {
  launcher: Launcher;
  /**
   * The used-up values of `--recover`. Absent if the directory of the journals
   * is unknown.
   */
  spentValues?: SpentValues;
  /** Absent without `--recover`. */
  recovery?: Recovery | undefined;
}

/** Starts and stops the part of a cluster that runs here. */
export class Host {
  readonly #options: HostOptions;
  readonly #connectTo: typeof connectTo;
  #server: LineProcess | undefined;
  #connection: Connection | undefined;
  readonly #nodes = new Map<string, HostedNode>();
  /** The functions that release the nodes' journals. */
  readonly #reservations: Unlock[] = [];

  /** @param connect Opens the connection to the server. Tests replace it. */
  constructor(options: HostOptions, connect: typeof connectTo = connectTo) {
    this.#options = options;
    this.#connectTo = connect;
  }

  /** Starts everything, and waits for the nodes' replies to `init`. */
  async start(): Promise<void> {
    const { cluster, only, journals } = this.#options;
    const subjects = new Subjects(cluster);
    const connection = await this.#connect();
    this.#connection = connection;
    // The nodes inherit the environment, and must not get the login.
    forgetLogin(process.env);
    const admission = this.#createAdmission(connection, subjects);
    for (const id of only) {
      this.#nodes.set(
        id,
        this.#createNode(id, connection, subjects, admission),
      );
    }
    const restartedIds = await admission.start();
    if (journals !== undefined) {
      for (const id of only) {
        this.#reservations.push(reserveJournal(journals, id, this.#options));
      }
    }
    await this.#startServices(connection, subjects, admission);
    await Promise.all(
      [...this.#nodes].map(async ([id, { recovery, launcher }]) => {
        await recovery?.prepare();
        await launcher.start(restartedIds.has(id));
      }),
    );
    await Promise.all(
      [...this.#nodes.values()].map(({ launcher }) => launcher.ready),
    );
  }

  #createAdmission(connection: Connection, subjects: Subjects): Admission {
    const { only, source, log, onFailure } = this.#options;
    let nodesLeft = only.length;
    return new Admission(connection, subjects, {
      ...this.#options,
      recoverFrom: source,
      stateOf: (id) => {
        const { launcher, spentValues, recovery } = this.#node(id);
        const state = { ...launcher.state, spent: spentValues?.numbers };
        // Until the node's Raft replica reports its state, announce the state
        // found in the journal.
        return state.replica ? state : { ...state, ...recovery?.state };
      },
      observe: (own, running) =>
        this.#node(own.id).spentValues?.observe(own, running),
      print: (text) => log("nats", text),
      onEvicted: (id, error) => {
        nodesLeft--;
        if (nodesLeft === 0) return onFailure(error);
        log(id, `stops: ${error.message}`);
        this.#node(id).launcher.stop();
      },
    });
  }

  #createNode(
    id: string,
    connection: Connection,
    subjects: Subjects,
    admission: Admission,
  ): HostedNode {
    const { nodeIds, source, journals: directory, log } = this.#options;
    const print = (text: string) => log(id, text);
    const launcher = new Launcher(connection, subjects, {
      ...this.#options,
      id,
      print,
      admits: (line, endpoint) => admission.admitOrRefuse(id, line, endpoint),
      onChange: () => admission.update(),
    });
    if (directory === undefined) return { launcher };
    const spentValues = new SpentValues({ id, source, directory, print });
    const running = () => admission.running;
    const recovery = source
      ? new Recovery({ id, source, directory, nodeIds, running, print })
      : undefined;
    return { launcher, spentValues, recovery };
  }

  #node(id: string): HostedNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`${id} doesn't run here`);
    return node;
  }

  /**
   * Starts Maelstrom's services, such as `lin-kv`, if this host runs the
   * cluster's first node.
   */
  async #startServices(
    connection: Connection,
    subjects: Subjects,
    admission: Admission,
  ): Promise<void> {
    const { nodeIds, only, report } = this.#options;
    const [first] = nodeIds;
    if (first === undefined || !only.includes(first)) return;
    const services = await serveServices(
      connection,
      subjects,
      (line, endpoint) => admission.admitOrRefuse(first, line, endpoint),
    );
    report(
      "services",
      `${services.join(", ")} run here; their data is lost when this ends`,
    );
  }

  /** Connects to the NATS server. If none runs and Gyre may start one, it does. */
  async #connect(): Promise<Connection> {
    const { login, report, log } = this.#options;
    const mayStart = mayStartServer(this.#options);
    const print = (text: string) => log("nats", text);
    const options = { print, waitsForServer: !mayStart };
    try {
      const connection = await this.#connectTo(login, options);
      report("nats", connection.client.getServer());
      return connection;
    } catch (error) {
      const isUnreachable = error instanceof ConnectionFailure &&
        error.isUnreachable;
      if (!mayStart || !isUnreachable) throw error;
    }
    const address = showServers(login);
    this.#server = await startServer(address);
    report("nats", `${address}, started for this cluster`);
    return this.#connectTo(login, options);
  }

  /** Ends the nodes, then the server. */
  async stop(): Promise<void> {
    await Promise.all(
      [...this.#nodes.values()].map(({ launcher }) => launcher.stop()),
    );
    for (const release of this.#reservations.splice(0)) release();
    await this.#connection?.close();
    await this.#server?.stop();
  }
}

/**
 * Whether Gyre may start a NATS server of its own. That server has no
 * authentication and listens only locally, so the cluster must run entirely on
 * this machine, and need no login.
 */
function mayStartServer({ login, nodeIds, only }: HostOptions): boolean {
  const isLocal = LOCAL_ADDRESS.test(showServers(login));
  const hostsAllNodes = only.length === nodeIds.length;
  return isLocal && hostsAllNodes && !hasCredentialsOrTls(login);
}
