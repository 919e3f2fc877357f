/** Type checks code that uses the library, without checking the library again. */
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import config from "../../deno.json" with { type: "json" };
import { type Outcome, outcome } from "./outcome.ts";
import { temporaryFolder } from "./permissions.ts";
import { root } from "./root.ts";

/**
 * Runs `deno check` on files that import `@gyre/node`. That is a copy of `lib/`
 * with the same types, in which the compiler looks for no errors. This saves most
 * of the time, and the check `types` finds those errors.
 */
export function typeCheck(files: readonly string[]): Promise<Outcome> {
  const copy = temporaryFolder();
  for (const name of ["lib", "vendor"]) {
    cpSync(new URL(name, root), join(copy, name), { recursive: true });
  }
  const lib = join(copy, "lib");
  for (const name of readdirSync(lib, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".ts")) continue;
    const path = join(lib, name);
    const source = Deno.readTextFileSync(path).replace(/^#!.*/, "");
    Deno.writeTextFileSync(path, `// @ts-nocheck\n${source}`);
  }
  const configFile = join(copy, "deno.json");
  Deno.writeTextFileSync(
    configFile,
    JSON.stringify({ ...config, workspace: undefined }),
  );
  return outcome(
    [Deno.execPath(), "check", `--config=${configFile}`, ...files],
    { cwd: copy, env: { NO_COLOR: "1" } },
  );
}
