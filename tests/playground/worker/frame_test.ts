/** Turning snapshots into frames, and into the list of the user's requests. */
import { assertEquals } from "@std/assert";
import type {
  Intervention,
  NodeSnapshot,
  Snapshot,
} from "../../../lib/testing/sim/mod.ts";
import { listUserRequests } from "../../../playground/worker/asked.ts";
import {
  createFrame,
  listServices,
} from "../../../playground/worker/frame_of.ts";
import { termOf } from "../../../playground/worker/flying.ts";
import { readShown } from "../../../playground/worker/shown.ts";
import { StepHistory } from "../../../playground/worker/step_history.ts";
import { nodeSnapshot, operation, send, snapshot, toTrace } from "./samples.ts";

const CONTEXT = { sinceMs: 0, endMs: 0, services: [], clients: [], lost: [] };
const done = (intervention: object, outcome = "done") => ({
  intervention: intervention as Intervention,
  outcome: outcome as "done",
});
const shownAs = (shown: unknown, isReplicated = false) =>
  readShown(nodeSnapshot({ shown, clockMs: 50, clockRate: 2 }), 100, {
    isReplicated,
  });

Deno.test("shown: an object with only known fields is drawn, and any other value is a short text", () => {
  assertEquals(shownAs({ role: 1, term: 2, text: [3], alert: true }), {
    role: "1",
    term: 2,
    shown: "[3]",
    alert: true,
    timers: undefined,
  });
  assertEquals(shownAs({ term: 1.5, text: "", alert: 1 }), shownAs(undefined));
  assertEquals(
    [
      { text: 1, other: 2 },
      [],
      null,
      "x".repeat(200),
      "x".repeat(201),
    ].map((value) => shownAs(value).shown),
    [
      '{"text":1,"other":2}',
      "[]",
      "null",
      "x".repeat(200),
      `${"x".repeat(200)}…`,
    ],
  );
  assertEquals(
    readShown(nodeSnapshot({ shownError: "Oops" }), 0, {}).shown,
    "Oops",
  );
});

Deno.test("shown: a bigint or a cycle appears as in the console", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  assertEquals(
    [1n, { text: 2n }, { sum: 3n }, cycle].map((data) => shownAs(data).shown),
    ["1n", "2n", "{ sum: 3n }", "[[Circular]]"],
  );
});

Deno.test("shown: a Set or a Map appears with its contents", () => {
  assertEquals(
    [new Set([1]), { counts: new Map([["n0", 2]]) }]
      .map((data) => shownAs(data).shown),
    ["Set { 1 }", '{ counts: Map { "n0" => 2 } }'],
  );
});

Deno.test("shown: up to 20 valid timers are converted to the simulated time", () => {
  const timer = { leftMs: 10, ofMs: 30 };
  const timers = [
    null,
    { ...timer, leftMs: NaN },
    { ...timer, ofMs: Infinity },
    { ...timer, ofMs: 0 },
    { ...timer, isRequest: true },
    { ...timer, isRequest: 1 },
  ];
  assertEquals(shownAs({ timers }).timers, [
    { isRequest: true, sinceMs: 90, untilMs: 105 },
    { sinceMs: 90, untilMs: 105 },
  ]);
  assertEquals(shownAs({ timers: Array(21).fill(timer) }).timers?.length, 20);
});

Deno.test("shown: a replica shows its role and votes from the first term on", () => {
  const replica = (role: string, term: number, votes?: number) =>
    shownAs({ role, term, votes, entries: [], lastIndex: 4 }, true);
  assertEquals(replica("follower", 0), shownAs(undefined));
  assertEquals<unknown>(replica("leader", 1), {
    role: "leader",
    term: 1,
    timers: [],
    shown: undefined,
    alert: false,
    replica: { lastIndex: 4 },
  });
  assertEquals(
    [replica("preCandidate", 1, 2).shown, replica("candidate", 1, 1).shown],
    ["2 yes so far", "1 vote"],
  );
});

Deno.test("frame: a node is starting until it is ready, and a replica without a disk then joins", () => {
  const stateOf = (node: Partial<NodeSnapshot>, context = {}, ready = true) =>
    createFrame(snapshot({ nodes: [nodeSnapshot(node)], ready }), {
      ...CONTEXT,
      ...context,
    }).nodes[0]!.state;
  const restarted = { incarnation: 2, ready: false };
  assertEquals(
    [
      stateOf({}),
      stateOf({}, {}, false),
      stateOf({ incarnation: 0, state: "down" }),
      stateOf(restarted),
      stateOf({ ...restarted, state: "paused" }),
    ],
    ["up", "starting", "starting", "starting", "paused"],
  );
  assertEquals(
    [
      stateOf({}, { isReplicated: true }),
      stateOf(restarted, { isReplicated: true }),
      stateOf(restarted, { isReplicated: true, hasDisks: true }),
    ],
    ["starting", "joining", "starting"],
  );
});

Deno.test("frame: a request is lost if its node has restarted since, and no message of its client is in flight", () => {
  const restart = { kind: "restart", node: "n0", atMs: 11 };
  const isLost = (change: ReturnType<typeof done>, ...messages: object[]) =>
    createFrame(
      snapshot({
        clients: [
          { id: "c1", asks: operation() },
          { id: "c2" },
        ] as Snapshot["clients"],
        interventions: [change],
        messages: messages.map((ends) => ({
          body: { type: "a" },
          ...ends,
        })) as Snapshot["messages"],
      }),
      CONTEXT,
    ).waitingClients.map(({ isLost }) => isLost);
  assertEquals(isLost(done(restart), { src: "c2", dest: "n0" }), [true]);
  for (const other of [{ kind: "crash" }, { node: "n1" }, { atMs: 10 }]) {
    assertEquals(isLost(done({ ...restart, ...other })), [false]);
  }
  assertEquals(
    [
      isLost(done(restart, "to come")),
      isLost(done(restart), { src: "c1" }),
      isLost(done(restart), { dest: "c1" }),
    ].flat(),
    [false, false, false],
  );
});

Deno.test("frame: a message is cut only in the direction that its receiver doesn't hear", () => {
  const messages = [["n1", "n0"], ["n0", "n1"], ["n1", "n2"]].map((
    [src, dest],
  ) => ({ src, dest, body: { type: "a" } })) as Snapshot["messages"];
  const state = snapshot({
    nodes: [nodeSnapshot({ unheard: ["n1"] }), nodeSnapshot({ id: "n1" })],
    messages,
  });
  const { flying, cuts, endMs } = createFrame(state, CONTEXT);
  assertEquals(
    [flying.map(({ isCut }) => isCut), cuts, endMs],
    [[true, false, false], [{ src: "n1", dest: "n0" }], 100],
  );
  assertEquals(listServices(state, new Set(["seq-kv", "n0", "c1", "n7"])), [
    "n7",
    "seq-kv",
  ]);
});

Deno.test("frame: only the changes that were made count, as the last partition or as a message's delays", () => {
  const delay = (atMs: number, message = 1) => ({
    kind: "delay",
    message,
    atMs,
    ms: 100,
  });
  const { partition, flying } = createFrame(
    snapshot({
      interventions: [
        done({ kind: "partition", groups: [["n0"]] }),
        done(delay(150)),
        done(delay(160, 2)),
        done(delay(225)),
        done(delay(230), "to come"),
        done({ kind: "partition", groups: [["n1"]] }, "to come"),
      ],
      messages: [{
        message: 1,
        body: { type: "a" },
        sentAtMs: 100,
        arrivesAtMs: 400,
      }] as Snapshot["messages"],
    }),
    CONTEXT,
  );
  // Each delay comes after half of the remaining way.
  assertEquals(
    [partition, flying[0]!.delayed],
    [[["n0"]], {
      atMs: 225,
      part: 0.75,
    }],
  );
});

Deno.test("frame: a pre-vote belongs to the term before the one that it asks about", () => {
  const bodies = [
    { term: "3" },
    { term: 3 },
    { term: 3, preVote: true },
    { term: 3, preVote: true, voteGranted: false },
  ];
  assertEquals(bodies.map((body) => termOf({ type: "a", ...body })), [
    undefined,
    3,
    2,
    3,
  ]);
});

const ASK = {
  kind: "ask",
  client: "c1",
  node: "n0",
  atMs: 10,
  operation: { f: "write", key: 1, value: 2 },
};
const WRITE = { f: "write", key: 1, value: 2 };

Deno.test("asked: each of the user's requests has an operation of its own, and its outcome", () => {
  const outcomes = [
    {},
    { result: [1] },
    { status: "fail", error: "22" },
    { status: "info" },
    { status: "info", error: "late", unanswered: "timeout" },
    { index: 7 },
  ] as const;
  const others = [
    { invokedAt: 9 },
    { node: "n1" },
    { process: "c10.0" },
    { f: "read" },
    { value: 3 },
  ];
  const state = snapshot({
    interventions: [
      done({ kind: "crash" }),
      done(ASK, "to come"),
      ...Array(7).fill(done(ASK)),
    ],
    clients: [{
      id: "c1",
      asks: operation({ index: 7 }),
    }] as Snapshot["clients"],
  });
  const history = [...others, ...outcomes].map((fields) =>
    operation({ ...WRITE, ...fields })
  );
  assertEquals(
    listUserRequests(state, history, []).map(({ number, outcome, text }) =>
      `${number} ${outcome}: ${text}`
    ),
    [
      "2 answered: confirmed",
      "3 answered: answered [1]",
      "4 failed: error 22",
      "5 unanswered: no reply",
      "6 unanswered: late",
      "7 waits: no answer yet",
      "8 waits: sent as soon as c1 has its previous answer",
    ],
  );
});

/** Returns the Raft command that a node has created for `WRITE`. */
const commandOf = (node: string, number: number) => ({
  session: `${node}/0`,
  number,
  command: { type: "write", key: 1, value: 2 },
});
const replicate = (atMs: number, leader: string, command: unknown) =>
  send(atMs, 0, leader, "n2", {
    type: "appendEntries",
    entries: [{ command }],
  });
const forward = (atMs: number, command: unknown) =>
  send(atMs, 0, "n0", "n1", { type: "raft_request", command });

/** Returns whether each of some identical writes is passed on. */
function arePassedOn(
  writes: { node: string; atMs: number }[],
  events: object[],
  eventCount = events.length,
): boolean[] {
  const interventions = writes.map((write) => done({ ...ASK, ...write }));
  const history = writes.map(({ node, atMs }, index) =>
    operation({ ...WRITE, index, node, invokedAt: atMs })
  );
  const state = snapshot({ interventions, events: eventCount });
  return listUserRequests(state, history, toTrace(...events))
    .map(({ isPassedOn }) => isPassedOn);
}

Deno.test("asked: a write is passed on once another node has sent it as a leader", () => {
  const command = commandOf("n0", 0);
  const events = [
    replicate(11, "n0", command),
    forward(12, command),
    send(13, 0, "n1", "n2", { type: "appendEntries" }),
    replicate(14, "n1", command.command),
    replicate(15, "n1", command),
  ];
  const writes = [{ node: "n0", atMs: 10 }];
  assertEquals(arePassedOn(writes, events, 4), [false]);
  assertEquals(arePassedOn(writes, events, 5), [true]);
});

Deno.test("asked: an identical write to another node doesn't count as passed on", () => {
  const writes = [{ node: "n1", atMs: 10 }, { node: "n0", atMs: 20 }];
  const events = [11, 21].map((ms) => replicate(ms, "n1", commandOf("n1", 0)));
  assertEquals(arePassedOn(writes, events), [false, false]);
});

Deno.test("asked: another command in the same message doesn't pass a write on", () => {
  const other = { ...commandOf("n0", 1), command: { type: "write", key: 9 } };
  const entries = [{ command: commandOf("n1", 0) }, { command: other }];
  const events = [send(11, 0, "n1", "n2", { type: "appendEntries", entries })];
  assertEquals(arePassedOn([{ node: "n0", atMs: 10 }], events), [false]);
});

Deno.test("asked: identical writes to one node are each passed on by their own command", () => {
  const writes = [{ node: "n0", atMs: 10 }, { node: "n0", atMs: 20 }];
  const [first, second] = [commandOf("n0", 0), commandOf("n0", 1)];
  const onlyFirst = [forward(11, first), replicate(21, "n1", first)];
  assertEquals(arePassedOn(writes, onlyFirst), [true, false]);
  const onlySecond = [replicate(21, "n1", second)];
  assertEquals(arePassedOn(writes, onlySecond), [false, true]);
  const both = [replicate(21, "n1", first), replicate(22, "n1", second)];
  assertEquals(arePassedOn(writes, both), [true, true]);
});

Deno.test("history: it keeps the first state of each of the latest 2000 steps", () => {
  const history = new StepHistory();
  for (let steps = 0; steps <= 2000; steps++) history.add(snapshot({ steps }));
  history.add(snapshot({ steps: 1, nowMs: 7 }));
  history.forgetAfter(5);
  assertEquals([0, 1, 5, 6].map((step) => history.at(step)?.nowMs), [
    undefined,
    100,
    100,
    undefined,
  ]);
});

Deno.test("history: it keeps fewer states if they have very many pending RPCs", () => {
  const history = new StepHistory();
  const nodes = [
    nodeSnapshot({ pending: Array(30_000) }),
    nodeSnapshot({ pending: Array(20_000) }),
  ];
  const kept = () => [0, 1, 2, 3, 4, 5].filter((step) => history.at(step));
  for (let steps = 0; steps < 6; steps++) {
    history.add(snapshot({ steps, nodes }));
  }
  assertEquals(kept(), [2, 3, 4, 5]);
  history.forgetAfter(3);
  for (const steps of [0, 1]) history.add(snapshot({ steps, nodes }));
  assertEquals(kept(), [0, 1, 2, 3]);
});

Deno.test("frame: a receiver that is no service of the run is unknown", () => {
  const services = ["lin-kv", "nobody"];
  const frame = createFrame(snapshot({ services: ["lin-kv"] }), {
    ...CONTEXT,
    services,
  });
  assertEquals(frame.unknownIds, ["nobody"]);
});
