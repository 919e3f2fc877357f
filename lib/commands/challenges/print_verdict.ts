/**
 * Runs one task, and prints its verdict in two parts. The opening says what failed.
 * The rest has the story of the failure, which quotes the user's code, and the
 * place of the stored run. Finding the source lines to quote takes a while.
 */
import process from "node:process";
import { shareResult } from "../../tools/report/secrets/shared_result.ts";
import type { Style } from "../../tools/report/story/style.ts";
import {
  type CommandResult,
  verdictOf,
} from "../../tools/report/terminal/command_result.ts";
import { detailsLines } from "../../tools/report/terminal/details.ts";
import { resultJson } from "../../tools/report/terminal/result_text.ts";
import { StatusLine } from "../../tools/report/terminal/status_line.ts";
import { paintFor } from "../../tools/report/terminal/verdict_colour.ts";
import { interruptibly } from "../../tools/system/interrupt.ts";
import type { Flags } from "../../util/command_line.ts";
import { linesAfterPass, nextStepLines } from "../suggestions/next_steps.ts";
import { attempt } from "./attempt.ts";
import type { ChallengeCommand, Output, Task, TaskResult } from "./command.ts";
import { jsonOfPlainResult } from "./json_without_run.ts";
import { createCommandHider, formatJson } from "./shared_output.ts";
import { mayBeUnloadable } from "./substitute.ts";
import { closingRows, openingRows, storyRows } from "./verdict_rows.ts";

/**
 * Prints the opening at once, and the rest when the source lines are found. The
 * user can interrupt both the run and the search for source lines.
 *
 * @param abridge Returns a shorter result to print instead, or `undefined` to
 * print the verdict in full.
 * @param onResult Is called at the end, and also before a search for source lines.
 */
export async function runWithVerdict<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  task: Task<Options>,
  output: Output,
  abridge: (result: CommandResult) => CommandResult | undefined,
  onResult: (result: CommandResult) => void,
): Promise<TaskResult<Options>> {
  const { isRow, label } = output;
  const status = new StatusLine(task.logMs);
  /** Whether the verdict has an opening. It is unknown until that is printed. */
  let hasOpening: boolean | undefined;
  const result = await interruptibly((signal, listening) =>
    attempt(command, task, {
      signal,
      isRow,
      note: (line) => status.note(line),
      progress(text) {
        const needsLabel = label && !hasOpening;
        status.show(needsLabel ? `${label}: ${text}` : text);
      },
      started() {},
      blocks: listening.stop,
      tellsStory: (verdict) =>
        !abridge(verdict) && !mayBeUnloadable(verdict, task),
      printOpening(verdict) {
        // Ctrl-C must only skip the source lines, even if it comes right after the verdict.
        listening.resume();
        status.end();
        hasOpening = printOpening(verdict, output);
      },
      stored(verdict) {
        // Until the opening is printed, `attempt` may still withdraw the verdict.
        if (hasOpening !== undefined) onResult(verdict);
      },
    })
  ).finally(() => status.end());
  onResult(result);
  const shown = hasOpening === undefined ? abridge(result) ?? result : result;
  hasOpening ??= printOpening(shown, output);
  if (output.isJson) printJson(shown, task, output);
  printRest(command, shown, output, hasOpening);
  return result;
}

/** Prints the opening, and returns whether there is one. JSON has none. */
function printOpening(result: CommandResult, output: Output): boolean {
  if (output.isJson) return false;
  const style = terminalStyle(output);
  const lines = openingRows(verdictOf(result), output.label, style);
  print(lines);
  return lines.length > 0;
}

function printJson<Options>(
  result: CommandResult,
  { test }: Task<Options>,
  { env = [] }: Output,
): void {
  const { bin, env: variables } = test?.named ?? {};
  const hider = createCommandHider({ env, bin }, [{
    env: variables,
    program: bin,
  }]);
  const shared = shareResult(result, hider);
  console.log(
    formatJson(resultJson(shared) ?? jsonOfPlainResult(shared), hider),
  );
}

/**
 * Prints what follows the opening or the JSON. In each format, the error of a
 * command that could not run goes to stderr.
 */
function printRest<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  result: CommandResult,
  output: Output,
  hasOpening: boolean,
): void {
  const { line, gyre, closingLines } = command;
  const { isJson, isVerbose, isWatched } = output;
  const style = terminalStyle(output);
  const details = detailsLines(result);
  const nextSteps = nextStepLines(result, gyre, isVerbose);
  if (isJson) {
    for (const text of [...details, ...nextSteps]) console.error(text);
  } else if (hasOpening) {
    // A watch searches by itself, and its own last line says what failed.
    const isBrief = isWatched && !isVerbose;
    print([
      ...storyRows(result, style),
      ...details,
      ...isBrief ? linesAfterPass(result, gyre) : nextSteps,
      ...closingRows(verdictOf(result), style, { omitsLine: isBrief }),
      ...closingLines?.(result) ?? [],
    ]);
  }
  if (result.kind === "error") console.error(`${line.name}: ${result.error}`);
}

function terminalStyle({ isVerbose }: Output): Style {
  const { stdout, env } = process;
  const hasWidth = stdout.isTTY && stdout.columns > 0;
  return {
    isVerbose,
    paint: paintFor(stdout, env),
    columns: hasWidth ? stdout.columns : undefined,
  };
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
