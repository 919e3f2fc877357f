/** The user's changes to a run, and the ways to a violation. */
import { assertEquals } from "@std/assert";
import { createRun } from "../../../playground/runs.ts";
import {
  cutsBetween,
  sampleBroken,
  sampleMessage,
  sampleNodes,
} from "../sample_frames.ts";
import { formatMs } from "../../../playground/page/format_ms.ts";
import {
  causes,
  changes,
  failWith,
  FakePage,
  model,
  regroup,
  run,
} from "./fake_page.ts";

const {
  undoStack,
  frame,
  interventions,
  notice,
  playing,
  reachedMs,
  violations,
} = model;
const CRASH = { kind: "crash", node: "n0" } as const;
const partition = (
  ...groups: string[][]
) => ({ kind: "partition", groups } as const);

Deno.test("intervene: a change forgets the later part of the run, which goes on if it was playing or held", async () => {
  await using _page = await FakePage.at(100);
  violations.value = [sampleBroken(100), sampleBroken(101)];
  reachedMs.value = 900;
  assertEquals(await changes.intervene(CRASH), true);
  assertEquals(
    [violations.value, reachedMs.value, playing.value],
    [[sampleBroken(100)], 100, false],
  );
  assertEquals(
    [interventions.value, undoStack.value],
    [[{ ...CRASH, atMs: 100 }], [[]]],
  );
  playing.value = true;
  await changes.intervene(CRASH);
  assertEquals(playing.value, true);
  run.hold();
  await changes.intervene(CRASH);
  assertEquals([playing.value, model.isHeld.value], [true, false]);
});

Deno.test("intervene: a run is extended first if its clients have finished", async () => {
  for (
    const [atMs, names] of [
      [19_999, ["intervene"]],
      [20_000, [
        "extended",
        "load",
        "intervene",
      ]],
    ] as const
  ) {
    await using page = await FakePage.at(atMs);
    await changes.intervene(CRASH);
    assertEquals(page.takeCalls().map(([name]) => name), [...names]);
  }
});

Deno.test("intervene: a refused change is reported, unless it was only a try", async () => {
  await using page = await FakePage.at(100);
  page.session.intervene = failWith({ message: "Too late" });
  playing.value = true;
  assertEquals([
    await changes.intervene(CRASH, { isQuiet: true }),
    notice.value,
  ], [
    false,
    undefined,
  ]);
  assertEquals(
    [await changes.intervene(CRASH), notice.value],
    [false, {
      tone: "bad",
      text: "Too late",
    }],
  );
  assertEquals([playing.value, undoStack.value], [true, []]);
});

Deno.test("undo: partitions at the same time are undone together, and other changes one by one", async () => {
  await using _page = await FakePage.at(100);
  for (
    const action of [
      CRASH,
      partition(["n0"], ["n1", "n2"]),
      partition(["n0", "n1"], ["n2"]),
      partition(["n0", "n1", "n2"]),
    ]
  ) {
    await changes.intervene(action);
  }
  const counts = [];
  while (undoStack.value.length > 0) {
    await changes.undo();
    counts.push(interventions.value.length);
  }
  assertEquals([counts, frame.value?.nowMs], [[3, 1, 0], 100]);
});

Deno.test("undo: after a reload, it removes the last change so far, with the partitions that it has replaced", async () => {
  const split = partition(["n0"], ["n1"]);
  const all = [
    { ...split, atMs: 50 },
    { ...split, atMs: 100 },
    { ...split, atMs: 100 },
    { ...CRASH, atMs: 101 },
  ];
  await using _page = await FakePage.at(
    100,
    createRun("echo", { interventions: all }),
  );
  assertEquals(model.changesUntil(100), all.slice(0, 3));
  await changes.undo();
  assertEquals(
    [interventions.value, undoStack.value],
    [[all[0]!, all[3]!], []],
  );
});

Deno.test("intervene: other interventions replace the present ones only if the worker accepts them", async () => {
  await using page = await FakePage.at(100);
  playing.value = true;
  assertEquals(await changes.changeInterventions([CRASH]), true);
  assertEquals([playing.value, undoStack.value], [true, [[]]]);
  const { hash } = page.location;
  violations.value = [sampleBroken(50)];
  page.session.load = failWith({ message: "No" });
  assertEquals(await changes.changeInterventions([]), false);
  assertEquals(
    [interventions.value, violations.value, reachedMs.value, playing.value],
    [[CRASH], [sampleBroken(50)], 100, false],
  );
  assertEquals(page.location.hash, hash);
});

Deno.test("regroup: links that are cut inside a group stay cut, in their directions", async () => {
  await using page = await FakePage.at(0);
  page.frame = {
    nodes: sampleNodes({}, {}, {}, {}),
    cuts: [
      ...cutsBetween("n0", "n1"),
      { src: "n2", dest: "n1" },
      ...cutsBetween("n0", "n3"),
    ],
  };
  await run.step();
  await regroup.regroup("n3", 1);
  assertEquals(page.takeCalls("intervene").map(([, action]) => action), [
    partition(["n0", "n1", "n2"], ["n3"]),
    { kind: "cut", src: "n0", dest: "n1" },
    { kind: "cut", src: "n2", dest: "n1", oneWay: true },
  ]);
  page.frame.cuts = cutsBetween("n3", "n0", "n1", "n2");
  await run.step();
  await regroup.regroup("n3", 0);
  assertEquals(page.takeCalls("intervene"), [[
    "intervene",
    partition(["n0", "n1", "n2", "n3"]),
  ]]);
});

function view() {
  return [
    frame.value?.nowMs,
    model.selected.value,
    model.tab.value,
    notice.value?.text,
  ];
}

Deno.test("cause: the message that shows a violation is selected halfway, and the notice stays", async () => {
  await using _page = await FakePage.at(0);
  violations.value = [sampleBroken(400), sampleBroken(500)];
  await causes.goToViolation(1);
  assertEquals(view(), [0, undefined, "nodes", undefined]);
  await causes.showCause(500);
  assertEquals(view(), [
    150,
    { kind: "message", m: 9 },
    "messages",
    "Wrong at 500",
  ]);
  await causes.showEvidence(400, 3);
  assertEquals(view(), [
    150,
    { kind: "message", m: 3 },
    "messages",
    "Wrong at 400",
  ]);
});

Deno.test("cause: without a message, a violation shows its telling time, or else the log", async () => {
  await using page = await FakePage.at(0);
  violations.value = [sampleBroken(400, { seenMs: 70 }), sampleBroken(500)];
  page.session.cause = () => undefined;
  await causes.showCause(400);
  assertEquals(view(), [70, undefined, "nodes", "Wrong at 400"]);
  await causes.showCause(500);
  assertEquals(view(), [500, undefined, "log", "Wrong at 500"]);
});

Deno.test("cause: a lost message is shown at its loss, and one in flight at its start", async () => {
  await using _page = await FakePage.at(0);
  await causes.goToMessage(sampleMessage(1, { fate: "lost" }));
  assertEquals(frame.value?.nowMs, 200);
  await causes.goToMessage(sampleMessage(1, { endedMs: undefined }));
  assertEquals(frame.value?.nowMs, 100);
});

Deno.test("select: details stay only for the same message, and a recording has no menu", async () => {
  await using page = await FakePage.at(0);
  const { select, details, menuOpen } = model;
  details.value = sampleMessage(1);
  select({ kind: "message", m: 1 }, { opensMenu: true });
  assertEquals([details.value?.m, menuOpen.value], [1, true]);
  select({ kind: "message", m: 2 });
  assertEquals([details.value, menuOpen.value], [undefined, false]);
  select(undefined, { opensMenu: true });
  assertEquals(menuOpen.value, false);
  page.frame.recorded = {
    hasLog: false,
    hasPeers: false,
    senders: {},
    blamed: [],
  };
  await run.step();
  select({ kind: "node", id: "n0" }, { opensMenu: true });
  assertEquals(menuOpen.value, false);
});

Deno.test("times are in ms below 10 s", () => {
  assertEquals([0.4, 9999, 10_000].map(formatMs), [
    "0 ms",
    "9999 ms",
    "10.00 s",
  ]);
});

Deno.test("intervene: the run pauses meanwhile, and the result is ignored if another run has begun", async () => {
  for (const isRefused of [false, true]) {
    await using page = await FakePage.at(100);
    const late = Promise.withResolvers();
    const intervene = isRefused
      ? failWith({ message: "No" })
      : page.session.intervene;
    page.session.intervene = (action) =>
      late.promise.then(() => intervene(action));
    playing.value = true;
    const intervening = changes.intervene(CRASH);
    await page.settle();
    assertEquals(playing.value, false);
    await run.begin(createRun("echo"));
    late.resolve(undefined);
    assertEquals(
      [await intervening, interventions.value, notice.value, playing.value],
      [false, [], undefined, false],
    );
  }
});
