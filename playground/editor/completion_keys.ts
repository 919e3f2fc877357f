/** The key bindings for the editor's list of completions. */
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
 * Keeps Enter from accepting a completion by accident. The list opens by itself
 * while the user types, so Enter accepts an entry only if the user has opened
 * the list or moved within it; otherwise Enter inserts a line break. Tab always
 * accepts the highlighted entry.
 */
export class CompletionKeys {
  /** Whether the user opened the list explicitly, with a shortcut. */
  isExplicit = false;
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
    const isChosen = this.isExplicit || selected === this.#chosen;
    return selected !== null && isChosen && acceptCompletion(view);
  }

  #moveAndChoose(view: EditorView, move: Command): boolean {
    const hasMoved = move(view);
    if (hasMoved) this.#chosen = selectedCompletion(view.state);
    return hasMoved;
  }
}
