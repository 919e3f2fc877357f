/**
 * Decides which values are secret: those of `--env`. That includes the variables
 * of `gyre.json` and of a project's scripts, which Gyre passes on with that flag.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { Hider, type Secret } from "../../../testing/util/secrets.ts";
import type { NodeCommand } from "../../languages/runtime.ts";

/** Some variables, and the program that gets them. */
export interface VariableSet {
  env?: NodeCommand["env"];
  program?: string | undefined;
}

/** Returns the variables whose values a report hides. */
export function findSecrets({ env = {}, program }: VariableSet): Secret[] {
  // A report names the workload, the services and the program anyway.
  const isPublic = (value: string) =>
    Object.hasOwn(WORKLOADS, value) || SERVICES.has(value) || value === program;
  return Object.entries(env).flatMap(([name, value]) =>
    value && !isPublic(value) ? { name, value } : []
  );
}

/** Returns a hider for the secrets, or `undefined` if there are none. */
export function createHider(
  ...sets: readonly VariableSet[]
): Hider | undefined {
  const secrets = sets.flatMap(findSecrets);
  return secrets.length > 0 ? new Hider(secrets) : undefined;
}
