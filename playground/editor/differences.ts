/** Highlights the lines that differ from an earlier version. */
import {
  EditorState,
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

/** A group of lines that differ. */
export interface Change {
  /** The number of the first new line, from 0. */
  at: number;
  /** The number of new lines. */
  added: number;
  /** The lines that are gone. */
  removed: readonly string[];
}

/** Compares two texts line by line. */
function changesBetween(before: string, after: string): Change[] {
  const [a, b] = [before.split("\n"), after.split("\n")];
  /** The length of the longest common subsequence from each pair of lines on. */
  const common = Array.from(a, () => new Uint16Array(b.length + 1));
  common.push(new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i]![j] = a[i] === b[j]
        ? common[i + 1]![j + 1]! + 1
        : Math.max(common[i + 1]![j]!, common[i]![j + 1]!);
    }
  }
  const changes: Change[] = [];
  let [i, j] = [0, 0];
  while (i < a.length || j < b.length) {
    const removed: string[] = [];
    const at = j;
    while ((i < a.length || j < b.length) && !(i < a.length && a[i] === b[j])) {
      const isRemoved = i < a.length &&
        (j === b.length || common[i + 1]![j]! >= common[i]![j + 1]!);
      if (isRemoved) removed.push(a[i++]!);
      else j++;
    }
    if (removed.length > 0 || j > at) {
      changes.push({ at, added: j - at, removed });
    }
    i++;
    j++;
  }
  return changes;
}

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

const compareWith = StateEffect.define<string | undefined>();

/** Highlights the differences to a text, or removes the highlights. */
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
    const isEnd = at >= doc.lines;
    const from = isEnd ? doc.length : doc.line(at + 1).from;
    if (removed.length > 0) {
      const widget = new Removed(removed);
      const side = isEnd ? 1 : -1;
      builder.add(from, from, Decoration.widget({ widget, side, block: true }));
    }
    for (let i = at; i < at + added; i++) {
      const { from } = doc.line(i + 1);
      builder.add(from, from, Decoration.line({ class: "cm-added" }));
    }
  }
  return builder.finish();
}

/** The highlights. They disappear when the text changes. */
export const differences: Extension = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(now, { state, docChanged, effects }) {
    for (const effect of effects) {
      if (!effect.is(compareWith)) continue;
      return effect.value === undefined
        ? Decoration.none
        : decorate(state, effect.value);
    }
    return docChanged ? Decoration.none : now;
  },
  provide: (field) => EditorView.decorations.from(field),
});
