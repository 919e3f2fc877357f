/** Corrects a result if Gyre has started an old build, or a runner that isn't the project's. */
import { execFile } from "node:child_process";
import process from "node:process";
import {
  createRunFolder,
  placeIn,
  removeRunFolder,
} from "../../tools/process/run_folder.ts";
import { system } from "../../tools/system/system.ts";
import { plainText } from "../../tools/report/text/event_words.ts";
import type { NodeCommand, StaleBuild } from "../../tools/languages/runtime.ts";
import type { Task, TaskResult } from "./command.ts";

/** A program that still waits for input after this time has loaded, in ms. */
const LOAD_MS = 3000;
const MAX_ERROR_LINES = 8;

export async function withCaveats<Options>(
  result: TaskResult<Options>,
  { test, staleBuild = test?.staleBuild }: Task<Options>,
): Promise<TaskResult<Options>> {
  if (staleBuild) return withStaleBuild(result, staleBuild);
  const error = test?.substitute && result.nodeError?.isCrash &&
    await loadError(test);
  if (!error) return result;
  const { used, wanted, step } = test.substitute!;
  const summary =
    `no verdict: Gyre used ${used} in place of ${wanted}, and ${used} can't load the program`;
  const quote = error.split("\n", MAX_ERROR_LINES).map((line) =>
    `  ${plainText(line)}`
  );
  const lines = [`${summary}:`, ...quote, ...step.split("\n")];
  const json = { verdict: "unknown", passed: false, text: lines };
  return { grade: "unknown", summary, lines, json };
}

function withStaleBuild<Options>(
  result: TaskResult<Options>,
  staleBuild: StaleBuild,
): TaskResult<Options> {
  const { summary, lines, headline = 0, json, telling } = result;
  // The words come first, because a table cuts off the end of a row.
  const marked = (line: string) => `(build older than its source) ${line}`;
  const inText = (text: readonly string[]) =>
    text.map((line, i) => i === headline ? marked(line) : line);
  const inJson = (json: { text?: string[] }) => (
    { ...json, text: json.text && inText(json.text), staleBuild }
  );
  return {
    ...result,
    ...result.grade === "valid" && { shade: "unknown" },
    summary: marked(summary),
    lines: inText(lines),
    ...json && { json: inJson(json) },
    ...telling && {
      telling: {
        opening: telling.opening.with(0, marked(telling.opening[0]!)),
        async finish(context) {
          const finished = await telling.finish(context);
          const { json } = finished;
          return { ...finished, ...json && { json: inJson(json) } };
        },
      },
    },
  };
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
