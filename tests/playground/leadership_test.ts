/** The state of Raft's leadership after the user's changes. */
import { assert, assertEquals } from "@std/assert";
import type {
  Intervention,
  InterventionAction,
} from "../../lib/testing/sim/mod.ts";
import type { Flying } from "../../playground/frame.ts";
import { findLeadership } from "../../playground/page/leadership.ts";
import type { NodeLog } from "../../playground/panels.ts";
import { RAFT_DEMO } from "../../playground/runs.ts";
import { UnslicedSession } from "./worker/unsliced_session.ts";

/** Makes a change every 2 s from 800 ms, and goes to some time after the last one. */
async function changed(
  ms: number,
  actions: InterventionAction[],
  run = RAFT_DEMO,
) {
  const interventions = actions.map((one, i): Intervention => ({
    atMs: 800 + 2000 * i,
    ...one,
  }));
  const session = new UnslicedSession(() => {});
  const frame = await session.load(
    { ...run, options: { ...run.options, interventions } },
    { atMs: interventions.at(-1)!.atMs! + ms },
    undefined,
  );
  return { session, frame, interventions };
}

async function after(ms: number, ...actions: InterventionAction[]) {
  const { frame, interventions } = await changed(ms, actions);
  return findLeadership(frame, interventions, true);
}

const NODES = ["n0", "n1", "n2", "n3", "n4"];
const PAPER = { ...RAFT_DEMO, hasPlainElections: true };
const CRASH = { kind: "crash", node: "n0" } as const;
const CONNECT = { kind: "partition", groups: [NODES] } as const;
const cutOff = (node: string): InterventionAction => ({
  kind: "partition",
  groups: [NODES.filter((id) => id !== node), [node]],
});

for (
  const [action, how] of [
    [{ kind: "crash" }, "down"],
    [{ kind: "pause" }, "paused"],
    [{ kind: "slow", messageMs: 200, callbackMs: 20 }, "slow"],
  ] as const
) {
  Deno.test(`leadership: a leader that is ${how} is replaced, and a follower is not`, async () => {
    const lost = { node: "n0", how };
    assertEquals(await after(50, { ...action, node: "n0" }), {
      step: "election",
      lost,
      preCandidates: [],
      candidates: [],
    });
    assertEquals(await after(1500, { ...action, node: "n0" }), {
      step: "elected",
      leader: "n4",
      term: 2,
      lost,
    });
    assertEquals(await after(1500, CRASH, { ...action, node: "n2" }), {
      step: "majority",
      leader: "n4",
      lost: { node: "n2", how },
    });
  });
}

Deno.test("leadership: a leader is only new to nodes that were away during its election", async () => {
  const healed = {
    step: "healed",
    leader: "n4",
    term: 2,
    old: undefined,
  } as const;
  assertEquals(await after(500, cutOff("n0"), CONNECT), {
    ...healed,
    isNew: true,
  });
  assertEquals(await after(500, CRASH, cutOff("n2"), CONNECT), {
    ...healed,
    isNew: false,
  });
  const [pause, resume] = (["pause", "resume"] as const)
    .map((kind) => (node: string) => ({ kind, node }));
  assertEquals(await after(500, pause!("n0"), resume!("n0")), {
    ...healed,
    isNew: true,
  });
  assertEquals(await after(500, CRASH, pause!("n2"), resume!("n2")), {
    ...healed,
    isNew: false,
  });
});

Deno.test("leadership: cut lines replace the leader only if it loses its majority", async () => {
  const cuts = ["n1", "n2", "n3"].map((dest) =>
    ({ kind: "cut", src: "n0", dest }) as const
  );
  assertEquals(await after(1500, ...cuts.slice(0, 2)), {
    step: "majority",
    leader: "n0",
    lost: undefined,
  });
  const state = await after(3000, ...cuts);
  assertEquals(state?.step === "elected" && state.lost, {
    node: "n0",
    how: "cut off",
  });
});

Deno.test("leadership: with disks, a majority that has crashed comes back", async () => {
  const [crashes, restarts] = (["crash", "restart"] as const).map((kind) =>
    ["n0", "n1", "n2"].map((node) => ({ kind, node }))
  );
  assertEquals(await after(1500, ...crashes!), {
    step: "stopped",
    nodes: ["n0", "n1", "n2"].map((node) => ({ node, how: "down" as const })),
  });
  const state = await after(1900, ...crashes!, restarts![0]!);
  assertEquals(state?.step, "elected");
});

Deno.test("going from decision to decision passes an election in ten steps, and stops where a log is repaired", async () => {
  const until = async (session: UnslicedSession, text: string) => {
    for (let count = 1; count < 50; count++) {
      if ((await session.step(true)).decision!.includes(text)) return count;
    }
    throw new Error(`Nothing says: ${text}`);
  };
  const { session } = await changed(100, [cutOff("n0")]);
  const operation = { f: "write", key: 0, value: 77 };
  await session.intervene({ kind: "ask", client: "c2", node: "n0", operation });
  await session.intervene({ kind: "ask", client: "c3", node: "n0", operation });
  await until(session, "ring has run out");
  assert(await until(session, "has a majority") <= 10);
  await session.seek({ atMs: 2500 });
  await session.intervene(CONNECT);
  await until(session, "n0 drops entries 5 to 6");
});

Deno.test("a node that is down shows the log on its disk, as it was at the crash", async () => {
  const { session } = await changed(-1, [CRASH]);
  await session.panels({ logs: true });
  const logAt = async (atMs: number) => {
    await session.seek({ atMs });
    const [{ role, entries }] = (await session.panels({ logs: true })).logs as [
      NodeLog,
    ];
    return { role, entries };
  };
  const { entries } = await logAt(799.9);
  assert(entries.length > 2);
  assertEquals(await logAt(3000), { role: "down", entries });
});

Deno.test("a node with a fast clock times out first, and is refused if its log is older", async () => {
  const { session } = await changed(1500, [cutOff("n1")]);
  await session.intervene({ kind: "clock", node: "n1", rate: 2 });
  await session.intervene(CRASH);
  await session.seek({ atMs: 2400 }); // the leader's last messages are gone
  await session.intervene(CONNECT);
  const said: string[] = [];
  while (!said.at(-1)?.includes("has a majority")) {
    said.push((await session.step(true)).decision!);
  }
  assert(
    said.some((one) => one.endsWith("the log of n1 is older.")),
    `${said}`,
  );
  assert(!said.at(-1)!.startsWith("n1"));
});

Deno.test("leadership: a request doesn't hide the election before it", async () => {
  const ask = {
    kind: "ask",
    client: "c2",
    node: "n0",
    operation: { f: "read", key: 0 },
  } as const;
  assertEquals((await after(100, cutOff("n0"), ask))?.step, "elected");
});

Deno.test("a repeated request for a vote is called late, and trial votes have a type of their own", async () => {
  const { session } = await changed(0, [CRASH]);
  let vote: Flying | undefined;
  while (vote === undefined) {
    const { flying } = await session.step();
    vote = flying.find(({ type, term, dest }) =>
      type === "requestVote" && term === 2 && dest === "n1"
    );
  }
  await session.intervene({ kind: "duplicate", message: vote.m, ms: 300 });
  await session.seek({ atMs: vote.sentMs + 200 });
  let said = "";
  while (!said.includes("gets requestVote from n4")) {
    const { decision, stepText } = await session.step();
    said = `${decision} ${stepText}`;
  }
  assert(
    said.startsWith("The request of n4 is late: term 2 has a leader"),
    said,
  );
  const { messages } = await session.panels({ messages: "preVote" });
  assertEquals(
    new Set(messages!.rows.map(({ type }) => type)),
    new Set(["preVote", "preVoteReply"]),
  );
});

Deno.test("a node with a disk starts again, instead of joining", async () => {
  const { frame } = await changed(1, [CRASH, { kind: "restart", node: "n0" }]);
  assertEquals(frame.nodes[0]!.state, "starting");
});

Deno.test("going back from decision to decision passes the same steps as going on", async () => {
  const { session } = await changed(0, [CRASH]);
  const onwards = [];
  while (onwards.length < 15) {
    const { step, decision } = await session.step(true);
    onwards.push({ step, decision });
  }
  for (const expected of onwards.slice(0, -1).toReversed()) {
    const { step, decision } = await session.back(true);
    assertEquals({ step, decision }, expected);
  }
});

Deno.test("with the paper's elections, a node that was cut off deposes the leader, and loses with its old log", async () => {
  const { session, frame, interventions } = await changed(-1, [
    cutOff("n1"),
    CONNECT,
  ], PAPER);
  assertEquals(findLeadership(frame, interventions.slice(0, 1), true), {
    step: "majority",
    leader: "n0",
    lost: undefined,
    ahead: ["n1"],
  });
  const said: string[] = [];
  const states = new Set<string | undefined>();
  while (!said.at(-1)?.includes("has a majority")) {
    const frame = await session.step(true);
    said.push(frame.decision!);
    states.add(findLeadership(frame, interventions, true)?.step);
  }
  assert(states.has("deposed"), [...states].join());
  assert(
    said.some((one) => /n0.* learns of term \d, and stops/.test(one)),
    `${said}`,
  );
  assert(
    said.some((one) => one.includes("the log of n1 is older.")),
    `${said}`,
  );
  assert(
    said.some((one) => one.includes("ring has run out: it begins term")),
    `${said}`,
  );
  assert(!said.at(-1)!.startsWith("n1"));
});

Deno.test("leadership: a fast clock is explained, and a dropped message doesn't hide that", async () => {
  const fast = { kind: "clock", node: "n1", rate: 2 } as const;
  const { frame, interventions } = await changed(500, [fast]);
  const drop = { kind: "drop", message: 1 } as const;
  assertEquals(findLeadership(frame, [...interventions, drop], true), {
    step: "hasty",
    leader: "n0",
    node: "n1",
  });
});

Deno.test("going from decision to decision stops where an outdated leader is refused", async () => {
  const { session } = await changed(0, [cutOff("n0"), CONNECT], PAPER);
  const said: string[] = [];
  while (said.length < 8) said.push((await session.step(true)).decision!);
  assert(
    said.some((one) => one.endsWith("refuses n0, as term 1 is over.")),
    `${said}`,
  );
});
