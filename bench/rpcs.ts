/** The cost of an RPC, by its outcome and the number of destinations. */
import { inProcess, type Suite } from "./harness.ts";

const COUNT = 500_000;

/** The outcome, the number of destinations, and whether all RPCs share a signal. */
const variants: Record<string, [string, number, string]> = {};
for (const outcome of ["lost", "answered", "mixed"]) {
  for (const destinations of [1, 2, 100]) {
    variants[`${outcome} 1/${destinations}`] = [outcome, destinations, "none"];
  }
}
for (const outcome of ["lost", "answered", "mixed", "aborted"]) {
  variants[`${outcome} with a signal`] = [outcome, 1, "signal"];
}
variants.closed = ["closed", 1, "none"];

export default {
  benchmarks: {
    rpc: {
      title: `${
        COUNT.toLocaleString("en")
      } RPCs at once, to 1, 2 or 100 nodes in turn.`,
      variants: Object.keys(variants),
      base: "lost 1/1",
      notes: [
        "`lost 1/100`: never answered, to a hundred nodes. `mixed`: every second one is answered. `with a signal`: all share one AbortSignal.",
        "The longest turn is that of the event loop while all are due, and the longest `rpc()` that of 32 calls. Both are CPU time of the main thread, with its work for the compiler and the garbage collector.",
      ],
      run: (variant, scale) =>
        inProcess(
          "rpcs_run.ts",
          ...variants[variant]!,
          Math.round(COUNT * scale),
        ),
    },
  },
} satisfies Suite;
