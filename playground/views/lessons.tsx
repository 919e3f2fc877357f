/** The drawer that lists all lessons, and marks the completed ones. */
import type { VNode } from "preact";
import { LESSONS } from "../lessons/mod.ts";
import { beginLesson, lessonsDone } from "../page/lesson.ts";
import { lesson as current } from "../page/model.ts";
import { isReplicated } from "../runs.ts";
import { useFocusInside } from "./focus.ts";

/** Shows a button for each lesson, which starts that lesson. */
export function Lessons(): VNode {
  return (
    <section
      class="drawer"
      aria-labelledby="lessons-title"
      ref={useFocusInside<HTMLElement>()}
    >
      <h2 id="lessons-title">Lessons</h2>
      <ol class="lessons">
        {LESSONS.map((lesson, index) => (
          <li key={lesson.id}>
            <button
              type="button"
              aria-current={current.value === lesson}
              onClick={() => beginLesson(lesson)}
            >
              <span class="soft">{index + 1}</span> {lesson.title}
              {isReplicated(lesson.run) && <small class="soft">Raft</small>}
              {lessonsDone.value.has(lesson.id) && (
                <span class="done" role="img" aria-label="done">✓</span>
              )}
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
