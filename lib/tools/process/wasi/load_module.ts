/**
 * Compiles a WebAssembly file, and checks that it is a program for WASI preview
 * 1.
 */
import { readFileSync, statSync } from "node:fs";
import { errorMessage } from "../../../util/describe_error.ts";
import { HOLD_IMPORT } from "../../languages/runtime.ts";
import { allAdvice } from "../../languages/runtimes.ts";
import { MachineError } from "../machine.ts";
import { HOST_CALLS } from "./host_calls.ts";

/** This byte of the header is 0 in a module, and 1 in a component. */
const LAYER_OFFSET = 6;

/**
 * Imports that Gyre doesn't provide, as "module.name". The first match counts.
 */
const REFUSED_IMPORTS: readonly { pattern: RegExp; problem: string }[] = [
  ...allAdvice("browserBuild").map(({ imports, fix }) => ({
    pattern: imports,
    problem: `is built for browsers: ${fix}`,
  })),
  {
    pattern: /^wasi\.thread.spawn$/,
    problem:
      "uses threads, which WASI preview 1 doesn't have: build it without them, or test a native build",
  },
  {
    // Libraries import the four calls of preview 1 without using them. Others
    // are extensions, such as "sock_open".
    pattern: /^wasi_snapshot_preview1\.sock_(?!(accept|recv|send|shutdown)$)/,
    problem: "uses network sockets, but a node may only use stdin and stdout",
  },
];

/**
 * The latest module. It keeps the machine code that V8 has optimized in earlier
 * runs.
 */
let latest: { key: string; module: WebAssembly.Module } | undefined;

/**
 * Returns the compiled program of a file.
 *
 * @throws {MachineError} The file is no program for WASI preview 1.
 */
export function loadModule(path: string): WebAssembly.Module {
  const { size, mtimeMs } = statSync(path);
  const key = `${size} ${mtimeMs} ${path}`;
  if (latest?.key === key) return latest.module;
  const module = compile(path);
  const problem = problemWith(module);
  if (problem !== undefined) throw new MachineError(`${path} ${problem}`);
  latest = { key, module };
  return module;
}

function compile(path: string): WebAssembly.Module {
  const bytes = readFileSync(path);
  if (bytes[LAYER_OFFSET] === 1) {
    throw new MachineError(
      `${path} is a WebAssembly component: build it for WASI preview 1 (wasip1) instead`,
    );
  }
  try {
    return new WebAssembly.Module(bytes);
  } catch (error) {
    const reason = errorMessage(error).replace("WebAssembly.Module(): ", "");
    throw new MachineError(`${path} is not valid WebAssembly: ${reason}`);
  }
}

function problemWith(module: WebAssembly.Module): string | undefined {
  const imports = WebAssembly.Module.imports(module)
    .map((entry) => `${entry.module}.${entry.name}`);
  for (const { pattern, problem } of REFUSED_IMPORTS) {
    if (imports.some((name) => pattern.test(name))) return problem;
  }
  const isWasi = (name: string) => name.startsWith("wasi_snapshot_preview1.");
  const own = [HOLD_IMPORT.name, ...HOST_CALLS].map((name) =>
    `${HOLD_IMPORT.module}.${name}`
  );
  const foreign = imports.find((name) => !isWasi(name) && !own.includes(name));
  if (foreign !== undefined) {
    const fix = imports.some(isWasi) ? "" : ": build it for wasip1";
    return `imports ${foreign}, which is not part of WASI preview 1${fix}`;
  }
  const exports = WebAssembly.Module.exports(module).map(({ name }) => name);
  const missing = ["_start", "memory"].find((name) => !exports.includes(name));
  if (missing === undefined) return undefined;
  return `doesn't export ${missing}: build it as a program for wasip1, not as a library`;
}
