import { assert, assertEquals, assertRejects } from "@std/assert";
import { type LogEntry } from "../../../lib/testing/sim/mod.ts";
import { Playback } from "../../../playground/worker/playback.ts";
import { SMALL_RUN } from "../../support/sim/small_run.ts";

const PAUSE = { kind: "pause", node: "n0" } as const;

/** Plays a node that takes a step each millisecond, and logs an error for each request. */
function setUp() {
  const seen = {
    starts: 0,
    ticks: 0,
    trace: [] as string[],
    log: [] as LogEntry[],
  };
  const playback = new Playback({
    ...SMALL_RUN,
    nodes: 1,
    operations: 20,
    setUp: (node) => {
      seen.starts++;
      node.every(1, () => void seen.ticks++);
      node.on("echo", ({ body }) => Promise.reject(body.echo));
    },
    onTrace: (line) => seen.trace.push(line),
    onLog: (entry) => seen.log.push(entry),
  });
  return { playback, seen };
}

Deno.test("Playback: reruns only to go back, and reports each line once", async () => {
  const { playback, seen } = setUp();
  await playback.goTo({ atMs: 150 });
  const { steps } = playback.simulation;
  const { trace, log } = structuredClone(seen);
  await playback.goTo({ atMs: 150, step: steps });
  assertEquals(
    [seen.starts, trace.length],
    [1, playback.simulation.snapshot().events],
  );
  await playback.goTo({ step: steps - 1 });
  assertEquals([seen.starts, playback.simulation.steps], [2, steps - 1]);
  await playback.goTo({ atMs: 10 });
  assertEquals(playback.simulation.nowMs, 10);
  assert(log.length > 0);
  assertEquals(
    [playback.trace, seen.trace, playback.log, seen.log],
    [trace, trace, log, log],
  );
});

Deno.test("Playback: an intervention discards the future, unless it fails", async () => {
  const { playback, seen } = setUp();
  await playback.goTo({ atMs: 150 });
  await playback.goTo({ step: 1 });
  await assertRejects(() => playback.intervene({ kind: "resume", node: "n0" }));
  assertEquals([playback.trace, playback.log], [seen.trace, seen.log]);
  const intervention = await playback.intervene({
    kind: "clock",
    node: "n0",
    rate: 2,
  });
  assertEquals([playback.interventions, playback.log], [[intervention], []]);
  assertEquals(playback.trace.length, playback.simulation.snapshot().events);
});

Deno.test("Playback: a checkpoint trails by 250 to 500 steps, and learns of interventions", async () => {
  const { playback, seen } = setUp();
  const advancesCheckpoint = async (step: number) => {
    await playback.goTo({ step });
    const { ticks } = seen;
    assertEquals(await playback.prepare(Infinity), false);
    return seen.ticks > ticks;
  };
  assertEquals(await advancesCheckpoint(499), false);
  await playback.goTo({ step: 500 });
  assertEquals([await playback.prepare(0), seen.starts], [true, 1]);
  assertEquals(await advancesCheckpoint(500), true);
  assertEquals(await advancesCheckpoint(510), false);
  const intervention = await playback.intervene(PAUSE);
  await playback.goTo({ step: 250 });
  assertEquals([seen.starts, playback.interventions], [2, [intervention]]);
});

Deno.test("Playback: starts with the interventions of its options", async () => {
  const playback = new Playback({
    ...SMALL_RUN,
    interventions: [{ ...PAUSE, atMs: 200 }],
  });
  await playback.goTo({ atMs: 200 });
  assertEquals(playback.simulation.snapshot().nodes[0]?.state, "paused");
});

Deno.test("Playback: uses no checkpoint that is too late", async () => {
  const { playback } = setUp();
  await playback.goTo({ step: 500 });
  await playback.prepare(Infinity);
  await playback.goTo({ step: 249 });
  assertEquals(playback.simulation.steps, 249);
});

Deno.test("Playback: a rejected intervention restores a long future", async () => {
  const { playback } = setUp();
  await playback.goTo({ step: 1 });
  // More lines than a call can take as arguments. Simulating them would be slow.
  const length = 200_000;
  Object.assign(playback.trace, { length });
  Object.assign(playback.log, { length });
  await assertRejects(
    () => playback.intervene({ kind: "resume", node: "n0" }),
    Error,
    "n0",
  );
  assertEquals([playback.trace.length, playback.log.length], [length, length]);
});

Deno.test("Playback: a rejected limit keeps the position", async () => {
  const { playback } = setUp();
  await playback.goTo({ step: 10 });
  for (const limit of [{ step: NaN }, { atMs: NaN }]) {
    await assertRejects(() => playback.goTo(limit), RangeError, "got NaN");
    assertEquals(playback.simulation.steps, 10);
  }
});
