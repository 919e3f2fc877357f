/** Corrects a result if Gyre has started an old build, or a runner that isn't the project's. */
import { execFile } from "node:child_process";
import process from "node:process";
import {
  createRunFolder,
  placeIn,
  removeRunFolder,
} from "../../tools/process/run_folder.ts";
import { system } from "../../tools/system/system.ts";
import { plainText } from "../../tools/diagnosis/words/event_words.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import type { Task, TaskResult } from "./command.ts";
import type { CommandResult } from "../../tools/report/terminal/command_result.ts";

/** A program that still waits for input after this time has loaded, in ms. */
const LOAD_MS = 3000;
const MAX_ERROR_LINES = 8;

export async function withCaveats<Options>(
  result: TaskResult<Options>,
  task: Task<Options>,
): Promise<TaskResult<Options>> {
  const { test } = task;
  const error = test && mayNotLoad(result, task) && await loadError(test);
  if (!error) return withStaleBuild(result, task);
  const { used, wanted, step } = test.substitute!;
  const summary =
    `no verdict: Gyre used ${used} in place of ${wanted}, and ${used} can't load the program`;
  const quote = error.split("\n", MAX_ERROR_LINES).map((line) =>
    `  ${plainText(line)}`
  );
  const lines = [`${summary}:`, ...quote, ...step.split("\n")];
  const json = { verdict: "unknown", passed: false };
  return { grade: "unknown", summary, lines, json };
}

/** Whether a node may have crashed only because Gyre has started it with another runner. */
export function mayNotLoad(
  { nodeError }: CommandResult,
  { test }: Task<unknown>,
): boolean {
  return !!test?.substitute && !test.staleBuild && !!nodeError?.isCrash;
}

export function withStaleBuild<Result extends CommandResult>(
  result: Result,
  { test, staleBuild = test?.staleBuild }: Task<unknown>,
): Result {
  const isDoubtful = staleBuild && result.grade === "valid";
  return { ...result, staleBuild, ...isDoubtful && { shade: "unknown" } };
}

/** Starts a program without sending it anything, so that no handler runs. Returns its stderr if it fails. */
function loadError(command: NodeCommand): Promise<string | undefined> {
  const { file, args, ...quoting } = system.commandOf(
    command.bin,
    command.args,
  );
  const folder = createRunFolder();
  const place = placeIn(folder);
  const env = { ...process.env, ...place.env, ...command.env, NO_COLOR: "1" };
  return new Promise<string | undefined>((resolve) =>
    execFile(
      file,
      args,
      {
        ...quoting,
        env,
        cwd: place.cwd,
        timeout: LOAD_MS,
        killSignal: "SIGKILL",
      },
      (error, _, stderr) =>
        resolve(error?.code && !error.killed ? stderr.trim() : undefined),
    )
  ).finally(() => removeRunFolder(folder));
}
