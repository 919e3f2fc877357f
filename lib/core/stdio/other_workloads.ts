/** Helps a user who has started a program with the wrong one of its workloads. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { addToGroup } from "../../util/group_by.ts";
import type { AnyNode } from "../node/node.ts";
import type { LogLevel } from "../node/options.ts";
import type { Program, Workloads } from "./program_types.ts";

export type Log = (level: LogLevel, text: string) => unknown;

/**
 * Refuses the requests of the other workloads, and logs the first one.
 */
export function refuseOtherWorkloads(
  node: AnyNode,
  program: Program,
  log: Log,
): void {
  const { name, workloads, workload: { requests: ownTypes } } = program;
  if (workloads === undefined || ownTypes === undefined) return;
  const running = program.named ?? Object.keys(workloads)[0];
  let hasWarned = false;
  function warnOnce(type: string, owners: readonly string[]): void {
    if (hasWarned) return;
    const request = `a request of ${owners.join(" or ")}, '${type}'`;
    const argument = owners.length === 1 ? owners[0] : "WORKLOAD";
    const fix = `start it with ${name} ${argument}`;
    log("warn", `this node runs ${running} but got ${request}: ${fix}`);
    hasWarned = true;
  }
  for (const [type, owners] of findOwners(workloads)) {
    if (ownTypes.includes(type)) continue;
    node.on(type, () => {
      warnOnce(type, owners);
      throw new RpcError(
        ErrorCode.notSupported,
        `${running} does not support requests of type '${type}'`,
      );
    });
  }
}

/** Returns the names of the workloads that handle each type of request. */
function findOwners(workloads: Workloads): Map<string, string[]> {
  const owners = new Map<string, string[]>();
  for (const [name, { requests = [] }] of Object.entries(workloads)) {
    for (const type of requests) addToGroup(owners, type, name);
  }
  return owners;
}
