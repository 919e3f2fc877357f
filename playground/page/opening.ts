/** The first exercise: crash the leader, and see the others elect another one. Other runs of Raft share what it says about changes. */
import { computed, signal } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import { findLeader } from "../lessons/lesson.ts";
import { FIRST_TERM } from "../lessons/raft.ts";
import { isReplicated, OPENING } from "../runs.ts";
import { findLeadership, type Leadership } from "./leadership.ts";
import { changesUntil, recipe, textFrame } from "./model.ts";

/** The state of the exercise. */
export type Opening =
  | { step: "start" }
  | { step: "crash"; leader: string }
  | Leadership;

/** The run for which the user has closed the exercise. */
export const closedFor = signal<LinkedRun | undefined>(undefined);

/** Whether the run is the one of the first exercise. */
export const isOpening = computed((): boolean => {
  const { workload, options, source } = recipe.value;
  // Other options, such as the latency, may change without ending the exercise.
  return source === undefined && workload === OPENING.workload &&
    (["seed", "operations", "nodes", "clients"] as const)
      .every((name) => options[name] === OPENING.options[name]);
});

/** The effect of the last change to a run of Gyre's Raft. */
const leadership = computed((): Leadership | undefined => {
  const frame = textFrame.value;
  if (frame === undefined || !isReplicated(recipe.value)) return undefined;
  const { hasDisks = false } = recipe.value;
  return findLeadership(frame, changesUntil(frame.nowMs), hasDisks);
});

/** Whether there can't be a leader again without the user's help, also in a lesson. */
export const isStuck = computed((): boolean => {
  const step = leadership.value?.step;
  return step === "too few" || step === "stopped" || step === "cut";
});

/** The leader that the exercise asks the user to crash: the first one. */
export const firstLeader = computed((): string | undefined => {
  const leader = textFrame.value && findLeader(textFrame.value);
  return isOpening.value && leader?.term === FIRST_TERM ? leader.id : undefined;
});

/**
 * The state of the exercise. In other runs of Raft, it begins with the first change.
 * It is `undefined` in other runs, and once the user does something else.
 */
export const opening = computed((): Opening | undefined => {
  if (closedFor.value === recipe.value && !isStuck.value) return undefined;
  if (leadership.value !== undefined) return leadership.value;
  const leader = firstLeader.value;
  if (leader !== undefined) return { step: "crash", leader };
  const isEarly = isOpening.value && textFrame.value?.elected?.length === 0;
  return isEarly ? { step: "start" } : undefined;
});
