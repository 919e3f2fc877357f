/** `deno task bench`: reads the command line, and runs a suite of benchmarks. */
import {
  type Flags,
  listOf,
  numberIn,
  runCommand,
  UsageError,
} from "../lib/util/command_line.ts";
import { formatHelpEntry } from "../lib/util/help.ts";
import { didYouMean } from "../lib/util/suggest.ts";
import { interleave, type Suite } from "./harness.ts";
import { machine, markdown } from "./report.ts";

/** The suites are loaded on demand: some download packages. */
const SUITES: Record<string, [string, () => Promise<{ default: Suite }>]> = {
  pending: [
    "the memory of pending RPCs, and their table (default)",
    () => import("./pending.ts"),
  ],
  pipe: [
    "nodes as processes, beside other libraries",
    () => import("./pipe.ts"),
  ],
  rpc: [
    "RPCs in one process: answered, lost and aborted",
    () => import("./rpcs.ts"),
  ],
  core: [
    "the CPU time of echoes and RPCs, beside an earlier commit",
    () => import("./core.ts"),
  ],
  sim: ["the speed of the simulator", () => import("./sim.ts")],
  raft: ["lin-kv: latencies, messages, failover", () => import("./raft.ts")],
  replica: [
    "Raft's throughput, beside an earlier commit",
    () => import("./replica.ts"),
  ],
  workloads: [
    "the workloads in simulation: messages, latencies",
    () => import("./workloads.ts"),
  ],
  growth: [
    "messages and memory of clusters of up to 1,000 nodes",
    () => import("./growth.ts"),
  ],
  nats: ["echo over NATS; needs nats-server", () => import("./nats.ts")],
  outages: [
    "recovery from outages of a NATS server; needs nats-server",
    () => import("./outages.ts"),
  ],
  playground: [
    "frames and steps back in Chromium",
    () => import("./playground.ts"),
  ],
  test: [
    "gyre test, beside Maelstrom if MAELSTROM names it",
    () => import("./gyre_test.ts"),
  ],
  languages: [
    "the CPU time of each command in each language, beside its floor",
    () => import("./languages/suite.ts"),
  ],
  early: [
    "the time until an early failure and its lines; needs Python",
    () => import("./early_failures.ts"),
  ],
  exercise: [
    "a search with a workload's file, beside a built-in one; needs Python",
    () => import("./exercise.ts"),
  ],
  elections: [
    "the CPU time until gyre sim finds each mistake in a Raft; needs Python",
    () => import("./elections.ts"),
  ],
  quotes: [
    "how often a failure quotes the faulty line; needs Go and Python",
    () => import("./quotes.ts"),
  ],
  watch: [
    "the time from a save to the results of a watch; needs Go",
    () => import("./watch.ts"),
  ],
  leaks: [
    "gyre leaks on correct nodes; needs Go, Rust and Python",
    () => import("./leaks.ts"),
  ],
  virtual: [
    "virtual time, beside real time and Maelstrom; needs Go",
    () => import("./virtual.ts"),
  ],
  check: [
    "the steadiest figures, beside their limits",
    () => import("./check.ts"),
  ],
};

const FLAGS = {
  variants: {
    value: "A,B",
    help: "only these variants",
    parse: listOf(String),
  },
  rounds: {
    value: "N",
    help: "runs of each variant (default 5 in most suites)",
    parse: numberIn({ min: 1 }),
  },
  scale: {
    value: "X",
    help: "multiply all numbers of messages",
    default: 1,
    parse: numberIn({ min: 0.0001, max: 100, whole: false }),
  },
  save: { help: "write the results to bench/results/SUITE.md" },
} as const satisfies Flags;

/** Returns the named items in the order of `all`; `undefined` if none is named. */
function chosen(
  what: string,
  names: readonly string[],
  all: readonly string[],
): string[] | undefined {
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(
      `there is no ${what} '${unknown}'${didYouMean(unknown, all)}`,
    );
  }
  return names.length > 0
    ? all.filter((name) => names.includes(name))
    : undefined;
}

/** Runs benchmarks, prints each result when it is ready, and returns all of them as Markdown. */
async function measure(
  suite: Suite,
  names: readonly string[],
  options: {
    variants: string[] | undefined;
    rounds: number | undefined;
    scale: number;
  },
): Promise<string[]> {
  const { benchmarks = {}, prepare } = suite;
  const { rounds = suite.rounds ?? 5, scale } = options;
  const all = Object.keys(benchmarks);
  const run = chosen("benchmark", names, all) ??
    all.filter((name) => !benchmarks[name]!.long);
  const offered = [
    ...new Set(run.flatMap((name) => benchmarks[name]!.variants)),
  ];
  const wanted = chosen("variant", options.variants ?? [], offered) ?? offered;
  if (Deno.build.os !== "linux") {
    console.error("bench: needs Linux, for CPU times and memory");
    Deno.exit(1);
  }
  const { missing = [], versions = {}, end } = await prepare?.(wanted) ?? {};
  const results = [];
  for (const name of run) {
    const benchmark = benchmarks[name]!;
    const variants = benchmark.variants.filter((variant) =>
      wanted.includes(variant) && !missing.includes(variant)
    );
    const figures = await interleave(
      variants,
      rounds,
      (variant) => benchmark.run(variant, scale),
    );
    const method = `Rounds: ${rounds}. Scale: ${scale}. ${
      new Date().toISOString().slice(0, 10)
    }: ${machine(versions)}`;
    results.push(markdown(name, benchmark, figures, method));
    console.log(results.at(-1) + "\n");
  }
  await end?.();
  return results;
}

/** Runs the suite that the first argument names. Returns the exit code. */
async function bench(args: readonly string[]): Promise<number> {
  const isNamed = Object.hasOwn(SUITES, args[0] ?? "");
  const name = isNamed ? args[0]! : "pending";
  const [does, load] = SUITES[name]!;
  const { default: suite } = await load();
  const entries = isNamed
    ? Object.entries(suite.benchmarks ?? {}).map((
      [name, { title, variants, long }],
    ) =>
      formatHelpEntry(
        name,
        `${title}${long ? " Runs only if it is named." : ""} Variants: ${
          variants.join(", ")
        }.`,
      )
    )
    : Object.entries(SUITES).map(([name, [does]]) =>
      formatHelpEntry(name, does)
    );
  const code = await runCommand(
    {
      name: isNamed ? `deno task bench ${name}` : "deno task bench",
      does: `measures ${isNamed ? does : "the documented figures, on Linux"}`,
      usage: [`${isNamed ? "" : "[SUITE] "}[BENCHMARK …] [options]`],
      flags: FLAGS,
      positionals: true,
    },
    args.slice(isNamed ? 1 : 0),
    async ({ values, positionals }) => {
      if (!isNamed) chosen("suite", positionals, Object.keys(SUITES));
      Deno.chdir(new URL("../", import.meta.url));
      const results = await measure(suite, positionals, values);
      const { text, failed = false } = await suite.report?.() ?? {};
      if (text !== undefined) console.log(text);
      if (values.save) {
        const tables = [`# deno task bench ${name}`, ...results].join("\n\n");
        Deno.writeTextFileSync(
          `bench/results/${name}.md`,
          text ?? `${tables}\n`,
        );
      }
      return failed ? 1 : 0;
    },
  );
  if (
    code === 0 && args.some((arg) => arg === "--help" || arg === "-h") &&
    entries.length > 0
  ) {
    console.log(
      `\n${isNamed ? "Benchmarks" : "Suites"}:\n${entries.join("\n")}`,
    );
  }
  return code;
}

Deno.exit(await bench(Deno.args));
