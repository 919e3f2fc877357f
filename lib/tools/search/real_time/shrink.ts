/** Shrinks a run in real time. An attempt takes seconds there, so many random cuts are tried at once. */
import { Random } from "../../../util/random.ts";
import type { Cut, IsWanted } from "../engine.ts";
import { cutRun, partsOf } from "../programs/cut_run.ts";
import type { ScriptedRun } from "../programs/draw_run.ts";
import {
  byDistance,
  MAX_GAPS_MS,
  type ProgramRun,
  sizeOf,
} from "../programs/shrink_run.ts";

const WIDTH = 32;
/** Shrinking ends after this many cuts in a row that don't fail. */
const MAX_MISSES = 48;

/**
 * Returns the smallest failure that it finds.
 *
 * @param attempt Plays a cut. Returns its failure if that is of the original kind.
 */
export async function shrinkAtOnce(
  run: ScriptedRun,
  best: ProgramRun,
  isOver: () => boolean,
  attempt: (cut: Cut, isWanted: IsWanted) => Promise<ProgramRun | undefined>,
  onAttempt: (best: ProgramRun) => void,
): Promise<ProgramRun> {
  const random = new Random(run.seed, "shrink");
  let bestSize = sizeOf(cutRun(run, best.cut));
  let misses = 0;
  const goesOn = () => misses < MAX_MISSES && !isOver();
  await Promise.all(Array.from({ length: WIDTH }, async () => {
    while (goesOn()) {
      const cut = drawCut(run, best, random);
      const smaller = cutRun(run, cut);
      const size = sizeOf(smaller);
      const isWanted = () => size < bestSize && goesOn();
      if (smaller.script.requests.length === 0 || !isWanted()) {
        misses += 1 / MAX_MISSES; // the smallest run has no smaller cut
        continue;
      }
      const failure = await attempt(cut, isWanted);
      if (failure && size < bestSize) {
        [best, bestSize, misses] = [failure, size, 0];
      } else if (size < bestSize) misses++;
      onAttempt(best);
    }
  }));
  return best;
}

function drawCut(run: ScriptedRun, best: ProgramRun, random: Random): Cut {
  const { nodes, requests, faults } = partsOf(run, best.cut);
  // Each order of magnitude is as likely as the others.
  const some = (list: number[]) =>
    list.slice(0, Math.floor((list.length + 1) ** random.fraction()))
      .sort((a, b) => a - b);
  const nearest = byDistance(cutRun(run, best.cut), best.suspects);
  const ordered = random.pick([
    requests,
    random.shuffle(requests),
    nearest.map((i) => requests[i]!),
  ]);
  const kept = random.chance(0.8) ? some(ordered) : requests;
  const asked = kept.map((i) =>
    run.script.requests[i]!.client % run.nodeIds.length
  );
  const share = random.pick([0, 0.5, 1, 1]);
  return {
    waitMs: best.cut.waitMs,
    requests: kept,
    nodes: nodes.filter((node) =>
      random.chance(asked.includes(node) ? 0.9 : 0.5)
    ),
    faults: faults.filter(() => random.chance(share)),
    maxGapMs: random.chance(0.3) ? random.pick(MAX_GAPS_MS) : best.cut.maxGapMs,
  };
}
