/** Both sides of each bound in the rules that judge the memory of source lines. */
import { assertEquals } from "@std/assert";
import {
  estimateEntries,
  isTable,
} from "../../../../lib/tools/leaks/by_line/entries.ts";
import {
  dataSites,
  grownSites,
  stuckSites,
} from "../../../../lib/tools/leaks/by_line/grown_sites.ts";
import { measureGrowth } from "../../../../lib/tools/leaks/by_line/growth.ts";
import type { Held, Live } from "../../../../lib/tools/leaks/by_line/probes.ts";
import { judge } from "../../../../lib/tools/leaks/by_line/rule.ts";
import {
  countEvents,
  countLost,
  countRequests,
  levelOf,
  type LineSample,
} from "../../../../lib/tools/leaks/by_line/samples.ts";
import {
  faultsForPass,
  findShortfall,
  growthFloor,
  visibleBytes,
} from "../../../../lib/tools/leaks/by_line/sensitivity.ts";
import {
  held,
  IN_LIBRARY,
  lineSample,
} from "../../../support/leaks/made_up.ts";

const TASK = { unit: "task" };
type Changes = Partial<LineSample>;

Deno.test("by line: growth counts from 4 bytes per event, or 200 per node and round, but never within a sampling probe's noise", () => {
  const floor = (to: Changes, site = held(1)) =>
    growthFloor({
      from: lineSample({ bytes: 10_000, live: { a: held(1), b: site } }),
      to: lineSample({ rounds: 2, ...to }),
    });
  assertEquals(
    [
      floor({ unanswered: 100 }),
      floor({ unanswered: 1000 }),
      floor({ unanswered: 100 }, held(1, 0)),
      floor({ unanswered: 100 }, held(1, 0, { variable: "v" })),
    ],
    [200, 600, 3200, 200],
  );
  assertEquals(visibleBytes([lineSample(), lineSample({ requests: 9 })]), 36);
  assertEquals(
    [1e4, 1e6 + 1].map((bytes) =>
      faultsForPass(lineSample({ bytes, live: { a: held(1, 0) } }))
    ),
    [300, 1281],
  );
});

Deno.test("by line: a pass needs 300 lost messages and 100 lost RPCs, if the nodes send such", () => {
  const start = { unanswered: 10, rpcs: 5, delivered: 7 };
  const shortfall = (last: Changes, middle: Changes = {}) =>
    findShortfall(
      [{}, middle, last].map((more) => lineSample({ ...start, ...more })),
    );
  const messages = (count: number) => ({ count, needed: 300, areRpcs: false });
  const outage = { question: "outage", unanswered: 20 } as const;
  assertEquals([
    shortfall({}),
    shortfall({ delivered: 8 }),
    shortfall({ unanswered: 309 }),
    shortfall({ unanswered: 310 }),
    shortfall({ unanswered: 310, rpcs: 104 }),
    shortfall({ unanswered: 310, rpcs: 105 }),
    shortfall(outage),
    shortfall(outage, outage),
    findShortfall([lineSample(start)]),
  ], [
    undefined,
    messages(0),
    messages(299),
    undefined,
    { count: 99, needed: 100, areRpcs: true },
    undefined,
    messages(10),
    undefined,
    undefined,
  ]);
});

Deno.test("by line: events are the faults of the question, RPCs and writes if there are any, or else all messages and requests", () => {
  const from = lineSample({ rpcs: 1, unanswered: 2, writes: 3, requests: 4 });
  const busy = { ...from, unanswered: 12, requests: 24 };
  const spans = [busy, { ...busy, rpcs: 6, writes: 10 }].map((to) => (
    { from, to }
  ));
  assertEquals(spans.map(countLost), [
    { count: 10, areRpcs: false },
    { count: 5, areRpcs: true },
  ]);
  assertEquals(spans.map(countRequests), [20, 7]);
  const events: Changes[] = [
    {},
    { unanswered: 0 },
    { question: "late", released: 9 },
    { question: "outage" },
  ];
  assertEquals(events.map((more) => countEvents({ ...busy, ...more })), [
    12,
    24,
    9,
    24,
  ]);
});

Deno.test("by line: the control's memory is subtracted if it may be data, or if the question is about replies", () => {
  const level = (site: object, question: LineSample["question"]) =>
    levelOf(
      "a",
      lineSample({
        question,
        live: { a: held(100, 1, site) },
        control: { a: held(30, 1, site) },
      }),
    );
  assertEquals(
    [
      level({}, "lost"),
      level(TASK, "lost"),
      level(IN_LIBRARY, "lost"),
      level(TASK, "late"),
    ],
    [70, 100, 100, 70],
  );
});

Deno.test("by line: objects of 1000 bytes are a table, whose entries are estimated from the events", () => {
  const cases: [Held, Changes, isTable: boolean, entries: number][] = [
    [held(29_999, 30), {}, false, 10],
    [held(30_000, 30), {}, true, 34],
    [held(30_000, 30), { writes: 300 }, true, 100],
    [held(30_000, 30), { writes: 300, released: 6 }, true, 2],
    [held(900, 0, TASK), {}, true, 34],
    [held(900, 600), {}, false, 34],
    [held(1e6, 600, TASK), {}, false, 200],
    [held(1e6, 600, { variable: "v" }), {}, false, 200],
  ];
  for (const [a, changes, ...expected] of cases) {
    const live = { a, b: held(1, 9000, TASK) };
    const sample = lineSample({ unanswered: 100, live, ...changes });
    assertEquals(
      [isTable("a", sample), estimateEntries(["a", "b"], sample)],
      expected,
    );
  }
});

/** Measures the growth from an empty start, with a floor of 200 bytes. */
function growthTo(live: Live, changes: Changes = {}) {
  const to = lineSample({ unanswered: 100, live, ...changes });
  return measureGrowth([lineSample()], to);
}

Deno.test("by line: the fastest site comes first, and only a leaky library's floor follows the RPCs", () => {
  const live = {
    below: held(199),
    at: held(200),
    above: held(900),
    library: held(20, 1, IN_LIBRARY),
  };
  assertEquals(
    [0, 10, 11].map((rpcs) => growthTo(live, { rpcs }).sites),
    [["above", "at"], ["above", "at", "library"], ["above", "at"]],
  );
});

Deno.test("by line: memory may have moved if other data has shrunk by half as much, and has moved if that exceeds the noise", () => {
  const moves = (grown: number, missing: Held) => {
    const { mayHaveMoved, hasMoved } = growthTo(
      { a: held(grown) },
      { control: { b: missing } },
    );
    return [mayHaveMoved, hasMoved];
  };
  assertEquals(
    [
      moves(1000, held(499)),
      moves(1000, held(500)),
      moves(1000, held(1024)),
      moves(1000, held(1025)),
      moves(1000, held(5000, 1, TASK)),
    ],
    [
      [false, false],
      [true, false],
      [true, false],
      [true, true],
      [false, false],
    ],
  );
});

/** Returns samples of one site after 1, 2, 4, … rounds. */
function doubling(sizes: number[], changes: Changes = {}): LineSample[] {
  return sizes.map((bytes, i) =>
    lineSample({
      question: "healthy",
      rounds: 2 ** i,
      ms: 1,
      requests: 10,
      live: { a: held(bytes, bytes) },
      ...changes,
    })
  );
}

Deno.test("by line: growth is steady if its speed changes by a factor from 0.6 to 4", () => {
  const cases: [number[], string, string[]][] = [
    [[1000, 1000], "open", []],
    [[1000, 1000, 1000], "clear", []],
    [[1000, 2000, 3199], "open", ["a"]],
    [[1000, 2000, 3200], "steady", ["a"]],
    [[1000, 2000, 10_000], "steady", ["a"]],
    [[1000, 2000, 10_001], "open", ["a"]],
    [[1000, 1000, 4000], "open", ["a"]],
    [[1000, 1000, 4001], "level", ["a"]],
    [[1000, 4000, 4000], "level", []],
    [[1000, 4001, 4001], "clear", []],
    // The last step is below the floor, but the site has grown steadily before.
    [[1000, 1020, 1060, 1071], "open", ["a"]],
    [[1000, 1020, 1060, 1070], "level", []],
    [[1000, 1020, 1060, 1071, 1071], "level", []],
  ];
  for (const [sizes, state, sites] of cases) {
    assertEquals<unknown>(judge(doubling(sizes)), { state, sites }, `${sizes}`);
  }
});

/** Judges a site that grew by 1000 bytes and 10 requests a round, after a wait and as many rounds again. */
function afterWait(wait: number[], bytes: number, others: Live[] = []) {
  const sizes = [1000, 2000, 4000, ...wait, bytes];
  const rounds = [1, 2, 4, ...wait.map((_, i) => 8 + i), 11 + wait.length];
  const requests = [10, 20, 40, ...wait.map(() => 40), 80];
  return judge(sizes.map((size, i) =>
    lineSample({
      question: "healthy",
      ms: 1,
      rounds: rounds[i]!,
      requests: requests[i]!,
      isQuiet: i >= 3 && i < 3 + wait.length,
      live: { a: held(size, size), ...others[i - 3] },
    })
  ));
}

Deno.test("by line: a leak stays during a wait, and grows on after it", () => {
  assertEquals(
    [
      afterWait([4000], 8000),
      afterWait([4000], 4000),
      afterWait([0], 4000),
      afterWait([1000, 4000], 8000),
      afterWait([4000], 5000),
    ].map(({ state }) => state),
    ["leak", "clear", "clear", "level", "level"],
  );
});

Deno.test("by line: a site that first grows in a wait needs more rounds", () => {
  const begun = { b: held(900, 9) };
  assertEquals(afterWait([0], 4000, [begun, begun]), {
    state: "level",
    sites: ["b"],
  });
});

Deno.test("by line: a wait tells time from requests", () => {
  const leak = (follows?: string) => ({ state: "leak", sites: ["a"], follows });
  assertEquals<unknown>(
    [4000, 5500, 8000].map((bytes) => afterWait([bytes], bytes + 4000)),
    [leak("requests"), leak(), leak("time")],
  );
});

Deno.test("by line: with fewer than 300 late replies, Gyre goes on until round 1024", () => {
  const stateWith = (released: number, rounds: number) => {
    const samples = doubling([1, 1, 1], { question: "late", released });
    samples[2]!.rounds = rounds;
    return judge(samples).state;
  };
  assertEquals(
    [stateWith(299, 1023), stateWith(299, 1024), stateWith(300, 4)],
    [
      "open",
      "too-few",
      "clear",
    ],
  );
});

Deno.test("by line: a verdict lists only sites that have grown, and lines with tasks first", () => {
  const from = lineSample({ live: { data: held(10), flat: held(5) } });
  const live = {
    data: held(50, 4),
    flat: held(5),
    files: { site: { unit: "open file" }, objects: 1, bytes: 9 },
    tasks: held(7, 2, TASK),
  };
  const ids = Object.keys(live);
  assertEquals(grownSites(ids, { from, to: lineSample({ live }) }), [
    { file: "a", unit: "task", objects: 2, bytes: 7 },
    { file: "a", objects: 3, bytes: 40 },
    { unit: "open file", objects: 1, bytes: 9 },
  ]);
  const to = lineSample({ live, control: { data: held(15) } });
  assertEquals(grownSites(["data"], { from, to }), [
    {
      file: "a",
      objects: 2,
      bytes: 25,
      withoutLoss: { objects: 1, bytes: 15 },
    },
  ]);
});

Deno.test("by line: data is what grows with and without loss, by at least a pointer per request", () => {
  const samples = (unanswered: number) => [
    lineSample(),
    lineSample({
      unanswered,
      writes: 10,
      live: { a: held(900, 2), b: held(79), c: held(300, 9), d: held(900) },
      control: { a: held(80, 5), b: held(900), c: held(400, 3) },
    }),
  ];
  const large = { file: "a", objects: 3, bytes: 300 };
  assertEquals([samples(1), samples(50), []].map(dataSites), [
    [large, { file: "a", objects: 2, bytes: 80 }],
    [large],
    [],
  ]);
});

Deno.test("by line: tasks are stuck if their number stays the same, and the control has none", () => {
  const live = {
    stuck: held(8, 2, { ...TASK, line: 1 }),
    data: held(8),
    callbacks: held(8, 1, { ...TASK, variable: "v" }),
    usual: held(8, 1, TASK),
  };
  const samples = [
    lineSample({ live: { ...live, growing: held(8, 1, TASK) } }),
    lineSample({
      live: { ...live, growing: held(8, 2, TASK), fresh: held(8, 1, TASK) },
      control: { usual: live.usual },
    }),
    lineSample({ isQuiet: true }),
  ];
  assertEquals([samples, samples.slice(1)].map(stuckSites), [
    [{ file: "a", unit: "task", line: 1, objects: 2, bytes: 8 }],
    [],
  ]);
});

Deno.test("by line: an object or two for each node and round of loss may be an election's, unless each RPC or message has one", () => {
  const grows = (a: Held, changes: Changes = {}) =>
    growthTo({ a }, { rounds: 3, ...changes }).sites.length > 0;
  assertEquals([grows(held(900, 1)), grows(held(900, 12))], [false, false]);
  assertEquals([
    grows(held(900, 13)),
    grows(held(900, 1), { rounds: 4 }),
    grows(held(9000, 6)),
    grows(held(900, 6, TASK)),
    grows(held(900, 6), { rpcs: 6 }),
    grows(held(900, 6), { unanswered: 23 }),
    grows(held(900, 6), { question: "outage" }),
  ], Array(7).fill(true));
});

Deno.test("by line: growth must exceed the noise of a sampled site, and the spare capacity of a table", () => {
  const grows = (a: Held, control: Live = {}) =>
    growthTo({ a }, { rounds: 3, rpcs: 2, control }).sites.length > 0;
  const data = { a: held(1600, 5) };
  assertEquals(
    [
      [grows(held(1023, 0)), grows(held(1024, 0))],
      [grows(held(2879, 7), data), grows(held(2880, 7), data)],
      [grows(held(4479, 6), data), grows(held(4480, 6), data)],
    ],
    [[false, true], [false, true], [false, true]],
  );
});
