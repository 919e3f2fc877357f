/** A temporary repository with nodes in JavaScript, in which `gyre` runs. */
import { fileURLToPath } from "node:url";
import { type Outcome, outcome } from "../outcome.ts";
import { root } from "../root.ts";

export const GYRE = [
  Deno.execPath(),
  ...["run", "--quiet", "-A", fileURLToPath(new URL("main.ts", root))],
] as const;

/**
 * Returns a node's source. It needs a `deno.json` beside it.
 *
 * @param fields The code of an object with the fields of a reply. It can use `body`, `me` and `count`.
 */
export function nodeWith(fields: string): string {
  return `import { createInterface } from "node:readline";
import process from "node:process";
let count = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest: me, body } = JSON.parse(line);
  const fields = body.type === "init" ? {} : ${fields};
  const reply = { type: body.type + "_ok", ...fields, in_reply_to: body.msg_id };
  console.log(JSON.stringify({ src: me, dest: src, body: reply }));
}
`;
}

export const ECHO = nodeWith("{ echo: body.echo }");
export const UNIQUE_IDS = nodeWith("{ id: me + count++ }");
export const DUPLICATE_IDS = nodeWith("{ id: count++ }");

export function gyreIn(
  cwd: string,
  line: string,
  env: Record<string, string> = {},
): Promise<Outcome> {
  return outcome([...GYRE, ...line.split(" ")], { cwd, env });
}
