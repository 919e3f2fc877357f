/** Creates nodes outside the cluster, whose state machines serve for experiments. */
import { type AnyNode, Node } from "../../../core/node/node.ts";
import { MemoryJournal } from "../../../protocols/raft/journal.ts";
import { Random } from "../../../util/random.ts";
import {
  type CreateSpareNode,
  NoMachine,
} from "../../checkers/snapshots/spare_machine.ts";
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import { SetUpProcess } from "../../unit/simulated_process.ts";
import { VirtualClock } from "../../unit/virtual_clock.ts";
import type { SimulationOptions } from "../options.ts";

const spareNodes = new WeakSet<AnyNode>();

/** Whether a node is a spare one, which takes no part in a run. */
export function isSpare(node: AnyNode): boolean {
  return spareNodes.has(node);
}

/**
 * Returns a function that creates nodes like the cluster's first one. They get only
 * `init`, their clocks stand still, and their messages and logs are discarded.
 */
export function spareNodeFactory(
  { seed, setUp, nodeOptions, nodeClass = Node }: SimulationOptions,
  nodeIds: readonly string[],
): CreateSpareNode {
  const [id] = nodeIds;
  const body = { type: "init", msg_id: 1, node_id: id, node_ids: nodeIds };
  const initLine = JSON.stringify({ src: SET_UP_CLIENT, dest: id, body });
  // All nodes share one stream. A result that depends on random numbers then
  // differs among them, and is not mistaken for the effect of a snapshot.
  const random = new Random(seed, "spare nodes");
  return (prepare) => {
    const node = new nodeClass({
      ...nodeOptions,
      clock: new VirtualClock(),
      random: () => random.fraction(),
      log() {},
    });
    spareNodes.add(node);
    prepare(node);
    const journal = new MemoryJournal();
    const process = { random, journal, wallNow: () => 0, show() {} };
    try {
      setUp(node, new SetUpProcess(process));
    } catch (cause) {
      throw new NoMachine("'setUp' fails for a spare node", { cause });
    }
    node.connect({ send() {} });
    node.receive(initLine);
    return node;
  };
}
