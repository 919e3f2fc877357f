/** Keeps a generated page of the manual current. */
import { assertEquals } from "@std/assert";
import { execFileSync } from "node:child_process";
import { variable } from "../support/permissions.ts";
import { root } from "../support/root.ts";

/** Asserts that a page has this text, as `deno fmt` formats it. With `GYRE_UPDATE`, writes the page first. */
export function assertCurrent(path: string, markdown: string): void {
  const page = execFileSync(Deno.execPath(), ["fmt", "--ext=md", "-"], {
    input: markdown,
    encoding: "utf8",
  });
  const file = new URL(path, root);
  if (variable("GYRE_UPDATE")) Deno.writeTextFileSync(file, page);
  assertEquals(
    Deno.readTextFileSync(file),
    page,
    `${path} is stale. To update it, run: GYRE_UPDATE=1 deno task test tests/docs --filter "is current"`,
  );
}
