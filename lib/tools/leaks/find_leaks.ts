/**
 * The entry point of the leak check. A program with a probe, which reports the
 * memory of each source line, is checked line by line. Any other program is
 * judged by the total size of one node.
 */
import { type LineOutcome, LineRun } from "./by_line/line_run.ts";
import { SizeRun } from "./by_size/size_run.ts";
import type { LeakOptions } from "./sample.ts";
import type { ByLine, LeakResult, LineResult, NoVerdict } from "./verdict.ts";

/**
 * The number of nodes to start with. More nodes are slower, so the full cluster
 * runs only to confirm a leak or a failure.
 */
const FEW_NODES = 3;

/**
 * The result of the check by line, and whether the program has started in any
 * of its runs.
 */
type LineCheck = Pick<LineOutcome, "result" | "hasStarted">;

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
  abandoned: PromiseWithResolvers<NoVerdict>,
): Promise<LeakResult> {
  const startsSmall = !hasFixedNodeCount && options.nodeIds.length > FEW_NODES;
  const byLine = startsSmall
    ? await startWithSmallCluster(options, abandoned.promise)
    : await new LineRun(options, abandoned.promise).run();
  const hasPassed = byLine.result.verdict.verdict === "no-leak";
  const result = hasPassed && callsServices(byLine.result)
    ? await checkSilentServices(byLine.result, options, abandoned.promise)
    : await fallBackToSize(byLine, options, abandoned);
  return { ...result, source: options.source };
}

/**
 * Judges a program by its size if its probe has given no answer. Otherwise
 * returns the result by line.
 */
async function fallBackToSize(
  { result, hasStarted }: LineCheck,
  options: LeakOptions,
  abandoned: PromiseWithResolvers<NoVerdict>,
): Promise<LeakResult> {
  const { pace } = options;
  const reason = reasonOf(result);
  // If the program didn't start, the probe may be at fault, so try without it.
  const hasFailedToStart = reason === "failed" && !hasStarted;
  const needsSize = reason === "no-probe" || hasFailedToStart;
  // Only virtual time can measure a node's size.
  if (!needsSize || pace === undefined) return result;
  // Garbage would look like growth, so runtimes must collect it early.
  const sizeOptions = { ...options, pace: { ...pace, collectsEarly: true } };
  const bySize = await new SizeRun(sizeOptions, abandoned).run();
  // If the program fails without the probe too, the first failure stands.
  if (hasFailedToStart && reasonOf(bySize) === "failed") return result;
  return { ...bySize, probeFailure: probeFailureOf(result) };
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
  const silentOptions = { ...options, nodeIds, silencesServices: true };
  const { result } = await new LineRun(silentOptions, abandoned).run();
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
  options: LeakOptions,
  abandoned: Promise<NoVerdict>,
): Promise<LineCheck> {
  const { nodeIds } = options;
  const smallOptions = { ...options, nodeIds: nodeIds.slice(0, FEW_NODES) };
  const small = await new LineRun(smallOptions, abandoned).run();
  const { verdict } = small.result;
  // More nodes don't help a program that can't run in virtual time.
  const mayNeedAllNodes = "failure" in verdict && !verdict.needsRealTime;
  if (mayNeedAllNodes) {
    const full = await new LineRun(options, abandoned).run();
    const hasStarted = small.hasStarted || full.hasStarted;
    return { result: full.result, hasStarted };
  }
  const result = await confirmLeak(small, options, abandoned);
  return { result, hasStarted: small.hasStarted };
}

/**
 * If the small cluster has leaked, looks for the same leak in the full cluster.
 * The small cluster's result stands if the full cluster confirms the leak, or
 * reaches no verdict.
 */
async function confirmLeak(
  { result: small, leaking }: LineOutcome,
  options: LeakOptions,
  abandoned: Promise<NoVerdict>,
): Promise<LineResult> {
  const nodes = options.nodeIds.length;
  if (!leaking) return withFacts(small, { allNodes: { nodes } });
  const { result: full, hasConfirmed } = await new LineRun(options, abandoned)
    .run(leaking);
  if (hasConfirmed) {
    return withFacts(small, { allNodes: { nodes, outcome: "confirmed" } });
  }
  return full.verdict.verdict === "unknown"
    ? withFacts(small, { allNodes: { nodes, outcome: full.verdict } })
    : withFacts(full, { leakedWith: FEW_NODES });
}

function withFacts(result: LineResult, facts: Partial<ByLine>): LineResult {
  return { ...result, byLine: { ...result.byLine, ...facts } };
}
