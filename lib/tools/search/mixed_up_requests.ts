/**
 * Finds a node that has handled one request in place of another, as a thread
 * does that reads the variable of a loop too late. Maelstrom tolerates both a
 * second reply and a missing one, so no check of a workload notices that.
 */
import { problem } from "../../testing/checkers/finding.ts";
import type { Finding } from "../../testing/checkers/history.ts";
import { findDisruptions } from "../runner/disruptions.ts";
import { isNeverAnswered } from "../runner/resend.ts";
import type { TestResult } from "../runner/result.ts";

/**
 * Returns a failure if a node sent exactly as many surplus replies as it left
 * requests unanswered. A run with a fault never fails, because a retry can
 * cause the former, and a lost message the latter.
 *
 * Promise: Without faults, a node doesn't answer one request twice and another
 * one never.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
export function findMixedUpRequests(result: TestResult): Finding[] {
  const { history, rejections } = result;
  const repeats = rejections.filter(({ kind }) => kind === "repeated-reply");
  if (repeats.length === 0 || findDisruptions(result).length > 0) return [];
  for (const { nodes: [node], operations = [] } of repeats) {
    const repeated = history.find(({ index }) => operations.includes(index));
    const surplus = repeats.filter(({ nodes }) => nodes.includes(node));
    const unanswered = history.filter((entry) =>
      entry.node === node && isNeverAnswered(entry)
    );
    const [first] = unanswered;
    if (!repeated || !first || unanswered.length !== surplus.length) continue;
    const text =
      `${node} answered operation ${repeated.index} more than once, and operation ${first.index} never`;
    const facts = problem("repeated-reply", [repeated, first], text);
    return [{ check: "answered-once", outcome: "fail", ...facts }];
  }
  return [];
}
