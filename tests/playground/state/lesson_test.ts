/** The progress of a lesson, and of the first exercise. */
import { assertEquals } from "@std/assert";
import { election } from "../../../playground/lessons/election.ts";
import { leak } from "../../../playground/lessons/leak.ts";
import { lostUpdates } from "../../../playground/lessons/lost_updates.ts";
import type { Lesson } from "../../../playground/lessons/lesson.ts";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { sampleFrame, sampleNodes } from "../sample_frames.ts";
import {
  changes,
  ECHO,
  FakePage,
  files,
  lessons,
  model,
  OWN,
  raftDemo,
  run,
} from "./fake_page.ts";

const { frame, notice, playing } = model;
const { doneMs, guess, isRepeating } = lessons;
const CRASH = { kind: "crash", node: "n0" } as const;

/** Is done from 1000 ms on. */
const LESSON: Lesson = {
  ...leak,
  run: OWN,
  fromMs: 900,
  speed: 0.25,
  isDone: ({ frame }) => frame.nowMs >= 1000,
  better: "// better",
  fixed: { afterMs: 100, text: "Fixed" },
};

async function playTo(page: FakePage, atMs: number) {
  page.session.advance = () => sampleFrame({ nowMs: atMs });
  await page.tick(600);
}

Deno.test("lesson: it begins at its own time and speed, with its code, in a new entry of the history", async () => {
  await using page = new FakePage();
  model.drawer.value = "lessons";
  model.tab.value = "log";
  guess.value = doneMs.value = lessons.repeated.value = 1;
  isRepeating.value = true;
  await lessons.beginLesson(leak);
  assertEquals(
    [
      frame.value?.nowMs,
      model.speed.value,
      files.file.value.name,
      page.history.length,
    ],
    [1500, 1, "Lesson 2", 2],
  );
  assertEquals(
    [model.drawer.value, model.tab.value, lessons.attempt.value],
    [undefined, "nodes", 1],
  );
  assertEquals(
    [guess.value, doneMs.value, lessons.repeated.value, isRepeating.value],
    [undefined, undefined, 0, false],
  );
  await lessons.beginLesson(election);
  assertEquals(files.file.value.id, "own lin-kv");
});

Deno.test("lesson: it is done only after a guess, and then pauses and is remembered", async () => {
  await using page = new FakePage();
  await lessons.beginLesson(LESSON);
  await run.togglePlay();
  await playTo(page, 1000);
  assertEquals([doneMs.value, playing.value], [undefined, true]);
  await playTo(page, 999);
  guess.value = 0;
  assertEquals(doneMs.value, undefined);
  await playTo(page, 1010);
  assertEquals(
    [doneMs.value, playing.value, page.localStorage.getItem("gyre lessons")],
    [1010, false, '["leak"]'],
  );
  await run.seek({ atMs: 2000 });
  assertEquals(doneMs.value, 1010);
});

Deno.test("lesson: finishing it keeps those that another tab has finished", async () => {
  await using page = new FakePage();
  await lessons.beginLesson(LESSON);
  page.storeElsewhere("gyre lessons", ["gossip"]);
  guess.value = 0;
  await run.seek({ atMs: 1000 });
  await page.settle();
  assertEquals(page.localStorage.getItem("gyre lessons"), '["gossip","leak"]');
});

Deno.test("lesson: a replay starts 2 s of real time before the action or the answer, and stops at the answer", async () => {
  await using page = new FakePage();
  await lessons.beginLesson(LESSON);
  doneMs.value = 1000;
  await lessons.watchAgain();
  assertEquals([frame.value?.nowMs, playing.value], [500, true]);
  await playTo(page, 999);
  assertEquals(playing.value, true);
  await playTo(page, 1000);
  assertEquals(playing.value, false);
  await run.togglePlay();
  assertEquals(playing.value, true);
  model.interventions.value = [{ ...CRASH, atMs: 300 }];
  await lessons.watchAgain();
  assertEquals(frame.value?.nowMs, 0);
});

for (
  const [task, fixedMs] of [
    [["Play"], 1100],
    [["Then ", {
      text: "Act",
      act: () => CRASH,
    }], 700],
  ] as const
) {
  Deno.test(`lesson: better code pauses after the ${task.length > 1 ? "action" : "answer"}, and says what has changed`, async () => {
    await using page = await FakePage.at(600, { ...OWN, source: "// better" });
    lessons.showLesson({ ...LESSON, task });
    await changes.intervene(CRASH);
    doneMs.value = 1000;
    await lessons.watchAgain();
    await playTo(page, fixedMs - 1);
    assertEquals([playing.value, isRepeating.value], [true, true]);
    await playTo(page, fixedMs);
    assertEquals(
      [playing.value, isRepeating.value, notice.value],
      [false, false, { tone: "good", text: "Fixed" }],
    );
  });
}

Deno.test("lesson: a leak is marked once it is done, closed or edited, like the nodes' own alerts", async () => {
  await using page = new FakePage();
  page.frame.nodes = sampleNodes({ pending: 50 }, { alert: true }, {});
  page.frame.leak = { nodes: ["n0"], isCertain: true, said: "" };
  const warned = () => lessons.warnings.value.map(({ id }) => id);
  await lessons.beginLesson(leak);
  assertEquals(warned(), ["n1"]);
  doneMs.value = 1;
  assertEquals(warned(), ["n0", "n1"]);
  lessons.showLesson(undefined);
  assertEquals(warned(), ["n0", "n1"]);
  lessons.showLesson(leak);
  await run.begin({ ...leak.run, source: `${leak.run.source}// edited` });
  assertEquals([warned(), lessons.runsBetter.value], [["n0", "n1"], false]);
});

Deno.test("lesson: once it is closed, its better code isn't searched for the mistake", async () => {
  await using page = new FakePage();
  page.frame.nodes = sampleNodes(
    { shown: "12 + 10 = 22" },
    { shown: "12 + 2 = 14" },
  );
  await run.begin(lostUpdates.run);
  assertEquals(lessons.hasMistake.value, true);
  await run.begin({ ...lostUpdates.run, source: lostUpdates.better! });
  assertEquals(lessons.hasMistake.value, false);
});

Deno.test("Raft demo: other runs don't ask to crash their first leader", async () => {
  await using page = new FakePage();
  page.frame.nodes = sampleNodes({ role: "leader", term: 1 }, {}, {});
  await run.begin(ECHO);
  assertEquals(raftDemo.firstLeader.value, undefined);
});

Deno.test("Raft demo: it asks to crash the first leader, and then says what follows", async () => {
  await using page = new FakePage();
  page.frame = { nodes: sampleNodes({}, {}, {}), elected: [] };
  await run.begin(RAFT_DEMO);
  assertEquals(raftDemo.raftSituation.value, { step: "start" });
  const elected = [{ node: "n0", term: 1, atMs: 0 }];
  page.frame = {
    nodes: sampleNodes({ role: "leader", term: 1 }, {}, {}),
    elected,
  };
  await run.step();
  assertEquals(raftDemo.raftSituation.value, { step: "crash", leader: "n0" });
  page.frame.nodes = sampleNodes({ role: "leader", term: 2 }, {}, {});
  await run.step();
  assertEquals(raftDemo.raftSituation.value, undefined);
  page.frame.nodes = sampleNodes({ state: "down" }, {}, {});
  await changes.intervene(CRASH);
  assertEquals(
    [raftDemo.raftSituation.value?.step, raftDemo.isStuck.value],
    ["election", false],
  );
  raftDemo.closedFor.value = model.recipe.value;
  assertEquals(raftDemo.raftSituation.value, undefined);
  // Without the user's help, nothing would happen any more.
  page.frame.nodes = sampleNodes({ state: "down" }, { state: "down" }, {});
  await run.step();
  assertEquals(
    [raftDemo.raftSituation.value?.step, raftDemo.isStuck.value],
    ["stopped", true],
  );
});

Deno.test("Raft demo: another seed, size, workload or code is no longer the demo", async () => {
  await using _page = new FakePage();
  const { options } = RAFT_DEMO;
  const isRaftDemo = (fields: object) => {
    model.recipe.value = { ...RAFT_DEMO, ...fields };
    return raftDemo.isRaftDemo.value;
  };
  assertEquals(isRaftDemo({ options: { ...options, durationMs: 1 } }), true);
  for (const name of ["seed", "operations", "nodes", "clients"]) {
    assertEquals(
      isRaftDemo({ options: { ...options, [name]: 7 } }),
      false,
      name,
    );
  }
  assertEquals(
    [isRaftDemo({ workload: "echo" }), isRaftDemo({ source: "" })],
    [false, false],
  );
});
