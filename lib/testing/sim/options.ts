/** Options of a simulation. */
import type { LogFacts } from "../../core/node/log_facts.ts";
import type { AnyNode, LogLevel, NodeOptions } from "../../core/node/node.ts";
import type { Service } from "../maelstrom/services.ts";
import type { TopologyShape } from "../maelstrom/topology.ts";
import type { SimulatedProcess } from "../unit/simulated_process.ts";
import { copyData } from "../../util/copy_data.ts";
import type { Random } from "../../util/random.ts";
import type { Check } from "../checkers/check.ts";
import type { Operation } from "../checkers/history.ts";
import type { Intervention } from "./cluster/intervention.ts";
import type { NetworkOptions } from "./cluster/network.ts";
import type { BytesOptions } from "./cluster/bytes_options.ts";
import type { Fault, FaultKind } from "../trace/fault.ts";
import type { Workload } from "../maelstrom/workload.ts";

/** A line of a node's log. */
export interface LogEntry extends Partial<LogFacts> {
  /** The simulated time, in ms. */
  atMs: number;
  /** The node's id. */
  node: string;
  /** The log level. */
  level: LogLevel;
  /** The logged message. */
  text: string;
}

/** The options of {@linkcode forceElections}. */
export interface ElectionOptions {
  /** Returns the workload's operation that writes a key. Keys count from 1, and this is called once for each. */
  write: (key: number) => Operation;
  /** Returns the workload's operation that reads a key. */
  read: (key: number) => Operation;
  /**
   * Returns the operation that gives a written key a further value. No value occurs twice.
   * Without this and `cas`, a write that takes effect twice may go unnoticed.
   */
  overwrite?: (key: number, value: number) => Operation;
  /** Returns the operation that replaces a key's value, if that is `from`. The first value is the key itself. */
  cas?: (key: number, from: number, to: number) => Operation;
  /**
   * Whether to restart nodes just after they have voted or confirmed an entry.
   * They need a journal to survive that.
   *
   * @default {false}
   */
  restarts?: boolean;
  /**
   * The time that the nodes need for an election, in ms. The run's waits grow with it.
   *
   * @default {1000}
   */
  electionMs?: number;
}

/** The result of {@linkcode forceElections}. A copy of it doesn't work. */
export interface ForcedElections {
  /** The time that the nodes need for an election, in ms. */
  readonly electionMs: number;
}

/**
 * Options of a {@linkcode Simulation}. Unknown options are rejected, to catch
 * typos. A simulation copies its options, so later changes to them have no effect.
 * The functions `services`, `workload` and `checks` must be synchronous.
 */
export interface SimulationOptions {
  /** The seed of all random choices: a whole number from 0 to below 2^53. */
  seed: number;
  /**
   * The number of nodes, from 1 to 10,000. Their ids are `n0`, `n1`, …
   *
   * @default {3}
   */
  nodes?: number;
  /**
   * Adds a node's handlers and periodic work. Use the same function as your
   * `main.ts`. An async function is not awaited, and causes a warning.
   */
  setUp: (node: AnyNode, process: SimulatedProcess) => void;
  /** Options of the nodes, except the clock. */
  nodeOptions?: Omit<NodeOptions, "clock">;
  /**
   * The class of the nodes. It must pass the options `clock` and `firstMsgId`, and
   * the transport of `connect`, on to `Node`.
   *
   * @default {Node}
   */
  nodeClass?: new (options?: NodeOptions) => AnyNode;
  /**
   * Adds services, or replaces Maelstrom's built-in services by id. `null`
   * removes a service.
   */
  services?: (random: Random) => Record<string, Service | null>;
  /** Message latencies. */
  network?: NetworkOptions;
  /**
   * Sends messages as bytes through the code of `@gyre/node/stdio` that reads
   * stdin and writes stdout. The reader of stdout may be slow, or stop for a while.
   *
   * @default messages are passed to the node as lines
   */
  bytes?: BytesOptions | undefined;
  /**
   * The faults to inject. If you list only their kinds, the seed chooses their
   * times and details.
   *
   * @default {[]}
   */
  faults?: readonly Fault[] | readonly FaultKind[];
  /**
   * The number of healthy nodes that must make progress after `durationMs`. If
   * `faults` contains the kinds "crash", "pause" or "partition", the other nodes
   * stay faulty for another `recoveryMs`.
   *
   * @default a majority, or all nodes if the workload has `needsAllNodes`
   */
  needs?: number;
  /**
   * The nodes that may crash and lose their memory if `faults` contains the kind
   * "crash": all nodes, or the same minority throughout the run.
   *
   * @default {"all"}
   */
  crashes?: "all" | "minority" | undefined;
  /**
   * The time limit for healthy nodes to make progress while others are faulty,
   * in ms. Only workloads with a `probe` check this. An election run has its own limit.
   *
   * @default {10_000}
   */
  recoveryMs?: number;
  /**
   * Generates and checks the clients' requests. With neither a workload nor
   * `checks`, the outcome is "undecided". Pass a function if the workload has
   * state: each simulation calls it once.
   */
  workload?: Workload | (() => Workload);
  /**
   * The topology sent to the nodes by workloads such as broadcast.
   *
   * @default {"grid"}
   */
  topology?: TopologyShape;
  /**
   * The number of planned operations. Final operations, probes and follow-ups
   * come on top of these.
   *
   * @default {100}
   */
  operations?: number;
  /**
   * The number of operations that start within the same millisecond. A longer
   * pause follows them.
   *
   * @default {1}
   */
  burst?: number;
  /**
   * The number of clients, from 1 to 100,000. Their ids are `c1`, `c2`, …
   *
   * @default the number of nodes
   */
  clients?: number;
  /** Replaces `clients`: each node gets this many clients of its own, as in Maelstrom. */
  clientsPerNode?: number;
  /**
   * The time during which clients send requests and faults occur, in ms.
   *
   * @default {10_000}
   */
  durationMs?: number;
  /**
   * The timeout of the clients' requests, in ms.
   *
   * @default Maelstrom's timeout for the workload: 5000, or for `lin-kv` ten
   * times the mean latency and at least 1000
   */
  clientTimeoutMs?: number;
  /**
   * The length of the quiet periods before and after the final operations, in ms.
   *
   * @default {10_000}
   */
  quietMs?: number;
  /**
   * Your own checks. Pass a function if they have state: each simulation calls
   * it once.
   */
  checks?: readonly Check[] | (() => readonly Check[]) | undefined;
  /**
   * Whether a run of nodes with a `Replica` ends with a test of `save` and
   * `restore`. That test calls `setUp` for spare nodes, and repeats the run's
   * commands on their machines. Turn it off if you count such calls.
   *
   * @default {true}
   */
  checksSnapshots?: boolean;
  /**
   * Makes this an election run, which tests a protocol such as Raft. It cuts off
   * each new leader, holds back some messages between nodes, writes many keys,
   * and finally reads them under several leaders. It recognizes a leader by its
   * heartbeats, and needs a `workload` and at least three nodes. The value comes
   * from {@linkcode forceElections}.
   *
   * Its requests replace the workload's operations, probes and final operations,
   * and need no replies. But a cluster that served at first must serve again once
   * the network is whole, unless `recoveryMs` is 0, or a node without a journal
   * has crashed. The run ends before the nodes agree, so it skips the `atEnd` of
   * checks. Its faults come on top of `faults`, and are numbered after them.
   * Snapshots omit a message while it is held back.
   */
  elections?: ForcedElections | undefined;
  /** Injects only the faults with these indexes, counted from 0. */
  onlyFaults?: readonly number[] | undefined;
  /** Runs only the operations with these indexes, counted from 0. */
  onlyOperations?: readonly number[] | undefined;
  /**
   * Changes to make during the run, in this order. An intervention that has no
   * effect when it is due is skipped.
   *
   * @default {[]}
   */
  interventions?: readonly Intervention[];
  /** Called with each line of the trace: JSON without a newline. */
  onTrace?: (line: string) => void;
  /**
   * Called with each line that a node logs, at all levels. The `log` in
   * `nodeOptions` is called as well.
   */
  onLog?: (entry: LogEntry) => void;
  /**
   * The maximum number of steps (see {@linkcode Simulation.steps}).
   * Exceeding it is a violation.
   *
   * @default {100_000_000}
   */
  maxEvents?: number;
}

/** Default values of {@linkcode SimulationOptions}. */
export const SIMULATION_DEFAULTS = {
  nodes: 3,
  operations: 100,
  burst: 1,
  durationMs: 10_000,
  quietMs: 10_000,
  recoveryMs: 10_000,
  topology: "grid",
  crashes: "all",
  checksSnapshots: true,
  maxEvents: 100_000_000,
} as const;

/** Limits of {@linkcode Simulation.runUntil}. The run stops as soon as any is reached. */
export interface RunLimit {
  /**
   * The number of steps since the beginning: see {@linkcode Simulation.steps}.
   *
   * @default {Infinity}
   */
  step?: number;
  /**
   * The simulated time in ms, rounded to µs. Everything due by then has happened.
   *
   * @default {Infinity}
   */
  atMs?: number;
  /**
   * Called before each step. The simulation stops when it returns `true`. It must be
   * synchronous: a promise causes a `TypeError`.
   */
  when?: () => boolean;
}

/** {@linkcode SimulationOptions} with default values. */
export type FullSimulationOptions =
  & SimulationOptions
  & Required<Pick<SimulationOptions, keyof typeof SIMULATION_DEFAULTS>>;

/**
 * Copies a simulation's options. The workload and each check stay the same objects,
 * because their methods may keep state in them. So does `elections`, because a copy
 * of it doesn't work.
 */
export function copyOptions(options: SimulationOptions): SimulationOptions {
  const { workload, checks, elections, ...data } = options;
  const copy: SimulationOptions = copyData(data);
  if (workload !== undefined) copy.workload = workload;
  if (elections !== undefined) copy.elections = elections;
  if (checks !== undefined) {
    copy.checks = Array.isArray(checks) ? [...checks] : checks;
  }
  return copy;
}

/**
 * Adds default values to a simulation's options.
 *
 * @param options The user's options. A value of `undefined` selects the default.
 */
export function withDefaults(
  options: SimulationOptions,
): FullSimulationOptions {
  // An explicit `undefined` would overwrite the default in the spread below.
  const given = { ...options };
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) Reflect.deleteProperty(given, name);
  }
  return { ...SIMULATION_DEFAULTS, ...given };
}
