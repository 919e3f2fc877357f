import { assertEquals, assertStringIncludes } from "@std/assert";
import { errorFor } from "../../support/sim/small_run.ts";

Deno.test("options: the ends of each range are valid", () => {
  assertEquals(
    errorFor({
      seed: 0,
      needs: 2,
      clients: 100_000,
      quietMs: 1e12,
      crashes: "minority",
      onlyOperations: [0, 1],
    }),
    undefined,
  );
});

Deno.test("options: an error names the option, the valid values and the given one", () => {
  const cases: [object, string][] = [
    [
      { seed: undefined },
      "'seed' must be a whole number from 0, got undefined",
    ],
    [
      { clientsPerNode: 1001 },
      "'clientsPerNode' must be a whole number from 1 to 1000, got 1001",
    ],
    [
      { quietMs: 2e12 },
      "'quietMs' must be from 0 to 1e12 ms, got 2000000000000",
    ],
    [{ quietMs: "1" }, `'quietMs' must be from 0 to 1e12 ms, got "1"`],
    [{ crashes: "some" }, `'crashes' must be one of all, minority, got "some"`],
    [
      { network: { clientLatency: { distribution: "constant" } } },
      "'clientLatency.meanMs' must be from 0, got undefined",
    ],
    [
      { bytes: { maxOutputBytes: -1 } },
      "'bytes.maxOutputBytes' must be from 0, got -1",
    ],
    [
      { bytes: { maxLineBytes: "9" } },
      `'bytes.maxLineBytes' must be from 0, got "9"`,
    ],
    [{ checks: {} }, "'checks' must be a list, got an object"],
    [{ checks: [1] }, "'checks[0]' must be an object, got 1"],
    [{ nodeOptions: 1 }, "'nodeOptions' must be an object, got 1"],
    [{ services: () => 1 }, "'services' must be an object, got 1"],
    [
      { workload: () => ({}) },
      "'workload.generate' must be a function, got undefined",
    ],
    [
      { workload: null },
      "such as the export broadcastWorkload, callbacksWorkload, ",
    ],
    [{ onlyOperations: [2] }, "has 2, but there are operations 0 to 1"],
    [{ onlyOperations: [-1] }, "has -1, but there are operations 0 to 1"],
    [{ onlyOperations: [0.5] }, "has 0.5, but there are operations 0 to 1"],
    [{ onlyFaults: [0] }, "has 0, but there are no faults"],
  ];
  for (const [options, text] of cases) {
    assertStringIncludes(errorFor(options) ?? "", text);
  }
});
