/** Compares Raft's throughput in the working tree with that at an earlier commit. */
import { pathToFileURL } from "node:url";
import { mainOf } from "./commit.ts";
import { type Benchmark, inProcess, type Suite } from "./harness.ts";

/** The last commit whose replicas didn't copy commands and results. */
const WITHOUT_COPIES = "1794fe3";
/** The last commit whose journals had no checksums. */
const WITHOUT_CHECKSUMS = "f8e3e4a1";

function libraryOf(variant: string): URL {
  if (variant === "gyre") return new URL("../lib/mod.ts", import.meta.url);
  return new URL("lib/mod.ts", pathToFileURL(mainOf(variant)));
}

function throughputWith(
  kind: string,
  values: string,
  storage: "memory" | "journals" = "memory",
): Benchmark {
  const base = storage === "memory" ? WITHOUT_COPIES : WITHOUT_CHECKSUMS;
  return {
    title:
      `Three lin-kv nodes in one thread write and read ${values}, in ${storage}. Throughput is per second of CPU time.`,
    variants: [base, "gyre"],
    base,
    paired: true,
    run: (variant) =>
      inProcess("replica_run.ts", libraryOf(variant).href, kind, storage),
  };
}

export default {
  rounds: 10,
  benchmarks: {
    numbers: throughputWith("numbers", "numbers"),
    objects: throughputWith("objects", "objects with a list of ten objects"),
    "journal-numbers": throughputWith("numbers", "numbers", "journals"),
    "journal-objects": throughputWith(
      "objects",
      "objects with a list of ten objects",
      "journals",
    ),
  },
} satisfies Suite;
