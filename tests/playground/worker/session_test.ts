/** The worker's session, with short runs of the user's code. */
import "../../support/without_env.ts";
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { Simulation } from "../../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import { strip } from "../../../playground/editor/strip.ts";
import type { PanelQuery } from "../../../playground/panels.ts";
import {
  baseWorkload,
  type Choices,
  createRun,
  WORKLOADS,
} from "../../../playground/runs.ts";
import { exampleOf } from "../../../playground/views/examples.ts";
import { extendRun } from "../../../playground/worker/extended.ts";
import { SimulatedSession } from "../../../playground/worker/session.ts";
import type { ShownRun } from "../../../playground/worker/shown_run.ts";
import {
  eventBefore,
  rewindToDecision,
  stepToDecision,
  stepToEvent,
} from "../../../playground/worker/stepping.ts";
import { replaced } from "../../support/replaced.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { runScript, snapshot } from "./samples.ts";

const SMALL = { nodes: 1, operations: 6, durationMs: 1200, meanMs: 20 };
const ECHO = 'node.on("echo", ({ body }) => ({ echo: body.echo }));';
/** Its third answer is wrong. */
const WRONG =
  'let n = 0; node.on("echo", ({ body }) => ({ echo: ++n === 3 ? "wrong" : body.echo }));';

/** The clock stands still, so that each call does all its work in one slice. */
async function start(setUp: string, choices: Choices = {}) {
  const clock = stopClock();
  const session = new SimulatedSession(() => {}, runScript);
  const source = `exports.setUp = (node, { show }) => {\n${setUp}\n};`;
  await session.load(createRun("echo", { ...SMALL, ...choices, source }), {
    step: 0,
  }, source);
  return Object.assign(session, { [Symbol.dispose]: clock[Symbol.dispose] });
}

Deno.test("session: a call before the first run fails, and doesn't block later ones", async () => {
  const session = new SimulatedSession(() => {});
  await assertRejects(() => session.step(), Error, "call 'load' first");
  const run = createRun("echo", SMALL);
  const [{ clients, endMs }, hash] = await Promise.all([
    session.load(run, { atMs: 100 }, undefined),
    session.hash(),
  ]);
  assertEquals(
    [clients, endMs, hash],
    [
      ["c1"],
      17_200,
      (await new Simulation(toSimulationOptions(run)).run()).hash,
    ],
  );
});

Deno.test("session: the code shows data once it knows its id, and its output is kept once, up to the current step", async () => {
  using session = await start(
    `${ECHO} console.log("a"); show(() => node.nodeId); setTimeout(() => console.warn(Date.now() % 1000), 300);`,
    { nodes: 2 },
  );
  const output = async () =>
    (await session.panels({ log: true })).log!.filter(({ isOwn }) => isOwn).map(
      ({ node, text }) => `${node} ${text}`,
    );
  assertEquals((await session.step()).nodes.map(({ shown }) => shown), [
    undefined,
    undefined,
  ]);
  assertEquals(
    (await session.seek({ atMs: 400 })).nodes.map(({ shown }) => shown),
    ["n0", "n1"],
  );
  const all = await output();
  assertEquals(all, ["n0 a", "n1 a", "n0 324", "n1 328"]);
  await session.seek({ atMs: 200 });
  assertEquals(await output(), all.slice(0, 2));
  await session.seek({ atMs: 400 });
  assertEquals(await output(), all);
  await session.seek({ atMs: 200 });
  await session.intervene({ kind: "crash", node: "n1" });
  await session.seek({ atMs: 400 });
  assertEquals(await output(), all.slice(0, 3));
});

Deno.test("session: an error in a handler stops the advance, is in one frame, and has its line", async () => {
  using session = await start(
    'node.on("echo", () => {\nthrow new Error("Oops");\n});',
  );
  const { hasError, nowMs } = await session.advance(1000);
  assertEquals(
    [hasError, nowMs < 300, (await session.back()).hasError],
    [true, true, false],
  );
  await session.step();
  const { codeError } = await session.panels({});
  assertEquals(codeError?.line, 3);
  assertStringIncludes(codeError!.message, "Oops");
  await session.hash();
  assertEquals((await session.back()).hasError, false);
});

Deno.test("session: the first uncaught error is reported from its time on", async () => {
  using session = await start(ECHO);
  await session.seek({ atMs: 100 });
  session.noteUncaughtError("first");
  session.noteUncaughtError("second");
  assertEquals(
    (await session.panels({})).codeError?.message.split(" ")[0],
    "first",
  );
  await session.seek({ atMs: 99 });
  assertEquals((await session.panels({})).codeError, undefined);
});

Deno.test("session: a change before an uncaught error forgets it, as it may not happen again", async () => {
  using session = await start(ECHO);
  const errorAfterChangeAt = async (atMs: number) => {
    await session.seek({ atMs });
    await session.intervene({ kind: "clock", node: "n0", wallOffsetMs: atMs });
    await session.seek({ atMs: 200 });
    return (await session.panels({})).codeError?.firstMs;
  };
  await session.seek({ atMs: 100 });
  session.noteUncaughtError("Oops");
  assertEquals(
    [await errorAfterChangeAt(100), await errorAfterChangeAt(99)],
    [100, undefined],
  );
});

Deno.test("session: 150 messages in flight for each node are a flood, but only once", async () => {
  const burst = (ms: number, count: number) =>
    `node.after(${ms}, () => { for (let i = 0; i < ${count}; i++) node.send("nobody", { type: "a" }); });`;
  using session = await start(
    `${ECHO} ${burst(200, 149)} ${burst(400, 150)} ${burst(600, 150)}`,
    { operations: 0 },
  );
  const burstAfter = async (atMs: number) => {
    let frame = await session.seek({ atMs });
    while (frame.flying.length < 100) frame = await session.step();
    return frame;
  };
  const frames = [await burstAfter(200), await burstAfter(400)];
  assertStringIncludes(
    (await session.panels({})).codeError!.message,
    "More than 150 messages",
  );
  frames.push(await burstAfter(600));
  assertEquals(
    frames.map((
      { hasError, clients, services },
    ) => [hasError, clients, services]),
    [false, true, false].map((hasError) => [hasError, [], ["nobody"]]),
  );
});

Deno.test("session: a run that plays stops at its first wrong answer, also the next time, and then goes on", async () => {
  using session = await start(WRONG);
  const { broken: [broken], step, nowMs } = await session.advance(1200);
  assertEquals([broken?.said, broken?.atMs], ["Wrong echo", nowMs]);
  assertEquals(
    (await session.cause(broken!.event))?.body.includes('"wrong"'),
    true,
  );
  const outcome = async () =>
    (await session.panels({})).verdicts.find(({ name }) => name === "echo")
      ?.outcome;
  assertEquals(
    [await outcome(), (await session.panels({})).breaks],
    ["broken", false],
  );
  const { diagram } = await session.panels({
    drawing: { most: 20, width: 400, clients: true },
  });
  assertStringIncludes(diagram!, "Wrong echo");
  assertEquals(
    [(await session.back()).broken, await outcome()],
    [[], undefined],
  );
  assertEquals(
    [(await session.advance(1200)).step, (await session.advance(1200)).nowMs],
    [step, 1200],
  );
});

Deno.test("session: after a jump, the panels ask for the search, and a change before the wrong answer forgets it", async () => {
  using session = await start(WRONG);
  assertEquals(
    [
      (await session.seek({ atMs: 1200 })).broken,
      (await session.panels({})).breaks,
    ],
    [[], true],
  );
  const { nowMs } = await session.goToBreak();
  assertEquals(
    (await session.intervene({ kind: "clock", node: "n0", rate: 2 })).frame
      .broken.length,
    1,
  );
  await session.seek({ atMs: nowMs - 100 });
  await session.intervene({ kind: "crash", node: "n0" });
  await session.intervene({ kind: "restart", node: "n0" });
  const later = await session.advance(20_000);
  assert(later.broken[0]!.atMs > nowMs);
});

Deno.test("session: a survey ends at the first wrong answer, or else at the start", async () => {
  for (const [code, isBroken] of [[WRONG, true], [ECHO, false]] as const) {
    using session = await start(code);
    const { broken, nowMs } = await session.survey(1000);
    assertEquals([broken.length > 0, nowMs], [isBroken, broken[0]?.atMs ?? 0]);
  }
});

Deno.test("session: after a step back, the simulation follows while the worker is idle", async () => {
  using session = await start(ECHO);
  await session.seek({ atMs: 500 });
  await session.back(); // simulates, and keeps the states on its way
  const { step } = await session.back();
  let slices = 0;
  while (await session.prepare()) assert(++slices < 100);
  assert(slices > 0);
  assertEquals((await session.back()).step < step, true);
});

Deno.test("session: a run that is loaded at an event describes it, and the panels name a changed message", async () => {
  const run = createRun("echo", SMALL);
  const session = new SimulatedSession(() => {});
  assertEquals(
    (await session.load(run, { step: 0 }, undefined)).stepText,
    undefined,
  );
  const query = { drawing: { most: 20, width: 400, clients: false } };
  assertEquals((await session.panels(query)).diagram, "");
  let frame = await session.step();
  while (frame.flying[0]?.type !== "echo") frame = await session.step();
  const { m } = frame.flying[0];
  assertEquals(
    (await session.load(run, { step: frame.step }, undefined)).stepText,
    "c1 sends echo to n0.",
  );
  await session.intervene({ kind: "drop", message: m });
  const { changed, hasLosses, messages, log, logs, chart, remark, diagram } =
    await session.panels(query);
  assertEquals(
    [changed, hasLosses, (await session.message(m))?.fate],
    [["echo c1 → n0"], true, "lost"],
  );
  assertEquals(
    [messages, log, logs, chart, remark, diagram?.includes('data-lane="c1"')],
    [...Array(5).fill(undefined), false],
  );
});

Deno.test("a longer run is a whole multiple of the first, with the same rate of requests", () => {
  assertEquals(extendRun({ workload: "echo", options: { seed: 1 } }, 20_001), {
    workload: "echo",
    options: { seed: 1, operations: 300, durationMs: 30_000 },
  });
});

Deno.test("session: a wrong answer without a known cause has the first warning before it", async () => {
  const warn = (ms: number) =>
    `node.after(${ms}, () => node.send("n0", { type: "a" }, "extra"));`;
  for (const [ms, isShown] of [[1, true], [900, false]] as const) {
    using session = await start(WRONG + warn(ms));
    await session.seek({ atMs: 1200 });
    const { details } = (await session.goToBreak()).broken[0]!;
    assertEquals(
      details.some((part) => `${part}`.startsWith("The log warns: ")),
      isShown,
    );
  }
});

Deno.test("session: a client that the user has added is shown, whether it asks or only sends", async () => {
  using session = await start(ECHO, { operations: 0 });
  await session.seek({ atMs: 100 });
  await session.intervene({
    kind: "send",
    src: "c7",
    dest: "n0",
    body: { type: "echo" },
  });
  const { frame } = await session.intervene({
    kind: "ask",
    client: "c8",
    node: "n0",
    operation: { f: "echo", value: 1 },
  });
  assertEquals(frame.clients, ["c7", "c8"]);
});

/** Returns a run at some step, in which no step has an event or a decision. */
function silentRun(steps: number, lastStep = Infinity): ShownRun {
  const run = {
    state: snapshot({ steps }),
    playback: { trace: [] },
    isSilent: () => true,
    goTo({ step }: { step: number }) {
      run.state = snapshot({ steps: step, over: step >= lastStep });
    },
  };
  return run as unknown as ShownRun;
}

Deno.test("steps: the search for an event ends after 100 steps, that for a decision after 500, and both with the run", async () => {
  const stepsAfter = async (
    move: (run: ShownRun) => Promise<unknown>,
    run: ShownRun,
  ) => {
    await move(run);
    return run.state.steps;
  };
  assertEquals(
    [
      await stepsAfter(stepToEvent, silentRun(7)),
      await stepsAfter(stepToDecision, silentRun(7)),
      await stepsAfter(stepToEvent, silentRun(7, 9)),
    ],
    [107, 507, 9],
  );
  assertEquals(
    [
      await rewindToDecision(silentRun(507)),
      await rewindToDecision(silentRun(7)),
      eventBefore(silentRun(7)),
      eventBefore(silentRun(0)),
    ],
    [7, 0, 0, 0],
  );
});

Deno.test("session: a survey leaves a run alone that has moved, and one without time finds nothing", async () => {
  using session = await start(WRONG);
  assertEquals((await session.survey(0)).step, 0);
  const { step } = await session.step();
  assertEquals((await session.survey(1000)).step, step);
});

Deno.test("session: the panels have only the costly parts that are asked for", async () => {
  using session = await start(ECHO);
  await session.seek({ atMs: 400 });
  const partsFor = async (query: PanelQuery) => {
    const panels = await session.panels(query);
    return (["messages", "log", "logs", "chart", "diagram", "remark"] as const)
      .filter((name) => panels[name] !== undefined);
  };
  assertEquals(await partsFor({}), []);
  assertEquals(await partsFor({ messages: "", chart: true }), [
    "messages",
    "chart",
  ]);
});

Deno.test("session: on a single node, each workload's example answers without an error", async () => {
  using _clock = stopClock();
  const session = new SimulatedSession(() => {}, runScript);
  for (const workload of new Set(WORKLOADS.map(baseWorkload))) {
    const source = exampleOf(workload);
    const compiled = strip(source);
    assert("script" in compiled, workload);
    await session.load(createRun(workload, { ...SMALL, source }), {
      atMs: 2000,
    }, compiled.script);
    const { codeError, breaks } = await session.panels({});
    assertEquals([codeError, breaks], [undefined, false], workload);
  }
  assertEquals(exampleOf("unknown"), exampleOf("echo"));
});

Deno.test("session: long work is cut into slices, between which the worker says that it is alive", async () => {
  let nowMs = 0;
  // A few readings of the clock use up a slice.
  using _clock = replaced(performance, { now: () => nowMs += 2 });
  let signs = 0;
  const session = new SimulatedSession(() => signs++);
  const countSigns = async (work: () => Promise<unknown>) => {
    signs = 0;
    await work();
    return signs;
  };
  const run = createRun("echo", { ...SMALL, operations: 40 });
  await session.load(run, { step: 0 }, undefined);
  assert(await countSigns(() => session.survey(100)) > 0);
  const { step, nowMs: reachedMs } = await session.advance(1200);
  assert(step > 30 && reachedMs < 1200, `step ${step}`);
  assertEquals(
    await countSigns(() => session.seek({ step: step - 20 })),
    0,
    "a state that was kept",
  );
  assert(await countSigns(() => session.seek({ atMs: 1200 })) > 1);
  assertEquals((await session.advance(1200)).nowMs, 1200);
  assert(await countSigns(() => session.hash()) > 1);
});
