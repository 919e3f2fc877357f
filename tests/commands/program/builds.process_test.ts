/** Builds, and the choice between virtual and real time, on computers with and without a tracer. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertRejects } from "@std/assert";
import { LEAKS } from "../../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../../lib/commands/leaks/prepare.ts";
import { build, type Purpose } from "../../../lib/commands/program/build.ts";
import { eventsIn } from "../../../lib/commands/shared/round/round.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { prepareProgramSearch } from "../../../lib/commands/sim/program_search.ts";
import { prepareTest } from "../../../lib/commands/test/prepare.ts";
import type {
  BuildOrder,
  Source,
} from "../../../lib/tools/languages/runtime.ts";
import { UnbuiltProgram } from "../../../lib/tools/languages/shared/program_errors.ts";
import { BuildFailure } from "../../../lib/tools/languages/shared/toolchain.ts";
import { sourceAt } from "../../../lib/tools/languages/source.ts";
import type { ScriptedRun } from "../../../lib/tools/search/programs/draw_run.ts";
import { Runs } from "../../../lib/tools/search/real_time/runs.ts";
import { system } from "../../../lib/tools/system/system.ts";
import { replaced } from "../../support/replaced.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../support/languages/fakes.ts";
import {
  fakeComputer,
  heldTimers,
  newRound,
  requestOf,
  WASM,
  withoutTracer,
} from "../fake_computer.ts";
import { GO } from "../../support/commands/folder.ts";
import { fakeWorkshop, quietContext, refusal } from "../helpers.ts";

const REAL_TIME = "running in real time, as there is no tracer.";
const VIRTUAL_TIME = "running in virtual time. For real time, add --real-time";

function programs() {
  const folder = folderWith({
    "go/go.mod": "module a\n",
    "go/main.go": GO,
    "node.wasm": WASM,
    "helper.py": "",
  });
  const [go, wasm] = [join(folder, "go"), join(folder, "node.wasm")];
  return { folder, go, wasm, native: Deno.execPath() };
}

/** Builds a made-up source. Returns the target that was built, and the notes. */
async function built(
  purpose: Purpose,
  changes = {},
  onBuild = (_: string) => {},
) {
  using _ = withVariables({ XDG_CACHE_HOME: folderWith() });
  const compiler = {
    wasmCommand: "cc --wasm",
    build({ target, output, isProbed }: BuildOrder) {
      onBuild(target);
      writeFileSync(output, isProbed ? "probed" : target);
      return Promise.resolve("cc");
    },
    ...changes,
  };
  const notes: string[] = [];
  const source = { compiler, typed: "src" } as unknown as Source;
  const path = await build(source, purpose, (line) => notes.push(line));
  return [readFileSync(path, "utf8"), ...notes];
}

posixTest(
  "build: WebAssembly is used only for virtual time without a tracer",
  async () => {
    const plain = "Built src with cc.";
    const explained =
      "Built src with cc, as there is no tracer. A native build shows more: get one.";
    const targets: Record<Purpose, [native: string, wasm?: string]> = {
      "real-time": ["plain"],
      "virtual-time": ["plain", "wasm"],
      "search": ["race", "wasm-with-switches"],
      "real-time-search": ["race"],
      "debugger": ["debug"],
      "lines": ["observed", "wasm-observed"],
      "counts": ["plain", "wasm"],
    };
    for (const [name, [native, wasm]] of Object.entries(targets)) {
      const purpose = name as Purpose;
      using _traced = fakeComputer();
      assertEquals(await built(purpose), [native, plain]);
      using _untraced = withoutTracer();
      assertEquals(
        await built(purpose),
        wasm ? [wasm, explained] : [native, plain],
      );
      assertEquals(await built(purpose, { wasmCommand: undefined }), [
        native,
        plain,
      ]);
    }
  },
);

posixTest(
  "build: counters are added unless the program is measured, debugged or probed",
  async () => {
    using _computer = fakeComputer();
    using _cache = withVariables({ XDG_CACHE_HOME: folderWith() });
    const compiler = {
      build({ output, countsLines }: BuildOrder) {
        writeFileSync(output, `${countsLines}`);
        return Promise.resolve("cc");
      },
    };
    const source = { compiler } as unknown as Source;
    const counts = async (purpose: Purpose, isProbed = false) =>
      readFileSync(
        await build(source, purpose, () => {}, { isProbed }),
        "utf8",
      );
    for (
      const purpose of ["virtual-time", "search", "lines", "counts"] as const
    ) {
      assertEquals(await counts(purpose), "true");
    }
    assertEquals(await counts("real-time"), "false");
    assertEquals(await counts("debugger"), "false");
    assertEquals(await counts("virtual-time", true), "false");
  },
);

posixTest(
  "build: source that fails as WebAssembly is built natively, except for lines",
  async () => {
    using _ = withoutTracer();
    const failWith = (error: Error) => (target: string) => {
      if (target.startsWith("wasm")) throw error;
    };
    const reasons = { "# pkg\n\nno sockets\nmore": "no sockets", "": "cc" };
    for (const [output, reason] of Object.entries(reasons)) {
      const fail = failWith(new BuildFailure("cc", output));
      assertEquals(await built("search", {}, fail), [
        "race",
        `Built src with cc, as it can't run as WebAssembly (${reason}).`,
      ]);
      await assertRejects(() => built("lines", {}, fail), UnbuiltProgram);
    }
    const bug = failWith(new RangeError("a bug"));
    await assertRejects(() => built("search", {}, bug), RangeError);
  },
);

posixTest("build: one that takes two seconds is announced", async () => {
  using timers = heldTimers();
  const notes = await built("real-time", {}, () => {
    assertEquals(timers.delays(), [2000]);
    timers.fire();
  });
  assertEquals(notes, ["plain", "Building src …", "Built src with cc."]);
  assertEquals(timers.delays(), []);
});

posixTest(
  "watch: a test prefers virtual time if that can run its program, and says which it uses",
  async () => {
    const { go, wasm, native } = programs();
    const forVirtual = "build for virtual-time";
    const cases = [
      [fakeComputer, "", native, native, "tries virtual", [VIRTUAL_TIME]],
      [fakeComputer, "--real-time", native, native, "real", []],
      [fakeComputer, "--virtual-time", native, native, "virtual", []],
      [fakeComputer, "--virtual-time", go, native, "virtual", [forVirtual]],
      [withoutTracer, "", native, native, "real", [REAL_TIME]],
      [withoutTracer, "", wasm, wasm, "tries virtual", [VIRTUAL_TIME]],
      [withoutTracer, "", go, wasm, "tries virtual", [
        VIRTUAL_TIME,
        forVirtual,
      ]],
      [withoutTracer, "--virtual-time", go, native, "real", [
        forVirtual,
        REAL_TIME,
      ]],
      [withoutTracer, "--real-time", go, native, "real", [
        "build for real-time",
      ]],
    ] as const;
    for (const [replace, flags, bin, result, time, expected] of cases) {
      using _ = replace();
      const { workshop, calls } = fakeWorkshop(result);
      const request = requestOf(TEST, `1 ${flags}`, bin);
      const { options } = await prepareTest(request, workshop, newRound());
      const { pace, stopsIfMalformed, bin: started } = options.test;
      const tries = options.triesVirtualTime ? "tries " : "";
      assertEquals<unknown>(
        [tries + (pace ? "virtual" : "real"), calls, started, stopsIfMalformed],
        [time, expected, result, true],
      );
    }
  },
);

posixTest(
  "watch: it learns of the program before a refusal, and of source among its arguments",
  async () => {
    using _ = fakeComputer();
    const { folder, native } = programs();
    const [round, helper] = [newRound(), join(folder, "helper.py")];
    const prepare = (line: string) =>
      refusal(() =>
        prepareTest(requestOf(TEST, line), fakeWorkshop().workshop, round)
      );
    assertEquals(
      await prepare("1 --real-time --date 2026-01-01"),
      "--date needs --virtual-time",
    );
    assertEquals(await prepare(`1 -- ${helper} other`), "accepted");
    assertEquals(
      eventsIn(round.journal),
      [native, native, helper].map((path) => ({ kind: "program", path })),
    );
  },
);

posixTest(
  "test: without signals, only a native program in real time can't be paused",
  async () => {
    const { wasm, native } = programs();
    const refused = "Windows can't pause a process: leave out the fault pause";
    const cases = [
      [false, "--nemesis pause", native, refused],
      [false, "--nemesis partition", native, "accepted"],
      [false, "--nemesis pause --virtual-time", native, "accepted"],
      [false, "--nemesis pause", wasm, "accepted"],
      [true, "--nemesis pause", native, "accepted"],
    ] as const;
    for (const [hasSignals, flags, bin, expected] of cases) {
      using _ = replaced(system, { hasSignals });
      const request = requestOf(TEST, `3b ${flags}`, bin);
      const { workshop } = fakeWorkshop();
      assertEquals(
        await refusal(() => prepareTest(request, workshop)),
        expected,
      );
    }
  },
);

posixTest(
  "leaks: only a native program without a tracer falls back to real time",
  async () => {
    const { wasm, native } = programs();
    const virtual = [true, "core", 120_000, undefined];
    const real = [false, "machine", 300_000, 20_000];
    const cases = [
      [fakeComputer, "3c", native, virtual, []],
      [withoutTracer, "3c", wasm, virtual, []],
      [withoutTracer, "3c", native, real, [REAL_TIME]],
      [withoutTracer, "3c --real-time", native, real, []],
    ] as const;
    for (const [replace, line, bin, settings, warnings] of cases) {
      using _ = replace();
      const { workshop, calls } = fakeWorkshop();
      const { options, needs, logMs } = await prepareExperiment(
        requestOf(LEAKS, line, bin),
        workshop,
      );
      assertEquals<unknown>(
        [[options.test.pace !== undefined, needs, options.maxMs, logMs], calls],
        [settings, warnings],
      );
    }
  },
);

posixTest(
  "sim: the build decides on the engine, and on a second one for data races",
  async () => {
    using _cache = withVariables({ XDG_CACHE_HOME: folderWith() });
    const { go, wasm, native } = programs();
    using _compiler = replaced(sourceAt(go)!.compiler, {
      build({ target, output }: BuildOrder) {
        writeFileSync(output, target);
        return Promise.resolve(`go for ${target}`);
      },
      adviseOnRaces: ({ typed }: Source) =>
        Promise.resolve(`advice on ${typed}`),
    });
    const [virtual, real] = ["ProgramEngine", "RealTimeEngine"];
    const [search, advice] = ["build for search", `advice on ${go}`];
    const inRealTime = (reason: string) =>
      `running in real time${reason}. A seed repeats only the requests and faults.`;
    const cases = [
      [fakeComputer, "", native, native, [virtual]],
      [fakeComputer, "", go, native, [virtual, advice, search]],
      [fakeComputer, "--real-time", go, native, [
        real,
        advice,
        "build for real-time-search",
        inRealTime(""),
      ]],
      [withoutTracer, "", wasm, wasm, [virtual]],
      [withoutTracer, "--seed 1", go, wasm, [virtual, search]],
      [withoutTracer, "--seeds 2", go, wasm, [
        virtual,
        real,
        advice,
        search,
        `Built ${go} with go for race.`,
      ]],
      [withoutTracer, "", go, native, [
        real,
        advice,
        search,
        inRealTime(", as there is no tracer"),
      ]],
    ] as const;
    for (const [replace, flags, bin, result, expected] of cases) {
      using _ = replace();
      const { workshop, calls } = fakeWorkshop(result);
      const context = quietContext({ note: workshop.warn });
      const request = requestOf(SIM, `3b ${flags}`, bin);
      const prepared = await prepareProgramSearch(request, workshop);
      const facts = [
        (await prepared.start(context, [])).constructor.name,
        (await prepared.forRaces?.(context))?.constructor.name,
        await prepared.adviseOnRaces?.(),
      ];
      prepared.workers.end();
      assertEquals<unknown>([...facts.filter(Boolean), ...calls], expected);
      assertEquals(prepared.test?.bin, result);
      if (facts[0] === real) assertEquals(prepared.workers.size, 64);
    }
  },
);

posixTest(
  "sim: if the build for data races fails, the search goes on without it",
  async () => {
    using _cache = withVariables({ XDG_CACHE_HOME: folderWith() });
    using _computer = withoutTracer();
    const { go, wasm } = programs();
    using _compiler = replaced<object>(sourceAt(go)!.compiler, {
      build: () => Promise.reject(new BuildFailure("go", "no cgo")),
      adviseOnRaces: undefined,
    });
    const { forRaces, adviseOnRaces } = await prepareProgramSearch(
      requestOf(SIM, "3b", go),
      fakeWorkshop(wasm).workshop,
    );
    assertEquals(
      [await forRaces!(quietContext()), adviseOnRaces],
      [undefined, undefined],
    );
  },
);

posixTest(
  "sim: runs for data races use their own build, a short recovery, and only the faults of real time",
  async () => {
    using _cache = withVariables({ XDG_CACHE_HOME: folderWith() });
    using _computer = withoutTracer();
    const { go, wasm } = programs();
    using _compiler = replaced(sourceAt(go)!.compiler, {
      build: ({ target, output }: BuildOrder) =>
        Deno.writeTextFile(output, target).then(() => "go"),
    });
    const { forRaces } = await prepareProgramSearch(
      requestOf(SIM, "3b --faults drift,loss", go),
      fakeWorkshop(wasm).workshop,
    );
    const engine = (await forRaces!(quietContext()))!;
    const runs: ScriptedRun[] = [];
    using _runs = replaced(Runs.prototype, {
      play(run) {
        runs.push(run);
        return Promise.reject(new Error("not played"));
      },
    });
    for (let seed = 1; seed <= 20; seed++) {
      const trial = { seed, cut: {}, demands: { strict: false } };
      await assertRejects(() => engine.play(trial), Error, "not played");
    }
    const { bin, recoveryMs } = runs[0]!;
    assertEquals([readFileSync(bin, "utf8"), recoveryMs], ["race", 1000]);
    const kinds = new Set(
      runs.flatMap(({ script }) => script.faults).map(({ kind }) => kind),
    );
    assertEquals([kinds.has("loss"), kinds.has("drift")], [true, false]);
  },
);
