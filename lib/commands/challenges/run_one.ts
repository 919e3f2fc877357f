/** Runs a command for one challenge or workload, and prints its verdict. */
import process from "node:process";
import {
  detailsLines,
  type Grade,
  leadLines,
} from "../../report/terminal/command_result.ts";
import { StatusLine } from "../../report/terminal/status_line.ts";
import { paintFor } from "../../report/terminal/verdict_colour.ts";
import type { Flags } from "../../util/command_line.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { builder } from "../build.ts";
import { interruptibly } from "../../process/system/interrupt.ts";
import { attempt } from "./attempt.ts";
import type {
  ChallengeCommand,
  Request,
  RunContext,
  Task,
  TaskResult,
} from "./command.ts";
import { withProgramFor } from "./programs.ts";
import { withProgram } from "./arguments.ts";

/** Returns the grade of the last run. */
export async function runOne<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  request: Request<T>,
): Promise<Grade> {
  const task = await prepare(command, request);
  const isJson = Boolean(request.parsed.values["json"]);
  for (let left = task.count ?? 1;; left--) {
    const result = await withContext(
      task,
      (context) => attempt(command, task, context),
    );
    await print(command, task, result, isJson);
    if (result.grade !== "valid" || left === 1) return result.grade;
  }
}

function prepare<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  request: Request<T>,
): Promise<Task<Options>> {
  const warn = (text: string) => console.error(`${command.line.name}: ${text}`);
  const workshop = { warn, build: builder(), gyre: command.gyre ?? "gyre" };
  return withProgramFor(
    request.challenge,
    String(request.parsed.values["bin"] ?? ""),
    (program, stated) =>
      command.prepare(withProgram(request, program, stated), workshop),
    warn,
  );
}

/** Runs a step that shows its progress, and that the user can interrupt. */
function withContext<Result>(
  { logMs }: Task<unknown>,
  step: (context: RunContext) => Promise<Result>,
): Promise<Result> {
  const status = new StatusLine(logMs);
  return interruptibly((signal, stopListening) =>
    step({
      signal,
      isRow: false,
      note: (line) => status.note(line),
      progress: (text) => status.show(text),
      started() {},
      blocks: stopListening,
    })
  ).finally(() => status.end());
}

/** Prints the verdict at once, and the lines of the user's code when they are found. */
async function print<T extends Flags, Options>(
  { line: { name }, gyre, closingLines }: ChallengeCommand<T, Options>,
  task: Task<Options>,
  result: TaskResult<Options>,
  isJson: boolean,
): Promise<void> {
  const { grade, shade = grade, lines, headline = 0, error } = result;
  const hasText = !isJson && lines.length > 0;
  // Ctrl-C must only skip the lines, even if it comes right after the verdict.
  const added = await withContext(task, async (context) => {
    if (hasText) {
      const paint = paintFor(process.stdout, process.env);
      console.log(
        lines.with(headline, paint(lines[headline]!, shade)).join("\n"),
      );
    }
    return await result.addLines?.(context);
  });
  const details = [...detailsLines(result), ...leadLines(result, gyre)];
  if (isJson) {
    const { json } = added ?? result;
    if (json) console.log(stringifyExact(json));
    for (const line of details) console.error(line);
  } else if (hasText) {
    const rest = [
      ...added?.text ?? [],
      ...details,
      ...closingLines?.(result) ?? [],
    ];
    if (rest.length > 0) console.log(rest.join("\n"));
  }
  if (error !== undefined) console.error(`${name}: ${error}`);
}
