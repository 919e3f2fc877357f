/** The details of one row of a table: everything that doesn't fit in its line. */
import {
  type CommandResult,
  runOf,
} from "../../tools/report/terminal/command_result.ts";
import {
  detailsLines,
  filesLines,
} from "../../tools/report/terminal/details.ts";
import { resultText } from "../../tools/report/terminal/result_text.ts";
import { nextStepLines } from "../suggestions/next_steps.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import { type EndedRow, hasValidTest, sameCrashAs, summarize } from "./row.ts";

/**
 * Returns the lines of a row's details. A plain pass may have none.
 *
 * @param gyre The shell command that starts Gyre.
 */
export function describeRow(row: EndedRow, gyre: string | undefined): string[] {
  // Rows with the same crash get the same text, so that they share a section.
  const first = sameCrashAs(row);
  if (first) return describeRow(first, gyre);
  const { result, unconfirmed, mayBeDelayed, sameErrorAs } = row;
  const verdict = resultText(result, sameErrorAs?.id);
  // The table already has the first line of a pass.
  const lines = hasValidTest(row)
    ? [...verdict.slice(1), ...filesLines(runOf(result)?.stored)]
    : [...verdict, ...detailsLines(result), ...nextStepLines(result, gyre)];
  if (gyre && result.kind === "run" && result.forLines) {
    const command = shellCommand(gyre, result.forLines);
    lines.push(
      `To run it again, and look for the lines of your code: ${command}`,
    );
  }
  if (result.kind === "error") lines.push(result.error);
  if (hasValidTest(row) && mayBeDelayed) {
    lines.push(
      "Other challenges ran at the same time, so a busy machine may be the reason for the unanswered requests. To be sure, run this challenge alone.",
    );
  }
  if (unconfirmed) lines.push(...describeUnconfirmed(unconfirmed));
  return lines;
}

function describeUnconfirmed(result: CommandResult): string[] {
  const details = [summarize(result), ...detailsLines(result)];
  return [
    "An earlier run beside other challenges did not pass. The cause is a busy machine or a rare bug:",
    ...details.map((line) => `  ${line}`),
  ];
}
