import { assertEquals } from "@std/assert";
import { replayStores } from "../../../../../lib/testing/causes/detectors/stores/accesses.ts";
import { selectCounterAccesses } from "../../../../../lib/testing/causes/detectors/stores/counter_keys.ts";
import { CONFLICT, Key } from "../../../../support/explain/scripted_key.ts";
import { Run } from "../../../../support/explain/scripted_run.ts";

type Steps = (a: Key, b: Key) => unknown;

/** Returns the keys behind n0's result 5, in a run with one addition. */
function findKeys(
  steps: { before?: Steps; during?: Steps },
  change = {},
): unknown[] {
  const run = new Run();
  const [a, b] = [new Key(run, "a"), new Key(run, "b")];
  run.operation({ f: "add" }, () => steps.before?.(a, b));
  const read = run.operation(
    { f: "read", result: 5, ...change },
    () => steps.during?.(a, b),
  );
  const accesses = selectCounterAccesses(
    replayStores(run.table()),
    read,
    run.table(),
  );
  return [...new Set(accesses.map(({ request }) => request.body["key"]))]
    .sort();
}

const readBoth: Steps = (a, b) => {
  a.read("n0", 5);
  b.read("n0", 1);
};

Deno.test("a counter's keys are those that the node read for the client, or else earlier", () => {
  assertEquals(findKeys({ before: readBoth }), ["a", "b"]);
  const during: Steps = (
    a,
    b,
  ) => {
    a.read("n0", 5);
    b.read("n1", 1).write("n0", 1).cas("n0", 2, 3, CONFLICT);
  };
  assertEquals(findKeys({ before: readBoth, during }), ["a"]);
});

Deno.test("only a read of a number has counter keys", () => {
  for (const change of [{ f: "send" }, { result: [5] }]) {
    assertEquals(findKeys({ during: readBoth }, change), []);
  }
});

Deno.test("a single key must have the result, where a missing value is 0", () => {
  const during: Steps = (a) => a.read("n0");
  assertEquals([0, 5].map((result) => findKeys({ during }, { result })), [
    ["a"],
    [],
  ]);
  assertEquals(findKeys({ during: readBoth }, { result: 6 }), ["a", "b"]);
});

Deno.test("a key holds no sum if it changes more often than clients add, or during the final read", () => {
  const write = (...values: number[]): Steps => (_, b) =>
    values.forEach((value) => b.write("n1", value));
  assertEquals(
    findKeys({ before: write(0, 2, 2), during: readBoth }, { final: true }),
    ["a", "b"],
  );
  assertEquals(findKeys({ before: write(0, 2, 3), during: readBoth }), ["a"]);
  const during: Steps = (a, b) => readBoth(a, b.write("n0", 1));
  assertEquals(
    [false, true].map((final) =>
      findKeys({ before: write(0), during }, { final })
    ),
    [["a", "b"], ["a"]],
  );
});

Deno.test("a key that has the result and several writers is the only one", () => {
  const withWriter = (node: string) =>
    findKeys({
      before: (...keys) =>
        keys.forEach((key) => key.write("n0", 0).write(node, 5)),
      during: readBoth,
    });
  assertEquals(["n0", "n1"].map(withWriter), [["a", "b"], ["a"]]);
});
