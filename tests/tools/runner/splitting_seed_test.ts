import { assert, assertEquals } from "@std/assert";
import type { NemesisOptions } from "../../../lib/tools/runner/nemesis.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { cutsInTwo } from "../../../lib/tools/runner/splits.ts";
import { findSplittingSeed } from "../../../lib/tools/runner/splitting_seed.ts";
import { testCommand } from "../../support/test_command.ts";
import { fakeMachine } from "../../support/runner/fake_machine.ts";

const SEEDS = Array.from({ length: 24 }, (_, i) => i);

function optionsOf(flags: string) {
  const line = `-w echo --node-count 5 --rate 0.2 --time-limit 20 ${flags}`;
  return testCommand(line.split(" ")).options;
}

/** Plays a test, and returns the length of its longest split before the time limit, in ms. */
async function longestSplitMs(flags: string, seed: number) {
  const options = { ...optionsOf(flags), seed };
  const run = new TestRun(
    options,
    fakeMachine(() => ({ echo }) => ({ echo })),
    { print() {} },
  );
  const { causedFaults } = await run.run();
  const lengths = causedFaults
    .filter(({ drops }) => cutsInTwo(drops, options.nodeIds))
    .map(({ fromUs, untilUs }) => Math.min(untilUs, 20e6) - fromUs);
  return Math.max(0, ...lengths) / 1000;
}

Deno.test("a drawn seed is skipped exactly if its test has no lasting split", async () => {
  const flags = "--nemesis partition";
  const skipped = [];
  for (const seed of SEEDS) {
    const isKept = findSplittingSeed(optionsOf(flags), seed) === seed;
    assertEquals(await longestSplitMs(flags, seed) >= 2500, isKept, `${seed}`);
    if (!isKept) skipped.push(seed);
  }
  assert(skipped.length > 0);
});

Deno.test("the seed that replaces a drawn one has a split, beside other faults, too", async () => {
  for (
    const flags of ["--nemesis partition", "--nemesis kill,pause,partition"]
  ) {
    for (const start of SEEDS) {
      const seed = findSplittingSeed(optionsOf(flags), start);
      assert(await longestSplitMs(flags, seed) >= 2500, `${flags}: ${seed}`);
    }
  }
});

Deno.test("a test that can't have a split keeps its drawn seed", () => {
  const partitions = optionsOf("--nemesis partition");
  const cases: NemesisOptions[] = [
    optionsOf("--nemesis kill"),
    { ...partitions, nodeIds: ["n0"] },
  ];
  for (const options of cases) {
    assertEquals(SEEDS.map((seed) => findSplittingSeed(options, seed)), SEEDS);
  }
});

Deno.test("a seed is found at once, even for a billion partitions", () => {
  const flags = "--nemesis partition --nemesis-interval 0.001 --time-limit 1e6";
  assertEquals(findSplittingSeed(optionsOf(flags), 3), 3);
});
