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
export type { NodeHooks } from "./core/node/hooks.ts";
export type { NodePeers } from "./core/node/peers.ts";
export type { LogFacts } from "./core/node/log_facts.ts";
export { type Clock, MAX_DELAY_MS, systemClock } from "./util/clock.ts";
export {
  ErrorCode,
  isDefinite,
  RpcError,
  type RpcErrorOptions,
} from "./util/errors.ts";
export { rpcAll, rpcHedged, rpcQuorum } from "./protocols/peers/fan_out.ts";
export type { Journal } from "./protocols/raft/journal.ts";
export {
  type Body,
  decode,
  InvalidMessageError,
  MAX_DEPTH,
  MAX_PARTS,
  type Message,
} from "./core/rpc/message.ts";
export {
  chunks,
  Gossip,
  type GossipOptions,
} from "./protocols/peers/gossip.ts";
export {
  type GossipPeers,
  star,
  type StarOptions,
  type Topology,
} from "./protocols/peers/topology.ts";
export {
  type AnyNode,
  type AskingNode,
  Node,
  type NodeStats,
} from "./core/node/node.ts";
export type {
  CheckedHandler,
  Handler,
  HandlerOf,
  HandlerResult,
  ReplyBody,
  SendBody,
  TypedHandler,
} from "./core/node/handler.ts";
export {
  type HandlerOptions,
  LOG_LEVELS,
  type LogLevel,
  type NodeOptions,
  type Transport,
} from "./core/node/options.ts";
export type { RpcCallback } from "./core/rpc/pending_rpcs.ts";
export {
  Replica,
  type ReplicaOptions,
  type StateMachine,
} from "./protocols/raft/replica.ts";
export type { PendingRpcsStats, ReapReport } from "./core/rpc/rpc_stats.ts";
export type {
  Answer,
  HedgeOptions,
  QuorumOptions,
  ReadOptions,
  RetryOptions,
  RpcCaller,
  RpcOptions,
} from "./core/node/call_options.ts";
export type { CheckedBody, RpcReply } from "./core/node/call_types.ts";
export { retry } from "./core/node/retry.ts";
export { type Key, Kv, type KvService } from "./core/node/kv.ts";
export {
  broadcast,
  type BroadcastAim,
  type BroadcastOptions,
} from "./protocols/solutions/broadcast.ts";
export { callbacks } from "./protocols/solutions/callbacks.ts";
export { echo } from "./protocols/solutions/echo.ts";
export { gCounter } from "./protocols/solutions/g_counter.ts";
export { gSet } from "./protocols/solutions/g_set.ts";
export { kafka } from "./protocols/solutions/kafka.ts";
export { linKv } from "./protocols/solutions/lin_kv.ts";
export { pnCounter } from "./protocols/solutions/pn_counter.ts";
export { replicatedKafka } from "./protocols/solutions/replicated_kafka.ts";
export {
  replicatedTxnRwRegister,
  txnListAppend,
} from "./protocols/solutions/transactions.ts";
export { txnRwRegister } from "./protocols/solutions/txn_rw_register.ts";
export { uniqueIds } from "./protocols/solutions/unique_ids.ts";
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
} from "./core/node/protocol.ts";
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
} from "./core/node/protocols.ts";
