/** `gyre sim` finds the mistakes in a learner's Raft, and passes correct nodes. `deno task bench elections` prints the times. */
import { assert, assertEquals } from "@std/assert";
import {
  RAFT_MISTAKES,
  type RaftMistake,
} from "../../fixtures/raft/mistakes.ts";
import { byForm, isFull } from "../../support/form.ts";
import { GYRE } from "../../support/gyre.ts";
import { FIRST_SEEDS, searchProgram, searchRaft } from "./search.ts";

const MISTAKES = Object.keys(RAFT_MISTAKES) as RaftMistake[];
const LEAST_FOUND = 10;
const CORRECT_SEEDS = `--seed 1 --seeds ${byForm(6, 2000)}`;

Deno.test("a vote that ignores the log loses a write, and the cause says so", async () => {
  const { code, text, cause } = await searchRaft(
    "vote-ignores-log",
    // On a busy machine, shrinking needs more than its default time.
    "--seed 2 --seeds 20 --shrink-seconds 300",
  );
  assertEquals([code, cause], [1, "lacks-entry"], text);
  assert(/acknowledged the write of .* found nothing/.test(text), text);
  assert(/Smallest failing run: 3 nodes, \d requests/.test(text), text);
});

Deno.test("the correct node passes, with many changes of leader", async () => {
  const { code, text } = await searchRaft(undefined, CORRECT_SEEDS);
  assertEquals(code, 0, text);
  assert(/^All \d+ seeds passed in [\d.]+ s\. /.test(text), text);
  assert(!text.includes("Hint:"), text);
});

if (isFull) {
  Deno.test("Gyre's own node passes", async () => {
    const { code, text } = await searchProgram(
      [...GYRE, "lin-kv"],
      CORRECT_SEEDS,
    );
    assertEquals(code, 0, text);
    assert(!text.includes("Hint:"), text);
  });

  for (const seed of FIRST_SEEDS) {
    Deno.test(`a default search from seed ${seed} finds ten of the twelve mistakes`, async () => {
      const missed: RaftMistake[] = [];
      for (const mistake of MISTAKES) {
        const flags = `--seed ${seed} --minutes 0.5 --shrink-seconds 0`;
        const { code } = await searchRaft(mistake, flags);
        if (code !== 1) missed.push(mistake);
      }
      const foundCount = MISTAKES.length - missed.length;
      assert(foundCount >= LEAST_FOUND, `missed: ${missed.join(", ")}`);
    });
  }
}
