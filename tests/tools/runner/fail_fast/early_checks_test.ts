import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import type { Workload } from "../../../../lib/testing/maelstrom/workload.ts";
import { VirtualTime } from "../../../../lib/tools/process/virtual_time.ts";
import { createEarlyChecks } from "../../../../lib/tools/runner/fail_fast/early_checks.ts";
import { findAlwaysMalformed } from "../../../../lib/tools/runner/fail_fast/malformed.ts";
import { trackChanges } from "../../../../lib/tools/runner/fail_fast/other_thread.ts";
import type { Rejection } from "../../../../lib/tools/runner/network.ts";
import { WholeFloat } from "../../../../lib/util/whole_float.ts";
import {
  historyOf,
  optionsOf,
  REFUSED,
  times,
} from "../../../support/runner/records.ts";

/** Returns the times of the checks of two operations, if the nodes send one message in 100 ms. */
async function checkTimes(
  changes: Partial<Workload>,
  availability?: number,
) {
  const time = new VirtualTime();
  const checkedMs: number[] = [];
  const check = () => (checkedMs.push(time.nowUs() / 1000), []);
  const options = optionsOf("1", {
    pace: { busyMs: 1, interleaves: false },
    timeLimitMs: 800,
    availability,
  });
  createEarlyChecks(options, {
    time,
    workload: { check, ...changes } as Workload,
    history: historyOf({ invokedAt: 200 }, {}),
    rejections: [],
    messageCount: () => time.nowUs() / 100_000,
  })?.untilCertain();
  await time.sleep(1300);
  time.stop();
  return checkedMs;
}

Deno.test("an early check waits for enough messages, and none follows three quarters of the load", async () => {
  assertEquals(await checkTimes({}), [200, 400, 600, 800]);
  assertEquals(await checkTimes({ checkCost: 2 }), [400, 800]);
});

Deno.test("a workload that needs the whole history gets early checks only of total availability", async () => {
  assertEquals(await checkTimes({ needsWholeHistory: true }, 1), []);
  const stopsFor = async (availability?: number) => {
    const time = new VirtualTime();
    const checks = createEarlyChecks(optionsOf("1", { availability }), {
      time,
      workload: { needsWholeHistory: true } as Workload,
      history: historyOf(REFUSED),
      rejections: [],
      messageCount: () => 2,
    });
    const stops = checks?.untilCertain().then(() => true) ?? false;
    const result = await Promise.race([
      stops,
      time.sleep(500).then(() => false),
    ]);
    time.stop();
    return result;
  };
  assertEquals([await stopsFor(1), await stopsFor()], [true, false]);
});

Deno.test("a type is always malformed after 20 replies and a second without a success", () => {
  const find = (
    {
      replies = 20,
      ms = 1000,
      kind = "malformed-reply",
      optional = [] as string[],
      last = {} as Partial<HistoryEntry>,
      operations = [1],
    },
  ) =>
    findAlwaysMalformed(
      { optionalRequestTypes: optional } as unknown as Workload,
      historyOf(
        { f: "add" },
        { ...REFUSED, invokedAt: 5 },
        { ...REFUSED, invokedAt: 5 + ms, ...last },
      ),
      times(
        replies,
        { kind, type: "read", operations } as unknown as Rejection,
      ),
    );
  assertEquals(find({}), {
    check: "succeeded",
    outcome: "unknown",
    text: 'no "read" has succeeded. Unless one does, the whole test fails',
    kind: "none-succeeded",
    nodes: ["n0"],
    operations: [1],
    type: "read",
  });
  assertEquals(find({ operations: [2] })?.operations, [2]);
  for (
    const change of [
      { replies: 19 },
      { ms: 999 },
      { kind: "invalid-output" },
      { optional: ["read"] },
      { last: { status: "ok" } as const },
    ]
  ) {
    assertEquals(find(change), undefined);
  }
});

Deno.test("the checking thread gets an operation when it starts, and again when it ends", () => {
  const [done, open, later] = historyOf({}, { completedAt: Infinity }, {});
  const history = [done!, open!];
  const takeChanges = trackChanges(history);
  const take = () =>
    takeChanges().map((
      { position, entry, resultJson },
    ) => [position, entry.index, resultJson]);
  assertEquals(take(), [[0, 0, undefined], [1, 1, undefined]]);
  assertEquals(take(), []);
  Object.assign(open!, { completedAt: 2, result: [new WholeFloat(1)] });
  history.push(later!);
  assertEquals(take(), [[1, 1, "[1.0]"], [2, 2, undefined]]);
  assertEquals(take(), []);
});
