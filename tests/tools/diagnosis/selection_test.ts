/** The messages that are chosen to show a failure. */
import { assertEquals } from "@std/assert";
import type { Mark } from "../../../lib/testing/causes/pointers.ts";
import { slowestMarks } from "../../../lib/tools/diagnosis/marks.ts";
import { splitMarksByLine } from "../../../lib/tools/diagnosis/marks_by_line.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import {
  type Delivery,
  LOST,
  type Run,
  type Script,
  upTo,
} from "../../support/explain/scripted_run.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  finding,
  frame,
  nameMarks,
  rejection,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

function chosen(script: Script, changes: Partial<TestResult>): number[] {
  return examined(resultOf(script, { causes: [], ...changes })).marks.map((
    { m },
  ) => m);
}
const ascending = (numbers: number[]) => numbers.toSorted((a, b) => a - b);
const echoes = (run: Run, count: number) =>
  upTo(count).forEach(() => run.operation({ f: "echo" }));
const short = { findings: [finding()], isShort: true };

Deno.test("selection: a crash shows the node's last three inputs and outputs until then", () => {
  assertEquals(chosen((run) => echoes(run, 9), crashed("boom")), [
    10,
    8,
    6,
    11,
    9,
    7,
  ]);
});

Deno.test("selection: a trace that ends before a crash shows none of the node's messages", () => {
  assertEquals(
    chosen((run) => echoes(run, 2), { ...crashed("boom"), messageCount: 99 }),
    [],
  );
});

Deno.test("selection: the set-up is left out if an operation follows it", () => {
  const init = (run: Run) => run.call("c0", "n0", { type: "init" });
  assertEquals(chosen(init, crashed("boom")), [0, 1]);
  assertEquals(chosen((run) => [init(run), echoes(run, 1)], crashed("boom")), [
    2,
    3,
  ]);
});

Deno.test("selection: a rejected line shows the messages before it", () => {
  const rejections = [rejection({ atUs: 1000 })];
  assertEquals(
    chosen((run) => echoes(run, 4), { outcome: "invalid", rejections }),
    [2, 0, 3, 1],
  );
});

Deno.test("selection: a shrunken run is shown in full if it has at most 14 messages", () => {
  const script = (count: number): Script => (run) => {
    echoes(run, 1);
    upTo(count).forEach(() => run.send("n1", "n2"));
  };
  assertEquals(ascending(chosen(script(12), short)), upTo(14));
  assertEquals(ascending(chosen(script(13), short)), [0, 1]);
  assertEquals(ascending(chosen(script(12), { ...short, isShort: false })), [
    0,
    1,
  ]);
});

Deno.test("selection: at most five nodes are shown", () => {
  const script = (peers: number): Script => (run) => {
    echoes(run, 1);
    upTo(peers).forEach((i) => run.send("n1", `n${i + 2}`));
  };
  assertEquals([3, 4].map((peers) => chosen(script(peers), short).length), [
    5,
    2,
  ]);
});

Deno.test("selection: a lost message stands for its lost copies on the same link", () => {
  const { marks, table } = examined(resultOf((run) => {
    echoes(run, 1);
    upTo(3).forEach(() => run.send("n1", "n2", { value: 1 }, LOST));
    run.send("n1", "n2", { value: 2 }, LOST);
    run.send("n1", "n3", { value: 1 }, LOST);
    run.send("n3", "n2", { value: 1 }, LOST);
    run.send("n1", "n2", { value: 1 });
  }, short));
  assertEquals(nameMarks(marks.filter(({ m }) => m > 1), table), [
    "context: n1>n2 tell #2 +2",
    "context: n1>n2 tell #5",
    "context: n1>n3 tell #6",
    "context: n3>n2 tell #7",
    "context: n1>n2 tell #8",
  ]);
});

Deno.test("selection: a lost reply doesn't stand for the reply to another request", () => {
  const loseTwoReplies: Script = (run) => {
    echoes(run, 1);
    for (const value of [1, 2]) {
      run.reply(run.ask("n1", "n2", { value }), {}, LOST);
    }
  };
  assertEquals(ascending(chosen(loseTwoReplies, short)), upTo(6));
});

Deno.test("selection: beside a data race, the other requests of a large shrunken run are noise", () => {
  const race = { ...short, findings: [finding({ kind: "data-race" })] };
  assertEquals(chosen((run) => echoes(run, 4), race).length, 8);
  assertEquals(chosen((run) => echoes(run, 5), race).length, 2);
  assertEquals(chosen((run) => echoes(run, 5), short).length, 10);
});

Deno.test("selection: a thread switch shows the operations that were served while it waited", () => {
  const waits = [{ fromMs: 1, untilMs: 1 }, { fromMs: 3, untilMs: 4 }];
  const threadSwitch = {
    unit: "thread",
    place: { node: "n0", frames: [frame(1)], waits },
  };
  assertEquals(
    ascending(chosen((run) => echoes(run, 6), { ...short, threadSwitch })),
    [0, 1, 6, 7, 8, 9],
  );
});

Deno.test("selection: the slowest hop of a route counts both its wait and its travel", () => {
  const hop = (m: number, keptMs: number, travelMs: number) => ({
    m,
    src: "n0",
    dest: "n1",
    keptMs,
    travelMs,
  });
  const hops = [hop(0, 5, 0), hop(1, 3, 3), hop(2, 0, 5)];
  assertEquals(slowestMarks({ value: 1, startMs: 0, totalMs: 16, hops }), [{
    m: 1,
    role: "slow",
    labels: [],
  }]);
});

Deno.test("selection: lost messages from the last two other source lines get their own marks", () => {
  const split = (delivery: Delivery) => {
    const run = examined(
      resultOf((run) =>
        upTo(6).forEach(() => run.send("n0", "n1", {}, delivery))
      ),
    );
    const marks: Mark[] = [{
      m: 0,
      role: "lost",
      labels: [],
      alike: [1, 2, 3, 4, 5],
    }];
    const senders = {
      stacks: upTo(4).map((line) => [frame(line)]),
      byMessage: [0, 1, 0, 2, 3, 3],
    };
    return splitMarksByLine({ ...run, marks }, senders).marks.map((
      { m, alike },
    ) => [m, alike]);
  };
  assertEquals(split(LOST), [[0, [2]], [3, []], [4, [5]]]);
  assertEquals(split({}), [[0, [2]]]);
});
