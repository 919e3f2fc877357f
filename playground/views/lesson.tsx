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
  useEffect(() => focusTop(elementOf(section)), [lesson]);
  useEffect(() => {
    if (hasGuessed) scrollToNewestStage(elementOf(section));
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
        if (isRepeatedClick(event)) event.preventDefault();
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

/** Scrolls to the top of the panel, and gives it the keyboard's focus. */
function focusTop(panel: HTMLElement): void {
  panel.scrollTop = 0;
  // On a phone, the whole page may have been scrolled.
  if (panel.parentElement) panel.parentElement.scrollTop = 0;
  panel.focus({ preventScroll: true });
}

/** Scrolls to the stage that has just appeared, which is the last one before the legend. */
function scrollToNewestStage(panel: HTMLElement): void {
  const legend = panel.lastElementChild;
  legend?.previousElementSibling?.scrollIntoView({ block: "nearest" });
}

/** Whether a click is the second or a later one of a quick series. */
function isRepeatedClick({ detail: clickCount }: MouseEvent): boolean {
  return clickCount > 1;
}

/**
 * Whether the user should now press a button in the task. "Play" is hidden
 * then, so that it doesn't compete with that button.
 */
function isActionDue({ task }: Lesson): boolean {
  const controls = task.filter((part) => typeof part !== "string");
  // The user presses the buttons in order, until one of them lets the run play.
  // Each pressed button adds one intervention.
  const pressedCount = interventions.value.length;
  const firstPlaying = controls.findIndex(({ pauses }) => !pauses);
  if (pressedCount <= firstPlaying) return true;
  // The run also pauses for an awaited button, once its action is possible.
  const frame = textFrame.value;
  if (frame === undefined) return false;
  return controls.some(({ isAwaited, act }) =>
    isAwaited && act(frame) !== undefined
  );
}

/** The question, with a button for each answer. */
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
            onClick={(event) => {
              // The second click of a double click was meant for "Next lesson".
              if (!isRepeatedClick(event)) guess.value = index;
            }}
          >
            {answer}
          </button>
        );
      })}
    </fieldset>
  );
}

/** The explanation after the task, with buttons for what to do next. */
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
      {!next && <Invitation />}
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
function Invitation(): VNode {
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

/** Closes the lesson, and runs the user's node for the simplest workload. */
function startOwnNode(): void {
  addHistoryEntry();
  showLesson(undefined);
  const ownFile = fileFor("echo");
  openFile(ownFile);
  tab.value = "code";
  const run = { ...ownRun(ownFile.workload), source: ownFile.code };
  begin(run).then(togglePlay);
  // On a phone, the editor is below the network.
  requestAnimationFrame(() =>
    document.querySelector(".panel")?.scrollIntoView()
  );
}
