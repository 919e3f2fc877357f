/** A diagnosis gives the expectations of a kind of data only to that kind. */
import { assertEquals } from "@std/assert";
import type { DataKind } from "../../../lib/testing/checkers/data_kind.ts";
import { findContrast } from "../../../lib/tools/diagnosis/expected/contrast.ts";
import { finding, resultOf } from "../../support/diagnosis/scripted_result.ts";

const KINDS: readonly (DataKind | undefined)[] = [
  undefined,
  "set",
  "logs",
  "transactions",
];

/** Returns the kinds of data for which an invented value gets an expectation. */
function kindsWithContrast(f: string, check: string): unknown[] {
  const { history } = resultOf((run) => run.operation({ f, result: [] }));
  const invented = finding({
    check,
    kind: "unsent-value",
    keys: [1],
    values: [7],
  });
  return KINDS.filter((kind) => findContrast(invented, history, kind));
}

Deno.test("an operation named send or txn gets expectations only in logs or transactions", () => {
  assertEquals(kindsWithContrast("send", "unsent"), ["logs"]);
  assertEquals(kindsWithContrast("txn", "unwritten"), ["transactions"]);
});
