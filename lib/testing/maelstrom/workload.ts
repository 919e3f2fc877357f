/**
 * The interface of workloads, which generate client requests and check the
 * resulting history.
 */
import type { Body } from "../../core/rpc/message.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { BuiltInMembers } from "./built_in.ts";
import type { ReplySchemas } from "./reply_schema.ts";
import type { DataKind } from "../checkers/data_kind.ts";
import type { Finding, HistoryEntry, Operation } from "../checkers/history.ts";
import type { Random } from "../../util/random.ts";
import type { Topology } from "./topology.ts";

/** A client, as seen by the workload that generates its operations. */
export interface WorkloadClient {
  /** The client's id, such as "c1". */
  readonly id: string;
  /** The node that gets the client's next operation. */
  readonly node: string;
  /**
   * The client's operations that have ended, whatever their status, oldest first. An
   * entry doesn't show a reply that came after its timeout.
   */
  readonly history: readonly HistoryEntry[];
}

/** The requests with which `gyre leaks` looks for memory that a node never frees. */
export interface LeakLoad {
  /**
   * Returns an operation that gives a node something new to tell its peers. A
   * node may keep data for each of these.
   *
   * @param index The operation's number, from 0.
   */
  createUpdate(index: number): Operation;
  /**
   * Whether repeating an operation from `createUpdate` changes nothing, so that
   * it may be sent to all nodes.
   *
   * @default {false}
   */
  isIdempotent?: boolean;
  /**
   * Operations that don't make a correct node's state grow, such as reads. The
   * client sends them again and again.
   */
  repeated: readonly Operation[];
  /**
   * The time within which a node must remove the callback of an unanswered RPC,
   * in ms.
   *
   * @ignore
   */
  maxCallbackLifetimeMs?: number;
}

/**
 * Defines the operations that clients send, and how their results are checked. The
 * methods must use neither a clock nor global state, so that runs are
 * reproducible.
 *
 * The methods must be synchronous: a run fails with a `TypeError` if one returns
 * a promise. Gyre passes copies to them, and copies their results. They may
 * therefore change their arguments, for example by sorting the history.
 *
 * @example Clients that release the locks they hold
 * ```ts
 * import type { Workload } from "@gyre/node/sim";
 *
 * const locks: Workload = {
 *   generate(random, _index, _nodes, client) {
 *     const { history } = client!; // present, because `generate` declares it
 *     const last = history.findLast(({ status }) => status === "ok");
 *     return last?.f === "acquire"
 *       ? { f: "release", key: last.key }
 *       : { f: "acquire", key: random.int(3) };
 *   },
 *   request: ({ f, key }) => ({ type: f, lock: key }),
 *   replies: { acquire: { token: "integer" }, release: {} },
 *   result: (_, { token }) => token,
 *   check: () => [],
 * };
 * ```
 */
export interface Workload extends BuiltInMembers {
  /**
   * Generates an operation. If your function declares the `client` parameter,
   * Gyre calls it just before the client sends each operation.
   * Otherwise it may generate the operations in advance. It counts the parameters
   * with `generate.length`, so don't use default values or rest parameters, and
   * give a wrapper as many parameters as the function that it wraps.
   *
   * @param index The operation's number, from 0.
   * @param nodes The nodes' ids.
   * @param client The client that will send the operation. An implementation
   * that declares this parameter always gets it. It is optional so that a
   * wrapper can call an implementation that doesn't.
   */
  generate(
    random: Random,
    index: number,
    nodes: readonly string[],
    client?: WorkloadClient,
  ): Operation;
  /**
   * Returns the body of an operation's request: its `type` and its other fields.
   * The client adds the `msg_id`. As in Maelstrom, the reply must be an error,
   * or have the request's type followed by `_ok`. Any other type is a
   * `reply-type` violation.
   */
  request(operation: Operation): SendBody;
  /**
   * Schemas of the replies, by the type of the request. A reply that doesn't
   * match its schema is a `malformed-reply` violation. Without a schema, a
   * reply may have any fields.
   */
  replies?: ReplySchemas;
  /**
   * Extracts an operation's result from its reply. It isn't called for an error
   * reply. By default, the result is the reply's field `value`.
   */
  result?(operation: Operation, reply: Body): unknown;
  /**
   * Returns the operations to send as soon as `entry` has ended, whatever its
   * status. The same client sends them to the same node.
   *
   * @param entry The operation that has ended.
   */
  followUp?(entry: HistoryEntry, client: WorkloadClient): Operation[];
  /**
   * The timeout of a client's request, in ms. By default 5,000, as in
   * Maelstrom.
   */
  timeoutMs?(meanLatencyMs: number): number;
  /**
   * Whether a client is reused after a timeout, which makes late replies
   * harmless. If false, a reply after the client's timeout is a `late-reply`
   * violation. In Maelstrom, this also depends on the workload.
   *
   * @default false, or true in a file for `-w`
   */
  keepsClients?: boolean;
  /**
   * Returns a request that every node gets after its `init`, before the clients
   * start.
   *
   * @param topology The neighbours of each node.
   */
  prepare?(topology: Topology): SendBody;
  /**
   * Returns operations that show whether a node makes progress after the
   * faults. They are sent in order, and the sequence restarts if any operation
   * fails. Include each kind of operation.
   *
   * @param node The node's id.
   * @param number A different number for each node and each attempt.
   */
  probe?(node: string, number: number): Operation[];
  /**
   * Whether the nodes must make progress only when all of them are reachable, as
   * when each node keeps a part of the data. All nodes then get the probes. By
   * default, a simulation demands progress from a majority while the other nodes
   * are down. The simulation's option `needs` overrides this.
   *
   * @default false, or true in a file for `-w`
   */
  needsAllNodes?: boolean;
  /**
   * Returns the final operations. They are sent in order, to one node after the
   * other, once the nodes have had time to recover from all faults. If one of them
   * fails on all nodes, the run is undecided. Errors 20, 21 and 22 don't count as
   * failures, because they report the state of a key.
   *
   * @param history All operations so far. Gyre always passes it. It is optional
   * because users' workloads may wrap another and call its `final()` without an
   * argument, which stands for an empty history.
   */
  final?(history?: readonly HistoryEntry[]): Operation[];
  /**
   * Whether a final operation that gets an error is retried as a probe, up to
   * four times within 30 s. Errors that a healthy node may return are not
   * retried: a missing or existing key, a failed precondition, and a
   * transaction conflict.
   *
   * @default {false}
   */
  repeatsFinal?: boolean;
  /**
   * Returns workload-specific latency samples in ms, keyed by the name of the
   * metric.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  latencies?(history: readonly HistoryEntry[]): Record<string, number[]>;
  /**
   * Checks the whole history at the end of a run, and returns the findings.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  check(history: readonly HistoryEntry[]): Finding[];
  /**
   * In a simulation, replaces `check` if the nodes have written to a service such as `lin-kv`.
   * Such data survives a crash, so this check can be stricter. It also runs before
   * `check` if nodes have crashed, and each of them uses its journal.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  checkStored?(history: readonly HistoryEntry[]): Finding[];
  /**
   * Makes stricter checks, whose failures are only hints. It runs after `check`,
   * if nothing has failed.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  checkForHints?(history: readonly HistoryEntry[]): Finding[];
  /**
   * The kind of data, which selects the explanations of a failure: "set",
   * "counter", "registers", "logs", "transactions", "ids" or "callbacks". Set it
   * only if the operations are those of the built-in workload of that kind. If
   * it is absent, a built-in checker such as `checkSet` implies its own kind. Any
   * other workload gets only the explanations that hold for all data.
   */
  dataKind?: DataKind;
  /**
   * The requests of `gyre leaks`. Leave this out if every request may make a
   * correct node's state grow.
   */
  leakLoad?: LeakLoad;
}

/**
 * Whether operations depend on the client, so that they can't be generated in
 * advance. Users' workloads signal this only by their parameters, and any other
 * test would change the runs of their seeds.
 */
export function usesClient({ generate }: Workload): boolean {
  return generate.length > 3; // `client` is the fourth parameter
}

/**
 * Returns the optional `client` argument of `generate`, or throws if it is
 * missing.
 */
export function requireClient(
  client: WorkloadClient | undefined,
): WorkloadClient {
  if (client) return client;
  throw new TypeError(
    "Cannot generate an operation without its client: a wrapper of 'generate' must declare all four parameters, and pass them on",
  );
}

/**
 * Returns the workload for one run.
 *
 * @param workload The workload, or a function that creates it with its own
 * state.
 */
export function resolveWorkload(
  workload: Workload | (() => Workload),
): Workload {
  return typeof workload === "function" ? workload() : workload;
}
