import { doesNotMatch, match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import {
  nextStep,
  siteTable,
} from "../../../../../lib/tools/leaks/by_line/words/sites.ts";

const LINE = { file: "/missing/main.go", line: 7, objects: 4, bytes: 64 };

/** Returns the rows of a table, without their alignment. */
function rowsOf(...sites: Parameters<typeof siteTable>[0]): string[] {
  return siteTable(sites).map((row) => row.trim().replace(/ +/g, " "));
}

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

Deno.test("a site's growth is in entries, in its unit, in objects below 1000 bytes, or else in bytes", () => {
  const cases = [
    [{ variable: "v", objects: 1 }, "main.go:7 v 1 entry"],
    [{ variable: "v" }, "main.go:7 v 4 entries"],
    [{ variable: "v", objects: 0 }, "main.go:7 v 64 bytes"],
    [{ variable: "v", unit: "callback" }, "main.go:7 v 4 callbacks"],
    [{ name: "f", bytes: 3999 }, "main.go:7 in function f 4 objects"],
    [{ bytes: 4000 }, "main.go:7 4,000 bytes"],
  ] as const;
  for (const [changes, text] of cases) {
    assertEquals(rowsOf({ ...LINE, ...changes }), [text]);
  }
  assertEquals(
    rowsOf(
      { unit: "thread", objects: 2, bytes: 1 },
      { file: LINE.file, objects: 1, bytes: 1 },
    ),
    ["the process 2 threads", "main.go 1 object"],
  );
});

Deno.test("equal sites are added up, and a table's entries give way to its own callbacks", () => {
  const table = { ...LINE, variable: "v" };
  const callbacks = { ...table, unit: "callback" };
  assertEquals(rowsOf(LINE, LINE), ["main.go:7 8 objects"]);
  assertEquals(rowsOf(table, callbacks), ["main.go:7 v 4 callbacks"]);
  for (const other of [{ line: 8 }, { variable: "w" }]) {
    assertEquals(
      rowsOf(table, { ...callbacks, ...other })[0],
      "main.go:7 v 4 entries",
    );
  }
});

Deno.test("a plain line has a next step, but a variable needs none", () => {
  assertEquals([[LINE], [{ ...LINE, variable: "v" }], []].map(nextStep), [
    ["Gyre shows where the memory was allocated: look for what still refers to it."],
    [],
    [],
  ]);
});
