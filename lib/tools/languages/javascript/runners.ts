/**
 * Builds the commands for tsx and ts-node, the packages with which Node.js runs
 * TypeScript.
 */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isFile } from "../shared/folders.ts";
import { findTrusted } from "../shared/ownership.ts";
import { findInstalled, type Project } from "./project.ts";
import { type Flag, wordsOfFlag } from "./start_script.ts";

const TSCONFIG_FLAG = /^(--tsconfig|--project|-P)$/;

/**
 * Returns the arguments of Node.js before the script, if the runner is installed.
 *
 * @param globalCommand The runner's command in the PATH.
 */
type Runner = (
  project: Project,
  flags: readonly Flag[],
  globalCommand?: string,
) => string[] | undefined;

/** The supported runners, by the names of their packages. */
export const RUNNERS: Readonly<Record<string, Runner>> = {
  // The command tsx opens a socket, which virtual time refuses, so only its loader is used.
  "tsx"(project, flags, globalCommand) {
    let loader = findInstalled(project, "tsx/dist/loader.mjs");
    if (globalCommand) {
      loader ??= join(realpathSync(globalCommand), "../loader.mjs");
    }
    if (!loader || !isFile(loader)) return undefined;
    const keptFlags = flags.filter(([name]) =>
      !/^--(tsconfig|no-cache)$/.test(name)
    );
    return [
      "--import",
      pathToFileURL(loader).href,
      ...keptFlags.flatMap(wordsOfFlag),
    ];
  },
  "ts-node"(project, flags) {
    const command = findInstalled(project, "ts-node/dist/bin.js");
    if (command === undefined) return undefined;
    if (!project.isModule) {
      const keptFlags = flags.filter(([name]) => name !== "--esm");
      return [command, "--transpile-only", ...keptFlags.flatMap(wordsOfFlag)];
    }
    const loader = pathToFileURL(join(command, "../../esm.mjs")).href;
    const keptFlags = flags.filter(([name]) => /^(-r|--require)$/.test(name));
    return [
      "--no-warnings",
      "--loader",
      loader,
      ...keptFlags.flatMap(wordsOfFlag),
    ];
  },
};

/**
 * Returns the variables that name a project's settings. Tools look for the
 * settings in the working directory, but a node starts elsewhere.
 */
export function settingsOf(
  { folder }: Project,
  flags: readonly Flag[],
): Record<string, string> {
  const [, chosen] = flags.find(([name]) => TSCONFIG_FLAG.test(name)) ?? [];
  const config = chosen ?? findTrusted(folder, "tsconfig.json");
  const settings = {
    TS_NODE_TRANSPILE_ONLY: "true",
    DOTENV_CONFIG_PATH: join(folder, ".env"),
  };
  if (!config) return settings;
  return { TSX_TSCONFIG_PATH: config, TS_NODE_PROJECT: config, ...settings };
}
