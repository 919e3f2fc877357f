import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { root } from "../support/root.ts";

test("users' pages don't link to the READMEs in lib/, which the package omits", () => {
  const manual = filesLike(/\.md$/, "docs/")
    .filter((page) => !page.startsWith("docs/development/"));
  assert(manual.length > 0);
  for (const page of ["README.md", ...manual]) {
    const text = Deno.readTextFileSync(new URL(page, root));
    assertEquals(text.match(/\blib\/\S*README\.md/g), null, page);
  }
});

test("each page exists that Gyre's code, its templates or its examples name", () => {
  const named = ["lib/", "examples/"]
    .flatMap((folder) => filesLike(/\.(ts|go|md|json|html)$/, folder))
    .map((path) => Deno.readTextFileSync(new URL(path, root)))
    .flatMap((text) => text.match(/\bdocs\/[\w/-]+\.md/g) ?? []);
  assert(named.length > 0);
  assertEquals(named.filter((page) => !existsSync(new URL(page, root))), []);
});
