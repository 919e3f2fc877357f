import { assert, assertEquals } from "@std/assert";
import type { UnsyncedRead } from "../../../../../lib/testing/causes/detectors/cause.ts";
import { findUnsyncedRead } from "../../../../../lib/testing/causes/detectors/stores/unsynced_read.ts";
import {
  createSubject,
  type Subject,
} from "../../../../../lib/testing/causes/messages/subject.ts";
import {
  Key,
  type KeyScript,
  playOnKey,
} from "../../../../support/explain/scripted_key.ts";
import { tell } from "../../../../support/explain/scripted_run.ts";

/** n1 stores 5, and n0 returns it in a final read of a run that passes. */
function find(
  during: KeyScript,
  change = {},
  findings: Subject["problem"][] = [],
): UnsyncedRead | undefined {
  const run = playOnKey((key, run) => {
    key.write("n1", 5).read("n2", 5);
    run.wait(1).operation(
      { f: "read", final: true, result: 5, ...change },
      () => during(key, run),
    );
  });
  return findUnsyncedRead(createSubject(run.table(), findings));
}

const read: KeyScript = (key) => key.read("n0", 5);

Deno.test("a correct final read is a risk if it only read another node's value from seq-kv", () => {
  assertEquals(
    tell(find(read)),
    `n0's final read was correct, but it only read "k", which another node had written`,
  );
  assert(!find((key) => key.read("n1", 5), { node: "n1" }));
  assert(
    !find((_, run) => new Key(run, "unwritten").read("n0"), { result: 0 }),
  );
  assert(!find(read, { final: false }));
  assert(!find(read, { status: "fail" }));
  assert(!find(read, {}, [{ check: "counter", kind: "wrong-sum" }]));
});

Deno.test("only a write to seq-kv removes the risk", () => {
  const writeTo = (store: string) =>
    find((
      key,
      run,
    ) => {
      new Key(run, "sync", store).write("n0", 1);
      read(key, run);
    });
  assertEquals(["seq-kv", "lin-kv"].filter(writeTo), ["lin-kv"]);
});
