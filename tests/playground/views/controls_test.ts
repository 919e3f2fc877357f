/** The header, the drawers, the time controls and the editor's tab. */
import { assert, assertEquals } from "@std/assert";
import { h } from "preact";
import type { EditorCallbacks } from "../../../playground/editor/code_mirror.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import {
  createRun,
  isReplicated,
  RAFT_DEMO,
} from "../../../playground/runs.ts";
import { replaced } from "../../support/replaced.ts";
import { sampleBroken } from "../sample_frames.ts";
import {
  ECHO,
  failWith,
  FakePage,
  files,
  lessons,
  model,
  OWN,
  run,
} from "../state/fake_page.ts";
import { documentation, editor, RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded these modules with the globals that they need.
const { Documentation } = await import(
  "../../../playground/views/documentation.tsx"
);
const { Code } = await import("../../../playground/views/code.tsx");
const { FileName } = await import("../../../playground/views/file_name.tsx");
const { Player } = await import("../../../playground/views/player.tsx");
const { playCode, testCode } = await import(
  "../../../playground/views/run_code.ts"
);
const { SetupDrawer } = await import("../../../playground/views/setup.tsx");
const { buttonEdges, placeLabels } = await import(
  "../../../playground/views/time_marks.ts"
);
const { Top } = await import("../../../playground/views/top.tsx");

const LESSON = LESSONS.find(({ better, fromMs }) => better && fromMs)!;

Deno.test("header: names the run, and opens and closes the drawers and the code", async () => {
  const withFaults = (...faults: ("loss" | "crash" | "pause")[]) => ({
    ...ECHO,
    options: { ...ECHO.options, faults },
  });
  await using page = await RenderedPage.open({
    run: withFaults("loss", "crash", "loss"),
  });
  const names = [page.text(".running")];
  for (
    const linked of [
      withFaults("loss", "crash", "pause"),
      OWN,
      createRun("lin-kv-proxy"),
    ]
  ) {
    model.recipe.value = linked;
    await page.update();
    names.push(page.text(".running"));
  }
  assertEquals(names, [
    "echo requests, 5 nodes, loss, crash: Gyre’s own code",
    "echo requests, 5 nodes, 3 kinds of faults: Gyre’s own code",
    "echo requests, 5 nodes: your code, before the last changes",
    "key-value requests, 5 nodes: Gyre’s own code",
  ]);
  const drawers = [];
  for (
    const name of ["Lessons", "New run", "New run", "Lessons", "Code", "Code"]
  ) {
    await page.click(name, ".top");
    drawers.push(`${page.text(".drawer h2")}/${model.tab.value}`);
  }
  assertEquals(drawers, [
    "Lessons/nodes",
    "New run/nodes",
    "/nodes",
    "Lessons/nodes",
    "/code",
    "/nodes",
  ]);
  await page.click("Lessons");
  await page.fire(".drawer h2", "pointerdown");
  assertEquals(page.lines(".lessons li").length, LESSONS.length);
  await page.fire("main", "pointerdown");
  assertEquals(page.lines(".drawer"), []);
});

Deno.test("setup: each field changes its option", async () => {
  await using page = await RenderedPage.open();
  await page.click("New run");
  assertEquals(page.lines(".setup > label"), [
    "Workload<echo>",
    "Node<>",
    "Nodes<5>",
    "Seed<1>",
    "Clients<5>",
    "Number of requests<150>",
    "Seconds of requests<20>",
    "Latency<uniform>",
    "Mean latency, ms<120>",
    "Client latency, ms<60>",
    "RPC timeout, ms<2000>",
  ]);
  assertEquals(
    ["min", "max"].map((name) =>
      page.attributes(".setup [type=number]", name).join()
    ),
    ["1,0,1,0,1,0,0,1", "25,9007199254740991,50,20000,600,5000,5000,60000"],
  );
  const values = {
    Workload: "g-set",
    Nodes: "4",
    Seed: "9",
    Clients: "2",
    Number: "50",
    Seconds: "3",
    Latency: "uniform",
    Mean: "7",
    "Client latency": "8",
    RPC: "900",
  };
  for (const [label, value] of Object.entries(values)) {
    await page.enter(label, value);
  }
  await page.enter("Nodes", "");
  for (
    const title of [
      "nodes stop for a while",
      "messages get lost",
      "messages arrive twice",
      "messages arrive twice",
    ]
  ) {
    page.find(`[title="${title}"] input`).click();
    await page.update();
  }
  assertEquals(page.lines(".effects"), [
    "loss: messages get lost",
    "pause: nodes stop for a while",
  ]);
  await page.click("Start");
  assertEquals([
    page.takeLoaded(),
    page.lines(".drawer"),
    model.playing.value,
    files.file.value.workload,
  ], [
    {
      workload: "g-set",
      isCalm: true,
      hasDisks: true,
      options: {
        seed: 9,
        nodes: 4,
        operations: 50,
        durationMs: 3000,
        recoveryMs: 8000,
        clientTimeoutMs: 3000,
        quietMs: 4000,
        network: {
          latency: { distribution: "uniform", meanMs: 7 },
          clientLatency: { distribution: "constant", meanMs: 8 },
        },
        nodeOptions: { rpcTimeoutMs: 900 },
        clients: 2,
        faults: ["loss", "pause"],
      },
    },
    [],
    true,
    "g-set",
  ]);
});

Deno.test("setup: a run of the user's unwritten file opens the editor", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO });
  await page.click("New run");
  await page.enter("Workload", "g-set");
  const options = [
    ...page.find<HTMLSelectElement>(".double:nth-child(2) select").options,
  ];
  assertEquals(options.map(({ textContent }) => textContent), [
    "Gyre’s own code",
    "My g-set node",
  ]);
  await page.enter("Node", options[1]!.value);
  using _random = replaced(Math, { random: () => 0.5 });
  await page.click("Start with another seed");
  const { source, options: { seed, clients } } = page.takeLoaded();
  assertEquals(
    [source === files.file.value.code, seed, clients, model.tab.value],
    [true, 500000, undefined, "code"],
  );
});

Deno.test("setup: another seed starts no run beyond the limits of the fields", async () => {
  await using page = await RenderedPage.open();
  await page.click("New run");
  await page.enter("Nodes", "1000");
  await page.click("Start with another seed");
  assertEquals(page.takeCalls("load"), []);
});

Deno.test("player: the buttons are enabled where they can do something", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO, atMs: 0 });
  assertEquals(page.lines(".buttons, .clock"), [
    "(To the start)(One step back)[Play][One step](Previous decision)[Next decision]",
    "0 ms step 0",
  ]);
  assertEquals(
    page.lines(".player option").join(),
    "100 × slower,50 × slower,20 × slower,10 × slower,4 × slower,2 × slower,real time,2 × faster,5 × faster,10 × faster,full speed",
  );
  await page.show({ nowMs: 12_000, step: 12_000, ended: true });
  assertEquals(page.lines(".buttons, .clock"), [
    "[To the start][One step back][Play](One step)[Previous decision](Next decision)",
    "12.00 s step 12,000",
  ]);
  await page.click("To the start");
  await page.enter("Time in the run", "10");
  await page.enter("Speed", "2");
  assertEquals(
    [page.takeCalls("seek"), model.speed.value],
    [[
      ["seek", {
        step: 0,
      }],
      ["seek", { atMs: 100 }],
    ], 2],
  );
  model.soughtMs.value = 5;
  model.frame.value = undefined;
  await page.update();
  assertEquals(page.lines(".buttons, .clock"), [
    "(To the start)(One step back)(Play)(One step)(Previous decision)(Next decision)",
    "12.00 s step 12,000 …",
  ]);
});

Deno.test("time line: marks changes, the faults so far and the first violation", async () => {
  const fault = (text: string, fromMs: number, untilMs: number) => ({
    line: 0,
    kind: text,
    node: undefined,
    text,
    fromMs,
    untilMs,
  });
  const faults = [
    fault("loss", 1000, 4000),
    fault("pause", 1100, 1200),
    fault("crash", 9000, Infinity),
    fault("later", 9700, 9800),
  ];
  await using page = await RenderedPage.open({
    atMs: 9600,
    frame: { endMs: 10_000 },
    panels: { faults },
  });
  model.interventions.value = [
    { kind: "crash", node: "n0", atMs: 100 },
    { kind: "crash", node: "n1", atMs: 100 },
  ];
  model.violations.value = [sampleBroken(2500), sampleBroken(3000)];
  await page.update();
  assertEquals(
    [page.lines(".scale small"), page.attributes(".scale small", "style")],
    [["1 s", "5 s", "10 s"], ["left: 31.6%;", "left: 70.7%;", "left: 100%;"]],
  );
  assertEquals(
    [
      page.attributes(".marks span", "title"),
      page.attributes(".marks span", "style"),
    ],
    [[
      "crash n0 at 100 ms",
      "crash n1 at 100 ms",
      "loss from 1000 ms to 4000 ms",
      "pause from 1100 ms to 1200 ms",
      "the violation: Wrong at 2500",
      "crash from 9000 ms",
    ], [
      "left: 10%; right: 90%;",
      "left: 10%; right: 90%;",
      "left: 31.6%; right: 36.7%;",
      "left: 33.1%; right: 65.3%;",
      "left: 50%; right: 50%;",
      "left: 94.8%; right: 2.0%;",
    ]],
  );
  assertEquals(
    [page.lines(".marks small"), page.attributes(".marks small", "style")],
    [["loss, pause", "crash"], ["left: 31.6%;", "left: 94.8%;"]],
  );
  assertEquals(page.lines(".marks button").length, 5);
  await page.click("Go to loss from 1000 ms to 4000 ms");
  await page.click("Go to crash n1 at 100 ms");
  assertEquals(page.takeCalls("seek"), [
    ["seek", { atMs: 1000 }],
    ["seek", {
      atMs: 100,
    }],
  ]);
});

Deno.test("code: runs and tests the file, and shows its errors", async () => {
  await using page = await RenderedPage.open();
  const marks: unknown[] = [];
  using _editor = replaced<object>(editor, {
    createEditor: () => ({
      show() {},
      end: () => marks.push("end"),
      mark: (failure?: { line: number }) => failure && marks.push(failure.line),
    }),
  });
  await page.click("Code", ".top");
  assertEquals(
    [page.lines(".code > .row, .file-name"), page.text(".story")],
    [
      ["File<own echo>[Run][Test]not running[Help]"],
      "Press “Run” to watch “My echo node”, or “Test” for its result. Until then, the picture shows other code.",
    ],
  );
  await page.enter("File", "new g-set");
  await page.click("Run");
  const { workload, source } = page.takeLoaded();
  assertEquals(
    [workload, source === files.file.value.code, page.text(".state")],
    ["g-set", true, "running"],
  );
  await page.click("Pause");
  assertEquals(page.text(".state"), "paused");
  model.interventions.value = [
    { kind: "drop", message: 1 },
    { kind: "crash", node: "n0" },
  ];
  await page.click("Test");
  assertEquals(
    [page.takeLoaded().options.interventions, model.speed.value],
    [[{ kind: "drop", message: 1 }, { kind: "crash", node: "n0" }], Infinity],
  );
  await page.click("Pause");
  model.notice.value = {
    tone: "bad",
    text: "Lost 3",
    title: "Lost",
    details: ["See ", "n0."],
    violation: 1,
  };
  await page.update();
  assertEquals(page.lines(".state, .code > .error"), [
    "stopped",
    "Lost. See n0.",
  ]);
  model.codeError.value = { message: "Oops", line: 2 };
  files.edit("// changed");
  await page.update();
  assertEquals(page.lines(".state, .code > .error, .file-name"), [
    "changed",
    "Rename, save or delete",
    "<My g-set node>Save to disk[Delete]",
    "Before your changes: Line 2: Oops",
  ]);
  await page.click("Overview");
  assertEquals(marks, [2, "end"]);
});

Deno.test("code: the help starts with the guide for the file's workload, and finds a name", async () => {
  await using page = await RenderedPage.open();
  using _editor = replaced<object>(editor, {
    guideFor: (workload: string) => `<p>About ${workload}</p>`,
    reference: "<p><code>node.rpc()</code> asks.</p>",
  });
  await page.click("Code", ".top");
  await page.click("Help");
  assertEquals([
    page.lines(".documentation"),
    page.lines(".found"),
    page.find(".page").className,
  ], [
    ["Documentation[Close]", "About echo", "node.rpc() asks."],
    [],
    "page with-side with-code with-wide",
  ]);
  documentation.explained.value = "node.rpc";
  await page.update();
  assertEquals(page.scrolledTo.at(-1), page.find(".found"));
  await page.click("Help");
  assertEquals(page.lines(".documentation"), []);
});

Deno.test("code: the help centres the explanation of a name, and stays in place if there is none", async () => {
  using _editor = replaced<object>(editor, {
    guideFor: () => "",
    reference: "<p><code>node.rpc()</code> asks.</p>",
  });
  await using page = await RenderedPage.open({ view: () => null });
  const scrolls: unknown[] = [];
  using _scrolling = replaced(Element.prototype, {
    scrollIntoView: (options) => void scrolls.push(options),
  });
  for (const name of ["node.unknown", "node.rpc"]) {
    await page.render(() => h(Documentation, { name }));
  }
  assertEquals(scrolls, [{ block: "center" }]);
});

Deno.test("header: its buttons tell screen readers what is open", async () => {
  await using page = await RenderedPage.open({ view: Top });
  const listOpen = () => page.text("[aria-expanded=true], [aria-pressed=true]");
  const open = [listOpen()];
  for (const name of ["Lessons", "New run", "Code"]) {
    await page.click(name);
    open.push(listOpen());
  }
  assertEquals(open, ["", "[Lessons]", "[New run]", "[Code]"]);
  await page.click("Dark colours");
  assertEquals(page.text(".quiet"), "[Light colours]");
});

Deno.test("header: the user's code stands out, and a lesson's run has no workload", async () => {
  await using page = await RenderedPage.open({ view: Top });
  assertEquals(page.attributes(".running strong", "class"), [""]);
  await run.begin(LESSON.run);
  await page.update();
  assertEquals(page.attributes(".running strong", "class"), ["own"]);
  assert(/^\d+ nodes?[,:]/.test(page.text(".running")), page.text(".running"));
});

Deno.test("drawers: one takes the focus, and returns it when it closes", async () => {
  await using page = await RenderedPage.open();
  const opener = page.find("nav button:nth-child(2)");
  opener.focus();
  await page.click("New run");
  assert(document.activeElement === page.find(".setup select"));
  await page.fire(".top", "pointerdown");
  await page.click("Close", ".drawer");
  assertEquals(page.lines(".drawer"), []);
  assert(document.activeElement === opener);
});

Deno.test("lessons: the list marks Raft, the completed lessons and the open one", async () => {
  await using page = await RenderedPage.open();
  lessons.lessonsDone.value = new Set([LESSONS[1]!.id]);
  await page.click("Lessons");
  assertEquals(page.lines(".lessons li").slice(0, 2), [
    `[1 ${LESSONS[0]!.title}]`,
    `[2 ${LESSONS[1]!.title}✓]`,
  ]);
  const raftLessons = LESSONS.filter(({ run }) => isReplicated(run));
  assertEquals(page.lines(".lessons small"), raftLessons.map(() => "Raft"));
  await page.fire(".lessons button", "click");
  assert(page.find(".page").classList.contains("with-lesson"));
  await page.click("Lessons");
  assertEquals(page.lines("[aria-current=true]"), [`[1 ${LESSONS[0]!.title}]`]);
});

Deno.test("setup: the fields show the simulator's defaults, and the latency can have any distribution", async () => {
  await using page = await RenderedPage.open({
    run: { workload: "echo", options: { seed: 1, durationMs: 1500 } },
    view: SetupDrawer,
  });
  assertEquals(page.lines(".setup > label").slice(-4), [
    "Latency<exponential>",
    "Mean latency, ms<5>",
    "Client latency, ms<0>",
    "RPC timeout, ms<2000>",
  ]);
  assertEquals(page.attributes("[type=number]", "step").slice(3, 5), [
    "1",
    "any",
  ]);
  assertEquals(
    page.attributes(".checks label", "title").filter((title) => title === ""),
    [],
  );
  await page.enter("Latency", "constant");
  await page.enter("Client latency", "3");
  await page.click("Start");
  assertEquals(page.takeLoaded().options.network, {
    latency: { distribution: "constant", meanMs: 5 },
    clientLatency: { distribution: "constant", meanMs: 3 },
  });
});

Deno.test("setup: only a run of Gyre's Raft keeps the paper's elections", async () => {
  const kept = [];
  for (const workload of ["lin-kv", "echo"]) {
    await using page = await RenderedPage.open({
      run: { ...RAFT_DEMO, hasPlainElections: true },
      view: SetupDrawer,
    });
    await page.enter("Workload", workload);
    await page.click("Start");
    kept.push(page.takeLoaded().hasPlainElections);
  }
  assertEquals(kept, [true, undefined]);
});

Deno.test("setup: it offers each of the user's files once, and starts with the one that runs", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  files.edit(OWN.source!);
  await run.begin(OWN);
  await page.render(SetupDrawer);
  const choice = page.find<HTMLSelectElement>(".double:nth-child(2) select");
  await page.enter("Workload", "g-set");
  assertEquals(
    [choice.value, [...choice.options].map(({ value }) => value)],
    ["own echo", ["", "own echo", "own g-set"]],
  );
  const { length } = page.history;
  await page.click("Start");
  assertEquals(
    [page.takeLoaded().source, files.file.value.workload, model.tab.value],
    [OWN.source, "g-set", "nodes"],
  );
  assertEquals(page.history.length, length + 1);
  await page.enter("Node", "");
  await page.click("Start");
  assertEquals(page.takeLoaded().source, undefined);
});

Deno.test("player: each button makes its move, and has an icon of its own", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO, view: Player });
  for (
    const name of [
      "One step",
      "One step back",
      "Next decision",
      "Previous decision",
    ]
  ) {
    await page.click(name);
  }
  assertEquals(page.takeCalls(), [
    ["step", false],
    ["back", false],
    ["step", true],
    ["back", true],
  ]);
  const icons = page.attributes("path", "d");
  await page.click("Play");
  icons.push(...page.attributes(".play path", "d"));
  assertEquals(new Set(icons.filter((path) => path.startsWith("M"))).size, 5);
});

Deno.test("player: only Raft has decisions, and the clock shows that a run is loading", async () => {
  await using page = await RenderedPage.open({ view: Player });
  model.busy.value = true;
  await page.update();
  assertEquals(page.lines(".decision, .clock"), ["100 ms step 100 …"]);
  assertEquals(page.attributes(".clock span", "title"), [
    "One step skips those in which nothing can be seen",
  ]);
});

Deno.test("time line: the slider follows the square root of the time, and ticks keep clear of both ends", async () => {
  await using page = await RenderedPage.open({
    view: Player,
    frame: { endMs: 900 },
  });
  const slider = page.find("[type=range]");
  assertEquals(
    [slider.value, slider.max, slider.disabled],
    ["10", "30", false],
  );
  assertEquals(page.lines(".scale small"), ["900 ms"]);
  model.soughtMs.value = 400;
  await page.update();
  assertEquals(slider.value, "20");
  await page.show({ endMs: 400_000 });
  assertEquals(page.lines(".scale small"), ["5 s", "20 s", "60 s", "400 s"]);
});

Deno.test("time line: each kind of mark has its style, and that of a violation leads to its notice", async () => {
  await using page = await RenderedPage.open({
    view: Player,
    frame: { endMs: 10_000 },
  });
  model.interventions.value = [{ kind: "crash", node: "n0", atMs: 100 }];
  model.violations.value = [sampleBroken(2500)];
  await page.update();
  assertEquals(page.attributes(".marks span", "class"), [
    "change",
    "violation",
  ]);
  await page.click("Go to the violation: Wrong at 2500");
  assertEquals(
    [model.frame.value?.nowMs, model.notice.value?.violation],
    [2500, 2500],
  );
});

Deno.test("time line: a mark's button reaches at most halfway to its neighbours", () => {
  assertEquals(buttonEdges(10, undefined, 50), {
    left: "max(min(10% - 13px, 30% - 26px), -45%)",
    right: "max(min(90% - 13px, 145% - 26px), 70%)",
  });
  assertEquals(buttonEdges(50, 10, undefined), {
    left: "max(min(50% - 13px, 125% - 26px), 30%)",
    right: "max(min(50% - 13px, 70% - 26px), -25%)",
  });
});

Deno.test("time line: labels are joined unless two letters fit between them, and end at the right edge", () => {
  const place = (...labels: [string, number][]) =>
    placeLabels(
      labels.map(([label, atMs]) => ({
        kind: "fault",
        label,
        text: label,
        atMs,
        untilMs: atMs,
        go() {},
      })),
      (atMs) => atMs,
    ).map(({ left, text }) => `${text} at ${left}`);
  assertEquals(place(["loss", 10], ["crash", 15], ["loss", 22]), [
    "loss, crash at 10",
  ]);
  assertEquals(place(["loss", 10], ["crash", 16], ["pause", 99]), [
    "loss at 10",
    "crash at 16",
    "pause at 95",
  ]);
});

Deno.test("code: the editor follows the open file, and its callbacks edit, run and explain", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  const shown: string[] = [];
  let callbacks!: EditorCallbacks;
  using _editor = replaced(editor, {
    createEditor(_parent, _file, given) {
      callbacks = given;
      return { show: ({ id }) => shown.push(id), mark() {}, end() {} };
    },
  });
  await page.render(Code);
  assertEquals(page.lines(".code > .soft"), []);
  await page.enter("File", "new g-set");
  assertEquals(shown, ["own g-set"]);
  assertEquals(callbacks.edited(OWN.source!), "own g-set");
  callbacks.explain("node.on");
  callbacks.run();
  await page.update();
  assertEquals(page.takeLoaded().source, OWN.source);
  assertEquals(documentation.explained.value, "node.on");
});

Deno.test("code: only the running file has output, which is its own, or that before its error", async () => {
  const line = (text: string, isOwn: boolean) =>
    ({
      atMs: 5,
      node: "n0",
      level: "info",
      text,
      isOwn,
      line: undefined,
    }) as const;
  await using page = await RenderedPage.open({
    run: OWN,
    view: Code,
    frame: { ended: true },
    panels: { log: [line("mine", true), line("Gyre's", false)] },
  });
  assertEquals(page.lines(".log"), []);
  files.edit(OWN.source!);
  await page.update();
  assertEquals(page.lines(".state, .error, .log"), [
    "finished",
    "5 ms n0 mine",
  ]);
  model.codeError.value = { message: "Oops", printed: [line("early", true)] };
  await page.update();
  assertEquals(page.lines(".state, .error, .log"), [
    "stopped",
    "Oops",
    "5 ms n0 early",
  ]);
});

Deno.test("file: it can be renamed and saved, and is deleted only after a confirmation", async () => {
  await using page = await RenderedPage.open({ view: FileName });
  files.edit("a b");
  await page.update();
  const field = page.find("input");
  for (const name of ["Mine", " "]) {
    field.value = name;
    await page.fire(field, "change");
    assertEquals(field.value, "Mine");
  }
  assertEquals(
    ["download", "href"].flatMap((name) => page.attributes("a", name)),
    [
      "Mine.ts",
      "data:text/plain;charset=utf-8,a%20b",
    ],
  );
  for (const agrees of [false, true]) {
    using _dialog = replaced<object>(globalThis, {
      confirm: (question: string) =>
        agrees && question === "Delete “Mine” for good?",
    });
    await page.click("Delete");
    assertEquals(files.isOwn.value, !agrees);
  }
});

Deno.test("run: code that can't be loaded doesn't play", async () => {
  await using page = await FakePage.at(0);
  page.session.load = failWith({ message: "Oops", line: 1 });
  for (const start of [playCode, testCode]) {
    await start();
    assertEquals(
      [model.playing.value, model.codeError.value?.message],
      [false, "Oops"],
    );
  }
});

Deno.test("run: a lesson's code starts where the lesson does, and only changed code repeats a finished lesson", async () => {
  await using page = await FakePage.at(0);
  await lessons.beginLesson(LESSON);
  const play = async () => {
    await playCode();
    const { repeated, isRepeating } = lessons;
    return [repeated.value, isRepeating.value, model.notice.value?.text];
  };
  lessons.doneMs.value = 0;
  assertEquals(await play(), [0, false, undefined]);
  files.edit(OWN.source!);
  assertEquals(await play(), [1, false, "The same again, with your code."]);
  lessons.doneMs.value = undefined;
  model.interventions.value = [{ kind: "crash", node: "n0", atMs: 1 }];
  assertEquals(await play(), [1, false, undefined]);
  assertEquals(page.takeCalls("load").at(-1)![2], { atMs: LESSON.fromMs });
  assertEquals(model.interventions.value, []);
});

Deno.test("run: code for another workload closes the lesson, and starts at the first step", async () => {
  await using page = await FakePage.at(0);
  await lessons.beginLesson(LESSON);
  files.openFile(files.fileFor("kafka"));
  await playCode();
  assertEquals(model.lesson.value, undefined);
  assertEquals(page.takeCalls("load").at(-1)![2], { step: 0 });
});
