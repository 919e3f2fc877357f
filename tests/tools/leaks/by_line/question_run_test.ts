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
import { held, IN_LIBRARY, lineSample } from "../made_up.ts";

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
    const measureAfter = (count: number, [phase]: Round) => {
      const rounds = played[index]! += phase?.reads ? count : 0;
      const own = measure(rounds, index);
      if (!own) return undefined;
      const { question: _, rounds: __, isQuiet: ___, ...counts } = lineSample();
      return { ...counts, ms: rounds * 1e6, requests: rounds * 50, ...own };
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
  const rounds = run.samples.map(({ rounds, isQuiet }) =>
    isQuiet ? `quiet ${rounds}` : rounds
  );
  return { run, problem, text: `${rounds.join(", ")}: ${run.judgement.state}` };
}

/** Keeps 5 objects per node in each round. */
const leaking = (rounds: number, site = {}) => (
  { live: { a: held(1500 * rounds, 15 * rounds, site) } }
);

Deno.test("question: rounds double until a leak has filled a table, and quiet rounds then cover a deadline and double the run", async () => {
  const textWith = async (options: Partial<LeakOptions>) =>
    (await ask((rounds) => leaking(rounds), { options })).text;
  assertEquals([
    await textWith({ tableLimit: 40 }),
    await textWith({ tableLimit: 41 }),
    await textWith({ tableLimit: 1, pace: {} as never }),
  ], [
    "1, 2, 4, 8, 16, quiet 36: leak",
    "1, 2, 4, 8, 16, 32, quiet 64: leak",
    "1, 2, 4, quiet 44: leak",
  ]);
});

Deno.test("question: with a control, quiet rounds add only a quarter", async () => {
  const { text } = await ask(
    (rounds, cluster) => cluster === 0 ? leaking(rounds) : {},
    { question: "lost", options: { tableLimit: 160 } },
  );
  assertEquals(text, "1, 2, 4, 8, 16, 32, 64, quiet 80: leak");
});

Deno.test("question: growth needs no further doubling in a leaky library, or if that would endanger the machine", async () => {
  const cases: [Partial<LineSample>, object, number][] = [
    [{}, IN_LIBRARY, 4],
    [{ bytes: 400e6 + 1 }, {}, 4],
    [{ threads: 2001 }, {}, 4],
    [{ files: 2001 }, {}, 4],
    [{ bytes: 400e6, threads: 2000, files: 2000 }, {}, 16],
  ];
  for (const [usage, site, rounds] of cases) {
    const { run } = await ask((n) => ({ ...leaking(n, site), ...usage }));
    assertEquals(run.samples.at(-2)?.rounds, rounds);
  }
});

Deno.test("question: growth must outlast a deadline by a quarter", async () => {
  for (const [msPerRound, rounds] of [[18_750, 4], [18_749, 8]] as const) {
    const { run } = await ask((n) => ({ ...leaking(n), ms: n * msPerRound }), {
      options: { tableLimit: 1 },
    });
    assertEquals(run.samples.at(-2)?.rounds, rounds);
  }
});

Deno.test("question: the next doubling must fit into 40 % of the time that was left, also if its cost rises", async () => {
  const cases: [(rounds: number) => number, number][] = [
    [(rounds) => rounds * 0.0124, 32],
    [(rounds) => rounds * 0.0126, 16],
    [(rounds) => 0.5 + rounds * 0.0062, 32],
    [(rounds) => 0.5 + rounds * 0.0063, 16],
    [(rounds) => rounds ** 2 * 0.00039, 32],
    [(rounds) => rounds ** 2 * 0.0004, 16],
  ];
  for (const [spentOn, rounds] of cases) {
    const options = { tableLimit: 10_000 };
    const { run } = await ask((n) => leaking(n), { options, spentOn });
    assertEquals(run.samples.at(-2)?.rounds, rounds);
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
    ["1, 2, 4, 8, 16, quiet 36: leak", false],
    ["1, 2, 4: clear", false],
  ]);
});

Deno.test("question: growth that has just stopped needs a quarter more rounds", async () => {
  const { text } = await ask((rounds) => leaking(Math.min(rounds, 4)));
  assertEquals(text, "1, 2, 4, 8, 10: clear");
});

Deno.test("question: each site of several controls counts with its largest size", async () => {
  const lives: Live[] = [{}, { a: held(1), b: held(9) }, {
    a: held(5),
    b: held(2),
  }];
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

/** Looks for lingering memory after 4 rounds that have lost 80 messages. */
async function lingering(liveAt: (sinceLossMs: number) => Live, lost = 80) {
  const waits: [phases: number, pauseMs: number | undefined][] = [];
  const cluster = {
    use,
    sinceLossMs: 0,
    measureAfter(phases: number, [phase]: Round) {
      waits.push([phases, phase?.pauseMs]);
      cluster.sinceLossMs += phases * (3000 + phase!.pauseMs!);
      return { live: liveAt(cluster.sinceLossMs) };
    },
  };
  const counts = { rounds: 4, unanswered: lost, writes: 1000 };
  const samples = [lineSample({ ...counts, live: liveAt(0) })];
  const round = [{ loses: true }, { loses: false }];
  const found = await findLingering(cluster as never, samples, round);
  return { found, waits, waitedMs: cluster.sinceLossMs };
}

Deno.test("lingering: the time of a late release is extrapolated from what is left, and the largest site comes first", async () => {
  const { found, waits } = await lingering((ms) => ({
    backlog: held(9000, ms === 0 ? 90 : 0),
    small: held(500, ms > 120_000 ? 0 : 50),
    large: held(4000, ms > 126_000 ? 8 : 40),
  }));
  assertEquals([found, waits], [{
    sites: [
      { file: "a", objects: 40, bytes: 4000 },
      { file: "a", objects: 50, bytes: 500 },
    ],
    stayMs: 129_150 / 0.8,
  }, [[40, 0], [1, 3000], [1, 3300]]]);
});

Deno.test("lingering: a suspect has half an object for each message that a round loses, and is awaited as long as the run took", async () => {
  const waited = async (site: Live[string], lost?: number) =>
    (await lingering(() => ({ site }), lost)).waitedMs;
  assertEquals([
    await waited(held(9000, 9)),
    await waited(held(319, 0)),
    await waited(held(9000, 90), 0),
  ], [0, 0, 0]);
  const runMs = 5 * 2 * 123_000;
  for (const site of [held(1, 10), held(320, 0)]) {
    const ms = await waited(site);
    assertEquals([ms >= runMs, ms < 1.05 * runMs], [true, true]);
  }
});

Deno.test("lingering: memory is freed once less than a quarter is left, and that is negligible", async () => {
  const isFreed = async (before: number, after: number) => {
    const liveAt = (ms: number) => ({ a: held(1, ms > 2e5 ? after : before) });
    return (await lingering(liveAt)).found !== undefined;
  };
  assertEquals([
    await isFreed(20, 4),
    await isFreed(20, 5),
    await isFreed(100, 9),
    await isFreed(100, 10),
  ], [true, false, true, false]);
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
      steps.push(`${phase?.maxReplies} ${phase?.replies}`);
      if (phase?.replies === "late") cluster.held.size += heldPerPhase;
    },
    measureAfter(_: number, [phase]: Round) {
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
  assertEquals([
    await phases({ heldPerPhase: 50 }),
    await phases({ heldPerPhase: 0 }),
    await phases({ heldPerPhase: 0, withLoss: [lineSample({ rounds: 5 })] }),
  ], [late(2), late(3), late(5)]);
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
