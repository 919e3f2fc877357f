/** The verdict that follows from the answers to all questions, and the counters behind it. */
import { assertEquals } from "@std/assert";
import { conclude } from "../../../../lib/tools/leaks/by_line/conclusion.ts";
import {
  lingeringLeak,
  measureLeak,
} from "../../../../lib/tools/leaks/by_line/leak.ts";
import { Meter } from "../../../../lib/tools/leaks/by_line/meter.ts";
import type { QuestionRun } from "../../../../lib/tools/leaks/by_line/question_run.ts";
import type { LineSample } from "../../../../lib/tools/leaks/by_line/samples.ts";
import { Traffic } from "../../../../lib/tools/leaks/by_line/traffic.ts";
import type { LeakOptions } from "../../../../lib/tools/leaks/sample.ts";
import type { GrownSite } from "../../../../lib/tools/leaks/verdict.ts";
import { messageOf } from "../../../support/runner/records.ts";
import {
  held,
  IN_LIBRARY,
  lineSample,
} from "../../../support/leaks/made_up.ts";

type Question = LineSample["question"];
const OPTIONS = {
  nodeIds: ["n0", "n1", "n2"],
  load: { leakLoad: {} },
} as unknown as LeakOptions;

/** Returns a run of half an hour, with 10 requests between its two samples. */
function runOf(
  question: Question,
  judgement: object,
  last: Partial<LineSample> = {},
): QuestionRun {
  const first = { question, ms: 1000, requests: 2, replies: 2, released: 0 };
  const samples = [
    lineSample(first),
    lineSample({ ...first, ms: 1_801_000, requests: 12, replies: 12, ...last }),
  ];
  const sites = Object.keys(last.live ?? {});
  return {
    question,
    samples,
    judgement: { sites, ...judgement },
  } as unknown as QuestionRun;
}

function measure(run: QuestionRun, ...sites: GrownSite[]) {
  const [from, to] = run.samples as [LineSample, LineSample];
  return measureLeak(run, { from, to }, sites);
}

const SITE = { objects: 5, bytes: 100 };
const LOSES = { unanswered: 4 };

Deno.test("conclusion: a leak's rate is per message, per request or per hour", () => {
  const task = (bytes: number) => (
    { ...SITE, unit: "task", withoutLoss: { objects: 0, bytes } }
  );
  // deno-fmt-ignore
  const cases: [Question, string | undefined, Partial<LineSample>, GrownSite, string | undefined, number][] = [
    ["late", undefined, { released: 20, ...LOSES }, SITE, "message", 5],
    ["lost", undefined, LOSES, SITE, "message", 25],
    ["lost", undefined, {}, SITE, "request", 10],
    ["lost", undefined, LOSES, task(49), "message", 25],
    ["lost", undefined, LOSES, task(50), "request", 10],
    ["lost", undefined, LOSES, { ...SITE, withoutLoss: SITE }, "message", 25],
    ["outage", "time", LOSES, SITE, "message", 25],
    ["healthy", "time", {}, SITE, "hour", 200],
    ["healthy", "requests", {}, SITE, "request", 10],
    ["healthy", undefined, {}, SITE, undefined, 200],
  ];
  for (const [question, follows, last, site, per, each] of cases) {
    assertEquals<unknown>(
      measure(runOf(question, { state: "leak", follows }, last), site),
      { verdict: "leak", resource: "bytes", per, each, hourly: 200 },
    );
  }
});

Deno.test("conclusion: threads and files are counted, not weighed", () => {
  const run = runOf("lost", { state: "leak" });
  assertEquals(
    ["thread", "open file"].map((unit) => {
      const { resource, hourly } = measure(run, SITE, { ...SITE, unit });
      return [resource, hourly];
    }),
    [["threads", 10], ["files", 10]],
  );
});

Deno.test("conclusion: lingering memory has the size of one of its objects", () => {
  const leak = { verdict: "leak", resource: "bytes", per: "message" };
  assertEquals<unknown>(
    [5, 0].map((objects) =>
      lingeringLeak({ sites: [{ ...SITE, objects }], stayMs: 1 })
    ),
    [20, 100].map((each) => (
      { ...leak, each, hourly: 0, usesGoLibrary: false }
    )),
  );
});

Deno.test("conclusion: a library is blamed at any site after a loss, otherwise only at the first, and never for late replies", () => {
  const [data, calls] = [held(90, 9), held(90, 9, IN_LIBRARY)];
  const cases: [Question, LineSample["live"], boolean][] = [
    ["lost", { data, calls }, true],
    ["outage", { data, calls }, false],
    ["outage", { calls, data }, true],
    ["late", { calls, data }, false],
  ];
  for (const [question, live, isBlamed] of cases) {
    const runs = [runOf(question, { state: "leak" }, { live })];
    const { verdict, library, byLine } = conclude(runs, undefined, OPTIONS);
    assertEquals<unknown>(
      [library?.language, verdict.verdict === "leak" && verdict.usesGoLibrary],
      [isBlamed ? "Go" : undefined, isBlamed],
    );
    assertEquals(byLine.entries, isBlamed ? undefined : 3);
  }
});

Deno.test("conclusion: a pass quotes the run with loss if that lost anything, and needs replies to half of the requests", () => {
  const verdict = (healthy: Partial<LineSample>, lost: Partial<LineSample>) =>
    conclude(
      [
        runOf("healthy", { state: "clear" }, { bytes: 1, ...healthy }),
        runOf("lost", { state: "clear" }, { bytes: 2, ...lost }),
      ],
      undefined,
      OPTIONS,
    ).verdict;
  assertEquals([
    verdict({ replies: 6 }, {}),
    verdict({}, { unanswered: 400 }),
    verdict({ replies: 5 }, { unanswered: 400 }),
  ], [
    { verdict: "no-leak", messages: 12, bytes: 1, smallestLeak: 4 },
    { verdict: "no-leak", messages: 400, bytes: 2, smallestLeak: 2 },
    { verdict: "unknown", reason: "too-few" },
  ]);
});

Deno.test("conclusion: without a verdict, a question with growth is shown before another open one", () => {
  const runs = [
    runOf("healthy", { state: "clear" }),
    runOf("outage", { state: "too-few" }),
    runOf("lost", { state: "like-data" }, { live: { a: held(90) } }),
  ];
  const { verdict, byLine } = conclude(runs, undefined, OPTIONS);
  assertEquals(
    [verdict, byLine],
    [
      { verdict: "unknown", reason: "like-data" },
      {
        nodes: 3,
        deadlineMs: 60_000,
        isRealTime: true,
        silencesServices: undefined,
        cleared: ["healthy"],
        question: "lost",
        sites: [{ file: "a", objects: 1, bytes: 90 }],
        lingering: undefined,
        data: [],
      },
    ],
  );
});

Deno.test("meter: the time of rounds goes to messages or to timers, and only timers are wake-ups", () => {
  const meter = new Meter();
  meter.addRealTime("start", 1, false);
  meter.addRealTime("rounds", 2, false);
  meter.addRealTime("rounds", 4, true);
  meter.addRealTime("reports", 8, true);
  meter.addVirtualTime(3, 2000);
  meter.addMessage(50);
  assertEquals(meter.effort, {
    ms: { start: 1, timers: 2, messages: 4, reports: 8 },
    wakeUps: 1,
    nodeSeconds: 6,
    messages: 1,
    bytes: 50,
  });
});

Deno.test("traffic: each kind of message has its counter, and only lost requests are RPCs", () => {
  const traffic = new Traffic(1, () => {});
  const request = messageOf("n0", "n1", { type: "a", msg_id: 1 });
  const kinds = ["service", "delivered", "delivered", "lost", "other"] as const;
  for (const kind of kinds) traffic.count(request, kind);
  traffic.count(messageOf("n0", "n1"), "lost");
  const { serviceCalls, delivered, unanswered, rpcs } = traffic.counts;
  assertEquals([serviceCalls, delivered, unanswered, rpcs], [1, 2, 2, 1]);
});

Deno.test("traffic: a storm is reported once, with the flows of its last 1000 messages, the largest first", () => {
  const storms: unknown[] = [];
  const traffic = new Traffic(
    1,
    ({ messages, flows }) => storms.push({ messages, flows }),
  );
  const send = (count: number, dest: string, type: string) => {
    const message = messageOf("n0", dest, { type });
    for (let i = 0; i < count; i++) traffic.count(message, "delivered");
  };
  send(9999, "n1", "in an earlier round");
  traffic.startRound();
  send(9000, "n1", "early");
  send(250, "n1", "rare");
  send(50, "n1", "frequent");
  send(705, "n2", "frequent");
  const [n1, n2] = ["n1", "n2"].map((dest) => ({ src: "n0", dest }));
  assertEquals(storms, [{
    messages: 10_000,
    flows: [
      { type: "frequent", share: 0.75, directions: [n2, n1] },
      { type: "rare", share: 0.25, directions: [n1] },
    ],
  }]);
});
