/** Creates the processes of a simulation's nodes. */
import { TextLineStream } from "../../../core/stdio/text_line_stream.ts";
import { Node } from "../../../core/node/node.ts";
import { SetUpProcess } from "../../unit/simulated_process.ts";
import { Random } from "../../../util/random.ts";
import { NodeProcess, type ProcessWorld } from "../cluster/node_process.ts";
import { observed } from "../cluster/observed_node.ts";
import type { FullSimulationOptions } from "../options.ts";

/**
 * Creates the process of a node. It has not started yet.
 *
 * @param mayRestart Whether a planned fault restarts nodes.
 */
export function createProcess(
  id: string,
  options: FullSimulationOptions,
  mayRestart: boolean,
  world: ProcessWorld,
): NodeProcess {
  const { seed, setUp, nodeOptions = {}, nodeClass = Node, bytes } = options;
  const ObservedNode = observed(nodeClass);
  const ids = new Random(seed, `ids ${id}`);
  const process: NodeProcess = new NodeProcess(world, {
    id,
    nodeOptions,
    bytes: bytes && { lines: () => new TextLineStream(), ...bytes },
    haltsUntilUs: options.durationMs * 1000,
    // A restarted node starts at a random number. Otherwise it could take replies to its predecessor for its own.
    firstMsgId() {
      if (nodeOptions.firstMsgId !== undefined) return nodeOptions.firstMsgId;
      const isFirst = process.incarnation === 1;
      if (isFirst && !mayRestart) return 0;
      return ids.int(2 ** 20) * 2 ** 32 + ids.int(2 ** 32);
    },
    random: new Random(seed, `host ${id}`),
    create(options, observer) {
      const { incarnation, journal } = process;
      const numbers = new Random(seed, `numbers ${id} ${incarnation}`);
      const random = () => numbers.fraction();
      const node = new ObservedNode({ random, ...options }, observer);
      setUp(
        node,
        new SetUpProcess({
          random: new Random(seed, `node ${id} ${incarnation}`),
          wallNow: () => process.wallNow(),
          journal,
          show: (fn) => process.show(fn),
        }),
      );
      return node;
    },
  });
  return process;
}
