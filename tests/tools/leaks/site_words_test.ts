import { doesNotMatch, match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import {
  nextStep,
  siteTable,
} from "../../../lib/tools/leaks/by_line/words/sites.ts";

const LINE = { file: "/missing/main.go", line: 7, objects: 4, bytes: 64 };

Deno.test("a site names its dependency and the function that its line has called", () => {
  const rows = siteTable([
    { ...LINE, dependency: "serde_json", calls: "from_str" },
    {
      ...LINE,
      dependency: "maelstrom-node",
      calls: "maelstrom::runtime::Runtime::call",
    },
    { ...LINE, dependency: "a.io/demo/go", calls: "a.io/demo/go.(*Node).RPC" },
    { ...LINE, dependency: "tokio" },
    LINE,
  ], "4 lost RPCs");
  assertEquals(rows.map((row) => row.replace(/.*4 objects/, "")), [
    " after 4 lost RPCs, inside from_str of serde_json",
    "", // the cause names a leaky library
    ", inside Node.RPC of a.io/demo/go",
    ", inside tokio",
    "",
  ]);
});

Deno.test("the next step doesn't claim that a dependency holds what it has allocated", () => {
  match(
    nextStep([{ ...LINE, dependency: "serde_json", calls: "from_str" }]).join(),
    /inside from_str of serde_json\. Either your code keeps .* or serde_json keeps/,
  );
});

Deno.test("goroutines and tasks have their own next step", () => {
  const site = { ...LINE, dependency: "tokio" };
  match(nextStep([{ ...site, unit: "task" }]).join(), /tasks were started/);
  match(nextStep([{ ...site, unit: "goroutine" }]).join(), /goroutines wait/);
});

Deno.test("classes are no places", () => {
  const classes = [..."ABCDEFG"].map((name) => ({
    name,
    objects: 4,
    bytes: 64,
  }));
  const text = [...siteTable(classes, "4 lost RPCs"), ...nextStep(classes)]
    .join("\n");
  match(text, /and 2 more\n.*objects of each class/);
  doesNotMatch(text, /place|allocated/);
});

Deno.test("open files have no place, and so no next step", () => {
  assertEquals(nextStep([{ unit: "open file", objects: 4, bytes: 64 }]), []);
});
