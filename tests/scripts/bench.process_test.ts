/** Statistics, tables and options of the benchmarks. */
import { assert, assertEquals } from "@std/assert";
import {
  countLines,
  type Figure,
  IN_ALL,
  interleave,
  overRounds,
} from "../../bench/harness.ts";
import { format, pairedRatios, table } from "../../bench/report.ts";
import { runScript } from "../support/run_script.ts";
import { test } from "../support/permissions.ts";

Deno.test("interleave runs the variants alternately and groups their samples by figure", async () => {
  const runs: string[] = [];
  const figures = await interleave(["a", "b"], 2, (variant, round) => {
    runs.push(variant);
    const sample = { "CPU, µs": round };
    return variant === "a" ? sample : { ...sample, "reaped": 7 };
  });
  assertEquals(runs, ["a", "b", "a", "b"]);
  assertEquals(figures, [
    { name: "CPU", unit: "µs", samples: { a: [0, 1], b: [0, 1] } },
    { name: "reaped", unit: "", samples: { b: [7, 7] } },
  ]);
});

Deno.test("overRounds returns the median of odd and even numbers of samples", () => {
  const samples = { a: [9, 1, 2], b: [4, 1, 100, 2] };
  assertEquals(overRounds({ name: "CPU", unit: "µs", samples }), {
    a: 2,
    b: 3,
  });
});

Deno.test("overRounds returns the sum for figures with the unit `IN_ALL`", () => {
  const samples = { a: [0, 0, 1, 0, 2] };
  assertEquals(overRounds({ name: "lost", unit: IN_ALL, samples }), { a: 3 });
});

Deno.test("table shows medians and their ratio to the base variant", () => {
  const figures: Figure[] = [
    { name: "CPU", unit: "µs", samples: { gyre: [2], peer: [1000, 3000, 2] } },
    { name: "reaped", unit: "", samples: { peer: [12345.6] } },
    { name: "lost", unit: "", samples: { gyre: [0], peer: [3] } },
  ];
  assertEquals(
    table(figures, "gyre").split("\n").toSpliced(1, 1).map((row) =>
      row.split("|").map((cell) => cell.trim()).slice(1, -1)
    ),
    [
      ["", "CPU, µs", "reaped", "lost"],
      ["gyre", "2 (1 ×)", "–", "0"],
      ["peer", "1,000 (500 ×)", "12,346", "3"],
    ],
  );
});

Deno.test("pairedRatios compares within each round, so a slow round adds no error", () => {
  const ratios = (samples: Figure["samples"]) =>
    pairedRatios({ name: "CPU", unit: "µs", samples }, "a");
  const fiveTimes = (...values: number[]) => Array(5).fill(values).flat();
  const samples = {
    a: fiveTimes(1, 10),
    b: fiveTimes(2, 20),
    c: fiveTimes(0.25, 160),
  };
  assertEquals(ratios(samples), [
    "CPU, b / a: 2.000 (2.000 to 2.000)",
    "CPU, c / a: 2.000 (0.500 to 8.000)",
  ]);
  assertEquals(ratios({ a: [1, 10], b: [2, 20] }), []);
});

Deno.test("format rounds to three significant digits", () => {
  assertEquals(
    [0.123456, 1.5, 99.96, 123.4, 1234567, -0.00123456, 0].map(format),
    ["0.123", "1.5", "100", "123", "1,234,567", "-0.00123", "0"],
  );
});

Deno.test("countLines returns the number of newlines", () => {
  const count = (text: string) => countLines(new TextEncoder().encode(text));
  assertEquals(["", "a", "\n", "a\nb", "a\n\nb\n"].map(count), [0, 0, 1, 1, 3]);
});

test("bench names an invalid argument in a one-line error", async () => {
  const script = new URL("../../bench/main.ts", import.meta.url);
  for (
    const [args, pattern] of [
      ["--round", /'--round': did you mean --rounds\?/],
      ["pip", /no suite 'pip': did you mean pipe\?/],
      ["rpc foo", /no benchmark 'foo'/],
      ["--variants=gire", /no variant 'gire': did you mean gyre\?/],
      ["--rounds=1.5", /--rounds .*'1.5'/],
      ["--scale=0", /--scale .*'0'/],
    ] as const
  ) {
    const { code, stderr } = await runScript(script, ...args.split(" "));
    assert(pattern.test(stderr), stderr);
    assertEquals([code, stderr.trimEnd().includes("\n")], [2, false]);
  }
});
