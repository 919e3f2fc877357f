/** The demand that a cluster serves again once the network is whole. */
import { assert, assertEquals } from "@std/assert";
import {
  type ClusterOptions,
  CUT,
  ELECTION_MS,
  HEAL,
  play,
  READ,
  WRITE,
} from "./ideal_cluster.ts";

const PROBE = { kind: "probe" } as const;
/** The second probe begins after about 5 s. */
const STEPS = [PROBE, { ...CUT, pauseMs: 4000 }, PROBE, READ];

/** Returns a cluster that refuses all requests from 2 s on, for some time. */
const refusingFor = (ms: number): ClusterOptions => ({
  serves: (_request, _node, nowMs) => nowMs < 2000 || nowMs > 2000 + ms,
});

function measureStallMs(steps: Parameters<typeof play>[0]): number {
  const { stall } = play(steps, refusingFor(Infinity)).chase;
  assert(stall);
  return stall.untilMs - stall.fromMs;
}

Deno.test("a probe of a healthy cluster heals the network, writes a new key at the leader, and reads it", () => {
  const { events, requests, chase } = play([WRITE, CUT, WRITE, PROBE]);
  assertEquals(events.slice(3), ["write b", "read b"]);
  assertEquals(requests.map(({ key }) => key), [1, 1, 2, 2]);
  assertEquals(chase.stall, undefined);
});

Deno.test("a cluster that has served, and then never serves again, stalls and ends the run", () => {
  const { chase, requests, endMs } = play(STEPS, refusingFor(Infinity));
  assertEquals(chase.stall?.untilMs, endMs);
  const keys = requests.filter(({ kind }) => kind === "write")
    .map(({ key }) => key);
  assertEquals(new Set(keys).size, keys.length, "each write has its own key");
  assert(requests.at(-1)?.kind === "write", "no later step was taken");
});

Deno.test("a cluster gets fifty elections to recover", () => {
  const { chase, events } = play(STEPS, refusingFor(50 * ELECTION_MS));
  assertEquals(chase.stall, undefined);
  assert(events.length < 50, "the attempts become rare");
});

Deno.test("longer faults and more requests earn a cluster more time", () => {
  const usualMs = measureStallMs(STEPS);
  const longCut = { ...CUT, pauseMs: 100_000 };
  assert(measureStallMs([PROBE, longCut, PROBE]) > 100_000 + usualMs / 2);
  const writes = Array(200).fill(WRITE);
  assert(measureStallMs([PROBE, ...writes, ...STEPS.slice(1)]) > 2 * usualMs);
});

Deno.test("a write alone is not enough: the cluster must return it", () => {
  const serves: ClusterOptions["serves"] = ({ kind }, _node, nowMs) =>
    nowMs < 2000 || kind === "write";
  assert(play(STEPS, { serves }).chase.stall);
});

Deno.test("it is enough that one node takes a write, and another returns it", () => {
  const serves: ClusterOptions["serves"] = ({ kind }, node, nowMs) =>
    nowMs < 2000 || node === (kind === "write" ? "c" : "a");
  assertEquals(play(STEPS, { serves }).chase.stall, undefined);
});

Deno.test("a cluster that drops rival requests recovers, because it gets one at a time", () => {
  const { times, chase } = play(STEPS, refusingFor(20 * ELECTION_MS));
  const retriesMs = times.filter((ms) => ms > 5000 && ms < 20_000);
  assert(retriesMs.length > 3);
  assertEquals(new Set(retriesMs).size, retriesMs.length);
  assertEquals(chase.stall, undefined);
});

Deno.test("a reply counts however late it comes", () => {
  const { chase } = play([PROBE, CUT, PROBE], { replyMs: 4 * ELECTION_MS });
  assertEquals(chase.stall, undefined);
});

Deno.test("nothing is demanded of a cluster that never served, or after faults that it needn't survive", () => {
  const cases: ClusterOptions[] = [
    { serves: () => false },
    { ...refusingFor(Infinity), mustRecover: false },
    { ...refusingFor(Infinity), calmFromMs: Infinity },
  ];
  for (const options of cases) {
    const { chase, requests } = play(STEPS, options);
    assertEquals([chase.stall, requests.at(-1)], [undefined, READ.request]);
  }
});

Deno.test("the time to recover begins when the added faults are over", () => {
  const calmFromMs = 500_000;
  const options = { ...refusingFor(calmFromMs), calmFromMs };
  assertEquals(play(STEPS, options).chase.stall, undefined);
  const { stall } = play(STEPS, { ...refusingFor(Infinity), calmFromMs }).chase;
  assertEquals(stall?.fromMs, calmFromMs);
});

Deno.test("a run whose nodes elect no leader skips to its probe, and goes on from there", () => {
  const rounds = Array.from({ length: 10 }, () => [CUT, HEAL]).flat();
  const { events } = play([...rounds, PROBE, READ], { failoverMs: 1e8 });
  assertEquals(events.slice(3), ["write a", "read a", "read a"]);
});

Deno.test("a refusal is followed at once by the next attempt, and attempts never stop for long", () => {
  const { times } = play(
    [PROBE, { ...PROBE, pauseMs: 2000 }],
    refusingFor(Infinity),
  );
  const attemptsMs = times.slice(2);
  const gapsMs = attemptsMs.slice(1).map((ms, i) => ms - attemptsMs[i]!);
  assert(gapsMs[0]! < ELECTION_MS / 10);
  assert(Math.max(...gapsMs) < 5 * ELECTION_MS);
});

Deno.test("a probe ends with its first success, and sends nothing afterwards", () => {
  const { events, times } = play(STEPS, refusingFor(20 * ELECTION_MS));
  assertEquals(events.slice(-3).map((event) => event.split(" ")[0]), [
    "write",
    "read",
    "read",
  ]);
  assert(times.at(-1)! - times.at(-2)! < ELECTION_MS / 10);

  const late = play([PROBE, { ...WRITE, pauseMs: 1e6 }], { replyMs: 100_000 });
  assert(late.requests.every(({ kind }) => kind === "write"));
});
