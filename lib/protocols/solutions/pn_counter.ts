/** Maelstrom's `pn-counter`: a counter that can be increased and decreased. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { Gossip } from "../peers/gossip.ts";
import { star } from "../peers/topology.ts";
import { show } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";

/** The sums of one process's increases and decreases. Both only grow. */
type Sums = readonly [up: number, down: number];

/** The sums of some processes. A node is a new process after each restart. */
type Counts = Record<string, Sums>;

const ZERO: Sums = [0, 0];

/** The time for which nodes collect updates, in ms. All nodes have an update within 1 s. */
const DELAY_MS = 300;

/**
 * Registers the handlers of `add` and `read`. Both answer at once from the node's
 * own copy, so they work during partitions. Nodes exchange updates by gossip.
 *
 * Each node has two sums of its own, for increases and decreases. Only that node
 * changes them, and they only grow. Of two copies the higher one is therefore the
 * newer one, in whatever order updates arrive. The counter's value is the total of
 * all increases minus that of all decreases.
 *
 * A restarted node has lost its sums and begins new ones. The `add` requests of
 * the last 0.3 s before a crash may be lost. Each restart adds two numbers to the
 * state. A `delta` that is not an integer is refused as malformed.
 */
export function pnCounter(node: AnyNode): void {
  serveCounter(node);
}

/**
 * Registers the handlers of a counter.
 *
 * @param lowest The lowest accepted `delta`, if there is a limit.
 * @returns A function that returns the counter's value, as far as this node knows.
 */
export function serveCounter(node: AnyNode, lowest?: number): () => number {
  const incarnation = node.random();
  const counts = new Map<string, Sums>();
  const gossip = new Gossip<Counts>(node, {
    merge: (update) => mergeCounts(counts, update),
    // `b` is newer, so its sums are at least as high.
    join: (a, b) => ({ ...a, ...b }),
    full: () => counts.size > 0 ? Object.fromEntries(counts) : undefined,
    topology: star({ hubDelayMs: DELAY_MS, leafDelayMs: DELAY_MS }),
  });
  node.on("add", ({ body: { delta } }) => {
    checkDelta(delta, lowest);
    const process = `${node.nodeId} ${incarnation}`;
    const [up, down] = counts.get(process) ?? ZERO;
    const sums: Sums = delta > 0 ? [up + delta, down] : [up, down - delta];
    gossip.add({ [process]: sums });
    return {};
  });
  const currentValue = () => {
    let value = 0;
    for (const [up, down] of counts.values()) value += up - down;
    return value;
  };
  node.on("read", () => ({ value: currentValue() }));
  return currentValue;
}

/** Raises `counts` to the sums of an update, and returns the part of the update that was new. */
function mergeCounts(
  counts: Map<string, Sums>,
  update: Counts,
): Counts | undefined {
  const raised: [process: string, sums: Sums][] = [];
  for (const [process, sums] of Object.entries(update)) {
    const [up, down] = sums;
    const [knownUp, knownDown] = counts.get(process) ?? ZERO;
    if (up <= knownUp && down <= knownDown) continue;
    counts.set(process, [Math.max(up, knownUp), Math.max(down, knownDown)]);
    raised.push([process, sums]);
  }
  return raised.length > 0 ? Object.fromEntries(raised) : undefined;
}

function checkDelta(
  delta: unknown,
  lowest: number | undefined,
): asserts delta is number {
  const isInteger = typeof delta === "number" && Number.isSafeInteger(delta);
  if (isInteger && (lowest === undefined || delta >= lowest)) return;
  const range = lowest === undefined ? "" : ` from ${lowest}`;
  throw new RpcError(
    ErrorCode.malformedRequest,
    `add: 'delta' must be an integer${range}, got ${show(delta)}`,
  );
}
