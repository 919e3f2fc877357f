/**
 * Protects the simulator's worker from a user's module that acts like a
 * program.
 */
import process from "node:process";
import { currentProcess } from "../../../core/stdio/current_process.ts";

/**
 * Prevents modules from ending the process or reading its stdin. A module tries
 * that if it starts serving its node as soon as it is loaded.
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
  const refuseRead = () => refuse("reads stdin");
  const { Deno: deno } = globalThis as { Deno?: { stdin: object } };
  const [name, runtime] = deno ? ["Deno", deno] : ["process", process];
  Object.assign(runtime, {
    exit: (code = 0) => refuse(`calls ${name}.exit(${code})`),
  });
  if (!deno) Object.defineProperty(process, "stdin", { get: refuseRead });
  // In Node.js, Gyre's library reads through its own wrapper of stdin.
  const stdin = deno ? deno.stdin : (await currentProcess()).stdin;
  Object.defineProperties(stdin, {
    read: { value: refuseRead },
    readable: { get: refuseRead },
  });
}
