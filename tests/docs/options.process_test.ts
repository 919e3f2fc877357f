/** The reference of options is current. */
import { assertEquals } from "@std/assert";
import { execFileSync } from "node:child_process";
import { test, variable } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { optionsPage } from "./options_page.ts";

const PATH = "docs/reference/options.md";

test(`${PATH} is current`, () => {
  const page = execFileSync(Deno.execPath(), ["fmt", "--ext=md", "-"], {
    input: optionsPage(),
    encoding: "utf8",
  });
  const file = new URL(PATH, root);
  if (variable("GYRE_UPDATE")) Deno.writeTextFileSync(file, page);
  assertEquals(
    Deno.readTextFileSync(file),
    page,
    `${PATH} is stale. To update it, run: GYRE_UPDATE=1 deno test -A tests/docs/options.process_test.ts`,
  );
});
