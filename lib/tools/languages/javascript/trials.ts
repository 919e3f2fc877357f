/** Runs an interpreter before a node starts, to find out whether the script's imports can be loaded. */
import {
  spawnSync,
  type SpawnSyncOptions,
  type SpawnSyncReturns,
} from "node:child_process";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import process from "node:process";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { system } from "../../system/system.ts";
import type { Launch, ScriptFile } from "../runtime.ts";
import {
  shownPath,
  UnbuiltProgram,
  UnreadyProgram,
} from "../shared/program_errors.ts";
import type { Needs } from "./needs.ts";
import { findInstalled, type Project } from "./project.ts";
import type { StartCommand } from "./start_script.ts";

/** The flags of `deno run` that tell where its imports come from. */
const IMPORT_FLAG =
  /^(-[cI]|--((no-)?(config|lock|remote|npm)|import-map|cert|cached-only|frozen|vendor|node-modules-dir|conditions|env-file|(allow|deny)-import|unstable-[\w-]+))(=|$)/;
/** Matches `--allow-all` and `-A`, also in a group of flags such as `-qA`. */
const ALLOW_ALL = /^(-[a-zA-Z]*A[a-zA-Z]*|--allow-all)$/;
/** A script that still runs after this time has loaded, in ms. */
const LOAD_MS = 5000;

/**
 * The error output of each trial start, by its command. Without this cache, a
 * table of challenges would repeat the trial for each row.
 */
const loadErrors = new Map<string, string>();

/** A script, and all that Gyre has found out about it. */
export interface Script extends ScriptFile {
  isTypeScript: boolean;
  project: Project;
  needs: Needs;
  /** The command with which its project starts it. */
  start: StartCommand | undefined;
}

/**
 * Checks that the packages which a script imports from its `package.json` are
 * installed.
 *
 * @param launched If given, a package counts as missing only if this command
 * fails to load it.
 * @throws {UnreadyProgram} A package is missing.
 */
export function checkPackages(script: Script, launched?: Launch): void {
  const { path, project, needs } = script;
  const isMissing = (name: string) => {
    const isDependency = project.packages.includes(name) && !isBuiltin(name);
    if (!isDependency) return false;
    if (findInstalled(project, `${name}/package.json`)) return false;
    return launched === undefined || trialFailsWith(name, script, launched);
  };
  const missing = needs.packages.find(isMissing);
  if (missing === undefined) return;
  const manager = project.hasDenoJson ? "deno" : project.manager;
  throw new UnreadyProgram(
    path,
    `the package ${missing}`,
    `${manager} install`,
    project.folder,
  );
}

/**
 * Lets Deno download the imports before the test. A node in virtual time has no
 * network, and in real time the download could make `init` time out.
 *
 * @throws {UnreadyProgram | UnbuiltProgram} Deno can't load the script.
 */
export function cacheImports(script: Script, launched: Launch): void {
  const { path } = script;
  const argsBeforeScript = launched.args.slice(0, -1);
  const flags = flagsForCache(argsBeforeScript);
  const result = run(launched.bin, ["cache", ...flags, path], {
    cwd: dirname(path),
  });
  if (!hasFailed(result)) return;
  const { stderr } = result;
  const [error] = /^error: .*/m.exec(stderr) ?? [];
  // `deno cache` also loads modules that the node doesn't need, such as types.
  // So the error counts only if the script itself fails with it.
  if (!error || !trialFailsWith(error, script, launched)) return;
  // If the cause is a missing package, report that, because it has a known fix.
  checkPackages(script, launched);
  throw new UnbuiltProgram(
    `Deno can't load ${shownPath(path)} and its imports`,
    stderr.replace(/^Download .*\n/gm, "").trimEnd(),
  );
}

/** Translates the arguments of `deno run` for `deno cache`, which refuses most of them. */
export function flagsForCache(args: readonly string[]): string[] {
  return args.flatMap((arg, i) => {
    if (ALLOW_ALL.test(arg)) return "--allow-import";
    // A value is kept along with its flag, as in "--config deno.json".
    const isValue = !arg.startsWith("-") && arg !== "run";
    const flag = isValue ? args[i - 1] : arg;
    return flag !== undefined && IMPORT_FLAG.test(flag) ? arg : [];
  });
}

/** Starts a script without input. Returns whether it fails with an error that contains a text. */
function trialFailsWith(
  text: string,
  script: Script,
  launched: Launch,
): boolean {
  const env = { ...launched.env, ...script.start?.env, ...script.env };
  const error = getOrInsert(loadErrors, JSON.stringify([launched, env]), () => {
    const result = run(launched.bin, launched.args, {
      cwd: tmpdir(),
      env,
      timeout: LOAD_MS,
      killSignal: "SIGKILL",
    });
    return hasFailed(result) ? result.stderr : "";
  });
  return error.includes(text);
}

/**
 * Whether a process has exited with an error code. A process that was killed,
 * as at a timeout, has no code.
 */
function hasFailed({ status }: SpawnSyncReturns<string>): boolean {
  return Boolean(status);
}

/** Runs an interpreter to its end, with plain output. */
export function run(
  bin: string,
  words: readonly string[],
  options: SpawnSyncOptions = {},
): SpawnSyncReturns<string> {
  const { file, args, ...quoting } = system.commandOf(bin, words);
  const env = {
    ...process.env,
    ...options.env,
    NO_COLOR: "1",
    RUST_BACKTRACE: "0",
  };
  return spawnSync(file, args, {
    ...quoting,
    ...options,
    env,
    encoding: "utf8",
  });
}
