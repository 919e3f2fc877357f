/** Controls inside a sentence. */
import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { beginLesson, lessonsDone } from "../page/lesson.ts";
import { ownLesson } from "../page/links.ts";

export function Do(
  { act, children }: { act: () => void; children: ComponentChildren },
) {
  return <button type="button" class="do" onClick={act}>{children}</button>;
}

/** The lesson of the run, or the first one, that the user has not completed. */
export const nextLesson = computed((): Lesson | undefined => {
  const isOpen = ({ id }: Lesson) => !lessonsDone.value.has(id);
  const { value: own } = ownLesson;
  return own !== undefined && isOpen(own) ? own : LESSONS.find(isOpen);
});

/**
 * Leads to the next lesson, if there is one.
 *
 * @param isInside Whether it is inside a sentence.
 */
export function NextLesson({ isInside = false }: { isInside?: boolean }) {
  const { value: next } = nextLesson;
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
