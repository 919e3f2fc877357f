/** Compares Raft's throughput in the working tree with that at an earlier commit. */
import { pathToFileURL } from "node:url";
import { mainOf } from "./commit.ts";
import { type Benchmark, inProcess, type Suite } from "./harness.ts";

/** The last commit whose replicas didn't copy commands and results. */
const BASE = "1794fe3";

function libraryOf(variant: string): URL {
  if (variant !== BASE) return new URL("../lib/mod.ts", import.meta.url);
  return new URL("lib/mod.ts", pathToFileURL(mainOf(BASE)));
}

function throughputWith(kind: string, values: string): Benchmark {
  return {
    title:
      `Three lin-kv nodes in one thread write and read ${values}. Throughput is per second of CPU time.`,
    variants: [BASE, "gyre"],
    base: BASE,
    paired: true,
    run: (variant) =>
      inProcess("replica_run.ts", libraryOf(variant).href, kind),
  };
}

export default {
  rounds: 10,
  benchmarks: {
    numbers: throughputWith("numbers", "numbers"),
    objects: throughputWith("objects", "objects with a list of ten objects"),
  },
} satisfies Suite;
