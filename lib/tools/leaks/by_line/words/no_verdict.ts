/**
 * Writes the partial findings of a leak check that ended without a verdict. A
 * question is a condition that the check tests, such as the loss of messages.
 */
import { joinWithAnd } from "../../../../util/join_with_and.ts";
import { isNonEmpty, lastItem } from "../../../../util/non_empty.ts";
import { counted, rounded } from "../../amounts.ts";
import type { LeakStatement } from "../../statement.ts";
import type { ByLine, NoVerdict } from "../../verdict.ts";
import type { LineSample } from "../samples.ts";
import { findShortfall } from "../sensitivity.ts";
import { listSites, type Shown, TOPICS } from "./facts.ts";

/**
 * Describes what a run has shown so far, although it has no verdict.
 *
 * @param shown The undecided question and its growing sites, if that question
 * has samples.
 */
export function describePartialFindings(
  verdict: NoVerdict,
  run: ByLine,
  samples: readonly LineSample[],
  shown: Shown | undefined,
): LeakStatement[] {
  const { reason } = verdict;
  if (reason === "like-data" && shown) {
    return [{
      intro:
        "With loss, this memory grew more than without, and other memory less. It is a leak, or data that has arrived in another way:",
      ...listSites(shown, "message"),
    }];
  }
  const healthy = samples.findLast(({ question }) => question === "healthy");
  const lacksReplies = reason === "too-few" && run.question === undefined;
  if (lacksReplies && healthy) {
    const replies = rounded(healthy.replies);
    const requests = counted(healthy.requests, "request");
    return [`A healthy cluster answered only ${replies} of ${requests}.`];
  }

  const lackedEvidence = reason === "too-few" || reason === "out-of-time";
  // If some sites were growing, more lost messages would not have made a pass.
  const mightHavePassed = lackedEvidence && run.sites.length === 0;
  const questionSamples = samples.filter(({ question }) =>
    question === run.question
  );
  const shortfall = mightHavePassed ? describeShortfall(questionSamples) : [];
  return [...shortfall, ...describeGrowthSoFar(run, shown)];
}

/**
 * Says under which conditions memory has grown so far, and under which it has
 * not.
 */
function describeGrowthSoFar(
  run: ByLine,
  shown: Shown | undefined,
): LeakStatement[] {
  const statements: LeakStatement[] = [];
  if (run.cleared.length > 0) {
    const topics = joinWithAnd(run.cleared.map((question) => TOPICS[question]));
    statements.push(`Nothing kept growing with ${topics}.`);
  }
  if (run.lateReplies?.hasGrown) {
    statements.push(
      "Memory grew when replies came late or twice, but that is no proof yet.",
    );
  }
  if (shown && shown.sites.length > 0) {
    const topic = TOPICS[shown.question];
    statements.push({
      intro: `With ${topic}, memory was growing, but that is no proof yet:`,
      ...listSites(shown, undefined),
    });
  }
  return statements;
}

/**
 * Says that too few messages were lost for a pass, if that is so.
 *
 * @param samples The samples of one question.
 */
function describeShortfall(samples: readonly LineSample[]): string[] {
  const shortfall = findShortfall(samples);
  if (!shortfall || !isNonEmpty(samples)) return [];
  const [first] = samples;
  const rounds = counted(lastItem(samples).rounds - first.rounds, "round");
  const topic = TOPICS[first.question];
  const lost = counted(shortfall.count, shortfall.areRpcs ? "RPC" : "message");
  return [
    `In ${rounds} with ${topic}, the nodes lost only ${lost}. A pass needs ${shortfall.needed}.`,
  ];
}
