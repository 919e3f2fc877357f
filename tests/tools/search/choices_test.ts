/** The seeds that a search plays, and the run that it shows. */
import { assertEquals } from "@std/assert";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { NotableRuns } from "../../../lib/tools/search/notable_runs.ts";
import type { SearchPlan } from "../../../lib/tools/search/plan.ts";
import { Search } from "../../../lib/tools/search/search.ts";
import { SeedQueue } from "../../../lib/tools/search/seed_queue.ts";
import {
  differenceLines,
  problemText,
} from "../../../lib/tools/search/short_run.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { messageOf, resultOf } from "../../support/runner/records.ts";
import {
  engineOf,
  FAILS,
  PASSES,
  planOf,
  playedOf,
  RACES,
  UNKNOWN,
} from "./made_up_runs.ts";

Deno.test("the run that is shown doesn't depend on the order in which seeds end", () => {
  const cases: [Partial<TestResult>[], boolean, number | undefined][] = [
    [[], false, undefined],
    [[PASSES, PASSES, PASSES], false, 2],
    [[PASSES, RACES, RACES, PASSES], false, 1],
    [[RACES, FAILS, FAILS], false, 1],
    [[UNKNOWN, RACES], false, 1],
    [[UNKNOWN, FAILS], false, 0],
    [[UNKNOWN, FAILS, FAILS, UNKNOWN], true, 1],
    [[PASSES, UNKNOWN, UNKNOWN], true, 1],
  ];
  for (const [results, playsAll, shown] of cases) {
    const runs = results.map((result, seed) => playedOf(result, { seed }));
    for (const order of [runs, runs.toReversed()]) {
      const notable = new NotableRuns({ playsAll });
      order.forEach((run) => notable.add(run));
      assertEquals(notable.choose()?.seed, shown);
    }
  }
});

Deno.test("at the time limit, only the first seed and those that have started go on", () => {
  using clock = stopClock();
  const controller = new AbortController();
  const queue = new SeedQueue(planOf({ maxMs: 100 }), controller.signal);
  const wanted = (hasStarted: boolean) =>
    [1, 2, 3, 4, 5, 6].filter((seed) => queue.isWanted(seed, hasStarted));
  clock.skip(99);
  assertEquals(wanted(false), [1, 2, 3, 4, 5]);
  clock.skip(1);
  assertEquals([wanted(false), wanted(true)], [[1], [1, 2, 3, 4, 5]]);
  queue.dropFrom(3);
  queue.dropFrom(5);
  assertEquals(wanted(true), [1, 2]);
  controller.abort();
  assertEquals(wanted(true), []);
});

const FIRST = messageOf("n0", "n1");
const LATER = { ...FIRST, sentUs: 1_500_000 };
const sending = (...messages: typeof FIRST[]) =>
  resultOf({ ...FAILS, messages });

Deno.test("a run that doesn't repeat shows the first message that differs, if the second run has messages", () => {
  const advice = "The node may depend on something that Gyre doesn't control";
  const { causes: _, ...first } = sending(FIRST, LATER);
  assertEquals(differenceLines(first, first), []);
  assertEquals(differenceLines(first, sending(FIRST)), [
    `This run is not repeatable: a second run differed, and ended with "${
      problemText(first)
    }".`,
    "Message 2 is the first that differs:",
    `  first run:  1.500000 s  ${FIRST.line}`,
    "  second run: no further message",
    `${advice}, such as a file.`,
  ]);
  for (const messages of [[], first.messages]) {
    assertEquals(
      differenceLines({ ...first, causes: [] }, resultOf({ messages })),
      [
        "This run is not repeatable: a second run differed, and passed.",
        `${advice}, such as Date.now(), Math.random() or a global variable.`,
      ],
    );
  }
});

Deno.test("a timed search says how many minutes 100 seeds would take, unless it had that many or a test follows", async () => {
  const openingOf = async (changes: Partial<SearchPlan>) => {
    using clock = stopClock();
    const engine = engineOf(() => (clock.skip(1300), PASSES));
    const searched = await new Search(planOf({ maxMs: 1e9, ...changes }), {
      engine,
      width: 1,
      signal: new AbortController().signal,
      commandWith: () => "",
      searchWith: () => "",
      progress() {},
      announce() {},
    }).run();
    return JSON.stringify(searched).match(/Rare bugs[^"]*/)?.[0];
  };
  assertEquals([
    await openingOf({ seeds: 99 }),
    await openingOf({ seeds: 100 }),
    await openingOf({ precedesTest: true }),
    await openingOf({ maxMs: Infinity }),
  ], [
    "Rare bugs can need 100 seeds or more. For 100, add --minutes 3.",
    undefined,
    undefined,
    undefined,
  ]);
});
