/** The options of a test. */
import type { TopologyShape } from "../../testing/maelstrom/topology.ts";
import type { Latency } from "../../testing/maelstrom/latency.ts";
import type { WorkloadOptions } from "../../testing/maelstrom/built_in.ts";
import type { Pace } from "../process/machine.ts";
import type { Caveats, NodeCommand } from "../languages/runtime.ts";
import type { WorkloadFile } from "../modules/workload_file.ts";
import type { Script } from "./script.ts";

/** All kinds of faults. */
export const NEMESIS_FAULTS = ["partition", "kill", "pause"] as const;

/** A kind of fault that a test causes. */
export type NemesisFault = typeof NEMESIS_FAULTS[number];

/** The options of one test. */
export interface TestOptions extends WorkloadOptions, Caveats {
  /** The workload's name. */
  workload: string;
  /** The file that exports the workload, unless that is built in. */
  workloadFile?: WorkloadFile | undefined;
  /** Absolute path of the node's program. */
  bin: string;
  /** The program's arguments. */
  args: readonly string[];
  /** The variables that the program gets besides those of Gyre. */
  env?: NodeCommand["env"];
  /**
   * The value of `--bin`, its arguments and its variables, as the user has
   * named them.
   */
  named?: NodeCommand | undefined;
  /** The timing of the program in virtual time. Without it, time is real. */
  pace?: Pace | undefined;
  /** The day on which virtual time starts, such as "2026-12-01". */
  date?: string | undefined;
  /**
   * A fixed list of requests and faults. Without a script, they are drawn at
   * random according to `rate` and `nemesis`.
   */
  script?: Script | undefined;
  /** Whether the test stops soon after its history proves a failure. */
  failFast?: boolean;
  /**
   * Whether `failFast` also stops, without a verdict, if all replies to one
   * type of request are malformed.
   */
  stopsIfMalformed?: boolean;
  /**
   * Whether this test repeats, in real time, a test that had a flood of
   * messages. The test then ends when the flood starts.
   */
  expectsFlood?: boolean;
  /**
   * Whether stuck nodes are ended without being asked for their stacks, which
   * takes time.
   */
  skipsStacks?: boolean;
  /**
   * Whether requests that never got a reply, and final ones that were refused,
   * are sent again at the end. The test fails if one hangs again.
   */
  resends?: boolean;
  /**
   * The wait for a reply to a request that is sent again, in ms. By default it
   * is long enough for nodes that back off.
   */
  patienceMs?: number;
  /**
   * The wait between the set-up and the first request, in ms, for nodes that
   * must elect a leader.
   */
  waitMs?: number | undefined;
  /** The time for which clients send requests, in ms. */
  timeLimitMs: number;
  /** The wait before the final requests, in ms. */
  recoveryMs: number;
  /** Requests per second, all clients together. */
  rate: number;
  /** The latency between nodes. */
  latency: Latency;
  /**
   * The kinds of faults that the nemesis (Maelstrom's fault injector) causes.
   */
  nemesis: readonly NemesisFault[];
  /** The mean time between two changes by the nemesis, in ms. */
  nemesisIntervalMs: number;
  /** The shape of the graph in `topology` requests. */
  topology: TopologyShape;
  /** The fraction of requests that must succeed. */
  availability: number | undefined;
  /** Whether lines that nodes write to stderr are also printed. */
  logStderr: boolean;
  /** Whether messages are printed when they are sent. */
  logNetSend: boolean;
  /** Whether messages are printed when they arrive. */
  logNetRecv: boolean;
}
