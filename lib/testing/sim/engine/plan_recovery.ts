/**
 * Plans the recovery period, which follows the faults. During this period,
 * clients send "probes": operations that test whether the healthy nodes make
 * progress.
 */
import type { Client } from "../cluster/client.ts";
import { NodeMap } from "../cluster/node_map.ts";
import { Recovery, type RecoveryWorld } from "../cluster/recovery.ts";
import type { SharedParts } from "./parts.ts";

/** The parts of a simulation that the recovery period needs. */
export interface RecoveryParts extends SharedParts {
  /** The ids of the nodes that must make progress. */
  readonly healthy: readonly string[];
  /** Creates a client with a new id. */
  createClient(): Client;
  /** Allocates the index of a new operation. */
  allocateIndex(): number;
}

/** Schedules the recovery period. Returns `undefined` if the simulation has none. */
export function planRecovery(parts: RecoveryParts): Recovery | undefined {
  const { options, workload, scheduler, nodeIds, healthy, recoveryMs } = parts;
  const probe = workload?.probe?.bind(workload);
  if (probe === undefined || recoveryMs === 0) return undefined;

  const probedNodes = nodeIds.filter((node) => healthy.includes(node));
  const world = createWorld(parts, probedNodes);
  const recovery = new Recovery(world, probedNodes, (node, attempt) => {
    // With three nodes, the first attempts get 0 to 2, the second 3 to 5, and
    // so on.
    const uniqueNumber = nodeIds.indexOf(node) + attempt * nodeIds.length;
    return probe(node, uniqueNumber);
  });

  const startMs = options.durationMs;
  const endMs = startMs + recoveryMs;
  // Begin one microsecond late, so that faults that end at `durationMs` heal
  // first.
  scheduler.at(startMs * 1000 + 1, () => {
    const unreachable = findUnreachableNodes(parts);
    recovery.begin({
      unreachable,
      nodeCount: nodeIds.length,
      at: startMs,
      until: endMs,
    });
  });
  scheduler.at(endMs * 1000, () => recovery.end());
  return recovery;
}

/**
 * Gives each node a client of its own, so that a stuck node doesn't delay the
 * others' probes.
 */
function createWorld(
  { scheduler, createClient, allocateIndex }: RecoveryParts,
  nodes: readonly string[],
): RecoveryWorld {
  const clients = new NodeMap<Client>();
  for (const node of nodes) clients.set(node, createClient());
  return {
    scheduleAfter: (ms, fn) => scheduler.at(scheduler.nowUs + ms * 1000, fn),
    sendOperation: (node, operation) => {
      const client = clients.require(node);
      const index = allocateIndex();
      client.enqueue({ index, operation, node, final: false, probe: true });
    },
  };
}

/**
 * Returns the nodes outside `healthy` that are currently down, paused or
 * partitioned. A node outside `healthy` may still be reachable, because the
 * option `onlyFaults` can remove its fault.
 */
function findUnreachableNodes(parts: RecoveryParts): string[] {
  const { nodeIds, healthy, network, processes } = parts;
  return nodeIds.filter((id) => {
    if (healthy.includes(id)) return false;
    const { isListening, isPaused } = processes.require(id);
    if (!isListening || isPaused) return true;
    return healthy.some((peer) => network.separates(id, peer));
  });
}
