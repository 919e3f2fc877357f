/** Repeats that don't show the lines of a failure, and the reasons that users get. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import {
  InterruptedBuild,
  UnbuiltProgram,
} from "../../../lib/tools/languages/shared/toolchain.ts";
import { lineCaveats } from "../../../lib/tools/report/text/place_lines.ts";
import {
  type FailedRun,
  lackAfter,
  repeatInRealTime,
} from "../../../lib/tools/source_lines/repeat.ts";
import { inFolder } from "../../commands/folder.ts";
import { test } from "../../support/permissions.ts";

const REPEATS = {
  same: { outcome: "invalid", symptoms: { key: "wrong-sum" } },
  other: { outcome: "invalid", symptoms: { key: "silence" } },
  valid: { outcome: "valid" },
  unknown: { outcome: "unknown" },
};

function assertReason(error: unknown, reason: string): void {
  const none = { sent: [], frequent: [], neverRan: [], stuck: [] };
  assertEquals(
    lineCaveats({ ...none, isRealTime: true, lack: lackAfter(error) }, []),
    [`No lines of your code: ${reason}.`],
  );
}

const CASES: [
  elapsedMs: number,
  repeats: (keyof typeof REPEATS)[],
  reason: string,
][] = [
  [
    100,
    ["valid", "other", "other", "valid"],
    "a repeat in real time passed, so the failure may depend on timing",
  ],
  [5000, ["valid", "other"], "a repeat in real time failed in another way"],
  [60_000, ["other"], "a repeat in real time failed in another way"],
  [100, ["unknown"], "a repeat in real time had no verdict"],
  [100, ["valid", "same"], "Gyre could not observe this program in a repeat"],
];

for (const [elapsedMs, repeats, reason] of CASES) {
  test(`repeat: a run of ${elapsedMs} ms gets no attempt after ${repeats.join(", ")}`, () =>
    inFolder({ node: "" }, async (folder) => {
      let played = 0;
      const failed = {
        options: { bin: join(folder, "node"), args: [] },
        result: { elapsedMs },
        summary: {
          durationMs: elapsedMs,
          diagnosis: { ...REPEATS.same, notes: [], marks: [] },
        },
        play: () => Promise.resolve(REPEATS[repeats[played++]!]),
        grade: (diagnosis: unknown) => ({ diagnosis }),
      } as unknown as FailedRun;
      const { signal } = new AbortController();
      assertReason(
        await repeatInRealTime(failed, signal).catch((error) => error),
        reason,
      );
      assertEquals(played, repeats.length);
    }));
}

test("repeat: an error is reported with its first line that says something", () => {
  assertReason(new InterruptedBuild(), "the repeat was interrupted");
  assertReason(
    new UnbuiltProgram("it has errors", "# package\nmain.go:1: wrong\nmore"),
    "the build for a repeat failed (main.go:1: wrong)",
  );
  assertReason(
    new Error("no space\nmore"),
    "Gyre could not repeat the run (no space)",
  );
});
