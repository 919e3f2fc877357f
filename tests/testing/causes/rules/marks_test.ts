import { assertEquals } from "@std/assert";
import { listExchange } from "../../../../lib/testing/causes/rules/marks.ts";
import { play } from "../../../support/explain/scripted_run.ts";

Deno.test("an exchange has a message's request and its reply, where they exist", () => {
  const { messages } = play((run) => run.call("n0", "n1")).table();
  assertEquals(messages.map(listExchange), [[0, 0, 1], [0, 1, 1]]);
});
