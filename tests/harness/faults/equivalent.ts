/**
 * The faults that no test can catch, by file and by the name that
 * `deno task verify faults` prints. Each has the reason why it neither changes
 * behaviour nor keeps memory.
 */
export const EQUIVALENT: Readonly<Record<string, Record<string, string>>> = {
  "lib/util/deadline_heap.ts": {
    '#deadlines: [] → ["Stryker was here"]':
      "Only the deadlines of entries are read, and the first entry overwrites this one.",
    "#place: position > 0 → position >= 0":
      "The root has no parent to precede, so the loop ends at its `break`.",
    "#precedes: entry.id < this.#entries[position]!.id → entry.id <= this.#entries[position]!.id":
      "No two entries have the same id.",
  },
  "lib/testing/causes/detectors/stores/accesses.ts": {
    "selectBackground: begun.completedAt > latestEndMs → begun.completedAt >= latestEndMs":
      "Both operations have begun and end together, so they span the same accesses.",
  },
  "lib/testing/sim/options.ts": {
    "copyOptions: elections !== undefined → true":
      "An option that is undefined counts as absent.",
  },
  "lib/tools/diagnosis/words/sending_fixes.ts": {
    "formatDuration: ms < 10 → ms <= 10": 'Both ways format 10 as "10 ms".',
  },
  "lib/testing/util/json_depth.ts": {
    "isTooDeep: openerCount <= MAX_DEPTH → false":
      "This is a fast path. The full scan has the same result.",
  },
  "lib/protocols/raft/raft.ts": {
    "#handOverIfCaughtUp: this.#transferee === undefined → false":
      "Without a transferee, there is no progress, so the next check returns.",
  },
  "lib/core/rpc/pending_rpcs.ts": {
    'cancel: "unanswered" → ""':
      'Any value but "answered" has the same effect.',
    'expire: "unanswered" → ""':
      'Any value but "answered" has the same effect.',
    "#end: isThenable(result) → true":
      "A promise of any other result never rejects. It only costs time.",
  },
  "lib/core/rpc/ended_rpcs.ts": {
    "classify: signedId > 0 → signedId >= 0":
      "An empty slot, which is 0, has returned earlier.",
    "hashName: i < name.length → i <= name.length":
      "This multiplies each hash by an odd number, so the same names collide.",
  },
};
