/** A failure that the start of a history proves stays, however the history continues. */
import { assert, assertEquals } from "@std/assert";
import { WORKLOAD_NAMES } from "../../../lib/testing/maelstrom/workloads.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { Random } from "../../../lib/util/random.ts";
import { byForm, seed as firstSeed } from "../../support/form.ts";
import { create } from "../../support/maelstrom/workloads.ts";
import { testCommand } from "../../support/test_command.ts";
import { fakeMachine } from "../../support/runner/fake_machine.ts";
import { type Fate, hasSloppyNode, sloppyNode } from "./sloppy_nodes.ts";

const SEEDS = byForm(100, 2000);
/** The search ends early after this many proofs and a valid run. */
const ENOUGH_PROOFS = byForm(8, Infinity);
const MAX_CUT_MS = 300;
/** The fate of a continuation applies for this long, in ms. All later replies are right. */
const FATE_MS = 60;

const FEW_KEYS = "--key-count 2 --max-writes-per-key 100";
const MODELS = ["read-uncommitted", "serializable", "strict-serializable"]
  .map((model) => `${FEW_KEYS} --consistency-models ${model}`);
const VARIANTS: Record<string, string[]> = {
  "callbacks": ["--time-limit 4"],
  "kafka": [FEW_KEYS],
  "txn-list-append": MODELS,
  "txn-rw-register": MODELS,
  "unique-ids": ["", "--availability total", "--availability 0.7"],
};

/** Runs with the same seed are the same until the cut. Without a fate, the run ends there. */
async function outcomeOf(line: string, seed: number, fate?: Fate) {
  const { options } = testCommand(line.trim().split(" "));
  const random = new Random(seed, "node");
  const cutMs = random.int(MAX_CUT_MS);
  const sinceCutMs = () =>
    run.progress.requests === 0 ? 0 : run.progress.nowMs - cutMs;
  const program = sloppyNode(options.workload, random, () => {
    if (run.progress.requests === 0 || sinceCutMs() > FATE_MS) return "send";
    return sinceCutMs() > 0 ? fate : undefined;
  });
  const machine = fakeMachine(program);
  const run = new TestRun({ ...options, seed }, machine, { print() {} });
  const cutInTime = () => {
    if (run.progress.requests === 0) machine.time.sleep(1).then(cutInTime);
    else machine.time.sleep(-sinceCutMs()).then(() => run.cutShort("cut"));
  };
  if (fate === undefined) cutInTime();
  const { outcome, findings } = await run.run();
  return { outcome, findings };
}

for (const workload of WORKLOAD_NAMES) {
  const { needsWholeHistory = false } = create(workload);
  // The start of such a run has no final read, so a node for it is optional.
  if (needsWholeHistory && !hasSloppyNode(workload)) continue;
  for (const variant of VARIANTS[workload] ?? [""]) {
    const line =
      `-w ${workload} --nodes n1 --concurrency 4 --rate 100 --time-limit 0.5 --recovery-time 0.1 ${variant}`;
    Deno.test(`no continuation is valid after a proven failure: ${workload} ${variant}`, async () => {
      assert(
        hasSloppyNode(workload),
        `Add a node for ${workload} to HANDLERS in tests/tools/runner/sloppy_nodes.ts`,
      );
      let [proven, valid] = [0, 0];
      for (let seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
        if (proven >= ENOUGH_PROOFS && valid > 0) break;
        const start = await outcomeOf(line, seed);
        if (start.outcome !== "invalid") {
          if (valid > 0) continue;
          valid += Number(
            (await outcomeOf(line, seed, "send")).outcome === "valid",
          );
          continue;
        }
        proven++;
        for (const fate of ["send", "refuse", "drop"] as const) {
          assertEquals(
            (await outcomeOf(line, seed, fate)).outcome,
            "invalid",
            `seed ${seed}, ${fate}: ${start.findings[0]!.text}`,
          );
        }
      }
      assert(valid > 0, "no run was valid");
      assertEquals(
        proven === 0,
        needsWholeHistory,
        "only a workload with needsWholeHistory may never stop early",
      );
    });
  }
}
