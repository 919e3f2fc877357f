/** `gyre leaks` with a sample of the generated nodes. The check `seeds` tries them all. */
import { Random } from "../../../lib/util/random.ts";
import { test } from "../../support/permissions.ts";
import { LEAKS, randomTraits } from "../../support/leaks/fake_nodes.ts";
import { ALL_SEEDS, assertVerdicts } from "../../support/leaks/generated.ts";

/** These nodes have long timeouts or rare messages, so their runs are long. */
const SLOW_SEEDS = [2, 3, 8, 19, 21, 27, 28];

/** Returns the first seed of each kind of leak, and the first few without a leak. */
function sampleOfSeeds(): number[] {
  const withLeak = (leak: string | undefined) =>
    ALL_SEEDS.filter((seed) =>
      !SLOW_SEEDS.includes(seed) &&
      randomTraits(new Random(seed, "node")).leak === leak
    );
  return [
    ...LEAKS.map((leak) => withLeak(leak)[0]!),
    ...withLeak(undefined).slice(0, 4),
  ];
}

test("leaks: generated nodes of each kind get the right verdict or none, and most get one", () =>
  assertVerdicts(sampleOfSeeds()));
