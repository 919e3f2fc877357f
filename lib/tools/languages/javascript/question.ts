/** Asks Node.js, Deno or Bun for its path and its environment, through a shim. */
import type { Question } from "../runtime.ts";

/** Prints the answer. */
const ANSWER = `
const variables = Object.entries(process.env).map((pair) => pair.join("="));
process.stdout.write(["", process.execPath, ...variables, ""].join("\\0"));
`;

/** The arguments with which each interpreter runs the code that follows them. */
const EVALUATE: ReadonlyMap<string, readonly string[]> = new Map([
  ["node", ["-e"]],
  ["deno", ["eval", "--no-config"]],
  // Bun would load the project's `.env`, which a node doesn't find.
  ["bun", ["--env-file=/dev/null", "-e"]],
]);

/** Returns the question for a command that starts one of these interpreters. */
export function questionFor(
  name: string,
  nodeArgs: readonly string[],
): Question | undefined {
  const evaluate = EVALUATE.get(name);
  return evaluate &&
    { interpreter: name, args: [...evaluate, ANSWER], nodeArgs };
}
