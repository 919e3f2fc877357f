/** Runs a command for one challenge or workload, and prints its verdict. */
import process from "node:process";
import { storeSizeLines } from "../../report/store/size.ts";
import { storyLines } from "../../report/story/story.ts";
import {
  detailsLines,
  type Grade,
  leadLines,
} from "../../report/terminal/command_result.ts";
import { StatusLine } from "../../report/terminal/status_line.ts";
import { paintFor } from "../../report/terminal/verdict_colour.ts";
import type { Arguments, Flags } from "../../util/command_line.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { interruptibly } from "../../process/system/interrupt.ts";
import { save, savedFlags } from "../saved/requests.ts";
import { attempt } from "./attempt.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
  TaskResult,
  Workshop,
} from "./command.ts";
import { requestOf, type Start, withFlags, withProgram } from "./arguments.ts";
import { withProgramFor } from "./programs.ts";
import type { Selection } from "./selection.ts";
import { programText } from "./table.ts";

type Output = Record<"isJson" | "isVerbose", boolean>;

/** Returns the grade of the last run. */
export async function runOne<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  workshop: Workshop,
): Promise<Grade> {
  const task = await prepare(command, selection, workshop);
  const { grade } = await runAndPrint(command, task, selection.parsed, false);
  for (const line of storeSizeLines()) console.error(line);
  return grade;
}

/** Runs a task as often as it asks for, and prints each verdict. Returns the last result. */
export async function runAndPrint<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  task: Task<Options>,
  { values }: Arguments<T>,
  isRow: boolean,
): Promise<TaskResult<Options>> {
  const output = { isJson: !!values["json"], isVerbose: !!values["verbose"] };
  for (let left = task.count ?? 1;; left--) {
    const result = await withContext(
      task,
      (context) => attempt(command, task, { ...context, isRow }),
    );
    await print(command, task, result, output);
    if (result.grade !== "valid" || left === 1) return result;
  }
}

async function prepare<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { parsed, args, saved, programs }: Selection<T>,
  workshop: Workshop,
): Promise<Task<Options>> {
  const { line, passesNumbersOn } = command;
  const { warn } = workshop;
  const typed = requestOf(parsed, args, passesNumbersOn);
  const id = typed.challenge ?? "";
  const options = savedFlags(line, parsed, saved.entries.get(id));
  const request = withFlags(line, typed, options);
  const prepareWith = async (program: string, start?: Start) => {
    const complete = withProgram(request, program, start);
    const task = await command.prepare(complete, workshop);
    if (parsed.values["save"]) warn(save(saved, [complete]));
    return task;
  };
  const entry = programs.get(id);
  const bin = String(parsed.values["bin"] ?? "");
  if (entry || options.length > 0) {
    const program = entry?.bin ?? bin;
    const text = programText({ program, saved: entry, options });
    warn(`with ${saved.path}, challenge ${id} is ${text}`);
  }
  return entry
    ? await prepareWith(entry.bin, entry)
    : await withProgramFor(typed.challenge, bin, prepareWith, warn);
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
      isPrinted: true,
      note: (line) => status.note(line),
      progress: (text) => status.show(text),
      started() {},
      blocks: stopListening,
    })
  ).finally(() => status.end());
}

/** Prints the verdict at once, and the story of a failure when the lines of the user's code are found. */
async function print<T extends Flags, Options>(
  { line: { name }, gyre, closingLines }: ChallengeCommand<T, Options>,
  task: Task<Options>,
  result: TaskResult<Options>,
  { isJson, isVerbose }: Output,
): Promise<void> {
  const { grade, shade = grade, lines, headline = 0, telling, error } = result;
  const { stdout, env } = process;
  const paint = paintFor(stdout, env);
  const hasText = !isJson && lines.length > 0;
  // Ctrl-C must only skip the lines, even if it comes right after the verdict.
  const finished = await withContext(task, async (context) => {
    const start = telling
      ? [...lines.slice(0, headline), ...telling.opening]
      : lines;
    if (hasText) {
      console.log(
        start.with(headline, paint(start[headline]!, shade)).join("\n"),
      );
    }
    return await telling?.finish(context);
  });
  const { json, ...ended } = { ...result, ...finished };
  const details = [
    ...detailsLines(ended),
    ...leadLines(ended, gyre, isVerbose),
  ];
  if (isJson) {
    if (json) console.log(stringifyExact(json));
    for (const line of details) console.error(line);
  } else if (hasText) {
    const below = [...details, ...closingLines?.(result) ?? []];
    const columns = stdout.isTTY && stdout.columns || undefined;
    const style = { isVerbose, paint, columns, below };
    const rest = [
      ...finished ? storyLines(finished.story, style) : [],
      ...below,
    ];
    if (rest.length > 0) console.log(rest.join("\n"));
  }
  if (error !== undefined) console.error(`${name}: ${error}`);
}
