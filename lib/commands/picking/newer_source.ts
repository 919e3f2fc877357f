/** Keeps Gyre from testing an old build when it could start the source. */
import { join, relative, resolve } from "node:path";
import { ProgramError } from "../../tools/languages/shared/program_errors.ts";
import { resolveProgram, staleBuildOf } from "../program/program.ts";

/**
 * Replaces an old build that Gyre has picked with its source, if Gyre can start
 * that. A build that the user has named with `--bin` stays.
 */
export function preferNewerSource(
  program: string,
  bin: string,
  warn: (text: string) => void,
): string {
  if (program === bin) return program;
  const sourcePath = staleBuildOf(resolve(program))?.source;
  if (!sourcePath) return program;
  const source = join(bin, relative(bin, sourcePath));
  if (!canStart(source)) return program;
  warn(`${program} is out of date, so Gyre tests ${source}`);
  return source;
}

function canStart(path: string): boolean {
  try {
    resolveProgram(path, []);
    return true;
  } catch (error) {
    if (error instanceof ProgramError) return false;
    throw error;
  }
}
