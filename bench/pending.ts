/** Compares the table of pending RPCs with a bare `Map`. */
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

export default {
  benchmarks: { "pending-100k": pending(1e5), "pending": pending(1e6) },
} satisfies Suite;
