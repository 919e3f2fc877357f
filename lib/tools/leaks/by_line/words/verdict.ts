/**
 * Writes the text of a verdict of `gyre leaks` for a program with a probe,
 * which reports the memory of each source line.
 */
import { probeAdvice } from "../../../languages/runtimes.ts";
import { effortLines, noVerdictHeadline, stormLines } from "../../reasons.ts";
import type { LeakOptions } from "../../sample.ts";
import type { LeakText, UncheckedList } from "../../statement.ts";
import type {
  ByLine,
  LeakResult,
  Lingering,
  NoLeak,
  NoVerdict,
} from "../../verdict.ts";
import { isLineSample, type LineSample, spanOf } from "../samples.ts";
import { describeNodes, describeStay, type Shown } from "./facts.ts";
import { describeLeak } from "./leak.ts";
import { describePartialFindings } from "./no_verdict.ts";
import { describePass } from "./pass.ts";
import { nextStep } from "./sites.ts";

/** Returns the headline and statements for a leak, a pass, or no verdict. */
export function describeByLine(
  result: LeakResult,
  run: ByLine,
  workload: LeakOptions["load"],
): LeakText {
  const { verdict } = result;
  const samples = result.samples.filter(isLineSample);
  const shown = findShown(run, samples);
  if (verdict.verdict === "unknown") {
    const statements = verdict.reason === "no-probe"
      ? adviseOnProbe(verdict, result)
      : [
        ...explainEnd(verdict, result),
        ...describePartialFindings(verdict, run, samples, shown),
        describeNodes(run),
      ];
    return { headline: noVerdictHeadline(verdict), statements };
  }
  if (verdict.verdict === "no-leak") {
    return describeNoLeak(verdict, run, samples, workload);
  }
  if (run.lingering) return describeLingeringLeak(run.lingering, workload);
  if (!shown) throw new RangeError("a leak needs the samples of its question");
  const text = describeLeak(verdict, run, shown);
  // A library with a known leak has no deadlines, and the user has nothing to
  // look for in the code.
  if (result.library) return text;
  text.statements.push(
    describeWait(run, run.deadlineMs, ": a longer one can look like a leak"),
    ...nextStep(run.sites),
  );
  return text;
}

/** Describes a pass, and the wait that it rests on. */
function describeNoLeak(
  verdict: NoLeak,
  run: ByLine,
  samples: readonly LineSample[],
  workload: LeakOptions["load"],
): LeakText {
  const withLoss = samples.filter(({ question }) => question === "lost");
  const unchecked = listUncheckedBugs(workload);
  const text = describePass(verdict, run, withLoss, unchecked);
  if (!run.isRealTime) return text;
  const longestMs = Math.max(...samples.map(({ ms }) => ms));
  text.statements.push(
    describeWait(run, longestMs, ", as nothing was left after that"),
  );
  return text;
}

/**
 * Returns the question (the tested condition, such as lost messages) that the
 * verdict is about, with its sites and samples.
 */
function findShown(
  { question, sites }: ByLine,
  samples: readonly LineSample[],
): Shown | undefined {
  const span = spanOf(samples.filter((sample) => sample.question === question));
  return question && span ? { question, sites, span } : undefined;
}

/**
 * Says how to get a probe. If a probe exists but has failed, the headline
 * already explains the failure.
 */
function adviseOnProbe(
  { probeFailure }: { probeFailure?: string | undefined },
  { source }: LeakResult,
): string[] {
  return probeFailure ? [] : [`To get one, ${probeAdvice(source)}.`];
}

/** Shows the messages of a storm, or the work that used up the time. */
function explainEnd(verdict: NoVerdict, { effort }: LeakResult): string[] {
  if (verdict.reason === "storm") return stormLines(verdict.storm);
  return verdict.reason === "out-of-time" && effort ? effortLines(effort) : [];
}

/**
 * Says how long a run has waited for deadlines.
 *
 * @param remark The end of the sentence, with its leading punctuation.
 */
function describeWait(
  { isRealTime }: ByLine,
  ms: number,
  remark: string,
): string {
  const subject = isRealTime ? "It ran in real time, and" : "Gyre";
  return `${subject} waited ${Math.round(ms / 1000)} s for deadlines${remark}.`;
}

/** Describes memory that is freed, but later than the workload allows. */
function describeLingeringLeak(
  lingering: Lingering,
  { leakLoad: { maxCallbackLifetimeMs = Infinity } }: LeakOptions["load"],
): LeakText {
  const stay = describeStay(lingering);
  const seconds = maxCallbackLifetimeMs / 1000;
  return {
    headline:
      `Leak: the memory of an RPC that gets no reply stays for ${stay}, but in this workload it must be gone after ${seconds} s.`,
    statements: [{ sites: lingering.sites }],
  };
}

/** Returns the bugs that a workload can't reveal. */
function listUncheckedBugs(
  { listUnchecked, leakLoad }: LeakOptions["load"],
): UncheckedList {
  const { major = [], minor = [] } = listUnchecked?.(new Set()) ?? {};
  const unchecked = [...major, ...minor];
  const lifetimeMs = leakLoad.maxCallbackLifetimeMs;
  if (lifetimeMs === undefined) return { unchecked };
  const seconds = lifetimeMs / 1000;
  const deadline = `whether callbacks are gone after ${seconds} s`;
  return { unchecked: [deadline, ...unchecked], suggests: ["test"] };
}
