/** Compares the simulator's verdicts on the nodes in `tests/fixtures/verdicts/` with those of Maelstrom. */
import { assert, assertEquals } from "@std/assert";
import type { Table } from "../../support/maelstrom/verdicts.ts";
import { simulate } from "../../fixtures/verdicts/simulate.ts";
import table from "../../fixtures/verdicts/table.json" with { type: "json" };
import { BY_NAME, VARIANTS } from "../../fixtures/verdicts/variants.ts";
import { byForm } from "../../support/form.ts";

const JUDGED = table as Table;

/** Some faults show only with some seeds. */
const SEEDS = 3;
/** A correct node needs all its seeds, and most of the time. */
const SEEDS_OF_CORRECT = byForm(1, SEEDS);

Deno.test("table.json has a current verdict for each node, and each workload has at least six nodes", () => {
  for (const [workload, variants] of Object.entries(VARIANTS)) {
    assert(variants.length >= 6, workload);
  }
  assertEquals(Object.keys(JUDGED), [...BY_NAME.keys()]);
  for (const [name, { options, runs }] of Object.entries(JUDGED)) {
    const isCurrent = options === BY_NAME.get(name)!.maelstrom && runs >= 2;
    assert(isCurrent, `${name}: run deno task verify maelstrom --verdicts`);
  }
});

for (const [name, variant] of BY_NAME) {
  const { maelstrom, stricter } = JUDGED[name] ?? {};
  if (maelstrom === undefined) continue;
  const expected = maelstrom === "valid" && stricter === undefined;
  const how = stricter === undefined
    ? `${maelstrom} for Maelstrom and the simulator`
    : `valid for Maelstrom, but not for the simulator`;
  Deno.test(`${name}: ${how}`, async () => {
    assert(
      stricter === undefined || maelstrom === "valid",
      "the table explains a difference that there is not",
    );
    const seeds = expected ? SEEDS_OF_CORRECT : SEEDS;
    const { outcome, reason } = await simulate(variant, seeds);
    assertEquals(outcome === "pass", expected, `${variant.why} ${reason}`);
  });
}
