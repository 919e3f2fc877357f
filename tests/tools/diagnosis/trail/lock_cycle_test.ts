/** Two transactions that wait for each other's locks in a store. */
import { assertEquals } from "@std/assert";
import { findOwners } from "../../../../lib/tools/diagnosis/owners.ts";
import { followTrail } from "../../../../lib/tools/diagnosis/trail/trail.ts";
import { trailNotes } from "../../../../lib/tools/diagnosis/words/trail_notes.ts";
import {
  errorBody,
  play,
  type Run,
  type Script,
} from "../../../support/explain/scripted_run.ts";

const stepsOf = (keys: number[]) => keys.map((key) => ["w", key, 50]);
/** Starts a transaction that never gets a reply. */
const begin = (run: Run, node: string, ...keys: number[]) =>
  run.operation({
    f: "txn",
    node,
    value: stepsOf(keys),
    unanswered: "timeout",
  });
const cas = (key: number) => ({ type: "cas", key: `L${key}`, from: 0, to: 1 });
const take = (run: Run, node: string, key: number) =>
  run.wait(1).call(node, "lin-kv", cas(key));
const fail = (run: Run, node: string, key: number) =>
  run.wait(1).call(node, "lin-kv", cas(key), errorBody(22));

/** n0 takes lock 1 and `node` takes lock 2. Then each keeps failing at the other. */
function cross(run: Run, node: string): void {
  take(run, "n0", 1);
  take(run, node, 2);
  for (const _ of [1, 2]) {
    fail(run, "n0", 2);
    fail(run, node, 1);
  }
}

/** Lets n0 serve a transaction on the keys 8 and 7 alone, and lock `keys` for it. */
function showOrder(run: Run, keys = [8, 7]): void {
  run.operation({ f: "txn", value: stepsOf([8, 7]) }, () => {
    for (const key of keys) take(run, "n0", key);
  });
}

function trailOf(script: Script) {
  const run = play(script);
  const failed = run.history.findIndex(({ unanswered }) => unanswered);
  const subject = run.subject({ operations: [failed] });
  return followTrail(subject, findOwners(subject.table));
}
const hasCycle = (script: Script) => trailOf(script).lockCycle !== undefined;

Deno.test("lock cycle: both transactions appear, with the locks that they hold and want", () => {
  const trail = trailOf((run) => {
    begin(run, "n0", 1, 2);
    begin(run, "n1", 2, 1);
    cross(run, "n1");
  });
  assertEquals(trail.operations.map(({ index }) => index), [1]);
  assertEquals(trail.marks.map(({ m, labels }) => `${m} ${labels[0]?.text}`), [
    "8 wanted by operation 1",
    "2 taken for operation 0",
    "6 wanted by operation 0",
    "4 taken for operation 1",
  ]);
  assertEquals(
    trailNotes(trail)[0]?.text,
    `two operations seem to wait for each other in lin-kv: 0 holds "L1", 1 holds "L2", and each keeps asking for the other's key.`,
  );
});

Deno.test("lock cycle: the order of the steps matters only on one node", () => {
  const withOrders = (node: string, first: number[], second: number[]) =>
    hasCycle((run) => {
      showOrder(run);
      begin(run, "n0", ...first);
      begin(run, node, ...second);
      cross(run, node);
    });
  assertEquals(withOrders("n1", [2, 1], [2, 1]), true);
  assertEquals(withOrders("n0", [1, 2], [2, 1]), true);
  assertEquals(withOrders("n0", [2, 1], [2, 1]), false);
  assertEquals(withOrders("n0", [1, 2], [1, 2]), false);
});

Deno.test("lock cycle: on one node, the holders are known only if the program has kept a request's order before", () => {
  const afterLocking = (...keys: number[]) =>
    hasCycle((run) => {
      showOrder(run, keys);
      begin(run, "n0", 1, 2);
      begin(run, "n0", 2, 1);
      cross(run, "n0");
    });
  assertEquals(
    [afterLocking(8, 7), afterLocking(7, 8), afterLocking(8)],
    [true, false, false],
  );
});

Deno.test("lock cycle: a third transaction that may hold a lock rules it out", () => {
  for (const [node, key] of [["n0", 1], ["n1", 2]] as const) {
    assertEquals(
      hasCycle((run) => {
        begin(run, "n0", 1, 2);
        begin(run, "n1", 2, 1);
        begin(run, node, key);
        cross(run, "n1");
      }),
      false,
    );
  }
});

Deno.test("lock cycle: beside a third waiter, only the next step after taking a lock is certain", () => {
  const withThirdWaiter = (between: Script) =>
    hasCycle((run) => {
      begin(run, "n0", 1, 2);
      begin(run, "n1", 2, 1);
      begin(run, "n1", 1);
      take(run, "n0", 1);
      take(run, "n1", 2);
      between(run);
      for (const _ of [1, 2]) {
        fail(run, "n1", 1);
        fail(run, "n0", 2);
      }
    });
  assertEquals(withThirdWaiter(() => {}), true);
  assertEquals(withThirdWaiter((run) => fail(run, "n1", 9)), false);
});

Deno.test("lock cycle: waits that follow each other, and single conflicts, are no cycle", () => {
  const failingAt = (...keys: number[]) =>
    hasCycle((run) => {
      begin(run, "n0", 1, 2);
      begin(run, "n1", 2, 1);
      take(run, "n0", 1);
      take(run, "n1", 2);
      for (const key of keys) fail(run, key === 1 ? "n1" : "n0", key);
    });
  assertEquals(
    [[1, 2, 1, 2], [1, 1, 2, 2], [2, 2, 1, 1], [1, 2], [2, 2]]
      .map((keys) => failingAt(...keys)),
    [true, false, false, false, false],
  );
});

Deno.test("lock cycle: a short wait for an earlier holder doesn't hide it", () => {
  assertEquals(
    hasCycle((run) => {
      begin(run, "n0", 1, 2);
      run.operation({ f: "txn", value: stepsOf([2]) }, () => {
        take(run, "n0", 2);
        fail(run, "n0", 2);
      });
      begin(run, "n1", 2, 1);
      cross(run, "n1");
    }),
    true,
  );
});

Deno.test("lock cycle: a lock that a finished transaction has left behind is no cycle", () => {
  assertEquals(
    hasCycle((run) => {
      begin(run, "n0", 1, 2);
      take(run, "n0", 1);
      const rival = { f: "txn", node: "n1", value: stepsOf([2, 1]) };
      run.operation(rival, () => {
        take(run, "n1", 2);
        for (const _ of [1, 2]) fail(run, "n1", 1);
      });
      for (const _ of [1, 2]) fail(run, "n0", 2);
    }),
    false,
  );
});
