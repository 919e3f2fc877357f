/** The contents of the npm package, without building it. `tests/end_to_end/npm/` uses the built one. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import { type Files, readFiles } from "../../lib/tools/process/files.ts";
import { readPackage } from "../../lib/commands/new/package.ts";
import { EXPORTS } from "../../lib/tools/util/installation.ts";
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

test("the npm package has the docs, with the links between them and no dead ones", () => {
  const files = readPackage(fileURLToPath(root), config.version);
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

test("an installation from a git URL has every file that the docs link to", () => {
  const always = ["README.md", "LICENSE", "package.json"];
  const files = readFiles(fileURLToPath(root), [...always, ...manifest.files]);
  assertEquals(deadLinks(files), [], 'add them to "files" in package.json');
});

Deno.test("simulated nodes and new projects can import every module that deno.json exports", () => {
  const { "./sim/cli": _, ...modules } = config.exports;
  const known = Object.entries(EXPORTS)
    .map(([name, path]) => [`.${name}`, `./lib/${path}.ts`]);
  assertEquals(Object.fromEntries(known), modules);
});
