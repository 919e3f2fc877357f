/** The rounds that a question plays, on clusters whose memory is a formula. */
import { assertEquals } from "@std/assert";
import type { Cluster } from "../../../../lib/tools/leaks/by_line/cluster.ts";
import { findLingering } from "../../../../lib/tools/leaks/by_line/lingering.ts";
import type { Live } from "../../../../lib/tools/leaks/by_line/probes.ts";
import { QuestionRun } from "../../../../lib/tools/leaks/by_line/question_run.ts";
import type { Question } from "../../../../lib/tools/leaks/by_line/questions.ts";
import { ReplyTrial } from "../../../../lib/tools/leaks/by_line/reply_trial.ts";
import type { Round } from "../../../../lib/tools/leaks/by_line/rounds.ts";
import type { LineSample } from "../../../../lib/tools/leaks/by_line/samples.ts";
import type { LeakOptions } from "../../../../lib/tools/leaks/sample.ts";
import {
  held,
  IN_LIBRARY,
  lineSample,
} from "../../../support/leaks/made_up.ts";

const use = <T>(work: () => T) => work();

interface Setting {
  question?: Question;
  options?: Partial<LeakOptions>;
  /** Returns the share of the time limit that some rounds have taken. */
  spentOn?: (rounds: number) => number;
  knownLeaks?: string[];
  bounded?: string[];
}

/** Runs a question. `measure` gets the number of rounds with requests, and the cluster's position. */
async function ask(
  measure: (rounds: number, cluster: number) => Partial<LineSample> | undefined,
  { question = "healthy", options, spentOn, knownLeaks, bounded }: Setting = {},
) {
  const played: number[] = [];
  const open = () => {
    const index = played.push(0) - 1;
    let ms = 0;
    const measureAfter = (step: readonly Round[]) => {
      const busy = step.filter(([phase]) => (phase?.reads ?? 0) > 1);
      const rounds = played[index]! += busy.length;
      ms += step.length * 1e6;
      const own = measure(rounds, index);
      if (!own) return undefined;
      const { question: _, rounds: __, isQuiet: ___, ...counts } = lineSample();
      return { ...counts, ms, requests: rounds * 50, ...own };
    };
    const cluster = { use, play() {}, measure: () => ({}), measureAfter };
    return Promise.resolve(cluster as unknown as Cluster);
  };
  const run = new QuestionRun(question, {
    nodeIds: ["n0", "n1", "n2"],
    load: { leakLoad: {} },
    tableLimit: 40,
    spent: () => spentOn?.(played[0] ?? 0) ?? 0,
    onSample() {},
    ...options,
  } as LeakOptions, new Set(bounded));
  const problem = await run.run(open, knownLeaks);
  // A wait appears once, with its last sample.
  const rounds = run.samples.flatMap(({ rounds, isQuiet }, i) => {
    if (!isQuiet) return `${rounds}`;
    return run.samples[i + 1]?.isQuiet ? [] : `wait until ${rounds}`;
  });
  const waitedAfter = run.samples.find((_, i) => run.samples[i + 1]?.isQuiet)
    ?.rounds;
  return {
    run,
    problem,
    waitedAfter,
    text: `${rounds.join(", ")}: ${run.judgement.state}`,
  };
}

/** Keeps 5 objects per node in each round. */
const leaking = (rounds: number, site = {}) => (
  { live: { a: held(1500 * rounds, 15 * rounds, site) } }
);

Deno.test("question: rounds double until a leak has filled a table, a wait covers a deadline and doubles the run, and the rounds repeat", async () => {
  const textWith = async (options: Partial<LeakOptions>) =>
    (await ask((rounds) => leaking(rounds), { options })).text;
  assertEquals([
    await textWith({ tableLimit: 80 }),
    await textWith({ tableLimit: 81 }),
    await textWith({ tableLimit: 1, pace: {} as never }),
  ], [
    "1, 2, 4, 8, 16, wait until 37, 53: leak",
    "1, 2, 4, 8, 16, 32, wait until 67, 99: leak",
    "1, 2, 4, wait until 207, 211: leak",
  ]);
});

Deno.test("question: with a control, a wait adds only a quarter", async () => {
  const { text } = await ask(
    (rounds, cluster) => cluster === 0 ? leaking(rounds) : {},
    { question: "lost", options: { tableLimit: 320 } },
  );
  assertEquals(text, "1, 2, 4, 8, 16, 32, 64, wait until 85, 149: leak");
});

Deno.test("question: growth needs no further doubling in a leaky library, or if that would endanger the machine", async () => {
  const cases: [Partial<LineSample>, object, string][] = [
    [{}, IN_LIBRARY, "4, wait until 25, 29"],
    [{ bytes: 200e6 + 1 }, {}, "4, wait until 207, 211"],
    [{ threads: 1001 }, {}, "4, wait until 207, 211"],
    [{ files: 2001 }, {}, "4, wait until 207, 208"],
    [
      { bytes: 200e6, threads: 1000, files: 1000 },
      {},
      "4, 8, wait until 211, 219",
    ],
  ];
  const options = { pace: {} as never };
  for (const [usage, site, rounds] of cases) {
    const measure = (n: number) => ({ ...leaking(n, site), ...usage });
    assertEquals(
      (await ask(measure, { options })).text,
      `1, 2, ${rounds}: leak`,
    );
  }
});

Deno.test("question: in real time, growth must last 40 s before the wait", async () => {
  for (const [msPerRound, rounds] of [[10_000, 4], [9999, 8]] as const) {
    const { waitedAfter } = await ask(
      (n) => ({ ...leaking(n), ms: n * msPerRound }),
      { options: { tableLimit: 1 } },
    );
    assertEquals(waitedAfter, rounds);
  }
});

Deno.test("question: the next doubling and its repetition must fit into 40 % of the time that was left, also if their cost rises", async () => {
  const cases: [(rounds: number) => number, number][] = [
    [(rounds) => rounds * 0.0062, 32],
    [(rounds) => rounds * 0.0063, 16],
    [(rounds) => 0.5 + rounds * 0.0031, 32],
    [(rounds) => 0.5 + rounds * 0.0032, 16],
    [(rounds) => rounds ** 2 * 0.000097, 32],
    [(rounds) => rounds ** 2 * 0.000098, 16],
  ];
  for (const [spentOn, rounds] of cases) {
    const options = { tableLimit: 10_000 };
    const { waitedAfter } = await ask((n) => leaking(n), { options, spentOn });
    assertEquals(waitedAfter, rounds);
  }
});

Deno.test("question: a known leak is confirmed as soon as it grows steadily, and a bounded site is left out", async () => {
  const outcome = async (setting: Setting) => {
    const { text, run } = await ask((rounds) => leaking(rounds), setting);
    return [text, run.hasConfirmed];
  };
  assertEquals([
    await outcome({ knownLeaks: ["b", "a"] }),
    await outcome({ knownLeaks: ["b"] }),
    await outcome({ bounded: ["a"] }),
  ], [
    ["1, 2, 4: steady", true],
    ["1, 2, 4, 8, wait until 29, 37: leak", false],
    ["1, 2, 4: clear", false],
  ]);
});

Deno.test("question: growth that has just stopped needs a quarter more rounds", async () => {
  const { text } = await ask((rounds) => leaking(Math.min(rounds, 4)));
  assertEquals(text, "1, 2, 4, 8, 10: clear");
});

Deno.test("question: each site of several controls counts with its largest size", async () => {
  const lives: Live[] = [
    {},
    { a: held(1), b: held(9) },
    { a: held(5), b: held(2) },
  ];
  const { run } = await ask((_, i) => ({ live: lives[i]!, released: 300 }), {
    question: "late",
  });
  assertEquals(run.samples[0]?.control, { a: held(5), b: held(9) });
});

Deno.test("question: a control that is silent or too large ends the check", async () => {
  const problemWith = async (control: Partial<LineSample> | undefined) =>
    (await ask((_, i) => i === 0 ? {} : control, { question: "lost" })).problem;
  assertEquals(await problemWith({ files: 4001 }), {
    verdict: "unknown",
    reason: "too-large",
  });
  assertEquals(await problemWith(undefined), {
    verdict: "unknown",
    reason: "failed",
    failure: "a node's probe has stopped answering, as if the node were stuck",
  });
});

const RUN_MS = 900_000;

/** Looks for lingering memory after 4 rounds that have lost 80 messages. */
async function lingering(
  liveAt: (sinceLossMs: number) => Live,
  lost = 80,
  runMs = RUN_MS,
) {
  const waits: number[] = [];
  const cluster = {
    use,
    sinceLossMs: 0,
    measureAfter({ length }: readonly Round[]) {
      waits.push(length);
      cluster.sinceLossMs += length * 3000;
      return { live: liveAt(cluster.sinceLossMs) };
    },
  };
  const counts = { rounds: 4, ms: runMs, unanswered: lost, writes: 1000 };
  const samples = [lineSample({ ...counts, live: liveAt(0) })];
  const found = await findLingering(cluster as never, samples);
  return { found, waits, waitedMs: cluster.sinceLossMs };
}

Deno.test("lingering: the time of a late release is extrapolated from what is left, and the largest site comes first", async () => {
  const { found, waits } = await lingering((ms) => ({
    backlog: held(9000, ms === 0 ? 90 : 0),
    small: held(500, ms > 120_000 ? 0 : 50),
    large: held(4000, ms > 126_000 ? 8 : 40),
  }));
  assertEquals(
    [found, waits],
    [{
      sites: [
        { file: "a", objects: 40, bytes: 4000 },
        { file: "a", objects: 50, bytes: 500 },
      ],
      stayMs: 130_500 / 0.8,
    }, [40, 2, 3]],
  );
});

Deno.test("lingering: a suspect has half an object for each message that a round loses, and is awaited as long as the run took", async () => {
  const waited = async (site: Live[string], lost?: number, runMs?: number) =>
    (await lingering(() => ({ site }), lost, runMs)).waitedMs;
  assertEquals(
    [
      await waited(held(9000, 9)),
      await waited(held(319, 0)),
      await waited(held(9000, 90), 0),
      await waited(held(9000, 90), 80, 120_000),
    ],
    [0, 0, 0, 0],
  );
  for (const site of [held(1, 10), held(320, 0)]) {
    const ms = await waited(site);
    assertEquals([ms >= RUN_MS, ms < 1.06 * RUN_MS], [true, true]);
  }
});

Deno.test("lingering: memory is freed once less than a quarter is left, and that is negligible", async () => {
  const isFreed = async (before: number, after: number) => {
    const liveAt = (ms: number) => ({ a: held(1, ms > 2e5 ? after : before) });
    return (await lingering(liveAt)).found !== undefined;
  };
  assertEquals(
    [
      await isFreed(20, 4),
      await isFreed(20, 5),
      await isFreed(100, 9),
      await isFreed(100, 10),
    ],
    [true, false, true, false],
  );
});

/** Runs a trial with 100 real replies. `bytesAfter` gets the number of all replies so far. */
async function trial(
  bytesAfter: (replies: number) => number,
  { heldPerPhase = 50, withLoss = [] as LineSample[] } = {},
) {
  const steps: unknown[] = [];
  let replies = 0;
  const cluster = {
    held: {
      size: 0,
      deliverImitations(count: number) {
        steps.push(count);
        replies += count;
      },
    },
    play([phase]: Round) {
      if (phase?.replies) steps.push(`${phase?.maxReplies} ${phase?.replies}`);
      if (phase?.replies === "late") cluster.held.size += heldPerPhase;
    },
    measureAfter([[phase]]: [Round]) {
      if (phase?.releases) steps.push(phase.releases);
      if (phase?.releases === "all") replies = 100;
      return { released: 100, live: { a: held(bytesAfter(replies)) } };
    },
  };
  const options = { load: { leakLoad: {} }, tableLimit: 1100 } as LeakOptions;
  const run = new ReplyTrial(options, withLoss);
  await run.run(cluster as never);
  const { suspects, bounded } = run.findings;
  return { steps, suspects: suspects.size, bounded: bounded.size };
}

Deno.test("reply trial: replies are held until there are 100, for at most as many phases as the run with loss had rounds", async () => {
  const phases = async (setting: Parameters<typeof trial>[1]) =>
    (await trial(() => 0, setting)).steps;
  const late = (count: number) => [
    "100 repeated",
    ...Array(count).fill("100 late"),
    "some",
    "all",
  ];
  assertEquals(
    [
      await phases({ heldPerPhase: 50 }),
      await phases({ heldPerPhase: 0 }),
      await phases({ heldPerPhase: 0, withLoss: [lineSample({ rounds: 5 })] }),
    ],
    [late(2), late(3), late(5)],
  );
});

Deno.test("reply trial: a site that grows by 2 bytes per reply gets doubling batches, until it is full or has had four times a table's limit", async () => {
  const outcome = async (bytesAfter: (replies: number) => number) => {
    const { steps, ...sites } = await trial(bytesAfter);
    return { batches: steps.slice(5), ...sites };
  };
  assertEquals([
    await outcome((replies) => 1.99 * replies),
    await outcome((replies) => 2 * replies),
    await outcome((replies) => 2 * Math.min(replies, 100)),
    await outcome((replies) => 2 * Math.min(replies, 1224)),
    await outcome((replies) => 2 * Math.min(replies, 1225)),
  ], [
    { batches: [], suspects: 0, bounded: 0 },
    { batches: [1000, 1100, 2200, 4400], suspects: 1, bounded: 0 },
    { batches: [1000], suspects: 1, bounded: 0 },
    { batches: [1000, 1100], suspects: 0, bounded: 1 },
    { batches: [1000, 1100, 2200], suspects: 0, bounded: 1 },
  ]);
});
