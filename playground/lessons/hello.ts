/** The runs of the first lessons, in which nodes say hello to each other. They have no clients, which would distract. */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { createRun } from "../runs.ts";

/**
 * The last lines of each lesson's `setUp` function: its handlers, and the
 * closing brace.
 */
export const HANDLERS = `  node.on("hello", () => ({}));
  node.on("echo", ({ body }) => ({ echo: body.echo })); // for the final checks
}
`;

/**
 * Creates a run of three nodes.
 *
 * @param source The nodes' code.
 * @param meanMs The time that each message takes, in ms.
 * @param durationMs The time in which the user can change the run.
 */
export function helloRun(
  source: string,
  meanMs: number,
  durationMs: number = 30_000,
): LinkedRun {
  const run = createRun("echo", {
    nodes: 3,
    operations: 0,
    durationMs,
    source,
  });
  const network = { latency: { distribution: "constant", meanMs } } as const;
  return { ...run, options: { ...run.options, network } };
}

/**
 * Returns source code with which the nodes take turns to send a request to the
 * next node.
 *
 * @param everyMs The time between two turns, in ms.
 * @param call The statement that sends the request to the variable `next`.
 */
export function inTurns(everyMs: number, call: string): string {
  return `  let turn = 0;
  node.every(${everyMs}, () => {
    const me = node.nodeIds.indexOf(node.nodeId);
    if (turn++ % node.nodeIds.length !== me) return;
    const next = node.nodeIds[(me + 1) % node.nodeIds.length];
${call}
  });
`;
}
