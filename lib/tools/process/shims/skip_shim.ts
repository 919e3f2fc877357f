/**
 * Replaces a version manager's shim with the interpreter that it starts. A shim
 * can take ten times as long as the interpreter, and would run for each node of
 * each seed.
 */
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import type { NodeCommand } from "../../languages/runtime.ts";
import { runtimeOfSource } from "../../languages/runtimes.ts";
import { isFile, nearestWith } from "../../languages/shared/folders.ts";
import { isWindows } from "../../system/system.ts";
import { askThroughShim } from "./ask.ts";
import { followFirstLine } from "./first_line.ts";

/** The files with which a project may select a version of its interpreter. */
export const VERSION_FILES: readonly string[] = [
  ".python-version",
  ".ruby-version",
  ".node-version",
  ".tool-versions",
  "mise.toml",
  ".mise.toml",
  "mise.local.toml",
  "package.json",
  "pyproject.toml",
];

/** A command that starts an interpreter without its shim. */
export interface DirectCommand extends NodeCommand {
  /**
   * Whether the shim selects another interpreter in the temporary folder, where
   * Maelstrom starts its nodes.
   */
  dependsOnFolder: boolean;
}

/**
 * Returns the command that a node's shim would start in the node's project.
 * Returns `undefined` if the command must stay as it is: it has no shim, or
 * that fails, and each node should report the error.
 *
 * @param path The program that the user has named.
 */
export function skipShim(
  command: NodeCommand,
  path: string,
): DirectCommand | undefined {
  if (isWindows) return undefined;
  const scriptFolder = dirname(findScript(path, command.args));
  const project = [scriptFolder, "."]
    .find((folder) => nearestWith(folder, VERSION_FILES));
  const direct = resolveIn(project ?? scriptFolder, command);
  if (direct === undefined) return undefined;
  const elsewhere = project ? resolveIn(tmpdir(), command) : direct;
  return { ...direct, dependsOnFolder: elsewhere?.bin !== direct.bin };
}

/** Returns the node's script. That is an argument if the user has named an interpreter. */
function findScript(path: string, args: readonly string[]): string {
  const isSource = (word: string) => runtimeOfSource(word) && isFile(word);
  return [path, ...args].find(isSource) ?? path;
}

function resolveIn(
  folder: string,
  command: NodeCommand,
): NodeCommand | undefined {
  const interpreted = followFirstLine(command);
  return askThroughShim(command, folder) ??
    (interpreted && askThroughShim(interpreted, folder));
}
