/** Commands that Gyre prints for the user to run. */
import { quoted } from "../../util/shell.ts";

/**
 * Joins the words of a command for a shell. If npx started Deno, the command
 * uses npx too, because `deno` may not be on the PATH.
 */
export function typedCommand(
  words: readonly string[],
  { env, versions }: Pick<NodeJS.Process, "env" | "versions">,
): string {
  const [program, ...args] = words;
  const isDenoFromNpx = program === "deno" && env["npm_command"] === "exec";
  if (!isDenoFromNpx) return words.map(quoted).join(" ");
  return [`npx -y deno@${versions["deno"]}`, ...args.map(quoted)].join(" ");
}
