/** Holds of threads, by the seed or by an experiment. */
import { assertEquals } from "@std/assert";
import type { Random } from "../../../lib/util/random.ts";
import { Holds } from "../../../lib/tools/process/holds.ts";
import {
  type ExperimentPlan,
  LockExperiment,
} from "../../../lib/tools/process/lock_experiment.ts";

const diceWith = (int: (range: number) => number) =>
  ({ int, exponential: () => 2 }) as Random;
const placeAt = (address: number, file = "node") => ({
  file,
  site: 0,
  stack: [address],
});

Deno.test("holds take at most a quarter of a node's time, counted over 100 ms", () => {
  const holds = new Holds(diceWith(() => 0), 12.5, 2);
  const drawAt = (ms: number) => holds.draw(ms * 1e6);
  assertEquals([1000, 1000, 1099, 1100, 1100].map(drawAt), [
    25e6,
    25e6,
    undefined,
    25e6,
    undefined,
  ]);
  assertEquals(new Holds(diceWith(() => 1), 1, 2).draw(0), undefined);
});

/** Stops a thread of n0 at three places. Returns its actions, and the record. */
function run(plan: Partial<ExperimentPlan>, int = (_range: number) => 0) {
  const experiment = new LockExperiment({ sites: [3], meanMs: 1, ...plan });
  const node = experiment.forNode("n0", diceWith(int), () => 5);
  node.recordSiteCount(7);
  node.recordSiteCount(2);
  assertEquals(node.sites, [3]);
  const decisions = [placeAt(1), placeAt(2), placeAt(1, "other")].map((place) =>
    node.atLock(place, "Go")
  );
  return { decisions, ...experiment.record };
}

Deno.test("an experiment without an action only records the places", () => {
  const { places, ...rest } = run({});
  assertEquals([...places.keys()], ["1 node", "2 node", "1 other"]);
  assertEquals(rest, {
    decisions: [undefined, undefined, undefined],
    siteCount: 7,
    runtime: "Go",
    waits: [],
  });
});

Deno.test("an experiment acts at every second lock, or always at its only place and node", () => {
  const stall = { action: "stall", ns: 2e6 } as const;
  const last = (range: number) => range - 1;
  assertEquals(run({ action: "stall" }).decisions, [stall, stall, stall]);
  assertEquals(run({ action: "stall" }, last).waits, []);
  assertEquals(run({ action: "stall", node: "n1" }).waits, []);
  const { decisions, waits } = run({
    action: "stall",
    place: placeAt(1),
    node: "n0",
  }, last);
  assertEquals(
    [decisions, waits],
    [
      [stall, undefined, undefined],
      [{
        node: "n0",
        fromMs: 5,
        untilMs: 7,
      }],
    ],
  );
});
