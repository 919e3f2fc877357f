/**
 * Without a program, a challenge or `--node`, a search tests Gyre's own nodes. A user
 * could take its pass for a verdict on their program, so it says whose nodes they are.
 */
import type { Notice } from "../challenges/command.ts";
import { searchOfFolder } from "../suggestions/folder_search.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import type { Parsed } from "./flags.ts";

/**
 * Returns the notice, unless the search tests the user's code.
 *
 * @param simWords The shell command that starts a search, such as `gyre sim`.
 */
export function describeOwnNodes(
  { given, values: { node, replay, workload } }: Parsed,
  simWords: string,
): Notice | undefined {
  // A link brings its own nodes.
  const runsModule = node !== undefined && replay === undefined;
  if (given.includes("bin") || runsModule) return undefined;
  const first = "This search tests Gyre's own nodes, not your code.";
  const fact = "These were Gyre's own nodes.";
  if (replay !== undefined) return { first, last: fact };
  const args = searchOfFolder(workload);
  const step = args
    ? `To test your code: ${shellCommand(simWords, args)}`
    : "To test your code, name a workload, and add --bin PROGRAM.";
  return { first, last: `${fact} ${step}` };
}
