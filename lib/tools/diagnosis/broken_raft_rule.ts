/** Finds a broken rule of Raft for a hint, at almost no cost for other nodes. */
import type { DataKind } from "../../testing/checkers/data_kind.ts";
import type { RaftCause } from "../../testing/causes/detectors/cause.ts";
import {
  findBrokenRule,
  mayUseRaft,
} from "../../testing/causes/detectors/raft/find_broken_rule.ts";
import type { RunFacts } from "../../testing/causes/messages/links.ts";
import { MessageTable } from "../../testing/causes/messages/table.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";

/** Matches the name of a field such as `prevLogTerm` in a line of JSON. */
const PREVIOUS = /pre(v|fix)[\w-]*":/i;
/** Matches a sender such as "n1/k3x9", which only Gyre's own Raft has. */
const OWN_RAFT = /"from":"[^"/]+\//;

/**
 * Whether a run is worth parsing. This spares a search the cost for nodes that
 * have no Raft of their own.
 */
function looksLikeRaft(
  dataKind: DataKind | undefined,
  findLine: (pattern: RegExp) => string | undefined,
): boolean {
  const append = mayUseRaft(dataKind) ? findLine(PREVIOUS) : undefined;
  return append !== undefined && !OWN_RAFT.test(append);
}

/** Returns the first rule of Raft that a test has broken. */
export function findBrokenRuleInTest(
  result: TestResult,
): RaftCause | undefined {
  const { brokenRule, dataKind, messages } = result;
  if (brokenRule) return brokenRule;
  const findLine = (pattern: RegExp) =>
    messages.find(({ line }) => pattern.test(line))?.line;
  if (!looksLikeRaft(dataKind, findLine)) return undefined;
  return findBrokenRule(tableOf(result));
}

/** Returns the first rule of Raft that a simulation has broken. */
export function findBrokenRuleInTrace(
  trace: readonly string[],
  facts: RunFacts,
): RaftCause | undefined {
  const findLine = (pattern: RegExp) =>
    trace.find((line) => pattern.test(line));
  if (!looksLikeRaft(facts.dataKind, findLine)) return undefined;
  return findBrokenRule(new MessageTable(trace, facts));
}
