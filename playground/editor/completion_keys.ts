/** The keys for the list of completions. */
import {
  acceptCompletion,
  type Completion,
  completionKeymap,
  selectedCompletion,
} from "@codemirror/autocomplete";
import { type Extension, Prec } from "@codemirror/state";
import {
  type Command,
  type EditorView,
  type KeyBinding,
  keymap,
} from "@codemirror/view";

/**
 * The list opens while the user types, so Enter completes only what the user has
 * chosen. Otherwise it adds a line. Tab completes the highlighted entry.
 */
export class CompletionKeys {
  /** Whether the user has opened the list with a key. */
  isAsked = false;
  /** The entry that the user has moved to. */
  #chosen: Completion | null = null;

  readonly extension: Extension = Prec.highest(keymap.of([
    ...completionKeymap.map((binding) => this.#adapt(binding)),
    { key: "Tab", run: acceptCompletion },
  ]));

  #adapt(binding: KeyBinding): KeyBinding {
    const { key = "", run } = binding;
    if (key === "Enter") {
      return {
        key,
        run: (view) => this.#acceptChosen(view),
      };
    }
    const movesInList = key.startsWith("Arrow") || key.startsWith("Page");
    if (!movesInList || run === undefined) return binding;
    return { key, run: (view) => this.#moveAndChoose(view, run) };
  }

  #acceptChosen(view: EditorView): boolean {
    const selected = selectedCompletion(view.state);
    const isChosen = this.isAsked || selected === this.#chosen;
    return selected !== null && isChosen && acceptCompletion(view);
  }

  #moveAndChoose(view: EditorView, move: Command): boolean {
    const hasMoved = move(view);
    if (hasMoved) this.#chosen = selectedCompletion(view.state);
    return hasMoved;
  }
}
