/**
 * Repeats the user's changes in a run with other code or rules, so that it faces
 * the same faults.
 */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { canonical } from "../../lib/util/canonical.ts";
import type { Point, Repeated, ScriptedRun } from "../protocol.ts";
import { addInterventions, withoutInterventions } from "../runs.ts";
import { compile } from "./editor_module.ts";
import { withInterventions } from "./links.ts";
import { busy, interventions, playing } from "./model.ts";
import { lastRepetition, repetition } from "./repetition.ts";
import { remote, replaceRun, trackRun } from "./run/connection.ts";
import { begin } from "./run.ts";

/** Starts a run with the changes of the current one, paused. */
export async function beginWithSameChanges(
  next: LinkedRun,
  to: Point,
): Promise<void> {
  // Each version of the code starts from the original changes, so that one with
  // an error doesn't lose them.
  const original = repetition.value?.original ??
    withInterventions(interventions.value);
  playing.value = false;
  busy.value = true;
  replaceRun();
  const isCurrent = trackRun();
  const { interventions: changes, leftOut } = await repeatChanges(
    original,
    next,
  );
  if (!isCurrent()) return;
  const run = addInterventions(next, changes);
  lastRepetition.value = { original, run, leftOut };
  busy.value = false;
  await begin(run, to);
}

async function repeatChanges(
  original: LinkedRun,
  next: LinkedRun,
): Promise<Repeated> {
  const { interventions: all = [] } = original.options;
  const unchanged = { interventions: all, leftOut: [] };
  const general = all.filter((change) => !("message" in change));
  const isSameRun =
    canonical(withoutInterventions(original)) === canonical(next);
  if (isSameRun || general.length === all.length) return unchanged;
  try {
    return await remote.call(
      "repeated",
      await withScript(original),
      await withScript(addInterventions(next, general)),
    );
  } catch { // the code has an error, which its run will show
    return unchanged;
  }
}

async function withScript(run: LinkedRun): Promise<ScriptedRun> {
  if (run.source === undefined) return { run, script: undefined };
  return { run, script: (await compile(run.source)).script };
}
