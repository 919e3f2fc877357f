/** Maelstrom's `pn-counter`: a counter that can be increased and decreased. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { trusted } from "../../util/trusted.ts";
import { Gossip } from "../peers/gossip.ts";
import { star } from "../peers/topology.ts";
import { show } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";

/**
 * The sums of one process's increases and decreases. Both are magnitudes, and
 * only grow.
 */
type Sums = readonly [increases: number, decreases: number];

/** Sums keyed by process id. A node gets a new process id each time it restarts. */
type SumsByProcess = Record<string, Sums>;

const ZERO_SUMS: Sums = [0, 0];

/**
 * The time for which a node batches updates, in ms. Without faults, an update
 * waits at most twice: at its own node and at the hub.
 */
const BATCH_DELAY_MS = 300;

/**
 * Registers the handlers of `add` and `read`. Both answer at once from the node's
 * own copy, so they work during partitions. Nodes exchange updates by gossip.
 *
 * Each node keeps two sums, one of its increases and one of its decreases. Only
 * that node changes its sums, and they only grow. Merging can therefore take the
 * maximum, regardless of the order in which updates arrive. The counter's value is
 * the total of all increases minus the total of all decreases.
 *
 * A restarted node starts a new pair of sums from zero. The `add` requests of the
 * last 0.3 s before a crash may be lost. Each restart adds two numbers to the
 * state. A `delta` that is not a safe integer is refused as malformed.
 */
export function pnCounter(node: AnyNode): void {
  serveCounter(node);
}

/**
 * Registers the handlers of a counter.
 *
 * @param minDelta The lowest accepted `delta`, if there is a limit.
 * @returns A function that returns the counter's value, as far as this node knows.
 */
export function serveCounter(node: AnyNode, minDelta?: number): () => number {
  // Distinguishes this process from the node's processes before a restart.
  const incarnation = node.random();
  const knownSums = new Map<string, Sums>();
  const gossip = new Gossip<SumsByProcess>(
    node,
    trusted({
      merge: (update) => mergeSums(knownSums, update),
      // Sums only grow, so the newer update takes precedence.
      join: (older, newer) => ({ ...older, ...newer }),
      full: () =>
        knownSums.size > 0 ? Object.fromEntries(knownSums) : undefined,
      topology: star({
        hubDelayMs: BATCH_DELAY_MS,
        leafDelayMs: BATCH_DELAY_MS,
      }),
    }),
  );
  node.on("add", ({ body: { delta } }) => {
    assertValidDelta(delta, minDelta);
    const processId = `${node.nodeId} ${incarnation}`;
    const [increases, decreases] = knownSums.get(processId) ?? ZERO_SUMS;
    const sums: Sums = delta > 0
      ? [increases + delta, decreases]
      : [increases, decreases - delta];
    gossip.add({ [processId]: sums });
    return {};
  });
  const currentValue = () => {
    let value = 0;
    for (const [increases, decreases] of knownSums.values()) {
      value += increases - decreases;
    }
    return value;
  };
  node.on("read", () => ({ value: currentValue() }));
  return currentValue;
}

/**
 * Raises `knownSums` to the sums of an update. Returns the part of the update that
 * was new, or `undefined` if nothing was.
 */
function mergeSums(
  knownSums: Map<string, Sums>,
  update: SumsByProcess,
): SumsByProcess | undefined {
  const raised: [processId: string, sums: Sums][] = [];
  for (const [processId, sums] of Object.entries(update)) {
    const [increases, decreases] = sums;
    const [knownIncreases, knownDecreases] = knownSums.get(processId) ??
      ZERO_SUMS;
    if (increases <= knownIncreases && decreases <= knownDecreases) continue;
    knownSums.set(processId, [
      Math.max(increases, knownIncreases),
      Math.max(decreases, knownDecreases),
    ]);
    // A process is the only writer of its sums, so a pair that is higher in one sum
    // is no lower in the other. `sums` therefore equals the stored maximum.
    raised.push([processId, sums]);
  }
  return raised.length > 0 ? Object.fromEntries(raised) : undefined;
}

function assertValidDelta(
  delta: unknown,
  minDelta: number | undefined,
): asserts delta is number {
  const isInteger = typeof delta === "number" && Number.isSafeInteger(delta);
  if (isInteger && (minDelta === undefined || delta >= minDelta)) return;
  const range = minDelta === undefined ? "" : ` from ${minDelta}`;
  throw new RpcError(
    ErrorCode.malformedRequest,
    `add: 'delta' must be an integer${range}, got ${show(delta)}`,
  );
}
