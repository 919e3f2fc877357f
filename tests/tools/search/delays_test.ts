/** The results that a busy machine could explain. */
import { assertEquals } from "@std/assert";
import { mayBeDelay } from "../../../lib/tools/search/delays.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../lib/testing/checkers/history.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import {
  faultOf,
  historyOf,
  resultOf,
  SILENT,
} from "../../support/runner/records.ts";
import { FAILS, WRONG } from "./made_up_runs.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

/** Sends each value to its peers once, after a wait. */
const sendsOnce = (waitMs: number): FakeProgram => (node) => {
  const messages: number[] = [];
  return ({ type, message }) => {
    if (type === "read") return { messages };
    if (message !== undefined) messages.push(message);
    if (type !== "broadcast") return {};
    node.sleep(waitMs).then(() => {
      for (const peer of node.peers) node.call(peer, { type: "news", message });
    });
    return {};
  };
};

/** Returns whether a delay may explain a failure: on a quiet machine, and on one where a timer of Gyre was late. */
async function judge(line: string, program: FakeProgram, recoveryMs = 10_000) {
  const { passed, result } = await testProgram(line, program);
  assertEquals(passed, false);
  return [0, 500].map((longestLagMs) =>
    mayBeDelay({ ...result, longestLagMs }, { recoveryMs })
  );
}

Deno.test("a missing value needs evidence of a delay, and no delay explains one that a partition lost long ago", async () => {
  assertEquals(await judge("3b", sendsOnce(12_000), 1000), [false, true]);
  assertEquals(await judge("3c", sendsOnce(0)), [false, false]);
  assertEquals(await judge("3c", sendsOnce(0), 1000), [false, true]);
});

Deno.test("a request without a reply is evidence of a delay", async () => {
  const slow: FakeProgram = (node) => ({ echo }) =>
    node.sleep(6000).then(() => ({ echo }));
  assertEquals(await judge("1", slow), [true, true]);
});

Deno.test("a missing reply is no evidence of a delay if an uncaught error or a partition explains it", async () => {
  const panicking: FakeProgram = (node) => () => {
    node.options.onLog!("thread 'worker' panicked at a.rs:1:1: no");
    return new Promise(() => {});
  };
  assertEquals(await judge("1", panicking), [false, true]);
  const waiting: FakeProgram = (node) => async ({ type }) => {
    if (type === "generate") await node.call(node.peers[0]!, { type: "ask" });
    return { id: `${node.id} ${Math.random()}` };
  };
  assertEquals(await judge("2 --time-limit 1 --rate 20", waiting), [
    false,
    true,
  ]);
});

Deno.test("a delay can't explain a duplicate id", async () => {
  const same = () => () => ({ id: 1 });
  assertEquals(await judge("2 --time-limit 1", same), [false, false]);
});

Deno.test("a delay can't explain a stale read from seq-kv", async () => {
  const stale: FakeProgram = (node) => {
    let own = 0;
    return async ({ type, delta }) => {
      if (type === "add") {
        await node.call("seq-kv", {
          type: "write",
          key: node.id,
          value: own += delta,
        });
        return {};
      }
      let value = own;
      for (const key of node.peers) {
        value += (await node.call("seq-kv", { type: "read", key })).value ?? 0;
      }
      return { value };
    };
  };
  assertEquals(await judge("4 --time-limit 2", stale, 0), [
    false,
    false,
  ]);
});

function isExcused(changes: Partial<TestResult>): boolean {
  return mayBeDelay(resultOf({ ...FAILS, ...changes }), { recoveryMs: 0 });
}

Deno.test("evidence of a delay is a timer that is 100 ms late, a missed set-up, a timeout, or a request that takes a second", () => {
  const asking = (entry: Partial<HistoryEntry>) => ({
    history: historyOf({}, entry),
  });
  const cases: [Partial<TestResult>, boolean][] = [
    [{}, false],
    [{ longestLagMs: 99 }, false],
    [{ longestLagMs: 100 }, true],
    [{ findings: [WRONG, { ...WRONG, kind: "no-set-up" }] }, true],
    [asking({ invokedAt: 5, completedAt: 1004 }), false],
    [asking({ invokedAt: 5, completedAt: 1005 }), true],
    [asking({ completedAt: Infinity }), false],
    [asking(SILENT), true],
    [asking({ status: "info", code: 0 }), true],
  ];
  assertEquals(cases.map(([run]) => isExcused(run)), cases.map(([, is]) => is));
});

Deno.test("a slow request is no evidence of a delay if its first second overlaps a fault", () => {
  const causedFaults = [faultOf("pause", 2000, 3000, { nodes: ["n0"] })];
  const excusesAt = (invokedAt: number) =>
    isExcused({
      causedFaults,
      history: historyOf({ invokedAt, completedAt: invokedAt + 1000 }),
    });
  assertEquals([1000, 1001, 2999, 3000].map(excusesAt), [
    true,
    false,
    false,
    true,
  ]);
});

Deno.test("no delay excuses a result that is wrong at any speed", () => {
  const certain = [
    "wrong-order",
    "data-race",
    "duplicate",
    "unsent-value",
    "dirty-read",
    "lost-update",
    "cycle",
    "not-linearizable",
    "malformed-result",
    "malformed-reply",
  ] as const;
  const excuses = (facts: Partial<Finding>) =>
    isExcused({ longestLagMs: 100, findings: [{ ...WRONG, ...facts }] });
  assertEquals(certain.filter((kind) => excuses({ kind })), []);
  assertEquals(excuses({ kind: "missing-values", check: "skipped" }), false);
  assertEquals(excuses({ kind: "missing-values", check: "lost" }), true);
});

const WRONG_SUM: Finding = {
  check: "counter",
  outcome: "fail",
  kind: "wrong-sum",
  text: "a wrong sum",
  operations: [0],
};

Deno.test("a brief delay can't explain a short run's wrong final read after ample recovery", () => {
  const judgeSum = (
    changes: Partial<TestResult>,
    recoveryMs = 10_000,
    final = true,
  ) =>
    mayBeDelay(
      resultOf({
        outcome: "invalid",
        dataKind: "counter",
        isShort: true,
        longestLagMs: 500,
        history: historyOf({ f: "read", result: 1, final }),
        findings: [WRONG_SUM],
        ...changes,
      }),
      { recoveryMs },
    );
  assertEquals(judgeSum({}), false);
  assertEquals(judgeSum({ longestLagMs: 1000 }), true);
  assertEquals(judgeSum({ isShort: false }), true);
  assertEquals(judgeSum({ dataKind: "callbacks" }), true);
  assertEquals(
    judgeSum({ findings: [{ ...WRONG_SUM, kind: "stale-read" }] }),
    true,
  );
  assertEquals(judgeSum({}, 1000), true);
  assertEquals(judgeSum({}, 10_000, false), true);
});

Deno.test("a brief delay can't explain a value that a short run's final read lacks", async () => {
  const { result } = await testProgram("3b", sendsOnce(60_000));
  const judgeSet = (isShort: boolean) =>
    mayBeDelay(
      { ...result, isShort, longestLagMs: 500, messages: [], messageCount: 1 },
      { recoveryMs: 10_000 },
    );
  assertEquals([true, false].map(judgeSet), [false, true]);
});
