import { assert, assertEquals } from "@std/assert";
import type { RunFacts } from "../../../../lib/testing/causes/messages/links.ts";
import { play, Run, upTo } from "../../../support/explain/scripted_run.ts";

/** Whether the field x is in the payload of any message between nodes. */
function keepsX(run: Run, facts?: RunFacts): boolean {
  const table = run.table(facts);
  return table.internal.some((message) =>
    Object.keys(table.payloadOf(message)).some((path) => path.startsWith(".x"))
  );
}

/** Sends each part in the field x, beside a set's value. */
function besideValue(parts: unknown[], run = new Run(), value = 100): Run {
  run.broadcast(value);
  for (const x of parts) run.send("n0", "n1", { value, x });
  return run;
}

/** Sends each part in the field x, 1 ms apart. */
function alone(parts: unknown[], run = new Run()): Run {
  for (const x of parts) run.wait(1).send("n0", "n1", { x });
  return run;
}

/** Lets a client give one number to a node. */
function write(run = new Run(), node = "n0"): Run {
  run.send("c1", node, { delta: 25, via: "n1" });
  return run;
}

Deno.test("beside a set's values, up to 64 changing names are payload", () => {
  assert(keepsX(besideValue(["n0", "left"])));
  assert(!keepsX(besideValue(["left", "left"])));
  assert(!keepsX(besideValue(["left", "id7"])));
  const names = (count: number) => upTo(count).map((i) => "a".repeat(i));
  assertEquals([64, 65].map((count) => keepsX(besideValue(names(count)))), [
    true,
    false,
  ]);
});

Deno.test("a hop count has consecutive numbers that recur on a link", () => {
  const series = [[3, 2, 2], [3, 2, 1], [3, 1, 1], [1e9, 1e9, 1e9 + 1]];
  assertEquals(series.filter((parts) => keepsX(besideValue(parts))), [[
    3,
    2,
    2,
  ]]);
});

Deno.test("a hop count has the same start for each value, unless the trace has a gap", () => {
  const secondStartsAt = (start: number) =>
    besideValue([start], besideValue([3, 2, 2]), 200);
  assert(keepsX(secondStartsAt(3)));
  assert(!keepsX(secondStartsAt(2)));
  assert(keepsX(secondStartsAt(2), { completeFromMessage: 1 }));
});

Deno.test("an unchanging field is bookkeeping if it is empty or an address", () => {
  const parts = [0, "", "n0", "n1", "n2", [0, 0, 0, 0, 7]];
  assertEquals(parts.filter((part) => keepsX(alone([part]))), parts.slice(4));
  assert(keepsX(alone(["n0", "n1"])));
});

Deno.test("an unchanging field is bookkeeping if it outlasts a write to its sender", () => {
  assert(!keepsX(alone([7], write(alone([7])))));
  assert(keepsX(alone([7], write(alone([7]), "n1"))));
  assert(keepsX(write(alone([7, 7], write()))));
});

Deno.test("one link is enough to show that a field changes, is constant, or counts", () => {
  const withOtherLink = (x: unknown) =>
    play((run) => run.send("n2", "n1", { x }));
  assert(keepsX(alone([8], write(alone([7], withOtherLink(7))))));
  assert(keepsX(alone([7], withOtherLink(0))));
  assert(keepsX(besideValue(["a", "b"], withOtherLink("a"))));
  assert(!keepsX(alone([7], write(alone([7], withOtherLink(7))))));
  assert(!keepsX(alone([1, 2, 3], write(withOtherLink(1)))));
});

Deno.test("timestamps are bookkeeping", () => {
  assert(
    !keepsX(
      alone(["2024-05-17T09", "2024-05-17 09", 1.7e9 + 0.25, 1.7e12, 2e18]),
    ),
  );
  for (const other of [3e9, 1.7e10, "on 2024-05-17T09", "x1700000000"]) {
    assert(keepsX(alone([1.7e9, other])), `${other}`);
  }
});

Deno.test("a counter has more states than the clients explain, in most of its messages", () => {
  const series = [[1, 2], [1, 2, 3], [1, 2, 3, 3, 3], [1, 2, 3, 3, 3, 3]];
  assertEquals(series.map((parts) => keepsX(alone(parts, write()))), [
    true,
    false,
    false,
    true,
  ]);
  assert(keepsX(alone([1, 2, 3])));
});

Deno.test("a text or a list that changes like a counter is payload only if nothing else is", () => {
  for (const parts of [[1, 2, "3:x"], [[1], [2], [3, 4]]]) {
    const run = alone(parts, write());
    assert(keepsX(run));
    run.send("n0", "n1", { sum: 25 });
    assert(!keepsX(run));
  }
});

Deno.test("a list that only rearranges its items is no counter", () => {
  const run = alone([[1], [1, 2], [2, 1]], write());
  run.send("n0", "n1", { sum: 25 });
  assert(keepsX(run));
});
