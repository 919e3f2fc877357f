/** A checkout builds its assets on demand. `tests/end_to_end/npm/commands.system.ts` uses the built ones. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync } from "node:fs";
import { CONFIG_FILES, root } from "../../support/root.ts";
import { Project } from "../../support/project.ts";
import { test } from "../../support/permissions.ts";

test("assets: a checkout reuses one until a source changes, and reports a failed build in one line", async () => {
  await using checkout = new Project();
  // Without the playground's sources, a build fails.
  for (
    const name of [
      "lib",
      "scripts",
      "main.ts",
      "package.json",
      ...CONFIG_FILES,
    ]
  ) {
    cpSync(new URL(name, root), `${checkout.dir}/${name}`, { recursive: true });
  }
  await checkout.setUpCopy(".");
  Deno.mkdirSync(`${checkout.dir}/dist`);
  checkout.write("dist/playground.html", "built before");
  const write = () =>
    checkout.deno(
      "run --quiet -A main.ts playground --build --output page".split(" "),
    );
  assertEquals((await write()).code, 0);
  assertEquals(checkout.read("page"), "built before");

  const later = new Date(Date.now() + 60_000);
  Deno.utimeSync(`${checkout.dir}/lib/core/node/node.ts`, later, later);
  const { code, stderr } = await write();
  assertEquals(code, 1);
  assert(
    /^gyre playground: can't build dist\/playground.html: .+\n$/.test(stderr),
    stderr,
  );
});

test("assets: a checkout reads a current player without its build script", async () => {
  await using checkout = new Project();
  cpSync(new URL("lib", root), `${checkout.dir}/lib`, { recursive: true });
  checkout.write(
    "read.ts",
    `import { readAsset } from "./lib/tools/process/assets.ts";
    console.log(readAsset("player.txt").toString());`,
  );
  Deno.mkdirSync(`${checkout.dir}/dist`);
  checkout.write("dist/player.txt", "built before");
  const read = () => checkout.deno(["run", "--quiet", "-A", "read.ts"]);
  assertEquals((await read()).stdout, "built before\n");

  const later = new Date(Date.now() + 60_000);
  Deno.utimeSync(`${checkout.dir}/lib/core/node/node.ts`, later, later);
  assertStringIncludes((await read()).stderr, "can't build dist/player.txt");
});
