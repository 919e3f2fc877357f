/** Workloads: they generate the requests of clients, and check the history. */
import type { Body } from "../../core/rpc/message.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { ReplySchemas } from "./reply_schema.ts";
import type { Finding, HistoryEntry, Operation } from "../checkers/history.ts";
import type { Random } from "../../util/random.ts";
import type { Topology } from "./topology.ts";

/** A client, as seen by the workload that generates its operations. */
export interface WorkloadClient {
  /** The client's id, such as "c1". */
  readonly id: string;
  /** The node that gets the client's next operation. */
  readonly node: string;
  /** The client's completed operations, in order. */
  readonly history: readonly HistoryEntry[];
}

/**
 * A kind of work for clients. Its methods get everything that they need as
 * arguments, and use neither a clock nor global state.
 *
 * @example Clients that release the locks they hold
 * ```ts
 * import type { Workload } from "@gyre/node/sim";
 *
 * const locks: Workload = {
 *   generate(random, _index, _nodes, client) {
 *     const last = client?.history.findLast(({ status }) => status === "ok");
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
export interface Workload {
  /**
   * Generates an operation: right before the client sends it if the function has
   * the parameter `client`, and otherwise in advance.
   *
   * @param index The operation's number, from 0.
   * @param nodes The nodes' ids.
   * @param client The client. Always present in a simulation.
   */
  generate(
    random: Random,
    index: number,
    nodes: readonly string[],
    client?: WorkloadClient,
  ): Operation;
  /**
   * Returns the request for an operation. The reply's type must be the request's
   * with `_ok`, as in Maelstrom. Any other type is a violation, `reply-type`.
   */
  request(operation: Operation): SendBody;
  /**
   * Schemas of the replies, by the type of the request. A reply that differs is
   * a violation, `malformed-reply`. Without a schema, a reply may have any fields.
   */
  replies?: ReplySchemas;
  /** Returns the result in a reply. By default this is the body's `value`. */
  result?(operation: Operation, reply: Body): unknown;
  /**
   * Operations that the same client sends to the same node right after one has
   * completed.
   *
   * @param entry The completed operation.
   */
  followUp?(entry: HistoryEntry, client: WorkloadClient): Operation[];
  /** The timeout of a client's request, in ms. By default 5,000, as in Maelstrom. */
  timeoutMs?(meanLatencyMs: number): number;
  /**
   * Whether clients remain after a timeout, so that an overdue reply does no harm.
   * In Maelstrom this depends on the workload. Otherwise a node that sends a
   * reply after the client's timeout is a violation, `late-reply`.
   *
   * @default {false}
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
   * Returns operations that show whether a node makes progress after the faults.
   * They are sent one after the other, and again from the first if one fails.
   * Include each kind of operation.
   *
   * @param node The node's id.
   * @param number A different number for each node and each attempt.
   */
  probe?(node: string, number: number): Operation[];
  /**
   * Returns operations that every node gets at the end, one after the other, when it
   * has had time to recover from all faults.
   *
   * @param history All operations so far. Always present in a simulation.
   */
  final?(history?: readonly HistoryEntry[]): Operation[];
  /**
   * Whether a final operation that gets an error is sent again as a probe, up to
   * four times within 30 s. Errors that a healthy node may return count as answers:
   * a missing or existing key, a failed precondition, and a transaction's conflict.
   *
   * @default {false}
   */
  repeatsFinal?: boolean;
  /**
   * Returns further measurements by name, in ms, besides the latency of operations.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  latencies?(history: readonly HistoryEntry[]): Record<string, number[]>;
  /**
   * Checks a whole history.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  check(history: readonly HistoryEntry[]): Finding[];
  /**
   * Checks the history of nodes that have changed a key of a service such as
   * `lin-kv`, so that a crash needn't lose their data. By default, `check` does.
   *
   * @param history All operations, in the order in which they were invoked.
   */
  checkStored?(history: readonly HistoryEntry[]): Finding[];
}

/** Whether operations depend on the client, so that they can't be generated in advance. */
export function usesClient({ generate }: Workload): boolean {
  return generate.length > 3; // `client` is the fourth parameter
}

/** Returns the `client` argument of `generate`, for a workload that can't do without it. */
export function requireClient(
  client: WorkloadClient | undefined,
): WorkloadClient {
  if (client) return client;
  throw new TypeError("Cannot generate an operation without its client");
}

/**
 * Returns the workload for one run.
 *
 * @param workload The workload, or a function that creates it with its own state.
 */
export function resolveWorkload(
  workload: Workload | (() => Workload),
): Workload {
  return typeof workload === "function" ? workload() : workload;
}
