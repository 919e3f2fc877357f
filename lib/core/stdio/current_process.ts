/** Selects the current runtime. */
import * as deno from "./deno.ts";
import type { Process } from "./runtime.ts";

let cachedProcess: Process | undefined = "Deno" in globalThis
  ? deno
  : undefined;

/**
 * Returns the streams, signals and event loop of the current runtime. Outside Deno,
 * the first call has to load a module. All other calls resolve at once.
 */
export async function currentProcess(): Promise<Process> {
  cachedProcess ??= await import("./node.ts");
  return cachedProcess;
}
