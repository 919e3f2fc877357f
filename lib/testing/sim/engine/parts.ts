/** The parts of a simulation that several others need. */
import type { Network } from "../cluster/network.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { Recorder } from "./recorder.ts";
import type { VirtualScheduler } from "./virtual_scheduler.ts";

export interface SharedParts {
  /** The simulation's time and events. */
  readonly scheduler: VirtualScheduler;
  /** Records events and violations. */
  readonly recorder: Recorder;
  /** Decides on the latencies and faults of messages. */
  readonly network: Network;
  /** The nodes' processes, by id. */
  readonly processes: ReadonlyMap<string, NodeProcess>;
}
