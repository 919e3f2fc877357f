/** Measures the time until a learner has read an early failure, with its lines. */
import { fileURLToPath } from "node:url";
import { mainOf } from "./commit.ts";
import { type Benchmark, IN_ALL, type Sample, type Suite } from "./harness.ts";
import { MAIN, timeGyre } from "./time_gyre.ts";

/** The last release that ran each test to its end. */
const BASE = "31faded";
const BIN = fileURLToPath(new URL("peers/early_mistakes.py", import.meta.url));

async function measure(main: string, args: string[]): Promise<Sample> {
  const { seconds, stdout } = await timeGyre(["test", ...args, "--bin", BIN], {
    main,
    codes: [1],
  });
  const hasLines = /early_mistakes\.py:\d+/.test(stdout);
  return {
    "time, s": seconds,
    [`runs with lines, ${IN_ALL}`]: Number(hasLines),
  };
}

function failure(args: string[]): Benchmark {
  return {
    title: `The wall time of \`gyre test ${
      args.join(" ")
    }\` for a node in Python that fails within its first requests.`,
    variants: [BASE, "this checkout"],
    base: BASE,
    run(variant) {
      const main = variant === BASE ? mainOf(BASE) : MAIN;
      return measure(main, args);
    },
  };
}

export default {
  rounds: 1,
  benchmarks: Object.fromEntries(["2", "5a", "5b", "6a"].flatMap((id) => [
    [id, failure([id])],
    [`${id}-virtual`, failure([id, "--virtual-time"])],
  ])),
} satisfies Suite;
