/** The RPC behind a callback that a node has called wrongly. */
import { assertEquals } from "@std/assert";
import { findMishandledCallback } from "../../../../lib/testing/causes/detectors/mishandled_callback.ts";
import { present, Run, tell } from "../../../support/explain/scripted_run.ts";

/** n0 sends the RPC 6, which gets no reply, and the RPC 7, which does. */
function blaming(msgId: number, problem: object = {}) {
  const run = new Run();
  run.send("n1", "n0", { msg_id: 7 });
  run.send("n0", "n1", { msg_id: 6 });
  const rpc = run.at(10).send("n0", "n1", { msg_id: 7 });
  run.at(50).reply(rpc);
  return run.subject({
    kind: "mishandled-callback",
    nodes: ["n0"],
    keys: [msgId],
    ...problem,
  });
}

Deno.test("a mishandled callback points to its node's RPC, and to the reply", () => {
  const subject = blaming(7);
  const { words, marks } = present(findMishandledCallback(subject), subject);
  assertEquals(
    words,
    `the RPC with the 'msg_id' 7 got "tell_ok" 40 ms after n0 sent it`,
  );
  assertEquals(marks, [
    "evidence: n0>n1 tell (mishandled-callback: the RPC of that callback)",
    "evidence: n1>n0 tell_ok",
  ]);
  assertEquals(
    tell(findMishandledCallback(blaming(6))),
    "the RPC with the 'msg_id' 6 got no reply",
  );
});

Deno.test("a mishandled callback needs that problem, and its RPC", () => {
  assertEquals(findMishandledCallback(blaming(8)), undefined);
  assertEquals(
    findMishandledCallback(blaming(7, { kind: "duplicate" })),
    undefined,
  );
});
