/** Keyboard shortcuts of the page. */
import { drawer, menuOpen, select, selected } from "./model.ts";
import {
  back,
  backToDecision,
  step,
  stepToDecision,
  togglePlay,
} from "./run.ts";

/** A selector for the elements into which the user types text. */
const TAKES_TEXT =
  "input:not([type=range], [type=checkbox], [type=radio]), textarea, .cm-editor *";
/**
 * A selector for the elements that need the arrow keys themselves. The
 * timeline's slider is not among them, so that the arrows step the run there
 * too.
 */
const TAKES_ARROWS =
  `${TAKES_TEXT}, input:not([type=range]), select, [role=tab], [tabindex="0"]`;

/**
 * A selector for the elements that need Space themselves. Space chooses an answer
 * in a lesson, and plays once that answer is chosen.
 */
const TAKES_SPACE =
  `${TAKES_TEXT}, [type=checkbox], .guess [aria-pressed=false]`;

interface Shortcut {
  action: () => void;
  /** The action with Shift, if it differs. */
  withShift?: () => void;
  /** A selector for the elements that need the key themselves. */
  except: string;
}

const SHORTCUTS: Readonly<Record<string, Shortcut>> = {
  " ": { action: togglePlay, except: TAKES_SPACE },
  ArrowRight: { action: step, withShift: stepToDecision, except: TAKES_ARROWS },
  ArrowLeft: { action: back, withShift: backToDecision, except: TAKES_ARROWS },
};

/**
 * Listens to the shortcuts. Space plays and pauses, even if a button has the
 * focus; Enter presses the button. The arrow keys go one step.
 */
export function listenToKeys(): void {
  document.addEventListener("keydown", onKeyDown, { capture: true });
  document.addEventListener("keyup", onKeyUp, { capture: true });
}

function onKeyDown(event: KeyboardEvent): void {
  if (event.key === "Escape") return closeMenus();
  const shortcut = SHORTCUTS[event.key];
  const hasModifier = event.ctrlKey || event.altKey || event.metaKey;
  if (!shortcut || hasModifier || targetMatches(event, shortcut.except)) return;
  event.preventDefault();
  // A held arrow key keeps stepping, but a held Space must toggle only once.
  if (event.key === " " && event.repeat) return;
  if (event.shiftKey && shortcut.withShift) shortcut.withShift();
  else shortcut.action();
}

/**
 * Keeps Space from also pressing the focused button, which browsers do when the
 * key is released.
 */
function onKeyUp(event: KeyboardEvent): void {
  if (event.key !== " " || targetMatches(event, TAKES_SPACE)) return;
  if (targetMatches(event, "button, summary")) event.preventDefault();
}

function closeMenus(): void {
  // The selection of a message ends with its menu.
  if (menuOpen.value && selected.value?.kind === "message") select(undefined);
  menuOpen.value = false;
  drawer.value = undefined;
}

function targetMatches({ target }: Event, selector: string): boolean {
  return target instanceof Element && target.matches(selector);
}
