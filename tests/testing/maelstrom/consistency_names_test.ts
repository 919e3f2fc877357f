/** Elle's names for consistency models. */
import { assertEquals } from "@std/assert";
import { CONSISTENCY_MODELS } from "../../../lib/testing/checkers/consistency.ts";
import {
  MODEL_NAMES,
  resolveModels,
} from "../../../lib/testing/maelstrom/consistency_names.ts";

Deno.test("consistency names: every alias resolves to a model", () => {
  assertEquals(resolveModels(["PL-2", "serializable"]), [
    "read-committed",
    "serializable",
  ]);
  assertEquals(
    new Set(resolveModels(MODEL_NAMES)),
    new Set(CONSISTENCY_MODELS),
  );
});

Deno.test("consistency names: models for which Elle has no rules are accepted, and dropped", () => {
  assertEquals(
    MODEL_NAMES.filter((name) => resolveModels([name]).length === 0),
    [
      "1SR",
      "PRAM",
      "causal",
      "linearizable",
      "monotonic-reads",
      "monotonic-writes",
      "read-your-writes",
      "sequential",
      "session-serializable",
      "view-serializable",
      "writes-follow-reads",
    ],
  );
});
