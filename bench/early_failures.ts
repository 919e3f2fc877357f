/** Measures the time until a learner has read an early failure, with its lines. */
import { fileURLToPath } from "node:url";
import { mainOf } from "./commit.ts";
import { type Benchmark, IN_ALL, type Sample, type Suite } from "./harness.ts";

/** The last release that ran each test to its end. */
const BASE = "31faded";
const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));

async function measure(main: string, args: string[]): Promise<Sample> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-early-" });
  const bin = pathOf("peers/early_mistakes.py");
  const start = performance.now();
  const { code, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", main, "test", ...args, "--bin", bin],
    cwd,
  }).output();
  const seconds = (performance.now() - start) / 1000;
  Deno.removeSync(cwd, { recursive: true });
  const text = new TextDecoder().decode(stdout);
  if (code !== 1) throw new Error(`expected a failure:\n${text}`);
  const hasLines = /early_mistakes\.py:\d+/.test(text);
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
      const main = variant === BASE ? mainOf(BASE) : pathOf("../main.ts");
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
