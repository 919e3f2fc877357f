/** The code editor, made with CodeMirror. */
import { closeCompletion } from "@codemirror/autocomplete";
import {
  defaultKeymap,
  history,
  historyField,
  historyKeymap,
  indentWithTab,
} from "@codemirror/commands";
import { javascript } from "@codemirror/lang-javascript";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  syntaxHighlighting,
} from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState, type Extension } from "@codemirror/state";
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { Failure } from "../failure.ts";
import { apiHelp } from "./api.ts";
import { differences, highlightChanges } from "./differences.ts";

/** The code that an editor shows. */
export interface Shown {
  /** Identifies the file. Each file has its own undo history. */
  id: string;
  code: string;
  /** An earlier version. The editor highlights the changes. */
  before?: string;
}

/** A code editor. */
export interface EditorHandle {
  /** Shows a file. */
  show(file: Shown): void;
  /** Marks an error at its line, or removes the mark. */
  mark(failure: Failure | undefined): void;
  /** Removes the editor. */
  end(): void;
}

/** The page's colours, which are readable on light and dark backgrounds. */
const STYLE = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)", fontStyle: "italic" },
  { tag: [tags.keyword, tags.modifier], color: "var(--accent)" },
  { tag: [tags.string, tags.regexp], color: "var(--good)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--mark)" },
  { tag: tags.typeName, color: "var(--mark)" },
]);

const THEME = EditorView.theme({
  "&": { color: "var(--ink)", backgroundColor: "var(--sunk)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5" },
  // The rest of a long line is indented.
  ".cm-line": { paddingLeft: "calc(4ch + 6px)", textIndent: "-4ch" },
  ".cm-content": { caretColor: "var(--ink)", minHeight: "100%" },
  ".cm-cursor": { borderLeftColor: "var(--ink)" },
  ".cm-gutters": {
    backgroundColor: "var(--sunk)",
    color: "var(--soft)",
    border: "none",
  },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "var(--tint)" },
  "&.cm-focused .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor:
      "color-mix(in srgb, var(--accent) 30%, transparent) !important",
  },
  ".cm-added": {
    backgroundColor: "color-mix(in srgb, var(--good) 18%, transparent)",
  },
  ".cm-removed": {
    backgroundColor: "color-mix(in srgb, var(--bad) 14%, transparent)",
    color: "var(--soft)",
    textDecoration: "line-through",
    whiteSpace: "pre-wrap",
    padding: "0 6px",
  },
  ".cm-diagnostic": { maxWidth: "32em" },
  ".cm-tooltip": {
    backgroundColor: "var(--panel)",
    color: "var(--ink)",
    border: "1px solid var(--edge)",
  },
  ".api-help": { maxWidth: "340px", padding: "6px 8px", fontSize: "13px" },
  ".api-help > :first-child": { display: "block", fontWeight: "650" },
  ".api-help button": {
    border: "0",
    padding: "0",
    background: "none",
    color: "var(--accent)",
    textDecoration: "underline",
  },
});

/** The functions that an editor calls. */
export interface EditorCalls {
  /**
   * Called when the user has changed the code.
   *
   * @returns The id of the file that contains the change, which may be a new copy.
   */
  edited(code: string): string;
  /** Called when the user presses Ctrl+Enter or ⌘+Enter. */
  run(): void;
  /** Called when the user wants to read the documentation of a name. */
  explain(name: string): void;
}

/** The states of files that are not in the editor, with their undo histories, as JSON. */
const states = new Map<string, unknown>();
const HISTORY = { history: historyField };

/**
 * Creates an editor.
 *
 * @param parent The element that contains it.
 */
export function createEditor(
  parent: HTMLElement,
  first: Shown,
  calls: EditorCalls,
): EditorHandle {
  const extensions: Extension = [
    lineNumbers(),
    history(),
    drawSelection(),
    highlightActiveLine(),
    indentOnInput(),
    bracketMatching(),
    lintGutter(),
    javascript({ typescript: true }),
    syntaxHighlighting(STYLE),
    THEME,
    EditorView.lineWrapping,
    apiHelp((name) => calls.explain(name)),
    differences,
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) id = calls.edited(state.doc.toString());
    }),
    EditorView.contentAttributes.of({
      "aria-label": "The node's code. Escape, then Tab leaves the editor.",
      tabindex: "0",
    }),
    keymap.of([
      {
        key: "Mod-Enter",
        run: (view) => {
          closeCompletion(view);
          calls.run();
          return true;
        },
      },
      ...defaultKeymap,
      ...historyKeymap,
      indentWithTab,
    ]),
  ];
  /** Returns the last state of a file, unless its code has changed elsewhere. */
  const stateOf = ({ id, code }: Shown): EditorState => {
    const last = states.get(id) as { doc: string } | undefined;
    return last?.doc === code
      ? EditorState.fromJSON(last, { extensions }, HISTORY)
      : EditorState.create({ doc: code, extensions });
  };
  const keepState = () => states.set(id, view.state.toJSON(HISTORY));
  let { id, before } = first;
  const view = new EditorView({ state: stateOf(first), parent });
  highlightChanges(view, before);
  return {
    show(file) {
      const isSame = file.id === id && file.code === view.state.doc.toString();
      // Any change would close the list of completions.
      if (isSame && file.before === before) return;
      if (!isSame) {
        keepState();
        view.setState(stateOf(file));
        view.scrollDOM.scrollTop = 0;
      }
      ({ id, before } = file);
      highlightChanges(view, before);
    },
    mark(failure) {
      const { doc } = view.state;
      const number = failure?.line;
      if (failure === undefined || number === undefined || number > doc.lines) {
        return view.dispatch(setDiagnostics(view.state, []));
      }
      const { from, to } = doc.line(number);
      const { message } = failure;
      view.dispatch(setDiagnostics(view.state, [
        { from, to, severity: "error", message },
      ]));
      view.dispatch({
        effects: EditorView.scrollIntoView(from, { y: "center" }),
      });
    },
    end() {
      keepState();
      view.destroy();
    },
  };
}
