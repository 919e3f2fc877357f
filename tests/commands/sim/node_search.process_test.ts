/** The settings that `gyre sim` gives to nodes in the simulator. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import { singleRequest } from "../../../lib/commands/challenges/arguments.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { readNodeSearch } from "../../../lib/commands/sim/node_options.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { checkTable, forAll } from "../../support/commands/check_table.ts";
import { refusal, words } from "../helpers.ts";

const read = (line: string, ...more: string[]) => {
  const args = [...words(line), ...more];
  return readNodeSearch(singleRequest(parseWithoutHelp(SIM, args), args));
};

test("sim: without a challenge or a seed, the first seed is random", async () => {
  using _ = replaced<object>(crypto, { getRandomValues: () => [77] });
  await checkTable(async (line) => {
    const { firstSeed, seeds, maxMs } = (await read(line)).plan;
    return [firstSeed, seeds, maxMs];
  }, {
    "": [77, 100, Infinity],
    "--seeds 3": [77, 3, Infinity],
    "--minutes 2": [77, Infinity, 120_000],
    "--seed 5": [5, 1, Infinity],
    "1": [1, 500, 30_000],
  });
});

test("sim: each flag for one run reaches its setting", async () => {
  const folder = folderWith();
  const [trace, diagram] = [join(folder, "trace"), join(folder, "diagram")];
  const { plan, settings: { test: _, ...settings } } = await read(
    "--seed 1 --node a.ts -w echo --nodes 3 --needs 2 --ops 4 --faults none --bytes no --twice --sometimes --log-level debug --from 1 --to 1 --only-nodes n1,n2 --only-faults 0",
    ...["--trace", trace, "--diagram", diagram],
  );
  assertEquals(
    [plan.cut, plan.challenge],
    [{
      faults: [0],
      requests: undefined,
    }, undefined],
  );
  assertEquals<unknown>(settings, {
    choices: {
      workload: "echo",
      challenge: undefined,
      node: "a.ts",
      nodes: 3,
      needs: 2,
      operations: 4,
      faults: [],
      topology: undefined,
      bytes: false,
      replay: undefined,
      twice: true,
    },
    isSingle: true,
    logLevel: "debug",
    traceFile: trace,
    diagramFile: diagram,
    diagram: { fromMs: 1, toMs: 1, lanes: ["n1", "n2"] },
    countsRareEvents: true,
  });
  assertEquals([trace, diagram].map((file) => Deno.readTextFileSync(file)), [
    "",
    "",
  ]);
});

test("sim: a challenge lists the faults that the user has added to its own", async () => {
  const { plan, settings } = await read(
    "3c --faults partition,crash --strict --must-succeed read",
  );
  assertEquals([
    plan.challenge,
    plan.demands,
    plan.cut,
    settings.choices.challenge?.clientsPerNode,
  ], [
    {
      id: "3c",
      changed: [],
      weakened: undefined,
      clientsPerNode: 1,
      addedFaults: ["crash"],
    },
    { strict: true, mustSucceed: "read" },
    undefined,
    undefined,
  ]);
});

test("sim: only a word with the extension of a module is taken for a node", () =>
  checkTable(
    async (word) => (await refusal(() => read(word))).includes("--node"),
    {
      ...forAll("a.js a.mts a.tsx", true),
      ...forAll("a.json ats", false),
    },
  ));
