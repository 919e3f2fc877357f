import { assertEquals } from "@std/assert";
import { outcome } from "./outcome.ts";
import { root } from "./root.ts";

/** Runs a program, by default in the checkout, and returns its stdout. Fails if the exit code is not 0. */
export async function succeed(
  command: readonly [string, ...string[]],
  cwd: string | URL = root,
  input = "",
): Promise<string> {
  const { code, stdout, stderr } = await outcome(command, { cwd, input });
  assertEquals(code, 0, `${command.join(" ")}: ${stdout}${stderr}`);
  return stdout;
}
