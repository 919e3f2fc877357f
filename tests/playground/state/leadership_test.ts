/** The effect of a change on Raft's leader, in made-up frames. */
import { assertEquals } from "@std/assert";
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import type { Frame, NodeView } from "../../../playground/frame.ts";
import { findLeadership } from "../../../playground/page/leadership.ts";
import { cutsBetween, sampleFrame, sampleNodes } from "../sample_frames.ts";

const LEADER = { role: "leader", term: 2 };
const DOWN = { state: "down" } as const;
const at = (
  atMs: number,
  kind: string,
  fields = {},
) => ({ atMs, kind, ...fields } as Intervention);

/** n0 was elected at 100 ms, after n1. */
function effect(
  nodes: Partial<NodeView>[],
  changes: Intervention[],
  fields: Partial<Frame> = {},
  hasDisks = false,
) {
  const elected = [
    { node: "n1", term: 1, atMs: 10 },
    { node: "n0", term: 2, atMs: 100 },
  ];
  return findLeadership(
    sampleFrame({
      nowMs: 500,
      nodes: sampleNodes(...nodes),
      elected,
      ...fields,
    }),
    changes,
    hasDisks,
  );
}

Deno.test("leadership: requests and changes to single messages have no effect to report", () => {
  const changes = [at(1, "ask"), at(1, "send"), at(1, "drop", { message: 1 })];
  assertEquals(effect([DOWN, {}, {}], changes), undefined);
  assertEquals(
    effect([{}, {}, {}], [at(1, "crash", { node: "n0" })], { elected: [] }),
    undefined,
  );
});

Deno.test("leadership: without a majority, the obstacle is stopped nodes, lost memory, or the partition", () => {
  const changes = [at(200, "crash", { node: "n0" })];
  assertEquals(effect([DOWN, { state: "paused" }, {}], changes), {
    step: "stopped",
    nodes: [{ node: "n1", how: "paused" }],
  });
  assertEquals(effect([DOWN, { state: "joining" }, {}], changes), {
    step: "too few",
    left: 1,
  });
  assertEquals(
    effect([{ state: "joining" }, { state: "joining" }, {}], changes, {}, true),
    { step: "split" },
  );
  const cuts = [...cutsBetween("n0", "n1", "n2"), ...cutsBetween("n1", "n2")];
  assertEquals(effect([{}, {}, DOWN], changes, { cuts }), { step: "split" });
  assertEquals(
    effect([DOWN, { state: "starting" }, {}], changes)?.step,
    "election",
  );
});

Deno.test("leadership: cut links are the obstacle if nobody can win, or nobody has for 4 s", () => {
  const changes = [at(200, "cut")];
  const cuts = [{ src: "n0", dest: "n1" }];
  assertEquals(effect([{}, {}, DOWN], changes, { cuts }), { step: "cut" });
  assertEquals(
    [4200, 4201].map((nowMs) =>
      effect([{}, {}, {}], changes, { cuts, nowMs })?.step
    ),
    ["election", "cut"],
  );
  assertEquals(effect([LEADER, {}, {}], changes, { cuts, nowMs: 9000 }), {
    step: "majority",
    leader: "n0",
    lost: undefined,
  });
});

Deno.test("leadership: an election lists the candidates that are running", () => {
  const nodes = [
    { ...LEADER, state: "slow" },
    { role: "candidate" },
    { role: "pre-candidate" },
    { role: "candidate", state: "paused" },
    {},
  ] as const;
  assertEquals(effect([...nodes], [at(200, "slow", { node: "n0" })]), {
    step: "election",
    lost: { node: "n0", how: "slow" },
    preCandidates: ["n2"],
    candidates: ["n1"],
  });
});

Deno.test("leadership: a leader counts as elected only if that was after the change", () => {
  const lost = { node: "n1", how: "down" } as const;
  assertEquals(
    [99, 100].map((atMs) =>
      effect([LEADER, DOWN, {}], [at(atMs, "crash", { node: "n1" })])
    ),
    [
      { step: "elected", leader: "n0", term: 2, lost },
      { step: "majority", leader: "n0", lost },
    ],
  );
});

Deno.test("leadership: a restart and a follower's fast clock are reported, but no other clock", () => {
  const after = (kind: string, fields: object) =>
    effect([LEADER, {}, {}], [at(200, kind, fields)]);
  assertEquals(after("restart", { node: "n1" }), {
    step: "restarted",
    leader: "n0",
    node: "n1",
  });
  assertEquals(after("clock", { node: "n1", rate: 2 }), {
    step: "hasty",
    leader: "n0",
    node: "n1",
  });
  assertEquals(
    [after("clock", { node: "n0", rate: 2 }), after("clock", { node: "n1" })],
    [undefined, undefined],
  );
});

Deno.test("leadership: a node in a later term is ahead while it is away, and deposes the leader when it is back", () => {
  const changes = [at(200, "cut"), at(300, "mend")];
  assertEquals(
    effect([LEADER, { term: 2 }, { term: 3 }], changes.slice(0, 1), {
      cuts: cutsBetween("n2", "n0", "n1"),
    }),
    {
      step: "majority",
      leader: "n0",
      lost: undefined,
      ahead: ["n2"],
    },
  );
  for (const term of [2, 3]) {
    assertEquals(effect([{ term }, {}, { term: 3 }], changes), {
      step: "deposed",
      leader: "n0",
      hasHeard: term === 3,
    });
  }
});

Deno.test("leadership: after a healing, the leader is new only to nodes that left before its election", () => {
  const connect = (atMs: number) => at(atMs, "partition", { groups: [[]] });
  const split = (atMs: number) => at(atMs, "partition", { groups: [[], []] });
  const healed = { step: "healed", leader: "n0", term: 2 } as const;
  assertEquals(
    effect(
      [LEADER, { role: "leader", term: 1 }, {}],
      [split(50), split(150), connect(300)],
    ),
    { ...healed, isNew: true, old: "n1" },
  );
  assertEquals(
    effect(
      [LEADER, {}, {}],
      [split(50), connect(60), split(100), connect(300)],
    ),
    { ...healed, isNew: false, old: undefined },
  );
  const resumed = [
    at(50, "pause", { node: "n2" }),
    at(150, "pause", { node: "n1" }),
    at(300, "resume", { node: "n2" }),
  ];
  assertEquals(
    effect([LEADER, { role: "leader", term: 1, state: "paused" }, {}], resumed),
    { ...healed, isNew: true, old: undefined },
  );
});

Deno.test("leadership: a slow follower still votes", () => {
  assertEquals(
    effect(
      [LEADER, { state: "slow" }, DOWN],
      [at(200, "slow", { node: "n1" })],
    ),
    { step: "majority", leader: "n0", lost: { node: "n1", how: "slow" } },
  );
});
