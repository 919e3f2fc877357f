/** The contents of the npm packages, without building them. `tests/end_to_end/npm/` uses the built ones. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import type { Files } from "../../lib/tools/process/files.ts";
import { EXPORTS } from "../../lib/tools/util/installation.ts";
import { manifestFiles } from "../../scripts/npm/manifest.ts";
import { readManual } from "../../scripts/npm/manual.ts";
import { inFolder } from "../support/commands/folder.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";

/** Matches the target of a link or of a link's definition, without its anchor. */
const LINK = /(?:\]\(|^\[[^\]]+\]: )([^)#\s]+)/gm;

/** Returns the links of Markdown files that lead to none of the files. */
function deadLinks(files: Files): string[] {
  const paths = [...files.keys()];
  return paths.filter((path) => path.endsWith(".md")).flatMap((page) =>
    Array.from(String(files.get(page)).matchAll(LINK), ([, link]) => link!)
      .filter((link) => !/^[a-z]+:/.test(link))
      .map((link) => posix.join(posix.dirname(page), link).replace(/\/$/, ""))
      .filter((to) => !paths.some((path) => `${path}/`.startsWith(`${to}/`)))
      .map((to) => `${page} links to ${to}`)
  );
}

test("the package of the commands has the docs, with the links between them and no dead ones", () => {
  const files = readManual(fileURLToPath(root));
  assertStringIncludes(
    String(files.get("README.md")),
    "](docs/nodes/first-node.md)",
  );
  assertStringIncludes(
    String(files.get("docs/nodes/testing.md")),
    "](first-node.md)",
  );
  assertEquals(deadLinks(files), []);
});

test("a link to a file that the package lacks becomes text", () => {
  const readme =
    "[a](docs/a.md#top) [b](docs) [c](docs/a) [d](tests/d.md) [e](https://e)";
  return inFolder({ "README.md": readme, "docs/a.md": "" }, (folder) => {
    assertEquals(
      String(readManual(folder).get("README.md")),
      "[a](docs/a.md#top) [b](docs) c d [e](https://e)",
    );
  });
});

test("a built package has the version and the licence, but no build script", () => {
  const files = manifestFiles(manifest);
  const { scripts: _, ...fields } = manifest;
  assertEquals(JSON.parse(String(files.get("package.json"))), {
    ...fields,
    version: config.version,
  });
  assertStringIncludes(String(files.get("LICENSE")), "MIT");
});

Deno.test("simulated nodes and new projects can import every module that deno.json exports", () => {
  const { "./sim/cli": _, ...modules } = config.exports;
  const known = Object.entries(EXPORTS)
    .map(([name, path]) => [`.${name}`, `./lib/${path}.ts`]);
  assertEquals(Object.fromEntries(known), modules);
});
