/**
 * Links of the first release, `first_links.json`, still work: they are in
 * people's chats and notes. Nothing in that file may change.
 *
 * `first_requests.json` has hashes of the requests that clients sent in the
 * release's runs. They must stay the same. The rest of a run may differ where the
 * release was wrong, according to these files of Maelstrom:
 * - `workload/kafka.clj`: clients poll from where their last poll ended, so their
 *   requests depend on the replies, and have no hash here.
 * - `db.clj`: each node gets `init` from its own client, and nothing else after a
 *   restart.
 * - `workload/lin_kv.clj`: clients wait for 1 s, so nodes must find a leader sooner.
 * - `client.clj`: other clients wait for 5 s, so retries must end before.
 *
 * Nodes don't reply to a message of `node.send`, and final transactions are short.
 */
import "../../support/without_env.ts";
import { assert, assertEquals } from "@std/assert";
import * as gyre from "../../../lib/mod.ts";
import {
  Simulation,
  type SimulationOptions,
  type SimulationResult,
} from "../../../lib/testing/sim/mod.ts";
import { decodeLink, type LinkedRun } from "../../../lib/testing/sim/link.ts";
import { strip } from "../../../playground/editor/strip.ts";
import {
  findLessonOfRun,
  lessonAppliesTo,
} from "../../../playground/lessons/of_run.ts";
import { createRun, WORKLOADS } from "../../../playground/runs.ts";
import { exampleOf } from "../../../playground/views/examples.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import { Trace } from "../../../lib/testing/trace/trace.ts";
import { planReplay } from "../../../lib/tools/search/nodes/plan.ts";
import firstLinks from "./first_links.json" with { type: "json" };
import firstRequests from "./first_requests.json" with { type: "json" };

type Origin = "deno task sim" | "playground" | "lessons";
const links: Record<Origin, Record<string, string>> = firstLinks;
const requests: Record<Exclude<Origin, "playground">, Record<string, string>> =
  firstRequests;

/**
 * Runs a simulation, and hashes the requests of its clients, except those after
 * the faults. Their times count only if the nodes' code is in the link.
 */
async function hashRequests(
  options: SimulationOptions,
  hasSource = false,
): Promise<[result: SimulationResult, hash: string]> {
  const { operations = 100 } = options;
  const sent: { op: number; [field: string]: unknown }[] = [];
  const result = await new Simulation({
    ...options,
    onTrace(line) {
      const { e, t, op, f, node, process, key, value } = JSON.parse(line);
      if (e !== "invoke" || op >= operations) return;
      const [client] = process.split(".");
      const time = hasSource ? t : undefined;
      sent.push({ op, f, node, client, key, value, t: time });
    },
  }).run();
  const trace = new Trace();
  sent.sort((a, b) => a.op - b.op);
  for (const request of sent) trace.add(JSON.stringify(request));
  return [result, trace.finish()];
}

/** Runs the code of a link's nodes, as the playground's worker does. */
function setUpOf(source: string): SimulationOptions["setUp"] {
  const stripped = strip(source);
  assert("script" in stripped, JSON.stringify(stripped));
  const load = new Function("exports", "require", stripped.script);
  return (node, process) => {
    const exports: { setUp?: SimulationOptions["setUp"] } = {};
    load(exports, () => gyre);
    exports.setUp!(node, process);
  };
}

for (const [name, link] of Object.entries(links["deno task sim"])) {
  Deno.test(`first links: deno task sim --replay: ${name}`, async () => {
    const { workload, options } = await planReplay(link);
    const [{ outcome, reasons }, hash] = await hashRequests(options);
    assert(name.startsWith(workload));
    assertEquals(hash, requests["deno task sim"][name] ?? hash);
    const expected = name === "pn-counter, shrunk" ? "fail" : "pass";
    assertEquals(outcome, expected, reasons.join("\n"));
  });
}

for (const [name, link] of Object.entries(links.playground)) {
  Deno.test(`first links: playground: ${name}`, async () => {
    const simulation = new Simulation(
      toSimulationOptions(await decodeLink(link)),
    );
    simulation.snapshot();
    await simulation.runUntil({ atMs: 8000 });
    assertEquals(simulation.snapshot().violations, []);
    const { interventions } = simulation;
    assertEquals(
      interventions.map(({ outcome }) => outcome),
      Array(name === "lin-kv, every intervention" ? 16 : 0).fill("done"),
    );
  });
}

for (const [name, link] of Object.entries(links.lessons)) {
  Deno.test(`first links: lesson: ${name}`, async () => {
    const run: LinkedRun = await decodeLink(link);
    const options = toSimulationOptions(run);
    const { source } = run;
    const [{ counts }, hash] = await hashRequests({
      ...options,
      ...source === undefined ? {} : { setUp: setUpOf(source), checks: [] },
    }, source !== undefined);
    assert(counts.ok > 0);
    assertEquals(hash, requests.lessons[name]);
  });
}

/** The text of these lessons describes data that the release's code doesn't show. */
const OFFERED = [
  "wall-clock",
  "retries",
  "lost-updates",
  "gossip",
  "stale-reads",
];

Deno.test("first links: the run of each lesson opens with the lesson, or offers it", async () => {
  for (const [name, link] of Object.entries(links.lessons)) {
    const run = await decodeLink(link);
    const lesson = findLessonOfRun(run);
    assertEquals(lesson?.id, name);
    assertEquals(lessonAppliesTo(lesson!, run), !OFFERED.includes(name), name);
  }
});

for (const workload of WORKLOADS) {
  Deno.test(`playground: the example for ${workload} sends replies that Maelstrom accepts`, async () => {
    const options = toSimulationOptions(
      createRun(workload, { nodes: 2, durationMs: 5000 }),
    );
    const { violations, counts } = await new Simulation({
      ...options,
      setUp: setUpOf(exampleOf(workload)),
      checks: [],
    }).run();
    assert(counts.ok > 0);
    const refused = violations.filter(({ check }) =>
      ["malformed-reply", "reply-type", "unfinished"].includes(check)
    );
    assertEquals(refused, []);
  });
}
