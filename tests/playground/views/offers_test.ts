/** The buttons inside sentences: the offers of a Raft run, a lesson's controls, and "Share". */
import { assertEquals } from "@std/assert";
import { h } from "preact";
import type { Control, Lesson } from "../../../playground/lessons/lesson.ts";
import type { Loss } from "../../../playground/page/voters.ts";
import { replaced } from "../../support/replaced.ts";
import { cutsBetween, sampleFrame, sampleNodes } from "../sample_frames.ts";
import {
  ECHO,
  failWith,
  files,
  lessons,
  links,
  linkView,
  model,
  OWN,
  run,
} from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded these modules with the globals that they need.
const offers = await import("../../../playground/views/raft_offers.tsx");
const { Task } = await import("../../../playground/views/lesson_task.tsx");
const { Share } = await import("../../../playground/views/share.tsx");

async function mend(...lost: Loss[]) {
  await using page = await RenderedPage.open({
    view: () => h(offers.Mend, { lost }),
  });
  const { textContent } = page.find("#app button");
  await page.click(textContent);
  return [textContent, ...page.takeActions()];
}

Deno.test("offers: each kind of loss has its own remedy", async () => {
  assertEquals(await mend({ node: "n1", how: "down" }), [
    "Restart n1",
    { kind: "restart", node: "n1" },
  ]);
  assertEquals(await mend({ node: "n1", how: "slow" }), [
    "Speed up n1",
    { kind: "slow", node: "n1", messageMs: 0 },
  ]);
  assertEquals(await mend({ node: "n1", how: "cut off" }), [
    "Connect all nodes",
    { kind: "partition", groups: [["n0", "n1", "n2"]] },
  ]);
  assertEquals(
    await mend({ node: "n0", how: "paused" }, { node: "n2", how: "paused" }),
    [
      "Resume n0 and n2",
      { kind: "resume", node: "n0" },
      { kind: "resume", node: "n2" },
    ],
  );
  assertEquals(
    await mend({ node: "n0", how: "paused" }, { node: "n2", how: "down" }),
    [
      "Bring back n0 and n2",
      { kind: "resume", node: "n0" },
      { kind: "restart", node: "n2" },
    ],
  );
});

Deno.test("offers: a change plays the run, except while the Raft logs are shown", async () => {
  const view = () => h(offers.Crash, { node: "n0", children: "Crash" });
  await using page = await RenderedPage.open({ view });
  model.tab.value = "logs";
  await page.click("Crash");
  assertEquals(model.playing.value, false);
  model.tab.value = "messages";
  await page.click("Crash");
  assertEquals(model.playing.value, true);
  await page.click("Crash");
  assertEquals(model.playing.value, true);
});

Deno.test("offers: undoing removes the last crash that has happened, and the restarts of its node", async () => {
  const interventions = [
    { kind: "restart", node: "n1", atMs: 5 },
    { kind: "crash", node: "n0", atMs: 10 },
    { kind: "crash", node: "n1", atMs: 20 },
    { kind: "restart", node: "n0", atMs: 30 },
    { kind: "restart", node: "n1", atMs: 40 },
    { kind: "pause", node: "n1", atMs: 50 },
    { kind: "crash", node: "n2", atMs: 900 },
  ] as const;
  const outcomes = interventions.map(({ atMs }) => ({
    outcome: atMs < 100 ? "done" : "pending",
  }));
  await using page = await RenderedPage.open({
    run: { ...ECHO, options: { ...ECHO.options, interventions } },
    panels: { interventions: outcomes as never },
    view: offers.UndoCrash,
  });
  await page.click("Undo the last crash");
  const kept = page.takeLoaded().options.interventions!;
  assertEquals(kept.map(({ atMs }) => atMs), [5, 10, 30, 50, 900]);
});

function openTask(...task: (string | Control)[]) {
  const lesson = { id: "test", task } as unknown as Lesson;
  return RenderedPage.open({ view: () => h(Task, { lesson }) });
}

Deno.test("task: a control is disabled while its change is in effect", async () => {
  const groups = [["n0"], ["n1", "n2"]];
  await using page = await openTask(
    { text: "Slow", act: () => ({ kind: "slow", node: "n1", messageMs: 9 }) },
    ", or ",
    { text: "cut", act: () => ({ kind: "partition", groups }) },
    ".",
  );
  const textWith = async (frame: object) => {
    await page.show({ nodes: sampleNodes({}, {}, {}), cuts: [], ...frame });
    return page.text(".task").replace("Find out: ", "");
  };
  const slow = { state: "slow" } as const;
  assertEquals(
    [
      await textWith({ nodes: sampleNodes(slow, {}, {}) }),
      await textWith({ nodes: sampleNodes({}, slow, {}) }),
      await textWith({ cuts: cutsBetween("n0", "n1") }),
      await textWith({ cuts: cutsBetween("n1", "n0", "n2") }),
      await textWith({ cuts: cutsBetween("n0", "n1", "n2") }),
    ],
    [
      "[Slow], or [cut].",
      "(Slow), or [cut].",
      "[Slow], or [cut].",
      "[Slow], or [cut].",
      "[Slow], or (cut).",
    ],
  );
});

const CRASH = { kind: "crash", node: "n0" } as const;
const crashFrom = (ms: number): Control["act"] => ({ nowMs }) =>
  nowMs >= ms ? CRASH : undefined;

Deno.test("task: the first control plays until its change is possible, and a later one waits disabled", async () => {
  await using page = await openTask(
    { text: "First", act: crashFrom(200), pauses: true },
    " ",
    { text: "Second", act: crashFrom(300) },
  );
  assertEquals(page.text(".task"), "Find out: [First] (Second)");
  await page.click("First");
  assertEquals([page.takeActions(), model.playing.value], [[], true]);
  assertEquals(page.attributes(".task button", "class"), [
    "do waits",
    "do ready",
  ]);
  await page.show({ nowMs: 300 });
  assertEquals(model.interventions.value, [{ ...CRASH, atMs: 300 }]);
  assertEquals(page.attributes(".task button", "class"), [
    "do done",
    "do ready",
  ]);
  assertEquals(model.playing.value, false);
  await page.click("Second");
  assertEquals([page.takeActions(), model.playing.value], [[CRASH], true]);
});

Deno.test("task: the run pauses once an awaited change is possible, and its control then stays enabled", async () => {
  const act: Control["act"] = ({ nowMs }) => nowMs === 200 ? CRASH : undefined;
  const isOver: Control["isOver"] = ({ nowMs }) => nowMs >= 400;
  await using page = await openTask(
    { text: "First", act: crashFrom(0) },
    { text: "Second", act, isOver, isAwaited: true },
  );
  await page.click("First");
  assertEquals(model.playing.value, true);
  await page.show({ nowMs: 200 });
  assertEquals(model.playing.value, false);
  await page.show({ nowMs: 300 });
  assertEquals(page.text(".task"), "Find out: [First][Second]");
  await page.show({ nowMs: 400 });
  assertEquals(page.text(".task"), "Find out: [First](Second)");
});

Deno.test("task: a click removes the changes after the current moment, which would repeat its action", async () => {
  await using page = await openTask({ text: "Crash", act: crashFrom(0) });
  const restart = (atMs: number) =>
    ({ kind: "restart", node: "n1", atMs }) as const;
  model.interventions.value = [restart(100), restart(101)];
  await page.click("Crash");
  assertEquals(model.interventions.value, [restart(100), {
    ...CRASH,
    atMs: 100,
  }]);
});

Deno.test("task: a refused change is tried again, and its message is selected once it is made", async () => {
  await using page = await openTask({
    text: "Drop",
    act: () => ({ kind: "drop", message: 7 }),
    pauses: true,
  });
  const { intervene } = page.session;
  page.session.intervene = () => {
    page.session.intervene = intervene;
    return failWith({ message: "It has arrived" })();
  };
  await page.click("Drop");
  await page.show({ nowMs: 200 });
  assertEquals(model.interventions.value.length, 1);
  assertEquals(
    [model.selected.value, model.notice.value],
    [{
      kind: "message",
      m: 7,
    }, undefined],
  );
});

Deno.test("task: after the last request, a waiting control starts the run again", async () => {
  await using page = await openTask({ text: "Never", act: () => undefined });
  await run.seek({ atMs: 20_000 });
  await page.update();
  await page.click("Never");
  assertEquals([model.frame.value?.nowMs, model.playing.value], [0, true]);
});

Deno.test("task: when the lesson is repeated, its controls act by themselves", async () => {
  await using page = await openTask({ text: "Crash", act: crashFrom(0) });
  lessons.repeated.value = 1;
  await page.update();
  assertEquals(page.takeActions(), [CRASH]);
});

Deno.test("share: a notice says which code the link lacks, and otherwise a mouse needs none", async () => {
  const copied: string[] = [];
  const clipboard = { writeText: (text: string) => copied.push(text) };
  using _navigator = replaced<object>(globalThis, { navigator: { clipboard } });
  await using page = await RenderedPage.open({ view: Share });
  const share = async () => {
    copied.length = 0;
    page.find("#app button").click();
    await page.until(() => copied.length > 0);
    return model.notice.value?.text;
  };
  files.edit(OWN.source!);
  assertEquals(await share(), undefined);
  model.tab.value = "code";
  assertEquals(
    await share(),
    "The link lacks “My echo node”, which isn’t running.",
  );
  await run.begin(OWN);
  assertEquals(await share(), undefined);
  files.edit("// changed");
  assertEquals(await share(), "The link lacks your last changes.");
  assertEquals(model.notice.value?.details, [
    "Run the code to share it as it is now.",
  ]);
});

Deno.test("share: the button copies the link, and confirms that for five seconds", async () => {
  const copied: string[] = [];
  const clipboard = { writeText: (text: string) => copied.push(text) };
  using _navigator = replaced<object>(globalThis, { navigator: { clipboard } });
  await using page = await RenderedPage.open({ view: Share });
  page.media.add("(pointer: coarse)");
  assertEquals(page.attributes("#app button", "title"), [
    "Copy the link to this moment",
  ]);
  await page.click("Share");
  await page.until(() => copied.length > 0);
  assertEquals(copied, [page.location.href]);
  assertEquals(page.text("#app"), "[✓Link copied]");
  assertEquals(model.notice.value, { tone: "plain", text: "Link copied." });
  page.skip(5000);
  await page.update();
  assertEquals(page.text("#app"), "[Share]");
});

Deno.test("share: without a clipboard, the link appears in a field", async () => {
  using _navigator = replaced<object>(globalThis, { navigator: {} });
  await using page = await RenderedPage.open({ view: Share });
  await page.click("Share");
  await page.until(() => document.querySelector("#app input") !== null);
  assertEquals(
    page.text("#app"),
    `[Share] Link to this run<${page.location.href}>`,
  );
});

Deno.test("share: a second copy is confirmed for five seconds, too", async () => {
  const copied: string[] = [];
  const clipboard = { writeText: (text: string) => copied.push(text) };
  using _navigator = replaced<object>(globalThis, { navigator: { clipboard } });
  await using page = await RenderedPage.open({ view: Share });
  for (const count of [1, 2]) {
    page.find("#app button").click();
    await page.until(() => copied.length === count);
    page.skip(3000);
  }
  await page.update();
  assertEquals(page.text("#app"), "[✓Link copied]");
});

Deno.test("share: during a seek, the button copies the link to its target", async () => {
  const copied: string[] = [];
  const clipboard = { writeText: (text: string) => copied.push(text) };
  using _navigator = replaced<object>(globalThis, { navigator: { clipboard } });
  await using page = await RenderedPage.open({ view: Share });
  const arrival = Promise.withResolvers();
  page.session.seek = () => arrival.promise;
  run.seek({ atMs: 700 });
  await page.click("Share");
  // Compressing a link takes as long here as it would for the button.
  await links.writeAddress([]);
  arrival.resolve(sampleFrame({ nowMs: 700 }));
  await page.until(() => copied.length > 0);
  assertEquals(linkView.parseLinkView(copied[0]!).atMs, 700);
});
