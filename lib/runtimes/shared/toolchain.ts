/** Runs the user's compilers. */
import { execFile, spawnSync } from "node:child_process";
import { relative } from "node:path";
import process from "node:process";
import { UsageError } from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import type { Source } from "../runtime.ts";

/** A tool has refused the source. */
export class BuildFailure extends Error {
  /** The tool's own words. */
  readonly output: string;

  constructor(tool: string, output: string) {
    super(tool);
    this.output = output;
  }
}

/** The program that `--bin` names can't be used. */
export class ProgramError extends UsageError {
  constructor(problem: string) {
    super(`--bin: ${problem}`);
  }
}

/** A source has no program, or several. */
export class NotOneProgram extends ProgramError {}

/** A source has errors. */
export class UnbuiltProgram extends ProgramError {
  /** The compiler's own words. */
  readonly output: string;

  constructor(problem: string, output: string) {
    super(problem);
    this.output = output;
  }
}

type Command = readonly [string, ...string[]];
type Variables = Readonly<Record<string, string>>;

/** The end of a tool. `error` means that it could not be started. */
interface ToolExit {
  error?: Error | undefined;
  status: number | null;
  stdout: string;
  stderr: string;
}

/**
 * Runs a tool in the source's folder, whose files may choose its version and settings.
 *
 * @returns Its stdout.
 * @throws {BuildFailure | ProgramError} It fails, or is not installed.
 */
export async function runTool(
  source: Source,
  [tool, ...args]: Command,
  env: Variables = {},
): Promise<string> {
  const exit = await new Promise<ToolExit>((resolve) => {
    execFile(
      tool,
      args,
      optionsFor(source, env),
      (error, stdout, stderr) =>
        resolve({
          error: typeof error?.code === "string" ? error : undefined,
          status: error ? 1 : 0,
          stdout,
          stderr,
        }),
    ).stdin?.end();
  });
  return outputOf(source, tool, exit);
}

/** Runs a tool as {@linkcode runTool} does, but blocks until it has ended. */
export function runToolSync(source: Source, [tool, ...args]: Command): string {
  return outputOf(source, tool, spawnSync(tool, args, optionsFor(source)));
}

function optionsFor(
  { folder }: Source,
  env: Variables = {},
): {
  cwd: string;
  env: NodeJS.ProcessEnv;
  encoding: "utf8";
  maxBuffer: number;
} {
  return {
    cwd: folder,
    env: { ...process.env, PWD: folder, ...env },
    encoding: "utf8",
    maxBuffer: 1 << 28,
  };
}

function outputOf(
  { typed }: Source,
  tool: string,
  { error, status, stdout, stderr }: ToolExit,
): string {
  if (status === 0) return stdout;
  if (!error) throw new BuildFailure(tool, stderr.trimEnd());
  const problem = "code" in error && error.code === "ENOENT"
    ? "is not in the PATH"
    : `can't be started (${error.message})`;
  throw new ProgramError(
    `${typed} is source code, but ${tool} ${problem}: install it, or name a program that is already built`,
  );
}

/**
 * Returns the only one of a source's programs.
 *
 * @param paths The path with which `--bin` would name each program.
 * @throws {NotOneProgram} There are none, or several.
 */
export function onlyProgram(
  { typed }: Source,
  paths: readonly string[],
): string {
  if (paths.length === 1) return paths[0]!;
  const names = paths.map((path) => quoted(relative(".", path) || ".")).sort();
  throw new NotOneProgram(
    paths.length === 0
      ? `${typed} has no program: name the folder or the file with the function main`
      : `${typed} has ${paths.length} programs: name one of ${
        names.join(", ")
      }`,
  );
}
