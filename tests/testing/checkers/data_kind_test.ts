/** The meaning of an operation's name depends on the kind of data. */
import { assertEquals } from "@std/assert";
import { findWriteName } from "../../../lib/testing/checkers/data_kind.ts";

Deno.test("a read has a writing operation only in its own kind of data", () => {
  assertEquals(findWriteName({ f: "read" }, "set"), "add");
  assertEquals(findWriteName({ f: "read" }, "counter"), "add");
  assertEquals(findWriteName({ f: "poll" }, "logs"), "send");
  assertEquals(findWriteName({ f: "committed" }, "logs"), "commit");
  assertEquals(findWriteName({ f: "read" }, "logs"), undefined);
  assertEquals(findWriteName({ f: "read" }, undefined), undefined);
});
