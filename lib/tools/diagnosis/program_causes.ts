/**
 * Finds the causes that the messages of a program's test show. Unlike a node in
 * the simulator, a program can print a line that Maelstrom rejects, and such a
 * line limits what the other messages prove.
 */
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import { findCauses } from "../../testing/causes/rules/rules.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import { findLateInput } from "../../testing/causes/detectors/late_input.ts";
import { findProgramFlood } from "../../testing/causes/detectors/storm.ts";
import {
  createSubject,
  type Subject,
} from "../../testing/causes/messages/subject.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import type { Rejection } from "../runner/network.ts";
import { parseLine } from "../runner/parse_line.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { messageAt } from "./message_at.ts";

/** Finds the causes in a test of a program. */
export function findProgramCauses(
  result: TestResult,
  subject: Subject,
): AnyCause[] {
  const { rejections } = result;
  // If wrong output explains the failure, only ask why a reply came too late.
  const isExplained = isNonEmpty(rejections) &&
    rejections.some((rejection) => explainsProblem(rejection, subject));
  return isExplained
    ? findOverdueCauses(rejections[0], result, subject)
    : findCauses(ALL_RULES, subject);
}

/** Whether a node's rejected output is enough to explain the run's problem. */
function explainsProblem(
  { kind, nodes, operations = [] }: Rejection,
  { problem }: Subject,
): boolean {
  // After an invalid line, the node's output is ignored, so missing messages prove nothing.
  if (kind === "invalid-output") return true;
  if (kind === "misread-output") return nodes[0] === problem.nodes?.[0];
  return operations.some((index) => index === problem.operations?.[0]);
}

/**
 * Explains a reply that was rejected because its client had timed out. It uses
 * only the messages up to that reply, because the node's later output was
 * ignored.
 */
function findOverdueCauses(
  { goneClient, nodes: [src], atUs: sentUs = 0, line }: Rejection,
  result: TestResult,
  wholeRun: Subject,
): AnyCause[] {
  if (!goneClient || result.outcome === "valid") return [];
  const parsed = parseLine(line);
  // A long line is stored only in part, and can't be parsed.
  if ("problem" in parsed) return [];
  const before = result.messages.filter((message) => message.sentUs <= sentUs);
  const overdue = { sentUs, line, ...parsed.message, src };
  const table = tableOf({ ...result, messages: [...before, overdue] });
  const subject = createSubject(table, [], {
    isTruncated: wholeRun.isTruncated,
  });

  // The rejected line is not among the test's messages, so a cause can't show it.
  const withStoredMessages = <Cause extends AnyCause>(cause: Cause): Cause => ({
    ...cause,
    messages: cause.messages
      .filter((message) => message !== table.messages.at(-1))
      .map(({ m }) => messageAt(wholeRun.table, m)),
  });
  return [findProgramFlood(subject), findLateInput(subject)]
    .filter((cause) => cause !== undefined)
    .map(withStoredMessages);
}
