/** Remembers what a tab of the browser shows, so that a reload shows the same. */
import { effect } from "@preact/signals";
import { file, ranId, reopenFile } from "./files.ts";
import { doneMs, guess, isRepeating } from "./lesson.ts";
import { lesson, type PanelTab, playing, tab } from "./model.ts";
import { lastRepetition, type Repetition } from "./repetition.ts";
import { storedView, storeView } from "./view_storage.ts";

/** The state of a browser tab, apart from its run. */
export interface View {
  /** The id of the file in the editor. */
  file: string;
  /** The id of the file that was run last. */
  ran?: string | undefined;
  /** The id of the open lesson. */
  lesson: string | undefined;
  /** The index of the user's answer to the lesson's question. */
  guess?: number | undefined;
  panel: PanelTab;
  isPlaying?: boolean;
  /** The time at which the lesson's task was done, in ms. */
  doneMs?: number | undefined;
  /** Whether the lesson is being repeated with its better code. */
  isRepeating?: boolean;
  repetition?: Repetition | undefined;
}

/** Returns the view before a reload. A link that was just opened has none. */
export function readViewBeforeReload(): View | undefined {
  return storedView();
}

/**
 * Restores the view from before a reload, if any, and stores every later change
 * of the view.
 */
export function restoreAndTrackView(viewBefore: View | undefined): void {
  if (viewBefore !== undefined) {
    reopenFile(viewBefore.file);
    tab.value = viewBefore.panel;
    guess.value = viewBefore.guess;
    doneMs.value = viewBefore.doneMs;
    isRepeating.value = viewBefore.isRepeating === true;
    lastRepetition.value = viewBefore.repetition;
  }
  effect(() => {
    const view: View = {
      file: file.value.id,
      ran: ranId.value,
      lesson: lesson.value?.id,
      guess: guess.value,
      panel: tab.value,
      isPlaying: playing.value,
      doneMs: doneMs.value,
      isRepeating: isRepeating.value,
      repetition: lastRepetition.value,
    };
    storeView(view);
  });
}
