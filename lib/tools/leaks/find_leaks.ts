/**
 * The entry point of the leak check. A program with a probe, which reports the
 * memory of each source line, is checked line by line. Any other program is
 * judged by the total size of one node.
 */
import type { Deferred } from "../../util/deferred.ts";
import { LineRun } from "./by_line/line_run.ts";
import { SizeRun } from "./by_size/size_run.ts";
import type { LeakOptions } from "./sample.ts";
import type { ByLine, LeakResult, LineResult, NoVerdict } from "./verdict.ts";

/**
 * The number of nodes to start with. More nodes are slower, so the full cluster
 * runs only to confirm a leak or a failure.
 */
const FEW_NODES = 3;

/**
 * Runs the program until there is a verdict, and stops all nodes before
 * returning.
 *
 * @param hasFixedNodeCount Whether the user has chosen the number of nodes.
 * @param abandoned Resolving it ends the run early. A leak that was already
 * found is still reported.
 * @throws {MachineError}
 */
export async function findLeaks(
  options: LeakOptions,
  hasFixedNodeCount: boolean,
  abandoned: Deferred<NoVerdict>,
): Promise<LeakResult> {
  const { nodeIds, pace, source } = options;
  const createRun = (ids: readonly string[]) =>
    new LineRun({ ...options, nodeIds: ids }, abandoned.promise);
  const smallRun = createRun(nodeIds.slice(0, FEW_NODES));
  const fullRun = createRun(nodeIds);
  const lineResult = hasFixedNodeCount || nodeIds.length <= FEW_NODES
    ? await fullRun.run()
    : await startWithSmallCluster(smallRun, fullRun, nodeIds.length);
  if (lineResult.verdict.verdict === "no-leak" && callsServices(lineResult)) {
    const checked = await checkSilentServices(
      lineResult,
      options,
      abandoned.promise,
    );
    return { ...checked, source };
  }

  const reason = reasonOf(lineResult);
  // If the program didn't start, the probe may be at fault, so try without it.
  const hasNotStarted = reason === "failed" && !smallRun.hasStarted &&
    !fullRun.hasStarted;
  const needsSize = reason === "no-probe" || hasNotStarted;
  // Only virtual time can measure a node's size.
  if (!needsSize || pace === undefined) return { ...lineResult, source };
  const sizeOptions = { ...options, pace: { ...pace, collectsEarly: true } };
  const bySize = await new SizeRun(sizeOptions, abandoned).run();
  // If the program fails without the probe too, the first failure stands.
  if (hasNotStarted && reasonOf(bySize) === "failed") {
    return { ...lineResult, source };
  }
  return { ...bySize, source, probeFailure: probeFailureOf(lineResult) };
}

function callsServices({ samples }: LeakResult): boolean {
  return samples.some(({ serviceCalls }) => serviceCalls > 0);
}

/**
 * Repeats a check that has passed, with services that don't answer. Only a leak
 * in the new run replaces the pass.
 */
async function checkSilentServices(
  passed: LineResult,
  options: LeakOptions,
  abandoned: Promise<NoVerdict>,
): Promise<LineResult> {
  const nodeIds = options.nodeIds.slice(0, passed.byLine.nodes);
  const silent = { ...options, nodeIds, silencesServices: true };
  const result = await new LineRun(silent, abandoned).run();
  const { verdict, samples, byLine: { lingering, lateReplies } } = result;
  if (verdict.verdict === "leak") return result;
  const lost = samples.at(-1)?.unanswered ?? 0;
  return withFacts(passed, {
    withSilentServices: { verdict, lost, lingering, lateReplies },
  });
}

function probeFailureOf({ verdict }: LeakResult): string | undefined {
  if ("probeFailure" in verdict) return verdict.probeFailure;
  return "failure" in verdict ? verdict.failure : undefined;
}

function reasonOf({ verdict }: LeakResult): NoVerdict["reason"] | undefined {
  return verdict.verdict === "unknown" ? verdict.reason : undefined;
}

/**
 * Runs a small cluster first. If that fails or leaks, runs the full cluster
 * too, because the program may rely on the challenge's number of nodes.
 */
async function startWithSmallCluster(
  smallRun: LineRun,
  fullRun: LineRun,
  nodes: number,
): Promise<LineResult> {
  const small = await smallRun.run();
  const { verdict } = small;
  if ("failure" in verdict && !verdict.needsRealTime) {
    return await fullRun.run();
  }
  if (!smallRun.leaking) return withFacts(small, { allNodes: { nodes } });
  const full = await fullRun.run(smallRun.leaking);
  if (fullRun.hasConfirmed) {
    return withFacts(small, { allNodes: { nodes, outcome: "confirmed" } });
  }
  return full.verdict.verdict === "unknown"
    ? withFacts(small, { allNodes: { nodes, outcome: full.verdict } })
    : withFacts(full, { leakedWith: FEW_NODES });
}

function withFacts(result: LineResult, facts: Partial<ByLine>): LineResult {
  return { ...result, byLine: { ...result.byLine, ...facts } };
}
