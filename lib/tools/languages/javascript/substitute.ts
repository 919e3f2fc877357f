/**
 * Starts a script whose runner, such as tsx or Bun, is missing or unknown.
 * Another runner substitutes for it, and the user learns what to install.
 */
import type { Launch } from "../runtime.ts";
import { hasAny } from "../shared/folders.ts";
import {
  stepOf,
  UnbuiltProgram,
  UnreadyProgram,
} from "../shared/program_errors.ts";
import { PRELOAD, TYPES_FLAG, TYPESCRIPT_RUNNER } from "./flags.ts";
import { findInstalled, type Project } from "./project.ts";
import { launchWithDeno, launchWithRunner } from "./runner_commands.ts";
import { RUNNERS } from "./runners.ts";
import type { Flag } from "./start_script.ts";
import { checkPackages, type Script } from "./trials.ts";

/** The runner that the user should install. */
interface Recommendation {
  runner: string;
  /** Whether the project asks for that runner. Otherwise, it is Gyre's choice. */
  isRequired: boolean;
  /** The command that installs it. */
  install: string;
}

/**
 * Starts a script whose project names no runner, or one that is missing.
 *
 * @param namedRunner The runner that the script or its project names, if any.
 * @param flags The flags for that runner.
 */
export function launchWithSubstitute(
  script: Script,
  namedRunner: string | undefined,
  flags: readonly Flag[],
): Launch {
  const { project } = script;
  const recommendation = recommendRunner(project, namedRunner);
  const isNodeProject = namedRunner !== undefined ||
    hasAny(project.folder, ["package.json", "tsconfig.json"]);
  const withDeno = prefersDeno(script, flags)
    ? tryDeno(script, { isNodeProject })
    : undefined;
  const nodeFlags = namedRunner === "node" ? flags : [];
  const launched = withDeno ??
    launchWithNodeOrFail(script, nodeFlags, recommendation);

  const { runner, isRequired, install } = recommendation;
  const used = launched.interpreter;
  const isAsRecommended = !isRequired && used === runner;
  if (!isNodeProject || isAsRecommended) return launched;
  const step = stepOf(install, project.folder);
  return { ...launched, substitute: { used, wanted: runner, step } };
}

/** Recommends the runner that a project lacks, or else tsx. */
function recommendRunner(
  project: Project,
  namedRunner: string | undefined,
): Recommendation {
  const missing = namedRunner === "bun"
    ? namedRunner
    : findUninstalledRunner(project);
  return {
    runner: missing ?? "tsx",
    isRequired: missing !== undefined,
    install: installCommand(project, missing),
  };
}

/** Starts a script in Node.js, or throws an error that says what to install. */
function launchWithNodeOrFail(
  script: Script,
  nodeFlags: readonly Flag[],
  { runner, install }: Recommendation,
): Launch {
  const launched = launchWithAnyRunner(script, nodeFlags);
  if (launched) return launched;
  // Missing packages are reported before the missing runner.
  checkPackages(script);
  throw new UnreadyProgram(script.path, runner, install, script.project.folder);
}

/**
 * Starts a script with Deno. In a project for Node.js, it returns `undefined` if
 * Deno can't load the script: only the project's runners know some imports, such
 * as the `paths` of tsconfig.json.
 */
function tryDeno(
  script: Script,
  { isNodeProject }: { isNodeProject: boolean },
): Launch | undefined {
  try {
    return launchWithDeno(script, []);
  } catch (error) {
    if (isNodeProject && error instanceof UnbuiltProgram) return undefined;
    throw error;
  }
}

/** Returns a runner that a project depends on, but hasn't installed. */
function findUninstalledRunner(project: Project): string | undefined {
  return Object.keys(RUNNERS).find((name) =>
    project.packages.includes(name) &&
    !findInstalled(project, `${name}/package.json`)
  );
}

/** Returns the command that installs the missing runner, or else tsx. */
function installCommand(
  { manager }: Project,
  missing: string | undefined,
): string {
  if (missing === "bun") return "npm install --global bun";
  return missing ? `${manager} install` : `${manager} add -D tsx`;
}

/** Whether Deno is the best substitute. A project's own tsx is better. */
function prefersDeno(
  { project, needs, isTypeScript, locate }: Script,
  flags: readonly Flag[],
): boolean {
  if (!isTypeScript || needs.commonJs || !locate("deno")) return false;
  // Only Node.js can load the modules of the start script.
  const preloads = flags.some(([name, value = ""]) =>
    PRELOAD.test(name) && !TYPESCRIPT_RUNNER.test(value)
  );
  if (preloads) return false;
  const hasOwnTsx = RUNNERS["tsx"]?.(project, []) !== undefined;
  return !hasOwnTsx;
}

/** Starts JavaScript with Node.js, and TypeScript with tsx or else with ts-node. */
function launchWithAnyRunner(
  script: Script,
  nodeFlags: readonly Flag[],
): Launch | undefined {
  const flags = nodeFlags.filter(([name]) => !TYPES_FLAG.test(name));
  if (!script.isTypeScript) return launchWithRunner(script, "node", flags);
  return launchWithRunner(script, "tsx", flags) ??
    launchWithRunner(script, "ts-node", []);
}
