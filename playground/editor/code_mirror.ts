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
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState, type Extension } from "@codemirror/state";
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import type { Failure } from "../failure.ts";
import { apiHelp } from "./api.ts";
import { differences, highlightChanges } from "./differences.ts";
import { THEME } from "./theme.ts";

/** A file to show in the editor. */
export interface EditorFile {
  /** Identifies the file. Each file has its own undo history. */
  id: string;
  code: string;
  /**
   * An earlier version of the code. If given, the editor highlights the
   * differences.
   */
  before?: string;
}

/** A code editor. */
export interface EditorHandle {
  /** Shows a file. */
  show(file: EditorFile): void;
  /** Marks an error at its line, or removes the mark. */
  mark(failure: Failure | undefined): void;
  /** Saves the undo history, and removes the editor from the page. */
  end(): void;
}

/** The callbacks through which an editor reports the user's actions. */
export interface EditorCallbacks {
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

/** The states of files that are not in the editor, as JSON, by id. */
const savedStates = new Map<string, { doc: string }>();
/** The fields that a saved state has, apart from its text and its selection. */
const SAVED_FIELDS = { history: historyField };

/** Creates an editor inside an element. */
export function createEditor(
  parent: HTMLElement,
  first: EditorFile,
  callbacks: EditorCallbacks,
): EditorHandle {
  let { id, before } = first;
  const extensions = [
    editorExtensions(callbacks),
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) id = callbacks.edited(state.doc.toString());
    }),
  ];
  const view = new EditorView({
    state: restoreState(first, extensions),
    parent,
  });
  const saveState = () => savedStates.set(id, view.state.toJSON(SAVED_FIELDS));
  highlightChanges(view, before);
  return {
    show(file) {
      const isSame = file.id === id && file.code === view.state.doc.toString();
      // Skip a needless update, because any update closes the list of
      // completions.
      if (isSame && file.before === before) return;
      if (!isSame) {
        saveState();
        view.setState(restoreState(file, extensions));
        view.scrollDOM.scrollTop = 0;
      }
      ({ id, before } = file);
      highlightChanges(view, before);
    },
    mark: (failure) => markFailure(view, failure),
    end() {
      saveState();
      view.destroy();
    },
  };
}

function editorExtensions(callbacks: EditorCallbacks): Extension {
  const run = (view: EditorView) => {
    closeCompletion(view);
    callbacks.run();
    return true;
  };
  return [
    lineNumbers(),
    history(),
    drawSelection(),
    highlightActiveLine(),
    indentOnInput(),
    bracketMatching(),
    lintGutter(),
    javascript({ typescript: true }),
    THEME,
    EditorView.lineWrapping,
    apiHelp((name) => callbacks.explain(name)),
    differences,
    EditorView.contentAttributes.of({
      "aria-label": "The node's code. Escape, then Tab leaves the editor.",
      tabindex: "0",
    }),
    keymap.of([
      { key: "Mod-Enter", run },
      ...defaultKeymap,
      ...historyKeymap,
      indentWithTab,
    ]),
  ];
}

/**
 * Returns the saved editor state of a file, with its undo history. If the
 * file's code has changed since, returns a fresh state.
 */
function restoreState(
  { id, code }: EditorFile,
  extensions: Extension,
): EditorState {
  const saved = savedStates.get(id);
  return saved?.doc === code
    ? EditorState.fromJSON(saved, { extensions }, SAVED_FIELDS)
    : EditorState.create({ doc: code, extensions });
}

function markFailure(view: EditorView, failure: Failure | undefined): void {
  const { doc } = view.state;
  if (failure?.line === undefined || failure.line > doc.lines) {
    view.dispatch(setDiagnostics(view.state, []));
    return;
  }
  const { from, to } = doc.line(failure.line);
  const { message } = failure;
  view.dispatch(
    setDiagnostics(view.state, [{ from, to, severity: "error", message }]),
  );
  view.dispatch({ effects: EditorView.scrollIntoView(from, { y: "center" }) });
}
