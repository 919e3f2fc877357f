import { assertEquals } from "@std/assert";
import { findKeptCallback } from "../../../../lib/testing/causes/detectors/kept_callback.ts";
import type { Subject } from "../../../../lib/testing/causes/messages/subject.ts";
import { present, Run, tell } from "../../../support/explain/scripted_run.ts";

/** n0 sends the RPC 7 at 10 ms, and counts its callbacks at 50 ms. */
function count(replyMs: number, problem: object): Subject {
  const run = new Run();
  run.send("n1", "n0", { msg_id: 7 });
  run.send("n0", "n1", { msg_id: 6 });
  const rpc = run.at(10).send("n0", "n1", { msg_id: 7 });
  run.at(replyMs).reply(rpc);
  run.at(50).operation({ f: "count" });
  return run.subject({ kind: "kept-callback", ...problem });
}

Deno.test("a kept callback points to its RPC", () => {
  const subject = count(49, { keys: [7] });
  const { words, marks } = present(findKeptCallback(subject), subject);
  assertEquals(
    words,
    "the RPC with the 'msg_id' 7 was answered, and n0 still counted its callback 40 ms after sending it",
  );
  assertEquals(marks, ["kept: n0>n1 tell (kept-callback: its callback stays)"]);
});

Deno.test("of several suspected RPCs, the last is named, without a reply after the count", () => {
  assertEquals(
    tell(findKeptCallback(count(50, { keys: [5, 6, 7] }))),
    "the RPC with the 'msg_id' 7 got no reply, and n0 still counted its callback, or an earlier one, 40 ms after sending it",
  );
});

Deno.test("a kept callback needs that problem, its count and its RPC", () => {
  for (
    const change of [{ keys: [8] }, { kind: "duplicate" }, { operations: [] }]
  ) {
    assertEquals(
      findKeptCallback(count(49, { keys: [7], ...change })),
      undefined,
    );
  }
});
