/** Prepares the search of `gyre sim` without `--bin`, whose nodes run in the simulator. */
import { resolve } from "node:path";
import { NodeEngine } from "../../tools/search/nodes/engine.ts";
import { prepareNode } from "../../tools/search/nodes/prepare.ts";
import type { Task as NodeTask } from "../../tools/search/nodes/tasks.ts";
import { Workers } from "../../tools/search/workers.ts";
import { errorMessage } from "../../util/describe_error.ts";
import type { RunContext } from "../challenges/command.ts";
import { staleBuildOf } from "../program/program.ts";
import type { SimRequest } from "./flags.ts";
import { readNodeSearch } from "./node_options.ts";
import type { Prepared } from "./program_search.ts";

/**
 * Reads the flags, and returns a search whose `start` loads the nodes.
 *
 * @throws {UsageError} An argument is wrong.
 */
export async function prepareNodeSearch(
  request: SimRequest,
): Promise<Prepared> {
  const { plan, settings } = await readNodeSearch(request);
  const { node, "stall-seconds": stallSeconds } = request.parsed.values;
  const staleBuild = node ? staleBuildOf(resolve(node)) : undefined;
  const test = { ...settings.test, staleBuild };
  const workers = new Workers<NodeTask>(
    "tools/search/nodes/worker",
    stallSeconds,
  );
  const start = async (_: RunContext, cleanUps: (() => void)[]) => {
    const first = { ...settings.choices, seed: plan.firstSeed };
    try {
      const choices = await prepareNode(first, workers, cleanUps);
      return new NodeEngine({ ...settings, test, choices }, workers);
    } catch (error) {
      return { refusal: errorMessage(error) };
    }
  };
  return { plan, workers, start };
}
