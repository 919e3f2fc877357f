import { assertEquals } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import {
  EXPORTS,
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
