/** Remembers where the changes of a run came from, if they were repeated from another run. */
import { computed, signal } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { canonical } from "../../lib/util/canonical.ts";
import type { Repeated } from "../protocol.ts";
import { withInterventions } from "./links.ts";
import { interventions } from "./model.ts";

/** A run that repeats the changes of another. */
export interface Repetition extends Pick<Repeated, "leftOut"> {
  /** The run in which the user made the changes. */
  original: LinkedRun;
  run: LinkedRun;
}

export const lastRepetition = signal<Repetition | undefined>(undefined);

/** The last repetition, until the user changes its run or opens another. */
export const repetition = computed((): Repetition | undefined => {
  const last = lastRepetition.value;
  if (last === undefined) return undefined;
  const current = withInterventions(interventions.value);
  return canonical(current) === canonical(last.run) ? last : undefined;
});
