/**
 * Tells the user how to reproduce a simulation: by its settings, or by a link.
 */
import { NODE_DEFAULTS } from "../../../core/node/options.ts";
import { SERVE_DEFAULTS } from "../../../core/stdio/options.ts";
import type { SimulationOptions } from "../../../testing/sim/mod.ts";
import { encodeLink, type LinkedOptions } from "../../../testing/sim/link.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";

/**
 * Names the settings of a simulation's nodes that differ from their defaults.
 */
export function settingsLines(
  { nodeOptions, bytes }: SimulationOptions,
): string[] {
  const defaults: Record<string, unknown> = {
    ...NODE_DEFAULTS,
    ...SERVE_DEFAULTS,
  };
  const texts = Object.entries({ ...nodeOptions, ...bytes })
    .map(([name, value]) => ({ name, value, usual: defaults[name] ?? "none" }))
    .filter(({ value, usual }) => typeof value === "number" && value !== usual)
    .map(({ name, value, usual }) => `${name} ${value} (default: ${usual})`);
  return texts.length > 0
    ? [`In this run, the nodes had ${joinWithAnd(texts)}.`]
    : [];
}

/**
 * Creates a link to a planned simulation.
 *
 * @param options The simulation's options. A link can't carry a user's nodes.
 */
export function createRunLink(
  workload: string,
  options: SimulationOptions,
): Promise<string> {
  return encodeLink({
    workload,
    options: options as LinkedOptions,
    leavesOut: true,
  });
}
