/** Finds the command with which a project would start a script. */
import type { ScriptFile } from "../runtime.ts";
import { TYPESCRIPT_RUNNER } from "./flags.ts";
import type { Project } from "./project.ts";
import { parseCommand, type StartCommand } from "./start_script.ts";

/**
 * Returns the command that says how to start a script. That is the first of:
 *
 * 1. The project's "start" command, if it names the script.
 * 2. Another command of the project that names the script.
 * 3. The script's line with `#!`, if it names tsx or ts-node.
 * 4. The parts of the "start" command that also suit this script.
 */
export function findStartCommand(
  { path, named }: ScriptFile,
  project: Project,
): StartCommand | undefined {
  const { start = "", dev = "", ...others } = project.scripts;
  const parse = (text: string) => parseCommand(text, project.folder);
  const main = parse(start);
  if (main?.file === path) return main;

  const [first, ...rivals] = [dev, ...Object.values(others)]
    .flatMap((text) => parse(text) ?? [])
    .filter((command) => command.file === path && !isCheck(command));
  if (first) {
    // Several commands may choose different modes of one program with their variables.
    const env = rivals.length > 0 ? {} : first.env;
    return { ...first, args: [], env };
  }

  const firstLine = named.join(" ");
  if (TYPESCRIPT_RUNNER.test(firstLine)) return parse(firstLine);
  return main && adaptToScript(main, path);
}

/**
 * Adapts the command for another file to the script at `path`. The variables
 * stay. The runner and its flags stay only if both files are in one language.
 */
function adaptToScript(command: StartCommand, path: string): StartCommand {
  const isSameLanguage =
    isTypeScriptFile(command.file ?? "") === isTypeScriptFile(path);
  return isSameLanguage
    ? { ...command, args: [] }
    : { ...command, args: [], runner: "", flags: [] };
}

/** Whether a script has the extension ".ts", ".mts" or ".cts". */
export function isTypeScriptFile(path: string): boolean {
  return path.endsWith("ts");
}

/** Whether a command only tests or checks its file. */
function isCheck({ flags }: StartCommand): boolean {
  return flags.some(([name]) => /^--(test|check)/.test(name));
}
