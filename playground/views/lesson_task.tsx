/**
 * The task of a lesson: a text with inline buttons, called controls, that
 * change the run.
 */
import { type Signal, useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Frame } from "../frame.ts";
import type { Control, Lesson } from "../lessons/lesson.ts";
import { changeInterventions, intervene } from "../page/intervene.ts";
import { isDone, repeated } from "../page/lesson.ts";
import {
  changesUntil,
  frame,
  interventions,
  playing,
  recipe,
  select,
} from "../page/model.ts";
import { pause, seek, togglePlay } from "../page/run.ts";
import { activeUntil } from "../runs.ts";
import { areInOneGroup } from "./links.ts";
import { unbroken } from "./unbroken.ts";

/**
 * Matches a punctuation mark at the start of a text. The mark is kept on the
 * same line as the control before it.
 */
const LEADING_MARK = /^[.,]/;

/** Shows a lesson's task as a paragraph with its controls. */
export function Task({ lesson: { id, task } }: { lesson: Lesson }): VNode {
  const firstControl = task.findIndex((part) => typeof part !== "string");
  const parts = task.map((part, index) => {
    if (typeof part === "string") {
      return unbroken(part.replace(LEADING_MARK, ""));
    }
    return (
      <span class="kept" key={`${id} ${index}`}>
        <ControlButton control={part} isFirst={index === firstControl} />
        {findLeadingMark(task[index + 1])}
      </span>
    );
  });
  return (
    <p class="task">
      <b>{isDone.value ? "✓" : "Find out:"}</b> {parts}
    </p>
  );
}

function findLeadingMark(
  part: string | Control | undefined,
): string | undefined {
  return typeof part === "string" ? LEADING_MARK.exec(part)?.[0] : undefined;
}

/**
 * The states of a control. After a click, it waits until its action is
 * possible, then acts, and then is done.
 */
type ControlState = "ready" | "waits" | "acts" | "done";

/**
 * The button of a control. If the action of the task's first control is not
 * possible yet, a click plays the run until it is. Later controls depend on the
 * first, so they are disabled until their action is possible.
 */
function ControlButton(
  { control, isFirst }: { control: Control; isFirst: boolean },
): VNode {
  const shown = frame.value;
  const action = shown ? control.act(shown) : undefined;
  const { state, wasPossible } = useControl(control, shown, action);
  const isDisabled = (): boolean => {
    if (shown && control.isOver?.(shown)) return true;
    const isBusy = state.value === "waits" || state.value === "acts";
    if (isBusy) return false;
    if (isDone.value) return true;
    if (shown && action && isInEffect(action, shown)) return true;
    if (isFirst) return false;
    if (state.value === "ready") return !wasPossible;
    // A control that is done can act again, but only while its action is possible.
    return action === undefined;
  };
  const onClick = async ({ detail }: MouseEvent) => {
    if (detail === 2) return; // a double click
    // If the user has gone back in time, remove the later changes. The action
    // would otherwise happen twice.
    const past = changesUntil(shown?.nowMs ?? 0);
    if (past.length < interventions.value.length) {
      state.value = "acts";
      await changeInterventions(past);
    }
    state.value = "waits";
  };
  return (
    <button
      type="button"
      class={`do ${state.value}`}
      disabled={isDisabled()}
      onClick={onClick}
    >
      {control.text}
    </button>
  );
}

/** Moves a control through its states. `action` is what it would do in the frame `shown`. */
function useControl(
  control: Control,
  shown: Frame | undefined,
  action: InterventionAction | undefined,
): { state: Signal<ControlState>; wasPossible: boolean } {
  const state = useSignal<ControlState>("ready");
  // Once enabled, a control stays enabled. Otherwise a click would be lost
  // whenever the action is impossible for a moment.
  const wasPossible = useRef(false);
  wasPossible.current ||= action !== undefined;
  // An awaited control pauses the run as soon as the user can click it.
  useEffect(() => {
    if (control.isAwaited && wasPossible.current && state.value === "ready") {
      pause();
    }
  }, [wasPossible.current]);
  // When the lesson is repeated with other code, the control acts by itself.
  useEffect(() => {
    if (repeated.value > 0) state.value = "waits";
  }, [repeated.value]);
  // A waiting control tries its action in each frame.
  useEffect(() => {
    if (state.value !== "waits" || shown === undefined) return;
    if (action === undefined) playUntilPossible(shown);
    else perform(action, control, state);
  }, [shown, state.value]);
  return { state, wasPossible: wasPossible.current };
}

function playUntilPossible({ nowMs }: Frame): void {
  // Once the clients have stopped sending requests, the action won't become
  // possible any more, so the run starts again from the beginning.
  const haveClientsStopped = nowMs >= activeUntil(recipe.value.options);
  if (haveClientsStopped) seek({ step: 0 });
  else if (!playing.value) togglePlay();
}

/** Makes a control's intervention. If the moment has passed, the control waits for the next one. */
async function perform(
  action: InterventionAction,
  { pauses }: Control,
  state: Signal<ControlState>,
): Promise<void> {
  state.value = "acts";
  const isMade = await intervene(action, { isQuiet: true });
  // Select the affected message, so that the user can follow it.
  if (isMade && "message" in action) {
    select({ kind: "message", m: action.message });
  }
  state.value = isMade ? "done" : "waits";
  if (isMade && pauses) pause();
  else if (!playing.value) togglePlay();
}

/** Whether an action would change nothing: the node is slow already, or exactly this partition exists. */
function isInEffect(
  action: InterventionAction,
  { nodes, cuts }: Frame,
): boolean {
  if (action.kind === "slow") {
    return nodes.some(({ id, state }) =>
      id === action.node && state === "slow"
    );
  }
  if (action.kind !== "partition" || action.groups.length < 2) return false;
  const { groups } = action;
  // Each node is cut off from every node outside its group.
  let cutsNeeded = 0;
  for (const group of groups) {
    const outsiders = nodes.length - group.length;
    cutsNeeded += group.length * outsiders;
  }
  return cuts.length === cutsNeeded &&
    cuts.every(({ src, dest }) => !areInOneGroup(groups, src, dest));
}
