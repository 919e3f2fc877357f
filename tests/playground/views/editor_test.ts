/** The editor's differences and its guide. */
import "../../support/without_env.ts";
import { assert, assertEquals } from "@std/assert";
import { EXCHANGES } from "../../../playground/editor/exchanges.ts";
import { guideFor } from "../../../playground/editor/guide.ts";
import { changesBetween } from "../../../playground/editor/line_changes.ts";
import fc from "../../support/fast_check.ts";

Deno.test("changesBetween: groups the lines that differ", () => {
  assertEquals(changesBetween("a\nb\nc\nd", "a\nx\ny\nc"), [
    { at: 1, added: 2, removed: ["b"] },
    { at: 4, added: 0, removed: ["d"] },
  ]);
  assertEquals(changesBetween("a\nb\nc", "c\na\nb"), [
    { at: 0, added: 1, removed: [] },
    { at: 3, added: 0, removed: ["c"] },
  ]);
});

Deno.test("changesBetween: undoing the changes gives the earlier text", async () => {
  const lines = fc.array(fc.constantFrom("a", "b", ""), { minLength: 1 });
  await fc.assert(fc.property(lines, lines, (before, after) => {
    const undone: string[] = [...after];
    for (
      const { at, added, removed } of changesBetween(
        before.join("\n"),
        after.join("\n"),
      ).reverse()
    ) {
      undone.splice(at, added, ...removed);
    }
    assertEquals(undone, before);
  }));
});

Deno.test("guide: starts with the open workload's requests, and has each workload once", () => {
  const guide = guideFor("g-set");
  assert(guide.startsWith(
    '<h1>Requests to answer</h1><details open><summary>g-set</summary><dl><div><dt><code>{ type: "add", element: 7 }</code></dt><dd>Add the element to the set, on all nodes. Reply: <code>{}</code></dd></div>',
  ));
  assert(guide.includes("{ value: [7, 8] }"));
  assertEquals(
    [guide.split("<summary>g-set<").length, guide.split("<details").length],
    [2, 12],
  );
  assertEquals(
    [guide, guideFor("echo")].map((html) => html.includes("have gaps")),
    [true, false],
  );
});

Deno.test("guide: the reply to a transaction repeats its steps, and fills in the reads", () => {
  const writes = { "txn-rw-register": "w", "txn-list-append": "append" };
  for (const [workload, write] of Object.entries(writes)) {
    const { request, reply } = EXCHANGES[workload]![0]!;
    const [read, written] = request["txn"] as [unknown[], unknown[]];
    const [result, repeated] = reply["txn"] as [unknown[], unknown[]];
    assertEquals([read, written[0]], [["r", 1, null], write]);
    assertEquals([result.slice(0, 2), repeated], [["r", 1], written]);
    assertEquals(result[2], write === "w" ? 4 : [4]);
  }
});

Deno.test("guide: each request has a task, and none of its values is empty", () => {
  for (const { request, reply, task } of Object.values(EXCHANGES).flat()) {
    assert(/^[A-Z].*\.$/.test(task), task);
    const values = JSON.stringify([request, Object.values(reply)]);
    assert(!/""|\{\}|[:[]\[\]|,\[\](?!\]$)/.test(values), values);
  }
});
