/** Checks that each node of a program makes progress after the faults. */
import type { Finding } from "../../testing/checkers/history.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { Recovery } from "../../testing/sim/cluster/recovery.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { Load } from "./load.ts";

/** The environment of {@linkcode probeNodes}. All faults must have ended. */
export interface ProbeContext {
  time: Scheduler;
  load: Pick<Load, "sendTo" | "stop">;
  nodeIds: readonly string[];
  /** The time that each node has for its probe, in ms. */
  patienceMs: number;
}

/**
 * Probes one node after the other, so that the probes can't conflict. Returns a failure
 * for the first node that makes no progress.
 *
 * Promise: After the faults, each node completes the workload's probe.
 * Source: docs/reference/workload.md#how-clients-behave
 */
export async function probeNodes(
  probe: NonNullable<Workload["probe"]>,
  context: ProbeContext,
): Promise<Finding[]> {
  const { time, load, nodeIds, patienceMs } = context;
  let attemptCount = 0;
  for (const node of nodeIds) {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const scheduleAfter = (ms: number, fn: () => void) =>
      time.schedule(time.nowUs() + ms * 1000, fn);
    const recovery: Recovery = new Recovery(
      {
        scheduleAfter,
        sendOperation(_, operation) {
          load.sendTo({ node, operation, probe: true }, (entry) => {
            if (entry) recovery.onOperationEnd(entry);
            endIfDone();
          });
        },
      },
      [node],
      () => probe(node, attemptCount++),
    );
    const endIfDone = () => {
      if (recovery.findStuckNodes().length === 0) end();
    };
    const cancelTimer = scheduleAfter(patienceMs, end);
    recovery.begin();
    endIfDone();
    await ended;
    cancelTimer();
    recovery.end();
    await load.stop(); // the reply to the last request still counts
    const [stuck] = recovery.findStuckNodes();
    if (stuck) {
      return [{ check: "progress", outcome: "fail", ...stuck.problem }];
    }
  }
  return [];
}
