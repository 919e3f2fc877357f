/**
 * Loads the functions of kernel32.dll that Windows job objects need: through
 * Deno's FFI, or through the Koffi addon in Node.js.
 */
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { LIB_URL } from "../util/installation.ts";

/**
 * The type of each function's result, followed by the types of its parameters.
 * A result of 0 means that the call has failed.
 */
const SIGNATURES = {
  CreateJobObjectW: ["usize", "buffer", "buffer"],
  SetInformationJobObject: ["i32", "usize", "i32", "buffer", "u32"],
  QueryInformationJobObject: ["i32", "usize", "i32", "buffer", "u32", "buffer"],
  AssignProcessToJobObject: ["i32", "usize", "usize"],
  TerminateJobObject: ["i32", "usize", "u32"],
  OpenProcess: ["usize", "u32", "i32", "u32"],
  QueryFullProcessImageNameW: ["i32", "usize", "u32", "buffer", "buffer"],
  CloseHandle: ["i32", "usize"],
} as const;

/**
 * The JavaScript type for each native type in a signature. A handle is a
 * `usize`.
 */
interface Values {
  usize: bigint;
  i32: number;
  u32: number;
  buffer: ArrayBufferView | null;
}
type Type = keyof Values;
/** Turns an entry of `SIGNATURES` into the type of a function. */
type FunctionOf<Signature> = Signature extends
  readonly [infer Result extends Type, ...infer Parameters extends Type[]] ? (
    ...args: { [At in keyof Parameters]: Values[Parameters[At]] }
  ) => Values[Result]
  : never;

export type Kernel32 = {
  [Name in keyof typeof SIGNATURES]: FunctionOf<typeof SIGNATURES[Name]>;
};

/**
 * Binds a native function of the library, and returns it as a JavaScript
 * function.
 */
type Binder = (name: string, result: Type, parameters: Type[]) => unknown;

const LIBRARY = "kernel32.dll";
const KOFFI_TYPES: Readonly<Record<Type, string>> = {
  usize: "uintptr_t",
  i32: "int32_t",
  u32: "uint32_t",
  buffer: "void *",
};

/** The cached result of the first attempt to load, including a failed one. */
let loaded: { api: Kernel32 | undefined } | undefined;

/**
 * Loads the library once. Returns `undefined` if Deno lacks the FFI permission,
 * or if Node.js can't load Koffi.
 */
export function loadKernel32(): Kernel32 | undefined {
  if (loaded === undefined) {
    const bind = "Deno" in globalThis
      ? createDenoBinder()
      : createKoffiBinder();
    loaded = { api: bind ? bindAll(bind) : undefined };
  }
  return loaded.api;
}

function bindAll(bind: Binder): Kernel32 {
  const functions = Object.entries(SIGNATURES).map((
    [name, [result, ...parameters]],
  ) => [name, bind(name, result, parameters)]);
  return Object.fromEntries(functions);
}

function createDenoBinder(): Binder | undefined {
  const { state } = Deno.permissions.querySync({ name: "ffi" });
  if (state !== "granted") return undefined;
  return (name, result, parameters) =>
    Deno.dlopen(LIBRARY, { call: { name, result, parameters } }).symbols.call;
}

/**
 * Loads Koffi, whose build for x86-64 is in the package of the commands.
 */
function createKoffiBinder(): Binder | undefined {
  try {
    const require = createRequire(import.meta.url);
    const koffi = require(fileURLToPath(new URL("assets/koffi.node", LIB_URL)));
    const library = koffi.load(LIBRARY);
    return (name, result, parameters) =>
      library.func(
        name,
        KOFFI_TYPES[result],
        parameters.map((type) => KOFFI_TYPES[type]),
      );
  } catch {
    // The addon may be missing, blocked, or built for another processor. In
    // each case, these calls are unavailable.
    return undefined;
  }
}
