import { assert, assertEquals, assertMatch } from "@std/assert";
import { drawElectionPlan } from "../../../lib/testing/elections/draw_plan.ts";
import type { Step } from "../../../lib/testing/elections/plan.ts";
import { CUT, ELECTION_MS, HEAL, play, READ, WRITE } from "./ideal_cluster.ts";

const STRANDED = { ...WRITE, to: "cut-off" } as const;
const gapsOf = (times: number[]) => times.slice(1).map((t, i) => t - times[i]!);

Deno.test("steps follow the leader, however long its election takes", () => {
  for (const failoverMs of [300, 4000]) {
    const steps = [WRITE, CUT, STRANDED, WRITE, CUT, WRITE];
    const { events, times } = play(steps, { failoverMs });
    assertEquals(
      events,
      ["write a", "cut a", "write a", "write b", "cut b", "write a"],
    );
    const [, toOldLeader, toNewLeader] = gapsOf(times);
    assertEquals([toOldLeader, toNewLeader], [0, failoverMs]);
  }
});

Deno.test("a slow first election makes the chase more patient", () => {
  const failoverMs = 20 * ELECTION_MS;
  const waitAfter = (firstMs: number) =>
    gapsOf(play([CUT, WRITE], { firstMs, failoverMs }).times)[0]!;
  assert(waitAfter(ELECTION_MS) < failoverMs);
  assertEquals(waitAfter(5 * ELECTION_MS), failoverMs);
});

Deno.test("so do slow heartbeats after a first election that began at once", () => {
  const failoverMs = 8 * ELECTION_MS;
  const options = { firstMs: 0, heartbeatMs: ELECTION_MS, failoverMs };
  assertEquals(gapsOf(play([CUT, WRITE], options).times), [failoverMs]);
});

Deno.test("steps follow the leader even if all messages have the same type", () => {
  const steps = [WRITE, CUT, WRITE, HEAL, { ...CUT, pauseMs: 200 }, WRITE];
  const { events, chase } = play(steps, { isOpaque: true });
  assertEquals(events, ["write a", "cut a", "write b", "cut b", "write a"]);
  assertEquals(chase.leadership.takeovers.map(({ node }) => node), [..."aba"]);
});

Deno.test("a step waits for the replies of connected nodes, and then for its pause", () => {
  const read = { ...READ, awaits: "replies" } as const;
  const steps = [CUT, STRANDED, WRITE, { ...read, pauseMs: 7 }];
  const { times, endMs } = play(steps, { replyMs: 300 });
  const gapMs = gapsOf(times).at(-1)!;
  assert(307 <= gapMs && gapMs < 310);
  assert(endMs > times.at(-1)! + 300);
});

Deno.test("a missing reply holds up a step for a limited time, which is shorter during delays", () => {
  const waitWith = (share: number) => {
    const delay = { kind: "delay", share } as const;
    const steps = [delay, WRITE, { ...WRITE, awaits: "replies" } as const];
    return gapsOf(play(steps, { replyMs: 1e7 }).times).at(-1)!;
  };
  assert(ELECTION_MS <= waitWith(0.1) && waitWith(0.1) < waitWith(0));
});

Deno.test("a cut isolates a minority, with or without the leader", () => {
  const cutOf = (isolates: string, nodes: string, seed = 1) =>
    play([{ ...CUT, isolates, seed } as Step], { nodes }).events[0]?.slice(4);
  assertEquals(cutOf("leader", "abcde"), "a");
  assertEquals(cutOf("leader-and-followers", "abcd"), "a");
  for (let seed = 0; seed < 10; seed++) {
    assert(/^a[b-e]$/.test(cutOf("leader-and-followers", "abcde", seed)!));
    assert(/^[b-e]{2}$/.test(cutOf("followers", "abcde", seed)!));
  }
  assertEquals(
    [cutOf("nobody", "abc"), cutOf("leader", "ab")],
    [undefined, undefined],
  );
});

Deno.test("a leader that nobody replaces is the leader again when it returns", () => {
  const { events, times } = play([CUT, HEAL, WRITE, WRITE], {
    failoverMs: 1e7,
  });
  assertEquals(events, ["cut a", "write a", "write a"]);
  assertEquals(gapsOf(times)[1], 0);
});

Deno.test("a run ends early if its nodes no longer elect leaders", () => {
  const rounds = Array.from({ length: 10 }, () => [CUT, HEAL]).flat();
  assert(play(rounds, { failoverMs: 1e7 }).events.length < 5);
  assertEquals(play(rounds).events.length, 10);
});

Deno.test("without any leader, all steps are taken at connected nodes, and each partition lasts", () => {
  const rounds = Array.from({ length: 10 }, () => [CUT, WRITE]).flat();
  const { events, times, chase } = play(rounds, { firstMs: 1e7 });
  assertEquals(events.length, rounds.length);
  for (let i = 0; i < events.length; i += 2) {
    assert(events[i]!.at(-1) !== events[i + 1]!.at(-1));
    assert(times[i + 1]! - times[i]! >= ELECTION_MS);
  }
  assertEquals(chase.leadership.takeovers, []);
});

Deno.test("messages to and from clients and services go on at once", () => {
  const { chase } = play([]);
  const arrived: string[] = [];
  for (const [src, dest] of ["ax", "xa", "aa", "ab"]) {
    chase.route({ src: src!, dest: dest!, type: "t" }, () => {
      arrived.push(src! + dest!);
    });
  }
  assertEquals(arrived, ["ax", "xa", "aa"]);
});

Deno.test("a drawn plan gets a new leader for each one that it cuts off, and any part of it ends", () => {
  for (let seed = 0; seed < 20; seed++) {
    const { steps } = drawElectionPlan(seed, { restarts: seed % 3 === 0 });
    const leaderCuts = steps.filter((step) =>
      step.kind === "cut" && step.isolates.startsWith("leader")
    );
    const { takeovers } = play(steps).chase.leadership;
    assert(leaderCuts.length > 5 && takeovers.length >= leaderCuts.length);
    play(steps.filter((_, i) => (i + seed) % 3 === 0), { nodes: "abcde" });
  }
});

Deno.test("a request that awaits replies begins after them, so that the two aren't concurrent", () => {
  const steps = [WRITE, { ...READ, awaits: "replies" } as const];
  assert(gapsOf(play(steps, { replyMs: 20 }).times)[0]! > 20);
});

Deno.test("a cut can isolate the follower that got the latest request, and a later request still finds it", () => {
  const { events } = play([
    { ...WRITE, to: "follower" },
    { ...CUT, isolates: "receiver" },
    HEAL,
    STRANDED,
  ]);
  const [follower] = events[0]!.slice(-1);
  assert(follower !== "a");
  assertEquals(
    events,
    ["write", "cut", "write"].map((name) => `${name} ${follower}`),
  );
});

Deno.test("a step can wait for a follower's next message, and restart that follower", () => {
  const restart = {
    kind: "restart",
    victim: "follower",
    awaits: "follower",
  } as const;
  const steps = [{ ...WRITE, pauseMs: 30 }, restart];
  const { events, times } = play(steps, { hasAnswers: true, heartbeatMs: 100 });
  assertMatch(events.join(), /^write a,restart [bc]$/);
  assertEquals(
    gapsOf(times).map(Math.round),
    [75],
    "the next heartbeat has just arrived",
  );
  assertEquals(play(steps).events, ["write a"], "no follower has answered");
});

Deno.test("a voter restarts before its candidate has won, and only once for each answer", () => {
  const voter = { kind: "restart", victim: "voter" } as const;
  const steps = [CUT, voter, voter, WRITE];
  const { events, times } = play(steps, { hasAnswers: true });
  assertEquals(events, ["cut a", "restart c", "write b"]);
  assert(times[1]! < times[2]!);
  assertEquals(
    play(steps, { hasAnswers: true, nodes: "abcde" }).events.slice(1, 3),
    ["restart c", "restart d"],
  );
});

Deno.test("after the leader's restart, steps wait for an election, even if the same node wins it", () => {
  const steps = [{ kind: "restart", victim: "leader" } as const, WRITE];
  const { events, times } = play(steps, { failoverMs: 700 });
  assertEquals([events, gapsOf(times)], [["restart a", "write a"], [700]]);
});

Deno.test("the chase keeps the results of the final reads, and of no others", () => {
  const { chase } = play([READ, { ...READ, isFinal: true }]);
  assertEquals(chase.finalReads.length, 1);
});

Deno.test("a follower's restart is no change of leader", () => {
  const restart = {
    kind: "restart",
    victim: "follower",
    awaits: "follower",
  } as const;
  const { chase } = play([restart, { ...WRITE, pauseMs: 5000 }], {
    hasAnswers: true,
  });
  assertEquals(
    [chase.leadership.takeovers.length, chase.stall],
    [1, undefined],
  );
  assertEquals(
    play([restart, CUT], { hasAnswers: true }).events.at(-1),
    "cut a",
  );
});

Deno.test("a voter of an earlier election is not restarted", () => {
  const voter = { kind: "restart", victim: "voter" } as const;
  const { events } = play([CUT, WRITE, HEAL, voter], { hasAnswers: true });
  assertEquals(events, ["cut a", "write b"]);
});
