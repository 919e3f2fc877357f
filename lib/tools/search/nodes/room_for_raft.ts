/**
 * Gives a user's `Replica` a large output buffer. A seed may draw a buffer that fits
 * only the workload's messages. Raft's batches to one follower can keep such a buffer
 * full, so that a correct cluster never elects a lasting leader.
 */
import { hasReplica } from "../../../protocols/raft/inspection.ts";
import {
  Simulation,
  type SimulationOptions,
} from "../../../testing/sim/mod.ts";
import { ROOMY_OUTPUT_BYTES } from "./draws.ts";

/** Returns the options with a large output buffer if the nodes have a `Replica`. */
export async function withRoomForRaft(
  options: SimulationOptions,
): Promise<SimulationOptions> {
  const { bytes, setUp } = options;
  const isTight = (bytes?.maxOutputBytes ?? Infinity) < ROOMY_OUTPUT_BYTES;
  if (!isTight || !await createsReplica(setUp)) return options;
  return {
    ...options,
    bytes: { ...bytes, maxOutputBytes: ROOMY_OUTPUT_BYTES },
  };
}

/** Sets up one node on trial. The real run reports any error of `setUp`. */
async function createsReplica(
  setUp: SimulationOptions["setUp"],
): Promise<boolean> {
  let isCreated = false;
  const trial = new Simulation({
    seed: 0,
    nodes: 1,
    setUp(node, process) {
      setUp(node, process);
      isCreated = hasReplica(node);
    },
  });
  await trial.step().catch(() => {});
  return isCreated;
}
