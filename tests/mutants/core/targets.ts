/** The files that `deno task verify core-mutants` breaks. */

/** The tests of a file, and the mutants that may survive them. */
export interface Target {
  /** These files of a plain `deno test` run first, because they catch most mutants. */
  nearest: readonly string[];
  /** For each mutant's printed name, the reason why it neither changes behaviour nor keeps memory. */
  equivalent: Readonly<Record<string, string>>;
}

export const TARGETS: Readonly<Record<string, Target>> = {
  "lib/util/deadline_heap.ts": {
    nearest: ["tests/util/deadline_heap_test.ts"],
    equivalent: {},
  },
  "lib/rpc/pending_rpcs.ts": {
    nearest: ["tests/rpc/pending_rpcs_test.ts", "tests/rpc/reaper_test.ts"],
    equivalent: {},
  },
  "lib/rpc/reaper.ts": {
    nearest: ["tests/rpc/reaper_test.ts"],
    equivalent: {},
  },
};
