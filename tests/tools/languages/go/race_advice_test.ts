/** Advice on races must be possible to follow. */
import { match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import { raceAdvice } from "../../../../lib/tools/languages/go/race_advice.ts";
import type { Coverage } from "../../../../lib/tools/languages/runtime.ts";
import {
  describeBlindSpots,
  hasBlindSpot,
} from "../../../../lib/tools/search/blind_spots.ts";

const coverage = (
  runtime: string,
  changes: Partial<Coverage> = {},
): Coverage => ({
  runtime,
  machine: "traced",
  detectsRaces: false,
  hasThreads: true,
  locks: "stopped",
  ...changes,
});

Deno.test("Go: the advice after a failed -race names only what is missing", () => {
  const advice = (
    hasCompiler: boolean,
    CGO_ENABLED: string,
    GOHOSTOS = "linux",
  ) => raceAdvice({ CGO_ENABLED, GOHOSTOS }, hasCompiler);
  match(advice(false, "0"), /install a C compiler/);
  match(advice(false, "1"), /install a C compiler/);
  match(advice(true, "0"), /cgo: set CGO_ENABLED=1$/);
  match(advice(true, "1"), /doesn't build on this machine/);
  match(advice(false, "0", "darwin"), /doesn't build/);
});

Deno.test("that advice replaces the command that has failed, and no other step", () => {
  match(
    describeBlindSpots(coverage("C and C++"))[0]!,
    /^data races .*-fsanitize=thread/,
  );
  const go = coverage("Go", { locks: "none-found" });
  match(describeBlindSpots(go)[0]!, /go build -race/);
  assertEquals(
    describeBlindSpots(go, { raceDetectorFix: "install gcc" }).slice(0, 2),
    [
      "data races (install gcc)",
      "thread switches at locks (Gyre has found no lock in your code)",
    ],
  );
});

Deno.test("a search lacks a detector in Go and C, and finds races between Python's threads only if it can pause them", () => {
  const kindsOf = (search: Coverage) =>
    (["data-races", "thread-races"] as const).filter((kind) =>
      hasBlindSpot(search, kind)
    ).join();
  assertEquals(
    [
      coverage("Go"),
      coverage("Go", { detectsRaces: true }),
      coverage("C and C++"),
      coverage("Rust"),
      coverage("Python", { pauses: "none" }),
      coverage("Python", { pauses: "at-calls" }),
      coverage("Haskell"),
    ].map(kindsOf),
    ["data-races", "", "data-races", "", "thread-races", "", "thread-races"],
  );
});

Deno.test("a pass in Python names the races that its pauses can't find", () => {
  const spots = (changes: Partial<Coverage>) =>
    describeBlindSpots(coverage("Python", changes)).join();
  match(spots({}), /n \+= 1/);
  match(
    spots({ pauses: "at-calls" }),
    /before Python 3.10, or without the GIL/,
  );
  match(spots({ pauses: "anywhere" }), /libraries or without the GIL/);
  match(spots({ pauses: "none", hasThreads: false }), /^leaks/);
});
