/**
 * Connects a node or client in the current process to a NATS cluster, such as one
 * that `gyre up` runs. Needs the npm package `@nats-io/transport-node`.
 *
 * @module
 */
import process from "node:process";
import { idOf } from "../../core/node/hooks.ts";
import type { AnyNode, LogLevel } from "../../core/node/node.ts";
import { currentProcess } from "../../core/stdio/current_process.ts";
import { stderrLog } from "../../core/stdio/log.ts";
import { SERVE_DEFAULTS } from "../../core/stdio/options.ts";
import { checkNames } from "../../util/check_names.ts";
import { copyData } from "../../util/copy_data.ts";
import { onUnhandledRejection } from "../../util/unhandled.ts";
import { connectTo } from "./connection.ts";
import { readLogin } from "./login.ts";
import { Participant } from "./participant.ts";
import { checkToken, Subjects } from "./subjects.ts";

/** Options of {@linkcode connect} and {@linkcode serve}. */
export interface ClusterOptions {
  /** The id of the node or client. */
  id: string;
  /**
   * The ids of the cluster's nodes.
   *
   * @default none, which connects a client
   */
  nodeIds?: readonly string[] | undefined;
  /**
   * The cluster's name.
   *
   * @default {"gyre"}
   */
  cluster?: string | undefined;
  /**
   * Host and port of the NATS server, or of several, separated by commas.
   *
   * @default the environment variable `NATS_URL`, or 127.0.0.1:4222
   */
  server?: string | undefined;
  /**
   * The user name for the NATS server.
   *
   * @default the environment variable `NATS_USER`
   */
  user?: string | undefined;
  /**
   * The user's password. Other logins come from environment variables: `NATS_TOKEN`
   * holds a token, `NATS_CREDS` names a credentials file, and `NATS_CA`, `NATS_CERT`
   * and `NATS_KEY` name the files for TLS.
   *
   * @default the environment variable `NATS_PASSWORD`
   */
  password?: string | undefined;
  /**
   * Whether to start an empty cluster. It has none of the old cluster's data.
   *
   * 1. Stop all nodes.
   * 2. Move their journals to a safe place. They hold the only copies of the old data.
   * 3. Start at least a majority of the nodes with this option.
   * 4. Leave the option out of all later starts.
   *
   * @default {false}
   */
  isNew?: boolean | undefined;
  /**
   * Receives log lines about the connection, and the node's log lines unless the
   * node has its own `log` option.
   *
   * @default stderr
   */
  log?: ((level: LogLevel, text: string) => unknown) | undefined;
}

/** The names of {@linkcode ClusterOptions}. */
const CLUSTER_OPTIONS: Record<keyof ClusterOptions, true> = {
  id: true,
  nodeIds: true,
  cluster: true,
  server: true,
  user: true,
  password: true,
  isNew: true,
  log: true,
};

/** The connection of a node or a client. */
export interface Membership {
  /** Closes the node, sends its last messages, and closes the connection. */
  close(): Promise<void>;
  /**
   * Resolves with the reason if the node was closed after losing a conflict, for
   * example because another process has replaced it.
   */
  readonly evicted: Promise<Error>;
}

/**
 * Connects a node or a client to a cluster, and initializes it. Waits for a server
 * that can't be reached yet. Messages are sent and received until
 * {@linkcode Membership.close}.
 *
 * @example A client
 * ```ts ignore
 * import { Node } from "@gyre/node";
 * import { connect } from "@gyre/node/nats";
 *
 * const client = new Node();
 * const membership = await connect(client, { id: "c1" });
 * console.log(await client.rpc("n1", { type: "read", key: "x" }));
 * await membership.close();
 * ```
 *
 * @param options The node's id, the cluster and the server.
 * @throws {Error} A name or the server's address is invalid, the server refuses
 * the login or the node's subscriptions, or the node's `init` fails.
 * @throws {Error} The node conflicts with a running node: they have the same
 * `id` or different `nodeIds`, or `isNew` is set while the old cluster is
 * serving.
 * @throws {TypeError} An option is unknown, or `nodeIds` lacks the `id`.
 */
export async function connect(
  node: AnyNode,
  options: ClusterOptions,
): Promise<Membership> {
  checkNames(options, CLUSTER_OPTIONS, "connect");
  const { id, cluster = "gyre", server, user, isNew = false } = options;
  const nodeIds = copyData(options.nodeIds); // it is used long after this call
  checkToken("'id'", id);
  checkToken("'cluster'", cluster);
  if (nodeIds !== undefined && !nodeIds.includes(id)) {
    throw new TypeError(
      `'nodeIds' must include the node's id ${id}, got ${nodeIds}`,
    );
  }
  for (const nodeId of nodeIds ?? []) checkToken("'nodeIds'", nodeId);
  const log = options.log ??
    stderrLog(SERVE_DEFAULTS.logLevel, () => idOf(node) ?? id).log;
  const print = (text: string) => void log("warn", `NATS: ${text}`);
  const login = readLogin(server, user, process.env);
  const connection = await connectTo(
    { ...login, password: options.password ?? login.password },
    { print, waitsForServer: true },
  );
  try {
    const participant = new Participant(
      node,
      connection,
      new Subjects(cluster),
      { id, nodeIds, isNew, log, print },
    );
    await participant.join();
    return { close: () => participant.close(), evicted: participant.evicted };
  } catch (error) {
    await connection.close();
    throw error;
  }
}

/**
 * Runs a node of a cluster until SIGTERM or SIGINT, as `serve` of
 * `@gyre/node/stdio` does on stdin and stdout. The log goes to stderr. An unhandled
 * promise rejection does not end the process.
 *
 * @example
 * ```ts ignore
 * import { Node } from "@gyre/node";
 * import { serve } from "@gyre/node/nats";
 *
 * const node = new Node();
 * node.on<{ echo: unknown }>("echo", ({ body }) => ({ echo: body.echo }));
 * Deno.exit(await serve(node, { id: "n1", nodeIds: ["n1", "n2", "n3"] }));
 * ```
 *
 * @param options The node's id, the cluster and the server.
 * @returns The exit code: 0, or 1 if the node can't be connected or is evicted.
 * @throws {TypeError} An option is unknown.
 */
export async function serve(
  node: AnyNode,
  options: ClusterOptions,
): Promise<number> {
  checkNames(options, CLUSTER_OPTIONS, "serve");
  options = copyData(options); // they are read after the runtime has loaded
  const removeRejectionListener = onUnhandledRejection((reason) =>
    node.unhandled(reason)
  );
  const { id } = options;
  const stderr = stderrLog(SERVE_DEFAULTS.logLevel, () => idOf(node) ?? id);
  const { log = stderr.log } = options;
  const signals = (await currentProcess()).onSignals();
  try {
    const membershipOrSignal = await Promise.race([
      connect(node, { ...options, log }),
      signals.received,
    ]);
    const wasInterrupted = typeof membershipOrSignal === "string";
    if (wasInterrupted) return 0;
    const membership = membershipOrSignal;
    const signalOrError = await Promise.race([
      signals.received,
      membership.evicted,
    ]);
    const wasEvicted = signalOrError instanceof Error;
    if (wasEvicted) return 1; // the eviction is already logged
    signals.stop(); // a second signal ends the process at once
    await membership.close();
    log("info", `stopped at ${signalOrError}`);
    return 0;
  } catch (error) {
    log("error", error instanceof Error ? error.message : String(error));
    return 1;
  } finally {
    signals.stop();
    removeRejectionListener();
    await stderr.flush();
  }
}
