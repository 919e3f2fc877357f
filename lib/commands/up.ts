/** `gyre up` and `gyre ask`: a cluster of Maelstrom nodes over NATS. */
import process from "node:process";
import { UsageError } from "../util/command_line.ts";
import type { LineProcess } from "../process/line_process.ts";
import { ask as request, showReply } from "../nats/ask.ts";
import {
  ASK_HELP,
  type AskOptions,
  readAsk,
  readUp,
  UP_HELP,
  type UpOptions,
} from "./up_options.ts";
import { type Admission, admit } from "../nats/admission.ts";
import {
  type Connection,
  ConnectionFailure,
  connectTo,
} from "../nats/connection.ts";
import { Launcher } from "../nats/launcher.ts";
import { forgetLogin, hasSecret, showServers } from "../nats/login.ts";
import { startServer } from "../nats/server.ts";
import { serveServices } from "../nats/services.ts";
import { Subjects } from "../nats/subjects.ts";
import { deferred } from "../util/deferred.ts";
import { inQuotes } from "../util/shell.ts";

const FAILED = 1;
const WRONG_ARGUMENTS = 2;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** How to start gyre itself: the program, and the arguments before the workload. */
export interface Self {
  file: string;
  args: readonly string[];
}

/**
 * Reads arguments, and reports wrong ones.
 *
 * @returns The options, or the exit code.
 */
function read<T>(
  name: string,
  help: string,
  parse: () => T | "help",
): T | number {
  try {
    const options = parse();
    if (options !== "help") return options;
    console.log(help);
    return 0;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`gyre ${name}: ${error.message} (try gyre ${name} --help)`);
    return WRONG_ARGUMENTS;
  }
}

/**
 * Runs `gyre ask`.
 *
 * @param args Its arguments.
 * @returns The exit code.
 */
export async function ask(args: readonly string[]): Promise<number> {
  const options = read<AskOptions>("ask", ASK_HELP, () => readAsk(args));
  if (typeof options === "number") return options;
  const { login, cluster, node, body } = options;
  try {
    const connection = await connectTo(login, {
      print: (text) => console.error(`gyre ask: ${text}`),
      isPatient: false,
    });
    const reply = await request(connection, new Subjects(cluster), node, body);
    console.log(showReply(reply));
    await connection.close();
    return reply.type === "error" ? FAILED : 0;
  } catch (error) {
    const { message } = error as Error;
    const isUnreachable = error instanceof ConnectionFailure &&
      error.isUnreachable;
    const hint = isUnreachable ? ". gyre up starts a cluster" : "";
    console.error(`gyre ask: ${message}${hint}`);
    return FAILED;
  }
}

/**
 * Runs `gyre up` until a signal ends it.
 *
 * @param args Its arguments.
 * @param self How to start gyre itself.
 * @returns The exit code.
 */
export async function up(args: readonly string[], self: Self): Promise<number> {
  const options = read<UpOptions>("up", UP_HELP, () => readUp(args));
  if (typeof options === "number") return options;
  const interrupted = deferred<void>();
  for (const signal of SIGNALS) process.once(signal, interrupted.resolve);
  const cluster = new Cluster(options, self);
  try {
    await Promise.race([cluster.start(), interrupted.promise]);
    await interrupted.promise;
    return 0;
  } catch (error) {
    console.error(`gyre up: ${(error as Error).message}`);
    return FAILED;
  } finally {
    await cluster.stop();
  }
}

/** Prints a line about the server. */
function printStatus(text: string): void {
  console.error(`nats     ${text}`);
}

/** Quotes an argument for a shell if necessary. */
function quoted(text: string): string {
  return /^[\w.,:/-]+$/.test(text) ? text : inQuotes(text);
}

/** The part of a cluster that runs here. */
class Cluster {
  readonly #options: UpOptions;
  readonly #self: Self;
  readonly #subjects: Subjects;
  #server: LineProcess | undefined;
  #connection: Connection | undefined;
  #admission: Admission | undefined;
  #launchers: readonly Launcher[] = [];

  constructor(options: UpOptions, self: Self) {
    this.#options = options;
    this.#self = self;
    this.#subjects = new Subjects(options.cluster);
  }

  /** Starts everything, and waits for the nodes. */
  async start(): Promise<void> {
    const { nodeIds, only, isNew, file, args } = this.#options;
    const connection = this.#connection = await this.#connect();
    forgetLogin(process.env);
    const program = file === undefined
      ? { file: this.#self.file, args: [...this.#self.args, ...args] }
      : { file, args };
    this.#launchers = only.map((id) =>
      new Launcher(connection, this.#subjects, {
        id,
        nodeIds,
        isNew,
        print: (line) => console.error(`${id.padEnd(8)} ${line}`),
        ...program,
      })
    );
    const { restarted, outdated } = this.#admission = await admit(
      connection,
      this.#subjects,
      {
        ...this.#options,
        hasJournal: args.some((arg) => arg.split("=", 1)[0] === "--journal"),
        tell: (id) => this.#launchers[only.indexOf(id)]!.presence,
        print: printStatus,
      },
    );
    if (only.includes(nodeIds[0]!)) {
      const services = await serveServices(connection, this.#subjects);
      if (only.length < nodeIds.length) {
        console.log(
          `services ${
            services.join(", ")
          } run here; their data is lost when this ends`,
        );
      }
    }
    for (const launcher of this.#launchers) {
      const { id } = launcher;
      await launcher.start(restarted.has(id), outdated.has(id));
    }
    await Promise.all(this.#launchers.map(({ ready }) => ready));
    this.#announce();
  }

  #announce(): void {
    const { only, file, args, access } = this.#options;
    const command = [file ?? "gyre", ...args].join(" ");
    const verb = only.length === 1 ? "runs" : "run";
    console.log(`nodes    ${only.join(", ")} ${verb} ${command}`);
    const options = Object.entries(access.options)
      .map(([name, value]) => `${name} ${quoted(value)} `).join("");
    console.log(`ask      gyre ask ${options}${only[0]} TYPE FIELD=VALUE …`);
    if (access.variables.length > 0) {
      console.log(
        `login    gyre ask also needs ${access.variables.join(", ")}`,
      );
    }
    console.log("stop     Ctrl-C");
  }

  async #connect(): Promise<Connection> {
    const { login, nodeIds, only } = this.#options;
    const address = showServers(login);
    // A server of its own would have no login, and other machines can't reach it.
    const mayStart = /^(127\.0\.0\.1|localhost):\d+$/.test(address) &&
      only.length === nodeIds.length && !hasSecret(login);
    const options = { print: printStatus, isPatient: !mayStart };
    try {
      const connection = await connectTo(login, options);
      console.log(`nats     ${connection.client.getServer()}`);
      return connection;
    } catch (error) {
      const isUnreachable = error instanceof ConnectionFailure &&
        error.isUnreachable;
      if (!mayStart || !isUnreachable) throw error;
    }
    this.#server = await startServer(address);
    console.log(`nats     ${address}, started for this cluster`);
    return connectTo(login, options);
  }

  /** Ends the nodes, then the server. */
  async stop(): Promise<void> {
    const failed = this.#launchers.filter(({ isReady }) => !isReady);
    await Promise.all(this.#launchers.map((launcher) => launcher.stop()));
    if (this.#connection?.isUp) {
      await Promise.all(failed.map(({ id }) => this.#admission?.forget(id)));
    }
    await this.#connection?.close();
    await this.#server?.stop();
  }
}

export { up as main };
