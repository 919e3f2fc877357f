import { assert, assertEquals } from "@std/assert";
import { AddedValues } from "../../../../lib/testing/causes/messages/added_values.ts";
import type { Candidate } from "../../../../lib/testing/causes/messages/candidates.ts";
import type { RunFacts } from "../../../../lib/testing/causes/messages/links.ts";
import type { SetValues } from "../../../../lib/testing/causes/messages/set_values.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import {
  LOST,
  play,
  Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Returns the values of a run in which clients have added 0 to 5 at n0. */
function analyze(script: Script, facts?: RunFacts): SetValues {
  return play((run) => script(run.broadcast(...upTo(6)))).table(facts).values;
}

const toPaths = (candidates: readonly Candidate[]) =>
  candidates.map(({ field }) => field.path.join(""));
const findFields = (script: Script, facts?: RunFacts) =>
  toPaths(analyze(script, facts).valueFields);
const readAtN1 = (run: Run, result: number[]) =>
  run.operation({ f: "read", node: "n1", result });

Deno.test("values come from clients' requests, or from the history of a set", () => {
  const run = new Run().broadcast("a", "b", "a");
  run.send("c9", "n0", { element: "c" });
  run.send("n0", "n1", { element: "d" });
  run.operation({ f: "add", value: "e" });
  run.dataKind = "counter";
  const listRanks = () =>
    [..."abcde"].map((value) => new AddedValues(run.table()).rankOf(value));
  assertEquals(listRanks(), [0, 1, 3, undefined, undefined]);
  run.dataKind = "set";
  assertEquals(listRanks(), [0, 1, 3, undefined, 4]);
  assert(!run.table().values.has(undefined));
});

Deno.test("a field has no values if a node sends one before it has arrived", () => {
  const relayAt = (ms: number) =>
    findFields((run) => {
      run.send("n0", "n1", { a: 5 }, { travelMs: 2 });
      run.at(ms).send("n1", "n2", { b: 5 });
      run.send("n2", "n3", { c: 5 });
    });
  assertEquals([1, 2].map(relayAt), [[".a"], [".a", ".b", ".c"]]);
  assertEquals(findFields((run) => run.send("n1", "n1", { a: 5 })), []);
});

Deno.test("any node may know a value that was added during a gap in the trace", () => {
  const send: Script = (
    run,
  ) => {
    run.send("n1", "n2", { a: [4] });
    run.send("n1", "n2", { a: [4, 5] });
  };
  assertEquals(
    [5, 6].map((completeFromMessage) =>
      findFields(send, { completeFromMessage })
    ),
    [[], [".a[]"]],
  );
});

Deno.test("a field that stays in the older half of the values is doubtful", () => {
  const values = analyze((
    run,
  ) => {
    run.send("n0", "n1", { a: 2 });
    run.send("n0", "n1", { b: 3 });
  });
  assertEquals([values.valueFields, values.unconfirmedFields].map(toPaths), [
    [".b"],
    [".a"],
  ]);
  assertEquals(
    [2, 3, 9].map((value) => values.findUnconfirmedCarriers(value).length),
    [1, 0, 0],
  );
});

Deno.test("a doubtful field is ruled out if only such a field told its sender, and the reads are explained", () => {
  const relay: Script = (
    run,
  ) => {
    run.send("n0", "n1", { a: 2 });
    run.send("n1", "n2", { b: 2 });
  };
  assertEquals(toPaths(analyze(relay).unconfirmedFields), [".a"]);
});

Deno.test("a field that counts messages has values only if it reaches the newest", () => {
  const countTo = (length: number) =>
    findFields((run) =>
      upTo(length).forEach((a) => run.send("n0", "n1", { a }))
    );
  assertEquals([5, 6].map(countTo), [[], [".a"]]);
});

Deno.test("beside other data, a field that no read needs has values only if it omits none", () => {
  const sending = (values: number[], more: object, result: number[] = []) =>
    findFields((run) => {
      for (const a of values) run.send("n0", "n1", { a, ...more });
      readAtN1(run, result);
    });
  const encoded = { data: "WzVd" };
  assertEquals(sending([1, 2, 3, 4, 5], encoded), []);
  assertEquals(sending([0, 1, 2, 3, 4, 5], encoded), [".a"]);
  assertEquals(sending([1, 2, 3, 4, 5], encoded, [5]), [".a"]);
  assertEquals(sending([1, 2, 3, 4, 5], {}), [".a"]);
});

Deno.test("a field doesn't omit a value that was added later, or at another node", () => {
  const encoded = { data: "WzVd" };
  const run = new Run().broadcast(0);
  run.send("c1", "n1", { message: 1 });
  run.send("n0", "n1", { a: 0, ...encoded });
  run.broadcast(2);
  run.send("n1", "n0", { a: 1, ...encoded });
  assertEquals(toPaths(run.table().values.valueFields), [".a"]);
  run.send("n0", "n1", { a: 0, ...encoded });
  assertEquals(toPaths(run.table().values.valueFields), []);
});

Deno.test("a single number in a peer's reply is no value, but one in a store's reply is", () => {
  const echo = (dest: string, b: unknown) =>
    findFields((run) => run.call("n0", dest, { a: 5 }, { b })).length;
  assertEquals(
    [echo("n1", 5), echo("lin-kv", 5), echo("n1", [5, 5, 5, 5, 5])],
    [1, 2, 2],
  );
});

Deno.test("unlikely fields are admitted as the reads need them, those of replies last", () => {
  const explaining = (result: number[]) =>
    findFields((run) => {
      run.send("n0", "n1", { a: 1 });
      run.call("n1", "n0", {}, { b: 5 });
      readAtN1(run, result);
    });
  assertEquals([[], [1], [1, 5]].map(explaining), [[], [".a"], [".a", ".b"]]);
});

Deno.test("if a read returns a value before it has arrived, no message surely carries it", () => {
  const countCarriers = (travelMs: number) =>
    analyze((run) => {
      run.send("n0", "n1", { a: 5 }, { travelMs });
      readAtN1(run, [5, 99]);
    }).findCarriers(5).size;
  assertEquals([0, 1].map(countCarriers), [2, 1]);
});

Deno.test("a read whose reply is not in the trace needs no explanation", () => {
  const history = historyOf([{ f: "read", node: "n1", result: [5] }]);
  assert(analyze(() => {}, { history }).isTraceable);
});

Deno.test("carriers are in the order of sending, and a lost one is no arrival", () => {
  const values = analyze((run) =>
    [{ a: 5 }, { b: 5 }, { a: 5 }].forEach((body) =>
      run.send("n0", "n1", body, LOST)
    )
  );
  assertEquals([...values.findCarriers(5)].map(({ m }) => m), [5, 6, 7, 8]);
  assertEquals(values.firstArrivalAt("n1", 5), undefined);
});

Deno.test("a collection is one value, whatever the order of its keys", () => {
  const { values } = new Run().broadcast({ a: 1, b: 2 }).table();
  assertEquals(
    [values.has({ b: 2, a: 1 }), values.has({ a: 1 })],
    [true, false],
  );
  assertEquals(values.findCarriers({ a: 1 }), new Set());
});
