/** The ids and the variants that the seed gives a run's processes. */
import { assert, assertEquals } from "@std/assert";
import {
  firstProcessId,
  idPoolOf,
} from "../../../lib/tools/process/process_ids.ts";
import {
  drawVariant,
  randomOf,
  SEEDS_PER_GENERATION,
} from "../../../lib/tools/process/start_variants.ts";

const range = (length: number) => [...Array(length).keys()];

/** Returns the first random number of the variant of each of a run's processes. */
function drawLuck(seed: number, processes: number, interleaves = false) {
  return range(processes).map((index) =>
    randomOf(drawVariant(seed, index, interleaves), "hashes").int(2 ** 32)
  );
}

Deno.test("variants: the processes of a run differ, and the seeds of a generation share a few", () => {
  const runs = range(SEEDS_PER_GENERATION).map((seed) => drawLuck(seed, 25));
  assert(runs.every((run) => new Set(run).size === 25));
  assertEquals(new Set(runs.flat()).size, 32);
  assertEquals(new Set(runs.map(([first]) => first)).size, 8);
});

Deno.test("variants: their numbers count from 0, so that no prelude's clock is behind its test", () => {
  const numbers = range(16).map((index) => drawVariant(1, index, false).number);
  assertEquals(numbers.sort((a, b) => a - b), range(16));
});

Deno.test("variants: more seeds keep bringing new ones", () => {
  const count = (generations: number) =>
    new Set(
      range(generations * SEEDS_PER_GENERATION).flatMap((seed) =>
        [false, true].flatMap((interleaves) => drawLuck(seed, 3, interleaves))
      ),
    ).size;
  assertEquals([1, 2, 10].map(count), [16, 32, 160]);
});

Deno.test("process ids: pools and nodes share no id, even with many children", () => {
  const pools = new Set(range(5000).map((seed) => idPoolOf(seed)));
  const ids = [...pools]
    .flatMap((pool) => range(30).map((index) => firstProcessId(pool, index)))
    .sort((a, b) => a - b);
  assert(pools.size > 100);
  assert(ids.slice(1).every((id, i) => id - ids[i]! > 100));
});

Deno.test("process ids: the forms of one seed have different pools, so that they can run at once", () => {
  const countPools = (poolOf: (part: object) => number) =>
    new Set(range(10).map((number) => poolOf({ number }))).size;
  assert(countPools((script) => idPoolOf(1, script)) > 5);
  assert(countPools((experiment) => idPoolOf(1, {}, experiment)) > 5);
});
