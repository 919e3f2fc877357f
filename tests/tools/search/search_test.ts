/** The steps of a search, with made-up engines. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import {
  beyondChallenge,
  beyondPartitions,
  type SearchedChallenge,
} from "../../../lib/tools/search/beyond_challenge.ts";
import {
  Dropped,
  type Engine,
  type Played,
} from "../../../lib/tools/search/engine.ts";
import type { SearchPlan } from "../../../lib/tools/search/plan.ts";
import {
  Search,
  type SearchContext,
} from "../../../lib/tools/search/search.ts";
import {
  stepText,
  SWITCH_NOT_TESTED,
} from "../../../lib/tools/search/words.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import {
  faultOf,
  historyOf,
  optionsOf,
  REFUSED,
  SILENT,
  times,
} from "../../support/runner/records.ts";
import {
  engineOf,
  FAILS,
  PASSES,
  planOf,
  playedOf,
  raceAt,
  RACES,
  UNKNOWN,
  WRONG,
} from "./made_up_runs.ts";

const commandWith = (flags: object) =>
  Object.entries(flags).map((flag) => flag.join("=")).join(" ");
const CHALLENGE = {
  id: "1",
  changed: [],
  clientsPerNode: 1,
  addedFaults: ["loss", "slow"],
} as unknown as SearchedChallenge;
const LOSS = faultOf("loss", 0, 1, {
  scripted: { kind: "loss", probability: 1, at: 0, until: 1 },
});
const GO = {
  runtime: "Go",
  machine: "traced",
  detectsRaces: false,
  hasThreads: true,
  locks: "stopped",
} as const;

/** Returns the progress lines, the grade, and all sentences of the result. */
async function search(
  engine: Engine,
  plan: Partial<SearchPlan> = {},
  context: Partial<SearchContext> = {},
  msPerStep = 0,
) {
  using clock = stopClock();
  const steps: string[] = [];
  const end = await new Search(planOf({ seeds: 2, ...plan }), {
    engine,
    width: 1,
    commandWith,
    searchWith: commandWith,
    signal: new AbortController().signal,
    progress: (text) => {
      steps.push(text.replace(" (0 s)", ""));
      clock.skip(msPerStep);
    },
    announce() {},
    ...context,
  }).run();
  if (!("played" in end)) {
    return { steps, grade: end.ending.grade, lines: statementLines(end.lines) };
  }
  const {
    words: { verdict, title, opening = [], remarks = [] },
    searched: { facts, grade },
  } = end;
  const lines = [
    ...facts.preface,
    verdict,
    ...statementLines(opening),
    title,
    ...remarks.map(({ text }) => text),
  ];
  return { steps, grade, lines };
}

const findsNoSwitch = { findSwitch: () => Promise.resolve(undefined) };

Deno.test("a failure is played again, shrunk, tested for a switch, and compared with its challenge", async () => {
  const engine = engineOf(
    ({ seed }) => seed === 2 ? FAILS : PASSES,
    findsNoSwitch,
  );
  assertEquals(await search(engine, { challenge: CHALLENGE }), {
    steps: [
      "0 of 2 seeds passed",
      "1 of 2 seeds passed",
      "1 of 2 seeds passed, 1 did not",
      "Seed 2 fails. Playing it again",
      "Seed 2 fails. Shrinking",
      "Seed 2 fails. Testing whether it needs a thread switch",
      "Seed 2 fails. Comparing it with the challenge",
    ],
    grade: "invalid",
    lines: ["Seed 2 of 2 fails", "Smallest failing run"],
  });
  assertEquals(engine.trials.map(({ seed, cut }) => [seed, cut]), [
    [1, {}],
    [2, {}],
    [2, {}],
    [2, { requests: [0] }],
  ]);
});

/** A run in which a thread dies, and its node then doesn't answer. */
const withError = (fields: object = {}): Partial<TestResult> => ({
  outcome: "invalid",
  history: historyOf({ ...SILENT, node: "n0" }),
  findings: [{ ...WRONG, operations: [0] }],
  isShort: true,
  threadError: {
    node: "n0",
    atMs: 0,
    text: "KeyError: 1",
    stack: [{ file: "a.py", line: 7 }],
    endsThread: true,
    silences: true,
    ...fields,
  },
});

Deno.test("a dead thread is reported at once if its error names the line and has a fix", async () => {
  const stepsAfter = async (text: string, lines: number[]) => {
    const stack = lines.map((line) => ({ file: "a.py", line }));
    const engine = engineOf(() => withError({ text, stack }), findsNoSwitch);
    const { steps } = await search(engine);
    return steps.filter((step) => step.includes("fails.")).length;
  };
  const known = "RuntimeError: dictionary changed size during iteration";
  assertEquals(await stepsAfter(known, [7]), 0);
  assert(await stepsAfter(known, []) > 0);
  assert(await stepsAfter("KeyError: 1", [7]) > 0);
});

Deno.test("an error that names its line waits for no experiments, except with --verbose", async () => {
  const experiments = async (
    result: Partial<TestResult>,
    isVerbose = false,
  ) => {
    const engine = engineOf(() => result, findsNoSwitch);
    const { steps, lines } = await search(engine, { isVerbose });
    if (steps.some((step) => step.includes("thread switch"))) return "run";
    return lines.includes(SWITCH_NOT_TESTED) ? "offered" : "skipped";
  };
  assertEquals(await experiments(withError()), "skipped");
  assertEquals(
    await experiments({ ...withError(), hasPauses: true }),
    "offered",
  );
  assertEquals(await experiments(withError(), true), "run");
  assertEquals(await experiments(withError({ stack: [] })), "run");
  const raced = { ...withError(), races: [raceAt(1)] };
  assertEquals(await experiments(raced, true), "skipped");
});

Deno.test("a plan can skip the experiments on thread switches", async () => {
  const engine = engineOf(() => FAILS, findsNoSwitch);
  const { steps } = await search(engine, { skipsExperiments: true });
  assertEquals(steps.filter((step) => step.includes("thread switch")), []);
});

/** Returns what a search announces, and "shrinks" when it starts to shrink. */
async function announcements(
  resultOf: (seed: number) => Partial<TestResult>,
  plan: Partial<SearchPlan> = {},
) {
  const events: string[] = [];
  const engine = engineOf(({ seed }) => resultOf(seed), {
    shrink(small) {
      events.push("shrinks");
      return Promise.resolve({ small, isCutShort: false });
    },
  });
  await search(engine, plan, { announce: (lines) => events.push(...lines) });
  return events;
}

Deno.test("a failure is announced before it is shrunk, with its error and its line", async () => {
  const end = ["  a.py:7", "Gyre is still working on the report.", "shrinks"];
  assertEquals(await announcements(() => withError()), [
    "Seed 1 fails: a thread of n0 died of KeyError: 1.",
    ...end,
  ]);
  const [, ...rest] = await announcements(() =>
    withError({ endsThread: undefined })
  );
  assertEquals(rest, [
    "Seen: a thread or task of n0 had an uncaught error or a panic at 0.00 s: KeyError: 1",
    ...end,
  ]);
});

Deno.test("only the first failure is announced, unless it is a data race that a worse one follows", async () => {
  const seedsOf = async (...results: Partial<TestResult>[]) => {
    const plan = { seeds: results.length, playsAll: true };
    const events = await announcements((seed) => results[seed - 1]!, plan);
    return events.flatMap((line) => /^Seed (\d)/.exec(line)?.[1] ?? []).join();
  };
  assertEquals(await seedsOf(PASSES, UNKNOWN), "");
  assertEquals(await seedsOf(PASSES, FAILS, FAILS), "2");
  assertEquals(await seedsOf(RACES, RACES, FAILS, FAILS), "1,3");
  const progress: string[] = [];
  await search(engineOf(({ seed }) => seed === 1 ? RACES : FAILS), {
    seeds: 3,
    playsAll: true,
  }, {
    announce: () => progress.push("announced"),
    progress: (text) => progress.push(text),
  });
  // The worse failure doesn't wait for the last seed.
  assert(
    progress.lastIndexOf("announced") <
      progress.findIndex((text) => text.includes("3 did not")),
  );
});

Deno.test("a failure isn't shrunk if the user has cut it, allows no time, or it doesn't repeat", async () => {
  const failing = engineOf(() => FAILS);
  assertEquals((await search(failing, { cut: {} })).lines, [
    "Seed 1 of 2 fails",
    "The run",
  ]);
  assertEquals((await search(failing, { shrinkMs: 0, firstSeed: 2 })).lines, [
    "Seed 2 fails",
    "The run",
  ]);
  let runs = 0;
  const { steps } = await search(
    engineOf(() => runs++ === 0 ? FAILS : PASSES, findsNoSwitch),
  );
  assertEquals(steps.at(-1), "Seed 1 fails. Playing it again");
});

Deno.test("a failure's remarks have the other seeds, their races, and the limits of shrinking", async () => {
  const engine = engineOf(({ seed }) => ({ ...RACES, races: [raceAt(seed)] }), {
    ...findsNoSwitch,
    shrink: (found) =>
      Promise.resolve({
        small: { ...found, repeats: { failed: 1, of: 3 } },
        isCutShort: true,
      }),
  });
  const { lines, steps } = await search(engine, { playsAll: true });
  assertEquals(lines, [
    "Other seeds that did not pass: 2",
    "Seed 1 of 2 fails",
    "The run",
    "n0 has a data race at a.go:2, in seed 2, which may be a separate bug. Fix: hold the same mutex at both accesses.",
    "No other check failed in 2 seeds.",
    "A smaller run may exist: --shrink-seconds allows more time.",
    "This run failed again in 1 of 3 attempts.",
  ]);
  assertEquals(steps.at(-1), "Seed 1 fails. Shrinking");
});

Deno.test("a run without a verdict is shown, unless Gyre has refused it", async () => {
  const plan = {
    drawsAllFaults: true,
    offersRealTime: true,
  } as const;
  const shown = await search(
    engineOf(() => ({ ...UNKNOWN, causedFaults: [LOSS] })),
    plan,
  );
  assertEquals(
    [shown.grade, shown.lines],
    ["unknown", [
      "No verdict for seed 1",
      "The run",
      "Seeds choose among all kinds of faults. Maelstrom's challenges have only partitions: faults=partition",
    ]],
  );
  const refused = engineOf(() => ({ ...UNKNOWN, failure: "n0 forks" }));
  assertEquals((await search(refused, plan)).lines, [
    "No verdict for seed 1: n0 forks.",
    "To search in real time: date= real-time=true",
  ]);
  assertEquals((await search(refused)).lines.length, 1);
});

Deno.test("statistics replace a plain pass, can fail a search, and precede a failure", async () => {
  const withStatistics = (result: Partial<TestResult>, passes: boolean) =>
    engineOf(() => result, {
      statistics: () => ({ lines: ["table"], passes }),
    });
  const summary = async (...args: Parameters<typeof search>) => {
    const { grade, lines } = await search(...args);
    return [grade, ...lines];
  };
  assertEquals(await summary(withStatistics(PASSES, true)), ["valid", "table"]);
  assertEquals(await summary(withStatistics(PASSES, false)), [
    "invalid",
    "table",
  ]);
  assertEquals(
    await summary(withStatistics(PASSES, true), { maxMs: 9000 }, {}, 1000),
    [
      "valid",
      "All 2 seeds passed in 3.0 s, but rare bugs need more seeds. 2 of 2 requests succeeded.",
      "Rare bugs can need 100 seeds or more. For 100, add --minutes 3.",
      "table",
    ],
  );
  assertEquals(await summary(withStatistics(FAILS, true)), [
    "invalid",
    "table",
    "",
    "Seed 1 of 2 fails",
    "Smallest failing run",
  ]);
});

Deno.test("a pass says so if no seed has restored a replica's snapshot", async () => {
  const linesWith = async (seedsWithGap: number[], changes = {}) => {
    const play: Engine["play"] = (trial) => {
      const restoreGap = seedsWithGap.includes(trial.seed) ? "why" : undefined;
      return Promise.resolve(playedOf(PASSES, { ...trial, restoreGap }));
    };
    return (await search(engineOf(() => PASSES, { play, ...changes }))).lines;
  };
  const gap = "Snapshots were not checked: why.";
  const statistics = () => ({ lines: ["table"], passes: true });
  assertEquals((await linesWith([1, 2])).slice(1), [gap]);
  assertEquals(await linesWith([1, 2], { statistics }), ["table", gap]);
  assertEquals(await linesWith([2], { statistics }), ["table"]);
  assertEquals(await linesWith([1], { statistics }), ["table"]);
});

Deno.test("a pass shows a hint of the simulator once, with the first seed", async () => {
  const hints = [{ check: "replicas-agree", text: "they differ" }];
  const play: Engine["play"] = (trial) =>
    Promise.resolve(playedOf(PASSES, { ...trial, hints }));
  const { lines } = await search(engineOf(() => PASSES, { play }));
  assertEquals(lines.slice(1), ["Hint: in seed 1, they differ."]);
});

Deno.test("a pass with statistics counts its changes of leader, and warns of few", async () => {
  const linesWith = async (leaders: string[]) => {
    const takeovers = leaders.map((node, atUs) => ({ node, atUs }));
    const leadership = { heartbeatType: "beat", takeovers };
    const engine = engineOf(() => ({ history: [], leadership }), {
      statistics: () => ({ lines: ["table"], passes: true }),
    });
    return (await search(engine)).lines;
  };
  assertEquals(await linesWith(Array(3).fill(["n0", "n1"]).flat()), [
    "table",
    "Gyre forced elections in 2 seeds, and saw 10 changes of leader. Errors and missing replies are normal there, and aren't listed.",
  ]);
  const [verdict = "", count] = await linesWith(["n0"]);
  assertEquals(/, but .*leader/.test(verdict), true, verdict);
  assertEquals(verdict.includes("0 of 0 requests"), false);
  assertEquals(
    count,
    "Gyre forced elections in 2 seeds, and saw 0 changes of leader. Errors and missing replies are normal there, and aren't listed.",
  );
});

Deno.test("a pass names its blind spots, with advice on a missing race detector", async () => {
  const engine = engineOf(() => ({ coverage: [GO] }));
  const adviseOnRaces = () => Promise.resolve("install gcc");
  assertEquals(
    (await search(engine, { seeds: 1 }, { adviseOnRaces })).lines,
    [
      "Seed 1 passed in 0.0 s, with no race detector. 1 of 1 request succeeded",
      "Not checked: data races (install gcc) and leaks.",
      undefined,
    ],
  );
});

Deno.test("a pass without partitions says so, if its nodes could have had some", async () => {
  const unchecked = async (
    changes: Partial<TestOptions>,
    result = PASSES,
    challenge?: SearchedChallenge,
  ) => {
    const engine = engineOf(() => result);
    const { play } = engine;
    const cluster = { nodeIds: ["n0", "n1"], named: { bin: "a", args: [] } };
    engine.play = async (trial) => {
      const played = await play(trial);
      return {
        ...played,
        options: { ...played.options, ...cluster, ...changes },
      };
    };
    const { lines } = await search(engine, { challenge });
    return lines.find((line) => line?.startsWith("Not checked"));
  };
  const step = "add --nemesis partition).";
  assertEquals([
    await unchecked({}),
    await unchecked({ named: undefined }, PASSES, CHALLENGE),
  ], [
    `Not checked: partitions (no seed had any: ${step}`,
    `Not checked: partitions (challenge 1 has none: ${step}`,
  ]);
  assertEquals([
    await unchecked({ nodeIds: ["n0"] }),
    await unchecked({ nemesis: ["partition"] }),
    await unchecked({}, { causedFaults: [faultOf("partition", 0, 1)] }),
    await unchecked({ named: undefined }),
  ], Array(4).fill(undefined));
  doesNotMatch(await unchecked({ workload: "callbacks" }) ?? "", /partitions/);
});

Deno.test("a pass names two of the exercise's unchecked requirements, and all with --verbose", async () => {
  const engine = engineOf(() => ({ coverage: [GO] }));
  const { play } = engine;
  engine.play = async (trial) => {
    const played = await play(trial);
    return { ...played, options: { ...played.options, workload: "callbacks" } };
  };
  const unchecked = async (isVerbose: boolean) =>
    (await search(engine, { isVerbose })).lines.at(-1) ?? "";
  match(
    await unchecked(false),
    /^Not checked: [^;]+; [^;]+\. --verbose lists \d+ more\.$/,
  );
  match(
    await unchecked(true),
    /^Not checked: .*callback.*; data races .*; leaks; .*CPU time/,
  );
});

Deno.test("a pass has a reservation if slow replies have cost its seeds most of their requests", async () => {
  const history = historyOf(...times(2, { f: "pending", completedAt: 500 }));
  const engine = engineOf(() => ({ history }));
  const { play } = engine;
  const script = { requests: times(20, {}) } as TestOptions["script"] & object;
  engine.play = async (trial) => {
    const played = await play(trial);
    const options = { ...played.options, workload: "callbacks", script };
    return { ...played, options };
  };
  const { lines: [verdict, reason] } = await search(engine);
  match(verdict ?? "", /, but slow replies left time for only 4 requests/);
  match(
    reason ?? "",
    /^Each reply took 500 ms or more, .* instead of about 40/,
  );
});

Deno.test("after a pass, crowded seeds run with a race detector", async () => {
  const plain = engineOf(() => ({ coverage: [GO] }));
  const searchRaces = async (result: Partial<TestResult>) => {
    const detector = engineOf(({ seed }) => {
      if (seed > 2) throw new Dropped();
      return { coverage: [{ ...GO, detectsRaces: true }], ...result };
    });
    const play = detector.play;
    detector.play = (trial) => Promise.resolve(trial).then(play);
    const { lines } = await search(
      plain,
      {},
      { forRaces: () => Promise.resolve(detector) },
    );
    assertEquals(
      detector.trials.slice(0, 2).map((
        { seed, demands },
      ) => [seed, demands.onlyRaces]),
      [[2, true], [5, true]],
    );
    return lines;
  };
  assertEquals(await searchRaces(PASSES), [
    "All 2 seeds passed in 0.0 s. 2 of 2 requests succeeded.",
    "Not checked: leaks.",
  ]);
  assertEquals(await searchRaces(RACES), [
    "Seed 2 fails",
    "Smallest failing run",
    "No other check failed in 2 seeds.",
  ]);
});

Deno.test("the progress line follows a slow run", () => {
  assertEquals(
    stepText("Step", 1999, { seed: 3, nowMs: 1240, messages: 2 }),
    "Step (1 s; seed 3 is at 1.2 s, 2 messages)",
  );
});

/** Returns a context whose seeds within the challenge have these results, from seed 1 on, and otherwise pass. */
function within(results: Partial<TestResult>[], withoutFaults = PASSES) {
  const withinChallenge = () =>
    engineOf(({ seed }) => results[seed - 1] ?? PASSES);
  return {
    engine: engineOf(() => withoutFaults, { withinChallenge }),
    width: 1,
    searchWith: commandWith,
  };
}

const CROWDED = playedOf(
  {
    ...FAILS,
    history: historyOf(
      ...times(3, {}),
      { node: "n1" },
      { final: true },
      { invokedAt: 1 },
    ),
  },
  { options: optionsOf("1", { concurrency: 4 }) },
);

Deno.test("a failure beyond the challenge says so if 60 seeds within it break no check", async () => {
  using _clock = stopClock();
  const lossy = {
    ...CROWDED,
    result: { ...CROWDED.result, causedFaults: [LOSS] },
  };
  assertEquals(
    await beyondChallenge(CROWDED, CHALLENGE, within([RACES])),
    {
      remarks: [
        "This run has 3 clients on one node. Challenge 1 has 1 client per node, and 1 of 60 seeds had a data race that way.",
      ],
    },
  );
  assertEquals(await beyondChallenge(lossy, CHALLENGE, within([])), {
    opening: [
      "This run has 3 clients on one node and the fault loss. Challenge 1 has 1 client per node and no loss, and 60 seeds passed that way.",
      "To search without added faults: faults=",
    ],
  });
  assertEquals(
    await beyondChallenge(lossy, CHALLENGE, within([PASSES, FAILS])),
    {},
  );
  assertEquals(
    await beyondChallenge(
      CROWDED,
      { ...CHALLENGE, clientsPerNode: 3 },
      within([]),
    ),
    {},
  );
  assertEquals(
    await beyondChallenge(CROWDED, {
      ...CHALLENGE,
      changed: ["rate", "latency"],
    }, within([])),
    {
      remarks: [
        "This run differs from the official challenge in --rate and --latency.",
      ],
    },
  );
});

Deno.test("other faults get the blame only if both the seeds and the run itself pass with only partitions", async () => {
  using _clock = stopClock();
  const run = playedOf(
    {
      ...FAILS,
      causedFaults: [LOSS, faultOf("partition", 0, 1), faultOf("kill", 0, 1)],
    },
    { cut: { faults: [3, 5, 7] } },
  );
  const context = within([]);
  assertEquals(await beyondPartitions(run, context), {
    condition:
      " under faults that Maelstrom's challenges don't have (loss, kill)",
    opening: ["With only partitions, 60 seeds passed: faults=partition"],
  });
  assertEquals(context.engine.trials[0]?.cut, { faults: [5] });
  assertEquals(await beyondPartitions(run, within([PASSES, FAILS])), {
    remarks: [
      "The node also fails with only partitions: faults=partition seed=2",
    ],
  });
  assertEquals(await beyondPartitions(run, within([UNKNOWN])), undefined);
  assertEquals(await beyondPartitions(run, within([], FAILS)), undefined);
  assertEquals(
    await beyondPartitions(run, within([], { ...UNKNOWN, failure: "a flood" })),
    undefined,
  );
  assertEquals(await beyondPartitions(playedOf(FAILS), within([])), undefined);
});

Deno.test("an election run is never compared with runs that have only partitions", async () => {
  using _clock = stopClock();
  const asElectionRun = (run: Played): Played => ({
    ...run,
    options: { ...run.options, forcesElections: true },
  });
  const run = playedOf({ ...FAILS, causedFaults: [LOSS] });
  assertEquals(
    await beyondPartitions(asElectionRun(run), within([])),
    undefined,
  );

  const context = within([]);
  const milder = engineOf(() => FAILS);
  context.engine.withinChallenge = () => ({
    ...milder,
    play: (trial) => milder.play(trial).then(asElectionRun),
  });
  assertEquals(await beyondPartitions(run, context), undefined);
});

Deno.test("a pass has each hint once, with its lowest seed, and says if seeds waited or partitions cut nothing", async () => {
  const mistakes = [{ node: "n0", text: "a Map" }];
  const result = {
    mistakes,
    history: historyOf(REFUSED, {}),
    causedFaults: [faultOf("partition", 0, 1)],
  };
  const warmUp = () =>
    Promise.resolve({
      waitMs: 2000,
      succeeded: [],
      periodMs: 0,
      hasPeerMessages: false,
    });
  assertEquals(
    (await search(engineOf(() => result, { warmUp }), { firstSeed: 4 })).lines,
    [
      "All 2 seeds passed in 0.0 s, but 2 requests got error 11. 2 of 4 requests succeeded.",
      '2 requests got error 11: 2 "read" (such as "busy").',
      "The nodes don't serve at once, so most seeds wait 2 s before their first request.",
      "Hint: in seed 4, n0 logged a warning: a Map.",
      "The partitions never cut a message, so they had no effect. They separate nodes from each other, but not from clients or services.",
    ],
  );
});

Deno.test("a search that time limits has no total", async () => {
  assertEquals(
    (await search(engineOf(() => FAILS), { maxMs: 1000 })).lines[0],
    "Seed 1 fails",
  );
  assertEquals(
    (await search(engineOf(() => FAILS), { seeds: 1 })).lines[0],
    "Seed 1 fails",
  );
});

Deno.test("shrinking demands the cause only if it got lost, or in real time", async () => {
  const withCause = {
    ...FAILS,
    causes: [{ kind: "wrong-id" }],
  } as unknown as Partial<TestResult>;
  const demanded = async (small: Partial<TestResult>, isRealTime = false) => {
    const causes: unknown[] = [];
    await search(engineOf(() => withCause, {
      isRealTime,
      shrink: (
        _,
        { cause },
      ) => (causes.push(cause),
        Promise.resolve({ small: playedOf(small), isCutShort: false })),
    }));
    return causes;
  };
  assertEquals(await demanded(withCause), [undefined]);
  assertEquals(await demanded({ ...FAILS, causes: [] }), [
    undefined,
    "wrong-id",
  ]);
  assertEquals(await demanded(withCause, true), ["wrong-id"]);
});

Deno.test("an interruption of the runs with a race detector leaves no verdict", async () => {
  const controller = new AbortController();
  const detector = engineOf(() => (controller.abort(), FAILS));
  const context = {
    signal: controller.signal,
    forRaces: () => Promise.resolve(detector),
  };
  const { grade, lines } = await search(engineOf(() => PASSES), {}, context);
  assertEquals(
    [grade, lines],
    ["interrupted", [
      "Interrupted after 2 passed seeds.",
    ]],
  );
});

Deno.test("a failure that a new start doesn't repeat says so, even if it is slow or has a known fix", async () => {
  const text = "RuntimeError: dictionary changed size during iteration";
  const cases = [
    [FAILS, false],
    [FAILS, true],
    [withError({ text }), false],
  ] as const;
  for (const [result, isSlow] of cases) {
    const engine = engineOf(() => PASSES, {
      play: (trial) =>
        Promise.resolve(
          playedOf(trial.startsAnew ? PASSES : result, { ...trial, isSlow }),
        ),
    });
    const { lines } = await search(engine);
    assert(
      lines.includes(
        "This run is not repeatable: a second run differed, and passed.",
      ),
      `${lines}`,
    );
  }
});
