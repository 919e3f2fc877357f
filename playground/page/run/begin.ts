/** Replaces the run with another one. */
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import type { Frame } from "../../frame.ts";
import type { Point } from "../../protocol.ts";
import { isReplicated, withoutInterventions } from "../../runs.ts";
import {
  codeError,
  details,
  filter,
  frame,
  interventions,
  panels,
  playing,
  recipe,
  selected,
  settings,
  tab,
  undoStack,
} from "../model.ts";
import { load } from "./frames.ts";

/** Starts another run, paused. Returns its first frame, unless it fails or is replaced. */
export async function begin(
  next: LinkedRun,
  to: Point = { step: 0 },
): Promise<Frame | undefined> {
  playing.value = false;
  if (next.workload !== recipe.value.workload) filter.value = "";
  recipe.value = withoutInterventions(next);
  settings.value = recipe.value;
  interventions.value = [];
  undoStack.value = [];
  selected.value = undefined;
  details.value = undefined;
  panels.value = undefined;
  frame.value = undefined;
  if (!isReplicated(next) && tab.value === "logs") tab.value = "nodes";
  const { interventions: changes = [] } = next.options;
  const first = await load(to, { changes, isLink: "atMs" in to });
  // If the code failed to load, keep the interventions, so that the run repeats
  // them once the code is fixed.
  if (codeError.value !== undefined) interventions.value = changes;
  return first;
}
