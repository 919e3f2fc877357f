/** The line of `--json` for a command that ends without a run. Scripts can rely on getting one. */
import {
  ProgramError,
  type UnstartedReason,
} from "../../tools/languages/shared/program_errors.ts";
import type { WorkloadError } from "../../tools/modules/workload_error.ts";
import type { CommandResult } from "../../tools/report/terminal/command_result.ts";
import { resultText } from "../../tools/report/terminal/result_text.ts";
import type { Hider } from "../../testing/util/secrets.ts";
import { UsageError } from "../../util/usage.ts";
import type { CommonValues } from "./common_values.ts";
import { formatJson } from "./shared_output.ts";

/** The fields of that line. */
interface JsonWithoutRun {
  verdict: UnstartedReason | "refused" | "workload-error" | "unknown";
  passed: boolean;
  candidates?: readonly string[] | undefined;
  reservations: readonly unknown[];
  text: readonly string[];
}

/** Describes a result that has neither a run nor a search. */
export function jsonOfPlainResult(result: CommandResult): JsonWithoutRun {
  const { grade, reservations } = result.ending;
  const errorLines = result.kind === "error" ? result.error.split("\n") : [];
  return {
    verdict: grade === "refused" ? "not-started" : "unknown",
    passed: grade === "valid",
    reservations,
    text: [result.summary, ...resultText(result), ...errorLines],
  };
}

/**
 * Prints a line for each challenge that a wrong argument or program keeps from running.
 *
 * @param ids The challenges of a table. Without any, there is a single line.
 */
export function printRefusal(
  error: unknown,
  hider: Hider | undefined,
  ids: readonly string[] = [],
): void {
  if (!(error instanceof UsageError)) return;
  const programError = error instanceof ProgramError ? error : undefined;
  const json: JsonWithoutRun = {
    verdict: programError?.reason ?? "refused",
    passed: false,
    candidates: programError?.candidates,
    reservations: [],
    text: [error.output?.trimEnd(), error.message]
      .flatMap((text) => text?.split("\n") ?? []),
  };
  const lines = ids.map((id) => ({ challenge: { id }, ...json }));
  for (const line of lines.length > 0 ? lines : [json]) {
    console.log(formatJson(line, hider));
  }
}

/** Reports a mistake in the user's workload on stderr, and also as a line of JSON if they want that. */
export function printWorkloadError(
  { message, seed }: WorkloadError,
  command: string,
  { workload, json: isJson }: CommonValues,
  hider: Hider | undefined,
): void {
  const text = [
    `No verdict, because of an error in the workload ${workload}:`,
    ...message.split("\n"),
    ...seed === undefined ? [] : [`Repeat: add --seed ${seed}`],
  ];
  console.error(`${command}: ${text.join("\n")}`);
  const json: JsonWithoutRun = {
    verdict: "workload-error",
    passed: false,
    reservations: [],
    text,
  };
  if (isJson) console.log(formatJson(json, hider));
}
