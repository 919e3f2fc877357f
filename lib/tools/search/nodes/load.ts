/** Loads a user's module for `--node`. */
import process from "node:process";
import { pathToFileURL } from "node:url";
import type { SimulationOptions } from "../../../testing/sim/mod.ts";
import { currentProcess } from "../../../core/stdio/current_process.ts";
import { OptionError } from "../../../util/option_error.ts";

/** Matches the scheme of a URL. A single letter would be a drive on Windows. */
const SCHEME = /^[a-z]{2,}:/;

/** The exports of a node's module. */
export interface NodeModule {
  setUp: SimulationOptions["setUp"];
  /** A workload or its name. `--workload` takes precedence. */
  workload: string | SimulationOptions["workload"];
  /** The nodes that may crash: see {@linkcode SimulationOptions.crashes}. */
  crashes: SimulationOptions["crashes"];
}

/** Returns the URL for the value of `--node`, which is a path or a URL. */
export function toModuleUrl(node: string): string {
  return SCHEME.test(node) ? node : pathToFileURL(node).href;
}

/**
 * Loads a module that exports a set-up function for nodes, as `setUp` or as the
 * default export.
 *
 * @throws {Error} The module can't be loaded, or has no such function.
 */
export async function load(url: string): Promise<NodeModule> {
  const module = await import(url);
  const setUp = module.setUp ?? module.default;
  const { workload, crashes } = module;
  if (typeof setUp === "function") return { setUp, workload, crashes };
  throw new Error(
    "it must export a function 'setUp', such as export function setUp(node) { node.on(…) }",
  );
}

/**
 * Prevents modules from ending the process and reading its stdin, as a module does
 * that serves its node when it is loaded.
 *
 * @param refused Called with the problem and the fix. It must not return.
 */
export async function forbidProcess(
  refused: (why: string) => never,
): Promise<void> {
  const refuse = (tried: string) =>
    refused(
      `${tried}, which is impossible in a simulation: start the node under 'if (import.meta.main) { … }', or name the file that exports 'setUp'`,
    );
  const reads = () => refuse("reads stdin");
  const { Deno: deno } = globalThis as { Deno?: { stdin: object } };
  const [name, runtime] = deno ? ["Deno", deno] : ["process", process];
  Object.assign(runtime, {
    exit: (code = 0) => refuse(`calls ${name}.exit(${code})`),
  });
  if (!deno) Object.defineProperty(process, "stdin", { get: reads });
  Object.defineProperties(deno?.stdin ?? (await currentProcess()).stdin, {
    read: { value: reads },
    readable: { get: reads },
  });
}

/** The flags of options that only the library can check, because they depend on the seed or the trace. */
const FLAGS: Readonly<Record<string, string>> = {
  onlyFaults: "--only-faults",
  onlyOperations: "--only-ops",
  lanes: "--only-nodes",
};

/** Describes the library's error about such an option, with its flag. */
export function usageText(error: unknown): string | undefined {
  return error instanceof OptionError
    ? `${FLAGS[error.option]} ${error.problem}`
    : undefined;
}
