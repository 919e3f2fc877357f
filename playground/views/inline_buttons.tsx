/**
 * Buttons that look like links and stand inside a sentence, such as "Play" and
 * "Take lesson 2".
 */
import { computed } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { beginLesson, lessonsDone } from "../page/lesson.ts";
import { ownLesson } from "../page/links.ts";
import { playing } from "../page/model.ts";
import { togglePlay } from "../page/run.ts";
import { isStartPage } from "../page/start_page.ts";

/** A button that looks like a link, for use inside a sentence. */
export function InlineButton(
  { onClick, children }: { onClick: () => void; children: ComponentChildren },
): VNode {
  return <button type="button" class="do" onClick={onClick}>{children}</button>;
}

/** A button that starts playing. It is shown only while the run is paused. */
export function Play(): VNode | null {
  return playing.value
    ? null
    : <InlineButton onClick={togglePlay}>Play</InlineButton>;
}

/**
 * The lesson to suggest: the current run's lesson if the user hasn't completed
 * it, and otherwise the first uncompleted lesson. The start page doesn't count
 * as a lesson's run, so that a new visitor begins with the first lesson.
 */
export const nextLesson = computed((): Lesson | undefined => {
  const isUncompleted = ({ id }: Lesson) => !lessonsDone.value.has(id);
  const own = isStartPage.value ? undefined : ownLesson.value;
  return own !== undefined && isUncompleted(own)
    ? own
    : LESSONS.find(isUncompleted);
});

/**
 * A button that starts the suggested lesson, if there is one. Its text starts
 * with "Open" for the current run's lesson, and with "Take" for any other.
 *
 * With `isMidSentence`, both become "take", because the button then continues
 * a list of next steps: "…, take lesson 2 or write your own node".
 */
export function NextLesson(
  { isMidSentence = false }: { isMidSentence?: boolean },
): VNode | null {
  const next = nextLesson.value;
  if (next === undefined) return null;
  const index = LESSONS.indexOf(next);
  const name = index === 0 ? "the first lesson" : `lesson ${index + 1}`;
  const verb = next === ownLesson.value ? "Open" : "Take";
  return (
    <InlineButton onClick={() => beginLesson(next)}>
      {isMidSentence ? "take" : verb} {name}
    </InlineButton>
  );
}
