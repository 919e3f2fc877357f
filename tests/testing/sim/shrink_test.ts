import { assertEquals, assertRejects } from "@std/assert";
import {
  echoWorkload,
  type Finding,
  type SimulationOptions,
  type SimulationResult,
} from "../../../lib/testing/sim/mod.ts";
import {
  rankViolations,
  reduceList,
  shrink,
} from "../../../lib/testing/sim/shrink.ts";
import { SMALL_RUN } from "../../support/sim/small_run.ts";

const FAILURE: Finding = { check: "mine", outcome: "fail", text: "" };
const DRIFT = { kind: "drift", node: "n0", rate: 1, at: 0, until: 1 } as const;

/** A run with two harmless faults, which fails if it has operation 1. */
const FAILING: SimulationOptions = {
  ...SMALL_RUN,
  faults: [DRIFT, { ...DRIFT }],
  recoveryMs: 10,
  workload: {
    ...echoWorkload,
    final: () => [{ f: "echo", value: 1 }],
    check: (history) =>
      history.some(({ index }) => index === 1) ? [FAILURE] : [],
  },
};

/** Reduces a list of digits that fails while it has the needed ones. Returns each batch of candidates. */
async function reduce(digits: string, needed: number[], width = 1) {
  const tried: string[] = [];
  const hasRemoved = await reduceList(
    [...digits].map(Number),
    (lists) => {
      tried.push(lists.map((list) => list.join("")).join(" "));
      return Promise.resolve(
        lists.findIndex((list) =>
          needed.every((digit) => list.includes(digit))
        ),
      );
    },
    () => false,
    width,
  );
  return { hasRemoved, tried };
}

Deno.test("shrinking a list omits ever smaller chunks, from the end", async () => {
  assertEquals(await reduce("12345", [4]), {
    hasRemoved: true,
    tried: ["", "12", "345", "3", "45", "4", ""],
  });
  assertEquals(await reduce("12", [1, 2]), {
    hasRemoved: false,
    tried: ["", "1", "2"],
  });
  assertEquals(await reduce("", []), { hasRemoved: false, tried: [] });
});

Deno.test("shrinking a list in batches continues after the first candidate that fails", async () => {
  assertEquals((await reduce("1234", [1, 4], 3)).tried, [
    "",
    "12 34",
    "123 124 134",
    "14 24",
    "4",
  ]);
});

Deno.test("shrinking a list tries nothing once it is over", async () => {
  assertEquals(
    await reduceList([1], () => Promise.resolve(0), () => true),
    false,
  );
});

Deno.test("violations of the workload's checks are the most important", () => {
  const violations = ["a", "mine", "b"].map((check) => ({ check }));
  const ranked = rankViolations(
    { violations, findings: [FAILURE] } as SimulationResult,
  );
  assertEquals(ranked.map(({ check }) => check), ["mine", "a", "b"]);
});

Deno.test("shrink: removes all faults, then nodes, then operations", async () => {
  const progress: unknown[] = [];
  const { cutShort } = await shrink(FAILING, {
    onRun: ({ runs, options }) =>
      progress.push([
        runs,
        options.onlyFaults,
        options.nodes,
        options.onlyOperations,
      ]),
  });
  assertEquals(progress, [
    [2, [], 2, undefined],
    [3, [], 1, undefined],
    [4, [], 1, [0, 1]],
    [5, [], 1, [0, 1]],
    [6, [], 1, [0, 1]],
    [7, [], 1, [1]],
  ]);
  assertEquals(cutShort, undefined);
});

Deno.test("shrink: keeps only accepted runs, and tries the operations again after removing a fault", async () => {
  const { options, runs } = await shrink(
    { ...FAILING, nodes: 1 },
    {
      accepts: ({ onlyFaults = [0, 1], onlyOperations = [0, 1] }) => {
        const lacksOperation = onlyFaults.includes(0) &&
          !onlyOperations.includes(0);
        return Promise.resolve(onlyFaults.includes(1) && !lacksOperation);
      },
    },
  );
  assertEquals(
    [options.onlyFaults, options.onlyOperations, runs],
    [[1], [1], 14],
  );
});

Deno.test("shrink: keeps the nodes if faults or operations are selected", async () => {
  const accepts = ({ nodes }: SimulationOptions) =>
    Promise.resolve(nodes === 1);
  for (const selection of [{ onlyFaults: [0] }, { onlyOperations: [1] }]) {
    const { options, runs } = await shrink(
      { ...FAILING, ...selection },
      { accepts },
    );
    assertEquals([options.nodes, runs], [2, 4]);
  }
});

Deno.test("shrink: names the limit that has ended it", async () => {
  for (
    const [limits, text] of [
      [{ maxRuns: 1 }, "1 runs"],
      [{ maxMs: 0 }, "0 s"],
      [{ maxMs: 0.001 }, "0.000001 s"],
    ] as const
  ) {
    const { runs, cutShort } = await shrink(FAILING, limits);
    assertEquals([runs, cutShort], [1, text]);
  }
});

Deno.test("shrink: rejects invalid limits, and a run that passes", async () => {
  for (const maxRuns of [0, 1.5]) {
    await assertRejects(
      () => shrink(FAILING, { maxRuns }),
      RangeError,
      `'maxRuns' must be a whole number from 1, got ${maxRuns}`,
    );
  }
  await assertRejects(
    () => shrink(FAILING, { maxMs: NaN }),
    RangeError,
    "'maxMs' must be a number from 0, got NaN",
  );
  await assertRejects(
    () => shrink(SMALL_RUN),
    Error,
    "Cannot shrink: seed 1 has no violation with these options",
  );
});

Deno.test("shrink: keeps the fewest nodes that fail, and spends no run on faults that don't exist", async () => {
  const { options, runs } = await shrink({ ...FAILING, nodes: 3, faults: [] });
  assertEquals([options.nodes, options.onlyFaults, runs], [1, undefined, 6]);
});

Deno.test("shrink: lists operations by number, even if they were sent in another order", async () => {
  const run = {
    ...FAILING,
    nodes: 1,
    faults: [],
    durationMs: 5000,
    operations: 8,
    burst: 4,
  };
  const { options } = await shrink(run, { maxRuns: 2 });
  assertEquals(options.onlyOperations, [0, 1, 2, 3, 4, 5, 6, 7]);
});

Deno.test("shrink: keeps the nodes that an intervention names", async () => {
  const actions = [
    { kind: "slow", node: "n2", messageMs: 1 },
    { kind: "cut", src: "n2", dest: "n0" },
    { kind: "cut", src: "n0", dest: "n2" },
    { kind: "partition", groups: [["n2"]] },
  ] as const;
  for (const action of actions) {
    const { options } = await shrink({
      ...FAILING,
      nodes: 5,
      interventions: [action],
    });
    assertEquals(options.nodes, 3);
  }
});

Deno.test("shrink: selects only planned operations, not those of interventions", async () => {
  const operation = { f: "echo", value: 1 };
  const { options } = await shrink({
    ...FAILING,
    interventions: [{ kind: "ask", client: "c1", node: "n0", operation }],
  });
  assertEquals(options.onlyOperations, [1]);
});
