/** The commands that Gyre prints for the user to run. */
import { assertEquals } from "@std/assert";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";

const module = new URL(
  "../../../lib/commands/suggestions/typed_command.ts",
  import.meta.url,
);

test("a printed command starts Deno through npx if the user did", async () => {
  const code = `import { typedCommand } from "${module}";
    console.log(typedCommand(["deno", "run", "my gyre.js"], process));`;
  const printed = async (npm_command: string) =>
    (await outcome([Deno.execPath(), "eval", code], { env: { npm_command } }))
      .stdout;
  assertEquals(await Promise.all(["", "exec"].map(printed)), [
    `deno run ${quoted("my gyre.js")}\n`,
    `npx -y deno@${Deno.version.deno} run ${quoted("my gyre.js")}\n`,
  ]);
});
