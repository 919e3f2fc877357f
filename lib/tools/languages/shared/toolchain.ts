/**
 * Runs the user's compilers and other build tools.
 */
import { once } from "node:events";
import { relative, resolve } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import { interruptibly } from "../../system/interrupt.ts";
import { system } from "../../system/system.ts";
import { onAbort } from "../../../util/on_abort.ts";
import type { Source } from "../runtime.ts";
import { isFile } from "./folders.ts";
import { ProgramError } from "./program_errors.ts";

/** Matches a path before a line number: Go puts it at the start of a line, and Rust after an arrow. */
const ERROR_PATH = /^([ \t]*(?:--> |::: )?)([^:\n]+)(?=:\d)/gm;

/** A compiler or another build tool has failed. */
export class BuildFailure extends Error {
  /** The tool's error output. */
  readonly output: string;

  constructor(tool: string, output: string) {
    super(tool);
    this.output = output;
  }
}

/** A signal has ended a build tool. Gyre's command must end, too. */
export class InterruptedBuild extends Error {}

type Command = readonly [string, ...string[]];
type Variables = Readonly<Record<string, string>>;

/**
 * Runs a tool in the source's folder, whose files may choose its version and
 * settings.
 *
 * @param root The folder to which the paths in the tool's errors are relative.
 * @returns The tool's stdout.
 * @throws {BuildFailure | ProgramError | InterruptedBuild} The tool fails, is
 * not installed, or is ended by a signal.
 */
export async function runTool(
  { folder, typed }: Source,
  [tool, ...args]: Command,
  env: Variables = {},
  root: string = folder,
): Promise<string> {
  const options = { cwd: folder, env: { ...process.env, PWD: folder, ...env } };
  const [code, stdout, stderr] = await interruptibly(async (signal) => {
    const { child, streams } = system.spawn(tool, args, options);
    const exit = once(child, "exit").catch((error: NodeJS.ErrnoException) => {
      const problem = error.code === "ENOENT"
        ? "is not in the PATH"
        : `can't be started (${error.message})`;
      throw new ProgramError(
        `${typed} is source code, but ${tool} ${problem}: install it, or name a program that is already built`,
      );
    });
    // The tool hasn't started, so this throws the reason.
    if (child.pid === undefined) await exit;
    const tree = system.treeOf(child);
    onAbort(signal, () => tree.signal("SIGKILL"));
    streams.stdin.end();
    const outcome = await Promise.all([
      exit.then(([exitCode]) => exitCode),
      text(streams.stdout),
      text(streams.stderr),
    ]).finally(() => tree.release());
    if (signal.aborted) throw new InterruptedBuild();
    return outcome;
  });
  if (code === 0) return stdout;
  throw new BuildFailure(tool, withLocalPaths(stderr.trimEnd(), root));
}

/** Makes the paths in a compiler's errors relative to the working directory, so that editors can open them. */
function withLocalPaths(errors: string, root: string): string {
  return errors.replace(ERROR_PATH, (all, start: string, path: string) => {
    const file = resolve(root, path);
    return file !== resolve(path) && isFile(file)
      ? start + relative(".", file)
      : all;
  });
}
