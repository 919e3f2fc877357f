/**
 * The side panel of the open lesson: an idea, a question, a task and the
 * answer.
 */
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Lesson, Question } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { fileFor, openBetter, openFile } from "../page/files.ts";
import {
  beginLesson,
  guess,
  isDone,
  runsBetter,
  showLesson,
  watchAgain,
} from "../page/lesson.ts";
import { addHistoryEntry } from "../page/links.ts";
import {
  interventions,
  notice,
  playing,
  recipe,
  tab,
  textFrame,
} from "../page/model.ts";
import { begin, togglePlay } from "../page/run.ts";
import { ownRun } from "../runs.ts";
import { classNames, elementOf } from "./elements.ts";
import { Legend } from "./legend.tsx";
import { Task } from "./lesson_task.tsx";
import { unbroken } from "./unbroken.ts";

/**
 * Reveals a lesson in stages: the task after the user's guess, and the answer
 * once the task is done.
 */
export function LessonPanel({ lesson }: { lesson: Lesson }): VNode {
  const hasGuessed = guess.value !== undefined;
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    const element = elementOf(section);
    element.scrollTop = 0;
    // On a phone, the whole page may have been scrolled.
    if (element.parentElement) element.parentElement.scrollTop = 0;
    element.focus({ preventScroll: true });
  }, [lesson]);
  useEffect(() => {
    if (!hasGuessed) return;
    // Scroll to the part that has just appeared, which is the last one before
    // the legend.
    const legend = elementOf(section).lastElementChild;
    legend?.previousElementSibling?.scrollIntoView({ block: "nearest" });
  }, [hasGuessed, isDone.value, tab.value]);
  const offersPlay = hasGuessed && !playing.value && !isDone.value &&
    !isActionDue(lesson);
  return (
    <section
      class="side lesson"
      aria-labelledby="lesson-title"
      tabIndex={-1}
      ref={section}
      onMouseDown={(event) => {
        // The second click of a double click on "Next lesson" would select text
        // in the new lesson.
        if (event.detail > 1) event.preventDefault();
      }}
    >
      <header>
        <span class="soft">
          Lesson {LESSONS.indexOf(lesson) + 1} of {LESSONS.length}
        </span>
        <button
          type="button"
          class="button small quiet"
          onClick={() => showLesson(undefined)}
        >
          Close
        </button>
      </header>
      <h2 id="lesson-title">{lesson.title}</h2>
      <p class={isDone.value ? "idea soft" : "idea"}>{unbroken(lesson.idea)}</p>
      <Guess question={lesson.question} />
      {hasGuessed && <Task lesson={lesson} />}
      {offersPlay && (
        <button type="button" class="button primary" onClick={togglePlay}>
          Play
        </button>
      )}
      {isDone.value && <Answer lesson={lesson} />}
      <Legend />
    </section>
  );
}

/**
 * Whether the user should now press a button in the task. "Play" is hidden
 * then, so that it doesn't compete with that button.
 */
function isActionDue({ task }: Lesson): boolean {
  const controls = task.filter((part) => typeof part !== "string");
  // The task's buttons are due up to the first one that doesn't pause the run.
  // Each pressed button adds one intervention.
  const dueCount = controls.findIndex(({ pauses }) => !pauses) + 1;
  if (interventions.value.length < dueCount) return true;
  const frame = textFrame.value;
  if (frame === undefined) return false;
  return controls.some(({ isAwaited, act }) =>
    isAwaited && act(frame) !== undefined
  );
}

function Guess(
  { question: { text, answers, right } }: { question: Question },
): VNode {
  return (
    <fieldset class="guess">
      <legend>{unbroken(text)}</legend>
      {answers.map((answer, index) => {
        const isChosen = guess.value === index;
        return (
          <button
            key={answer}
            type="button"
            class={classNames({
              right: isDone.value && index === right,
              wrong: isDone.value && index !== right && isChosen,
            })}
            aria-pressed={isChosen}
            disabled={isDone.value}
            onClick={({ detail }) => {
              // The second click of a double click was meant for "Next lesson".
              if (detail < 2) guess.value = index;
            }}
          >
            {answer}
          </button>
        );
      })}
    </fieldset>
  );
}

function Answer({ lesson }: { lesson: Lesson }): VNode {
  const next = LESSONS[LESSONS.indexOf(lesson) + 1];
  const isBetterShown = tab.value === "code" && runsBetter.value;
  const runsOriginal = recipe.value.source === lesson.run.source;
  return (
    <div class="answer" role="status">
      <p>
        <b>{judgeGuess(lesson.question)}</b>
        {unbroken(lesson.answer)}
      </p>
      <p class="row">
        {(runsOriginal || isBetterShown) && (
          <button type="button" class="button" onClick={watchAgain}>
            Watch again
          </button>
        )}
        {lesson.better !== undefined && !isBetterShown && (
          <button
            type="button"
            class="button"
            onClick={() => showBetterCode(lesson)}
          >
            Show better code
          </button>
        )}
        {next && (
          <button
            type="button"
            class="button primary"
            onClick={() => beginLesson(next)}
          >
            Next lesson
          </button>
        )}
      </p>
      {!next && <Project />}
    </div>
  );
}

function judgeGuess({ answers, right }: Question): string {
  if (guess.value === undefined) return "";
  if (guess.value === right) return "You were right. ";
  return `No. The answer: ${answers[right]}. `;
}

function showBetterCode(lesson: Lesson): void {
  openBetter(lesson);
  tab.value = "code";
  notice.value = {
    tone: "plain",
    text: "The green code is new. Press “Run” to see what it changes.",
  };
}

/**
 * The invitation to write a node of one's own, at the end of the last lesson.
 */
function Project(): VNode {
  const startOwnNode = () => {
    addHistoryEntry();
    showLesson(undefined);
    const ownFile = fileFor("echo");
    openFile(ownFile);
    tab.value = "code";
    begin({ ...ownRun(ownFile.workload), source: ownFile.code })
      .then(togglePlay);
    // On a phone, the editor is below the network.
    requestAnimationFrame(() =>
      document.querySelector(".panel")?.scrollIntoView()
    );
  };
  return (
    <div class="project">
      <p>
        <b>Now write your own node.</b>
      </p>
      <button type="button" class="button primary" onClick={startOwnNode}>
        Write my node
      </button>
      <p>
        For a project with tests, run this in the folder of Gyre’s source code:
      </p>
      <pre tabIndex={0}>deno task new ../my-node</pre>
    </div>
  );
}
