/** The checker of the callback exercise, at the edges of what it allows. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { checkCallbacks } from "../../../lib/testing/checkers/callbacks.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { testCommand } from "../../support/test_command.ts";

const entry = (
  index: number,
  f: string,
  at: number,
  result: number,
): HistoryEntry => ({
  ...{ index, f, result, process: "c1.0", node: "n1", final: false },
  ...{ invokedAt: at, completedAt: at + 1, status: "ok" },
});

/** Checks one RPC that is sent at 0 ms, and a count at another time. */
function check(repliedAt: number[], atMs: number, count: number) {
  const history = [entry(0, "fire", 0, 1), entry(1, "pending", atMs, count)];
  return checkCallbacks(
    history,
    new Map([[0, { msgId: 1, repliedAt }]]),
    [],
  )[0]!;
}

Deno.test("callbacks: a lost RPC counts until 2 s, may count until 3 s, and then doesn't", () => {
  const allowed = (ms: number) =>
    [0, 1, 2].filter((count) => check([], ms, count).outcome === "pass");
  assertEquals([1990, 2000, 3000, 3001].map(allowed), [
    [1],
    [0, 1],
    [0, 1],
    [0],
  ]);
});

Deno.test("callbacks: an answered RPC goes with its reply, which threads may handle a little later", () => {
  const allowed = (ms: number) =>
    [0, 1].filter((count) => check([500], ms, count).outcome === "pass");
  assertEquals([490, 510, 750].map(allowed), [[1], [0, 1], [0]]);
});

Deno.test("callbacks: a finding names the mistake and its operation", () => {
  for (
    const [found, text] of [
      [
        check([], 3100, 1),
        "1 callback is still pending after 3.0 s: expired callbacks are never removed",
      ],
      [check([], 500, 0), "removed after 0.5 s or less"],
      [check([10], 500, 1), "answered RPCs are not removed"],
    ] as const
  ) {
    assertStringIncludes(found.text, text);
    assertEquals(found.operations, [1]);
  }
});

Deno.test("callbacks: a lost RPC is blamed only if an answered one can't explain the count", () => {
  const seen = new Map([
    [0, { msgId: 1, repliedAt: [] }],
    [1, {
      msgId: 3,
      repliedAt: [20],
    }],
  ]);
  const blamed = (...counts: HistoryEntry[]) => {
    const fires = [entry(0, "fire", 0, 1), entry(1, "fire", 10, 2)];
    const { outcome, keys } = checkCallbacks(
      [...fires, ...counts],
      seen,
      [],
    )[0]!;
    assertEquals(outcome, "fail");
    return keys;
  };
  assertEquals(blamed(entry(2, "pending", 4000, 1)), undefined);
  assertEquals(blamed(entry(2, "pending", 4000, 2)), [1]);
  assertEquals(
    blamed(entry(2, "pending", 500, 1), entry(3, "pending", 4000, 1)),
    [1],
  );
});

Deno.test("callbacks: the test has defaults of its own, and refuses faults", () => {
  const read = (...more: string[]) => testCommand(["-w", "callbacks", ...more]);
  const { options } = read("--rate", "5");
  assertEquals(
    [options.nodeIds, options.timeLimitMs, options.rate],
    [["n1"], 7000, 5],
  );
  assertThrows(
    () => read("--nemesis", "kill"),
    Error,
    "the workload callbacks can't be checked with --nemesis",
  );
});
