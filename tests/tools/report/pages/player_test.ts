/** The player of reports, without a browser. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import type { CausedFault } from "../../../../lib/tools/runner/nemesis.ts";
import type { SentMessage } from "../../../../lib/tools/runner/network.ts";
import { toTraceLines } from "../../../../lib/tools/runner/trace.ts";
import { RecordedSession } from "../../../../playground/replay/session.ts";
import { homeOf } from "../../../../playground/views/things.ts";

function message(
  sentMs: number,
  src: string,
  dest: string,
  end: Pick<SentMessage, "arrivedUs" | "lost">,
): SentMessage {
  const line = JSON.stringify({ src, dest, body: { type: "tell", msg_id: 1 } });
  return { sentUs: sentMs * 1000, src, dest, line, ...end };
}

const messages = [
  message(100, "c1", "n0", { arrivedUs: 100_000 }),
  message(200, "n0", "n1", { arrivedUs: 500_000 }),
  message(300, "n0", "n2", { lost: "partition" }),
  message(900, "n1", "seq-kv", { arrivedUs: 900_000 }),
];
const faults: CausedFault[] = [
  {
    kind: "partition",
    fromUs: 250_000,
    untilUs: 600_000,
    nodes: [],
    drops: { n2: ["n0"] },
  },
  {
    kind: "kill",
    fromUs: 600_000,
    untilUs: 700_000,
    nodes: ["n1", "n2"],
    drops: {},
  },
];
const session = new RecordedSession({
  nodes: ["n0", "n1", "n2"],
  trace: toTraceLines(messages, faults),
  startMs: 0,
});

Deno.test("player: a message without a type can be drawn", async () => {
  const line = '{"src":"n0","dest":"n1","body":{"Type":"tell"}}';
  const trace = toTraceLines([{ ...messages[1]!, line }], []);
  const session = new RecordedSession({
    nodes: ["n0", "n1"],
    trace,
    startMs: 0,
  });
  await session.seek({ atMs: 600 });
  const drawing = { most: 100, width: 500, clients: false };
  assertStringIncludes(
    (await session.panels({ drawing })).diagram!,
    "(no type)",
  );
});

Deno.test("player: a client is beside the node that it asks", async () => {
  const trace = toTraceLines(
    [message(1, "c7", "n2", {}), message(2, "c8", "n0", {})],
    [],
  );
  const nodes = ["n0", "n1", "n2"];
  const recorded = new RecordedSession({ nodes, trace, startMs: 0 });
  const { homes } = await recorded.load();
  assertEquals(["c7", "c8"].map((id) => homeOf(id, nodes, homes!)), [
    "n2",
    "n0",
  ]);
});

Deno.test("player: shows the messages in flight, cut links and stopped nodes at a time", async () => {
  const at = async (atMs: number) => {
    const { flying, cuts, nodes } = await session.seek({ atMs });
    return [
      flying.map(({ dest }) => dest),
      cuts,
      nodes.filter(({ state }) => state === "down").map(({ id }) => id),
    ];
  };
  const cut = [{ src: "n0", dest: "n2" }];
  assertEquals(await at(110), [["n0"], [], []]); // shown longer than it took
  assertEquals(await at(310), [["n2", "n1"], cut, []]);
  assertEquals(await at(400), [["n1"], cut, []]); // the lost one is gone
  assertEquals(await at(650), [[], [], ["n1", "n2"]]);
});

Deno.test("player: `step` goes to the next event, until the last message has arrived", async () => {
  const { clients, services, endMs } = await session.seek({ step: 0 });
  assertEquals([clients, services, endMs], [["c1"], ["seq-kv"], 940]);
  assertEquals((await session.step()).nowMs, 100);
  assertEquals((await session.advance(5000)).ended, true);
});

Deno.test("player: the table and the diagram contain the messages sent so far", async () => {
  await session.seek({ atMs: 400 });
  const drawing = { most: 100, width: 500, clients: true };
  const panels = await session.panels({ messages: "", drawing });
  assertEquals(panels.messages!.rows.map(({ dest, fate }) => [dest, fate]), [
    ["n2", "lost"],
    ["n1", "on its way"],
    ["n0", "arrived"],
  ]);
  const lanes = [...panels.diagram!.matchAll(/data-lane="(.*?)"/g)];
  assertEquals(lanes.map(([, lane]) => lane), ["c1", "n0", "n1", "n2"]);
});

Deno.test("player: it says if there are no messages between nodes, so that the page draws the clients", async () => {
  const alone = new RecordedSession({
    nodes: ["n0"],
    trace: toTraceLines(messages.slice(0, 1), []),
    startMs: 0,
  });
  const frames = [
    await alone.seek({ atMs: 400 }),
    await session.seek({ atMs: 400 }),
  ];
  assertEquals(frames.map(({ recorded }) => recorded!.hasPeers), [false, true]);
  const drawing = { most: 100, width: 500, clients: true };
  const { diagram } = await alone.panels({ drawing });
  assertStringIncludes(diagram!, 'data-lane="c1"');
});

Deno.test("player: the diagram of a large cluster has only the nodes involved", async () => {
  const session = new RecordedSession({
    nodes: Array.from({ length: 25 }, (_, i) => `n${i}`),
    trace: toTraceLines(messages, []),
    startMs: 400,
    involved: ["n2", "n0"],
  });
  await session.load();
  const lanesWith = async (clients: boolean) => {
    const drawing = { most: 100, width: 500, clients };
    const { diagram } = await session.panels({ drawing });
    return [...diagram!.matchAll(/data-lane="(.*?)"/g)].map(([, id]) => id);
  };
  assertEquals(await lanesWith(false), ["n0", "n2"]);
  assertEquals(await lanesWith(true), ["c1", "n0", "n2"]);
});

Deno.test("the player shows the log lines up to its current moment", async () => {
  const logs = [5, 20].map((atMs) => ({
    atMs,
    node: "n0",
    text: `at ${atMs}`,
  }));
  const session = new RecordedSession({
    nodes: ["n0"],
    trace: [],
    startMs: 0,
    logs,
  });
  const textsAt = async (atMs: number) => {
    await session.seek({ atMs });
    const { log } = await session.panels({ log: true });
    return log!.map(({ text }) => text);
  };
  assertEquals(await textsAt(10), ["at 5"]);
  assertEquals(await textsAt(20), ["at 5", "at 20"]);
});
