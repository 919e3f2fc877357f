/** A seed inside a search plays the same run as that seed alone. Needs Python, Go and Node.js. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { singleRequest } from "../../../../lib/commands/challenges/arguments.ts";
import { build } from "../../../../lib/commands/program/build.ts";
import { SIM } from "../../../../lib/commands/sim/flags.ts";
import { prepareProgramSearch } from "../../../../lib/commands/sim/program_search.ts";
import { SEEDS_PER_GENERATION } from "../../../../lib/tools/process/start_variants.ts";
import type { Engine, Played } from "../../../../lib/tools/search/engine.ts";
import { Seeds } from "../../../../lib/tools/search/seeds.ts";
import { parseFlags } from "../../../../lib/util/command_line.ts";
import { byForm } from "../../../support/form.ts";
import { Project } from "../../../support/source_project.ts";

const FLAGS = `-w broadcast --nemesis partition --node-count ${byForm(2, 3)}`;
/** The full form reaches into a second generation of checkpoints. */
const SEARCH = byForm(
  { firstSeed: 1, seeds: 10 },
  { firstSeed: SEEDS_PER_GENERATION - 20, seeds: 40 },
);
/** The number of seeds that are played alone. They are the last, which have the most checkpoints. */
const COMPARED = byForm(4, SEARCH.seeds);
/** The outcome for each argument of the nodes. A failing run has findings to compare, as well as messages. */
const OUTCOMES = byForm<Record<string, string>>(
  { faulty: "invalid" },
  { correct: "valid", faulty: "invalid" },
);
const CONTEXT = {
  signal: new AbortController().signal,
  isRow: false,
  note() {},
  progress() {},
  started() {},
};

function readFixture(name: string): string {
  return Deno.readTextFileSync(
    new URL(`../../../fixtures/seeds/${name}`, import.meta.url),
  );
}

function prepare(program: string, argument: string) {
  const args = [...FLAGS.split(" "), "--bin", program, "--", argument];
  const parsed = parseFlags(SIM, args);
  assert(parsed !== "help");
  return prepareProgramSearch(singleRequest(parsed, args), {
    gyre: "gyre",
    warn() {},
    build: (source, purpose) => build(source, purpose, () => {}),
  });
}

/** Plays one search for each range of seeds, and returns the messages and the verdict of each seed. */
async function playSearches(
  program: string,
  argument: string,
  ranges: readonly typeof SEARCH[],
  { startsAnew }: { startsAnew: boolean },
) {
  const { plan, start, workers } = await prepare(program, argument);
  const runs: Played[] = [];
  try {
    const engine = await start(CONTEXT, []) as Engine;
    const play = engine.play.bind(engine);
    engine.play = (trial, isWanted) => play({ ...trial, startsAnew }, isWanted);
    for (const range of ranges) {
      const all = { ...plan, ...range, maxMs: Infinity, playsAll: true };
      // A single worker has checkpoints sooner.
      await new Seeds(all, engine).run(byForm(1, 2), (run) => runs.push(run));
    }
  } finally {
    workers.end();
  }
  return runs.sort((a, b) => a.seed - b.seed).map(({ seed, result }) => ({
    seed,
    outcome: result.outcome,
    findings: result.findings.map(({ text }) => text),
    messages: result.messages.map(({ sentUs, line }) => `${sentUs} ${line}`),
  }));
}

for (const name of ["gossip.py", "gossip.go", "gossip.mjs"]) {
  Deno.test(`each seed of a search is the same as that seed alone: ${name}`, async () => {
    // The paths have the same length, which decides a node's addresses.
    const paths = [`a/${name}`, `b/${name}`];
    using project = new Project(
      Object.fromEntries(paths.map((path) => [path, readFixture(name)])),
    );
    const [searched, alone] = paths.map((path) => project.path(path)) as [
      string,
      string,
    ];
    // No build of a new file is saved yet. The search gets the one that is saved here.
    await prepare(searched, "correct");
    for (const [argument, outcome] of Object.entries(OUTCOMES)) {
      const all = await playSearches(searched, argument, [SEARCH], {
        startsAnew: false,
      });
      const inSearch = all.slice(-COMPARED);
      const singles = inSearch.map(({ seed }) => ({
        firstSeed: seed,
        seeds: 1,
      }));
      assertEquals(
        await playSearches(alone, argument, singles, {
          startsAnew: true,
        }),
        inSearch,
      );
      assertEquals(
        all.map((run) => run.outcome),
        Array(SEARCH.seeds).fill(outcome),
      );
    }
  });
}

Deno.test("parallel seeds have different process ids, so files that are named after them don't collide", async () => {
  using project = new Project({ "node.py": readFixture("own_file.py") });
  const seeds = byForm(6, 40);
  const { code, stdout } = await project.gyre(
    `sim 3a --bin node.py --seeds ${seeds}`,
  );
  assertEquals(code, 0, stdout);
  const logs = [...Deno.readDirSync(project.folder)].filter(({ name }) =>
    name.endsWith(".log")
  );
  assert(logs.length > 0.8 * seeds, `${logs.length} ids`);
});

Deno.test("a search names the file that an earlier search has left, and doesn't blame the node", async () => {
  using project = new Project({ "node.py": readFixture("own_file.py") });
  const search = () => project.gyre("sim 3a --bin node.py --seed 1 -- uuid");
  assertEquals((await search()).code, 0);
  const { code, stdout } = await search();
  assert(
    /^No verdict for seed 1: the nodes used .*\.log, which an earlier run had left/
      .test(stdout),
    stdout,
  );
  assertEquals(code, 3);
});

Deno.test("more seeds find a collision of hashes that one start in 85 has", {
  ignore: byForm(true, false),
}, async () => {
  using project = new Project({ "node.py": readFixture("hash_prefix.py") });
  const { stdout } = await project.gyre(
    "sim 2 --bin node.py --seeds 2000 --shrink-seconds 0",
  );
  assert(/^Seed \d+ of 2000 fails: .* both got/.test(stdout), stdout);
});

Deno.test("the repeat that finds source lines shows a Python node the same millisecond at its start", async () => {
  using project = new Project({
    "node.py": `import json, sys, time
START = time.time_ns() // 10**6
for line in sys.stdin:
    message = json.loads(line); body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": START}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)`,
  });
  const { stdout } = await project.gyre("sim 1 --bin node.py --seed 1 --ops 1");
  assertStringIncludes(stdout, "node.py:");
  assertEquals(new Set(stdout.match(/\b\d{13}\b/g)).size, 1, stdout);
});
