import { assertEquals } from "@std/assert";
import type { Coverage } from "../../../lib/tools/languages/runtime.ts";
import {
  describeBlindSpots,
  hasBlindSpot,
  joinCoverage,
} from "../../../lib/tools/search/blind_spots.ts";

const TRACED: Coverage = {
  runtime: undefined,
  machine: "traced",
  detectsRaces: false,
  hasThreads: false,
  locks: "none-found",
  pauses: "none",
};
const GO: Coverage = { ...TRACED, runtime: "Go", locks: "stopped" };

Deno.test("several runs together cover what the best one covers", () => {
  const best = {
    ...TRACED,
    hasThreads: true,
    locks: "stopped",
    pauses: "at-calls",
  } as const;
  assertEquals(joinCoverage([undefined, TRACED, best, TRACED]), best);
  assertEquals(joinCoverage([TRACED]), TRACED);
  assertEquals(joinCoverage([undefined]), undefined);
});

Deno.test("a pass names each kind of pause that any run has left out", () => {
  const python: Coverage = {
    ...TRACED,
    runtime: "Python",
    hasThreads: true,
    pauses: "anywhere",
  };
  const joined = joinCoverage([
    python,
    { ...python, pauseGaps: ["signal-handlers"] },
    { ...python, pauseGaps: ["locals", "signal-handlers"] },
  ]);
  assertEquals(describeBlindSpots(joined!).slice(1, -1), [
    "races in functions that use locals() or vars() (search with Python 3.11 or later)",
    "races inside signal handlers (Gyre doesn't pause them)",
  ]);
});

Deno.test("each machine has its own blind spots, and leaks come last", () => {
  assertEquals(describeBlindSpots(TRACED), ["leaks"]);
  assertEquals(
    describeBlindSpots(
      { ...TRACED, machine: "real" },
      { virtualTimeFix: "use Linux" },
    )[0],
    "rare timings and thread switches (search in virtual time: use Linux)",
  );
  assertEquals(
    describeBlindSpots({ ...TRACED, machine: "wasm" })[0],
    "thread switches in WebAssembly (search with a native build)",
  );
  assertEquals(
    describeBlindSpots({ ...TRACED, machine: "wasm", locks: "stopped" })[0],
    "thread switches in libraries and at system calls (search with a native build)",
  );
});

Deno.test("data races are a blind spot without a detector, and advice replaces the usual step", () => {
  const searches = [GO, { ...GO, detectsRaces: true }, undefined];
  assertEquals(searches.map((search) => hasBlindSpot(search, "data-races")), [
    true,
    false,
    false,
  ]);
  assertEquals(
    describeBlindSpots(GO)[0],
    "data races (build with go build -race)",
  );
  assertEquals(
    describeBlindSpots(
      { ...GO, hasThreads: true, locks: "none-found" },
      { raceDetectorFix: "install gcc" },
    ),
    [
      "data races (install gcc)",
      "thread switches at locks (Gyre has found no lock in your code)",
      "leaks",
    ],
  );
});
