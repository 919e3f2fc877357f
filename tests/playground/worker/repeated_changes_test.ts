/** The user's changes to single messages, in a run with other code. */
import { assert, assertEquals } from "@std/assert";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import { ownRun } from "../../../playground/runs.ts";
import { exampleOf } from "../../../playground/views/examples.ts";
import { loadAt, playToEnd, withScript } from "./loaded.ts";

const SOURCE = exampleOf("broadcast");
/** The same node with further messages, which change the numbers and the latencies. */
const CHATTY = SOURCE.replace(
  '  node.on("topology"',
  `  node.every(70, () => node.send("n0", { type: "noise" }));
  node.on("noise", () => {});
  node.on("topology"`,
);

function runOf(
  source: string,
  interventions: readonly Intervention[],
): LinkedRun {
  const run = ownRun("broadcast");
  return { ...run, source, options: { ...run.options, interventions } };
}

/** Delays a message of the example and drops it, slows a node, and drops a later message. */
async function makeChanges() {
  let { session, frame } = await loadAt(2000, runOf(SOURCE, []));
  const nextTell = async () => {
    const find = () => frame.flying.findLast(({ type }) => type === "tell");
    do frame = await session.step(); while (!find());
    return find()!.m;
  };
  const message = await nextTell();
  await session.intervene({ kind: "delay", message, ms: 500 });
  await session.seek({ atMs: frame.nowMs + 400 });
  await session.intervene({ kind: "drop", message });
  await session.seek({ atMs: 5000 });
  await session.intervene({ kind: "slow", node: "n1", messageMs: 1 });
  frame = await session.seek({ atMs: 9000 });
  const { interventions } = await session.intervene({
    kind: "drop",
    message: await nextTell(),
  });
  const repeatWith = (source: string) =>
    session.repeated(
      withScript(runOf(SOURCE, interventions)),
      withScript(
        runOf(source, interventions.filter(({ kind }) => kind === "slow")),
      ),
    );
  return { session, interventions, repeatWith };
}

Deno.test("repeated changes: code that sends the same messages gets the same changes", async () => {
  const { interventions, repeatWith } = await makeChanges();
  assertEquals(await repeatWith(`${SOURCE}// edited`), {
    interventions,
    leftOut: [],
  });
});

Deno.test("repeated changes: with other numbers, they hit the corresponding messages, and cause the same failure", async () => {
  const { session, interventions, repeatWith } = await makeChanges();
  const repeated = await repeatWith(CHATTY);
  assertEquals(repeated.leftOut, []);
  const numbers = (changes: readonly Intervention[]) =>
    changes.flatMap((change) => "message" in change ? change.message : []);
  assert(numbers(repeated.interventions)[0]! > numbers(interventions)[0]!);

  const other =
    (await loadAt(0, runOf(CHATTY, repeated.interventions))).session;
  const [first, second] = [await playToEnd(session), await playToEnd(other)];
  assertEquals(second.broken[0]!.said, first.broken[0]!.said);
  const hits = async (of: typeof session) => {
    const { interventions, changed } = await of.panels({});
    return interventions.map((
      { intervention, outcome },
      i,
    ) => [intervention.kind, outcome, changed[i]]);
  };
  assertEquals(await hits(other), await hits(session));
});

Deno.test("repeated changes: those without a corresponding message are left out, and listed", async () => {
  const { repeatWith } = await makeChanges();
  const { interventions, leftOut } = await repeatWith(
    SOURCE.replaceAll('"tell"', '"news"'),
  );
  assertEquals(interventions.map(({ kind }) => kind), ["slow"]);
  assertEquals(leftOut.map(({ kind, type }) => `${kind} ${type}`), [
    "delay tell",
    "drop tell",
    "drop tell",
  ]);
});
