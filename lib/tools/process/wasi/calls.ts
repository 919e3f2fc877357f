/** The system calls that a WebAssembly program imports. */
import type { WASI } from "./shim.ts";

/** The implementations of the system calls, by name. */
export type Calls = WASI["wasiImport"];

/** Returns a system call that the library is known to have. */
export function callNamed(calls: Calls, name: string): Calls[string] {
  const call = calls[name];
  if (call === undefined) throw new Error(`the WASI library lacks ${name}`);
  return call;
}
