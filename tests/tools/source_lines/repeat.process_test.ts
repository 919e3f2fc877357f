/** Repeats that don't show the lines of a failure, and the reasons that users get. */
import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { testOn } from "../../support/report/test_on.ts";
import { withLines } from "../../support/report/reports.ts";
import { endedRun } from "../../support/verdict_lines.ts";
import { assertEquals } from "@std/assert";
import { UnbuiltProgram } from "../../../lib/tools/languages/shared/program_errors.ts";
import { InterruptedBuild } from "../../../lib/tools/languages/shared/toolchain.ts";
import {
  examineRepeat,
  type FailedRun,
  lackAfter,
  repeatInRealTime,
} from "../../../lib/tools/source_lines/repeat.ts";
import { findLines } from "../../../lib/tools/source_lines/find_lines.ts";
import { compiler } from "../../../lib/tools/languages/go/build.ts";
import { sourceIn } from "../../support/languages/fakes.ts";
import type { ObservedProcess } from "../../../lib/tools/source_lines/observed_run.ts";
import { testCommand } from "../../support/test_command.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";
import { examine, type Failed } from "../../../lib/tools/diagnosis/examine.ts";

const DUPLICATES = [1, 1].map((result) => ({ f: "generate", result }));
const failedTest = () => testOn(["2"], DUPLICATES);

const REPEATS = {
  same: failedTest().result,
  other: testOn(["1"], [{ f: "echo", value: 1, result: 2 }]).result,
  valid: testOn(["2"], DUPLICATES.slice(1)).result,
  unknown: { ...testOn(["2"], []).result, outcome: "unknown", findings: [] },
} as const;

function assertReason(error: unknown, reason: string): void {
  const none = { sent: [], frequent: [], neverRan: [], stuck: [] };
  const lines = { ...none, isRealTime: true, lack: lackAfter(error) } as const;
  const { caveats } = withLines(failedTest(), { lines }).diagnosis.story;
  assertEquals(statementLines(caveats), [`No lines of your code: ${reason}.`]);
}

const CASES: [
  elapsedMs: number,
  repeats: (keyof typeof REPEATS)[],
  reason: string,
][] = [
  [
    100,
    ["valid", "other", "other", "valid"],
    "a second run in real time passed, so the failure may depend on timing",
  ],
  [5000, ["valid", "other"], "a second run in real time failed in another way"],
  [60_000, ["other"], "a second run in real time failed in another way"],
  [100, ["unknown"], "a second run in real time had no verdict"],
  [
    100,
    ["valid", "same"],
    "Gyre could not observe this program in a second run",
  ],
];

for (const [elapsedMs, repeats, reason] of CASES) {
  test(`repeat: a run of ${elapsedMs} ms gets no attempt after ${repeats.join(", ")}`, () =>
    inFolder({ node: "" }, async (folder) => {
      let played = 0;
      const { result, options } = failedTest();
      const ended = endedRun({ ...result, elapsedMs }, options);
      const failed: FailedRun = {
        ended,
        first: examine(ended) as Failed,
        options: { ...options, bin: join(folder, "node") },
        source: undefined,
        build: () => Promise.reject(),
        play: () => Promise.resolve(REPEATS[repeats[played++]!]),
      };
      const { signal } = new AbortController();
      assertReason(
        await repeatInRealTime(failed, signal).catch((error) => error),
        reason,
      );
      assertEquals(played, repeats.length);
    }));
}

/** Returns the builds and the repeats with which Gyre looks for the lines of a Go program, which all pass. */
async function stepsFor(
  {
    hasCounters = false,
    waitsForLock = false,
    error = undefined as Error | undefined,
  },
): Promise<string[]> {
  const steps: string[] = [];
  await inFolder({ built: "" }, async (folder) => {
    const bin = join(folder, "first");
    const mark = hasCounters ? "\xffGyre's counters" : "";
    // WebAssembly has virtual time on every system.
    writeFileSync(bin, `\0asm${mark}`, "latin1");
    const { result, options } = failedTest();
    const ended = endedRun(result, options);
    const first = examine(ended) as Failed;
    await findLines({
      ended,
      first: { ...first, symptoms: { ...first.symptoms, waitsForLock } },
      options: { ...options, bin, pace: undefined },
      source: sourceIn(folder, compiler),
      build(_source, purpose) {
        steps.push(`build ${purpose}`);
        return error
          ? Promise.reject(error)
          : Promise.resolve(join(folder, "built"));
      },
      play({ bin }) {
        steps.push(`play ${basename(bin)}`);
        return Promise.resolve(REPEATS.valid);
      },
    }, new AbortController().signal);
  });
  return steps;
}

test("repeat: a program with counters is repeated once, and only its locks need a new build", async () => {
  assertEquals(await stepsFor({ hasCounters: true }), ["play first"]);
  const [step] = await stepsFor({ hasCounters: true, waitsForLock: true });
  assertEquals(step, "build lines");
});

test("repeat: if a new build doesn't show the failure, the first program is repeated, unless the user has interrupted", async () => {
  assertEquals(await stepsFor({}), [
    "build counts",
    "play built",
    "play first",
  ]);
  assertEquals(await stepsFor({ error: new Error() }), [
    "build counts",
    "play first",
  ]);
  assertEquals(await stepsFor({ error: new InterruptedBuild() }), [
    "build counts",
  ]);
});

test("repeat: one that misses a limit again doesn't pass because Gyre has lagged", () => {
  const reads = Array.from({ length: 25 }, (_, i) => (
    { f: "read", result: [7], final: true, node: `n${i}` }
  ));
  const { result, options } = testOn(
    ["3d"],
    [{ f: "add", value: 7 }, ...reads],
    { messagesBetweenNodes: 40 * 26 },
  );
  const ended = endedRun(result, options, testCommand(["3d"]));
  const first = examine(ended) as Failed;
  const { symptoms } = examineRepeat(
    { ended, first },
    {
      result: { ...result, lag: { share: 0.05, longestMs: 100 } },
      processes: [{ report: {} } as ObservedProcess],
      printed: [],
    },
  );
  assertEquals(symptoms.failure.kind, "message limit");
});

test("repeat: an error is reported with its first line that says something", () => {
  assertReason(new InterruptedBuild(), "the second run was interrupted");
  assertReason(
    new UnbuiltProgram("it has errors", "# package\nmain.go:1: wrong\nmore"),
    "the build for a second run failed (main.go:1: wrong)",
  );
  assertReason(
    new Error("no space\nmore"),
    "Gyre could not repeat the run (no space)",
  );
});
