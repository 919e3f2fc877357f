/** Measures the time that `gyre leaks` takes for correct nodes. */
import { fileURLToPath } from "node:url";
import { outcome } from "../tests/support/outcome.ts";
import { CASES } from "../tests/fixtures/leaks/nodes.ts";
import { mainOf } from "./commit.ts";
import type { Benchmark, Suite } from "./harness.ts";

/** The last release that delayed no replies. */
const BASE = "674ccfe";
const MAIN = fileURLToPath(new URL("../main.ts", import.meta.url));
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
      const words = ["run", "-A", main, "leaks", "--seed=1", ...args()];
      const cwd = Deno.makeTempDirSync({ prefix: "bench-leaks-" });
      const start = performance.now();
      const { code, stdout } = await outcome([Deno.execPath(), ...words], {
        cwd,
      });
      const seconds = (performance.now() - start) / 1000;
      Deno.removeSync(cwd, { recursive: true });
      if (code !== 0) throw new Error(`expected a pass:\n${stdout}`);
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
