/** Loads a user's module for `--node`. */
import process from "node:process";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { isOwnFile, pathOf } from "../../languages/shared/own_files.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { SimulationOptions } from "../../../testing/sim/mod.ts";
import { currentProcess } from "../../../core/stdio/current_process.ts";
import { OptionError } from "../../../util/option_error.ts";

/** The exports of a node's module. */
export interface NodeModule {
  setUp: SimulationOptions["setUp"];
  /** A workload or its name. `--workload` takes precedence. */
  workload: string | SimulationOptions["workload"];
  /** The nodes that may crash: see {@linkcode SimulationOptions.crashes}. */
  crashes: SimulationOptions["crashes"];
}

/** Returns the URL for the value of `--node`, which is a path or a URL. */
export function urlOf(node: string): string {
  return /^[a-z]{2,}:/.test(node) ? node : pathToFileURL(node).href;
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

/** Formats an error. Its stack contains only the frames in the user's modules. */
export function errorText(error: unknown): string {
  const { stack } = error as { stack?: unknown };
  if (typeof stack !== "string") return String(error);
  const text = stack.split("\n").filter((line) => !FRAME.test(line));
  const shown = [...text, ...framesOf(stack)].join("\n");
  return stripVTControlCharacters(shown).replace(UNPARSED, "SyntaxError: ")
    .replace(NO_NAME, "");
}

/** Returns the frames of a stack that are in the user's modules. */
export function framesOf(stack: string): string[] {
  return stack.split("\n").filter((line) =>
    FRAME.test(line) && placeAt(line).length > 0
  ).map(inOriginal);
}

/** Returns the place in a frame of a stack, if that is in the user's modules. */
export function placeAt(frame: string): Place[] {
  const [, url, line] = PLACE.exec(inOriginal(frame)) ?? [];
  return url && isOwnFile(url) ? [{ file: pathOf(url), line: +line! }] : [];
}

/** Replaces the URL of a translated module. Its path has no colon after a drive's letter. */
function inOriginal(frame: string): string {
  return frame.replace(
    IN_COPY,
    (_, path: string) =>
      `file://${
        process.platform === "win32" ? path.replace(/^\/\w/, "$&:") : path
      }`,
  );
}

/** Returns the user's present calls, innermost first. */
export function ownCalls(): Place[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_CALLS;
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return String(stack).split("\n").flatMap(placeAt);
}

/** The start of syntax errors in Deno before 2.9. */
const UNPARSED = /^TypeError: The module's source code could not be parsed: /;
/** Error names that help nobody. Deno throws a TypeError if it can't load a module. */
const NO_NAME =
  /^Error: |^TypeError: (?=SyntaxError: |Module not found|Import )/;
/** The prefix of the temporary directory with translated modules. */
export const COPIES = "gyre-sim-";
/** Matches the URL of a translated module, which ends with the path of the original. */
const IN_COPY = RegExp(`file://.*?/${COPIES}\\w+(/.+)\\.mjs(?=:\\d)`);
const FRAME = /^\s+at /;
const PLACE = /(file:\/\/.+?):(\d+):\d+\)?$/;
const MAX_CALLS = 40;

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
