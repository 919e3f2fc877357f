/** The contents of the npm package, without building it. `tests/npm/` uses the built one. */
import { assert, assertEquals } from "@std/assert";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { readPackage } from "../../lib/commands/new/package.ts";
import { EXPORTS } from "../../lib/util/installation.ts";
import { root } from "../process.ts";

/** Matches the target of a link or of a link's definition, without its anchor. */
const LINK = /(?:\]\(|^\[[^\]]+\]: )([^)#\s]+)/gm;

Deno.test("the npm package has the docs, and every file that they link to", () => {
  const files = readPackage(fileURLToPath(root), config.version);
  assert(files.has("docs/getting-started.md"));
  const paths = [...files.keys()];
  const dead = paths.filter((path) => path.endsWith(".md")).flatMap((page) =>
    Array.from(String(files.get(page)).matchAll(LINK), ([, link]) => link!)
      .filter((link) => !/^[a-z]+:/.test(link))
      .map((link) => posix.join(posix.dirname(page), link).replace(/\/$/, ""))
      .filter((to) => !paths.some((path) => `${path}/`.startsWith(`${to}/`)))
      .map((to) => `${page} links to ${to}`)
  );
  assertEquals(dead, [], `add to "files" in package.json: ${dead.join(", ")}`);
});

Deno.test("simulated nodes and new projects can import every module that deno.json exports", () => {
  const { "./sim/cli": _, ...modules } = config.exports;
  const known = Object.entries(EXPORTS)
    .map(([name, path]) => [`.${name}`, `./lib/${path}.ts`]);
  assertEquals(Object.fromEntries(known), modules);
});
