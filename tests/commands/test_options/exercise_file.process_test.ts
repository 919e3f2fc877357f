/** How the three commands read `-w FILE`. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { main as leaks } from "../../../lib/commands/leaks/main.ts";
import { LEAKS } from "../../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../../lib/commands/leaks/prepare.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { main as sim } from "../../../lib/commands/sim/main.ts";
import { readNodeSearch } from "../../../lib/commands/sim/node_options.ts";
import { readProgramSearch } from "../../../lib/commands/sim/program_options.ts";
import { singleRequest } from "../../../lib/commands/challenges/arguments.ts";
import { main as gyreTest } from "../../../lib/commands/test/main.ts";
import { prepareTest } from "../../../lib/commands/test/prepare.ts";
import { loadExercise } from "../../../lib/commands/test_options/exercise_file.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { WorkloadError } from "../../../lib/tools/modules/workload_error.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { runMain } from "../../support/run_script.ts";
import { fakeComputer, requestOf } from "../fake_computer.ts";
import { fakeWorkshop, refusal, words } from "../helpers.ts";

const SETTINGS = `{
  "node-count": 4, "nemesis": "partition", "faults": "loss", "time-limit": 1, "strict": true,
}`;
const LEAK_LOAD =
  'leakLoad: { createUpdate: () => ({ f: "echo" }), repeated: [{ f: "echo" }] }';

function write(members = LEAK_LOAD, name = "mine.js"): string {
  const text = `export const settings = ${SETTINGS};
    export const workload = {
      generate: () => ({ f: "echo" }), request: ({ f }) => ({ type: f }), check: () => [],
      ${members}
    };`;
  return join(folderWith({ [name]: text }), name);
}

async function load(...args: Parameters<typeof write>): Promise<string> {
  const path = write(...args);
  await loadExercise(path);
  return path;
}

posixTest(
  "-w FILE: a test has the file's settings, unless the command line overrides them",
  async () => {
    using _ = fakeComputer();
    const path = await load(LEAK_LOAD, "callbacks.js");
    const prepare = async (flags: string) => {
      const request = requestOf(TEST, `-w ${path} ${flags}`);
      return (await prepareTest(request, fakeWorkshop().workshop)).options;
    };
    const { test, grading, invocation } = await prepare("");
    assertEquals(
      [test.workload, test.nodeIds.length, test.nemesis, grading.strict],
      ["callbacks.js", 4, ["partition"], true],
    );
    const { sim, leaks } = invocation.otherCommands!;
    assertEquals([sim?.[1], leaks?.[1]], [path, path]);
    const { test: changed } = await prepare("--nodes a,b --nemesis kill");
    assertEquals([changed.nodeIds, changed.nemesis], [["a", "b"], ["kill"]]);
  },
);

posixTest(
  "-w FILE: both engines of a search get the same nodes, faults and demands",
  async () => {
    const path = await load();
    const { space, plan } = readProgramSearch(requestOf(SIM, `-w ${path}`));
    assertEquals(
      [space.test.nodeIds.length, space.faults.toSorted(), plan.demands.strict],
      [4, ["loss", "partition"], true],
    );
    const args = words(`-w ${path} --node node.ts`);
    const search = await readNodeSearch(
      singleRequest(parseWithoutHelp(SIM, args), args),
    );
    const { challenge, faults } = search.settings.choices;
    const { nodeIds, nemesis } = challenge!.test;
    assertEquals(
      [nodeIds.length, nemesis, faults],
      [4, ["partition"], ["loss"]],
    );
    for (const name of ["firstSeed", "playsAll", "demands"]) {
      assertEquals(
        Reflect.get(search.plan, name),
        Reflect.get(plan, name),
        name,
      );
    }
  },
);

posixTest(
  "-w FILE: gyre leaks starts all of the exercise's nodes, and needs a leakLoad",
  async () => {
    using _ = fakeComputer();
    const prepare = (path: string) =>
      prepareExperiment(
        requestOf(LEAKS, `-w ${path}`),
        fakeWorkshop().workshop,
      );
    const { options } = await prepare(await load());
    assertEquals(
      [options.test.nodeIds.length, options.hasFixedNodeCount],
      [4, true],
    );
    const path = await load("");
    assertStringIncludes(await refusal(() => prepare(path)), "'leakLoad'");
  },
);

posixTest(
  "-w FILE: each command ends without a verdict after an error of the workload",
  async () => {
    using computer = fakeComputer();
    const flags = ["--bin", Deno.execPath(), "--json"];
    const endOf = async (main: typeof sim, path: string, ...more: string[]) => {
      const { code, stdout } = await runMain(
        main,
        "-w",
        path,
        ...flags,
        ...more,
      );
      const { verdict, passed, text } = JSON.parse(stdout);
      assertEquals([verdict, passed], ["workload-error", false]);
      return [code, text.at(-1)];
    };
    const unloadable = write("final: 1");
    const mistake =
      "'workload' is wrong: 'final' must be a function, but got 1";
    assertEquals(await endOf(gyreTest, unloadable), [2, mistake]);
    assertEquals(await endOf(sim, unloadable), [3, mistake]);
    assertEquals(await endOf(leaks, unloadable), [3, mistake]);

    const throwing = write("result: () => null.oops");
    assertEquals(await endOf(gyreTest, throwing, "--seed", "7"), [
      2,
      "Repeat: add --seed 7",
    ]);
    assertEquals(readdirSync(join(computer.folder, "store", "mine.js")), []);
  },
);

posixTest(
  "-w FILE: misspelt settings are refused, but other exports are not",
  async () => {
    const loadWith = (name: string) => {
      const path = write();
      const text = Deno.readTextFileSync(path).replace("settings", name);
      Deno.writeTextFileSync(path, text);
      return loadExercise(path);
    };
    await assertRejects(
      () => loadWith("setting"),
      WorkloadError,
      "did you mean",
    );
    await loadWith("setUp");
  },
);

posixTest(
  "-w FILE: a missing file, or one in another language, is a wrong argument",
  async () => {
    const { code, stderr } = await runMain(gyreTest, "-w", "missing.ts");
    assertEquals(code, 254);
    assertStringIncludes(stderr, "the workload missing.ts does not exist");
    assertStringIncludes(
      await refusal(() => parseWithoutHelp(TEST, ["-w", "seats.py"])),
      "a file that ends with .ts or .js",
    );
  },
);
