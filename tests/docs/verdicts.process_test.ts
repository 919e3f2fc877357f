import { assertEquals } from "@std/assert";
import { report, type Table } from "../support/maelstrom/verdicts.ts";
import { test } from "../support/permissions.ts";
import table from "../fixtures/verdicts/table.json" with { type: "json" };

test("verdicts/README.md is up to date (update it with deno task verify maelstrom --verdicts)", () => {
  const url = new URL("../fixtures/verdicts/README.md", import.meta.url);
  const text = Deno.readTextFileSync(url).replaceAll("\r\n", "\n");
  assertEquals(text, report(table as Table));
});
