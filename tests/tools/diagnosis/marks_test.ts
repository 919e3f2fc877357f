/** The choice of messages when a failure has more than fit on a screen. */
import { assertEquals } from "@std/assert";
import { tableOf } from "../../../lib/tools/runner/trace.ts";
import { testProgram } from "../../support/runner/test_program.ts";

Deno.test("marks: of a hanging request's many calls, the last ones are shown, the latest first", async () => {
  const { diagnosis, result } = await testProgram(
    "1 --time-limit 1",
    (node) => async () => {
      for (const key of "abcdefgh") {
        await node.call("lin-kv", { type: "write", key, value: 1 });
      }
      return new Promise(() => {});
    },
  );
  const table = tableOf(result);
  const writtenKeys = diagnosis.marks
    .map(({ m }) => table.at(m)?.body)
    .filter((body) => body?.type === "write")
    .map((body) => body?.["key"]);
  assertEquals(writtenKeys, ["h", "g", "f", "e", "d", "c"]);
});
