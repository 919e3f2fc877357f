/** Commands that Gyre prints for the user to run. */
import { quoted } from "../../util/shell.ts";

/**
 * Joins the words of a command for a shell. If npx started Deno, the command
 * uses npx too, because `deno` may not be on the PATH.
 */
export function typedCommand(
  [program, ...args]: readonly string[],
  { env, versions }: Pick<NodeJS.Process, "env" | "versions">,
): string {
  const words = program === "deno" && env["npm_command"] === "exec"
    ? ["npx", "-y", `deno@${versions["deno"]}`]
    : [quoted(program!)];
  return [...words, ...args.map(quoted)].join(" ");
}
