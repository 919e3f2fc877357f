/** Keyboard shortcuts of the page. */
import { drawer, menuOpen, select, selected } from "./model.ts";
import {
  back,
  backToDecision,
  step,
  stepToDecision,
  togglePlay,
} from "./run.ts";

/** Elements that take text. */
const TAKES_TEXT =
  "input:not([type=range], [type=checkbox], [type=radio]), textarea, .cm-editor *";
/** Elements that use the arrow keys. On the time line, they go one step, too. */
const TAKES_ARROWS =
  `${TAKES_TEXT}, input:not([type=range]), select, [role=tab], [tabindex="0"]`;

/** A shortcut. */
interface Key {
  does: () => void;
  /** The action with Shift, if it differs. */
  withShift?: () => void;
  /** The elements that need the key themselves. */
  except: string;
}

const KEYS: Readonly<Record<string, Key>> = {
  " ": { does: togglePlay, except: `${TAKES_TEXT}, [type=checkbox]` },
  ArrowRight: { does: step, withShift: stepToDecision, except: TAKES_ARROWS },
  ArrowLeft: { does: back, withShift: backToDecision, except: TAKES_ARROWS },
};

/**
 * Listens to the shortcuts. Space plays and pauses, even if a button has the
 * focus; Enter presses the button. The arrow keys go one step.
 */
export function listenToKeys(): void {
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape") {
      if (menuOpen.value && selected.value?.kind === "message") {
        select(undefined);
      }
      menuOpen.value = false;
      drawer.value = undefined;
    }
    const key = KEYS[event.key];
    if (key === undefined || event.ctrlKey || event.altKey || event.metaKey) {
      return;
    }
    const { target } = event;
    if (target instanceof Element && target.matches(key.except)) return;
    event.preventDefault();
    if (event.shiftKey && key.withShift) key.withShift();
    else if (event.key !== " " || !event.repeat) key.does();
  }, { capture: true });
  // Buttons are pressed when Space is released.
  document.addEventListener("keyup", (event) => {
    const { key, target } = event;
    const isButton = target instanceof Element &&
      target.matches("button, summary");
    if (key === " " && isButton) event.preventDefault();
  }, { capture: true });
}
