/**
 * Simulates clusters of real nodes in virtual time, with faults such as crashes
 * and partitions. The same seed always gives the same run. Start with
 * {@linkcode Simulation}.
 *
 * @example Test a node under crashes and partitions
 * ```ts
 * import { echoWorkload, Simulation } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const { violations, counts } = await new Simulation({
 *   seed: 1,
 *   nodes: 5,
 *   setUp: (node) => node.on("echo", ({ body }) => ({ echo: body.echo })),
 *   workload: echoWorkload,
 *   faults: ["crash", "partition"],
 * }).run();
 * assertEquals(violations, []);
 * assertEquals(counts.ok > 50, true);
 * ```
 *
 * @module
 */
export type { Body, Message } from "../../core/rpc/message.ts";
export type {
  AnyNode,
  Handler,
  HandlerResult,
  LogLevel,
  Node,
  NodeOptions,
  NodeStats,
  ReplyBody,
  RpcOptions,
  SendBody,
  Transport,
} from "../../core/node/node.ts";
export type { RpcCallback } from "../../core/rpc/pending_rpcs.ts";
export type { PendingRpcsStats, ReapReport } from "../../core/rpc/rpc_stats.ts";
export type { Clock } from "../../util/clock.ts";
export type { RpcError } from "../../util/errors.ts";
export { checkCounter } from "../checkers/counter.ts";
export { checkEcho, type EchoOptions } from "../checkers/echo.ts";
export type { DataKind } from "../checkers/data_kind.ts";
export type { ReadOptions } from "../checkers/reads.ts";
export { checkSet } from "../checkers/set.ts";
export { checkUniqueIds } from "../checkers/unique_ids.ts";
export { diagram, diagrams } from "../diagram/diagram.ts";
export type { Described, DiagramOptions } from "../diagram/options.ts";
export {
  type BusyFault,
  type DriftFault,
  type Fault,
  FAULT_KINDS,
  type FaultKind,
  type FaultWindow,
  type MessageFault,
  type NodeFault,
  type PartitionFault,
  type PartitionShape,
  type SlowFault,
  type ThrowFault,
  type WallClockFault,
} from "../trace/fault.ts";
export type {
  Finding,
  Hint,
  HistoryEntry,
  Operation,
  OperationStatus,
} from "../checkers/history.ts";
export type {
  Cause,
  Evidence,
  PlainCause,
  StoreCause,
  ValueCause,
} from "../causes/detectors/cause.ts";
export { explain, type ExplainedRun } from "../causes/explain.ts";
export type { Remedy } from "../causes/detectors/cause.ts";
export type { TracedFault, TracedMessage } from "../causes/messages/message.ts";
export { describeCause } from "../causes/rules/rules.ts";
export type { TracedBody, TraceEvent } from "../trace/event.ts";
export type {
  CallbackMistake,
  Facts,
  FindingKind,
  ProofKind,
  SourceLine,
} from "../checkers/facts.ts";
export { INVARIANTS } from "../checkers/oracle_world.ts";
export type {
  AskIntervention,
  ClockIntervention,
  Intervention,
  InterventionAction,
  InterventionOutcome,
  InterventionTime,
  LinkIntervention,
  MessageIntervention,
  PartitionIntervention,
  ProcessIntervention,
  SendIntervention,
  SlowIntervention,
} from "./cluster/intervention.ts";
export type {
  ActingFault,
  ClientSnapshot,
  NextEvent,
  Snapshot,
} from "./snapshot.ts";
export {
  ENDED_KEPT,
  type EndedCallback,
  type NodeSnapshot,
  type PendingCallback,
} from "./cluster/node_snapshot.ts";
export type { MessageInFlight } from "./cluster/in_flight_messages.ts";
export type { Latency } from "../maelstrom/latency.ts";
export {
  checkRegisters,
  isLinearizable,
  type LinearizabilityResult,
  registerModel,
  type RegistersOptions,
  type SequentialModel,
} from "../checkers/linearizability.ts";
export type {
  LatencySummary,
  MessageCounts,
  SimulationMetrics,
} from "../checkers/metrics.ts";
export type { NetworkOptions } from "./cluster/network.ts";
export type { BytesOptions } from "./cluster/bytes_options.ts";
export { type Chooser, Random } from "../../util/random.ts";
export { type Service } from "../maelstrom/services.ts";
export {
  type Topology,
  topology,
  TOPOLOGY_SHAPES,
  type TopologyShape,
} from "../maelstrom/topology.ts";
export {
  type Counterexample,
  type Explorable,
  type Exploration,
  explore,
  type ExploreOptions,
  replay,
} from "./explore.ts";
export {
  shrink,
  type ShrinkOptions,
  type Shrunk,
  type ShrunkSoFar,
} from "./shrink.ts";
export type { Check } from "../checkers/check.ts";
export type { SimulatedProcess } from "../unit/simulated_process.ts";
export { forceElections } from "./forced_elections.ts";
export type { Leadership, Takeover } from "../elections/leader_watch.ts";
export type {
  ElectionOptions,
  ForcedElections,
  LogEntry,
  RunLimit,
  SimulationOptions,
} from "./options.ts";
export type {
  ElectionResult,
  Outcome,
  SimulationCounts,
  SimulationResult,
  Violation,
} from "./result.ts";
export {
  SOMETIMES,
  type Sometimes,
  type SometimesCounts,
} from "../checkers/sometimes.ts";
export { raftChecks } from "../checkers/raft.ts";
export { Simulation } from "./simulation.ts";
export { type ConsistencyModel } from "../checkers/consistency.ts";
export { checkLogs } from "../checkers/kafka.ts";
export {
  checkListAppend,
  type ListAppendOptions,
} from "../checkers/list_append.ts";
export {
  checkTransactions,
  type TransactionsOptions,
} from "../checkers/transactions.ts";
export type {
  LeakLoad,
  Workload,
  WorkloadClient,
} from "../maelstrom/workload.ts";
export type {
  ReplySchema,
  ReplySchemas,
  Schema,
} from "../maelstrom/reply_schema.ts";
export * from "./workloads.ts";
