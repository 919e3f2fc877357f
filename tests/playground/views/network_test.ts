/** The picture of the network: nodes, boxes, menus and the legend. */
import { assert, assertEquals } from "@std/assert";
import { MAX_RINGS } from "../../../playground/frame.ts";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { withBreakableFields } from "../../../playground/views/unbroken.ts";
import { countsOf } from "../../../playground/worker/node_view.ts";
import { replaced } from "../../support/replaced.ts";
import {
  cutsBetween,
  sampleFlying,
  sampleMessage,
  sampleNodes,
} from "../sample_frames.ts";
import { model, run } from "../state/fake_page.ts";
import { pointed, RenderedPage, stage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded these modules with the globals that they need.
const { Bubble } = await import("../../../playground/views/bubble.tsx");
const { Stage } = await import("../../../playground/views/network.tsx");
const { objectAt } = await import("../../../playground/views/object_at.ts");

const LEADER = { role: "leader", term: 2 };
const FOLLOWER = { role: "follower", term: 2 };
const FLYING = [{
  ...sampleFlying(7, "hello", "n0", "n1"),
  sentMs: 0,
  arrivesMs: 200,
}];

/** Returns the pointer's position halfway between two nodes. */
function between(a: string, b: string) {
  const [from, to] = [a, b].map((id) => stage.layout.value.places.get(id)!);
  return { clientX: (from!.x + to!.x) / 2, clientY: (from!.y + to!.y) / 2 };
}

Deno.test("network: a node's labels say its state, role, clocks and group", async () => {
  await using page = await RenderedPage.open({
    frame: {
      nodes: sampleNodes(
        { ...LEADER, shown: "has 3", timers: [] },
        {
          ...FOLLOWER,
          state: "slow",
          unread: 2,
          rate: 2,
          wallAheadMs: -1500,
          pending: 3,
        },
        {
          ...LEADER,
          state: "down",
          wallAheadMs: 1000,
          counts: { ...countsOf(undefined), reaped: 1 },
        },
      ),
    },
  });
  assertEquals(page.attributes(".thing.node", "aria-label"), [
    "n0, up, leader · term 2, has 3",
    "n1, slow, slow: 2 unread, follower · term 2, clock × 2, wall clock −1.5 s",
    "n2, down, wall clock +1 s",
  ]);
  assertEquals(page.attributes(".thing.node", "class"), [
    "thing node leader",
    "thing node",
    "thing node",
  ]);
  assertEquals(
    page.attributes(".thing.node", "style")[0],
    "left: 300px; top: 76.7px; width: 72px; height: 72px; --reach: 0px;",
  );
  assertEquals(page.attributes(".labels", "style"), [
    "left: 300px; top: 125.7px; max-width: 600px;",
    "left: 465.4px; top: 422.2px; max-width: 269.1px;",
    "left: 134.5px; top: 413.2px; max-width: 269.1px;",
  ]);
  assertEquals(
    page.attributes(".labels > span", "class").join(),
    "term,plain,plain,term,plain,plain,bad,plain",
  );
  assertEquals(page.attributes(".labels > span", "style").slice(0, 2), [
    "color: #0b7a5e;",
    "",
  ]);
  await page.show({ cuts: cutsBetween("n0", "n1", "n2") });
  assertEquals(page.attributes(".thing.node", "aria-label"), [
    "n0, up, leader · term 2, has 3 · group A",
    "n1, slow, slow: 2 unread, follower · term 2, clock × 2, wall clock −1.5 s, group B",
    "n2, down, wall clock +1 s, group B",
  ]);
  await page.resize(".stage", 450.4, 200);
  assertEquals(page.attributes(".thing.node", "aria-label"), [
    "n0, up, leader, term 2, has 3, group A",
    "n1, slow, slow: 2 unread, term 2, clock × 2, wall clock −1.5 s, group B",
    "n2, down, wall clock +1 s, group B",
  ]);
  await page.resize(".stage", 300, 120);
  assertEquals(page.attributes(".thing.node", "aria-label"), [
    "n0, up, leader, has 3, group A",
    "n1, slow, slow: 2 unread, clock × 2, wall clock −1.5 s, group B",
    "n2, down, wall clock +1 s, group B",
  ]);
  await page.show({
    cuts: [],
    nodes: sampleNodes(...Array(20).fill({ shown: "x" })),
  });
  assertEquals(
    [page.lines(".labels"), page.find(".thing.node").className],
    [[], "thing node tiny"],
  );
});

Deno.test("network: boxes show what clients wait for, and what a store holds", async () => {
  const waiting = (id: string, sinceMs: number, isLost = false) => ({
    id,
    node: "n1",
    sinceMs,
    isLost,
  });
  await using page = await RenderedPage.open({
    atMs: 500,
    frame: {
      clients: ["c1"],
      services: ["lin-kv"],
      waitingClients: [waiting("c1", 100, true)],
      stored: { store: "lin-kv", key: "k", value: 4 },
    },
  });
  const boxes = () => [
    page.lines("span.thing"),
    page.attributes("span.thing", "class"),
  ];
  assertEquals(boxes(), [
    ["client c1 waits for n1, which has restarted", "lin-kv | k = 4"],
    ["thing client waits", "thing service"],
  ]);
  await page.show({
    clients: ["c1", "c2", "c3"],
    services: [],
    unanswered: ["c3"],
    waitingClients: [waiting("c1", 100), waiting("c2", 101)],
  });
  assertEquals(boxes(), [
    ["c1", "c2", "c3✗"],
    ["thing client waits", "thing client", "thing client silent"],
  ]);
  assertEquals(page.lines(".legend"), [
    "message",
    "reply",
    "client ↔ any node",
    "c1 a client waits",
    "c1✗ got no reply",
  ]);
  model.interventions.value = [
    { kind: "ask", client: "c2", node: "n1", operation: { f: "read" } },
    { kind: "ask", client: "c9", node: "n2", operation: { f: "read" } },
    { kind: "send", src: "c9", dest: "n0", body: { type: "x" } },
    { kind: "send", src: "c8", dest: "n0", body: { type: "x" } },
  ];
  await page.update();
  assertEquals(
    [page.lines(".waits.thing"), stage.things.value.homes],
    [[
      "c1",
      "c2 waits for n1",
    ], { c9: "n2", c8: "n0" }],
  );
});

Deno.test("legend: explains the pile once a node has had one", async () => {
  await using page = await RenderedPage.open();
  const counts = { ...countsOf(undefined), replied: 1 };
  const explains = [];
  for (const pending of [MAX_RINGS, MAX_RINGS + 1, 0]) {
    await page.show({ nodes: sampleNodes({ counts, pending }, {}, {}) });
    explains.push(page.lines(".legend").includes("more requests"));
  }
  assertEquals(explains, [false, true, true]);
});

Deno.test("legend: explains only what the run has shown", async () => {
  await using page = await RenderedPage.open();
  const legend = () => page.lines(".legend").join("; ");
  assertEquals(legend(), "message; reply");
  const nodeTypes = ["cas", "b", "c", "d", "e", "f"];
  await page.show(
    {
      nodes: sampleNodes(
        { counts: { ...countsOf(undefined), replied: 1 } },
        {},
        {},
      ),
      flying: [{ ...FLYING[0]!, error: "failed" }],
      cuts: cutsBetween("n0", "n1"),
    },
    { nodeTypes, types: nodeTypes, hasLosses: true },
  );
  assertEquals(
    legend(),
    "cas (compare and set); b; c; d; e; reply; error; ✕ lost; will be lost; ┃ cut line: a partition between two nodes; request waiting; answered; timed out",
  );
  const timer = { sinceMs: 0, untilMs: 1 };
  await page.show({
    nodes: sampleNodes(
      { role: "pre-candidate", term: 1, timers: [timer] },
      {},
      {},
    ),
    flying: [],
    services: ["seq-kv"],
    cuts: cutsBetween("n0", "n1", "n2"),
  });
  assertEquals(
    legend(),
    "message; reply; error; ✕ lost; will be lost; ┆ partition: clients and seq-kv still reach all nodes; one colour per term; time until an election; wants to lead",
  );
  await page.show(
    { cuts: [], nodes: sampleNodes({ timers: [timer] }) },
    { nodeTypes: ["b"], hasLosses: false },
  );
  assertEquals(legend(), "b; reply; error; timer");
  await page.show({
    nodes: sampleNodes({ timers: [{ ...timer, isRequest: true }] }),
  });
  await page.click("Dark colours");
  assertEquals(
    [legend(), page.attributes(".legend span", "style")],
    ["b; reply; error; request waiting", [
      "--of: #d2b263;",
      "--of: #98a2b3;",
      "--of: #ff7b72;",
      "--of: #91a7ff;",
    ]],
  );
});

Deno.test("menu: a node's entries follow its state and its group", async () => {
  await using page = await RenderedPage.open();
  await page.click("n1");
  assertEquals(
    page.text(".menu"),
    "n1 [Crash][Cut off][Pause][Slow down][Cut the line to…][Send a request…]",
  );
  assertEquals(page.attributes(".menu", "style"), [
    "left: 515.4px; top: 363.2px;",
  ]);
  for (const name of ["Crash", "Cut off", "Pause", "Slow down"]) {
    await page.click(name, ".menu");
    assertEquals(page.lines(".menu"), []);
    await page.click("n1");
  }
  assertEquals(page.takeActions(), [
    { kind: "crash", node: "n1" },
    { kind: "partition", groups: [["n0", "n2"], ["n1"]] },
    { kind: "pause", node: "n1" },
    { kind: "slow", node: "n1", messageMs: 200, callbackMs: 20 },
  ]);
  const actions = [];
  for (
    const [state, name] of [
      ["down", "Restart"],
      ["paused", "Resume"],
      ["slow", "Full speed"],
    ] as const
  ) {
    await page.show({ nodes: sampleNodes({}, { state }, {}) });
    actions.push(page.text(".menu"));
    await page.click(name, ".menu");
    actions.push(...page.takeActions());
    await page.click("n1");
  }
  assertEquals(actions, [
    "n1 down[Restart][Cut off][Cut the line to…][Send a request…]",
    { kind: "restart", node: "n1" },
    "n1 paused[Crash][Cut off][Resume][Slow down][Cut the line to…][Send a request…]",
    { kind: "resume", node: "n1" },
    "n1 slow[Crash][Cut off][Pause][Full speed][Cut the line to…][Send a request…]",
    { kind: "slow", node: "n1", messageMs: 0 },
  ]);
  await page.show({
    nodes: sampleNodes({}, {}, {}),
    cuts: cutsBetween("n1", "n0", "n2"),
  });
  assertEquals(
    page.text(".menu"),
    "n1 [Crash][Reconnect all][Pause][Slow down][Cut the line to…][Send a request…]",
  );
  await page.click("Reconnect all");
  await page.click("n0");
  assertEquals(
    page.text(".menu"),
    "n0 [Crash][Reconnect all][Move to group B][Cut off][Pause][Slow down][Cut the line to…][Send a request…]",
  );
  await page.click("Move to group B");
  assertEquals(page.takeActions(), [
    { kind: "partition", groups: [["n0", "n1", "n2"]] },
    { kind: "partition", groups: [["n2"], ["n0", "n1"]] },
  ]);
});

Deno.test("menu: a Raft follower can be made to time out first", async () => {
  await using page = await RenderedPage.open({
    run: RAFT_DEMO,
    frame: {
      nodes: sampleNodes(LEADER, FOLLOWER, { role: "follower", rate: 2 }),
    },
  });
  await page.click("n0");
  assertEquals(
    page.text(".menu"),
    "n0 leader, term 2[Crash][Cut off][Pause][Slow down][Cut the line to…][Send a request…]",
  );
  await page.click("n1");
  await page.click("Make it time out first");
  await page.click("n2");
  assertEquals(page.text(".menu p"), "n2 follower");
  await page.click("Normal timeouts");
  assertEquals(page.takeActions(), [
    { kind: "clock", node: "n1", rate: 2 },
    { kind: "clock", node: "n2", rate: 1 },
  ]);
});

Deno.test("menu: a body gets spaces between its fields, but none inside its strings", () => {
  assertEquals(
    withBreakableFields('{"a":"1,","b":"\\",","c":[1,2]}'),
    '{"a":"1,", "b":"\\",", "c":[1,2]}',
  );
});

Deno.test("menu: without a focused entry, the arrow keys go to its ends", async () => {
  await using page = await RenderedPage.open();
  await page.click("n0");
  const focused = [];
  for (const key of ["ArrowUp", "ArrowDown"]) {
    (document.activeElement as HTMLElement).blur();
    await page.fire(".menu", "keydown", { key });
    focused.push(document.activeElement!.textContent);
  }
  assertEquals(focused, ["Send a request…", "Crash"]);
});

Deno.test("menu: its arrow keys don't scroll the page", async () => {
  await using page = await RenderedPage.open();
  await page.click("n0");
  const prevented: string[] = [];
  for (const key of ["ArrowDown", "Tab"]) {
    const preventDefault = () => prevented.push(key);
    await page.fire(".menu", "keydown", { key, preventDefault });
  }
  assertEquals(prevented, ["ArrowDown"]);
});

Deno.test("menu: the arrow keys move through it, and a second click or one elsewhere closes it", async () => {
  await using page = await RenderedPage.open();
  await page.click("n0");
  const focused = [document.activeElement!.textContent];
  for (const key of ["ArrowUp", "ArrowDown", "ArrowDown", "a"]) {
    await page.fire(".menu", "keydown", { key });
    focused.push(document.activeElement!.textContent);
  }
  assertEquals(focused, [
    "Crash",
    "Send a request…",
    "Crash",
    "Cut off",
    "Cut off",
  ]);
  await page.click("n0");
  assertEquals([page.lines(".menu"), model.selected.value], [[], undefined]);
  await page.click("n0");
  await page.fire(".player", "click");
  assertEquals(page.lines(".menu"), []);
});

Deno.test("menu: a request is sent from the overview, unless the Raft logs are open, which also have the form", async () => {
  await using page = await RenderedPage.open({ run: RAFT_DEMO });
  const opened = [];
  for (const tab of ["logs", "messages"] as const) {
    model.select(undefined);
    model.tab.value = tab;
    await page.click("n0");
    await page.click("Send a request…");
    opened.push(model.tab.value);
  }
  assertEquals(opened, ["logs", "nodes"]);
  assertEquals(page.scrolledTo.at(-1)?.id, "node-title");
});

Deno.test("menu: a link is cut or restored in one direction or both", async () => {
  await using page = await RenderedPage.open({
    frame: { cuts: [{ src: "n0", dest: "n1" }] },
  });
  const open = async () => {
    await page.fire("canvas", "pointerdown", between("n0", "n1"));
    await page.fire("canvas", "click");
  };
  await open();
  assertEquals(
    [page.text(".menu"), page.attributes(".menu", "style"), page.picture.link],
    ["n0 – n1 [Cut][Restore n0 → n1][Cut n1 → n0]", [
      "left: 396.7px; top: 220px;",
    ], { kind: "link", src: "n0", dest: "n1" }],
  );
  for (const name of ["Cut", "Restore n0 → n1", "Cut n1 → n0"]) {
    await page.click(name, ".menu");
    await open();
  }
  assertEquals(page.takeActions(), [
    { kind: "cut", src: "n0", dest: "n1" },
    { kind: "mend", src: "n0", dest: "n1", oneWay: true },
    { kind: "cut", src: "n1", dest: "n0", oneWay: true },
  ]);
  await page.show({ cuts: cutsBetween("n0", "n1") });
  await page.click("Restore", ".menu");
  assertEquals(page.takeActions(), [{ kind: "mend", src: "n0", dest: "n1" }]);
  await page.click("n2");
  await page.click("Cut the line to…");
  assertEquals(page.text(".menu"), "n2 [n2 – n0][n2 – n1][Send a request…]");
  await page.click("n2 – n0");
  assertEquals(page.text(".menu p"), "n2 – n0");
});

Deno.test("menu: a message on its way can be changed, and pointing at it shows its body", async () => {
  await using page = await RenderedPage.open({
    run: RAFT_DEMO,
    frame: { flying: FLYING },
  });
  page.session.message = (m) =>
    sampleMessage(m, { body: '{"from":"n0/a","preVote":false,"a":1,"b":2}' });
  await page.fire("canvas", "pointermove", between("n0", "n1"));
  assertEquals(
    [
      page.text(".bubble"),
      page.attributes(".bubble, .stage", "style"),
      page.picture.marked,
    ],
    ['hello n0 → n1{"from":"n0/a", "preVote":false, "a":1, "b":2}', [
      "cursor: pointer;",
      "right: 231.2px; top: 220px;",
    ], 7],
  );
  await page.fire(".stage", "pointerleave");
  assertEquals(
    [page.lines(".bubble"), page.attributes(".stage", "style")],
    [[], ["cursor: default;"]],
  );
  const open = async () => {
    await page.fire("canvas", "pointerdown", between("n0", "n1"));
    await page.fire("canvas", "click");
  };
  await open();
  assertEquals(
    [page.text(".menu"), page.attributes(".menu", "style")],
    [
      'hello n0 → n1{"a":1, "b":2}[Drop][Delay by 1 s][Duplicate][Deliver now][Details]',
      ["left: 396.3px; top: 222.5px;"],
    ],
  );
  for (const name of ["Drop", "Delay by 1 s", "Duplicate", "Deliver now"]) {
    await page.click(name, ".menu");
    await open();
  }
  assertEquals(page.takeCalls().filter(([name]) => name !== "message"), [
    ["intervene", { kind: "drop", message: 7 }],
    ["intervene", { kind: "delay", message: 7, ms: 1000 }],
    ["intervene", { kind: "duplicate", message: 7, ms: 500 }],
    ["intervene", { kind: "deliver", message: 7 }],
    ["step", false],
  ]);
  await page.show({ flying: [] });
  assertEquals(
    page.lines(".menu").at(-1),
    "It is not on its way any more.[Details]",
  );
  await page.click("Details", ".menu");
  assertEquals(model.tab.value, "messages");
});

Deno.test("network: dragging a node to the side cuts it off, and a short or cancelled drag doesn't", async () => {
  await using page = await RenderedPage.open();
  const drag = async (dx: number, end: string, button = 0) => {
    await page.fire(".thing.node", "pointerdown", {
      button,
      pointerId: 1,
      clientX: 10,
      clientY: 10,
    });
    await page.fire(".thing.node", "pointermove", {
      clientX: 10 + dx,
      clientY: 10,
    });
    const areas = [
      page.lines(".areas"),
      page.attributes(".areas > div", "class"),
    ];
    await page.fire(".thing.node", end);
    return [...areas, page.takeActions()];
  };
  assertEquals(await drag(7, "pointerup"), [[], [], []]);
  assertEquals(await drag(200, "pointerup", 2), [[], [], []]);
  assertEquals(await drag(150, "pointerup"), [
    ["Drop here to cut n0 off"],
    ["", ""],
    [],
  ]);
  assertEquals(await drag(200, "pointercancel"), [
    ["Drop here to cut n0 off"],
    ["", "over"],
    [],
  ]);
  assertEquals(await drag(900, "pointerup"), [
    ["Drop here to cut n0 off"],
    ["", "over"],
    [{ kind: "partition", groups: [["n1", "n2"], ["n0"]] }],
  ]);
  await page.fire(".thing.node", "click", { detail: 1 });
  assertEquals(page.lines(".menu"), [], "the click that ends a drag");
  await page.fire(".thing.node", "click", { detail: 0 });
  assertEquals(page.text(".menu p"), "n0", "Enter after a drag");
  await page.show({ cuts: cutsBetween("n0", "n1", "n2") });
  assertEquals(await drag(400, "pointerup"), [
    ["Group A", "Group B"],
    ["", "over"],
    [{ kind: "partition", groups: [["n0", "n1", "n2"]] }],
  ]);
});

Deno.test("network: nodes glide to their places in a partition", async () => {
  await using page = await RenderedPage.open();
  page.media.clear();
  const x = () => Math.round(stage.layout.value.places.get("n0")!.x);
  const xs = [x()];
  page.frame.cuts = cutsBetween("n0", "n1", "n2");
  await run.seek({ atMs: 100 });
  for (let step = 0; step < 5; step++) {
    await page.settle(100);
    page.animate();
    xs.push(x());
  }
  assertEquals(xs, [300, 276, 223, 169, 145, 145]);
});

Deno.test("canvas: paints after a change, while a flash fades, and every two seconds", async () => {
  await using page = await RenderedPage.open();
  const countPictures = (ms: number) => {
    const before = page.pictureCount;
    page.skip(ms);
    page.animate();
    return page.pictureCount - before;
  };
  assertEquals(
    [countPictures(1), countPictures(2001), page.picture.scale],
    [0, 1, 2],
  );
  await page.show({
    callbacksEnded: [{ node: "n0", id: 1, how: "replied", atMs: 100 }],
  });
  assertEquals([100, 1000, 1].map(countPictures), [1, 1, 0]);
  assertEquals(page.picture.flashes, []);
});

Deno.test("network: the text of a step names the changes that follow it", async () => {
  await using page = await RenderedPage.open({
    frame: { stepText: "n0 wakes.", decision: "Timeout." },
  });
  model.interventions.value = [
    { kind: "crash", node: "n0", step: 99 },
    { kind: "partition", groups: [["n0"]], step: 100 },
    { kind: "partition", groups: [["n1"], ["n2"]], step: 100 },
  ];
  await page.update();
  assertEquals(
    page.text(".step"),
    "Timeout. n0 wakes. Then: partition: n1 | n2 | n0.",
  );
  await page.click("Play");
  assertEquals(page.text(".step"), "");
});

Deno.test("pointer: a finger reaches farther than a mouse, and a message farther than a link", async () => {
  await using page = await RenderedPage.open({
    view: () => null,
    frame: { flying: [{ ...FLYING[0]!, src: "n2" }] },
  });
  // The link from n2 to n1 is horizontal, and the message is 5 px below its middle.
  const { clientX: x, clientY: y } = between("n2", "n1");
  const kindsBelow = (...distances: number[]) =>
    distances.map((distance) => objectAt({ x, y: y + distance })?.kind);
  assertEquals(kindsBelow(-10, -8, 16, 18), [
    undefined,
    "link",
    "message",
    undefined,
  ]);
  page.media.add("(pointer: coarse)");
  assertEquals(kindsBelow(24, 26), ["message", undefined]);
});

Deno.test("pointer: it hits a moving message where that was 300 ms of real time ago", async () => {
  await using _page = await RenderedPage.open({
    view: () => null,
    frame: { flying: [{ ...FLYING[0]!, src: "n2" }] },
  });
  const { clientX, clientY } = between("n2", "n1");
  const kindBehind = (speed: number) => {
    model.speed.value = speed;
    return objectAt({ x: clientX - 70, y: clientY })?.kind;
  };
  assertEquals(kindBehind(0.2), "link");
  model.playing.value = true;
  assertEquals([0.1, 0.2, Infinity].map(kindBehind), [
    "link",
    "message",
    "link",
  ]);
});

Deno.test("pointer: it selects the nearest link, but none in a recording", async () => {
  await using page = await RenderedPage.open({ view: () => null });
  const { x, y } = stage.layout.value.places.get("n0")!;
  assertEquals([
    objectAt({ x: x + 2, y: y + 4 }),
    objectAt({ x: x - 2, y: y + 4 }),
  ], [
    { kind: "link", src: "n0", dest: "n1" },
    { kind: "link", src: "n0", dest: "n2" },
  ]);
  await page.show({
    recorded: { hasPeers: true, hasLog: false, senders: {}, blamed: [] },
  });
  assertEquals(objectAt({ x, y }), undefined);
});

Deno.test("bubble: it grows towards the middle, and a message is looked up once while it is hovered", async () => {
  await using page = await RenderedPage.open({ view: Bubble });
  const stylesAt = async (at: { x: number; y: number } | undefined) => {
    pointed.pointedAt.value = { m: 7, at };
    await page.update();
    return page.attributes(".bubble", "style");
  };
  assertEquals(await stylesAt({ x: 300, y: 230 }), [
    "left: 314px; top: 230px;",
  ]);
  assertEquals(await stylesAt({ x: 301, y: 231 }), [
    "right: 313px; bottom: 229px;",
  ]);
  assertEquals(await stylesAt(undefined), []);
  assertEquals(page.takeCalls(), [["message", 7]]);
});

Deno.test("bubble: details that arrive after the pointer has moved on are dropped", async () => {
  await using page = await RenderedPage.open({ view: Bubble });
  const slow = Promise.withResolvers();
  page.session.message = (m) => m === 1 ? slow.promise : sampleMessage(m);
  for (const m of [1, 2]) pointed.pointedAt.value = { m, at: undefined };
  await page.settle();
  slow.resolve(sampleMessage(1));
  await page.settle();
  assertEquals(pointed.pointed.value?.m, 2);
  pointed.pointedAt.value = undefined;
  assertEquals(pointed.pointed.value, undefined);
});

Deno.test("menu: it is right of its node if it fits, and always inside the picture", async () => {
  await using page = await RenderedPage.open({ view: Stage });
  const size = { offsetWidth: 150, offsetHeight: 300 };
  using _size = replaced<object>(HTMLElement.prototype, size);
  const styles = [];
  for (const id of ["n0", "n1"]) {
    await page.click(id);
    styles.push(...page.attributes(".menu", "style"));
  }
  assertEquals(styles, [
    "left: 350px; top: 4px;",
    "left: 265.4px; top: 156px;",
  ]);
  assertEquals(page.attributes(".menu", "aria-label"), ["Change n1"]);
  assertEquals(page.lines(".node[aria-pressed=true]"), ["[n1]"]);
});

Deno.test("menu: that of a message holds a playing run, and hides the bubble", async () => {
  await using page = await RenderedPage.open({
    view: Stage,
    frame: { flying: FLYING },
  });
  await run.togglePlay();
  await page.fire("canvas", "pointerdown", between("n0", "n1"));
  await page.fire("canvas", "click");
  await page.fire("canvas", "pointermove", between("n0", "n1"));
  assertEquals(
    [model.playing.value, page.lines(".bubble"), page.picture.marked],
    [false, [], 7],
  );
  await page.click("Drop");
  assertEquals(model.playing.value, true);
});

Deno.test("network: labels make room for two rings at a time, and for each timer", async () => {
  const timer = { sinceMs: 0, untilMs: 1 };
  await using page = await RenderedPage.open({ view: Stage });
  const gapBelow = async (fields: object) => {
    await page.show({ nodes: sampleNodes({ shown: "x", ...fields }) });
    const { places, nodeRadius } = stage.layout.value;
    const top = parseFloat(page.find(".labels").style.top);
    return Math.round(top - places.get("n0")!.y - nodeRadius);
  };
  const gaps = [];
  for (
    const fields of [
      {},
      { pending: 1 },
      { counts: { ...countsOf(undefined), replied: 1, reaped: 1 } },
      { pending: 3 },
      { pending: 99 },
      { timers: [] },
      { timers: [timer, timer] },
    ]
  ) gaps.push(await gapBelow(fields));
  assertEquals(gaps, [5, 14, 14, 23, 36, 13, 21]);
});

Deno.test("network: a dragged node follows the pointer, even back to its start, and closes its menu", async () => {
  await using page = await RenderedPage.open({ view: Stage });
  const home = stage.layout.value.places.get("n0")!;
  const moveTo = async (clientX: number, clientY: number) => {
    await page.fire(".thing.node", "pointermove", { clientX, clientY });
    const { x, y } = stage.layout.value.places.get("n0")!;
    return [Math.round(x - home.x), Math.round(y - home.y)];
  };
  await page.click("n0");
  await page.fire(".thing.node", "pointerdown", {
    button: 0,
    pointerId: 1,
    clientX: 10,
    clientY: 20,
  });
  assertEquals([await moveTo(10, 28), await moveTo(11, 19)], [[0, 8], [1, -1]]);
  assertEquals(page.lines(".menu"), []);
  assertEquals(page.attributes(".areas > div", "style"), [
    "left: 0px; width: 468px;",
    "left: 468px; width: 132px;",
  ]);
  await page.fire(".thing.node", "pointerup");
  assertEquals(await moveTo(50, 50), [0, 0]);
});

Deno.test("canvas: it keeps the last frame without a run, and its worker ends with it", async () => {
  await using page = await RenderedPage.open({ view: Stage });
  model.frame.value = undefined;
  model.select({ kind: "link", src: "n0", dest: "n1" });
  await page.update();
  assertEquals(
    [
      page.find(".stage").className,
      page.picture.frame?.nowMs,
      page.picture.link,
    ],
    ["stage off", 100, undefined],
  );
  await page.render(() => null);
  const { pictureCount } = page;
  page.skip(5000);
  page.animate();
  assertEquals(page.pictureCount, pictureCount);
  assert(page.workers.at(-1)!.isTerminated);
});
