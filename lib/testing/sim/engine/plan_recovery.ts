/**
 * Plans the recovery period, which follows the faults. In it, clients send
 * "probes": operations that show whether the healthy nodes make progress.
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
  /** Returns the number of a new operation. */
  nextIndex(): number;
}

/** Schedules the recovery period. Returns `undefined` if the simulation has none. */
export function planRecovery(parts: RecoveryParts): Recovery | undefined {
  const { options, workload, scheduler, nodeIds, healthy, recoveryMs } = parts;
  const probe = workload?.probe?.bind(workload);
  if (probe === undefined || recoveryMs === 0) return undefined;

  const probed = nodeIds.filter((node) => healthy.includes(node));
  const world = createWorld(parts, probed);
  const recovery = new Recovery(world, probed, (node, attempt) => {
    const uniqueNumber = nodeIds.indexOf(node) + attempt * nodeIds.length;
    return probe(node, uniqueNumber);
  });

  const at = options.durationMs;
  const until = at + recoveryMs;
  // Wait one microsecond, so that the faults that end at this time have ended.
  scheduler.at(at * 1000 + 1, () => {
    const unreachable = findUnreachableNodes(parts);
    recovery.begin({ unreachable, nodeCount: nodeIds.length, at, until });
  });
  scheduler.at(until * 1000, () => recovery.end());
  return recovery;
}

/** Gives each node a client of its own, so that a stuck node doesn't delay the others' probes. */
function createWorld(
  { scheduler, createClient, nextIndex }: RecoveryParts,
  nodes: readonly string[],
): RecoveryWorld {
  const clients = new NodeMap<Client>();
  for (const node of nodes) clients.set(node, createClient());
  return {
    after: (ms, fn) => scheduler.at(scheduler.us + ms * 1000, fn),
    ask: (node, operation) => {
      const client = clients.require(node);
      const index = nextIndex();
      client.ask({ index, operation, node, final: false, probe: true });
    },
  };
}

/**
 * Returns the unhealthy nodes that are down, paused or cut off now. The option
 * `onlyFaults` may have removed the faults of the others.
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
