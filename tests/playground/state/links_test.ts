/** Writing the page's address, and opening it. */
import { assertEquals } from "@std/assert";
import { encodeLink, type LinkedRun } from "../../../lib/testing/sim/link.ts";
import { leak } from "../../../playground/lessons/leak.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { createRun } from "../../../playground/runs.ts";
import { sampleBroken } from "../sample_frames.ts";
import {
  ECHO,
  failWith,
  FakePage,
  files,
  lessons,
  links,
  linkView,
  model,
  open,
  OWN,
  run,
} from "./fake_page.ts";

const { frame, lesson, notice, playing, speed, tab } = model;

async function openAt(page: FakePage, linked: LinkedRun, view = "") {
  page.location.hash = `#${await encodeLink(linked)}${view}`;
  await open.openPage();
}

Deno.test("link: each part of the view has its released place and number", () => {
  const plain = {
    atMs: 1.5,
    step: Infinity,
    speed: 0.25,
    tab: "nodes",
    isClosed: false,
    hasClients: false,
    isBroken: false,
  } as const;
  for (
    const [text, fields] of [
      ["@1.5..0.25", {}],
      ["@1.5..0", { speed: Infinity }],
      ["@1.5..0.25..1", { tab: "messages" }],
      ["@1.5..0.25..2", { tab: "diagram" }],
      ["@1.5..0.25..3", { tab: "logs" }],
      ["@1.5..0.25..4", { tab: "log" }],
      ["@1.5..0.25..5", { tab: "code" }],
      ["@1.5..0.25..0..1", { isClosed: true }],
      ["@1.5..0.25..0..2", { hasClients: true }],
      ["@1.5..0.25..0..4", { isBroken: true }],
      ["@1.5..0.25..0..0..830", { step: 830 }],
      ["@0..0.25", { atMs: 0 }],
      ["@0..0.25..0..0..0", { atMs: 0, step: 0 }],
    ] as const
  ) {
    const view = { ...plain, ...fields };
    assertEquals(
      [linkView.formatLinkView(view), linkView.parseLinkView(`#run${text}`)],
      [text, view],
    );
  }
  assertEquals(
    [0, 1.23456].map((atMs) => linkView.formatLinkView({ ...plain, atMs })),
    ["@0..0.25", "@1.235..0.25"],
  );
  assertEquals(linkView.parseLinkView("#run@..3..9"), {
    ...plain,
    atMs: 0,
    step: 0,
    speed: undefined,
    tab: undefined,
  });
});

Deno.test("address: it has the run and the view, and the step if more follow at that time", async () => {
  await using page = await FakePage.at(40, leak.run);
  page.frame = { nextMs: 41, broken: [sampleBroken(41)] };
  await run.step();
  await page.settle(300);
  assertEquals(await links.readAddress(), {
    run: leak.run,
    atMs: 41,
    step: 41,
    speed: 0.1,
    tab: "nodes",
    isClosed: true,
    hasClients: true,
    isBroken: true,
  });
  assertEquals(model.address.value, page.location.href);
  lesson.value = leak;
  await run.step();
  await page.settle(300);
  assertEquals(page.location.hash.split("@")[1], "42..0.1..0..2");
});

Deno.test("address: many changes within 300 ms are written once, with the latest interventions", async () => {
  await using page = await FakePage.at(40);
  const crash = { kind: "crash", node: "n0", atMs: 1 } as const;
  const before = page.history.replacements;
  await links.writeAddress([]); // nothing has changed
  links.writeAddressSoon([]);
  links.writeAddressSoon([crash]);
  await page.settle(299);
  assertEquals([page.history.replacements, page.timerCount], [before, 1]);
  await page.settle(1);
  assertEquals((await links.readAddress())?.run.options.interventions, [crash]);
});

Deno.test("address: it doesn't change during a seek, or in a report", async () => {
  await using page = new FakePage();
  model.soughtMs.value = 5;
  await links.writeAddress([]);
  model.soughtMs.value = undefined;
  page.location.protocol = "about:";
  await links.writeAddress([]);
  links.addHistoryEntry();
  assertEquals([page.location.hash, page.history.length], ["", 1]);
});

Deno.test("open: without a link, the reaper plays, unless the user prefers reduced motion", async () => {
  await using page = new FakePage();
  page.location.hash = "#";
  await open.openPage();
  assertEquals([model.recipe.value, speed.value], [leak.run, leak.speed]);
  assertEquals(
    [playing.value, lesson.value, notice.value],
    [true, undefined, undefined],
  );
  page.location.hash = "#nonsense";
  page.media.add("(prefers-reduced-motion: reduce)");
  await open.openPage();
  assertEquals(
    [
      playing.value,
      notice.value?.tone,
      notice.value?.text.endsWith(". This is another run."),
    ],
    [false, "bad", true],
  );
});

Deno.test("open: the start page leaves the user's saved code in the editor", async () => {
  await using page = new FakePage();
  files.edit("// mine");
  const saved = files.file.value;
  page.location.hash = "";
  await open.openPage();
  assertEquals([files.file.value, files.lastFile.value], [saved, saved]);
});

Deno.test('the lessons keep their order, because saved files have names such as "My copy of Lesson 2"', () => {
  assertEquals(LESSONS.slice(0, 12).map(({ id }) => id), [
    "lost-rpc",
    "leak",
    "wall-clock",
    "late-duplicate",
    "false-timeouts",
    "retries",
    "lost-updates",
    "gossip",
    "stale-reads",
    "split-brain",
    "election",
    "deposed",
  ]);
});

Deno.test("open: a link to a lesson's run belongs to that lesson", async () => {
  for (const { id, run } of LESSONS) {
    await using page = new FakePage();
    await openAt(page, run, "");
    assertEquals(links.ownLesson.value?.id, id);
  }
});

Deno.test("open: a link with a time shows that view, paused", async () => {
  await using page = new FakePage();
  await openAt(page, ECHO, "@70..2..1..2..33");
  assertEquals(page.takeCalls(), [[
    "load",
    ECHO,
    { atMs: 70, step: 33 },
    undefined,
  ]]);
  assertEquals(
    [speed.value, tab.value, model.diagramClients.value, playing.value],
    [2, "messages", true, false],
  );
});

Deno.test("open: a link to the start stays paused there, also in its released form", async () => {
  for (const view of ["@0..1..0..0..0", "@..1"]) {
    await using page = new FakePage();
    await openAt(page, ECHO, view);
    assertEquals(page.takeCalls(), [[
      "load",
      ECHO,
      { atMs: 0, step: 0 },
      undefined,
    ]]);
    assertEquals(playing.value, false);
  }
});

Deno.test("open: a link without a time goes to its violation, or else plays at a speed for its length", async () => {
  for (
    const [durationMs, broken, expected] of [
      [10_000, [], [true, 0.1]],
      [10_001, [sampleBroken(0)], [false, 0.25]],
    ] as const
  ) {
    await using page = new FakePage();
    page.frame.broken = broken;
    await openAt(page, createRun("echo", { durationMs }));
    assertEquals(page.takeCalls("survey"), [["survey", 2000]]);
    assertEquals([playing.value, speed.value], [...expected]);
  }
});

Deno.test("open: a lesson's run opens the lesson and its code, unless the link says that it is closed", async () => {
  for (
    const [view, expected] of [["", leak], ["@..1..0..1", undefined]] as const
  ) {
    await using page = new FakePage();
    await openAt(page, {
      ...leak.run,
      options: {
        ...leak.run.options,
        interventions: [{ kind: "crash", node: "n0", atMs: 1 }],
      },
    }, view);
    assertEquals(
      [lesson.value, speed.value, files.file.value.name],
      [expected, 1, "Lesson 2"],
    );
    assertEquals([page.takeCalls("survey"), playing.value], [[], false]);
  }
});

Deno.test("open: code that can't be loaded opens the editor", async () => {
  for (const [linked, expected] of [[OWN, "code"], [ECHO, "nodes"]] as const) {
    await using page = new FakePage();
    page.session.load = failWith({ message: "No" });
    await openAt(page, linked);
    assertEquals([tab.value, playing.value], [expected, false]);
  }
});

Deno.test("open: a link to a violation shows it, or shortly before it its reply, or earlier its evidence", async () => {
  for (
    const [atMs, nowMs, m] of [
      [4999, 5000, undefined],
      [5001, 5000, undefined],
      [4000, 4000, 9],
      [3999, 3999, 3],
    ] as const
  ) {
    await using page = new FakePage();
    const { survey } = page.session;
    page.breakMs = 5000;
    page.session.survey = (forMs) => {
      page.frame.broken = [
        sampleBroken(5000, {
          details: ["See ", { atMs: 1 }, { m: 3, text: "this" }],
        }),
      ];
      return survey(forMs);
    };
    await openAt(page, ECHO, `@${atMs}..1..2..4`);
    assertEquals(
      [frame.value?.nowMs, Object(model.selected.value).m],
      [nowMs, m],
    );
    assertEquals(
      [notice.value?.text, tab.value, page.takeCalls("survey")],
      ["Wrong at 5000", "diagram", [["survey", 20_000]]],
    );
  }
});

Deno.test("open: a link whose violation isn't found shows its time", async () => {
  await using page = new FakePage();
  await openAt(page, ECHO, "@70..1..0..4");
  assertEquals([frame.value?.nowMs, notice.value], [70, undefined]);
});

Deno.test("open: a reload restores the lesson, the file and the panel, and goes on playing", async () => {
  await using page = new FakePage();
  page.storeElsewhere("gyre files", {
    a: { id: "a", name: "A", workload: "echo", code: "changed" },
  });
  const view = {
    file: "a",
    ran: "a",
    lesson: "leak",
    guess: 2,
    panel: "log",
    isPlaying: true,
    repetition: undefined,
    doneMs: 30,
    isRepeating: true,
  };
  page.history.state = view;
  await openAt(page, OWN, "@70..1");
  assertEquals(
    [lesson.value, lessons.guess.value, files.runState.value, playing.value],
    [leak, 2, "changed", true],
  );
  assertEquals(page.history.state, view);
  tab.value = "code";
  assertEquals(page.history.state, { ...view, panel: "code" });
});

Deno.test("open: a reload doesn't play a run that was paused, has ended, or has a notice", async () => {
  for (
    const [isPlaying, fields] of [
      [false, {}],
      [true, { ended: true }],
      [true, { broken: [sampleBroken(70)] }],
    ] as const
  ) {
    await using page = new FakePage();
    page.frame = fields;
    page.history.state = { file: "", panel: "nodes", isPlaying };
    await openAt(page, ECHO, "@70..1");
    assertEquals([playing.value, lessons.isRepeating.value], [false, false]);
  }
});

Deno.test("open: a link without a time or a violation stays paused if the user prefers reduced motion", async () => {
  await using page = new FakePage();
  page.media.add("(prefers-reduced-motion: reduce)");
  await openAt(page, ECHO);
  assertEquals(
    [page.takeCalls("load")[0]![2], playing.value],
    [{ step: 0 }, false],
  );
});

Deno.test("open: the page says that it looks for a link's violation, and ignores earlier ones", async () => {
  await using page = new FakePage();
  const { survey } = page.session;
  let meanwhile;
  page.session.survey = (forMs) => {
    meanwhile = notice.value;
    page.frame.broken = [sampleBroken(68)];
    return survey(forMs);
  };
  await openAt(page, ECHO, "@70..1..0..4");
  assertEquals(meanwhile, {
    tone: "plain",
    text: "Looking for the wrong answer…",
  });
  assertEquals(frame.value?.nowMs, 70);
});
