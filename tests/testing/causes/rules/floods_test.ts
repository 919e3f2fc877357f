import { assert, assertEquals } from "@std/assert";
import { ALL_RULES } from "../../../../lib/testing/causes/rules/programs.ts";
import { Run, upTo } from "../../../support/explain/scripted_run.ts";

/** Returns the numbers of the marked messages, if the first internal ones are a circle. */
function markCircle(run: Run, length = 1): number[] {
  const subject = run.subject();
  const messages = subject.table.internal.slice(0, length);
  return ALL_RULES.circle.marks({
    kind: "circle",
    node: "n0",
    atMs: 0,
    messages,
  }, subject).map(({ m }) => m);
}

Deno.test("a circle marks up to six hops, and the next equal message on its first link", () => {
  const run = new Run();
  for (const i of upTo(8)) run.send(`n${i}`, `n${(i + 1) % 8}`, { a: 1 });
  for (const a of [2, 1, 1]) run.send("n0", "n1", { a });
  assertEquals(markCircle(run, 8), [1, 2, 3, 4, 5, 9]);
  assertEquals(markCircle(run, 1), [9]);
});

Deno.test("a flood among peers is traced to one of the ten additions before it", () => {
  function marksRequest(
    { f = "add", laterAdditions = 9, dest = "n1" },
  ): boolean {
    const run = new Run();
    run.operation({ f, value: 70 });
    for (const value of upTo(laterAdditions)) {
      run.operation({ f: "add", value });
    }
    run.send("n0", dest, { value: 70 });
    return markCircle(run).includes(0);
  }
  assert(marksRequest({}));
  assertEquals(
    [{ f: "send" }, { laterAdditions: 10 }, { dest: "lin-kv" }].filter(
      marksRequest,
    ),
    [],
  );
});
