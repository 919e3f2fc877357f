/** The part of the pauses in Python that needs no interpreter. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { delimiter, join } from "node:path";
import type { PausePlan } from "../../../../lib/tools/languages/python/pauses.ts";
import type {
  Machine,
  ProcessOptions,
} from "../../../../lib/tools/process/machine.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { ThreadPauses } from "../../../../lib/tools/search/programs/thread_pauses.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";
import { verdictLines } from "../../../support/verdict_lines.ts";
import { broadcast, tellAll } from "../../../support/report/advice_nodes.ts";
import { withLines } from "../../../support/report/reports.ts";
import { testProgram } from "../../../support/runner/test_program.ts";

const FILES = {
  "node.py": "#!/usr/bin/env python3\n",
  "node.js": "#!/usr/bin/env node\n",
};
const PLACE = {
  file: "/node.py",
  site: 0,
  stack: [7],
  frame: { file: "/node.py", line: 7 },
};

function open(folder: string, run: Partial<ScriptedRun> = {}) {
  const started: ProcessOptions[] = [];
  const machine = {
    cwd: join(folder, "tmp"),
    time: { nowUs: () => 5000 },
    start: (options: ProcessOptions) => started.push(options),
  } as unknown as Machine;
  const whole = {
    bin: join(folder, "node.py"),
    seed: 1,
    ...run,
  } as ScriptedRun;
  const pauses = ThreadPauses.open(whole, machine);
  const start = (node?: string) => {
    pauses?.machine.start({ file: "", onLine() {}, ...node && { node } });
    return started.at(-1)?.probe;
  };
  const planFor = (node: string): PausePlan =>
    JSON.parse(
      Deno.readTextFileSync(start(node)!.variables({})["GYRE_PAUSES"]!),
    );
  return { pauses, start, planFor };
}

test("pauses: only the nodes of a program in Python get them, before the user's modules", () =>
  inFolder(FILES, (folder) => {
    assertEquals(
      open(folder, { bin: join(folder, "node.js") }).pauses,
      undefined,
    );
    const { start } = open(folder);
    assertEquals(start(), undefined);
    const env = start("n0")?.variables({ PYTHONPATH: "mine" }) ?? {};
    assertEquals(
      env["PYTHONPATH"],
      [join(folder, "gyre-python"), "mine"].join(delimiter),
    );
    assertEquals(start("n0")?.variables(env), env);
  }));

test("pauses: a node gets extra time only once it has reported a thread", () =>
  inFolder(FILES, (folder) => {
    const { pauses, start } = open(folder);
    const state = () => {
      const result = pauses?.describe(
        { coverage: [{}] } as unknown as TestResult,
      );
      return [
        pauses?.delayMs,
        result?.hasPauses,
        result?.coverage?.[0]?.pauses,
      ];
    };
    const probe = start("n0");
    assert(!probe?.takes("an ordinary line") && !probe?.takes("gyre-pauses {"));
    assertEquals(state(), [0, false, "none"]);
    assert(probe?.takes('half a linegyre-pauses {"switches":"at-calls"}'));
    assertEquals(state(), [500, true, "at-calls"]);
    assertEquals(pauses?.record, undefined);
  }));

test("pauses: a result has each gap that a node has reported, once", () =>
  inFolder(FILES, (folder) => {
    const { pauses, start } = open(folder);
    const gaps = () =>
      pauses?.describe({ coverage: [{}] } as unknown as TestResult).coverage
        ?.[0]?.pauseGaps;
    assertEquals(gaps(), undefined);
    for (const node of ["n0", "n1"]) {
      start(node)?.takes('gyre-pauses {"gap":"locals"}');
    }
    assertEquals(gaps(), ["locals"]);
  }));

test("pauses: an experiment acts at its line in its node, and records the places and waits", () =>
  inFolder(FILES, (folder) => {
    const experiment = {
      sites: [0],
      action: "hold",
      meanMs: 2,
      place: PLACE,
      node: "n1",
    } as const;
    const { pauses, start, planFor } = open(folder, { experiment });
    assertEquals(planFor("n0").experiment?.action, null);
    assertEquals(planFor("n1").experiment, {
      action: "hold",
      place: ["/node.py", 7],
    });
    assertEquals(planFor("n1").share, open(folder).planFor("n1").share);
    const reports = [
      { switches: "anywhere" },
      { place: PLACE.frame, isChosen: true },
      { waitMs: 90 },
    ];
    for (const report of reports) {
      start("n1")?.takes(`gyre-pauses ${JSON.stringify(report)}`);
    }
    assertEquals(
      [...pauses?.record?.places.values() ?? []],
      [{
        ...PLACE,
        isChosen: true,
      }],
    );
    assertEquals(pauses?.record?.waits, [{
      node: "n1",
      fromMs: 5,
      untilMs: 95,
    }]);
  }));

test("pauses: at one line, they are as long as those of the seed, or longer", () =>
  inFolder(FILES, (folder) => {
    for (let seed = 1; seed <= 8; seed++) {
      const lengthWith = (meanMs: number) => {
        const experiment = { sites: [0], meanMs, place: PLACE };
        return open(folder, { seed, experiment }).planFor("n0").maxMs;
      };
      const { maxMs } = open(folder, { seed }).planFor("n0");
      assertEquals([lengthWith(1), lengthWith(100)], [maxMs, 90]);
    }
  }));

Deno.test("a search that fails after a thread has died shows its error beside the failed check, and gives no fix", async () => {
  const { result, options, ...summary } = await testProgram(
    "3c --time-limit 2 --recovery-time 6",
    broadcast(tellAll),
  );
  const threadError = { node: "n1", atMs: 1, text: "KeyError: 1", stack: [] };
  const textWith = (facts: Partial<TestResult>) =>
    verdictLines(
      withLines(
        { result: { ...result, ...facts }, options, summary },
        undefined,
      ),
    ).join("\n");
  const died = { ...threadError, endsThread: true } as const;
  const text = textWith({ isShort: true, threadError: died });
  match(
    text,
    /^.*is missing[^]*\nSeen: a thread or task of n1 .*: KeyError: 1\n/,
  );
  assert(!text.includes("Fix:"), text);
  match(textWith({ isShort: true, threadError }), /^.*is missing[^]*Fix:/);
  match(textWith({ threadError: died }), /^.*is missing[^]*Fix:/);
});
