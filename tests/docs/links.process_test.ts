import { assert, assertEquals } from "@std/assert";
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
