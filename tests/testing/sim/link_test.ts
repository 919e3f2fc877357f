/** Links that contain a run. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import { FAULT_KINDS, Simulation } from "../../../lib/testing/sim/mod.ts";
import {
  decodeLink,
  encodeLink,
  type LinkedRun,
} from "../../../lib/testing/sim/link.ts";
import { Playback } from "../../../playground/worker/playback.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { plan, planReplay } from "../../../lib/tools/search/nodes/plan.ts";
import { createRunLink } from "../../../lib/tools/search/nodes/run_notes.ts";
import fc from "../../support/fast_check.ts";
import { everyNth } from "../../support/form.ts";

const RUN: LinkedRun = {
  workload: "broadcast",
  options: {
    seed: 7,
    nodes: 5,
    network: { latency: { distribution: "uniform", meanMs: 20 } },
    nodeOptions: { rpcTimeoutMs: 500 },
    bytes: { maxLineBytes: 70_000 },
    faults: ["loss", "partition"],
    operations: 50,
    topology: "line",
    interventions: [
      { step: 50, atMs: 300.125, kind: "drop", message: 12 },
      { atMs: 1000, kind: "crash", node: "n1" },
      {
        atMs: 1500,
        kind: "send",
        src: "c1",
        dest: "n0",
        body: { type: "read", text: "Grüße, 世界 🎈" },
      },
    ],
  },
  leavesOut: true,
  isCalm: true,
  hasDisks: true,
  hasPlainElections: true,
};

/** Creates a link with any JSON text, also an invalid one. */
async function linkWith(json: string): Promise<string> {
  const stream = new Blob([json]).stream()
    .pipeThrough(new CompressionStream("deflate"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return "1." + bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

Deno.test("link: decodeLink returns the encoded run, and needs no URL escapes", async () => {
  const text = fc.string({ unit: "grapheme" });
  const optional = { requiredKeys: [] };
  const runs = fc.record(
    {
      workload: text,
      options: fc.record(
        {
          seed: fc.maxSafeNat(),
          nodes: fc.nat(),
          faults: fc.subarray([...FAULT_KINDS]),
          operations: fc.nat(),
          durationMs: fc.double({
            noNaN: true,
            noDefaultInfinity: true,
            min: 0,
          }),
          nodeOptions: fc.record({ rpcTimeoutMs: fc.nat() }, optional),
          interventions: fc.array(fc.record({
            atMs: fc.nat(),
            kind: fc.constant("send" as const),
            src: text,
            dest: text,
            body: fc.record({ type: text, value: fc.jsonValue() }),
          })),
        },
        { requiredKeys: ["seed"] },
      ),
      leavesOut: fc.boolean(),
      isCalm: fc.boolean(),
      hasDisks: fc.boolean(),
      hasPlainElections: fc.boolean(),
      source: text,
    },
    { requiredKeys: ["workload", "options"] },
  );
  await fc.assert(fc.property(runs, async (run) => {
    const link = await encodeLink(run);
    assert(/^1\.[\w-]+$/.test(link), link);
    const same = JSON.parse(JSON.stringify(run)); // JSON has no -0
    assertEquals(await decodeLink(link), same);
    const url = new URL(`file:///dist/playground.html#${link}`);
    assertEquals(await decodeLink(url.href), same);
    assertEquals(await decodeLink(` ${url.hash}\n`), same);
  }));
});

Deno.test("link: a run from the playground has the same hash on the command line", async () => {
  const options = toSimulationOptions(RUN);
  const playback = new Playback(options);
  await playback.goTo({ atMs: 2000 });
  await playback.intervene({ kind: "cut", src: "n2", dest: "n3" });
  await playback.goTo({ atMs: 1200 });
  await playback.intervene({ kind: "restart", node: "n1" });
  await playback.goTo({});
  const { interventions } = playback;
  const link = await encodeLink({
    ...RUN,
    options: { ...RUN.options, interventions },
  });
  assert(link.length < 700, link);
  const planned = await planReplay(`https://example.org/#${link}`);
  assertEquals(planned.workload, "broadcast");
  assertEquals(planned.faults, ["loss", "partition"]);
  assertEquals(
    (await new Simulation(planned.options).run()).hash,
    playback.simulation.result!.hash,
  );
});

Deno.test("link: the links of all planned workloads replay with the same hash", async () => {
  for (
    const [i, workload] of everyNth(5, [...Object.keys(SCENARIOS).entries()])
  ) {
    const bytes = i % 2 === 0;
    const planned = await plan({
      seed: 2,
      workload,
      nodes: 3,
      operations: 30,
      bytes,
    });
    const options = { ...planned.options, durationMs: 1000 };
    const again = await planReplay(await createRunLink(workload, options));
    const { hash } = await new Simulation(options).run();
    assertEquals((await new Simulation(again.options).run()).hash, hash);
  }
});

Deno.test("link: functions are omitted", async () => {
  const { options } = await plan({ seed: 1, workload: "echo" });
  const run = await decodeLink(await createRunLink("echo", options));
  assertEquals("setUp" in run.options, false);
  assertEquals("lines" in (run.options.bytes ?? {}), false);
});

Deno.test("link: the error for an invalid link names the problem", async () => {
  const link = await encodeLink(RUN);
  const broken: [string, string][] = [
    ["", "it must be like #1."],
    ["hello", 'it must be like #1.eJyrVs…, got "hello"'],
    [`https://example.org/${link}`, "it must be like #1."],
    [`9${link}`, "its format is version 91, but this Gyre reads version 1"],
    [link.slice(0, -30), "it has been changed or cut off"],
    [
      link.slice(0, 90) + (link[90] === "A" ? "B" : "A") + link.slice(91),
      "it has been changed or cut off",
    ],
    ["1.", "it has been changed or cut off"],
    [await linkWith("{"), "it has been changed or cut off"],
    [await linkWith("7"), "a run must be an object, got 7"],
    [await linkWith("{}"), "'workload' must be a string"],
    [
      await linkWith('{"workload":"echo"}'),
      "'options' must be an object, got undefined",
    ],
    [
      await linkWith('{"workload":"echo","options":{"seed":1,"sede":1}}'),
      "'options' has no 'sede': there are seed, nodes,",
    ],
    [
      await linkWith('{"workload":"echo","options":{},"leavesOut":1}'),
      "'leavesOut' must be true or false",
    ],
    [
      await linkWith(`"${"a".repeat(2_000_000)}"`),
      "it holds more than 1000000 bytes",
    ],
  ];
  for (const [text, reason] of broken) {
    await assertRejects(() => decodeLink(text), SyntaxError, reason);
  }
  const refused: [LinkedRun, string][] = [
    [{ ...RUN, workload: "toString" }, "there is no workload 'toString'"],
    [{ ...RUN, source: "node.on()" }, "it contains the code of a node"],
    [
      { ...RUN, options: { ...RUN.options, nodes: 1 } },
      "'node' must be one of n0",
    ],
  ];
  for (const [run, reason] of refused) {
    const link = await encodeLink(run);
    await assertRejects(() => planReplay(link), Error, reason);
  }
});

Deno.test("link: a run with a random change is valid or refused with a clear error", async () => {
  const json = JSON.stringify(RUN);
  const values = fc.oneof(fc.jsonValue(), fc.nat(9), fc.constant("n1"));
  const places: { holder: Record<string, unknown>; key: string }[] = [];
  const copy = JSON.parse(json);
  const collect = (value: unknown) => {
    if (typeof value !== "object" || value === null) return;
    for (const key of Object.keys(value)) {
      const holder = value as Record<string, unknown>;
      places.push({ holder, key });
      collect(holder[key]);
    }
  };
  collect(copy);
  await fc.assert(
    fc.property(
      fc.nat(places.length - 1),
      values,
      async (place, value) => {
        const { holder, key } = places[place]!;
        const before = holder[key];
        holder[key] = value;
        const link = await linkWith(JSON.stringify(copy));
        holder[key] = before;
        await planReplay(link).catch((error) => {
          assert(
            /(must|there is no|there are|has no|can't be read|are not)/
              .test(error.message),
            error.stack,
          );
        });
      },
    ),
    { numRuns: 300 },
  );
});
