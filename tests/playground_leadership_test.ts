/** What the playground says about the leader after the user's changes. */
import { assertEquals } from "@std/assert";
import type { Intervention, InterventionAction } from "../lib/sim/mod.ts";
import { leadershipIn } from "../playground/page/leadership.ts";
import { OPENING } from "../playground/runs.ts";
import { SimulatedSession } from "../playground/worker/session.ts";

/** Makes a change every 2 s from 800 ms, and returns the state some time after the last one. */
async function after(ms: number, ...actions: InterventionAction[]) {
  const interventions = actions.map((one, i): Intervention => ({
    atMs: 800 + 2000 * i,
    ...one,
  }));
  const frame = await new SimulatedSession(() => {}).load(
    { ...OPENING, options: { ...OPENING.options, interventions } },
    { atMs: interventions.at(-1)!.atMs! + ms },
    undefined,
  );
  return leadershipIn(frame, interventions);
}

const NODES = ["n0", "n1", "n2", "n3", "n4"];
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
