/** Chooses the method for a program: by line if it has a probe, and otherwise by size. */
import type { Deferred } from "../../util/deferred.ts";
import { LineRun } from "./by_line/line_run.ts";
import { SizeRun } from "./by_size/size_run.ts";
import type { LeakOptions } from "./sample.ts";
import type { ByLine, LeakResult, NoVerdict } from "./verdict.ts";

/**
 * The number of nodes to start with. More nodes are slower, so the full cluster
 * runs only to confirm a leak or a failure.
 */
const FEW_NODES = 3;

/**
 * Runs the program until there is a verdict, and stops all nodes before
 * returning.
 *
 * @param hasFixedSize Whether the user has chosen the number of nodes.
 * @param abandoned Resolving it ends the run early. A leak that was already
 * found is still reported.
 * @throws {MachineError}
 */
export async function findLeaks(
  options: LeakOptions,
  hasFixedSize: boolean,
  abandoned: Deferred<NoVerdict>,
): Promise<LeakResult> {
  const runOf = (nodeIds: readonly string[]) =>
    new LineRun({ ...options, nodeIds }, abandoned.promise);
  const { nodeIds, pace, source } = options;
  const [few, all] = [runOf(nodeIds.slice(0, FEW_NODES)), runOf(nodeIds)];
  const result = hasFixedSize || nodeIds.length <= FEW_NODES
    ? await all.run()
    : await startWithFew(few, all, nodeIds.length);
  if (result.verdict.verdict === "no-leak" && callsServices(result)) {
    const ids = nodeIds.slice(0, result.byLine!.nodes);
    const silent = { ...options, nodeIds: ids, silencesServices: true };
    const other = await new LineRun(silent, abandoned.promise).run();
    return { ...withSilentServices(result, other), source };
  }
  const reason = reasonOf(result);
  // If the program didn't start, the probe may be at fault, so try without it.
  const cannotStart = reason === "failed" && !few.hasStarted && !all.hasStarted;
  if (pace === undefined || reason !== "no-probe" && !cannotStart) {
    return { ...result, source };
  }
  const early = { ...options, pace: { ...pace, collectsEarly: true } };
  const bySize = await new SizeRun(early, abandoned).run();
  return cannotStart && reasonOf(bySize) === "failed"
    ? result
    : { ...bySize, source, probeFailure: probeFailureOf(result) };
}

function callsServices({ samples }: LeakResult): boolean {
  return samples.some(({ serviceCalls }) => serviceCalls > 0);
}

/** Combines a pass with a run whose services didn't answer. Only a leak in that run replaces the pass. */
function withSilentServices(passed: LeakResult, other: LeakResult): LeakResult {
  const { verdict, samples, byLine } = other;
  if (verdict.verdict === "leak") return other;
  const lost = samples.at(-1)?.unanswered ?? 0;
  const { lingering, lateReplies } = byLine!;
  return noting(passed, {
    withSilentServices: { verdict, lost, lingering, lateReplies },
  });
}

function probeFailureOf({ verdict }: LeakResult): string | undefined {
  if ("probeFailure" in verdict) return verdict.probeFailure;
  return "failure" in verdict ? verdict.failure : undefined;
}

function reasonOf({ verdict }: LeakResult): string | undefined {
  return "reason" in verdict ? verdict.reason : undefined;
}

/**
 * Runs a small cluster first. If that fails or leaks, runs the full cluster
 * too, because the program may rely on the challenge's number of nodes.
 */
async function startWithFew(
  few: LineRun,
  all: LineRun,
  nodes: number,
): Promise<LeakResult> {
  const first = await few.run();
  const { verdict } = first;
  if ("failure" in verdict && !verdict.needsRealTime) return await all.run();
  if (!few.leaking) return noting(first, { allNodes: { nodes } });
  const second = await all.run(few.leaking);
  if (all.hasConfirmed) {
    return noting(first, { allNodes: { nodes, outcome: "confirmed" } });
  }
  return second.verdict.verdict === "unknown"
    ? noting(first, { allNodes: { nodes, outcome: second.verdict } })
    : noting(second, { leakedWith: FEW_NODES });
}

function noting(result: LeakResult, facts: Partial<ByLine>): LeakResult {
  return { ...result, byLine: { ...result.byLine!, ...facts } };
}
