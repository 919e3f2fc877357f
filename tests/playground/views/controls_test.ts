/** The header, the drawers, the time controls and the editor's tab. */
import { assertEquals } from "@std/assert";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { createRun, OPENING } from "../../../playground/runs.ts";
import { replaced } from "../../support/replaced.ts";
import { sampleBroken } from "../sample_frames.ts";
import { ECHO, files, model, OWN } from "../state/fake_page.ts";
import { documentation, editor, RenderedPage } from "./rendered_page.ts";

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
  await using page = await RenderedPage.open({ run: OPENING });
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
  assertEquals([
    source === files.file.value.code,
    seed,
    clients,
    model.tab.value,
  ], [true, 500000, undefined, "code"]);
});

Deno.test("setup: another seed starts no run beyond the limits of the fields", async () => {
  await using page = await RenderedPage.open();
  await page.click("New run");
  await page.enter("Nodes", "1000");
  await page.click("Start with another seed");
  assertEquals(page.takeCalls("load"), []);
});

Deno.test("player: the buttons are enabled where they can do something", async () => {
  await using page = await RenderedPage.open({ run: OPENING, atMs: 0 });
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
  assertEquals([page.takeCalls("seek"), model.speed.value], [[["seek", {
    step: 0,
  }], ["seek", { atMs: 100 }]], 2]);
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
  model.interventions.value = [{ kind: "crash", node: "n0", atMs: 100 }, {
    kind: "crash",
    node: "n1",
    atMs: 100,
  }];
  model.violations.value = [sampleBroken(2500), sampleBroken(3000)];
  await page.update();
  assertEquals([
    page.lines(".scale small"),
    page.attributes(".scale small", "style"),
  ], [["1 s", "5 s", "10 s"], ["left: 31.6%;", "left: 70.7%;", "left: 100%;"]]);
  assertEquals([
    page.attributes(".marks span", "title"),
    page.attributes(".marks span", "style"),
  ], [[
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
  ]]);
  assertEquals([
    page.lines(".marks small"),
    page.attributes(".marks small", "style"),
  ], [["loss, pause", "crash"], ["left: 31.6%;", "left: 94.8%;"]]);
  assertEquals(page.lines(".marks button").length, 5);
  await page.click("Go to loss from 1000 ms to 4000 ms");
  await page.click("Go to crash n1 at 100 ms");
  assertEquals(page.takeCalls("seek"), [["seek", { atMs: 1000 }], ["seek", {
    atMs: 100,
  }]]);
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
  assertEquals([
    workload,
    source === files.file.value.code,
    page.text(".state"),
  ], ["g-set", true, "running"]);
  await page.click("Pause");
  assertEquals(page.text(".state"), "paused");
  model.interventions.value = [{ kind: "drop", message: 1 }, {
    kind: "crash",
    node: "n0",
  }];
  await page.click("Test");
  assertEquals(
    [page.takeLoaded().options.interventions, model.speed.value],
    [[{ kind: "crash", node: "n0" }], Infinity],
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
