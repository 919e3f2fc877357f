import { assert, assertEquals } from "@std/assert";
import {
  findRoundedId,
  isRounded,
} from "../../../../lib/testing/causes/detectors/rounding.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import { Run, tell } from "../../../support/explain/scripted_run.ts";

const ROUNDED = 1234567890123456800n;

Deno.test("ids are rounded if all large ones are printed floats, and one has 16 digits", () => {
  const check = (...ids: unknown[]) =>
    isRounded(
      ids[0],
      historyOf(ids.map((result) => ({ f: "generate", result }))),
    );
  assert(check(1204567890123456000n, 10n ** 18n, "text"));
  assert(!check(1204567890123450000n));
  assert(!check(ROUNDED, ROUNDED + 1n));
  assert(!check(7, ROUNDED));
});

Deno.test("a rounded duplicate needs strings only if one node returned it twice", () => {
  const run = new Run();
  for (const node of ["n0", "n0", "n1"]) {
    run.operation({ f: "generate", node, result: ROUNDED });
  }
  const find = (...operations: number[]) =>
    findRoundedId(run.subject({ kind: "duplicate", operations }));
  assertEquals(
    tell(find(1, 0)),
    "The ids above 9007199254740991 have only the digits of a float, so they seem to be rounded [id-as-string]",
  );
  assertEquals(find(2, 0), {
    kind: "rounded-id",
    node: "n1",
    atMs: 2,
    messages: [],
    remedy: undefined,
  });
  assertEquals(findRoundedId(run.subject()), undefined);
  assertEquals(
    find(run.operation({ f: "generate", result: 7 }).index),
    undefined,
  );
});
