/** Controls inside a sentence. */
import { computed } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { beginLesson, lessonsDone } from "../page/lesson.ts";
import { ownLesson } from "../page/links.ts";
import { playing } from "../page/model.ts";
import { togglePlay } from "../page/run.ts";

export function Do(
  { act, children }: { act: () => void; children: ComponentChildren },
): VNode {
  return <button type="button" class="do" onClick={act}>{children}</button>;
}

/** Plays, if the run is paused. */
export function Play(): VNode | null {
  return playing.value ? null : <Do act={togglePlay}>Play</Do>;
}

/** The lesson of the run, or the first one, that the user has not completed. */
export const nextLesson = computed((): Lesson | undefined => {
  const isOpen = ({ id }: Lesson) => !lessonsDone.value.has(id);
  const own = ownLesson.value;
  return own !== undefined && isOpen(own) ? own : LESSONS.find(isOpen);
});

/** Leads to the next lesson, if there is one. Inside a sentence, it starts with a small letter. */
export function NextLesson(
  { isInside = false }: { isInside?: boolean },
): VNode | null {
  const next = nextLesson.value;
  if (next === undefined) return null;
  const number = LESSONS.indexOf(next);
  const name = number === 0 ? "the first lesson" : `lesson ${number + 1}`;
  const verb = next === ownLesson.value ? "Open" : "Take";
  return (
    <Do act={() => beginLesson(next)}>
      {isInside ? "take" : verb} {name}
    </Do>
  );
}
