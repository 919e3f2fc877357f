/**
 * The current lesson, and the progress of the user.
 *
 * A finished lesson can be "replayed", which shows the same run again, or
 * "repeated" with its "better" code, which fixes the lesson's mistake.
 */
import { computed, effect, signal } from "@preact/signals";
import type { NodeView } from "../frame.ts";
import type { Lesson, Mistake } from "../lessons/lesson.ts";
import { fileFor, openFile, openSource } from "./files.ts";
import { addHistoryEntry, ownLesson } from "./links.ts";
import {
  drawer,
  frame,
  interventions,
  lesson,
  notice,
  panels,
  playing,
  recipe,
  speed,
  tab,
  textFrame,
} from "./model.ts";
import { begin, pause, seek, togglePlay } from "./run.ts";
import { store, stored } from "./storage.ts";

/** The index of the user's answer to the lesson's question. */
export const guess = signal<number | undefined>(undefined);
/** The time at which the task of the current lesson was done, in ms. */
export const doneMs = signal<number | undefined>(undefined);
/** Whether the task of the current lesson is done. */
export const isDone = computed(() => doneMs.value !== undefined);
/** Counts the starts of lessons, so that the views can reset their state when the same one starts again. */
export const attempt = signal(0);
/** The number of times that the lesson was repeated with its better code. */
export const repeated = signal(0);
/** Whether the run with better code has yet to show the difference. */
export const isRepeating = signal(false);
/** Whether the better code of the current lesson is running. */
export const runsBetter = computed((): boolean => {
  const { source } = recipe.value;
  return source !== undefined && source === lesson.value?.better;
});
/** The ids of the lessons that the user has completed. */
export const lessonsDone = signal<ReadonlySet<string>>(
  new Set(readLessonsDone()),
);

function readLessonsDone(): string[] {
  return stored<string[]>("lessons") ?? [];
}

/** Stores that a lesson is completed, and keeps those that other tabs have stored. */
function markLessonDone(id: string): void {
  lessonsDone.value = new Set([...lessonsDone.value, ...readLessonsDone(), id]);
  store("lessons", [...lessonsDone.value]);
}

/**
 * The mistake in the current frame of a lesson's run. A closed lesson only
 * applies while its own code runs.
 */
const mistakeInFrame = computed((): Mistake | undefined => {
  if (textFrame.value === undefined) return undefined;
  // `ownLesson` is the lesson that the run came from.
  const own = ownLesson.value;
  const runsOwnCode = own?.run.source === recipe.value.source;
  const applicable = lesson.value ?? (runsOwnCode ? own : undefined);
  return applicable?.mistake?.(textFrame.value);
});

/** Whether the run shows a lesson's mistake, even if the page may not name it yet. */
export const hasMistake = computed(() => mistakeInFrame.value !== undefined);

/**
 * Whether the page must not name what goes wrong. An open lesson must not give
 * its answer away before it is done, unless the user has changed its code.
 */
export const isSecret = computed((): boolean =>
  lesson.value !== undefined && !isDone.value &&
  recipe.value.source === lesson.value.run.source
);

/** The mistake that the page may name. */
export const mistake = computed((): Mistake | undefined =>
  isSecret.value ? undefined : mistakeInFrame.value
);

/** The nodes whose text shows a mistake, or that leak. */
export const warnings = computed((): readonly NodeView[] => {
  const { nodes = [], leak } = textFrame.value ?? {};
  const leaking = isSecret.value ? [] : leak?.nodes ?? [];
  return nodes.filter(({ id, alert }) =>
    alert || leaking.includes(id) || mistake.value?.nodes.includes(id)
  );
});

/** Starts a lesson. */
export async function beginLesson(next: Lesson): Promise<void> {
  addHistoryEntry();
  panels.value = undefined; // the current run may show the answer already
  attempt.value++;
  drawer.value = undefined;
  showLesson(next);
  speed.value = next.speed;
  const { source, workload } = next.run;
  if (source === undefined) openFile(fileFor(workload));
  else openSource(source, workload);
  await begin(next.run, { atMs: next.fromMs ?? 0 });
}

/**
 * "Watch again" starts this long before the lesson's action or answer, in ms of
 * real time.
 */
const LEAD_IN_MS = 2000;
/** Whether a finished lesson is being played again, up to its answer. */
const isReplaying = signal(false);

/**
 * Plays the lesson again from shortly before the user's first action, or before
 * the answer if the task needs no action.
 */
export async function watchAgain(): Promise<void> {
  const atMs = interventions.value[0]?.atMs ?? doneMs.value;
  if (lesson.value === undefined || atMs === undefined) return;
  const fromMs = atMs - LEAD_IN_MS * lesson.value.speed;
  await seek({ atMs: Math.max(0, fromMs) });
  await togglePlay();
  if (runsBetter.value) isRepeating.value = true;
  else isReplaying.value = true;
}

// Ends a replay at the answer, or when the user pauses.
effect(() => {
  if (!isReplaying.value) return;
  const isBeforeAnswer = doneMs.value !== undefined &&
    (frame.value?.nowMs ?? 0) < doneMs.value;
  if (playing.value && isBeforeAnswer) return;
  isReplaying.value = false;
  pause();
});

/** Shows the text of a lesson, without a new run. `undefined` closes the lesson. */
export function showLesson(next: Lesson | undefined): void {
  lesson.value = next;
  guess.value = undefined;
  doneMs.value = undefined;
  repeated.value = 0;
  isRepeating.value = false;
  if (next !== undefined) tab.value = "nodes";
}

// Notices when the task is done, and pauses, so that the picture shows the answer.
effect(() => {
  const current = lesson.value;
  if (!current || !textFrame.value || !panels.value) return;
  if (isDone.value) return;
  if (guess.value === undefined) return; // the user guesses first
  const seen = { frame: textFrame.value, panels: panels.value };
  if (!current.isDone(seen)) return;
  doneMs.value = seen.frame.nowMs;
  pause();
  markLessonDone(current.id);
});

// Says what the better code has changed, once the picture shows it.
effect(() => {
  const { fixed, task = [] } = lesson.value ?? {};
  const nowMs = textFrame.value?.nowMs ?? 0;
  if (fixed === undefined || !isRepeating.value) return;
  // The difference shows some time after the user's action, or else after the
  // answer. The parts of a task that aren't text are buttons for actions.
  const hasAction = task.some((part) => typeof part !== "string");
  const fromMs = hasAction ? interventions.value.at(-1)?.atMs : doneMs.value;
  if (fromMs === undefined || nowMs < fromMs + fixed.afterMs) return;
  isRepeating.value = false;
  pause();
  notice.value = { tone: "good", text: fixed.text };
});
