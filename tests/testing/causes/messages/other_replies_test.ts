/** A follower may forward a request in the client's name, so that the leader answers the client. */
import { assertEquals } from "@std/assert";
import type { Step } from "../../../support/checkers/history.ts";
import { play } from "../../../support/explain/scripted_run.ts";

/** Returns the senders of the messages that belong to a read at n0, which n1 and then n2 answer. */
function listSenders(outcome: Partial<Step>): string[] {
  const run = play((run) => {
    const read = run.operation({ f: "read", unanswered: "timeout" });
    Object.assign(read, outcome);
    for (const node of ["n1", "n2"]) run.send(node, "c1", { in_reply_to: 1 });
  });
  const table = run.table();
  return table.messages.filter((message) => table.operationOf(message))
    .map(({ src }) => src);
}

Deno.test("the first reply of another node belongs to an operation only if the client has accepted it", () => {
  assertEquals(listSenders({ status: "ok" }), ["c1", "n1"]);
  assertEquals(listSenders({ status: "fail", code: 20 }), ["c1", "n1"]);
  assertEquals(listSenders({}), ["c1"]);
});
