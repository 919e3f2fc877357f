/**
 * A CodeMirror extension that highlights the lines that differ from an earlier
 * version of the code.
 */
import {
  type EditorState,
  type Extension,
  RangeSetBuilder,
  StateEffect,
  StateField,
} from "@codemirror/state";
import {
  Decoration,
  type DecorationSet,
  EditorView,
  WidgetType,
} from "@codemirror/view";
import { changesBetween } from "./line_changes.ts";

/** A widget that shows removed lines. */
class Removed extends WidgetType {
  readonly #lines: readonly string[];

  constructor(lines: readonly string[]) {
    super();
    this.#lines = lines;
  }

  override eq(other: Removed): boolean {
    return other.#lines.join("\n") === this.#lines.join("\n");
  }

  toDOM(): HTMLElement {
    const element = document.createElement("div");
    element.className = "cm-removed";
    element.textContent = this.#lines.join("\n");
    return element;
  }
}

/** Sets the earlier version to compare with, or clears it. */
const compareWith = StateEffect.define<string | undefined>();

/**
 * Highlights the differences from `before`, and scrolls to the first. If
 * `before` is `undefined`, removes the highlights.
 */
export function highlightChanges(
  view: EditorView,
  before: string | undefined,
): void {
  view.dispatch({ effects: compareWith.of(before) });
  if (before === undefined) return;
  const [first] = changesBetween(before, view.state.doc.toString());
  if (first === undefined) return;
  const line = Math.min(view.state.doc.lines, first.at + 1);
  const { from } = view.state.doc.line(line);
  view.dispatch({ effects: EditorView.scrollIntoView(from, { y: "center" }) });
}

function decorate(state: EditorState, before: string): DecorationSet {
  const { doc } = state;
  const builder = new RangeSetBuilder<Decoration>();
  for (const { at, added, removed } of changesBetween(before, doc.toString())) {
    // `at` counts lines from 0, and CodeMirror counts them from 1.
    const isEnd = at >= doc.lines;
    const from = isEnd ? doc.length : doc.line(at + 1).from;
    if (removed.length > 0) {
      const widget = new Removed(removed);
      // Removed lines go above the line that follows them, or below the last
      // line.
      const side = isEnd ? 1 : -1;
      builder.add(from, from, Decoration.widget({ widget, side, block: true }));
    }
    for (let line = at + 1; line <= at + added; line++) {
      const start = doc.line(line).from;
      builder.add(start, start, Decoration.line({ class: "cm-added" }));
    }
  }
  return builder.finish();
}

/**
 * The state field that holds the highlights. They disappear when the text
 * changes.
 */
export const differences: Extension = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(decorations, { state, docChanged, effects }) {
    for (const effect of effects) {
      if (!effect.is(compareWith)) continue;
      return effect.value === undefined
        ? Decoration.none
        : decorate(state, effect.value);
    }
    return docChanged ? Decoration.none : decorations;
  },
  provide: (field) => EditorView.decorations.from(field),
});
