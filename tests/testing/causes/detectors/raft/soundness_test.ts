/** Checks the rules against random runs of a model of Raft. */
import { assert, assertEquals } from "@std/assert";
import type { RaftCause } from "../../../../../lib/testing/causes/detectors/cause.ts";
import { findBrokenRule } from "../../../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import { Random } from "../../../../../lib/util/random.ts";
import { byForm, everyNth, seed } from "../../../../support/form.ts";
import { tell, upTo } from "../../../../support/explain/scripted_run.ts";
import {
  drawVariant,
  type Mistake,
  MISTAKES,
  PLAIN,
  playRaft,
  type Variant,
} from "../../../../support/explain/raft_model.ts";
import {
  ODD_SPELLINGS,
  type Spelling,
  SPELLINGS,
} from "../../../../support/explain/raft_spellings.ts";

const RUNS = byForm(3, 500);
const asItIs: Spelling = (fields) => fields;

/** The only fix that each mistake may get. */
const FIXES: Record<Mistake, string | undefined> = {
  "votes twice": "vote-once",
  "counts old votes": "count-votes",
  "ignores logs": "compare-logs",
  "ignores the previous term": "check-previous",
  "commits at once": "count-copies",
  "always truncates": undefined,
  "commits old terms": "commit-own-term",
  "has no disk": "store-raft-state",
};

function checkRandomRun(
  runSeed: number,
  spelling: Spelling,
  mistake?: Mistake,
): RaftCause | undefined {
  const variant = drawVariant(new Random(runSeed, "variant"));
  // A mistake just after a restart may look like a missing disk.
  if (mistake) variant.hasRestarts = false;
  return findBrokenRule(playRaft(runSeed, variant, spelling, mistake));
}

Deno.test("a correct Raft breaks no rule, in any variant or spelling", () => {
  const spellings = Object.entries({ ...SPELLINGS, ...ODD_SPELLINGS });
  let runSeed = seed;
  for (const [name, spelling] of spellings) {
    for (const _ of upTo(RUNS)) {
      const found = checkRandomRun(++runSeed, spelling);
      assertEquals(tell(found), undefined, `${name}, run ${runSeed}`);
    }
  }
});

Deno.test("a mistake never gets the fix of another one", () => {
  for (const mistake of MISTAKES) {
    for (const run of upTo(2 * RUNS)) {
      const found = checkRandomRun(seed + run, asItIs, mistake);
      const fix = found?.remedy?.kind ?? FIXES[mistake];
      assertEquals(fix, FIXES[mistake], `run ${seed + run}: ${tell(found)}`);
    }
  }
});

Deno.test("a leader is not told to count copies if a majority has confirmed the entry", () => {
  // In this run, a follower confirms an entry that never reached it.
  const found = checkRandomRun(105323909, asItIs, "ignores the previous term");
  assertEquals([found?.kind, found?.remedy], ["replaced-entry", undefined]);
});

Deno.test("each mistake is found in every spelling, with and without ids", () => {
  // Random runs rarely reach figure 8, so `breaches.ts` has a script for it.
  const mistakes = MISTAKES.filter((one) => one !== "commits old terms");
  for (const [index, mistake] of mistakes.entries()) {
    const check = (runSeed: number, variant: Variant, spelling: Spelling) =>
      findBrokenRule(playRaft(runSeed, variant, spelling, mistake));
    for (const variant of [PLAIN, { ...PLAIN, hasIds: false }]) {
      const runSeed = upTo(1000).find((candidate) => {
        const found = check(candidate, variant, asItIs);
        return found && found.remedy?.kind === FIXES[mistake];
      });
      assert(runSeed !== undefined, mistake);
      const expected = check(runSeed, variant, asItIs)?.messages[0].m;
      // In the short form, the mistakes share the spellings among them.
      const spellings = everyNth(3, Object.entries(SPELLINGS), index);
      for (const [name, spelling] of spellings) {
        const found = check(runSeed, variant, spelling);
        assertEquals(found?.messages[0].m, expected, `${mistake}, ${name}`);
      }
    }
  }
});
