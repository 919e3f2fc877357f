/** A search passes only if its requests succeed. */
import { assertEquals } from "@std/assert";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { test } from "../../support/permissions.ts";
import { assertMatch, sim } from "../../support/search/fake_sim.ts";

const REFUSAL = { type: "error", code: 11 };

test("a seed whose writes are always refused fails, however many seeds follow", async () => {
  const readOnly: FakeProgram = () => ({ type }) =>
    type === "add" ? REFUSAL : { value: 0 };
  for (
    const flags of [
      "--seed 1",
      "--seeds 2",
      "--seeds 50",
      "--seed 1 --timing 2",
      "--seed 1 --real-time",
    ]
  ) {
    const { code, text } = await sim(
      `4 --bin BIN --shrink-seconds 0 ${flags}`,
      readOnly,
    );
    assertMatch(text, /^Seed 1 (of \d+ )?fails: none of \d+ "add" succeeded/);
    assertEquals(code, 1);
  }
});

test("a seed that was only unlucky doesn't fail, but gives no verdict alone", async () => {
  for (const [seeds, expected] of [[1, 3], [4, 0]]) {
    let [starts, ids] = [0, 0];
    // The first seed and the three runs of the warm-up are unlucky.
    const { code, text } = await sim(
      `-w unique-ids --nodes 1 --bin BIN --seeds ${seeds}`,
      () => {
        const refuses = ++starts <= 4;
        return () => refuses ? REFUSAL : { id: ids++ };
      },
    );
    assertEquals(code, expected, text);
  }
});

test("a search is no pass if only transactions without writes succeed", async () => {
  const { code, text } = await sim(
    "-w txn-rw-register --bin BIN --nodes 1 --seeds 3",
    () => ({ txn }) =>
      txn.some(([f]: string[]) => f === "w")
        ? { type: "error", code: 30 }
        : { txn },
  );
  assertMatch(
    text,
    /^No verdict for seed 3: no write succeeded in it or in 2 other seeds/,
  );
  assertEquals(code, 3);
});
