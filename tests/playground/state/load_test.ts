/** Starting runs, their failures, and the panels. */
import { assertEquals } from "@std/assert";
import { createRun, RAFT_DEMO } from "../../../playground/runs.ts";
import { sampleBroken, sampleMessage, samplePanels } from "../sample_frames.ts";
import {
  connection,
  ECHO,
  failWith,
  FakePage,
  model,
  OWN,
  run,
} from "./fake_page.ts";

const { codeError, frame, notice, playing, tab } = model;
const CRASH = { kind: "crash", node: "n0", atMs: 5 } as const;
const START_TIMEOUT =
  "The simulator didn't start within 20 s. Try again, or reload the page.";

Deno.test("begin: a new run forgets all about the last one, and keeps its interventions apart", async () => {
  await using page = await FakePage.at(500, RAFT_DEMO);
  const {
    selected,
    details,
    filter,
    violations,
    undoStack,
    interventions,
    panels,
    busy,
    soughtMs,
  } = model;
  playing.value = true;
  selected.value = { kind: "message", m: 1 };
  details.value = sampleMessage(1);
  filter.value = "vote";
  violations.value = [sampleBroken(1)];
  interventions.value = [CRASH];
  undoStack.value = [[]];
  codeError.value = { message: "old" };
  notice.value = { tone: "plain", text: "old" };
  tab.value = "logs";
  const changed = createRun("echo", { interventions: [CRASH] });
  const loading = run.begin(changed, { atMs: 20 });
  for (const signal of [selected, details, codeError, notice, frame, panels]) {
    assertEquals(signal.value, undefined);
  }
  for (const signal of [violations, undoStack, interventions]) {
    assertEquals(signal.value, []);
  }
  assertEquals(
    [
      playing.value,
      filter.value,
      tab.value,
      busy.value,
      soughtMs.value,
      model.isOff.value,
    ],
    [false, "", "nodes", true, 20, false],
  );
  await loading;
  assertEquals(
    [model.recipe.value, model.settings.value, interventions.value],
    [ECHO, ECHO, [CRASH]],
  );
  assertEquals(
    [busy.value, soughtMs.value, model.reachedMs.value],
    [false, undefined, 20],
  );
  assertEquals(page.takeCalls(), [["load", changed, { atMs: 20 }, undefined]]);
  assertEquals(page.location.hash.split("@")[1], "20..0.1");
});

Deno.test("begin: the same workload keeps the filter and the tab", async () => {
  await using _page = await FakePage.at(0, RAFT_DEMO);
  model.filter.value = "vote";
  tab.value = "logs";
  await run.begin(RAFT_DEMO);
  assertEquals([model.filter.value, tab.value], ["vote", "logs"]);
});

Deno.test("begin: a run that is still loading is replaced, with its worker", async () => {
  await using page = new FakePage();
  const [first, second] = await Promise.all([
    run.begin(ECHO, { atMs: 1 }),
    run.begin(ECHO, { atMs: 2 }),
  ]);
  assertEquals([first, second?.nowMs, notice.value], [undefined, 2, undefined]);
  assertEquals(page.workers.map(({ isTerminated }) => isTerminated), [
    true,
    false,
  ]);
});

Deno.test("begin: a frame of the run before is ignored", async () => {
  await using page = await FakePage.at(10);
  const late = Promise.withResolvers();
  const { step } = page.session;
  page.session.step = () => late.promise.then(() => step());
  const stepping = run.step();
  await page.settle();
  await run.begin(ECHO, { atMs: 70 });
  late.resolve(undefined);
  await stepping;
  assertEquals([frame.value?.nowMs, page.workers.length], [70, 1]);
});

Deno.test("begin: play waits for the first frame, and a run that opens at its end says so", async () => {
  await using page = new FakePage();
  await Promise.all([run.begin(ECHO), run.togglePlay()]);
  assertEquals(playing.value, true);
  page.frame.ended = true;
  await run.begin(ECHO);
  assertEquals(notice.value?.text, "Finished: all checks passed.");
});

Deno.test("failure: an error in the code has its line, and keeps the interventions for the next attempt", async () => {
  await using page = new FakePage();
  const failure = { message: "Oops", line: 3, column: 2, printed: [] };
  page.session.load = failWith(failure);
  await run.begin({
    ...OWN,
    options: { ...OWN.options, interventions: [CRASH] },
  });
  assertEquals(
    [codeError.value, notice.value],
    [failure, {
      tone: "bad",
      text: "Line 3: Oops",
    }],
  );
  assertEquals([model.interventions.value, model.isOff.value], [[CRASH], true]);
  page.takeCalls();
  await Promise.all([run.step(), run.seek({ atMs: 1 }), run.togglePlay()]);
  assertEquals([page.takeCalls(), playing.value], [[], false]);
});

Deno.test("failure: a syntax error has a line, whether the editor or only the browser finds it", async () => {
  await using page = new FakePage();
  await run.begin({ ...OWN, source: "\nconst = 1;" });
  assertEquals([codeError.value?.line, page.takeCalls()], [2, []]);
  for (
    const [failure, line] of [
      [{ message: "SyntaxError: x" }, 2],
      [{
        message: "SyntaxError: x",
        line: 7,
        column: 1,
      }, 7],
      [{ message: "TypeError: x" }, undefined],
    ] as const
  ) {
    page.session.load = failWith(failure);
    await run.begin({ ...OWN, source: "f();\na.b.;" });
    assertEquals(
      [codeError.value?.message, codeError.value?.line],
      [failure.message, line],
    );
  }
});

Deno.test("failure: a syntax error that the compiler overlooks keeps the browser's line", async () => {
  await using page = new FakePage();
  page.session.load = failWith({ message: "SyntaxError: x", line: 2 });
  await run.begin({ ...OWN, source: "const a = 1;\nconst a = 2;" });
  assertEquals(codeError.value?.line, 2);
});

Deno.test("failure: a run that gets stuck returns to its last step in a new worker", async () => {
  await using page = await FakePage.at(40, OWN);
  page.session.step = () => Promise.withResolvers().promise;
  const stepping = run.step();
  await page.settle();
  page.wait(5000);
  await stepping;
  const text = "The run got stuck after 40 ms. Is there an endless loop?";
  assertEquals(
    [codeError.value, notice.value],
    [{ message: text }, { tone: "bad", text }],
  );
  assertEquals(
    [page.takeCalls("load")[0]![2], page.workers.length],
    [{
      step: 40,
    }, 2],
  );
});

Deno.test("failure: code that gets stuck while it loads isn't tried again", async () => {
  await using page = await FakePage.at(0);
  page.session.load = () => Promise.withResolvers().promise;
  const loading = run.begin(OWN);
  await page.settle();
  page.wait(5000);
  await loading;
  assertEquals(
    [notice.value?.text, page.takeCalls().length],
    ["The code doesn't end. Is there an endless loop?", 1],
  );
});

Deno.test("failure: a worker that doesn't start is not blamed on the code", async () => {
  await using page = new FakePage();
  page.session.load = () => Promise.withResolvers().promise;
  const loading = run.begin(OWN);
  await page.settle();
  page.wait(20_000);
  await loading;
  assertEquals(
    [codeError.value, notice.value],
    [undefined, {
      tone: "bad",
      text: START_TIMEOUT,
    }],
  );
});

Deno.test("failure: if a new worker doesn't start, the run on the page returns to its step in another", async () => {
  await using page = await FakePage.at(40, OWN);
  connection.remote.end(new Error("The worker was busy"));
  page.session.step = () => Promise.withResolvers().promise;
  const stepping = run.step();
  await page.settle();
  page.wait(20_000);
  await stepping;
  assertEquals(
    [codeError.value, notice.value?.text],
    [undefined, START_TIMEOUT],
  );
  assertEquals(page.takeCalls("load")[0]![2], { step: 40 });
});

Deno.test("failure: the notice appears even if the next worker doesn't start either", async () => {
  await using page = await FakePage.at(40, OWN);
  connection.remote.end(new Error("The worker was busy"));
  const { load } = page.session;
  page.session.step = page.session.load = () => Promise.withResolvers().promise;
  const stepping = run.step();
  await page.settle();
  page.wait(20_000);
  await page.settle();
  assertEquals(notice.value?.text, START_TIMEOUT);
  page.session.load = load;
  page.wait(20_000);
  await stepping;
});

Deno.test("panels: the worker only computes the open tab", async () => {
  await using page = await FakePage.at(0);
  model.filter.value = "n1";
  const none = {
    messages: undefined,
    log: false,
    logs: false,
    chart: false,
    made: false,
    mayBeLong: false,
  };
  for (
    const [name, wanted] of [
      ["nodes", { chart: true }],
      ["messages", { messages: "n1" }],
      ["log", { log: true }],
      ["code", { log: true }],
      ["logs", { logs: true }],
      ["diagram", { drawing: { most: 120, width: 320, clients: false } }],
    ] as const
  ) {
    tab.value = name;
    await run.refreshPanels();
    assertEquals(page.takeCalls("panels"), [["panels", {
      ...none,
      ...wanted,
    }]]);
  }
});

Deno.test("panels: requests during an update lead to one more, which also gets the selected message", async () => {
  await using page = await FakePage.at(0);
  model.select({ kind: "message", m: 4 });
  page.panels.types = ["echo"];
  for (let i = 0; i < 3; i++) run.refreshPanels();
  await page.settle();
  assertEquals(page.takeCalls("panels").length, 2);
  assertEquals([model.details.value?.m, model.types.value], [4, ["echo"]]);
});

Deno.test("panels: those of the run before are ignored", async () => {
  await using page = await FakePage.at(0);
  const late = Promise.withResolvers();
  const { panels } = page.session;
  page.session.panels = () => late.promise;
  const refreshing = run.refreshPanels();
  await run.begin(OWN);
  page.session.panels = panels;
  late.resolve(samplePanels({ codeError: { message: "old" } }));
  await refreshing;
  assertEquals(codeError.value, undefined);
});

Deno.test("panels: their failure pauses the run, and isn't repeated", async () => {
  await using page = await FakePage.at(0);
  page.session.panels = failWith({ message: "No" });
  playing.value = true;
  await Promise.all([run.refreshPanels(), run.refreshPanels()]);
  await page.settle();
  assertEquals(
    [notice.value?.text, playing.value, page.takeCalls("panels").length],
    ["No", false, 1],
  );
});

Deno.test("panels: an error in the code takes a playing run back to its time, once in each run", async () => {
  await using page = await FakePage.at(500, OWN);
  page.panels.codeError = { message: "Oops", atMs: 200, firstMs: 100 };
  playing.value = true;
  await run.refreshPanels();
  await page.settle();
  assertEquals([playing.value, frame.value?.nowMs], [false, 200]);
  assertEquals(notice.value, {
    tone: "bad",
    text: "Oops",
    details: ["It was first seen at ", { atMs: 100 }, "."],
  });
  await run.togglePlay();
  await run.refreshPanels();
  assertEquals(playing.value, true);
  await run.begin(OWN, { atMs: 500 });
  await page.settle();
  assertEquals([codeError.value?.message, frame.value?.nowMs], ["Oops", 500]);
});

Deno.test("panels: a wrong answer takes the run back to it, and says so meanwhile", async () => {
  await using page = await FakePage.at(0);
  const verdict = {
    name: "echo",
    text: "",
    outcome: "broken",
    isOwn: true,
  } as const;
  page.panels = {
    breaks: true,
    verdicts: [
      { ...verdict, isOwn: false, said: "a" },
      { ...verdict, outcome: "holds", said: "b" },
      { ...verdict, said: "c" },
    ],
  };
  page.breakMs = 300;
  const { goToBreak } = page.session;
  let meanwhile;
  page.session.goToBreak = () => {
    meanwhile = notice.value;
    page.frame.broken = [sampleBroken(300)];
    return goToBreak();
  };
  await run.seek({ atMs: 900 });
  await page.settle();
  assertEquals(meanwhile, {
    tone: "plain",
    text: "c",
    details: ["Looking for the first wrong answer…"],
  });
  assertEquals(
    [frame.value?.nowMs, model.reachedMs.value, notice.value?.text],
    [300, 300, "Wrong at 300"],
  );
});

Deno.test("panels: after the search for a wrong answer, a link returns to its own time", async () => {
  await using page = new FakePage();
  page.panels.breaks = true;
  page.breakMs = 300;
  await run.begin(ECHO, { atMs: 900 });
  await page.settle();
  assertEquals([frame.value?.nowMs, notice.value], [900, undefined]);
});

Deno.test("panels: an error in the code explains a wrong answer, so its notice stays", async () => {
  await using page = await FakePage.at(0, OWN);
  page.panels = { breaks: true, codeError: { message: "Oops" } };
  page.frame.broken = [sampleBroken(0)];
  await run.refreshPanels();
  assertEquals(
    [notice.value?.text, codeError.value?.message],
    ["Oops", "Oops"],
  );
});

Deno.test("panels: a paused page lets the worker prepare, and then updates them", async () => {
  await using page = await FakePage.at(0);
  let slices = 3;
  page.session.prepare = () => slices-- > 0;
  playing.value = true;
  await run.refreshPanels();
  assertEquals(page.takeCalls("prepare"), []);
  playing.value = false;
  await run.refreshPanels();
  assertEquals([slices, page.takeCalls("panels").length], [-2, 2]);
});

Deno.test("panels: a long check runs once the page has stayed at a step for 2 s", async () => {
  await using page = await FakePage.at(0);
  const countLongChecks = async (ms: number) => {
    await page.settle(ms);
    return page.takeCalls("panels").filter(([, query]) =>
      Object(query).mayBeLong
    ).length;
  };
  assertEquals(await countLongChecks(2000), 0);
  page.panels.isCheckDue = true;
  await run.step();
  await page.settle(1);
  await run.step();
  assertEquals([await countLongChecks(1999), await countLongChecks(1)], [0, 1]);
});

Deno.test("message: a look-up in a run that is replaced finds nothing", async () => {
  await using page = await FakePage.at(0);
  page.session.message = () => Promise.withResolvers().promise;
  const lookUp = run.fetchMessage(1);
  page.wait(600); // only a busy worker is replaced
  await run.begin(ECHO);
  assertEquals(await lookUp, undefined);
});

Deno.test("message: one that arrives after another has been selected is ignored", async () => {
  await using _page = await FakePage.at(0);
  model.select({ kind: "message", m: 1 });
  const lookUp = run.refreshSelectedMessage();
  model.select({ kind: "message", m: 2 });
  await lookUp;
  assertEquals(model.details.value, undefined);
});

Deno.test("panels: play waits while they take a failed run back to its first wrong answer", async () => {
  await using page = await FakePage.at(0);
  const late = Promise.withResolvers();
  const { panels } = page.session;
  page.session.panels = (query) => late.promise.then(() => panels(query));
  page.frame = { ended: true, broken: [sampleBroken(900)] };
  await run.seek({ atMs: 900 });
  page.frame = {};
  page.panels.breaks = true;
  page.breakMs = 300;
  const starting = run.togglePlay();
  late.resolve(undefined);
  await starting;
  assertEquals([frame.value?.nowMs, playing.value], [300, true]);
});
