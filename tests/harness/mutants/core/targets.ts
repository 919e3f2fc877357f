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
    equivalent: {
      "#place: position > 0 → true":
        "The root has no parent to precede, so the loop ends at its `break`.",
      "#place: position > 0 → position >= 0":
        "The root has no parent to precede, so the loop ends at its `break`.",
      "#precedes: entry.id < this.#entries[position]!.id → entry.id <= this.#entries[position]!.id":
        "No two entries have the same id.",
    },
  },
  "lib/core/rpc/pending_rpcs.ts": {
    nearest: [
      "tests/core/rpc/pending_rpcs_test.ts",
      "tests/core/rpc/reaper_test.ts",
    ],
    equivalent: {
      "#end: isThenable(result) → true":
        "A promise of any other result never rejects. It only costs time.",
    },
  },
  "lib/core/rpc/ended_rpcs.ts": {
    nearest: ["tests/core/rpc/pending_rpcs_test.ts"],
    equivalent: {
      "classify: ended > 0 → ended >= 0":
        "An empty slot, which is 0, has returned earlier.",
      "hash: i < name.length → i <= name.length":
        "This multiplies each hash by an odd number, so the same names collide.",
    },
  },
  "lib/core/rpc/timeout_errors.ts": {
    nearest: ["tests/core/rpc/reaper_test.ts"],
    equivalent: {},
  },
  "lib/core/rpc/input_wait.ts": {
    nearest: ["tests/core/rpc/reaper_test.ts"],
    equivalent: {},
  },
  "lib/core/rpc/reaper.ts": {
    nearest: ["tests/core/rpc/reaper_test.ts"],
    equivalent: {},
  },
};
