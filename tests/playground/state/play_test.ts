/** Playing, pausing and stepping. */
import { assertEquals, assertRejects } from "@std/assert";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { sampleBroken, sampleFrame, sampleNodes } from "../sample_frames.ts";
import {
  ECHO,
  failWith,
  FakePage,
  model,
  repetitions,
  run,
} from "./fake_page.ts";

const { frame, notice, playing, shownMs, speed, textFrame } = model;

async function playAt(factor: number) {
  const page = await FakePage.at(0);
  speed.value = factor;
  await run.togglePlay();
  return page;
}

Deno.test("play: a run advances by the elapsed time times the speed, but only while it plays", async () => {
  await using page = await playAt(2);
  await page.tick(30);
  await page.tick(30);
  await run.togglePlay();
  await page.tick(30);
  assertEquals(page.takeCalls(), [["advance", 60], ["advance", 120]]);
  assertEquals(
    [playing.value, textFrame.value?.nowMs, model.reachedMs.value],
    [false, 120, 120],
  );
});

Deno.test("play: the worker is called every 25 ms, and the picture moves in between", async () => {
  await using page = await playAt(1);
  for (const ms of [30, 24, 1]) await page.tick(ms);
  assertEquals(page.takeCalls(), [["advance", 30], ["advance", 55]]);
  await page.tick(10);
  assertEquals([shownMs.value, frame.value?.nowMs], [65, 55]);
});

Deno.test("play: at full speed, each animation frame calls the worker, and the picture follows it", async () => {
  await using page = await playAt(Infinity);
  await page.tick(1);
  await page.tick(1);
  assertEquals(page.takeCalls(), [
    ["advance", Infinity],
    ["advance", Infinity],
  ]);
  assertEquals(shownMs.value, 1000);
});

for (const [factor, leadMs] of [[2, 500], [0.1, 50]] as const) {
  Deno.test(`play: at speed ${factor}, the picture gets at most ${leadMs} ms ahead of a slow worker`, async () => {
    await using page = await playAt(factor);
    page.session.advance = () => Promise.withResolvers().promise;
    await page.tick(1000);
    await page.tick(1000);
    assertEquals([shownMs.value, page.takeCalls().length], [leadMs, 1]);
  });
}

Deno.test("play: a run that is loading doesn't advance", async () => {
  await using page = await playAt(1);
  model.busy.value = true;
  await page.tick(30);
  assertEquals(page.takeCalls(), []);
});

Deno.test("play: texts follow every 200 ms, or at once if a role or a term changes", async () => {
  await using page = await FakePage.at(0);
  page.frame.nodes = sampleNodes({ role: "follower", term: 1 }, {});
  await run.seek({ atMs: 0 });
  speed.value = 1;
  await run.togglePlay();
  const times = [];
  for (
    const [ms, role, term] of [
      [200, "follower", 1],
      [30, "follower", 1],
      [30, "follower", 1],
      [30, "leader", 1],
      [30, "leader", 2],
    ] as const
  ) {
    page.frame.nodes = sampleNodes({ role, term }, {});
    await page.tick(ms);
    times.push(textFrame.value?.nowMs);
  }
  assertEquals(times, [0, 230, 230, 290, 320]);
});

Deno.test("play: panels and the address follow every 500 ms, or at once after an error", async () => {
  await using page = await playAt(1);
  await page.tick(200); // the page has been open for 300 ms
  assertEquals(page.takeCalls("panels").length, 0);
  await page.tick(30);
  assertEquals(page.takeCalls("panels").length, 1);
  await page.settle(300);
  assertEquals(page.location.hash.split("@")[1], "230..1");
  page.frame.hasError = true;
  await page.tick(30);
  assertEquals(page.takeCalls("panels").length, 1);
});

Deno.test("play: a frame that arrives after a pause is shown in full", async () => {
  await using page = await playAt(1);
  page.session.advance = () => sampleFrame({ nowMs: 20 });
  run.tick(30);
  run.pause();
  await page.settle();
  assertEquals([shownMs.value, textFrame.value?.nowMs], [20, 20]);
});

Deno.test("play: a new violation pauses the run once, and adds the clients to the diagram", async () => {
  await using page = await playAt(1);
  await page.tick(30);
  page.frame.broken = [sampleBroken(50)];
  await page.tick(30);
  assertEquals(
    [playing.value, textFrame.value?.nowMs, model.diagramClients.value],
    [false, 60, true],
  );
  assertEquals(notice.value, {
    tone: "bad",
    text: "Wrong at 50",
    title: "Wrong",
    details: [],
    violation: 50,
  });
  await run.togglePlay();
  await page.tick(30);
  assertEquals([playing.value, notice.value], [true, undefined]);
  page.frame.broken = [sampleBroken(10), sampleBroken(50)];
  await page.tick(30);
  assertEquals(model.violations.value.map(({ atMs }) => atMs), [10, 50]);
});

Deno.test("play: the end pauses the run, and playing again makes it 30 s longer", async () => {
  await using page = await playAt(1);
  page.frame.ended = true;
  await page.tick(30);
  assertEquals(playing.value, false);
  assertEquals(notice.value, {
    tone: "good",
    text: "Finished: all checks passed.",
    ended: true,
  });
  page.frame.ended = false;
  await run.togglePlay();
  assertEquals(
    [playing.value, frame.value?.nowMs, model.recipe.value.options.durationMs],
    [true, 30, 30_030],
  );
});

Deno.test("play: the end is no pass after a leak, a doubt or an error in the code, and names a change that was left out", async () => {
  const leak = { nodes: ["n0"], isCertain: true, said: "n0 leaks" };
  const drop = { kind: "drop", type: "tell", src: "n0", dest: "n1" };
  const leaveOut = (...leftOut: typeof drop[]) => {
    repetitions.lastRepetition.value = { original: ECHO, run: ECHO, leftOut };
  };
  const endWith = async (fields: object, prepare = () => {}) => {
    await using page = await playAt(1);
    page.frame = { ended: true, ...fields };
    prepare();
    await page.tick(30);
    const { tone, text, ended } = notice.value!;
    assertEquals(ended, true);
    return `${tone}: ${text}`;
  };
  assertEquals([
    await endWith({ leak, doubt: "unclear" }),
    await endWith({ leak: { ...leak, isCertain: false, said: "A pile" } }),
    await endWith({ doubt: "unclear" }),
    await endWith({ leak }, () => model.codeError.value = { message: "Oops" }),
    await endWith({}, () => leaveOut(drop)),
    await endWith({}, () => leaveOut(drop, drop, drop)),
  ], [
    "bad: Finished. n0 leaks.",
    "plain: Finished. A pile.",
    "plain: Finished. No verdict: unclear.",
    "bad: Finished. Oops",
    "good: Finished: all checks passed, but without your change “drop tell n0 → n1”: this run has no such message.",
    "good: Finished: all checks passed, but without your change “drop tell n0 → n1” and 2 more: this run has no such message.",
  ]);
});

Deno.test("play: a run doesn't continue if an error has ended it early, or was found at its end", async () => {
  for (
    const [atMs, nowMs, text] of [
      [50, 19_999, "This error ends the run. Wrong at 50"],
      [20_000, 20_000, "Finished. Wrong at 20000"],
    ] as const
  ) {
    await using page = await FakePage.at(0);
    page.frame = { ended: true, broken: [sampleBroken(atMs)] };
    await run.seek({ atMs: nowMs });
    page.takeCalls();
    await run.togglePlay();
    assertEquals(
      [playing.value, notice.value?.text, notice.value?.tone, page.takeCalls()],
      [false, text, "bad", []],
    );
  }
});

Deno.test("play: a longer run passes a known violation first, so that it doesn't stop there again", async () => {
  await using page = await FakePage.at(0);
  page.frame = { ended: true, broken: [sampleBroken(50)] };
  await run.seek({ atMs: 25_000 });
  page.takeCalls();
  page.frame.ended = false;
  await run.togglePlay();
  const calls = page.takeCalls();
  assertEquals(calls.map(([name]) => name), [
    "extended",
    "load",
    "goToBreak",
    "seek",
  ]);
  assertEquals(
    [calls[1]![2], frame.value?.nowMs, playing.value],
    [{ atMs: 50 }, 25_000, true],
  );
});

Deno.test("play: running to the end restores the speed, unless the user has chosen another", async () => {
  await using page = await FakePage.at(0);
  speed.value = 2;
  run.runToEnd();
  assertEquals([playing.value, speed.value], [true, Infinity]);
  run.pause();
  assertEquals(speed.value, 2);
  await page.settle();
  speed.value = Infinity;
  await run.togglePlay();
  run.pause();
  assertEquals(speed.value, Infinity);
  await run.togglePlay();
  run.runToEnd();
  assertEquals(playing.value, true);
  speed.value = 5;
  run.pause();
  assertEquals(speed.value, 5);
});

Deno.test("play: the longer version of a run that has been replaced is dropped", async () => {
  await using page = await FakePage.at(10);
  page.frame.ended = true;
  await run.seek({ atMs: 10 });
  const longer = Promise.withResolvers();
  page.session.extended = () => longer.promise;
  const toggled = run.togglePlay();
  await run.begin(RAFT_DEMO);
  longer.resolve(ECHO);
  await toggled;
  assertEquals(model.recipe.value, RAFT_DEMO);
});

Deno.test("step: without a run, no move reaches the worker", async () => {
  await using page = new FakePage();
  page.session.load = failWith({ message: "No" });
  await run.begin(ECHO);
  page.takeCalls();
  for (
    const move of [
      run.step,
      run.back,
      run.togglePlay,
      () => run.seek({ atMs: 5 }),
    ]
  ) await move();
  assertEquals(
    [page.takeCalls(), playing.value, notice.value?.text],
    [[], false, "No"],
  );
});

Deno.test("play: only a run that was playing goes on after a hold, unless the user has moved it", async () => {
  await using _page = await FakePage.at(10);
  run.hold();
  run.release();
  assertEquals(playing.value, false);
  await run.togglePlay();
  run.hold();
  assertEquals(playing.value, false);
  run.release();
  run.release();
  assertEquals(playing.value, true);
  for (const move of [run.step, run.back, () => run.seek({ atMs: 5 })]) {
    playing.value = true;
    run.hold();
    await move();
    run.release();
    assertEquals(playing.value, false);
  }
});

Deno.test("step: only Gyre's Raft goes from decision to decision", async () => {
  for (const linked of [RAFT_DEMO, undefined]) {
    await using page = await FakePage.at(10, linked);
    for (
      const move of [run.step, run.stepToDecision, run.back, run.backToDecision]
    ) await move();
    const isRaft = linked === RAFT_DEMO;
    assertEquals(page.takeCalls(), [
      ["step", false],
      ["step", isRaft],
      ["back", false],
      ["back", isRaft],
    ]);
  }
});

Deno.test("step: a move pauses, and shows only the violation at its own time", async () => {
  await using page = await FakePage.at(10);
  page.frame.broken = [sampleBroken(11)];
  const texts = [];
  for (
    const move of [
      run.step,
      run.step,
      run.back,
      () => run.seek({ atMs: 20 }),
      () => run.seek({ atMs: 11 }),
    ]
  ) {
    playing.value = true;
    await move();
    assertEquals(playing.value, false);
    texts.push(notice.value?.text);
  }
  assertEquals(texts, [
    "Wrong at 11",
    undefined,
    "Wrong at 11",
    undefined,
    "Wrong at 11",
  ]);
});

Deno.test("seek: a later call replaces a waiting one, and a step back waits for it", async () => {
  await using page = await FakePage.at(10);
  const first = Promise.withResolvers();
  const { seek } = page.session;
  page.session.seek = (to) => first.promise.then(() => seek(to));
  const moves = [
    ...[100, 200, 300].map((atMs) => run.seek({ atMs })),
    run.back(),
  ];
  await page.settle();
  assertEquals(model.soughtMs.value, 300);
  first.resolve(undefined);
  await Promise.all(moves);
  assertEquals(page.takeCalls(), [
    ["seek", { atMs: 100 }],
    ["seek", {
      atMs: 300,
    }],
    ["back", false],
  ]);
  assertEquals(
    [frame.value?.nowMs, model.soughtMs.value, model.reachedMs.value],
    [299, undefined, 300],
  );
});

Deno.test("hash: it pauses the run, and a failure becomes a notice", async () => {
  await using page = await playAt(1);
  assertEquals([await run.computeRunHash(), playing.value], ["abc", false]);
  page.session.hash = failWith({ message: "No" });
  assertEquals(
    [await run.computeRunHash(), notice.value],
    [undefined, {
      tone: "bad",
      text: "No",
    }],
  );
});

Deno.test("play: the panels still update after an update has failed for a bug in the page", async () => {
  await using page = await FakePage.at(0);
  const { panels } = page.session;
  page.session.panels = () => undefined; // showing that throws a TypeError
  await assertRejects(() => run.refreshPanels(), TypeError);
  page.session.panels = panels;
  page.takeCalls();
  await run.refreshPanels();
  assertEquals(page.takeCalls("panels").length, 1);
});
