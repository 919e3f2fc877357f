import { assertEquals } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import {
  EXPORTS,
  exportUrl,
  IS_PACKAGE,
  IS_SOURCE,
  moduleUrl,
} from "../../../lib/tools/util/installation.ts";

Deno.test("installation: a clone runs from its sources", () => {
  assertEquals([IS_SOURCE, IS_PACKAGE], [true, false]);
});

Deno.test("installation: its modules are the exports of deno.json, except the command line", () => {
  const { "./sim/cli": _cli, ...exported } = config.exports;
  assertEquals(
    Object.entries(EXPORTS).map((
      [name, path],
    ) => [`.${name}`, moduleUrl(path)]),
    Object.entries(exported).map((
      [name, path],
    ) => [name, new URL(`../../../${path}`, import.meta.url).href]),
  );
});

Deno.test("installation: only an export of the library leads to a module of this Gyre", () => {
  assertEquals(exportUrl("@gyre/node"), moduleUrl("mod"));
  assertEquals(exportUrl("@gyre/node/sim"), moduleUrl("testing/sim/mod"));
  for (
    const other of ["@gyre/nodes", "@gyre/node/a", "@gyre/nope", "node:fs"]
  ) {
    assertEquals(exportUrl(other), undefined, other);
  }
});
