/**
 * Write Maelstrom nodes: handlers for requests, RPCs that always end with a reply or
 * an error, and the workloads of the Gossip Glomers challenges.
 *
 * @example An echo node. `run` of `@gyre/node/stdio` makes it a program
 * ```ts
 * import type { Node } from "@gyre/node";
 *
 * export function setUp(node: Node): void {
 *   node.on<{ echo: unknown }>("echo", ({ body }) => ({ echo: body.echo }));
 * }
 * ```
 *
 * @module
 */
export type { NodeHooks } from "./node/hooks.ts";
export type { LogFacts } from "./node/log_facts.ts";
export { type Clock, MAX_DELAY_MS, systemClock } from "./util/clock.ts";
export {
  ErrorCode,
  isDefinite,
  RpcError,
  type RpcErrorOptions,
} from "./util/errors.ts";
export { rpcAll, rpcHedged, rpcQuorum } from "./peers/fan_out.ts";
export type { Journal } from "./raft/journal.ts";
export {
  type Body,
  decode,
  InvalidMessageError,
  MAX_DEPTH,
  MAX_PARTS,
  type Message,
} from "./rpc/message.ts";
export { chunks, Gossip, type GossipOptions } from "./peers/gossip.ts";
export {
  type GossipPeers,
  type Neighbourhood,
  star,
  type StarOptions,
  type Topology,
} from "./peers/topology.ts";
export {
  type AnyNode,
  type AskingNode,
  Node,
  type NodeStats,
} from "./node/node.ts";
export type {
  CheckedHandler,
  Handler,
  HandlerOf,
  HandlerResult,
  ReplyBody,
  SendBody,
  TypedHandler,
} from "./node/handler.ts";
export {
  type HandlerOptions,
  LOG_LEVELS,
  type LogLevel,
  type NodeOptions,
  type Transport,
} from "./node/options.ts";
export type { RpcCallback } from "./rpc/pending_rpcs.ts";
export {
  type Machine,
  Replica,
  type ReplicaOptions,
  type StateMachine,
} from "./raft/replica.ts";
export type { PendingRpcsStats, ReapReport } from "./rpc/rpc_stats.ts";
export type {
  Answer,
  HedgeOptions,
  QuorumOptions,
  ReadOptions,
  RetryOptions,
  RpcCaller,
  RpcOptions,
} from "./node/call_options.ts";
export type { CheckedBody, RpcReply } from "./node/call_types.ts";
export { retry } from "./node/retry.ts";
export { type Key, Kv, type KvService } from "./node/kv.ts";
export {
  broadcast,
  type BroadcastAim,
  type BroadcastOptions,
} from "./workloads/broadcast.ts";
export { callbacks } from "./workloads/callbacks.ts";
export { echo } from "./workloads/echo.ts";
export { gCounter } from "./workloads/g_counter.ts";
export { gSet } from "./workloads/g_set.ts";
export { kafka } from "./workloads/kafka.ts";
export { linKv } from "./workloads/lin_kv.ts";
export { pnCounter } from "./workloads/pn_counter.ts";
export { replicatedKafka } from "./workloads/replicated_kafka.ts";
export {
  replicatedTxnRwRegister,
  txnListAppend,
} from "./workloads/transactions.ts";
export { txnRwRegister } from "./workloads/txn_rw_register.ts";
export { uniqueIds } from "./workloads/unique_ids.ts";
export type {
  BodyIds,
  Exchange,
  HandledReply,
  HandledType,
  InitProtocol,
  IsUntyped,
  NoSurplus,
  ReplyFields,
  ReplyOf,
  RequestBody,
  RequestType,
  Surplus,
  SurplusFields,
  TypedResult,
  Untyped,
  WithoutProtocol,
} from "./node/protocol.ts";
export type {
  BroadcastProtocol,
  CounterProtocol,
  EchoProtocol,
  GSetProtocol,
  KafkaProtocol,
  KvProtocol,
  ListAppendOperation,
  NoFields,
  RwRegisterOperation,
  TsoProtocol,
  Txn,
  TxnListAppendProtocol,
  TxnRead,
  TxnRwRegisterProtocol,
  UniqueIdsProtocol,
} from "./node/protocols.ts";
