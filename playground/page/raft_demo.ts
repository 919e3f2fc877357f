/**
 * The state of the Raft demo, in which the user crashes the leader, and watches
 * the other nodes elect a new one. Other Raft runs reuse the demo's commentary
 * on the user's changes.
 */
import { computed, signal } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { findLeader } from "../lessons/lesson.ts";
import { FIRST_TERM } from "../lessons/raft.ts";
import { isReplicated, RAFT_DEMO } from "../runs.ts";
import { findLeadership, type Leadership } from "./leadership.ts";
import { changesUntil, recipe, textFrame } from "./model.ts";

/** The state of the demo. */
export type RaftSituation =
  | { step: "start" }
  | { step: "crash"; leader: string }
  | Leadership;

/** The run for which the user has closed the demo. */
export const closedFor = signal<LinkedRun | undefined>(undefined);

/**
 * The options that identify the demo's run. Others, such as the latency, may
 * change without ending the demo.
 */
const DEFINING_OPTIONS = ["seed", "operations", "nodes", "clients"] as const;

/** Whether the current run is the demo's. */
export const isRaftDemo = computed((): boolean => {
  const { workload, options, source } = recipe.value;
  if (source !== undefined || workload !== RAFT_DEMO.workload) return false;
  return DEFINING_OPTIONS.every((name) =>
    options[name] === RAFT_DEMO.options[name]
  );
});

/** The effect of the last change to a run of Gyre's Raft. */
const leadership = computed((): Leadership | undefined => {
  const frame = textFrame.value;
  if (frame === undefined || !isReplicated(recipe.value)) return undefined;
  const { hasDisks = false } = recipe.value;
  return findLeadership(frame, changesUntil(frame.nowMs), hasDisks);
});

/**
 * Whether no leader can be elected until the user intervenes. This also applies
 * during a lesson. A partition without a majority ("split") doesn't count.
 */
export const isStuck = computed((): boolean => {
  const step = leadership.value?.step;
  return step === "too few" || step === "stopped" || step === "cut";
});

/** The cluster's first leader, which the demo asks the user to crash. */
export const firstLeader = computed((): string | undefined => {
  if (textFrame.value === undefined || !isRaftDemo.value) return undefined;
  const leader = findLeader(textFrame.value);
  return leader?.term === FIRST_TERM ? leader.id : undefined;
});

/**
 * The state of the demo. Other Raft runs have a state from the user's first
 * change on. It is `undefined` for runs without Raft, and when there is nothing
 * to comment on.
 */
export const raftSituation = computed((): RaftSituation | undefined => {
  // A run that is stuck needs the commentary, even if the user has closed it.
  if (closedFor.value === recipe.value && !isStuck.value) return undefined;
  if (leadership.value !== undefined) return leadership.value;
  const leader = firstLeader.value;
  if (leader !== undefined) return { step: "crash", leader };
  const awaitsFirstLeader = isRaftDemo.value &&
    textFrame.value?.elected?.length === 0;
  return awaitsFirstLeader ? { step: "start" } : undefined;
});
