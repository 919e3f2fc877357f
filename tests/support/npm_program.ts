/** Other runtimes for tests, from their makers' npm packages. */
import { tmpdir } from "node:os";
import { outcome } from "./outcome.ts";

/** The oldest Deno that Gyre supports. */
export const OLD_DENO = "deno@2.7.11";

/**
 * Installs Deno, Node.js or Bun, and returns the path of its program.
 *
 * @param name The package, such as "node@26".
 */
export async function npmProgram(name: string): Promise<string> {
  const [program] = name.split("@") as [string];
  const npx = Deno.build.os === "windows" ? "npx.cmd" : "npx";
  const print = program === "deno" ? ["eval", "-p"] : ["-p"];
  const { code, stdout, stderr } = await outcome(
    [npx, "-y", "-p", name, program, ...print, "process.execPath"],
    { cwd: tmpdir() }, // in the checkout, npx would read its package.json
  );
  if (code !== 0) throw new Error(`npx can't install ${name}: ${stderr}`);
  return stdout.trim().split("\n").at(-1)!;
}
