/** Asks the interpreter behind a shim for its path and its environment. */
import { spawnSync } from "node:child_process";
import { basename, isAbsolute } from "node:path";
import process from "node:process";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { orElse } from "../../../util/or_else.ts";
import type {
  NodeCommand,
  Question,
  Variables,
} from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";
import { isFile } from "../../languages/shared/folders.ts";
import { findPrograms } from "../find_program.ts";
import { createRunFolder, removeRunFolder } from "../run_folder.ts";
import { isShim, isWrapper } from "./recognize.ts";

/** A manager may first install packages, so it gets this long, in ms. */
const TIMEOUT_MS = 60_000;
/** The variables that any shell sets. They describe the question's process, not a node's. */
const SHELL_VARIABLES: readonly string[] = ["PWD", "OLDPWD", "SHLVL", "_"];

/** An interpreter's answer to a {@linkcode Question}. */
interface Answer {
  path: string;
  env: Variables;
}

/** The answer to each question. Without this cache, each row of a table would ask again. */
const answers = new Map<string, Answer | undefined>();

/**
 * Returns the command that a shim or a launcher starts if it runs in `folder`.
 * Returns `undefined` for any other program, and if the answer is in doubt.
 */
export function askThroughShim(
  command: NodeCommand,
  folder: string,
): NodeCommand | undefined {
  const question = findQuestion(command);
  if (question === undefined) return undefined;
  const env = { ...process.env, ...command.env };
  const answer = getOrInsert(
    answers,
    JSON.stringify([command.bin, question.args, folder, env]),
    () => ask(command.bin, question, env, folder),
  );
  if (!answer || !canStartDirectly(answer, question)) return undefined;
  return {
    bin: answer.path,
    args: question.nodeArgs,
    env: { ...command.env, ...findChanges(env, answer.env) },
  };
}

/** Whether a command starts a script through a launcher, such as `uv run`. */
export function isLaunch(command: NodeCommand): boolean {
  return findQuestion(command)?.isLauncher === true;
}

function findQuestion({ bin, args }: NodeCommand): Question | undefined {
  const [question] = all("questionFor")
    .flatMap((questionFor) => questionFor(basename(bin), args) ?? []);
  if (question === undefined) return undefined;
  const canSkip = question.isLauncher ? !isWrapper(bin) : isShim(bin);
  return canSkip ? question : undefined;
}

/** Asks a question whose files, if any, exist only until it is answered. */
function ask(
  bin: string,
  question: Question,
  env: Variables,
  cwd: string,
): Answer | undefined {
  if (question.accepts?.(env) === false) return undefined;
  const folder = orElse(createRunFolder, undefined);
  if (folder === undefined) return undefined;
  try {
    const added = { ...question.env, ...question.install?.(folder) };
    const { status, stdout } = spawnSync(bin, question.args, {
      cwd,
      env: { ...env, ...added },
      stdio: ["ignore", "pipe", "ignore"],
      encoding: "utf8",
      timeout: TIMEOUT_MS,
      killSignal: "SIGKILL",
    });
    const answer = status === 0 ? parseAnswer(stdout) : undefined;
    return answer && withoutAdded(answer, added, env);
  } finally {
    removeRunFolder(folder);
  }
}

/**
 * Restores the variables that only the question needs. Returns `undefined` if
 * the manager has changed one, because its value may contain the question's.
 */
function withoutAdded(
  answer: Answer,
  added: Variables,
  original: Variables,
): Answer | undefined {
  const env = { ...answer.env };
  for (const [name, value] of Object.entries(added)) {
    if (env[name] !== value) return undefined;
    env[name] = original[name];
  }
  return { path: answer.path, env };
}

/** Rejects the output of a shim that prints something itself, because a node would print that too. */
function parseAnswer(output: string): Answer | undefined {
  const [before, path, ...assignments] = output.split("\0");
  const after = assignments.pop();
  if (before !== "" || after !== "" || path === undefined) return undefined;
  const entries = assignments.map((assignment) => {
    const at = assignment.indexOf("=");
    return [assignment.slice(0, at), assignment.slice(at + 1)];
  });
  return { path, env: Object.fromEntries(entries) };
}

function canStartDirectly(
  { path, env }: Answer,
  { interpreter }: Question,
): boolean {
  // `uv run --with` removes its environment when the program ends.
  if (!isAbsolute(path) || !isFile(path)) return false;
  // A shim starts the next program in the PATH if the version is "system".
  const next = findPrograms(interpreter, env).find((found) => !isShim(found));
  return next === undefined || !isWrapper(next);
}

/** Returns the variables that a manager has set. Those that it has removed are `undefined`. */
function findChanges(before: Variables, after: Variables): Variables {
  const changed = Object.keys({ ...before, ...after }).filter((name) =>
    before[name] !== after[name] && !SHELL_VARIABLES.includes(name)
  );
  return Object.fromEntries(changed.map((name) => [name, after[name]]));
}
