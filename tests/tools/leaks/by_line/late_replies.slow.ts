/** Late replies in experiments that must fill large tables. */
import { equal, match } from "node:assert/strict";
import { test } from "../../../support/permissions.ts";
import { experiment } from "../../../support/leaks/experiment.ts";
import {
  calling,
  type Event,
  keeping,
  KEPT,
  PASS,
  textOf,
} from "./late_nodes.ts";

test("leaks: a table of recent ids passes, even if real replies can't fill it in time", async () => {
  const strays: Event[] = ["late", "repeated", "unknown"];
  const setting = { tableLimit: 10_000, steps: 300_000 };
  for (const limit of [10, 1000, 16_384]) {
    match(await textOf(calling(keeping(strays, limit)), setting), PASS);
  }
  match(await textOf(calling(keeping(["late"], 200))), PASS);
  match(await textOf(calling(keeping(strays)), setting), /^Leak: /);
});

test("leaks: a list that doubles its capacity is never taken for one with a limit", async () => {
  // With one of these first capacities, the spare room would hold a step that is slightly too small.
  for (const size of [15, 15.5, 15.75, 16, 16.5]) {
    const program = calling(({ heap }) => {
      const reserve = heap.table(KEPT, 8);
      let length = 0;
      return (event) =>
        event !== "reply" && event !== "retry" &&
        reserve(Math.max(size, ++length));
    });
    match(
      await textOf(program, { nodes: 2, tableLimit: 2500, steps: 200_000 }),
      /^Leak: /,
    );
  }
});

test("leaks: a run that ends while late replies are suspected is no pass", async () => {
  const program = calling(keeping(["late", "unknown"]));
  const verdicts = new Set<string>();
  for (let steps = 10_000; steps < 200_000; steps *= 1.5) {
    const { verdict } = await experiment(program, { steps: Math.round(steps) });
    verdicts.add(verdict.verdict);
  }
  equal([...verdicts].join(), "unknown,leak");
});
