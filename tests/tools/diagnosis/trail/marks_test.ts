/** The calls and inputs on the trail of a wrong result. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import { findOwners } from "../../../../lib/tools/diagnosis/owners.ts";
import { findFirstExcess } from "../../../../lib/tools/diagnosis/trail/sums.ts";
import { followTrail } from "../../../../lib/tools/diagnosis/trail/trail.ts";
import {
  errorBody,
  play,
  type Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";
import { nameMarks } from "../../../support/diagnosis/scripted_result.ts";

function trailIn(script: Script, problem: Partial<Finding> = {}): string[] {
  const subject = play(script).subject(problem);
  const { marks } = followTrail(subject, findOwners(subject.table));
  return nameMarks(marks.filter(({ role }) => role !== "reply"), subject.table);
}
const store = (run: Run, request: object, reply?: object) =>
  run.call("n0", "lin-kv", request, reply);
const serving = (handle: Script): Script => (run) =>
  run.operation({ f: "read" }, () => handle(run));

Deno.test("trail: peers come before writes and failed reads, and those before other reads", () => {
  assertEquals(
    trailIn(serving((run) => {
      run.call("n0", "n1", { type: "ask" });
      store(run, { type: "read", key: "a" }, errorBody(20));
      store(run, { type: "write", key: "b", value: 1 });
      store(run, { type: "read", key: "c" }, { value: 2 });
      run.ask("n0", "n2", { type: "ignored" });
    })),
    [
      "call: n0>n1 ask #1",
      "write: n0>lin-kv write #5",
      "read: n0>lin-kv read #3",
      "read: n0>lin-kv read #7",
    ],
  );
});

Deno.test("trail: a forwarded operation shows the peer's answer and its calls to a store", () => {
  assertEquals(
    trailIn(serving((run) => {
      const request = run.ask("n0", "n1", { type: "forward" });
      run.call("n1", "lin-kv", { type: "write", key: "a", value: 1 });
      run.call("n1", "n2");
      run.reply(request, { value: 1 });
    })).slice(0, 3),
    [
      "call: n0>n1 forward #1",
      "input: n1>n0 forward_ok #6",
      "write: n1>lin-kv write #2",
    ],
  );
});

Deno.test("trail: of more than three similar calls, the first, the last and one with the wrong value remain", () => {
  const reads = (count: number) =>
    serving((run) =>
      upTo(count).forEach((i) =>
        store(run, { type: "read", key: `k${i}` }, { value: i })
      )
    );
  assertEquals(trailIn(reads(3)).length, 3);
  assertEquals(trailIn(reads(4)), [
    "read: n0>lin-kv read #7",
    "read: n0>lin-kv read #1 +2",
  ]);
  assertEquals(trailIn(reads(4), { values: [2] }), [
    "read: n0>lin-kv read #7",
    "read: n0>lin-kv read #5",
    "read: n0>lin-kv read #1 +1",
  ]);
});

Deno.test("trail: exact repeats of a call are folded, unless their replies differ", () => {
  assertEquals(
    trailIn(
      serving((run) =>
        [1, 1, 2].forEach((value) =>
          store(run, { type: "read", key: "k" }, { value })
        )
      ),
    ),
    ["read: n0>lin-kv read #5", "read: n0>lin-kv read #1 +1"],
  );
});

Deno.test("trail: calls for other keys are left out, but a map with the key counts", () => {
  assertEquals(
    trailIn(
      serving((run) => {
        store(run, { type: "write", key: "log_8", value: { 1: 1 } });
        store(run, { type: "write", key: "log_9", value: { 0: 1 } });
        store(run, { type: "write", key: "log_7", value: [1] });
      }),
      { keys: [0] },
    ),
    ["write: n0>lin-kv write #3"],
  );
});

Deno.test("trail: a read that found nothing shows the last earlier write of its key, in any store", () => {
  const write = (run: Run, key: string) =>
    run.call("n1", "seq-kv", { type: "write", key, value: 1 });
  assertEquals(
    trailIn((run) => {
      write(run, "k");
      write(run, "other");
      serving(() => store(run, { type: "read", key: "k" }, errorBody(20)))(run);
      write(run, "k");
    }),
    ["read: n0>lin-kv read #5", "write: n1>seq-kv write #0"],
  );
});

Deno.test("trail: without a key, the last inputs from three peers are shown, and one more from the latest", () => {
  assertEquals(
    trailIn((run) => {
      ["n1", "n2", "n4", "n3", "n4"].forEach((peer, value) =>
        run.send(peer, "n0", { value })
      );
      run.send("n5", "n0", errorBody(11));
      run.send("n5", "n0", { value: 9 }, { travelMs: 5 });
      run.operation({ f: "read" });
    }),
    [
      "input: n4>n0 tell #4",
      "input: n3>n0 tell #3",
      "input: n2>n0 tell #1",
      "input: n4>n0 tell #2",
    ],
  );
});

Deno.test("trail: an earlier reply from a store matters only if the node answered from memory", () => {
  const earlier: Script = (run) =>
    store(run, { type: "read", key: "k" }, { value: 1 });
  assertEquals(trailIn((run) => [earlier(run), run.operation({ f: "read" })]), [
    "context: lin-kv>n0 read_ok #1",
  ]);
  assertEquals(trailIn((run) => [earlier(run), serving(earlier)(run)]), [
    "read: n0>lin-kv read #3",
  ]);
});

Deno.test("trail: with a key, the carrier of the wrong value comes before the last input with that key", () => {
  assertEquals(
    trailIn((run) => {
      run.call("n1", "n0", { key: 9, value: 5 });
      run.send("n1", "n0", { key: 9, value: 6 });
      run.send("n1", "n0", { key: 8, value: 5 });
      run.operation({ f: "read" });
    }, { keys: [9], values: [5] }),
    [
      "input: n1>n0 tell #0",
      "receipt: n0>n1 tell_ok #1",
      "input: n1>n0 tell #2",
    ],
  );
});

Deno.test("trail: a counter's first read above all additions so far is closer to the mistake", () => {
  const excessIn = (firstRead: number, check = "counter") => {
    const excess = findFirstExcess(
      play((run) => {
        for (const value of [2, -1]) run.operation({ f: "add", value });
        run.operation({ f: "read", result: 99, status: "fail" });
        run.operation({ f: "read", result: firstRead });
        run.operation({ f: "add", value: 5 });
        run.operation({ f: "read", result: 99 });
      }).subject({ check }),
    );
    return excess && [excess.read.index, excess.most];
  };
  assertEquals(
    [excessIn(3), excessIn(2), excessIn(3, "mine")],
    [[3, 2], undefined, undefined],
  );
});
