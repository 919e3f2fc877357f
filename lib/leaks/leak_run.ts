/** Chooses the method for a program: by line if it has a probe, and otherwise by size. */
import type { Deferred } from "../util/deferred.ts";
import { LineRun } from "./by_line/line_run.ts";
import { SizeRun } from "./by_size/size_run.ts";
import type { LeakOptions, Sample } from "./sample.ts";
import type { LeakResult, NoVerdict } from "./verdict.ts";

/** More nodes show no other leaks, and cost time. */
const FEW_NODES = 3;

/**
 * Runs the program until there is a verdict. No process outlives it.
 *
 * @param hasFixedSize Whether the user has chosen the number of nodes.
 * @param abandoned Ends the run early. A leak that it has found stands.
 * @throws {MachineError}
 */
export async function findLeaks(
  options: LeakOptions,
  hasFixedSize: boolean,
  onSample: (sample: Sample) => void,
  abandoned: Deferred<NoVerdict>,
): Promise<LeakResult> {
  const byLine = (nodeIds: readonly string[]) =>
    new LineRun({ ...options, nodeIds }, onSample, abandoned.promise).run();
  const { nodeIds, pace } = options;
  const few = hasFixedSize ? nodeIds : nodeIds.slice(0, FEW_NODES);
  let result = await byLine(few);
  // A program may expect the nodes of its challenge.
  const { verdict } = result;
  if (
    "failure" in verdict && !verdict.needsRealTime &&
    few.length < nodeIds.length
  ) {
    result = await byLine(nodeIds);
  }
  if (reasonOf(result) !== "no-probe" || pace === undefined) return result;
  const early = { ...options, pace: { ...pace, collectsEarly: true } };
  return await new SizeRun(early, onSample, abandoned).run();
}

function reasonOf({ verdict }: LeakResult): string | undefined {
  return "reason" in verdict ? verdict.reason : undefined;
}
