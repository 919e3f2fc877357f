import { assertEquals } from "@std/assert";
import {
  findWriters,
  findWrongValues,
} from "../../../../lib/testing/causes/messages/focus.ts";
import { Run } from "../../../support/explain/scripted_run.ts";

Deno.test("the wrong values are the first two, or the first difference of two lists", () => {
  const among = (...values: unknown[]) =>
    findWrongValues(new Run().subject({ values }));
  assertEquals(among(1, 2, 3), [1, 2]);
  assertEquals(among([1], null), [[1]]);
  assertEquals(among([1, 2, 4], [1, 3, 5]), [2, 3]);
  assertEquals(among([1, 2], [1]), [2]);
  assertEquals(among([1], [1, 2]), []);
  assertEquals(findWrongValues(new Run().subject()), []);
});

Deno.test("only a disagreement about a key has writers", () => {
  const run = new Run();
  ["poll", "send", "txn"].forEach((f, msg) =>
    run.operation({ f, request: { type: f, key: 9, msg } })
  );
  const find = (problem: object) =>
    findWriters(
      run.subject({ kind: "disagreement", values: [2, 1], ...problem }),
    )
      .map(({ f }) => f);
  run.dataKind = "transactions";
  assertEquals(find({ keys: [9] }), ["txn"]);
  run.dataKind = "logs";
  assertEquals(find({ keys: [9], values: [0, 1] }), ["send"]);
  assertEquals(find({ keys: [9], kind: "duplicate" }), []);
  assertEquals(find({}), []);
});
