/**
 * If a project's own runner, such as tsx, is missing, Gyre starts the program with a
 * substitute, such as Deno. A substitute that can't load the program makes the nodes
 * crash through no fault of theirs, so this module withdraws that verdict.
 */
import { execFile, type ExecFileOptions } from "node:child_process";
import process from "node:process";
import { plainText } from "../../tools/util/plain_text.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import {
  createRunFolder,
  nodeWorkplaceIn,
  removeRunFolder,
} from "../../tools/process/run_folder.ts";
import {
  type CommandResult,
  plainResult,
  runOf,
} from "../../tools/report/terminal/command_result.ts";
import { system } from "../../tools/system/system.ts";
import type { Task, TaskResult } from "./command.ts";

/** The time that a program gets to load, in ms. If it still runs by then, it has loaded. */
const LOAD_MS = 3000;
/** The verdict quotes at most this many lines of the runner's error. */
const MAX_ERROR_LINES = 8;

/** Returns the result, or "no verdict" if the substitute runner is the reason for a crash. */
export async function withdrawIfUnloadable<Options>(
  result: TaskResult<Options>,
  task: Task<Options>,
): Promise<TaskResult<Options>> {
  const { test } = task;
  if (!test?.substitute || !mayBeUnloadable(result, task)) return result;
  const error = await findLoadError(test);
  if (!error) return result;
  const { used, wanted, step } = test.substitute;
  const summary =
    `no verdict: Gyre used ${used} in place of ${wanted}, and ${used} can't load the program`;
  const quote = error.split("\n", MAX_ERROR_LINES).map((line) =>
    `  ${plainText(line)}`
  );
  const lines = [`${summary}:`, ...quote, ...step.split("\n")];
  return {
    ...plainResult("unknown", summary, lines),
    kind: "check",
    json: { verdict: "unknown", passed: false },
    repeat: undefined,
    stored: undefined,
    nodeError: undefined,
  };
}

/** Whether a node may have crashed only because Gyre has started it with another runner. */
export function mayBeUnloadable(
  result: CommandResult,
  { test }: Task<unknown>,
): boolean {
  // An old build is the likelier reason, and the verdict already warns of it.
  if (!test?.substitute || test.staleBuild) return false;
  return runOf(result)?.nodeError?.isCrash ?? false;
}

/** Starts a program without sending it anything, so that no handler runs. Returns its stderr if it fails. */
async function findLoadError(
  command: NodeCommand,
): Promise<string | undefined> {
  const { file, args, ...quoting } = system.commandOf(
    command.bin,
    command.args,
  );
  const folder = createRunFolder();
  const place = nodeWorkplaceIn(folder);
  const env = { ...process.env, ...place.env, ...command.env, NO_COLOR: "1" };
  try {
    return await runBriefly(file, args, { ...quoting, env, cwd: place.cwd });
  } finally {
    removeRunFolder(folder);
  }
}

/** Runs a program for at most `LOAD_MS`. Returns its stderr if it fails before then. */
function runBriefly(
  file: string,
  args: readonly string[],
  options: Omit<ExecFileOptions, "encoding">,
): Promise<string | undefined> {
  const limit = { timeout: LOAD_MS, killSignal: "SIGKILL" } as const;
  return new Promise((resolve) => {
    execFile(file, args, { ...options, ...limit }, (error, _stdout, stderr) => {
      const hasFailed = Boolean(error?.code) && !error?.killed;
      resolve(hasFailed ? stderr.trim() : undefined);
    });
  });
}
