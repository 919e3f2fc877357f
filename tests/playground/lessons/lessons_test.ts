/** The texts and the controls of the lessons. `tasks_test.ts` checks when each is done. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import type { Frame, NodeView } from "../../../playground/frame.ts";
import { shortHash } from "../../../playground/hash.ts";
import {
  findTimedOut,
  newClientId,
} from "../../../playground/lessons/lesson.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import {
  findLessonOfRun,
  lessonAppliesTo,
} from "../../../playground/lessons/of_run.ts";
import { countsOf } from "../../../playground/worker/node_view.ts";
import { extendRun } from "../../../playground/worker/extended.ts";
import { canonical } from "../../../lib/util/canonical.ts";
import {
  cutsBetween,
  sampleBroken,
  sampleFlying,
  sampleFrame,
  sampleNodes,
  samplePanels,
} from "../sample_frames.ts";

const lesson = (id: string) => LESSONS.find((lesson) => lesson.id === id)!;
const controls = (id: string) =>
  lesson(id).task.filter((part) => typeof part !== "string");
const act = (id: string, frame: Partial<Frame>, index = 0) =>
  controls(id)[index]!.act(sampleFrame(frame));
const showing = (...texts: string[]) =>
  sampleNodes(...texts.map((shown) => ({ shown })));
const LEADER = { role: "leader", term: 1 };

function isDone(id: string, frame: Partial<Frame>) {
  return lesson(id).isDone({
    frame: sampleFrame(frame),
    panels: samplePanels(),
  });
}

Deno.test("lessons: their runs stay the same, because links and texts depend on each seed", () => {
  const summaries = LESSONS.map(({ id, run, better, fromMs, speed, fixed }) =>
    [
      id,
      shortHash(canonical([run, better ?? null])),
      fromMs,
      speed,
      fixed?.afterMs,
    ].join(" ").trim()
  );
  assertEquals(summaries, [
    "lost-rpc czn8o2 1150 0.25",
    "leak d0mgsj 1500 1",
    "wall-clock 155vmrb 680 0.25 1300",
    "late-duplicate ntmyna 1600 0.25",
    "false-timeouts hvf4eu 750 0.25",
    "retries 1p6tfe5 620 0.25 1700",
    "lost-updates 1wv2it3 2150 0.1 200",
    "gossip bjpny4 200 0.5",
    "stale-reads 1oa9z4l 400 0.5 100",
    "split-brain 1rn2bnx 320 0.25",
    "election 1b6bli5 200 0.1",
    "deposed df9frr 200 0.1",
  ]);
});

Deno.test("lessons: each has three answers, of which this one is right", () => {
  for (const { question } of LESSONS) assertEquals(question.answers.length, 3);
  assertEquals(
    LESSONS.map(({ question: { answers, right } }) => answers[right]),
    [
      "Nothing, until its time is up",
      "It grows and grows",
      "n0 gives up on them at once",
      "It ignores the reply",
      "Timeouts, as if n1 were down",
      "Too much",
      "One of the additions",
      "Soon after it is connected again",
      "The new or an old value",
      "Two",
      "One whose ring runs out early",
      "Not reply with a value",
    ],
  );
});

Deno.test("lessons: a run belongs to a lesson with its first or its better code, but the text may need the first", () => {
  for (const own of LESSONS) {
    assertEquals(findLessonOfRun({ ...own.run }), own);
    assertEquals(findLessonOfRun(extendRun(own.run, 700_000)), own);
    const shorter = { ...own.run.options, durationMs: 1000 };
    assertEquals(findLessonOfRun({ ...own.run, options: shorter }), undefined);
    assertEquals(lessonAppliesTo(own, own.run), true);
    if (own.better) {
      assertEquals(findLessonOfRun({ ...own.run, source: own.better }), own);
    }
    assertEquals(findLessonOfRun({ ...own.run, source: "other" }), undefined);
  }
  const tied = LESSONS.filter((own) =>
    !lessonAppliesTo(own, { ...own.run, source: "other" })
  );
  assertEquals(tied.map(({ id }) => id), [
    "wall-clock",
    "retries",
    "lost-updates",
    "gossip",
    "stale-reads",
  ]);
});

Deno.test("lessons: a control changes the first message of its type between two nodes", () => {
  const flying = [
    sampleFlying(1, "hello", "c1", "n0"),
    sampleFlying(2, "hello", "n0", "nobody"),
    sampleFlying(3, "hello_ok", "n1", "n0"),
    sampleFlying(4, "hello", "n1", "n0"),
    sampleFlying(5, "apply_ok", "n1", "n2"),
    sampleFlying(6, "apply_ok", "n0", "n0"),
    sampleFlying(7, "apply_ok", "n0", "n1"),
  ];
  assertEquals(
    ["lost-rpc", "late-duplicate", "retries"].map((
      id,
    ) => [act(id, { flying }), act(id, {})]),
    [
      [{ kind: "drop", message: 4 }, undefined],
      [{ kind: "delay", message: 3, ms: 1200 }, undefined],
      [{ kind: "drop", message: 7 }, undefined],
    ],
  );
  assertEquals(act("false-timeouts", {}), {
    kind: "slow",
    node: "n1",
    messageMs: 500,
    callbackMs: 20,
  });
});

Deno.test("lessons: the wall clock jumps only while a request of n0 is in flight", () => {
  const others = [
    sampleFlying(1, "hello", "n1", "n2"),
    sampleFlying(2, "hello_ok", "n0", "n2"),
  ];
  assertEquals(act("wall-clock", { flying: others }), undefined);
  assertEquals(
    act("wall-clock", {
      flying: [...others, sampleFlying(3, "hello", "n0", "n1")],
    }),
    { kind: "clock", node: "n0", wallOffsetMs: 60_000 },
  );
});

Deno.test("lessons: the leak shows once it is certain, n0 has over 40 requests, and the others under 20", () => {
  const leak = { nodes: ["n0"], isCertain: true, said: "" };
  const nodes = (...counts: number[]) => ({
    leak,
    nodes: sampleNodes(...counts.map((pending) => ({ pending }))),
  });
  const frames = [
    nodes(41, 19, 19),
    nodes(40, 0, 0),
    nodes(41, 0, 20),
    nodes(),
    { ...nodes(41), leak: undefined },
    { ...nodes(41), leak: { ...leak, isCertain: false } },
  ];
  assertEquals(
    frames.map((frame) => isDone("leak", frame)),
    [true, false, false, false, false, false],
  );
});

Deno.test("lessons: an update is lost if two nodes have added more than 0 to the same number", () => {
  const nodes = showing("12 + 10 = 22", "3 + 1 = 4", "12 + 2 = 14");
  assertEquals(lesson("lost-updates").mistake!(sampleFrame({ nodes })), {
    nodes: ["n0", "n2"],
    text:
      "n0 and n2 have added to the same 12. The counter should be 12 + 10 + 2 = 24.",
  });
  assertEquals(
    [nodes, showing("3 + 0 = 3", "3 + 1 = 4", "")].map((nodes) =>
      isDone("lost-updates", { nodes })
    ),
    [true, false],
  );
});

Deno.test("lessons: gossip reconnects n0 once it is cut off and lacks news", () => {
  const behind = showing("has news #0", "has news #0–2", "has news #0, #2");
  const cuts = cutsBetween("n0", "n1", "n2");
  assertEquals(act("gossip", { nodes: behind }), {
    kind: "partition",
    groups: [["n1", "n2"], ["n0"]],
  });
  assertEquals(act("gossip", { nodes: behind, cuts }, 1), {
    kind: "partition",
    groups: [["n0", "n1", "n2"]],
  });
  assertEquals(
    [act("gossip", { nodes: behind }, 1), controls("gossip")[1]!.isAwaited],
    [undefined, true],
  );
  const otherCuts = cutsBetween("n2", "n0", "n1");
  assertEquals(act("gossip", { nodes: behind, cuts: otherCuts }, 1), undefined);
});

Deno.test("lessons: a stale read needs a failed check of linearizability, and marks its first two nodes", () => {
  assertEquals(
    ["linearizable", "progress"].map((check) =>
      isDone("stale-reads", { broken: [sampleBroken(5, { check })] })
    ),
    [true, false],
  );
  const broken = [sampleBroken(5, { nodes: ["n2", "n0", "n1"] })];
  assertEquals(lesson("stale-reads").mistake!(sampleFrame({ broken })), {
    nodes: ["n2", "n0"],
    text: "Wrong at 5",
  });
});

Deno.test("lessons: n0 is cut off once all know of its first two numbers, and both leaders are marked", () => {
  const ready = {
    nodes: showing("gave out 1, 2", ""),
    flying: [sampleFlying(1, "alive", "n1", "n0")],
  };
  assertEquals(act("split-brain", ready), {
    kind: "partition",
    groups: [["n1"], ["n0"]],
  });
  for (
    const other of [
      { nodes: showing("gave out 1", "") },
      { flying: [...ready.flying, sampleFlying(2, "alive", "n0", "n1")] },
      { waitingClients: [{ id: "c1", node: "n0", sinceMs: 0, isLost: false }] },
    ]
  ) assertEquals(act("split-brain", { ...ready, ...other }), undefined);
  const frame = sampleFrame({
    broken: [sampleBroken(5)],
    nodes: sampleNodes(LEADER, LEADER, {}),
  });
  assertEquals(lesson("split-brain").mistake!(frame), {
    nodes: ["n0", "n1"],
    text: "Wrong at 5",
  });
});

Deno.test("lessons: the leader is crashed once all have seen it, unless that has happened in another way", () => {
  const nodes = sampleNodes({}, LEADER);
  assertEquals([399, 400].map((nowMs) => act("election", { nodes, nowMs })), [
    undefined,
    { kind: "crash", node: "n1" },
  ]);
  for (const state of ["starting", "joining"] as const) {
    assertEquals(
      act("election", { nodes: sampleNodes({ state }, LEADER), nowMs: 400 }),
      undefined,
    );
  }
  const isOver = (...nodes: Partial<NodeView>[]) =>
    controls("election")[0]!.isOver!(
      sampleFrame({ nodes: sampleNodes(...nodes) }),
    );
  assertEquals(
    [
      isOver({}),
      isOver(LEADER, { state: "down" }),
      isOver({}, { ...LEADER, state: "down" }),
      isOver({ ...LEADER, term: 2 }),
    ],
    [false, false, true, true],
  );
});

Deno.test("lessons: a new client asks the node that is cut off", () => {
  const frame = {
    nodes: sampleNodes({}, LEADER, {}),
    nowMs: 400,
    clients: ["c10", "c9"],
  };
  const cuts = cutsBetween("n1", "n0", "n2");
  assertEquals(
    [act("deposed", frame), controls("deposed")[0]!.pauses],
    [{
      kind: "partition",
      groups: [["n0", "n2"], ["n1"]],
    }, true],
  );
  assertEquals(act("deposed", frame, 1), undefined);
  assertEquals(act("deposed", { ...frame, cuts }, 1), {
    kind: "ask",
    client: "c11",
    node: "n1",
    operation: { f: "read", key: 0 },
  });
  assertEquals(newClientId({ clients: [] }), "c1");
});

Deno.test("lessons: their texts are whole sentences, and their titles and answers are phrases", () => {
  const SENTENCE = /^[A-Zn].*\S\.$/;
  for (
    const { title, idea, question, task, answer, better, fixed } of LESSONS
  ) {
    const parts = task.map((part) =>
      typeof part === "string" ? part : part.text
    );
    for (const text of [idea, answer, parts.join("")]) match(text, SENTENCE);
    for (const text of [title, ...question.answers]) {
      match(
        text,
        /^[A-Zn].*[^.]$/,
      );
    }
    match(question.text, /^[A-Zn].*\?$/);
    assertEquals(
      [parts.includes(""), fixed === undefined],
      [false, better === undefined],
    );
    if (fixed) match(fixed.text, SENTENCE);
  }
});

Deno.test("lessons: gossip doesn't wait for news that n0 has, or that another node lacks, too", () => {
  const nodes = showing("has news #0", "has news #0–1", "has news #0, #2");
  assertEquals(
    act("gossip", { nodes, cuts: cutsBetween("n0", "n1", "n2") }, 1),
    undefined,
  );
});

Deno.test("lessons: a changed message has timed out once its asker has reaped, and no longer waits for that peer's earlier replies", () => {
  const scene = (reaped: number, ...waiting: [id: number, dest: string][]) =>
    sampleFrame({
      flying: [
        sampleFlying(1, "hello", "n1", "n2"),
        sampleFlying(2, "hello", "n0", "n1"),
      ],
      nodes: sampleNodes({
        counts: { ...countsOf(undefined), reaped },
        waiting: waiting.map(([id, dest]) => ({
          id,
          dest,
          sinceMs: 0,
          untilMs: 1,
        })),
      }),
    });
  const before = scene(1, [7, "n1"], [8, "n2"]);
  const made = {
    number: 0,
    change: { kind: "drop", message: 2 },
    before,
  } as const;
  assertEquals(
    [scene(2, [8, "n2"], [9, "n1"]), scene(2, [7, "n1"]), scene(1)]
      .map((after) => findTimedOut(made, after)),
    ["n0", undefined, undefined],
  );
});

Deno.test("lessons: a task isn't done before its effect shows, or by the effect of another cause", () => {
  const isDoneAfter = (
    id: string,
    frame: Partial<Frame>,
    made: [object, Partial<Frame>][],
    asked: object[] = [],
  ) =>
    lesson(id).isDone({
      frame: sampleFrame(frame),
      panels: samplePanels({
        made: made.map(([change, before], number) => ({
          number,
          change,
          before: sampleFrame(before),
        })),
        asked,
      } as object),
    });
  const partition = { kind: "partition", atMs: 100 };

  const behind = {
    nodes: showing("#0", "#0–1"),
    cuts: cutsBetween("n0", "n1"),
  };
  const nodes = showing("#0–1", "#0–1");
  assertEquals(
    [1100, 1101].map((nowMs) =>
      isDoneAfter("gossip", { nodes, nowMs }, [[partition, behind]])
    ),
    [false, true],
  );

  const led = { nodes: sampleNodes(LEADER, {}, {}) };
  const replaced = sampleNodes({}, { ...LEADER, term: 2 }, {});
  assertEquals(
    ["n1", "n2"].map((other) =>
      isDoneAfter("election", {
        nodes: replaced,
        cuts: cutsBetween("n0", other),
      }, [[partition, led]])
    ),
    [true, false],
  );

  const cutOff = { ...led, cuts: cutsBetween("n0", "n1", "n2") };
  assertEquals(
    ["failed", "unanswered", "waits", "answered"].map((outcome) =>
      isDoneAfter(
        "deposed",
        cutOff,
        [[partition, led], [{ kind: "ask" }, cutOff]],
        [{ number: 1, f: "read", node: "n0", outcome }],
      )
    ),
    [true, true, false, false],
  );
});
