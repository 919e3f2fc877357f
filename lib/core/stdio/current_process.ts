/** Selects the current runtime. */
import * as deno from "./deno.ts";
import type { Process } from "./runtime.ts";

let known: Process | undefined = "Deno" in globalThis ? deno : undefined;

/** Returns the functions of the current runtime. Only the first call in Node.js leaves the current turn of the event loop. */
export async function currentProcess(): Promise<Process> {
  return known ??= await import("./node.ts");
}
