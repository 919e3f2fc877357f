/** The whole experiment of `gyre leaks`, with generated nodes. */
import { assert, assertEquals } from "@std/assert";
import { Random } from "../../../lib/util/random.ts";
import { experiment, type Setting } from "./experiment.ts";
import { LEAKS, programOf, randomTraits } from "./fake_nodes.ts";

export const ALL_SEEDS: readonly number[] = Array.from(
  { length: 500 },
  (_, i) => i + 1,
);

/** Asserts that the nodes of these seeds get the right verdict or none, and that most get one. */
export async function assertVerdicts(seeds: readonly number[]): Promise<void> {
  const wrong: string[] = [];
  const found = new Set<string | undefined>();
  let verdicts = 0;
  for (const seed of seeds) {
    const random = new Random(seed, "node");
    const traits = randomTraits(random);
    const setting: Setting = {
      seed,
      workload: random.chance(0.2) ? "kafka" : "broadcast",
      nodes: random.pick([2, 3, 3, 5]),
      isSampled: random.chance(0.25),
      tableLimit: 300,
      steps: 300_000,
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
  assert(verdicts >= 0.9 * seeds.length, `only ${verdicts} verdicts`);
}
