/**
 * The start page, which shows the reaper at work. It is the run of the lesson on
 * leaks, without the lesson's question and task.
 */
import { computed } from "@preact/signals";
import { leak } from "../lessons/leak.ts";
import { RAFT_DEMO } from "../runs.ts";
import { reducesMotion } from "./device.ts";
import { addHistoryEntry, ownLesson } from "./links.ts";
import { lesson, playing, speed } from "./model.ts";
import { begin } from "./run.ts";

/** The time at which the start page begins, in ms. The leak is visible by then. */
const START_MS = 2500;
/** The speed at which the messages of an election can be followed. */
const RAFT_DEMO_SPEED = 0.1;

/** Whether the page shows the start page's run, and no lesson. */
export const isStartPage = computed((): boolean =>
  ownLesson.value === leak && lesson.value === undefined
);

/** Starts the run of the start page. */
export async function beginStartPage(): Promise<void> {
  speed.value = leak.speed;
  await begin(leak.run, { atMs: START_MS });
  playing.value = !reducesMotion();
}

/** Leaves the start page for the Raft demo. */
export async function beginRaftDemo(): Promise<void> {
  addHistoryEntry();
  speed.value = RAFT_DEMO_SPEED;
  await begin(RAFT_DEMO);
  playing.value = !reducesMotion();
}
