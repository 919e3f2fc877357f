/**
 * Runs one of the nodes on stdin and stdout:
 * `deno run -A tests/verdicts/main.ts echo/extra-field`.
 */
import { run } from "../../lib/stdio/mod.ts";
import { BY_NAME } from "./variants.ts";

const [name = "", ...args] = Deno.args;
const variant = BY_NAME.get(name);
if (variant === undefined) {
  console.error(
    `there is no node '${name}': there are ${[...BY_NAME.keys()].join(", ")}`,
  );
  Deno.exit(2);
}
Deno.exit(await run(variant.setUp, { name, args }));
