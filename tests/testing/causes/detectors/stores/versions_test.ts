import { assertEquals } from "@std/assert";
import {
  areEquivalent,
  decode,
  extractNumbers,
  holdsEntries,
  stripMetadata,
} from "../../../../../lib/testing/causes/detectors/stores/versions.ts";
import { Run } from "../../../../support/explain/scripted_run.ts";

Deno.test("a version's numbers are ordered by their fields, also in JSON strings", () => {
  assertEquals(extractNumbers({ b: "[2]", c: 3, a: 1, by: "n1", none: null }), [
    1,
    2,
    3,
  ]);
});

Deno.test("only strings with JSON are decoded", () => {
  assertEquals(["[1]", "n1", [1]].map(decode), [[1], "n1", [1]]);
});

Deno.test("a version's entries are its collections and numbered fields", () => {
  assertEquals(
    [[], "[7]", { 3: 8, length: 1 }, { offset: 3 }, 7].map(holdsEntries),
    [true, true, true, false, false],
  );
  assertEquals(stripMetadata({ items: [7], 3: 8, length: 2 }), {
    items: [7],
    3: 8,
  });
  assertEquals([{ offset: 3 }, [7], 7].map(stripMetadata), [
    { offset: 3 },
    [7],
    7,
  ]);
});

Deno.test("only for a counter are versions with the same numbers equivalent", () => {
  const run = new Run();
  run.operation({ f: "read", result: 1 });
  const compare = (check: string) =>
    areEquivalent(
      { sum: 1, by: "n0" },
      { sum: 1, by: "n1" },
      run.subject({ check }),
    );
  assertEquals(["counter", "log"].map(compare), [true, false]);
});
