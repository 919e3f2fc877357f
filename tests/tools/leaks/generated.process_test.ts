/** The whole experiment of `gyre leaks`, with generated nodes. */
import { assert, assertEquals } from "@std/assert";
import { Random } from "../../../lib/util/random.ts";
import { byForm } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import { experiment, type Setting } from "./experiment.ts";
import { LEAKS, programOf, randomTraits } from "./fake_nodes.ts";

const ALL_SEEDS = Array.from({ length: 500 }, (_, i) => i + 1);

/** Returns the first seed of each kind of leak, and the first few without a leak. */
function sampleOfSeeds(): number[] {
  const withLeak = (leak: string | undefined) =>
    ALL_SEEDS.filter((seed) =>
      randomTraits(new Random(seed, "node")).leak === leak
    );
  return [
    ...LEAKS.map((leak) => withLeak(leak)[0]!),
    ...withLeak(undefined).slice(0, 4),
  ];
}

const SEEDS = byForm(sampleOfSeeds(), ALL_SEEDS);

test(`leaks: ${SEEDS.length} generated nodes get the right verdict or none, and most get one`, async () => {
  const wrong: string[] = [];
  const found = new Set<string | undefined>();
  let verdicts = 0;
  for (const seed of SEEDS) {
    const random = new Random(seed, "node");
    const traits = randomTraits(random);
    const setting: Setting = {
      seed,
      workload: random.chance(0.2) ? "kafka" : "broadcast",
      nodes: random.pick([2, 3, 3, 5]),
      isSampled: random.chance(0.25),
      tableLimit: 300,
      steps: 100_000,
    };
    const { verdict, text } = await experiment(programOf(traits), setting);
    if (verdict.verdict === "unknown") continue;
    verdicts++;
    found.add(traits.leak);
    if (verdict.verdict !== (traits.leak ? "leak" : "no-leak")) {
      wrong.push(`${JSON.stringify({ ...setting, ...traits })}\n${text}`);
    }
  }
  assertEquals(wrong, []);
  assertEquals(found, new Set([undefined, ...LEAKS]));
  assert(verdicts >= 0.9 * SEEDS.length, `only ${verdicts} verdicts`);
});
