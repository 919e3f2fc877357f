/** The player that a report embeds: its page, and the session that plays the recording. */
import { assertEquals, assertRejects } from "@std/assert";
import type { Frame } from "../../../playground/frame.ts";
import { MAX_LOG_LINES } from "../../../playground/log_line.ts";
import {
  type Recording,
  withTrace,
} from "../../../playground/replay/recording.ts";
import { RecordedSession } from "../../../playground/replay/session.ts";
import {
  cutsBetween,
  sampleFrame,
  sampleNodes,
  samplePanels,
} from "../sample_frames.ts";
import { replaced } from "../../support/replaced.ts";
import { postToWorker } from "../post_to_worker.ts";
import { ECHO, model } from "../state/fake_page.ts";
import { send, toTrace } from "../worker/samples.ts";
import { RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded its imports with the globals that they need.
const { Replay } = await import("../../../playground/replay/page.tsx");

const NO_FACTS = { hasPeers: false, hasLog: false, senders: {}, blamed: [] };
const recorded = (facts: object): Partial<Frame> => ({
  recorded: { ...NO_FACTS, ...facts },
});

const openPlayer = (frame: Partial<Frame>) =>
  RenderedPage.open({ view: Replay, frame });

Deno.test("player: a tab appears only if the recording has something for it", async () => {
  await using page = await openPlayer(recorded({}));
  const tabsWith = async (frame: Partial<Frame>) => {
    await page.show(frame);
    return page.text("[role=tab]");
  };
  assertEquals(await tabsWith({}), "[Messages]");
  assertEquals(await tabsWith(recorded({ hasLog: true })), "[Messages] [Log]");
  assertEquals(
    await tabsWith(recorded({ hasPeers: true })),
    "[Messages] [Diagram]",
  );
  assertEquals(
    await tabsWith({ ...recorded({}), clients: ["c1"] }),
    "[Messages] [Diagram]",
  );
});

Deno.test("player: each tab shows its own view, and an empty log says what it is for", async () => {
  await using page = await openPlayer(
    recorded({ hasPeers: true, hasLog: true }),
  );
  const views = [];
  for (const name of ["Diagram", "Messages", "Log"]) {
    await page.click(name);
    await page.show({}, { log: [], messages: { rows: [], found: 0, all: 0 } });
    views.push([model.tab.value, page.text("[role=tabpanel]")]);
  }
  assertEquals(views, [
    ["diagram", "Time runs downwards, but not to scale. Loading…"],
    ["messages", "Filter<> No messages yet."],
    ["log", "Nothing yet. The nodes' stderr appears here."],
  ]);
});

Deno.test("player: the status line has the notice, or else the end of the recording", async () => {
  await using page = await openPlayer(recorded({}));
  const statusWith = async (notice: typeof model.notice.value) => {
    model.notice.value = notice;
    await page.update();
    const { className, textContent } = page.find(".network > [role=status]");
    return [className, textContent];
  };
  assertEquals(await statusWith(undefined), ["step", ""]);
  assertEquals(await statusWith({ tone: "bad", text: "Broken" }), [
    "step error",
    "Broken",
  ]);
  assertEquals(await statusWith({ tone: "plain", text: "Over", ended: true }), [
    "step",
    "This is the end of the recording.",
  ]);
});

Deno.test("player: the legend lists only the symbols of the current picture", async () => {
  await using page = await openPlayer(recorded({}));
  const legendWith = async (frame: Partial<Frame>) => {
    const plain = { nodes: sampleNodes({}, {}, {}), cuts: [], clients: [] };
    await page.show({ ...recorded({}), ...plain, ...frame });
    return page.lines(".legend");
  };
  assertEquals(
    [
      await legendWith({}),
      await legendWith(recorded({ hasPeers: true })),
      await legendWith({ clients: ["c1"] }),
      await legendWith({ nodes: sampleNodes({ state: "down" }, {}) }),
      await legendWith({ nodes: sampleNodes({ state: "paused" }, {}) }),
      await legendWith({ cuts: cutsBetween("n0", "n1") }),
      await legendWith({ cuts: cutsBetween("n0", "n1", "n2") }),
    ],
    [
      [],
      ["message", "reply"],
      ["client ↔ node"],
      ["down"],
      ["paused"],
      ["┃ cut by a partition"],
      ["┆ partition: clients still reach all nodes"],
    ],
  );
});

Deno.test("player: a partition that has neither lines nor areas is named in words", async () => {
  const nodes = sampleNodes(...Array(10).fill({}));
  await using page = await openPlayer({
    ...recorded({}),
    nodes,
    cuts: cutsBetween("n0", "n1"),
  });
  assertEquals(page.lines(".legend"), [
    "partition: some nodes can’t reach others",
  ]);
});

Deno.test("player: the network is crowded if its nodes have no room for labels", async () => {
  await using page = await openPlayer(recorded({}));
  assertEquals(page.attributes(".network", "class"), ["network"]);
  await page.show({ nodes: sampleNodes(...Array(80).fill({})) });
  assertEquals(page.attributes(".network", "class"), ["network crowded"]);
});

Deno.test("player: nodes are only images, and the diagram offers clients only as an alternative to peers", async () => {
  await using page = await openPlayer({
    ...recorded({ senders: { c1: "c8" } }),
    clients: ["c1", "c2"],
  });
  assertEquals(page.lines(".thing"), ["n0", "n1", "n2", "c8", "c2"]);
  await page.click("Diagram");
  assertEquals(page.lines(".fill label"), []);
  await page.show(recorded({ hasPeers: true }));
  assertEquals(page.lines(".fill label"), ["< >with clients"]);
  await page.show({ clients: [] });
  assertEquals(page.lines(".fill label"), []);
});

const BLAMED = {
  ...{ m: 7, src: "n0", dest: "n1", type: "tell" },
  ...{ sentMs: 100, seenMs: 120, label: "lacks the value 1" },
};
const ROW = {
  ...{ m: 7, atMs: 100, src: "n0", dest: "n1", type: "tell", body: "{}" },
  ...{ isReply: false, error: undefined, why: undefined },
  fate: "arrived",
} as const;

Deno.test("player: a blamed message has a button in the first tab, a mark on the time line and an entry in the legend", async () => {
  await using page = await openPlayer(recorded({ blamed: [BLAMED] }));
  assertEquals(page.text("[role=tab]"), "[Failure] [Messages]");
  assertEquals(page.lines(".legend"), ["shows the failure"]);
  assertEquals(page.attributes(".marks button", "aria-label"), [
    "Go to tell n0 → n1: lacks the value 1",
  ]);
  await page.click("Failure");
  assertEquals(page.attributes(".failure button", "aria-pressed"), ["false"]);
  await page.click("100 ms tell n0 → n1 lacks the value 1");
  assertEquals(model.selected.value, { kind: "message", m: 7 });
  assertEquals(model.frame.value?.nowMs, 120);
});

Deno.test("player: the tab of the failure shows the selected message, with a jump unless the message is in flight", async () => {
  const frame = recorded({ blamed: [BLAMED] });
  await using page = await openPlayer(frame);
  await page.click("Failure");
  const hasJumpAt = async (nowMs: number) => {
    await page.show({ ...frame, nowMs });
    model.details.value = { ...ROW, endedMs: 200 };
    await page.update();
    return page.find(".selected-message").textContent.includes("Go to");
  };
  assertEquals(
    [await hasJumpAt(99), await hasJumpAt(150), await hasJumpAt(201)],
    [true, false, true],
  );
});

Deno.test("player: the table marks blamed messages and those ahead, and says if it lacks matches", async () => {
  const lost = { ...BLAMED, m: 6, label: "lost" };
  const frame = { ...recorded({ blamed: [lost, BLAMED] }), nowMs: 100 };
  await using page = await openPlayer(frame);
  await page.click("Messages");
  const rows = [
    { ...ROW, m: 8, atMs: 101 },
    ROW,
    { ...ROW, m: 6, fate: "lost" } as const,
  ];
  await page.show(frame, { messages: { rows, found: 3, all: 9 } });
  assertEquals(page.attributes("tbody tr", "class"), [
    "ahead",
    "blamed",
    "blamed",
  ]);
  assertEquals(page.text("td b"), "lacks the value 1");
  assertEquals(page.text(".fill > p"), "3 of 9 messages");
  await page.show(frame, { messages: { rows, found: 4, all: 9 } });
  assertEquals(
    page.text(".fill > p"),
    "4 of 9 messages. The table has the 3 nearest to this moment.",
  );
});

const TELL = { type: "tell", msg_id: 1 };

function record(
  events: object[],
  fields: Partial<Recording> = {},
): RecordedSession {
  return new RecordedSession({
    nodes: ["n0", "n1"],
    trace: toTrace(...events),
    startMs: 0,
    ...fields,
  });
}

async function lanesOf(
  session: RecordedSession,
): Promise<(string | undefined)[]> {
  await session.seek({ atMs: Infinity });
  const drawing = { most: 100, width: 500, clients: true };
  const { diagram } = await session.panels({ drawing });
  return [...diagram!.matchAll(/data-lane="(.*?)"/g)].map(([, id]) => id);
}

Deno.test("recording: it starts at its own time, and steps and times stay within it", async () => {
  const session = record([send(10, 0, "n0", "n1", TELL), {
    t: 90,
    e: "recv",
    m: 0,
  }], { startMs: 50 });
  const frames = [
    await session.load(),
    await session.advance(20),
    await session.goToBreak(),
    await session.seek({ step: 9 }),
    await session.back(),
    await session.seek({ atMs: 999 }),
    await session.survey(),
    await session.back(),
  ];
  assertEquals(
    frames.map((
      { nowMs, step, nextMs, ended },
    ) => [nowMs, step, nextMs, ended]),
    [
      [50, 1, 90, false],
      [50, 1, 90, false],
      [50, 1, 90, false],
      [90, 2, undefined, false],
      [10, 1, 90, false],
      [130, 2, undefined, true],
      [0, 0, 10, false],
      [0, 0, 10, false],
    ],
  );
});

Deno.test("recording: it has no checks, callbacks or clocks, and can't be changed", async () => {
  const session = record([]);
  assertEquals(
    await session.load(),
    sampleFrame({
      endMs: 40,
      nodes: sampleNodes({}, {}),
      homes: {},
      ...recorded({}),
    }),
  );
  assertEquals(await session.panels({}), samplePanels());
  assertEquals(
    [
      await session.extended(ECHO),
      await session.hash(),
      await session.prepare(),
      await session.cause(),
    ],
    [ECHO, "", false, undefined],
  );
  assertEquals(await lanesOf(session), []);
  await assertRejects(() => session.intervene(), Error, "can't be changed");
});

Deno.test("recording: a lost message vanishes halfway, and only the next frame reports it", async () => {
  const session = record([send(10, 0, "n0", "n1", TELL), {
    t: 10,
    e: "lost",
    m: 0,
    why: "partition",
  }]);
  const frames = [
    await session.advance(10),
    await session.advance(49),
    await session.advance(50),
  ];
  assertEquals(
    frames.map((
      { flying, lost },
    ) => [flying.map(({ arrivesMs }) => arrivesMs), lost.length]),
    [[[90], 1], [[90], 0], [[], 0]],
  );
  assertEquals((await session.message(0))?.fate, "lost");
});

Deno.test("recording: a message that never arrives is still on its way at the end", async () => {
  const session = record([
    send(10, 0, "n0", "n1", TELL),
    send(5000, 1, "n1", "n0", TELL),
    { t: 5000, e: "recv", m: 1 },
  ]);
  const { flying, nowMs } = await session.seek({ atMs: Infinity });
  assertEquals(flying.map(({ m, arrivesMs }) => [m, arrivesMs > nowMs]), [[
    0,
    true,
  ]]);
});

Deno.test("recording: a fault lasts from its start until its own healing, or for good", async () => {
  const fault = (
    kind: "pause" | "kill",
    node: string,
    untilUs: number | null,
  ) => ({ kind, nodes: [node], fromUs: 10_000, untilUs, drops: {} });
  const session = new RecordedSession(withTrace({
    nodes: ["n0", "n1"],
    startMs: 0,
    messages: [{
      sentUs: 30_000,
      src: "c1",
      dest: "n0",
      line: JSON.stringify({ body: TELL }),
    }],
    faults: [fault("kill", "n0", null), fault("pause", "n1", 20_000)],
  }));
  const states = [];
  for (const atMs of [9, 10, 19, 20]) {
    const { nodes } = await session.seek({ atMs });
    states.push(nodes.map(({ state }) => state).join());
  }
  assertEquals(states, ["up,up", "down,paused", "down,paused", "down,up"]);
});

Deno.test("recording: the clients of a node share a box, which is named after the latest one", async () => {
  const session = record([
    send(10, 0, "c7", "n0", TELL),
    { t: 10, e: "recv", m: 0 },
    send(100, 1, "c8", "n0", TELL),
    send(100, 2, "n0", "c8", { type: "tell_ok", in_reply_to: 1 }),
    send(200, 3, "c8", "n1", TELL),
  ]);
  assertEquals((await session.seek({ atMs: 99 })).recorded?.senders, {
    c7: "c7",
  });
  const { homes, flying, recorded } = await session.seek({ atMs: 100 });
  assertEquals([homes, recorded?.senders], [{ c7: "n0" }, { c7: "c8" }]);
  assertEquals(flying.map(({ src, dest }) => `${src} ${dest}`), [
    "n0 c7",
    "c7 n0",
  ]);
});

Deno.test("recording: the diagram has the first 20 clients, and all nodes unless there are many and two are involved", async () => {
  const clients = Array.from({ length: 21 }, (_, index) => `c${21 - index}`);
  const requests = clients.map((id, m) => send(m, m, id, "n0", TELL));
  assertEquals(
    new Set(clients).difference(new Set(await lanesOf(record(requests)))),
    new Set(["c21"]),
  );

  const chain = [send(1, 0, "n0", "n1", TELL), send(2, 1, "n1", "n2", TELL)];
  const laneCount = async (size: number, ...involved: string[]) => {
    const nodes = Array.from({ length: size }, (_, index) => `n${index}`);
    return (await lanesOf(record(chain, { nodes, involved }))).length;
  };
  assertEquals(
    [
      await laneCount(8, "n0", "n1"),
      await laneCount(9, "n0"),
      await laneCount(9, "n0", "n1"),
    ],
    [3, 3, 2],
  );
});

Deno.test("recording: the log has the latest lines, as the nodes' own", async () => {
  const logs = Array.from(
    { length: MAX_LOG_LINES + 1 },
    (_, atMs) => ({ atMs, node: "n0", text: "hi" }),
  );
  const session = record([], { logs });
  const { recorded } = await session.seek({ atMs: Infinity });
  const { log } = await session.panels({ log: true });
  assertEquals(
    [recorded?.hasLog, log?.[0]],
    [true, {
      ...logs[1]!,
      level: "info",
      isOwn: true,
      line: undefined,
    }],
  );
});

Deno.test("recording: a blamed message is seen in flight, under the faults of its sending", async () => {
  const message = (sentMs: number, fields: object) => ({
    ...{ sentUs: sentMs * 1000, src: "n0", dest: "n1", ...fields },
    line: JSON.stringify({ body: TELL }),
  });
  const session = new RecordedSession(withTrace({
    nodes: ["n0", "n1"],
    startMs: 0,
    messages: [
      message(0, { arrivedUs: 0 }),
      message(100, { arrivedUs: 300_000, blame: "slow" }),
      message(400, { lost: "partition", blame: "at the start of a fault" }),
      message(490, { lost: "partition", blame: "near its end" }),
      message(600, { blame: "never arrives" }),
    ],
    faults: [{
      ...{ kind: "partition", nodes: [], drops: { n1: ["n0"] } },
      ...{ fromUs: 400_000, untilUs: 500_000 },
    }],
  }));
  const { recorded } = await session.load();
  assertEquals(recorded?.blamed.map(({ m, seenMs }) => [m, seenMs]), [
    [1, 200],
    [2, 420],
    [3, 495],
    [4, 620],
  ]);
  const { messages } = await session.panels({ messages: "Never arrives" });
  assertEquals(messages?.rows.map(({ m }) => m), [4]);
});

Deno.test("recording: a filter searches the whole run, and lists the matches around the current moment", async () => {
  const session = record(
    Array.from({ length: 1000 }, (_, m) => send(m, m, "n0", "n1", TELL)),
  );
  const listAt = async (atMs: number, filter: string) => {
    await session.seek({ atMs });
    const { messages } = await session.panels({ messages: filter });
    const { rows, found } = messages!;
    return [rows[0]?.m, rows.at(-1)?.m, found];
  };
  assertEquals(
    [
      await listAt(499, " "),
      await listAt(499, "tell"),
      await listAt(950, "tell"),
      await listAt(0, "tell"),
    ],
    [[499, 300, 500], [599, 400, 1000], [999, 800, 1000], [199, 0, 1000]],
  );
  assertEquals((await session.message(999))?.atMs, 999);
});

Deno.test("recording: its worker reports that it is alive, and answers each call with its result or its error", async () => {
  const replies: unknown[] = [];
  const scope = {
    recording: { nodes: [], startMs: 0, messages: [], faults: [] },
    postMessage: (reply: unknown) => replies.push(reply),
    onmessage: null,
  };
  using _scope = replaced<object>(globalThis, scope);
  await import("../../../playground/replay/worker.ts");
  for (const [id, name] of ["extended", "intervene"].entries()) {
    await postToWorker({ id, name, args: [ECHO] });
  }
  assertEquals(replies, [
    { alive: true },
    { id: 0, result: ECHO },
    { id: 1, error: { message: "A recorded run can't be changed" } },
  ]);
});
