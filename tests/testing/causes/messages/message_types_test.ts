import { assertEquals } from "@std/assert";
import { countMessageTypes } from "../../../../lib/testing/causes/messages/message_types.ts";
import {
  errorBody,
  LOST,
  Run,
  upTo,
} from "../../../support/explain/scripted_run.ts";

Deno.test("types are counted for each service, and ordered by frequency and then by first use", () => {
  const run = new Run();
  run.send("n0", "n1", { type: "read" });
  run.call("n0", "lin-kv", { type: "read" }, errorBody(20));
  run.send("n0", "n1");
  run.send("n0", "n2");
  assertEquals(countMessageTypes(run.table()), [
    { type: "tell", count: 2, failed: 0 },
    { type: "read", count: 1, failed: 0 },
    { type: "read", service: "lin-kv", count: 1, failed: 1 },
    { type: "error", count: 1, failed: 0 },
  ]);
});

Deno.test("a value counts once per message, and not if values always come in pairs", () => {
  const run = new Run().broadcast(...upTo(6));
  run.send("n0", "n1", { a: [5], b: [5] });
  run.send("n0", "n1", { a: [5, 4], b: [3] });
  run.send("n0", "n2", { a: [5] }, LOST);
  run.send("n0", "n1");
  run.send("n0", "n1", { type: "ranges", ends: upTo(6) });
  const table = run.table();
  assertEquals(countMessageTypes(table, table.values), [
    { type: "tell", count: 4, failed: 0, values: 5, nothingNew: 1 },
    { type: "ranges", count: 1, failed: 0 },
  ]);
});
