import { assert, assertEquals } from "@std/assert";
import type { ReusedId } from "../../../../lib/testing/causes/detectors/cause.ts";
import { findReusedId } from "../../../../lib/testing/causes/detectors/reused_id.ts";
import {
  Run,
  type Script,
  tell,
} from "../../../support/explain/scripted_run.ts";

/** n0 sends two requests with the id 7 to n1, at 0 and at 5 ms. */
function reuse(
  first: object,
  second: object,
  between?: Script,
): ReusedId | undefined {
  const run = new Run();
  run.send("n0", "n1", { msg_id: 7, ...first });
  between?.(run);
  run.at(5).send("n0", "n1", { msg_id: 7, ...second });
  return findReusedId(run.subject());
}

const reuseAfter = (script: Script) => reuse({ a: 1 }, { a: 2 }, script);

Deno.test("requests with one id are different if they share no field, or not their type", () => {
  assertEquals(
    tell(reuse({ a: 1 }, { a: 2 })),
    "n0 gave different requests to n1 the same 'msg_id', 7",
  );
  assert(reuse({ a: 1 }, { a: 1, type: "other" }));
  assert(!reuse({}, {}));
  assert(!reuse({ a: 1, attempt: 1 }, { a: 1, attempt: 2 }));
});

Deno.test("an id may recur in a reply, or after a crash", () => {
  assert(!reuse({ a: 1 }, { a: 2, in_reply_to: 3 }));
  assert(!reuseAfter((run) => run.fault("crash", "n0")));
});

Deno.test("a message with a peer's id is an acknowledgement, unless it gets a reply", () => {
  const askBack: Script = (run) => run.send("n1", "n0", { msg_id: 7 });
  assert(!reuseAfter(askBack));
  assert(
    reuseAfter((
      run,
    ) => {
      askBack(run);
      run.at(6).send("n1", "n0", { in_reply_to: 7 });
    }),
  );
});

Deno.test("a node that forwards a body unchanged doesn't choose its id", () => {
  for (const src of ["c1", "n2"]) {
    const receive = (change: object, travelMs = 5, dest = "n0") =>
      reuseAfter((run) =>
        run.send(src, dest, { msg_id: 7, a: 2, ...change }, { travelMs })
      );
    assert(!receive({}));
    for (const change of [{ b: 3 }, { msg_id: 8 }, { type: "other" }]) {
      assert(receive(change));
    }
    assert(receive({}, 6));
    assert(receive({}, 5, "n3"));
  }
});
