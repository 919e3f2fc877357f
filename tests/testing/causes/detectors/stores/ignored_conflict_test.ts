import { assert } from "@std/assert";
import { replayStores } from "../../../../../lib/testing/causes/detectors/stores/accesses.ts";
import { findIgnoredConflict } from "../../../../../lib/testing/causes/detectors/stores/ignored_conflict.ts";
import {
  CONFLICT,
  type Key,
  type KeyScript,
  playOnKey,
} from "../../../../support/explain/scripted_key.ts";

/** Whether a conflict is ignored, if n0 runs some steps during an addition. */
function isIgnored(during: KeyScript, change = {}, after?: KeyScript): boolean {
  const subject = playOnKey((key, run) => {
    run.operation({ f: "add", value: 1, ...change }, () => during(key, run));
    after?.(key, run);
  }).subject();
  return findIgnoredConflict(replayStores(subject.table), subject) !==
    undefined;
}

const conflict = (key: Key) => key.cas("n0", 5, 6, CONFLICT);

Deno.test("a conflict is ignored if the node stores nothing between it and the acknowledgement", () => {
  assert(
    isIgnored(
      (key) => conflict(key.write("n0", 0)).read("n0", 7),
      {},
      (key) => key.cas("n0", 7, 8),
    ),
  );
  assert(!isIgnored((key) => conflict(key).cas("n0", 7, 8)));
  assert(!isIgnored((key) => key.cas("n0", 5, 5, CONFLICT)));
});

Deno.test("all open operations must be acknowledged additions that change the sum", () => {
  for (
    const change of [{ status: "fail" }, { value: 0 }, { f: "read" }] as const
  ) {
    assert(!isIgnored(conflict, change));
    assert(
      !isIgnored((key, run) =>
        run.operation({ f: "add", ...change }, () => conflict(key))
      ),
    );
  }
});

Deno.test("a node with conflicts in the background may retry there", () => {
  assert(!isIgnored(conflict, {}, conflict));
});
