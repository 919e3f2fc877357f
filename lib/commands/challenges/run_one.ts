/** Runs a command for one challenge or workload, and prints its verdict. */
import process from "node:process";
import {
  type CommandResult,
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
import type { ChallengeCommand, Request, Task } from "./command.ts";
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
    const status = new StatusLine(task.logMs);
    const result = await interruptibly((signal, stopListening) =>
      attempt(command, task, {
        signal,
        isRow: false,
        note: (line) => status.note(line),
        progress: (text) => status.show(text),
        started() {},
        blocks: stopListening,
      })
    ).finally(() => status.end());
    print(command, result, isJson);
    if (result.grade !== "valid" || left === 1) return result.grade;
  }
}

function prepare<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  request: Request<T>,
): Promise<Task<Options>> {
  const warn = (text: string) => console.error(`${command.line.name}: ${text}`);
  const workshop = { warn, build: builder() };
  return withProgramFor(
    request.challenge,
    String(request.parsed.values["bin"] ?? ""),
    (program) => command.prepare(withProgram(request, program), workshop),
    warn,
  );
}

function print<T extends Flags, Options>(
  { line: { name }, gyre, closingLines }: ChallengeCommand<T, Options>,
  result: CommandResult,
  isJson: boolean,
): void {
  const { grade, shade = grade, lines, headline = 0, json, error } = result;
  const details = [...detailsLines(result), ...leadLines(result, gyre)];
  if (isJson) {
    if (json) console.log(stringifyExact(json));
    for (const line of details) console.error(line);
  } else if (lines.length > 0) {
    const paint = paintFor(process.stdout, process.env);
    const verdict = lines.with(headline, paint(lines[headline]!, shade));
    const closing = closingLines?.(result) ?? [];
    console.log([...verdict, ...details, ...closing].join("\n"));
  }
  if (error !== undefined) console.error(`${name}: ${error}`);
}
