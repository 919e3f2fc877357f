/** Times one command of Gyre. */
import { fileURLToPath } from "node:url";
import { outcome } from "../tests/support/outcome.ts";
import { withChildrenCpu } from "./cpu.ts";

/** The `main.ts` of this checkout. */
export const MAIN: string = fileURLToPath(
  new URL("../main.ts", import.meta.url),
);

/** Options of {@linkcode timeGyre}. */
export interface TimingOptions {
  /** The `main.ts` of the checkout to run. The default is {@linkcode MAIN}. */
  main?: string;
  /** Further options of `deno run`. */
  denoFlags?: readonly string[];
  env?: Record<string, string>;
  /** The text of the files in the command's folder, by name. */
  files?: Record<string, string>;
  /** The expected exit codes. The default is 0 alone. */
  codes?: readonly number[];
}

/** The cost and the output of a command. */
export interface Timing {
  /** The wall time. */
  seconds: number;
  /** The user and system time of Gyre and of all processes that it has started. */
  cpuMs: number;
  stdout: string;
  stderr: string;
}

/**
 * Runs a command in a temporary folder.
 *
 * @throws The command has ended with an unexpected exit code.
 */
export async function timeGyre(
  args: readonly string[],
  { main = MAIN, denoFlags = [], env = {}, files = {}, codes = [0] }:
    TimingOptions = {},
): Promise<Timing> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-gyre-" });
  try {
    for (const [name, text] of Object.entries(files)) {
      Deno.writeTextFileSync(`${cwd}/${name}`, text);
    }
    const words = ["run", "-A", ...denoFlags, main, ...args];
    const start = performance.now();
    const { result: { code, stdout, stderr }, cpuMs } = await withChildrenCpu(
      () => outcome([Deno.execPath(), ...words], { cwd, env }),
    );
    const seconds = (performance.now() - start) / 1000;
    if (!codes.includes(code)) {
      throw new Error(
        `gyre ${args.join(" ")} exited with ${code}, not ${
          codes.join(" or ")
        }:\n${stdout}${stderr}`,
      );
    }
    return { seconds, cpuMs, stdout, stderr };
  } finally {
    Deno.removeSync(cwd, { recursive: true });
  }
}
