/** Compares the table of pending RPCs with a bare `Map`, and the forms of `Node.rpc` with each other. */
import { type Benchmark, inProcess, type Suite } from "./harness.ts";

function pending(count: number): Benchmark {
  return {
    title: `Register ${
      count.toLocaleString("en")
    } RPCs, then settle them in random order.`,
    variants: ["gyre", "bare Map"],
    base: "gyre",
    run: (variant, scale) =>
      inProcess("pending_run.ts", variant, Math.round(count * scale)),
  };
}

const forms: Benchmark = {
  title:
    "The memory of 100,000 pending RPCs of a `Node`, by the form of the call.",
  variants: ["shared callback", "promise", "await"],
  run: (variant, scale) =>
    inProcess("pending_node_run.ts", variant, Math.round(1e5 * scale)),
};

export default {
  benchmarks: { "pending-100k": pending(1e5), "pending": pending(1e6), forms },
} satisfies Suite;
