/** The summary of the reads that a long test can't keep. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { measurePropagation } from "../../../lib/testing/checkers/propagation.ts";
import { hasListResult } from "../../../lib/testing/checkers/read_differ.ts";
import { UnkeptReads } from "../../../lib/tools/runner/unkept_reads.ts";
import { Random } from "../../../lib/util/random.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

const VALUES = [0, 1, "1", { a: 1 }, [2]];
const STEP_COUNT = 20;

/** Draws overlapping additions and reads of any values, and then a final read. */
function drawHistory(random: Random): HistoryEntry[] {
  const unsent = [...VALUES];
  const drawResult = () =>
    structuredClone(VALUES.filter(() => random.chance(0.7)));
  const steps = Array.from({ length: STEP_COUNT }, (_, i): Step => {
    const times = { invokedAt: i, completedAt: i + 5 * random.fraction() };
    if (unsent.length > 0 && random.chance(0.3)) {
      const status = random.chance(0.5) ? "ok" : "info";
      return { f: "add", value: unsent.pop(), status, ...times };
    }
    const node = `n${random.int(3)}`;
    return { f: "read", result: drawResult(), node, ...times };
  });
  const end = { invokedAt: 2 * STEP_COUNT, completedAt: 3 * STEP_COUNT };
  const last: Step = { f: "read", result: drawResult(), final: true, ...end };
  return historyOf([...steps, last]);
}

Deno.test("the summary of unkept reads gives the same latencies and losses as the reads", () => {
  for (let seed = 0; seed < 1000; seed++) {
    const random = new Random(seed, "history");
    const history = drawHistory(random);
    const lastKeptMs = random.int(STEP_COUNT);
    const unkept = history.filter(hasListResult)
      .filter(({ final, completedAt }) => !final && completedAt > lastKeptMs)
      .sort((a, b) => a.completedAt - b.completedAt);
    const summary = new UnkeptReads();
    for (const read of unkept) {
      const sent = history.filter(({ invokedAt }) =>
        invokedAt <= read.completedAt
      );
      summary.add(read, sent);
    }
    const omitted = new Set<HistoryEntry>(unkept);
    const kept = history.filter((entry) => !omitted.has(entry));
    assertEquals(
      measurePropagation(kept, summary.sightings),
      measurePropagation(history),
      `seed ${seed}`,
    );
  }
});
