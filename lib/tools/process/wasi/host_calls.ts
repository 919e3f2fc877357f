/**
 * Gyre's additions to WASI. A program imports them if Gyre has built it in
 * place of a native one.
 */
import { Buffer } from "node:buffer";
import process from "node:process";
import { HOLD_IMPORT, type Variables } from "../../languages/runtime.ts";
import type { Scheduler } from "./scheduler.ts";

/** The names of the additional functions. */
export const HOST_CALLS = ["getpid", "getenv", "dial"] as const;

/**
 * Whether Gyre has built a module in place of a native program. Only such a
 * module imports `getenv`.
 */
export function replacesNative(module: WebAssembly.Module): boolean {
  return WebAssembly.Module.imports(module).some(({ module: from, name }) =>
    from === HOLD_IMPORT.module && name === "getenv"
  );
}

/**
 * Creates the functions that a module imports from Gyre, beyond those of WASI.
 *
 * @param env The variables that override the user's.
 */
export function hostCalls(
  pid: number,
  env: Variables,
  scheduler: Scheduler,
  memory: () => ArrayBufferLike,
): Record<typeof HOST_CALLS[number], (...args: number[]) => unknown> {
  const bytes = (at: number, size: number) => Buffer.from(memory(), at, size);
  const variables = new Map(Object.entries({ ...process.env, ...env }));
  return {
    getpid: () => pid,
    /**
     * Returns the value's size, or -1. Variables come one by one, so that
     * unused ones can't change a run.
     */
    getenv(nameAddress, nameSize, valueAddress, valueSize) {
      const value = variables.get(bytes(nameAddress, nameSize).toString());
      if (value === undefined) return -1;
      Buffer.from(value).copy(bytes(valueAddress, valueSize));
      return Buffer.byteLength(value);
    },
    dial: (at, size) => scheduler.dial(bytes(at, size)),
  };
}
