/**
 * In a folder without a program, a search tests Gyre's own nodes. A user could
 * take its pass for a verdict on their program, so it says whose nodes they are.
 */
import type { Notice } from "../challenges/command.ts";
import type { Parsed } from "./flags.ts";

/** Returns the notice, unless the search tests the user's code. */
export function describeOwnNodes(
  { given, values: { node, replay } }: Parsed,
): Notice | undefined {
  // A link brings its own nodes.
  const runsModule = node !== undefined && replay === undefined;
  if (given.includes("bin") || runsModule) return undefined;
  const first = "This search tests Gyre's own nodes, not your code.";
  const fact = "These were Gyre's own nodes.";
  if (replay !== undefined) return { first, last: fact };
  const step = "To test your code, name a workload, and add --bin PROGRAM.";
  return { first, last: `${fact} ${step}` };
}
