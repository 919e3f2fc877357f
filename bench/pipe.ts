/** Measures whole processes through their pipes. */
import type { Benchmark, Sample, Suite } from "./harness.ts";
import { build, nodes, versions } from "./nodes.ts";
import { growth, oneAtATime, pump } from "./pipe_echoes.ts";
import { answered, idle, lost } from "./pipe_rpcs.ts";
import {
  busy,
  busyProcesses,
  inputs,
  inTime,
  lateness,
  onTime,
} from "./pipe_timeouts.ts";

/** A benchmark of a number of messages. */
interface PipeBenchmark {
  title: string;
  /** Number of messages or RPCs. */
  count?: number;
  /** Whether ceilings take part: they only answer echo requests. */
  ceilings?: boolean;
  /** Whether slow peers take part, with fewer messages; by default they do. */
  heavy?: boolean;
  /** Replaces the list of all nodes. */
  variants?: string[];
  long?: boolean;
  run(variant: string, count: number): Promise<Sample>;
}

const GYRES = ["gyre", "gyre compiled"];

const benchmarks: Record<string, PipeBenchmark> = {
  "echo-200k": {
    title:
      "200,000 echo requests pumped: written as fast as the node takes them.",
    count: 200_000,
    ceilings: true,
    run: pump,
  },
  "echo-1m": {
    title: "1,000,000 echo requests pumped.",
    count: 1_000_000,
    ceilings: true,
    heavy: false,
    run: pump,
  },
  "one-at-a-time": {
    title:
      "20,000 echo requests, one at a time. Also the time from the start of the process to its `init_ok`.",
    count: 20_000,
    ceilings: true,
    run: oneAtATime,
  },
  "rpc-lost": {
    title:
      "1,000,000 RPCs (`send_fire_forget`) that never get a reply. Memory before, at the peak, when all callbacks have been reaped (or after 5 s, if nothing reaps them), and 5 s later.",
    count: 1_000_000,
    run: lost,
  },
  "rpc-answered": {
    title:
      "1,000,000 RPCs pumped, each answered before further requests are written.",
    count: 1_000_000,
    heavy: false,
    run: (variant, count) => answered(variant, count, { overtake: true }),
  },
  "rpc-burst": {
    title:
      "A burst of 300,000 RPCs that all get a reply at once, after the requests. How many time out?",
    count: 300_000,
    run: (variant, count) => answered(variant, count, { overtake: false }),
  },
  "rpc-busy": {
    title:
      "The same burst beside 0, 5 and 14 busy processes. How many RPCs time out although they get a reply? And how late is a timeout while the pipe is kept full?",
    count: 300_000,
    variants: Object.keys(busyProcesses),
    run: busy,
  },
  "rpc-1000": {
    title: "200,000 RPCs that get a reply, 1,000 in flight.",
    count: 200_000,
    run: (variant, count) =>
      answered(variant, count, { overtake: true, inFlight: 1000 }),
  },
  "rpc-idle": {
    title:
      "The CPU time of an idle node with 1,000,000 pending RPCs, none of which is due for a minute.",
    count: 1_000_000,
    variants: ["gyre"],
    run: idle,
  },
  "lateness": {
    title:
      "The delay of 1,000 timeouts of 50 ms, compared with a bare `setTimeout` in the same process: idle, with a request every 5 ms, and while echo requests are pumped.",
    count: 1000,
    variants: Object.keys(inputs),
    run: lateness,
  },
  "on-time": {
    title:
      "How late is a timeout after various input? After SIGSTOP, the time counts from SIGCONT. With a full pipe, `inputGraceMs` is 2,000.",
    variants: GYRES,
    run: onTime,
  },
  "in-time": {
    title:
      "RPCs whose replies are written 5 ms before their deadlines. How many replies were readable by then, and how many of these RPCs time out? A warm node has answered 600 requests, after which Deno 2.9 reads stdin as a socket.",
    count: 50,
    variants: GYRES,
    run: inTime,
  },
  "growth": {
    title: "CPU time per echo for 10,000 to 10,000,000 messages.",
    ceilings: true,
    heavy: false,
    long: true,
    run: growth,
  },
};

/** Adds the nodes that take part. Slow ones get fewer messages. */
function complete(benchmark: PipeBenchmark): Benchmark {
  const { title, count = 1, ceilings, heavy = true, long = false } = benchmark;
  const variants = benchmark.variants ?? Object.keys(nodes).filter((name) => {
    const { ceiling = false, maxMessages } = nodes[name]!;
    return (ceilings || !ceiling) && (heavy || maxMessages === undefined);
  });
  const countOf = (variant: string) =>
    Math.min(count, nodes[variant]?.maxMessages ?? Infinity);
  return {
    title,
    variants,
    long,
    base: benchmark.variants ? "" : "gyre",
    notes: variants.some((variant) => countOf(variant) < count)
      ? ["The Go library and the Rust crate get fewer messages."]
      : [],
    run: (variant, scale) =>
      benchmark.run(variant, Math.ceil(countOf(variant) * scale)),
  };
}

export default {
  benchmarks: Object.fromEntries(
    Object.entries(benchmarks).map(([name, one]) => [name, complete(one)]),
  ),
  prepare: async (variants) => ({
    missing: await build(variants.filter((name) => name in nodes)),
    versions: await versions(),
  }),
} satisfies Suite;
