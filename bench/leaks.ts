/** Measures the time that `gyre leaks` takes for correct nodes. */
import { CASES } from "../tests/fixtures/leaks/nodes.ts";
import { mainOf } from "./commit.ts";
import type { Benchmark, Suite } from "./harness.ts";
import { MAIN, timeGyre } from "./time_gyre.ts";

/** The last release that delayed no replies. */
const BASE = "674ccfe";
const NODES = [
  "go/fixed",
  "rust/fixed",
  "python/fixed",
  "node/fixed",
  "gyre/callbacks",
  "gyre/broadcast",
];

function benchmarkOf(name: string, args: () => string[]): Benchmark {
  return {
    title: `The wall time of \`gyre leaks\` for the correct node ${name}.`,
    variants: [BASE, "this checkout"],
    base: BASE,
    async run(variant) {
      const main = variant === BASE ? mainOf(BASE) : MAIN;
      const words = ["leaks", "--seed=1", ...args()];
      const { seconds } = await timeGyre(words, { main });
      return { "time, s": seconds };
    },
  };
}

export default {
  benchmarks: Object.fromEntries(
    CASES.filter(({ name }) => NODES.includes(name))
      .map(({ name, args }) => [name, benchmarkOf(name, args)]),
  ),
} satisfies Suite;
