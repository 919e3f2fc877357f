import { assert, assertEquals } from "@std/assert";
import { replayStores } from "../../../../../lib/testing/causes/detectors/stores/accesses.ts";
import { findStoreMisuses } from "../../../../../lib/testing/causes/detectors/stores/find_misuses.ts";
import type { StaleRead } from "../../../../../lib/testing/causes/detectors/stores/misuse.ts";
import { findStaleRead } from "../../../../../lib/testing/causes/detectors/stores/stale_read.ts";
import {
  CONFLICT,
  Key,
  type KeyScript,
} from "../../../../support/explain/scripted_key.ts";
import { Run } from "../../../../support/explain/scripted_run.ts";

/** n1 stores 70. Then come the steps before and during a client's read at n0. */
function find(
  steps: { before?: KeyScript; during?: KeyScript },
  problem: object = { check: "counter" },
  store?: string,
): StaleRead | undefined {
  const run = new Run();
  const key = new Key(run, "k", store).write("n1", [70]);
  steps.before?.(key, run);
  const read = run.at(5).operation(
    { f: "read" },
    () => steps.during?.(key, run),
  );
  const subject = run.subject(problem);
  const accesses = replayStores(subject.table);
  return findStaleRead(read, accesses, accesses, subject);
}

const readOld: KeyScript = (key) => key.read("n0", []);
const sync: KeyScript = (_, run) => new Key(run, "sync").write("n0", 1);
const inTurn = (...scripts: KeyScript[]): KeyScript => (key, run) =>
  scripts.forEach((script) => script(key, run));

Deno.test("a read is stale if the node's last access to a key saw an old value", () => {
  assert(find({ during: readOld }));
  assert(find({ during: (key) => key.cas("n0", [], []) }));
  assert(!find({ during: (key) => key.read("n0", []).read("n0", [70]) }));
  assert(!find({ during: (key) => key.cas("n0", [70], [80]) }));
  assert(!find({ during: (key) => key.cas("n0", [], [80], CONFLICT) }));
  assert(!find({ during: (_, run) => new Key(run, "unwritten").read("n0") }));
});

Deno.test("only a counter may rest on the node's earlier reads", () => {
  assertEquals(
    [5, 6].filter((travelMs) =>
      find({ before: (key) => key.read("n0", [], { travelMs }) })
    ),
    [5],
  );
  assert(!find({ before: (key) => key.read("n2", []) }));
  assert(!find({ before: readOld, during: sync }));
  assert(!find({ before: readOld }, { values: [70] }));
  assertEquals(
    [70, 71].filter((value) => find({ during: readOld }, { values: [value] })),
    [70],
  );
});

Deno.test("a node should sync, unless it stored a new value in that store just before its read", () => {
  assertEquals(
    find({ during: inTurn(sync, readOld, readOld) })?.remedy,
    undefined,
  );
  assertEquals(
    find({ before: inTurn(readOld, sync, readOld) })?.remedy,
    undefined,
  );
  const syncElsewhere: KeyScript = (
    _,
    run,
  ) => {
    new Key(run, "sync").write("n2", 1);
    new Key(run, "sync", "lin-kv").write("n0", 1);
  };
  const unsynced = [
    { before: sync, during: inTurn(sync, readOld) },
    { during: inTurn(readOld, readOld, sync) },
    { before: inTurn(sync, readOld, readOld) },
    { before: inTurn(syncElsewhere, readOld) },
  ];
  for (const steps of unsynced) {
    assertEquals(find(steps)?.remedy, { kind: "sync" });
  }
  assertEquals(find({ during: readOld }, undefined, "lww-kv")?.remedy, {
    kind: "use-lin-kv",
  });
});

Deno.test("lists disagree because of an append that read a version without the other item", () => {
  function explainAppend(
    latest: number[],
    seen: number[],
    values: unknown[] = [[2], [3]],
  ): number[] | undefined {
    const run = new Run();
    const key = new Key(run).write("n1", { 9: latest });
    run.operation({
      f: "txn",
      request: { type: "txn", txn: [["append", 9, 3]] },
    }, () => key.read("n0", { 9: seen }));
    key.read("n0", { 9: latest });
    run.operation({ f: "txn" });
    const [cause] = findStoreMisuses(
      run.subject({ kind: "disagreement", keys: [9], values }),
    );
    return cause?.operations?.map(({ index }) => index);
  }
  assertEquals(explainAppend([2], []), [0]);
  assert(!explainAppend([1], []));
  assert(!explainAppend([2, 4], [2]));
  assert(!explainAppend([2], [], [[2], 3]));
});
