/**
 * Connects a node directly to a cluster that `gyre up` runs over NATS, without a
 * process of its own, and connects clients. Needs the npm package
 * `@nats-io/transport-node`.
 *
 * @module
 */
import process from "node:process";
import { idOf } from "../../core/node/hooks.ts";
import type { AnyNode, LogLevel } from "../../core/node/node.ts";
import { LAUNCHER } from "../raft/status.ts";
import { currentProcess } from "../../core/stdio/current_process.ts";
import { stderrLog } from "../../core/stdio/log.ts";
import { SERVE_DEFAULTS } from "../../core/stdio/options.ts";
import { checkNames } from "../../util/check_names.ts";
import { deferred } from "../../util/deferred.ts";
import { hearUnhandled } from "../../util/unhandled.ts";
import { Admission } from "./admission.ts";
import { type Connection, connectTo } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import { initLine, STARTER } from "./init.ts";
import { readLogin } from "./login.ts";
import { ReplicaWatch } from "./replica_watch.ts";
import { checkToken, Subjects } from "./subjects.ts";

/** Options of {@linkcode connect} and {@linkcode serve}. */
export interface ClusterOptions {
  /** The id of the node or client. */
  id: string;
  /**
   * The ids of the cluster's nodes.
   *
   * @default none: a client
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
   * The user's name at the server.
   *
   * @default the environment variable `NATS_USER`
   */
  user?: string | undefined;
  /**
   * The user's password. A token, a credentials file and certificates can be set by
   * environment variables.
   *
   * @default the environment variable `NATS_PASSWORD`
   */
  password?: string | undefined;
  /**
   * Whether to start an empty cluster. Stop all nodes first, and use it once, on
   * all nodes or a majority. Give them new journals, and keep the old ones.
   *
   * @default {false}
   */
  isNew?: boolean | undefined;
  /**
   * Has no effect.
   *
   * @deprecated Nodes find out by themselves whether their cluster goes on.
   */
  hasJournal?: boolean | undefined;
  /**
   * Receives log lines about the connection, and those of a node without a `log`
   * option.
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
  hasJournal: true,
  log: true,
};

/** The connection of a node or a client. */
export interface Membership {
  /** Closes the node, sends its last messages, and closes the connection. */
  close(): Promise<void>;
  /**
   * Resolves with the reason if the node was closed because it must not go on,
   * for example because another process has replaced it.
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
 * @param node The node.
 * @param options Its id, the cluster and the server.
 * @throws {Error} The server refuses the login or the node, a running node objects, or its `init` has failed.
 * @throws {TypeError} An option is unknown, or `nodeIds` lacks the `id`.
 */
export async function connect(
  node: AnyNode,
  options: ClusterOptions,
): Promise<Membership> {
  checkNames(options, CLUSTER_OPTIONS, "connect");
  const { id, nodeIds, cluster = "gyre", server, user } = options;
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
    { print, isPatient: true },
  );
  try {
    return await join(node, connection, new Subjects(cluster), {
      ...options,
      log,
      print,
    });
  } catch (error) {
    await connection.close();
    throw error;
  }
}

type Log = (level: LogLevel, text: string) => unknown;

/** Admits a node or a client, and initializes it. */
async function join(
  node: AnyNode,
  connection: Connection,
  subjects: Subjects,
  options: ClusterOptions & { log: Log; print: (text: string) => void },
): Promise<Membership> {
  const { id, nodeIds, isNew = false, log, print } = options;
  const receive = (line: string) => node.receive(line);
  const take = (line: string): unknown =>
    admission?.admits(id, line, endpoint) === false || receive(line);
  const endpoint = new Endpoint(connection, subjects, id, take, nodeIds);
  const close = async () => {
    await node.close();
    await connection.client.flush().catch(() => {}); // there may be no server
    await connection.close();
  };
  const evicted = deferred<Error>();
  const evict = (error: Error) => {
    endpoint.close();
    log("error", error.message);
    close().then(() => evicted.resolve(error));
  };
  const watch = new ReplicaWatch({
    ...{ id, isNew, onChange: () => admission?.update() },
    send: (line) => queueMicrotask(() => receive(line)),
    print: (text) => void log("info", text),
  });
  const startedAt = node.now();
  let isInitialized = false;
  const admission: Admission | undefined = nodeIds &&
    new Admission(connection, subjects, {
      ...{ nodeIds, only: [id], isNew, print },
      onEvicted: (_, error) => evict(error),
      stateOf: () => ({
        ...watch.state,
        pid: process.pid,
        heard: [...endpoint.heard],
        hasClients: endpoint.hasClients,
        pendingRpcs: node.pendingCount,
        uptimeMs: isInitialized
          ? Math.round(node.now() - startedAt)
          : undefined,
      }),
    });
  const restarted = await admission?.start();
  const initialized = attach(node, connection, endpoint, watch, log);
  await endpoint.open();
  const { maxMessageBytes } = connection;
  const isRestarted = restarted?.has(id) ?? false;
  receive(
    initLine(id, nodeIds ?? [id], { isRestarted, isNew, maxMessageBytes }),
  );
  await initialized;
  isInitialized = true;
  return { close, evicted: evicted.promise };
}

/** Connects a node to its endpoint. The result settles with its reply to `init`. */
function attach(
  node: AnyNode,
  connection: Connection,
  endpoint: Endpoint,
  watch: ReplicaWatch,
  log: Log,
): Promise<void> {
  const { promise: initialized, resolve, reject } = deferred<void>();
  node.connect({
    send() {}, // the node calls `sendTo` in place of it
    sendTo(line, dest, msgId) {
      if (dest === LAUNCHER) return watch.take(JSON.parse(line).body);
      if (dest !== STARTER) return endpoint.send(line, { dest, msgId });
      const { body } = JSON.parse(line);
      if (body.type === "init_ok") resolve();
      else reject(new Error(`init failed: ${body.text}`));
    },
    get maxMessageBytes() {
      return connection.maxMessageBytes;
    },
    // The server's reply follows all messages that it has sent before.
    caughtUp: () => connection.client.flush().catch(() => {}),
    log,
  });
  return initialized;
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
 * const node = new Node({ firstMsgId: Date.now() });
 * node.on<{ echo: unknown }>("echo", ({ body }) => ({ echo: body.echo }));
 * Deno.exit(await serve(node, { id: "n1", nodeIds: ["n1", "n2", "n3"] }));
 * ```
 *
 * @param node The node.
 * @param options Its id, the cluster and the server.
 * @returns The exit code: 0, or 1 if the node can't be connected or must not go on.
 * @throws {TypeError} An option is unknown.
 */
export async function serve(
  node: AnyNode,
  options: ClusterOptions,
): Promise<number> {
  checkNames(options, CLUSTER_OPTIONS, "serve");
  const stopListening = hearUnhandled((reason) => node.unhandled(reason));
  const { id } = options;
  const stderr = stderrLog(SERVE_DEFAULTS.logLevel, () => idOf(node) ?? id);
  const { log = stderr.log } = options;
  const signals = (await currentProcess()).onSignals();
  try {
    const membership = await Promise.race([
      connect(node, { ...options, log }),
      signals.received,
    ]);
    if (typeof membership === "string") return 0; // a signal
    const signal = await Promise.race([signals.received, membership.evicted]);
    if (signal instanceof Error) return 1;
    signals.stop(); // a second signal ends the process at once
    await membership.close();
    log("info", `stopped at ${signal}`);
    return 0;
  } catch (error) {
    log("error", (error as Error).message);
    return 1;
  } finally {
    signals.stop();
    stopListening();
    await stderr.flush();
  }
}
