/** Joins the words of a suggested command for the user's shell. */
import { quoted } from "../../tools/util/shell.ts";

/**
 * Joins the words that start Gyre. If npx started Deno, the command uses npx
 * too, because `deno` may not be on the PATH.
 */
export function typedCommand(
  words: readonly string[],
  { env, versions }: Pick<NodeJS.Process, "env" | "versions">,
): string {
  const [program, ...args] = words;
  const isDenoFromNpx = program === "deno" && env["npm_command"] === "exec";
  if (!isDenoFromNpx) return words.map(quoted).join(" ");
  return shellCommand(`npx -y deno@${versions["deno"]}`, args);
}

/**
 * Appends arguments to a command.
 *
 * @param start A result of {@linkcode typedCommand}. It is not quoted again.
 */
export function shellCommand(start: string, args: readonly string[]): string {
  return [start, ...args.map(quoted)].join(" ");
}
