/** The tabs beside the network. */
import { assert, assertEquals, assertMatch } from "@std/assert";
import { h } from "preact";
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import { MAX_SNAPSHOT_ENTRIES } from "../../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { MAX_LOG_LINES } from "../../../playground/log_line.ts";
import type { PanelQuery } from "../../../playground/panels.ts";
import { createRun, RAFT_DEMO, WORKLOADS } from "../../../playground/runs.ts";
import { newValue, requestsOf } from "../../../playground/views/requests.ts";
import { countsOf } from "../../../playground/worker/node_view.ts";
import { sampleBroken, sampleMessage, sampleNodes } from "../sample_frames.ts";
import {
  ECHO,
  failWith,
  model,
  OWN,
  repetitions,
  run,
} from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded these modules with the globals that they need.
const { Changes } = await import("../../../playground/views/changes.tsx");
const { Log } = await import("../../../playground/views/log.tsx");
const { Panel } = await import("../../../playground/views/panel.tsx");
const { TraceHash } = await import("../../../playground/views/trace_hash.tsx");

const counts = (fields: object) => ({ ...countsOf(undefined), ...fields });
const verdict = (
  name: string,
  outcome: "holds" | "broken" | "unknown",
  isOwn = true,
) => ({
  name,
  outcome,
  isOwn,
  text: `text of ${name}`,
  said: `${name} failed`,
});
const withChanges = (...interventions: Intervention[]) => ({
  ...ECHO,
  options: { ...ECHO.options, interventions },
});

Deno.test("tabs: the keys move between them, and Raft has its logs instead of the output", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO });
  assertEquals(
    page.text(".tabs"),
    "[Overview][Messages][Diagram][Raft logs][Code]",
  );
  model.recipe.value = ECHO;
  const chosen = [];
  for (
    const key of [
      "ArrowRight",
      "x",
      "ArrowRight",
      "ArrowRight",
      "Home",
      "ArrowLeft",
      "ArrowRight",
      "End",
    ]
  ) {
    await page.fire(".tabs", "keydown", { key });
    chosen.push(
      `${page.text("[aria-selected=true]")} ${page.find(".page").className}`,
    );
  }
  assertEquals(chosen, [
    "[Messages] page with-table",
    "[Messages] page with-table",
    "[Diagram] page with-wide",
    "[Log] page",
    "[Overview] page",
    "[Code] page with-code with-wide",
    "[Overview] page",
    "[Code] page with-code with-wide",
  ]);
});

Deno.test("result: says the most serious thing first", async () => {
  await using page = await RenderedPage.open();
  const result = () =>
    `${page.find(".result").className}: ${
      page.text(".result > p, .result > div")
    }`;
  const results = [result()];
  const alert = { alert: true, shown: "odd" };
  for (
    const frame of [
      {
        nodes: sampleNodes(
          { counts: counts({ reaped: 2 }) },
          { counts: counts({ reaped: 1 }) },
        ),
      },
      { nodes: sampleNodes(alert, alert, alert) },
      { nodes: sampleNodes(alert, alert, alert, alert), ended: true },
      { nodes: sampleNodes({}) },
    ]
  ) {
    await page.show(frame);
    results.push(result());
  }
  model.violations.value = [sampleBroken(99), sampleBroken(100)];
  await page.update();
  results.push(result());
  await page.show({}, { verdicts: [verdict("echo", "broken")] });
  results.push(result());
  model.codeError.value = { message: "x is not defined" };
  await page.update();
  assertEquals(
    [...results, result()],
    [
      "result holds: ✓ No check has failed so far.",
      "result holds: ✓ No check has failed so far. The nodes had 3 timeouts. A timeout alone fails no check.",
      "result warning: ! n0: odd; n1: odd; n2: odd",
      "result holds: ✓ All checks passed. n0: odd; n1: odd; n2: odd; ….",
      "result holds: ✓ All checks passed.",
      "result warning: ! At 100 ms: Wrong at 100",
      "result broken: ✗ echo failed",
      "result broken: ✗ x is not defined",
    ],
  );
});

Deno.test("result: a pass names a change that the run lacks, also before the run's end", async () => {
  await using page = await RenderedPage.open();
  repetitions.lastRepetition.value = {
    original: ECHO,
    run: ECHO,
    leftOut: [{ kind: "drop", type: "tell", src: "n0", dest: "n1" }],
  };
  for (const ended of [false, true]) {
    await page.show({ ended });
    assertMatch(page.text(".result > p"), /^✓.*without.*drop tell n0 → n1/);
  }
});

Deno.test("result: warns when Raft has no majority, and lists each check once", async () => {
  const verdicts = [
    verdict("linearizable", "holds"),
    verdict("linearizable", "holds"),
    verdict("linearizable", "unknown"),
    verdict("other", "holds"),
    verdict("other", "holds"),
    verdict("bounded", "holds", false),
  ];
  await using page = await RenderedPage.open({
    run: RAFT_DEMO,
    frame: { nodes: sampleNodes({ state: "down" }, {}), clients: ["c1"] },
    panels: { verdicts },
  });
  assertEquals(page.lines(".result"), [
    "! Only 1 of 2 nodes can vote",
    "Checks",
    "✓linearizable: each read gets the latest value",
    "?linearizable: each read gets the latest value: not decided at this time",
    "✓other: text of other",
    "✓other: text of other",
    "✓leaks: no node waits for minutes for a lost reply",
    "1 check of Gyre itself",
    "✓bounded: text of bounded",
    "[Trace hash]deno task sim --replay LINK prints the same hash.",
  ]);
  await page.click("Trace hash");
  assertEquals(page.text("[data-testid=hash]"), "abc");
  model.interventions.value = [{ kind: "crash", node: "n0" }];
  await page.show(
    { clients: [] },
    {
      verdicts: [
        ...verdicts,
        verdict("set", "broken"),
        verdict("set", "broken"),
      ],
    },
  );
  assertEquals(
    [
      page.lines(".result > details > .verdicts"),
      page.lines("[data-testid=hash]"),
    ],
    [
      [
        "✗set: text of set",
        "✗set: text of set",
        "✓leaks: no node waits for minutes for a lost reply",
      ],
      [],
    ],
  );
});

Deno.test("overview: the table has the counters that say something, and changes groups", async () => {
  await using page = await RenderedPage.open({
    frame: {
      nodes: sampleNodes(
        { counts: counts({ pending: 1, reaped: 2 }), role: "boss" },
        { state: "down" },
        { role: "leader", term: 3 },
      ),
    },
  });
  assertEquals(page.lines(".table.nodes"), [
    "Nodes and their requests to other nodes",
    "node | state | waiting | timed out | group",
    "[n0] | boss | 1 | 2 | <A>",
    "[n1] | down | – | – | <A>",
    "[n2] | leader · term 3 | 0 | 0 | <A>",
  ]);
  assertEquals(page.find<HTMLSelectElement>(".nodes select").options.length, 3);
  await page.enter("Group of n1", "B");
  assertEquals(page.takeActions(), [{
    kind: "partition",
    groups: [["n0", "n2"], ["n1"]],
  }]);
  await page.show({ nodes: sampleNodes({ counts: counts({ cancelled: 1 }) }) });
  assertEquals(page.lines(".table.nodes tr"), [
    "node | state | waiting | timed out | gave up",
    "[n0] | up | 0 | 0 | 1",
  ]);
});

Deno.test("overview: the details of a node have its requests, its vote and its clocks", async () => {
  const waiting = Array.from(
    { length: 7 },
    (_, id) => ({ id, dest: "n1", sinceMs: 0, untilMs: 50 * id }),
  );
  await using page = await RenderedPage.open({
    frame: {
      nodes: sampleNodes(
        {
          shown: "hello",
          pending: 7,
          waiting,
          term: 2,
          wallAheadMs: 500,
          counts: counts({ replied: 1, reaped: 2, cancelled: 3, late: 1 }),
          replica: {
            votedFor: "n0",
            lastIndex: 5,
            commitIndex: 4,
            followers: [{ node: "n1", nextIndex: 4, matchIndex: 3 }],
          },
        },
        { state: "down" },
      ),
    },
  });
  await page.click("Details of n0");
  assertEquals(page.lines(".facts"), [
    "Shows | hello",
    "Vote in term 2 | for itself",
    "Log | up to entry 5, committed up to 4",
    "Requests to nodes | 1 answered, 2 timed out, 3 given up, 7 waiting",
    "Ignored replies | 1 late, 0 duplicate",
    "Log of n1 | matches up to 3; 4 is sent next",
    "Request to n1 | times out in 0 ms",
    "Request to n1 | times out in 0 ms",
    "Request to n1 | times out in 0 ms",
    "Request to n1 | times out in 50 ms",
    "Request to n1 | times out in 100 ms",
    "Request to n1 | times out in 150 ms",
  ]);
  await page.enter("Rate", "1.5");
  await page.fire("form:has(fieldset.row)", "submit");
  assertEquals(page.takeActions(), [{
    kind: "clock",
    node: "n0",
    rate: 1.5,
    wallOffsetMs: 500,
  }]);
  await page.click("Details of n1");
  assertEquals(
    [page.lines(".facts"), page.lines("tr.selected th")],
    [["Requests to nodes | –"], ["[n1]"]],
  );
  await page.click("Details of n1");
  assertEquals(page.lines(".facts"), []);
});

Deno.test("overview: the chart appears from three waiting requests on", async () => {
  const curves = [
    { node: "n1", points: [[0, 0], [50, 3]] as const },
    { node: undefined, points: [[0, 1]] as const },
  ];
  await using page = await RenderedPage.open({
    panels: { chart: { curves, most: 2 } },
  });
  assertEquals(page.lines(".chart"), []);
  await page.show({}, { chart: { curves, most: 3 } });
  assertEquals(
    [page.text("figcaption"), page.lines(".chart text")],
    ["Waiting requests: 3 at n1, 1 at all nodes", ["0", "4", "0", "100 ms"]],
  );
  assertEquals(
    ["d", "stroke", "transform"].map((name) => page.attributes(".curve", name)),
    [
      ["M28 102H171V31.5", "M28 78.5"],
      ["#0b7a5e", "#2f55d4"],
      ["translate(0 0)", "translate(0 -1.5)"],
    ],
  );
  assertEquals(
    ["x", "y"].map((name) => page.attributes(".chart text", name)),
    [["23", "23", "28", "314"], ["106", "12", "116", "116"]],
  );
});

Deno.test("send form: a write gets a new value each time, from a client that is free", async () => {
  await using page = await RenderedPage.open({
    run: createRun("lin-kv"),
    frame: { clients: ["c1", "c2", "c3"] },
  });
  await page.click("Details of n1");
  assertEquals(page.lines("form:has(fieldset.stack)"), [
    "Send n1 a request",
    "From<>",
    "Request<write>",
    "key<100>",
    "value<1001>[Send]",
  ]);
  await page.enter("key", "3");
  await page.enter("value", "4");
  await page.click("Send");
  page.frame.waitingClients = [{
    id: "c2",
    node: "n1",
    sinceMs: 0,
    isLost: false,
  }];
  await page.click("Send");
  await page.click("Send");
  assertEquals(page.takeActions(), [{
    kind: "ask",
    client: "c2",
    node: "n1",
    operation: { f: "write", key: 3, value: 4 },
  }, {
    kind: "ask",
    client: "c2",
    node: "n1",
    operation: { f: "write", key: 3, value: 1001 },
  }, {
    kind: "ask",
    client: "c4",
    node: "n1",
    operation: { f: "write", key: 3, value: 1002 },
  }]);
  await page.enter("From", "c3");
  await page.enter("Request", "JSON");
  await page.click("Send");
  await page.enter("Body", "{");
  await page.click("Send");
  assert(page.text("form .error").startsWith("This is not JSON: "));
  assertEquals(page.takeActions(), [{
    kind: "send",
    src: "c3",
    dest: "n1",
    body: { type: "echo", echo: "hello" },
  }]);
  await page.enter("Request", "write");
  await page.show(
    {},
    {
      asked: [{
        number: 0,
        client: "c2",
        node: "n1",
        f: "write",
        askedMs: 0,
        isPassedOn: false,
        outcome: "waits",
        text: "no reply yet",
      }],
    },
  );
  assertEquals(
    page.text("form [role=status]"),
    "c2 asked n1: write, no reply yet [Play]",
  );
});

Deno.test("changes: each kind is described, with what has become of it", async () => {
  await using page = await RenderedPage.open({
    atMs: 30_000,
    run: withChanges(
      { kind: "drop", message: 3, atMs: 1 },
      { kind: "delay", message: 4, ms: 50, step: 2 },
      { kind: "cut", src: "n0", dest: "n1", oneWay: true, atMs: 3 },
      { kind: "mend", src: "n0", dest: "n1", atMs: 4 },
      { kind: "partition", groups: [["n0"]], atMs: 5 },
      { kind: "partition", groups: [["n0", "n1"], ["n2"]], atMs: 5 },
      { kind: "partition", groups: [["n0", "n1", "n2"]], atMs: 6 },
      { kind: "slow", node: "n0", messageMs: 20, atMs: 7 },
      { kind: "slow", node: "n0", messageMs: 0, atMs: 8 },
      { kind: "clock", node: "n0", rate: 2, wallOffsetMs: -500, atMs: 9 },
      { kind: "clock", node: "n0", wallOffsetMs: 1000, atMs: 10 },
      { kind: "clock", node: "n0", atMs: 11 },
      { kind: "send", src: "c1", dest: "n0", body: { type: "x" }, atMs: 12 },
      {
        kind: "ask",
        client: "c1",
        node: "n0",
        operation: { f: "write", key: 1, value: [2] },
        atMs: 13,
      },
      {
        kind: "ask",
        client: "c1",
        node: "n0",
        operation: { f: "read" },
        atMs: 14,
      },
    ),
    panels: {
      changed: ["echo n0 → n1"],
      interventions: [
        { outcome: "done" },
        { outcome: "without effect", why: "it has arrived" },
        { outcome: "to come" },
      ] as never,
      asked: [{ number: 14, text: "got 5" }] as never,
    },
  });
  assertEquals(page.lines(".list > li:not([hidden]) > :first-child"), [
    "[1 ms] drop echo n0 → n1",
    "[step 2] delay message 4 by 50 ms, without effect: it has arrived",
    "[3 ms] cut n0 → n1, not yet",
    "[4 ms] mend n0 – n1",
    "[5 ms] partition: n0, n1 | n2",
    "[6 ms] connect all nodes",
    "[7 ms] slow n0: 20 ms per message",
    "[8 ms] n0 at full speed",
    "[9 ms] clock rate of n0: × 2, wall clock of n0: 0.5 s behind",
    "[10 ms] wall clock of n0: 1 s ahead",
    "[11 ms] clocks of n0: right",
    '[12 ms] c1 sends n0 {"type":"x"}',
    "[13 ms] c1 asks n0: write key 1, [2]",
    "[14 ms] c1 asks n0: read, got 5",
  ]);
  assertEquals(page.attributes(".list > li", "class").slice(0, 3), [
    "done",
    "none",
    "",
  ]);
  assertEquals(page.lines("[aria-labelledby=changes-title] > :not(ol)"), [
    "Changes[Undo the last][Undo all]",
    "At 20.00 s, the time for faults was over: all nodes were started and connected again.",
  ]);
  await page.click("step 2");
  await page.click("3 ms");
  assertEquals(page.takeCalls("seek"), [
    ["seek", { step: 2 }],
    ["seek", {
      atMs: 3,
    }],
  ]);
});

Deno.test("changes: one can be edited, moved in time, or removed", async () => {
  const crash = (node: string, atMs: number) =>
    ({ kind: "crash", node, atMs }) as const;
  await using page = await RenderedPage.open({
    run: withChanges(crash("n0", 10), crash("n1", 20), crash("n2", 30)),
  });
  const edit = async (node: string, field: string, value: string) => {
    await page.click(`Edit: crash ${node}`);
    await page.enter(field, value);
    await page.click("Save");
    return page.lines(".list > li > span:first-child").join(", ");
  };
  assertEquals(
    await edit("n0", "Time", "20"),
    "[20 ms] crash n1, [20 ms] crash n0, [30 ms] crash n2",
  );
  assertEquals(
    await edit("n1", "Time", "40"),
    "[20 ms] crash n0, [30 ms] crash n2, [40 ms] crash n1",
  );
  assertEquals(
    await edit("n0", "The change", '{"kind":"pause","node":"n0"}'),
    "[20 ms] pause n0, [30 ms] crash n2, [40 ms] crash n1",
  );
  await edit("n2", "The change", "{");
  assert(page.text(".list .error").startsWith("This is not JSON: "));
  await page.click("Cancel");
  await page.click("Remove: crash n2");
  assertEquals(model.interventions.value.map(({ atMs }) => atMs), [20, 40]);
  await page.click("Undo all");
  assertEquals(
    page.text("[aria-labelledby=changes-title]"),
    "Changes[Bring them back]",
  );
});

Deno.test("messages: the table, the filter and the selected message", async () => {
  const rows = [
    sampleMessage(1, { type: "appendEntriesReply", fate: "lost", why: "cut" }),
    sampleMessage(2, { src: "c9", fate: "on its way" }),
  ];
  await using page = await RenderedPage.open({
    atMs: 300,
    panels: { messages: { rows, found: 2, all: 3 } },
  });
  page.session.message = (m) =>
    sampleMessage(m, {
      body: m === 1 ? '{"a":[1,2],"b":[{}]}' : "{oops",
      endedMs: m === 1 ? 200 : undefined,
    });
  await page.click("Messages");
  assertEquals([
    page.lines(".fill"),
    page.attributes("td:last-child", "class"),
    page.find("td wbr").nextSibling!.textContent,
  ], [
    [
      "Filter<>",
      "Messages, newest first",
      "sent | from → to | type | state",
      "100 ms | n0 → n1 | [appendEntriesReply] | lost (cut)",
      "100 ms | c9 → n1 | [hello] | on its way",
      "2 of 3 messages. Clients that aren’t in the picture only start the nodes and test them at the end.",
    ],
    ["error", "soft"],
    "Reply",
  ]);
  await page.click("appendEntriesReply");
  assertEquals([
    page.lines(".selected-message"),
    page.lines("tr.selected").length,
    model.menuOpen.value,
  ], [
    [
      "hello n0 → n1 100 ms, arrived [Go to that moment]",
      "{",
      '"a": [ 1, 2 ],',
      '"b": [',
      "{}",
      "]",
      "}",
    ],
    1,
    false,
  ]);
  await page.click("hello", ".messages");
  assertEquals(
    [page.lines(".selected-message"), model.menuOpen.value],
    [[
      "hello n0 → n1 100 ms, arrived",
      "{oops",
    ], true],
  );
  await page.enter("Filter", "n1");
  assertEquals(model.filter.value, "n1");
  await page.show(
    { clients: ["c9"] },
    { messages: { rows, found: 2, all: 2 } },
  );
  assertEquals(page.text(".fill > .soft"), "2 messages");
  for (
    const [all, text] of [
      [0, "No messages yet."],
      [1, "No message contains all of these words."],
    ] as const
  ) {
    await page.show({}, { messages: { rows: [], found: 0, all } });
    assertEquals(page.text(".empty"), text);
  }
});

Deno.test("diagram: keeps the lanes' names and the legend apart, and marks what is selected", async () => {
  const diagram =
    '<svg width="200"><svg data-legend="" height="20"></svg><text data-lane="n0" x="5">n0</text><text data-lane="lin-kv" x="90">lin-kv</text><g data-m="7"></g></svg>';
  await using page = await RenderedPage.open({ frame: { clients: ["c1"] } });
  await page.click("Diagram");
  assertEquals(page.lines(".fill"), [
    "Time runs downwards, but not to scale.",
    "< >with clients",
    "Loading…",
  ]);
  await page.show({}, { diagram: "" });
  assertEquals(
    page.text(".empty"),
    "No messages between nodes. Tick “with clients” to see others.",
  );
  await page.show({}, { diagram });
  assertEquals([
    page.find(".lanes").outerHTML,
    page.find(".drawing").innerHTML,
    page.find(".spacetime .legend").children.length,
  ], [
    '<div class="lanes" aria-hidden="true" style="width: 200px;"><span style="left: 5px;">n0</span><span style="left: 90px;" class="long">lin-kv</span></div>',
    '<svg width="200" style="margin-top: -20px;"><g data-m="7"></g></svg>',
    1,
  ]);
  const arrow = page.find("[data-m]");
  Object.assign(document, {
    elementFromPoint: (x: number, y: number) =>
      x === 7 && y === 0 ? arrow : null,
  });
  await page.fire(".lanes > span", "click", { clientX: 50, clientY: 50 });
  assertEquals(page.lines(".spacetime .selected"), ["n0"]);
  await page.fire(".drawing", "click", { clientX: 0, clientY: 0 });
  assertEquals(
    [
      page.attributes(".spacetime .selected", "data-m"),
      page.lines(".fill > .row"),
    ],
    [["7"], ["hello n0 → n1, arrived", "< >with clients"]],
  );
  model.details.value = sampleMessage(7, { src: "c1" });
  await page.resize(".spacetime", 418, 300);
  assertEquals(
    [page.text(".row > .soft"), model.diagramWidth.value],
    ["hello n0 → n1, arrived", 400],
  );
  page.find(".fill input").click();
  await page.show({}, { diagram: "" });
  assertEquals(page.lines(".fill"), [
    "hello n0 → n1, arrived",
    "<x>with clients",
    "No messages yet.",
  ]);
});

Deno.test("Raft logs: show each node's entries, and list conflicts first", async () => {
  const entry = (index: number, term: number, isAgain = false) => ({
    index,
    term,
    isAgain,
    text: `write ${index}`,
  });
  const log = (
    node: string,
    role: string,
    commitIndex: number,
    snapshotIndex: number,
    ...entries: ReturnType<typeof entry>[]
  ) =>
    ({
      node,
      role,
      term: 2,
      commitIndex,
      snapshotIndex,
      entries,
      lastIndex: entries.at(-1)?.index ?? 0,
    }) as never;
  await using page = await RenderedPage.open({
    run: RAFT_DEMO,
    panels: { logs: [log("n0", "leader", 0, 0)] },
  });
  await page.click("Raft logs");
  assertEquals(page.text("#tab-panel"), "The logs are still empty.");
  await page.show(
    {},
    {
      logs: [
        log("n0", "leader", 2, 1, entry(2, 2), entry(3, 2, true)),
        log("n1", "down", 0, 0, entry(1, 1), entry(2, 1)),
        log("n2", "follower", 1, 0, entry(1, 1), entry(2, 2)),
      ],
    },
  );
  const short = (lines: string[]) =>
    lines.map((line) => line.replaceAll("not known to be committed", "?"));
  assertEquals(short(page.lines("#tab-panel :is(table, ul)")), [
    "The end of each node's log: the terms of its entries",
    "node | 1 | 2 | 3",
    "n0 leader | term 2 | 2 of 3 committed | | 2 | 2?",
    "n1 down | term 2 | on its disk | 1? | 1? |",
    "n2 follower | term 2 | 1 of 2 committed | 1 | 2? |",
    "1 committed entry of term 1",
    "1? ?",
    "replaced by a snapshot",
    "What the entries say, conflicts first",
    "index | term | entry",
    "2 | 2 | write 2 | in the log of n0 and n2",
    "2 | 1? | write 2 | in the log of n1",
    "3 | 2? | write 3 | sent again, and counts only once",
    "1 | 1 | write 1",
  ]);
  assertEquals(
    [
      page.attributes(".logs tbody tr", "class"),
      page.attributes(".logs td", "class").join(),
      page.attributes("caption", "class"),
    ],
    [["", "down", ""], "compacted,,,,,,,,", ["hidden", "soft"]],
  );
});

Deno.test("log: marks Gyre's own lines", async () => {
  const line = (isOwn: boolean) =>
    ({
      atMs: 5,
      node: "n0",
      level: "info",
      text: "hi",
      isOwn,
      line: isOwn ? 3 : undefined,
    }) as const;
  await using page = await RenderedPage.open({ panels: { log: [] } });
  await page.click("Log");
  assertEquals(
    page.text("#tab-panel"),
    "Nothing yet. console.log in your JavaScript or TypeScript writes here.",
  );
  await page.show({}, { log: [line(true), line(false)] });
  assertEquals(
    [page.lines(".log"), page.attributes(".log li", "class")],
    [["5 ms n0 line 3: hi", "5 ms n0 Gyre: hi"], ["info own", "info"]],
  );
});

Deno.test("Raft's rules: changing them repeats the run with the same changes", async () => {
  const interventions = [
    { kind: "drop", message: 1, atMs: 1 },
    { kind: "crash", node: "n0", atMs: 2 },
  ] as const;
  await using page = await RenderedPage.open({
    run: { ...RAFT_DEMO, options: { ...RAFT_DEMO.options, interventions } },
  });
  const toggle = async () => {
    page.find(".rules input").click();
    await page.update();
    const [, loaded, moment] = page.takeCalls("load")[0] as [
      string,
      typeof RAFT_DEMO,
      object,
    ];
    return [
      loaded.hasPlainElections,
      loaded.options.interventions,
      moment,
      page.text(".running"),
    ];
  };
  assertEquals(await toggle(), [
    true,
    [{ ...interventions[0], message: 2 }, interventions[1]],
    { atMs: 100 },
    "key-value requests, 5 nodes, the paper’s elections: Gyre’s own code",
  ]);
  assertEquals(await toggle(), [
    undefined,
    interventions,
    { atMs: 100 },
    "key-value requests, 5 nodes: Gyre’s own code",
  ]);
});

Deno.test("messages: indenting a body leaves its strings as they are", async () => {
  await using page = await RenderedPage.open();
  await page.click("Messages");
  const body = { a: "[1  2]", b: "[", c: "]", d: ["x  y", '"]'] };
  model.details.value = sampleMessage(1, { body: JSON.stringify(body) });
  await page.update();
  assertEquals(page.find(".selected-message pre").textContent.split("\n"), [
    "{",
    '  "a": "[1  2]",',
    '  "b": "[",',
    '  "c": "]",',
    '  "d": [ "x  y", "\\"]" ]',
    "}",
  ]);
});

Deno.test("clocks: the form accepts the rate of a random drift", async () => {
  await using page = await RenderedPage.open({
    frame: { nodes: sampleNodes({ rate: 1.037 }) },
  });
  await page.click("Details of n0");
  await page.enter("Rate", "1.037");
  assert(page.find("fieldset.row input").checkValidity());
});

Deno.test("send: a field for a number refuses other text", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO });
  await page.click("Details of n1");
  const accepted = [];
  for (const text of ["7", "-1.5", "x", "1,5"]) {
    await page.enter("key", text);
    if (page.find("fieldset.stack input").checkValidity()) accepted.push(text);
  }
  assertEquals(accepted, ["7", "-1.5"]);
});

Deno.test("result: a node may show an alert without a text", async () => {
  await using page = await RenderedPage.open({
    frame: { nodes: sampleNodes({ alert: true }) },
  });
  assertEquals(page.text(".result > p"), "! n0: alert");
});

Deno.test("tabs: only the chosen one is a stop for Tab, names the panel, and gets the focus from a key", async () => {
  await using page = await RenderedPage.open({ view: Panel });
  const prevented: string[] = [];
  for (const key of ["x", "ArrowRight"]) {
    await page.fire(".tabs", "keydown", {
      key,
      preventDefault: () => prevented.push(key),
    });
  }
  assertEquals(prevented, ["ArrowRight"]);
  assertEquals(
    page.attributes("[role=tab]", "tabindex").join(),
    "-1,0,-1,-1,-1",
  );
  assertEquals(
    [
      document.activeElement!.id,
      ...page.attributes("#tab-panel", "aria-labelledby"),
    ],
    ["tab-messages", "tab-messages"],
  );
  model.textFrame.value = undefined;
  await page.update();
  assertEquals(page.text("#tab-panel"), "…");
});

Deno.test("result: each outcome has a name for screen readers, and each built-in check a requirement", async () => {
  const names = ["succeeded", "set", "counter", "unique-ids", "echo"];
  const verdicts = [
    ...names.map((name) => verdict(name, "holds")),
    verdict("a", "unknown"),
    verdict("b", "broken"),
  ];
  await using page = await RenderedPage.open({
    view: Panel,
    frame: { clients: ["c1"] },
    panels: { verdicts },
  });
  assertEquals(page.lines(".verdicts .holds"), [
    "✓succeeded: each kind of request works at least once",
    "✓set: in the end, each node has all values",
    "✓counter: in the end, each node has the right sum",
    "✓unique-ids: no id is handed out twice",
    "✓echo: each reply repeats its request",
    "✓leaks: no node waits for minutes for a lost reply",
  ]);
  assertEquals(page.attributes(".sign", "aria-label").slice(4, 7), [
    "passes so far",
    "not decided yet",
    "failed",
  ]);
});

Deno.test("result: Raft lacks no majority while it starts, and its timeouts need no comment", async () => {
  const starting = { state: "starting" } as const;
  await using page = await RenderedPage.open({
    view: Panel,
    run: RAFT_DEMO,
    frame: {
      nodes: sampleNodes(starting, starting, { counts: counts({ reaped: 1 }) }),
    },
  });
  assertEquals(
    page.text(".result > :is(p, div)"),
    "✓ No check has failed so far.",
  );
});

Deno.test("hash: it shows that it is being computed, and the command line can't check the user's code", async () => {
  await using page = await RenderedPage.open({ view: TraceHash, run: OWN });
  page.session.hash = () => Promise.withResolvers().promise;
  await page.click("Trace hash");
  assertEquals(
    page.text("#app"),
    "[Trace hash]…The command line doesn’t run code from links.",
  );
});

Deno.test("overview: the Raft demo has an introduction, which gives way to a node, and neither counters nor a chart", async () => {
  await using page = await RenderedPage.open({
    view: Panel,
    run: RAFT_DEMO,
    panels: { chart: { curves: [], most: 3 } },
  });
  assertEquals(page.lines("h2, .nodes thead, .chart"), [
    "node | state | group",
    "What is this?",
  ]);
  await page.click("Details of n0");
  assertEquals(page.lines("h2, .facts"), ["Node n0"]);
  await page.click("Hide the details of n0");
  assertEquals(page.lines("h2"), ["What is this?"]);
  await run.begin(ECHO);
  await page.update();
  assertEquals(page.lines("h2, .rules"), []);
  assertEquals(page.attributes(".chart svg", "viewBox"), ["0 0 320 120"]);
  assertEquals(page.attributes(".chart svg", "aria-label"), ["3 at most"]);
  assertEquals(page.attributes(".nodes th[title]", "title"), [
    "Requests without a reply yet",
    "Requests without a reply in time",
    "Nodes in different groups can’t reach each other",
  ]);
});

Deno.test("Raft's rules: they scroll into view when the user opens them, and a playing run goes on with the others", async () => {
  await using page = await RenderedPage.open({ view: Panel, run: RAFT_DEMO });
  await page.fire(".rules", "toggle");
  assertEquals(page.scrolledTo.map(({ className }) => className), ["rules"]);
  await run.togglePlay();
  const { length } = page.history;
  page.find(".rules input").click();
  await page.update();
  page.scrolledTo.length = 0;
  await page.fire(".rules", "toggle");
  assertEquals(
    [
      model.playing.value,
      page.find(".rules").hasAttribute("open"),
      page.scrolledTo.length,
      page.history.length,
    ],
    [true, true, 0, length + 1],
  );
  await run.begin({ workload: RAFT_DEMO.workload, options: RAFT_DEMO.options });
  await page.update();
  assertEquals(page.lines(".rules"), [], "a run with random disturbances");
});

Deno.test("send form: each request becomes its operation, with the values of its fields", () => {
  const operations = (workload: string) =>
    requestsOf(workload).map(({ f, fields, operation }) => {
      const values = Object.fromEntries(
        fields.map(({ name, value = "7" }) => [name, value]),
      );
      const { f: sentName, ...sent } = operation(values);
      assertEquals(sentName, f);
      const form = fields.map(({ name, kind }) => `${name}: ${kind}`).join(
        ", ",
      );
      return `${f}(${form}) ${JSON.stringify(sent).replaceAll('"', "'")}`;
    });
  assertEquals([...new Set(WORKLOADS.flatMap(operations))].sort(), [
    "add(delta: number) {'value':1}",
    "add(element: number) {'value':7}",
    "add(message: number) {'value':7}",
    "cas(key: number, from: number, to: number) {'key':100,'value':[1,2]}",
    "commit(key: text, offset: number) {'value':{'mine':0}}",
    "committed(key: text) {'value':['mine']}",
    "echo(echo: text) {'value':'hello'}",
    "fire(target: node, type: text) {'value':{'target':'n1','payload':{'type':'echo','echo':'by hand'}}}",
    "generate() {}",
    "pending() {'key':'pending'}",
    "poll(key: text, from: number) {'value':{'mine':0}}",
    "read() {}",
    "read(key: number) {'key':100}",
    "send(key: text, msg: number) {'key':'mine','value':7}",
    "txn(read: number, append to: number, value: number) {'value':[['r',100,null],['append',100,7]]}",
    "txn(read: number, write: number, value: number) {'value':[['r',100,null],['w',100,7]]}",
    "write(key: number, value: number) {'key':100,'value':7}",
  ]);
  assertEquals(WORKLOADS.filter((name) => requestsOf(name).length === 0), []);
  assertEquals(operations("g-counter"), operations("pn-counter"));
  assertEquals(requestsOf("unknown"), []);
});

Deno.test("send form: a new value has more digits than the clients' own, and only requests use values up", () => {
  assertEquals([1, 249, 250].map((operations) => newValue(operations, [])), [
    "1001",
    "1001",
    "10001",
  ]);
  assertEquals(newValue(1, [{ kind: "drop", message: 1001 }]), "1001");
});

Deno.test("send form: a field for a node offers all nodes and an unknown one, and a text needn't be a number", async () => {
  await using page = await RenderedPage.open({
    view: Panel,
    run: createRun("callbacks"),
    frame: { clients: ["c1"] },
  });
  await page.click("Details of n0");
  assertEquals(
    page.lines("fieldset.stack option").join(),
    "a free client,c1,fire,echo,pending,JSON,n0,n1,n2,nobody",
  );
  assertEquals(page.attributes("fieldset.stack input", "inputmode"), ["text"]);
  await page.enter("target", "nobody");
  await page.click("Send");
  assertEquals(page.takeActions(), [{
    kind: "ask",
    client: "c1",
    node: "n0",
    operation: {
      f: "fire",
      value: { target: "nobody", payload: { type: "echo", echo: "by hand" } },
    },
  }]);
  const asked = [
    { client: "c1", node: "n0", f: "fire", text: "done", outcome: "answered" },
    { node: "n1" },
  ];
  await page.show({}, { asked: asked as never });
  assertEquals(page.text("form [role=status]"), "c1 asked n0: fire, done");
});

Deno.test("changes: there is no list without any, and the last one can be undone", async () => {
  await using page = await RenderedPage.open({ view: Changes, atMs: 20_000 });
  assertEquals(page.lines("#app"), []);
  model.interventions.value = [
    { kind: "deliver", message: 1, atMs: 1 },
    { kind: "duplicate", message: 2, ms: 5, atMs: 2 },
  ];
  await page.update();
  assertEquals(page.lines("li > :first-child, p"), [
    "[1 ms] deliver message 1",
    "[2 ms] duplicate message 2",
  ]);
  await page.click("Undo the last");
  assertEquals(page.lines("li > :first-child"), ["[1 ms] deliver message 1"]);
});

Deno.test("changes: an edit keeps the step and the place unless the time changes, and a refused one stays open", async () => {
  const crash = { kind: "crash", node: "n0" } as const;
  const restart = { kind: "restart", node: "n1", atMs: 10 } as const;
  const pause = '{"kind":"pause","node":"n0"}';
  for (const moment of [{ step: 3 }, { step: 3, atMs: 10 }]) {
    await using page = await RenderedPage.open({
      view: Changes,
      run: withChanges({ ...crash, ...moment }, restart),
    });
    await page.click("Edit: crash n0");
    assertEquals(page.lines("form label"), [
      `Time, ms<${moment.atMs ?? ""}>`,
      `The change as JSON<${JSON.stringify(crash)}>`,
    ]);
    await page.enter("The change", pause);
    await page.click("Save");
    assertEquals(
      JSON.stringify(model.interventions.value),
      JSON.stringify([{ ...moment, ...JSON.parse(pause) }, restart]),
    );
    page.session.load = failWith({ message: "No such node" });
    await page.click("Edit: pause n0");
    await page.click("Save");
    assertEquals(page.lines("form .row"), ["[Save][Cancel]"]);
  }
});

Deno.test("messages: a garbled one is an error, an ended one leads to its moment, and Raft's types are explained", async () => {
  const rows = [sampleMessage(1, { fate: "garbled" })];
  await using page = await RenderedPage.open({
    view: Panel,
    run: RAFT_DEMO,
    atMs: 200,
    panels: { messages: { rows, found: 1, all: 1 }, types: ["hello"] },
  });
  await page.click("Messages");
  assertEquals(page.attributes("td:last-child", "class"), ["error"]);
  assertEquals(page.attributes("[type=search]", "placeholder"), [
    "Words to find, such as: n1 lost",
  ]);
  assertEquals(
    page.lines(".facts").filter((line) => !/^\w+ \| .+[.?]$/.test(line)),
    [],
  );
  assertEquals(page.lines("dt"), [
    "appendEntries",
    "requestVote",
    "preVote",
    "raft_request",
  ]);
  await page.click("hello, message 1, n0 → n1");
  assertEquals(page.lines(".selected-message button"), []);
  await page.show({ nowMs: 201 });
  await page.click("Go to that moment");
  assertEquals(page.takeCalls("seek"), [["seek", { atMs: 150 }]]);
  await page.enter("Filter", "n1");
  assertEquals(page.takeCalls("panels").length, 1);
});

Deno.test("messages: a recording has its own example for the filter, and no hidden clients", async () => {
  const rows = [sampleMessage(1, { src: "c9" })];
  await using page = await RenderedPage.open({
    view: Panel,
    frame: {
      recorded: { hasPeers: true, hasLog: false, senders: {}, blamed: [] },
    },
    panels: { messages: { rows, found: 1, all: 1 }, types: ["hello"] },
  });
  await page.click("Messages");
  assertEquals(page.attributes("[type=search]", "placeholder"), [
    "Search the whole run, such as: hello",
  ]);
  assertEquals(page.text(".fill > .soft"), "1 message");
});

Deno.test("diagram: it scrolls to a selected arrow, unless all of it is visible below the lanes' names", async () => {
  await using page = await RenderedPage.open({
    view: Panel,
    panels: { diagram: '<svg><g data-m="7"></g></svg>' },
  });
  await page.click("Diagram");
  assertEquals(page.lines(".empty"), []);
  const box = page.find(".spacetime");
  Object.assign(box, {
    getBoundingClientRect: () => ({ top: 100, bottom: 300, height: 200 }),
  });
  const scrolled = [];
  for (const [top, bottom] of [[130, 300], [129, 200], [250, 301]]) {
    Object.assign(page.find("[data-m]"), {
      getBoundingClientRect: () => ({ top, bottom }),
    });
    box.scrollTop = 1000;
    model.select({ kind: "message", m: 7 });
    await page.update();
    scrolled.push(box.scrollTop - 1000);
  }
  assertEquals(scrolled, [0, -71, 50]);
});

Deno.test("diagram: a click hits an arrow up to 7 px away in each direction", async () => {
  await using page = await RenderedPage.open({
    view: Panel,
    panels: { diagram: '<svg><g data-m="7"></g></svg>' },
  });
  await page.click("Diagram");
  const arrow = page.find("[data-m]");
  Object.assign(document, {
    elementFromPoint: (x: number, y: number) =>
      x === 50 && y === 50 ? arrow : null,
  });
  const hits = [];
  for (
    const [clientX, clientY] of [
      [43, 50],
      [57, 50],
      [50, 43],
      [50, 57],
      [50, 58],
    ]
  ) {
    model.select(undefined);
    await page.fire(".drawing", "click", { clientX, clientY });
    hits.push(model.selected.value !== undefined);
  }
  assertEquals(hits, [true, true, true, true, false]);
});

Deno.test("diagram: the worker draws it again for a new width, or with clients", async () => {
  await using page = await RenderedPage.open({ view: Panel });
  await page.click("Diagram");
  page.takeCalls();
  await page.resize(".spacetime", 418, 300);
  await page.resize(".spacetime", 418, 200);
  page.find(".fill input").click();
  await page.update();
  assertEquals(
    page.takeCalls("panels").map(([, query]) => (query as PanelQuery).drawing),
    [
      { most: 120, width: 400, clients: false },
      { most: 120, width: 400, clients: true },
    ],
  );
});

Deno.test("Raft logs: a long log shows its end, and a request from below brings the table into view", async () => {
  const entries = [1, 99].map((index) => ({
    index,
    term: 1,
    text: `write ${index}`,
  }));
  const log = {
    node: "n0",
    role: "starting",
    term: 1,
    commitIndex: 0,
    snapshotIndex: 0,
    lastIndex: 99,
    entries,
  };
  const empty = { ...log, node: "n1", lastIndex: 0, entries: [] };
  await using page = await RenderedPage.open({
    view: Panel,
    run: RAFT_DEMO,
    panels: { logs: [log, empty] as never },
  });
  await page.click("Raft logs");
  const headings = page.lines(".logs thead th");
  assertEquals(
    [headings[0], headings.length - 1, headings.at(-1)],
    ["← scroll for more", MAX_SNAPSHOT_ENTRIES, "99"],
  );
  assertEquals(page.lines(".logs tbody th"), [
    "n0 starting | term 1 | on its disk",
    "n1 starting",
  ]);
  assertEquals(page.lines(".entries .body, .compacted, form"), ["write 99"]);
  assertEquals(page.attributes(".entries caption", "class"), ["hidden"]);
  assertEquals(page.attributes(".legend .entry", "class"), [
    "entry committed",
    "entry",
  ]);
  assertEquals(page.attributes(".logs .entry", "style"), [
    "--rim: #2f55d4; --tint: #dbe4ff;",
  ]);
  model.select({ kind: "node", id: "n1" });
  await page.update();
  await page.click("Send");
  assert(page.scrolledTo.at(-1)?.contains(page.find(".logs")));
});

Deno.test("log: a full one says that earlier lines are missing", async () => {
  const line = {
    atMs: 5,
    node: "n0",
    level: "info",
    text: "hi",
    isOwn: false,
    line: undefined,
  } as const;
  const log = [
    { ...line, isOwn: true },
    ...Array(MAX_LOG_LINES - 1).fill(line),
  ];
  await using page = await RenderedPage.open({
    view: () => h(Log, { lines: log, isOwnOnly: true }),
  });
  assertEquals(page.lines(".log"), [
    "Only the latest lines are here. Go back in time to see earlier ones.",
    "5 ms n0 hi",
  ]);
});
