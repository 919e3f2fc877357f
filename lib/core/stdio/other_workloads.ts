/** Tells the user when a program was started with the wrong workload. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { addToGroup } from "../../util/group_by.ts";
import type { AnyNode } from "../node/node.ts";
import type { LogLevel } from "../node/options.ts";
import type { Program, Workloads } from "./program_types.ts";

export type Log = (level: LogLevel, text: string) => unknown;

/**
 * Registers handlers that answer the request types of other workloads with a
 * "not supported" error. The first such request also logs how to start the
 * right workload. Does nothing unless the selected workload lists its request
 * types.
 */
export function refuseOtherWorkloads(
  node: AnyNode,
  program: Program,
  log: Log,
): void {
  const { name, workloads, workload: { requests: ownTypes } } = program;
  if (workloads === undefined || ownTypes === undefined) return;
  // Without an argument, the program runs its first workload.
  const runningWorkload = program.workloadArgument ?? Object.keys(workloads)[0];
  let hasWarned = false;
  function warnOnce(type: string, workloadNames: readonly string[]): void {
    if (hasWarned) return;
    const request = `a request of ${workloadNames.join(" or ")}, '${type}'`;
    const argument = workloadNames.length === 1 ? workloadNames[0] : "WORKLOAD";
    const fix = `start it with ${name} ${argument}`;
    log("warn", `this node runs ${runningWorkload} but got ${request}: ${fix}`);
    hasWarned = true;
  }
  for (const [type, workloadNames] of groupWorkloadsByRequestType(workloads)) {
    if (ownTypes.includes(type)) continue;
    node.on(type, () => {
      warnOnce(type, workloadNames);
      throw new RpcError(
        ErrorCode.notSupported,
        `${runningWorkload} does not support requests of type '${type}'`,
      );
    });
  }
}

/** Returns the names of the workloads that handle each type of request. */
function groupWorkloadsByRequestType(
  workloads: Workloads,
): Map<string, string[]> {
  const workloadNames = new Map<string, string[]>();
  for (const [name, { requests = [] }] of Object.entries(workloads)) {
    for (const type of requests) addToGroup(workloadNames, type, name);
  }
  return workloadNames;
}
