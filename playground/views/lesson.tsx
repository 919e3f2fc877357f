/** The current lesson: an idea, a question, an action and the answer. */
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Cut, Frame } from "../frame.ts";
import type { Control, Lesson, Question } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { fileFor, openBetter, openFile } from "../page/files.ts";
import {
  beginLesson,
  guess,
  isDone,
  repeated,
  runsBetter,
  showLesson,
  watchAgain,
} from "../page/lesson.ts";
import { addEntry } from "../page/links.ts";
import {
  changesUntil,
  frame,
  interventions,
  notice,
  playing,
  recipe,
  select,
  tab,
  words,
} from "../page/model.ts";
import { changeInterventions, intervene } from "../page/intervene.ts";
import { begin, pause, seek, togglePlay } from "../page/run.ts";
import { activeUntil, ownRun } from "../runs.ts";
import { unbroken } from "./unbroken.ts";
import { Legend } from "./legend.tsx";

/** A punctuation mark after a control. */
const MARK = /^[.,]/;

export function LessonPanel({ lesson }: { lesson: Lesson }) {
  const number = LESSONS.indexOf(lesson);
  const next = LESSONS[number + 1];
  const hasGuessed = guess.value !== undefined;
  // "Play" would compete with the first action, and with one that must follow at once.
  const actions = lesson.task.filter((part) => typeof part !== "string");
  const canPlay = interventions.value.length >
      actions.findIndex(({ pauses }) => !pauses) &&
    !actions.some(({ isAwaited, act }) =>
      isAwaited && words.value && act(words.value)
    );
  const isBetterShown = tab.value === "code" && runsBetter.value;
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    // On a phone, the whole page may have been scrolled.
    for (const part of [section.current!, section.current!.parentElement!]) {
      part.scrollTop = 0;
    }
    section.current!.focus({ preventScroll: true });
  }, [lesson]);
  useEffect(() => {
    if (!hasGuessed) return;
    const news = document.querySelector(".lesson > :nth-last-child(2)"); // above the legend
    news?.scrollIntoView({ block: "nearest" });
  }, [hasGuessed, isDone.value, tab.value]);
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
        <span class="soft">Lesson {number + 1} of {LESSONS.length}</span>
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
      {hasGuessed && (
        <p class="task">
          <b>{isDone.value ? "✓" : "Find out:"}</b>{" "}
          {lesson.task.map((part, i) => {
            if (typeof part === "string") {
              return unbroken(part.replace(MARK, ""));
            }
            const next = lesson.task[i + 1];
            return (
              <span class="kept" key={`${lesson.id} ${i}`}>
                <Act
                  control={part}
                  isFirst={i ===
                    lesson.task.findIndex((one) => typeof one !== "string")}
                />
                {typeof next === "string" && MARK.exec(next)?.[0]}
              </span>
            );
          })}
        </p>
      )}
      {hasGuessed && !playing.value && !isDone.value && canPlay && (
        <button type="button" class="button primary" onClick={togglePlay}>
          Play
        </button>
      )}
      {isDone.value && (
        <div class="answer" role="status">
          <p>
            <b>
              {guess.value === undefined
                ? ""
                : guess.value === lesson.question.right
                ? "You were right. "
                : `No. The answer: ${lesson.question
                  .answers[lesson.question.right]!}. `}
            </b>
            {unbroken(lesson.answer)}
          </p>
          <p class="row">
            {(recipe.value.source === lesson.run.source || isBetterShown) && (
              <button type="button" class="button" onClick={watchAgain}>
                Watch again
              </button>
            )}
            {lesson.better !== undefined && !isBetterShown && (
              <button
                type="button"
                class="button"
                onClick={() => {
                  openBetter(lesson);
                  tab.value = "code";
                  notice.value = {
                    tone: "plain",
                    text:
                      "The green code is new. Press “Run” to see what it changes.",
                  };
                }}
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
      )}
      <Legend />
    </section>
  );
}

function Guess({ question }: { question: Question }) {
  const { text, answers, right } = question;
  return (
    <fieldset class="guess">
      <legend>{unbroken(text)}</legend>
      {answers.map((answer, i) => {
        const isChosen = guess.value === i;
        const mark = !isDone.value
          ? ""
          : i === right
          ? "right"
          : isChosen
          ? "wrong"
          : "";
        return (
          <button
            key={answer}
            type="button"
            class={mark}
            aria-pressed={isChosen}
            disabled={isDone.value}
            onClick={({ detail }) => {
              // The second click of a double click was meant for "Next lesson".
              if (detail < 2) guess.value = i;
            }}
          >
            {answer}
          </button>
        );
      })}
    </fieldset>
  );
}

/** Whether an action would change nothing, because its effect lasts. */
function lasts({ nodes, cuts }: Frame, action: InterventionAction): boolean {
  if (action.kind === "slow") {
    return nodes.some(({ id, state }) =>
      id === action.node && state === "slow"
    );
  }
  if (action.kind !== "partition" || action.groups.length < 2) return false;
  const wanted = action.groups.reduce(
    (sum, group) => sum + group.length * (nodes.length - group.length),
    0,
  );
  const isApart = ({ src, dest }: Cut) =>
    !action.groups.some((group) => group.includes(src) && group.includes(dest));
  return cuts.length === wanted && cuts.every(isApart);
}

/**
 * A control inside the text. If the action of the first one is not possible yet, the
 * run plays until it is. The others follow from it, so they are disabled until then.
 */
function Act({ control, isFirst }: { control: Control; isFirst: boolean }) {
  const state = useSignal<"ready" | "waits" | "acts" | "done">("ready");
  const at = frame.value;
  // It stays enabled: a click would be lost if the action was impossible for a moment.
  const wasPossible = useRef(false);
  const possible = at && control.act(at);
  const isPossible = possible !== undefined;
  wasPossible.current ||= isPossible;
  useEffect(() => {
    if (control.isAwaited && wasPossible.current && state.value === "ready") {
      pause();
    }
  }, [wasPossible.current]);
  useEffect(() => {
    if (repeated.value > 0) state.value = "waits";
  }, [repeated.value]);
  useEffect(() => {
    if (state.value !== "waits" || at === undefined) return;
    const action = control.act(at);
    if (action === undefined) {
      // Clients send no more requests, so it goes back to those that they have sent.
      if (at.nowMs >= activeUntil(recipe.value.options)) seek({ step: 0 });
      else if (!playing.value) togglePlay();
      return;
    }
    state.value = "acts";
    intervene(action, true).then((isMade) => {
      // Marks the message, so that the user can follow it.
      if (isMade && "message" in action) {
        select({ kind: "message", m: action.message });
      }
      state.value = isMade ? "done" : "waits";
      if (isMade && control.pauses) pause();
      else if (!playing.value) togglePlay();
    });
  }, [at, state.value]);
  const isWaiting = state.value === "waits" || state.value === "acts";
  const isDisabled = isDone.value && !isWaiting ||
    at !== undefined && control.isOver?.(at) === true ||
    !isWaiting && isPossible && lasts(at!, possible) ||
    !isFirst && (state.value === "ready" && !wasPossible.current ||
        state.value === "done" && !isPossible);
  return (
    <button
      type="button"
      class={`do ${state.value}`}
      disabled={isDisabled}
      onClick={async ({ detail }) => {
        if (detail === 2) return; // a double click
        // After going back, it would otherwise happen twice.
        const past = changesUntil(at?.nowMs ?? 0);
        if (past.length < interventions.value.length) {
          state.value = "acts";
          await changeInterventions(past);
        }
        state.value = "waits";
      }}
    >
      {control.text}
    </button>
  );
}

/** The end of the last lesson: the user's own project. */
function Project() {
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
