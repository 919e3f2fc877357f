/** The current lesson: an idea, a question, an action and the answer. */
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
import { addEntry } from "../page/links.ts";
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
    // The newest part is the one above the legend.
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
        // The second click of a double click on "Next lesson" would select a text.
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

/** Whether the user should press a control of the task now. "Play" would compete with it. */
function isActionDue({ task }: Lesson): boolean {
  const controls = task.filter((part) => typeof part !== "string");
  // The first control that doesn't pause starts the run.
  const starter = controls.findIndex(({ pauses }) => !pauses);
  if (interventions.value.length <= starter) return true;
  const frame = textFrame.value;
  return controls.some(({ isAwaited, act }) =>
    isAwaited && frame && act(frame)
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

/** The end of the last lesson: the user's own project. */
function Project(): VNode {
  const write = () => {
    addEntry();
    showLesson(undefined);
    const mine = fileFor("echo");
    openFile(mine);
    tab.value = "code";
    begin({ ...ownRun(mine.workload), source: mine.code })
      .then(togglePlay);
    // On a phone, it is below the network.
    requestAnimationFrame(() =>
      document.querySelector(".panel")?.scrollIntoView()
    );
  };
  return (
    <div class="project">
      <p>
        <b>Now write your own node.</b>
      </p>
      <button type="button" class="button primary" onClick={write}>
        Write my node
      </button>
      <p>
        For a project with tests, run this in the folder of Gyre’s source code:
      </p>
      <pre tabIndex={0}>deno task new ../my-node</pre>
    </div>
  );
}
