/** The time range that keeps a suggested `gyre show` short. */
import { assertEquals } from "@std/assert";
import type { Conditions } from "../../../lib/testing/causes/pointers.ts";
import { nextStepsOf } from "../../../lib/tools/debugging/next_steps.ts";
import { testCommand } from "../../support/test_command.ts";
import { upTo } from "../../support/explain/scripted_run.ts";
import { resultOf } from "../../support/diagnosis/scripted_result.ts";

function flagsFor(
  times: number[],
  atMs: number,
  filter: Conditions = {},
): string {
  const result = resultOf((run) =>
    times.forEach((ms) => run.at(ms).send("n0", "n1"))
  );
  const options = { ...testCommand(["1"]).options, seed: 1 };
  const blame = { node: "n0", atMs, operations: [], messages: [] };
  return nextStepsOf(result, options, { blame, filter }).show!.join(" ");
}

Deno.test("next steps: up to 70 lines need no time range", () => {
  assertEquals(flagsFor(upTo(70), 0), "");
  assertEquals(flagsFor(upTo(71), 0), "--to 0.069");
});

Deno.test("next steps: the range has the lines that are nearest to the blamed moment", () => {
  assertEquals(flagsFor(upTo(300), 100), "--from 0.066 --to 0.134");
});

Deno.test("next steps: the nearest line is kept, however many share its time", () => {
  assertEquals(
    flagsFor([0, ...upTo(80).map(() => 5.5), 9], 5),
    "--from 0.005 --to 0.006",
  );
});

Deno.test("next steps: a filter that matches nothing is replaced by the blamed node", () => {
  assertEquals(flagsFor([0], 0, { types: ["tell", "ask"] }), "--type tell,ask");
  assertEquals(flagsFor([0], 0, { types: ["ask"] }), "--node n0");
});
