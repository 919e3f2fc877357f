/** `gyre sim` finds the mistakes in a learner's Raft, and passes correct nodes. `deno task bench elections` prints the times. */
import { fileURLToPath } from "node:url";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { FULL_RAFT } from "../../fixtures/raft/full_mistakes.ts";
import {
  type AnyMistake,
  CORRECT_RAFT,
  MISTAKES_BY_NODE,
} from "../../fixtures/raft/mistakes.ts";
import { byForm, isFull } from "../../support/form.ts";
import { GYRE } from "../../support/gyre.ts";
import { PYTHON } from "../../support/process/transcript.ts";
import { root } from "../../support/root.ts";
import { FIRST_SEEDS, searchProgram, searchRaft } from "./search.ts";

/** The number of mistakes in each node that a default search may miss. */
const MAX_MISSED = { "raft.py": 2, "full_raft.py": 1 };
const RAFT_SEEDS = `--seed 1 --seeds ${byForm(8, 2000)}`;
const OTHER_SEEDS = `--seed 1 --seeds ${byForm(4, 200)}`;
const OTHER_PROTOCOLS = [
  "single_leader",
  "chain",
  "leases",
  "proxy",
  "two_groups",
];

async function assertPasses(
  bin: readonly string[],
  flags: string,
  allowedHint?: RegExp,
) {
  const { code, text } = await searchProgram(bin, flags);
  assertEquals(code, 0, text);
  const hints = text.split("\n").filter((line) => line.includes("Hint:"));
  assertEquals(hints.filter((hint) => !allowedHint?.test(hint)), [], text);
  return text;
}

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

Deno.test("a leader that never goes back stops the cluster, and the refusals are shown", async () => {
  const { text, cause } = await searchRaft(
    "never-backs-off",
    "--seed 2 --seeds 20 --shrink-seconds 0",
  );
  assertMatch(
    text,
    /the cluster stopped serving[^]*with success false \d+ times/,
  );
  assertEquals(cause, undefined);
});

for (const script of [CORRECT_RAFT, FULL_RAFT]) {
  Deno.test(`${script.split("/").at(-1)} passes, with many changes of leader`, async () => {
    const text = await assertPasses([PYTHON, script], RAFT_SEEDS);
    assertMatch(text, /^All \d+ seeds passed in [\d.]+ s\. /);
  });
}

Deno.test("the Raft with a disk survives restarts", async () => {
  await assertPasses([PYTHON, FULL_RAFT], `${OTHER_SEEDS} --faults crash`);
});

for (const name of OTHER_PROTOCOLS) {
  Deno.test(`the protocol ${name} passes`, async () => {
    const url = new URL(`tests/fixtures/consensus/${name}.py`, root);
    await assertPasses([PYTHON, fileURLToPath(url)], OTHER_SEEDS);
  });
}

if (isFull) {
  Deno.test("Gyre's own node passes", async () => {
    // Deno's start can take longer than a peer waits for its first election.
    await assertPasses([...GYRE, "lin-kv"], RAFT_SEEDS, /had answered "init"/);
  });

  for (const node of ["raft.py", "full_raft.py"] as const) {
    for (const seed of FIRST_SEEDS) {
      Deno.test(`a default search from seed ${seed} finds nearly all mistakes in ${node}`, async () => {
        const missed: AnyMistake[] = [];
        for (const mistake of MISTAKES_BY_NODE[node]) {
          const flags = `--seed ${seed} --minutes 0.5 --shrink-seconds 0`;
          const { code } = await searchRaft(mistake, flags);
          if (code !== 1) missed.push(mistake);
        }
        assert(
          missed.length <= MAX_MISSED[node],
          `missed: ${missed.join(", ")}`,
        );
      });
    }
  }
}
