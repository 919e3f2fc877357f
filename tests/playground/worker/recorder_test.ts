/** Reading small traces. */
import { assertEquals } from "@std/assert";
import type { Snapshot } from "../../../lib/testing/sim/mod.ts";
import { createChart } from "../../../playground/worker/chart.ts";
import { drawDiagram } from "../../../playground/worker/diagram.ts";
import { classifyError } from "../../../playground/worker/error_of.ts";
import type { LoadedRun } from "../../../playground/worker/loaded_run.ts";
import { Recorder } from "../../../playground/worker/recorder.ts";
import { drawRun } from "../../../playground/worker/run_diagram.ts";
import { describeStep } from "../../../playground/worker/step_text.ts";
import { sampleBroken } from "../sample_frames.ts";
import { nodeSnapshot, send, snapshot, toTrace } from "./samples.ts";

const record = (...events: object[]) => new Recorder(toTrace(...events));
const recv = (t: number, m: number, fields = {}) => ({
  t,
  e: "recv",
  m,
  ...fields,
});
const lost = (t: number, m: number, why: string) => ({ t, e: "lost", m, why });

Deno.test("recorder: it knows who has sent which types and fields, up to a line", () => {
  const recorder = record(
    send(0, 0, "c0", "n0", { type: "init", msg_id: 1 }),
    send(1, 1, "c1", "n0", { type: "add", delta: 1 }),
    send(2, 2, "n0", "n0", { type: "tick" }),
    send(3, 3, "n0", "lin-kv", { type: "read" }),
    send(4, 4, "n0", "n1", { type: "sync", msg_id: 1 }),
    send(5, 5, "n1", "n0", { type: "error", in_reply_to: 1 }),
    send(6, 6, "n1", "n0", { type: "tick", a: 1 }),
  );
  assertEquals(
    [recorder.types(7).sort(), recorder.nodeTypes(7), recorder.oneWayTypes(7), [
      ...recorder.endpoints(4),
    ]],
    [
      ["add", "read", "sync", "tick"],
      ["tick", "read", "sync"],
      ["tick"],
      ["c0", "n0", "c1", "lin-kv"],
    ],
  );
  assertEquals(
    [recorder.nodeTypes(3), recorder.oneWayTypes(2), recorder.hasPeers()],
    [["tick"], [], true],
  );
  assertEquals(
    [...recorder.fields()].map(([type, names]) => `${type}: ${[...names]}`),
    [
      "init: type,msg_id",
      "add: type,delta",
      "tick: type,a",
      "sync: type,msg_id",
      "error: type,in_reply_to",
    ],
  );
  assertEquals(
    record(
      send(0, 0, "n0", "n0", { type: "a" }),
      send(0, 1, "c1", "n0", { type: "a" }),
    ).hasPeers(),
    false,
  );
});

Deno.test("recorder: a leader is elected with its first entries of a later term", () => {
  const append = (
    t: number,
    src: string,
    term: number,
    type = "appendEntries",
  ) => send(t, t, src, "n9", { type, term });
  const recorder = record(
    append(0, "n0", 1),
    append(1, "n0", 1),
    append(2, "n1", 2),
    append(3, "n0", 1),
    append(4, "n2", 3, "requestVote"),
    append(5, "n2", 3),
  );
  assertEquals(
    [2, 5, 6].map((lines) =>
      recorder.elected(lines).map(({ node, term, atMs }) =>
        `${node} ${term} ${atMs}`
      )
    ),
    [["n0 1 0"], ["n0 1 0", "n1 2 2"], ["n1 2 2", "n2 3 5"]],
  );
});

Deno.test("recorder: the stored number is that of the first key, until another one is compared and set", () => {
  const writes = [
    ["lin-kv", { type: "write", key: 1, value: 9 }],
    ["lin-kv", { type: "write", key: "a", value: "9" }],
    ["other", { type: "write", key: "a", value: 9 }],
    ["lin-kv", { type: "write", key: "a", value: 1 }],
    ["lin-kv", { type: "write", key: "b", value: 9 }],
    ["seq-kv", { type: "write", key: "a", value: 9 }],
    ["lin-kv", { type: "cas", key: "b", to: 9 }, "error"],
    ["lin-kv", { type: "cas", key: "b", to: 2 }],
    ["lin-kv", { type: "cas", key: "c", to: 9 }],
    ["lin-kv", { type: "read", key: "b", value: 9 }],
    ["lin-kv", { type: "write", key: "b", value: 3 }],
  ] as const;
  const recorder = record(
    ...writes.flatMap(([store, body, type = `${body.type}_ok`], i) => [
      send(i, 2 * i, "n0", store, { ...body, msg_id: i + 1 }),
      send(i, 2 * i + 1, store, "n0", { type, in_reply_to: i + 1 }),
    ]),
  );
  assertEquals(writes.map((_, i) => recorder.stored(2 * i + 2)?.value ?? 0), [
    0,
    0,
    0,
    1,
    1,
    1,
    1,
    2,
    2,
    2,
    3,
  ]);
  assertEquals(
    [recorder.stored(7), recorder.stored(8)],
    [undefined, {
      store: "lin-kv",
      key: "a",
      value: 1,
    }],
  );
});

Deno.test("recorder: the table has the latest messages with their fates, and the start of their bodies", () => {
  const recorder = record(
    ...[0, 1, 2, 3].map((m) =>
      send(m, m, "n0", "n1", { type: "a", text: "x".repeat(200) })
    ),
    recv(5, 0),
    recv(6, 0),
    recv(7, 0),
    recv(8, 1, { garbled: true }),
    recv(8, 2),
    lost(9, 2, "loss"),
  );
  const { rows, found, all } = recorder.messages(10, "", 9);
  assertEquals([
    rows.map(({ fate, why }) => [fate, why]),
    found,
    all,
    rows[0]!.body.length,
  ], [
    [
      ["on its way", undefined],
      ["lost", "loss"],
      ["garbled", undefined],
      ["arrived", "3 times"],
    ],
    4,
    4,
    161,
  ]);
  assertEquals(
    [
      recorder.messages(3, "", 2).rows.map(({ m }) => m),
      recorder.messages(3, "", 2).found,
    ],
    [[2, 1], 3],
  );
  assertEquals(
    ["way", "LOSS", "3 times", "lost way"].map((filter) =>
      recorder.messages(10, filter, 9).found
    ),
    [1, 1, 1, 0],
  );
  assertEquals(
    [
      recorder.message(6, 0)?.endedMs,
      recorder.message(6, 0)?.why,
      recorder.message(3, 3),
      recorder.message(4, 3)?.body.length,
    ],
    [6, "twice", undefined, 222],
  );
  assertEquals([recorder.hasLosses(9), recorder.hasLosses(10)], [false, true]);
});

Deno.test("recorder: a filter finds a text with a space after a comma or a colon", () => {
  const recorder = record(
    send(0, 0, "n0", "c1", { type: "error", text: "Oops: one, two" }),
  );
  assertEquals(
    ["Oops: one, two", '"type": "error"', "one, oops", "one,two"]
      .map((filter) => recorder.messages(1, filter, 1).found),
    [1, 1, 0, 1],
  );
});

Deno.test("recorder: a loss is midway unless the message has reached its receiver, and at most 40 are shown", () => {
  const sends = Array.from(
    { length: 41 },
    (_, m) => send(1, m, "n0", "n1", { type: "a" }),
  );
  const recorder = record(
    ...sends.slice(0, 4),
    lost(1, 0, "loss"),
    lost(2, 1, "dropped"),
    lost(3, 2, "partition"),
    lost(4, 3, "down"),
  );
  assertEquals(
    recorder.lost(0, 8, 4).map((
      { m, part, isDropped },
    ) => [m, part, isDropped]),
    [[3, 1, false], [2, 0.5, false], [1, 0.5, true], [0, 0.5, false]],
  );
  assertEquals(
    [recorder.lost(5, 7, 9), recorder.lost(7, 7, 3)].map((all) =>
      all.map(({ m }) => m)
    ),
    [[2, 1], [2]],
  );
  assertEquals(
    record(...sends, ...sends.map(({ m }) => lost(2, m, "loss"))).lost(0, 99, 2)
      .length,
    40,
  );
});

Deno.test("recorder: it finds the reply of an operation, and the last message at the time of a line", () => {
  const reply = (m: number, src: string, dest: string) =>
    send(1, m, src, dest, { type: "a_ok" });
  const recorder = record(
    reply(0, "n0", "c1"),
    reply(1, "n1", "c1"),
    reply(2, "n0", "c2"),
    reply(3, "n0", "c1"),
    recv(2, 0),
    recv(3, 1),
    recv(3, 2),
    recv(3, 3),
    { t: 3 },
    { t: 4 },
  );
  assertEquals(
    [3, 4].map((completedAt) =>
      recorder.replyTo({ process: "c1.0", node: "n0", completedAt })
    ),
    [3, undefined],
  );
  assertEquals([0, 8, 9, 10].map((line) => recorder.messageAt(line)), [
    0,
    3,
    undefined,
    undefined,
  ]);
});

Deno.test("recorder: faults have a description, and last until they heal", () => {
  const faults = [
    ["partition"],
    ["busy", "n0"],
    ["drift", "n0"],
    ["crash", "n1"],
  ].map(([kind, node], fault) => ({
    t: fault,
    e: "fault",
    fault,
    kind,
    node,
  }));
  assertEquals(
    record(...faults, { t: 9, e: "heal", fault: 1 }).faults().map((
      { text, fromMs, untilMs },
    ) => [text, fromMs, untilMs]),
    [
      ["partition", 0, Infinity],
      ["n0 is slow", 1, 9],
      ["clock rate of n0", 2, Infinity],
      ["crash of n1", 3, Infinity],
    ],
  );
});

Deno.test("recorder: requests end with their reply or their process, in the chart and in the diagram", () => {
  const rpc = (t: number, node: string, id: number, e = "rpc") => ({
    t,
    e,
    node,
    id,
  });
  const recorder = record(
    rpc(1, "n1", 1),
    rpc(2, "n1", 2),
    rpc(3, "n10", 1),
    rpc(4, "n0", 1),
    rpc(5, "n1", 1, "end"),
    { t: 6, e: "fault", fault: 0, kind: "crash", node: "n1" },
    { t: 7, e: "start", node: "n0" },
    { t: 8, e: "fault", fault: 1, kind: "pause", node: "n10" },
    { t: 9, e: "heal", fault: 0 },
    { t: 10 },
  );
  assertEquals(
    recorder.chart(10, 10).curves.map(({ node, points }) =>
      `${node}: ${points.join(" ")}`
    ),
    [
      "n0: 0,0 4,1 7,0 10,0",
      "n1: 0,0 1,1 2,2 5,1 6,0 10,0",
      "n10: 0,0 3,1 10,1",
    ],
  );
  assertEquals(recorder.chart(1, 10).most, 1);
  const times = (lines: number, most: number) =>
    recorder.excerpt(lines, most).lines.map((line) => JSON.parse(line).t);
  assertEquals(
    [times(10, 1), times(10, 2), times(5, 1), recorder.excerpt(10, 2).fromMs],
    [[3, 7, 8, 10], [3, 6, 7, 8, 9, 10], [1, 2, 3, 4, 5], 9],
  );
});

Deno.test("recorder: a diagram keeps the earlier messages that define a lane, or are still in flight", () => {
  const recorder = record(
    ...[0, 1, 2].map((m) => send(m, m, "n0", "n1", { type: "a" })),
    recv(3, 0),
    recv(4, 1),
    recv(5, 2),
  );
  assertEquals(recorder.excerpt(6, 1).lines.map((line) => JSON.parse(line).t), [
    0,
    2,
    3,
    5,
  ]);
});

Deno.test("chart: each section keeps its peak and its last value, and more than five nodes share a curve", () => {
  const change = (atMs: number, own: number, node = "n0") => ({
    line: 0,
    atMs,
    node,
    own,
    total: 7,
  });
  const { curves, most } = createChart([
    change(10, 1),
    change(11, 5),
    change(12, 2),
    change(50, 4),
    change(51, 3),
  ], 2400);
  assertEquals(
    [curves[0]!.points.join(" "), most],
    ["0,0 10,5 15,2 50,4 60,3 2400,3", 5],
  );
  const chart = (count: number) =>
    createChart(
      Array.from({ length: count }, (_, i) => change(1, 1, `n${i}`)),
      9,
    );
  assertEquals(
    [chart(5).curves.length, chart(6).curves.length, chart(6).most],
    [5, 1, 7],
  );
});

Deno.test("diagram: it fills the width, unless the lanes would be too close", () => {
  const lanes = ["n0", "n1", "a-long-name-of-a-service"];
  const lines = toTrace(
    send(1, 0, "n0", lanes[2]!, { type: "a" }),
    send(1, 1, "n0", "n1", { type: "a" }),
  );
  const widthFor = (width: number) =>
    Number(
      /width="(\d+)"/.exec(
        drawDiagram({ lines, fromMs: 0 }, ["a"], lanes, width),
      )![1],
    );
  assertEquals(
    [widthFor(10) === widthFor(20), widthFor(900) <= 900, widthFor(900) > 750],
    [true, true, true],
  );
});

/** Draws the last `most` of the first `events` lines of a run of Raft with a client and a store. */
function drawTrace(
  trace: object[],
  {
    events = trace.length,
    most = 20,
    clients = false,
    brokenAt = -99,
    isReplicated = true,
  } = {},
): string {
  const firstBreak = { broken: sampleBroken(brokenAt) };
  const run = {
    recorder: record(...trace),
    checker: { firstBreak },
    isReplicated,
  };
  const state = snapshot({
    events,
    nodes: ["n0", "n1", "n2"].map((id) => nodeSnapshot({ id })),
    clients: [{ id: "c1" }, { id: "c2" }] as Snapshot["clients"],
  });
  return drawRun(run as LoadedRun, state, { most, clients, width: 500 });
}

Deno.test("diagram: Raft's types take the first colours only in a replicated run", () => {
  const trace = [send(1, 0, "n0", "n1", { type: "a" })];
  const excerpt = record(...trace).excerpt(1, 20);
  const withFirstColour = drawDiagram(excerpt, ["a"], ["n0", "n1"], 500);
  assertEquals(
    [false, true].map((isReplicated) =>
      drawTrace(trace, { isReplicated }) === withFirstColour
    ),
    [true, false],
  );
});

Deno.test("diagram: only those that have sent or received get a lane, and clients only on request", () => {
  const trace = [
    send(1, 0, "c1", "n0", { type: "a" }),
    send(2, 1, "n0", "lin-kv", { type: "a" }),
  ];
  const lanesWith = (clients: boolean) =>
    [...drawTrace(trace, { clients }).matchAll(/data-lane="(.*?)"/g)].map((
      [, id],
    ) => id).sort();
  assertEquals(
    [lanesWith(false), lanesWith(true)],
    [["lin-kv", "n0"], ["c1", "lin-kv", "n0"]],
  );
});

Deno.test("diagram: it has the first wrong answer while that is among its events", () => {
  const trace = [0, 1, 2, 3].map((m) => send(m, m, "n0", "n1", { type: "a" }));
  assertEquals(
    [1, 2, 3, 4].map((events) =>
      drawTrace(trace, { events, most: 2, brokenAt: 1 }).includes("Wrong at 1")
    ),
    [false, true, true, false],
  );
});

Deno.test("diagram: each of Raft's types has its own colour, whichever types a run has", () => {
  const types = [
    "requestVote",
    "preVote",
    "appendEntries",
    "installSnapshot",
    "raft_request",
    "raft_hello",
    "raft_welcome",
    "other",
  ];
  const colours = types.map((type) =>
    /marker-end="(.*?)"/.exec(
      drawTrace([send(1, 0, "n0", "n1", { type }), recv(2, 0)]),
    )?.[1]
  );
  assertEquals(new Set(colours).size, types.length);
});

Deno.test("recorder: a pre-vote has a type of its own, and a filter for it finds no real vote", () => {
  const recorder = record(
    send(0, 0, "n0", "n1", { type: "requestVoteReply", preVote: true }),
    send(0, 1, "n0", "n1", { type: "requestVote", preVote: false }),
  );
  const typesFor = (filter: string) =>
    recorder.messages(2, filter, 9).rows.map(({ type }) => type);
  assertEquals(["", "preVote", "preVoteReply", "requestVote"].map(typesFor), [
    ["requestVote", "preVoteReply"],
    ["preVoteReply"],
    ["preVoteReply"],
    ["requestVote"],
  ]);
});

Deno.test("recorder: a number in a filter matches neither a part of another number, nor the id of a message", () => {
  const bodies = [
    { a: 12 },
    { a: 123 },
    { a: 312 },
    { msg_id: 12 },
    { in_reply_to: 12 },
  ];
  const recorder = record(
    ...bodies.map((body, m) =>
      send(0, m, "n0", "n10", { type: "x12y", ...body })
    ),
  );
  assertEquals(
    ["12", "n1", "x12y", "12y"].map((filter) =>
      recorder.messages(5, filter, 9).found
    ),
    [1, 0, 5, 5],
  );
});

Deno.test("errors: a definite one is a refusal, but a store's ordinary answers are none", () => {
  assertEquals(
    [20, 22, 11, 0].map((code) => classifyError({ type: "error", code })),
    [undefined, undefined, "refused", "failed"],
  );
  assertEquals(classifyError({ type: "read_ok", code: 11 }), undefined);
});

Deno.test("step: its first cause is described, with what was sent", () => {
  const messages = [
    ["init", "c0", "n0"],
    ["init_ok", "n0", "c0"],
    ["a", "n0", "n1"],
    ["a", "n0", "n2"],
    ["a", "n1", "n2"],
    ["vote", "n0", "n2", '"voteGranted":false'],
    ["vote", "n1", "n2", '"voteGranted":true'],
  ];
  const describe = (...events: object[]) =>
    describeStep(toTrace(...events), (m) => {
      const [type = "", src = "", dest = "", body = ""] = messages[m] ?? [];
      return type === "" ? undefined : { type, src, dest, body };
    });
  const sent = (...numbers: number[]) => numbers.map((m) => ({ e: "send", m }));
  assertEquals([
    describe(recv(0, 0), ...sent(1)),
    describe(recv(0, 1)),
    describe(recv(0, 6), ...sent(4)),
    describe(...sent(2, 3, 4, 5)),
    describe(lost(0, 5, "")),
    describe({ e: "start", node: "n0" }),
    describe({ e: "fault", kind: "loss" }),
    describe({ e: "fault", kind: "crash", node: "n0" }),
    describe({ e: "heal" }),
    describe(
      { e: "end", node: "n0", how: "cancelled" },
      { e: "end", node: "n1", how: "reaped" },
    ),
    describe(recv(0, 2), lost(0, 3, ""), lost(0, 4, "")),
    describe({ e: "rpc" }, { e: "complete" }),
    describe(recv(0, 99)),
  ], [
    "n0 gets init, and sends init_ok.",
    "init_ok of n0 arrives.",
    "n2 gets vote (yes) from n1, and n1 sends a to n2.",
    "n0 sends a to n1, n2.",
    "vote (no) from n0 to n2 is lost.",
    "n0 starts.",
    "A fault begins: loss.",
    "A fault begins: crash of n0.",
    "A fault ends.",
    "A request of n1 times out.",
    "n1 gets a from n0. a from n0 to n2 is lost. a from n1 to n2 is lost.",
    "A client has got no reply in time, and gives up.",
    "No message is sent in this step.",
  ]);
});

Deno.test("recorder: a filter finds the words of the table: times, directions and states", () => {
  const recorder = record(
    send(120, 0, "n0", "n1", { type: "tell", text: "a->b" }),
    lost(120, 0, "partition"),
    send(1120, 1, "n1", "n0", { type: "tell", text: "took 5 ms" }),
    send(12_500, 2, "n0", "n10", { type: "tell" }),
  );
  const expected = {
    "120 ms n0 → n1 tell lost (partition)": [0],
    "1120\tms\tn1 → n0\ttell\ton its way": [1],
    "n0->n1": [0],
    "→ n0": [1],
    "n0 →": [2, 0],
    "a->b": [0],
    "12.50 s": [2],
    "12.50": [2],
    "5 ms": [1],
    "120": [],
    "20 ms": [],
    '"text": ': [1, 0],
  };
  for (const [filter, numbers] of Object.entries(expected)) {
    const { rows } = recorder.messages(4, filter, 9);
    assertEquals(rows.map(({ m }) => m), numbers, filter);
  }
});
