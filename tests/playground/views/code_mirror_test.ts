/** The real editor in a simulated DOM: its files, marks, completions and keys. */
import "../../support/without_env.ts";
import { assertEquals } from "@std/assert";
// Each pinned package must load before those that depend on it. Otherwise, they get a newer copy.
import "@codemirror/state";
import {
  activateHover,
  closeHoverTooltips,
  EditorView,
  runScopeHandlers,
} from "@codemirror/view";
import "@codemirror/language";
import { currentCompletions, startCompletion } from "@codemirror/autocomplete";
import { undo } from "@codemirror/commands";
import { forEachDiagnostic } from "@codemirror/lint";
import type {
  EditorFile,
  EditorHandle,
} from "../../../playground/editor/code_mirror.ts";
import { guideFor } from "../../../playground/editor/guide.ts";
import { strip } from "../../../playground/editor/strip.ts";
import { replaced } from "../../support/replaced.ts";
import { RenderedPage } from "./rendered_page.ts";

const API = [
  { of: "", name: "Kv", kind: "class", parameters: "(node)", text: "A store." },
  { of: "", name: "sleep", kind: "function", parameters: "(ms)", text: "" },
  { of: "node", name: "on", kind: "method", parameters: "(type)", text: "" },
  {
    of: "node",
    name: "every",
    kind: "method",
    parameters: "(ms, fn)",
    text: "Calls `fn` often.",
  },
  { of: "kv", name: "read", kind: "method", parameters: "(key)", text: "" },
  { of: "process", name: "exit", kind: "method", parameters: "()", text: "" },
];

/** The module reads the API from a global variable while it loads. */
async function loadEditor() {
  using _api = replaced<object>(globalThis, { gyreApi: API });
  return await import("../../../playground/editor/code_mirror.ts");
}
const { createEditor } = await loadEditor();

/** Before 2.9, Deno hides the global `window` from npm packages, and CodeMirror needs it. */
const ignore = /^2\.[0-8]\./.test(Deno.version.deno);

let fileCount = 0;

/** An editor in an empty page. */
class Editor implements AsyncDisposable {
  /** The calls of the editor's callbacks. */
  readonly calls: string[] = [];
  readonly handle: EditorHandle;
  readonly view: EditorView;
  readonly #globals: Disposable;
  /** The id that the next edit gives the file, as when the page copies an example. */
  copyId: string | undefined;

  constructor(readonly page: RenderedPage, readonly file: EditorFile) {
    const window = document.defaultView!;
    this.#globals = replaced<object>(globalThis, {
      window,
      Window: window.constructor,
      Node: window.Node,
      MutationObserver: window.MutationObserver,
      getComputedStyle: window.getComputedStyle.bind(window),
    });
    // Without a layout, there is nothing to measure.
    Object.assign(window, { requestAnimationFrame: () => 0 });
    this.handle = createEditor(document.body, file, {
      edited: (code) => {
        this.calls.push(`edited ${code}`);
        return this.copyId ?? file.id;
      },
      run: () => this.calls.push("run"),
      explain: (name) => this.calls.push(`explain ${name}`),
    });
    this.view = EditorView.findFromDOM(document.body)!;
  }

  static async open(code: string, before?: string): Promise<Editor> {
    const page = await RenderedPage.open({ view: () => null });
    const file = { id: `file ${++fileCount}`, code };
    return new Editor(page, before === undefined ? file : { ...file, before });
  }

  get code(): string {
    return this.view.state.doc.toString();
  }

  /** Types at the end of the code, and waits for the list of completions. */
  async type(text: string): Promise<void> {
    const end = this.view.state.doc.length;
    this.view.dispatch({
      changes: { from: end, insert: text },
      selection: { anchor: end + text.length },
      userEvent: "input.type",
    });
    await this.page.update();
  }

  async askForCompletions(): Promise<void> {
    startCompletion(this.view);
    await this.page.update();
  }

  completions(): string[] {
    return currentCompletions(this.view.state).map(({ label }) => label).sort();
  }

  press(key: string, modifiers = {}): void {
    const event = { key, ...modifiers, preventDefault() {} };
    runScopeHandlers(this.view, event as unknown as KeyboardEvent, "editor");
  }

  /** Returns the lines on the screen, with + before added ones and - before removed ones. */
  lines(): string[] {
    const marks = { "cm-added": "+", "cm-removed": "-" };
    return [...document.querySelectorAll(".cm-line, .cm-removed")].map(
      (line) => {
        const mark = Object.entries(marks)
          .find(([name]) => line.classList.contains(name));
        return `${mark?.[1] ?? ""}${line.textContent}`;
      },
    );
  }

  errors(): string[] {
    const errors: string[] = [];
    forEachDiagnostic(this.view.state, ({ severity, message }, from, to) => {
      errors.push(`${severity} at ${this.code.slice(from, to)}: ${message}`);
    });
    return errors;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.handle.end();
    this.#globals[Symbol.dispose]();
    await this.page[Symbol.asyncDispose]();
  }
}

Deno.test(
  "editor: only the user's own changes count as edits",
  { ignore },
  async () => {
    await using editor = await Editor.open("a");
    editor.handle.show({ id: "other", code: "x" });
    editor.handle.show({ id: "other", code: "y" });
    assertEquals([editor.code, editor.calls], ["y", []]);
    await editor.type(";");
    assertEquals(editor.calls, ["edited y;"]);
  },
);

Deno.test(
  "editor: each file keeps its undo history, unless its code has changed elsewhere",
  { ignore },
  async () => {
    await using editor = await Editor.open("a");
    const { id } = editor.file;
    await editor.type(";");
    editor.handle.show({ id: "other", code: "x" });
    assertEquals(undo(editor.view), false);
    editor.handle.show({ id, code: "a;" });
    assertEquals([undo(editor.view), editor.code], [true, "a"]);

    await editor.type("!");
    editor.handle.show({ id: "other", code: "x" });
    editor.handle.show({ id, code: "changed" });
    assertEquals([undo(editor.view), editor.code], [false, "changed"]);
  },
);

Deno.test("editor: the copy that an edit creates is already on the screen", {
  ignore,
}, async () => {
  await using editor = await Editor.open("a");
  editor.copyId = "copy";
  await editor.type(";");
  const { state } = editor.view;
  editor.handle.show({ id: "copy", code: "a;" });
  assertEquals(editor.view.state === state, true);
});

Deno.test(
  "editor: the undo history outlasts the editor",
  { ignore },
  async () => {
    let file;
    {
      await using editor = await Editor.open("a");
      await editor.type(";");
      file = { id: editor.file.id, code: "a;" };
    }
    const page = await RenderedPage.open({ view: () => null });
    await using editor = new Editor(page, file);
    assertEquals([undo(editor.view), editor.code], [true, "a"]);
  },
);

Deno.test(
  "editor: differences from earlier code are highlighted until the code changes",
  { ignore },
  async () => {
    await using editor = await Editor.open("a\nx\ny\nd", "a\nb\nc\nd\ne");
    assertEquals(editor.lines(), ["a", "-b\nc", "+x", "+y", "d", "-e"]);
    editor.handle.show({ ...editor.file, before: "x\ny\nd" });
    assertEquals(editor.lines(), ["+a", "x", "y", "d"]);
    editor.handle.show({ id: editor.file.id, code: editor.code });
    assertEquals(editor.lines(), ["a", "x", "y", "d"]);
    editor.handle.show({ ...editor.file, before: "a\nz\nx\ny\nd" });
    assertEquals(editor.lines(), ["a", "-z", "x", "y", "d"]);
    await editor.type(";");
    assertEquals(editor.lines(), ["a", "x", "y", "d;"]);
  },
);

Deno.test(
  "editor: an error is marked only at a line that exists",
  { ignore },
  async () => {
    await using editor = await Editor.open("one\ntwo");
    const markAt = (line?: number) => {
      editor.handle.mark({ message: "Wrong", line } as never);
      return editor.errors();
    };
    assertEquals(markAt(2), ["error at two: Wrong"]);
    assertEquals(markAt(3), []);
    assertEquals(markAt(1), ["error at one: Wrong"]);
    assertEquals(markAt(undefined), []);
    markAt(1);
    editor.handle.mark(undefined);
    assertEquals(editor.errors(), []);
  },
);

Deno.test("editor: completions fit the variable and the place in the code", {
  ignore,
}, async () => {
  const expected: [before: string, typed: string, completions: string[]][] = [
    ["", "node.", ["every", "on"]],
    ["", "node.ev", ["every"]],
    ["", "linKv.", ["read"]],
    ["", "store.", ["read"]],
    ["", "process.", ["exit"]],
    ["", "mynode.", []],
    ["", "s", []],
    ["", "sl", ["sleep"]],
    ["const slow = 1, sleep = 2;\n", "sl", ["sleep", "slow"]],
    ["const ", "sl", []],
    ["import { ", "Kv", ["Kv"]],
    ["// ", "node.", []],
    ['"', "node.", []],
  ];
  await using editor = await Editor.open("");
  const found = [];
  for (const [before, typed] of expected) {
    editor.handle.show({ id: `file ${++fileCount}`, code: before });
    await editor.type(typed);
    found.push([before, typed, editor.completions()]);
  }
  assertEquals(found, expected);
});

Deno.test(
  "editor: Enter accepts only a completion that the user has chosen, and Tab any",
  { ignore },
  async () => {
    await using editor = await Editor.open("");
    async function codeAfter(typed: string, ...keys: string[]) {
      editor.handle.show({ id: `file ${++fileCount}`, code: "" });
      await editor.type(typed);
      for (const key of keys) {
        if (key === "ask") await editor.askForCompletions();
        else editor.press(key);
      }
      return editor.code.trimEnd();
    }
    assertEquals(await codeAfter("node.", "Enter"), "node.");
    assertEquals(await codeAfter("node.", "Tab"), "node.every");
    assertEquals(await codeAfter("node.", "ArrowDown", "Enter"), "node.on");
    assertEquals(await codeAfter("s", "ask", "Enter"), "sleep");
  },
);

Deno.test("editor: a completion's help has its signature and its description", {
  ignore,
}, async () => {
  await using editor = await Editor.open("");
  await editor.type("node.ev");
  const [completion] = currentCompletions(editor.view.state);
  const { label, detail, type, info } = completion!;
  assertEquals([label, detail, type], ["every", "(ms, fn)", "method"]);
  const help = (info as () => HTMLElement)();
  assertEquals(
    help.outerHTML,
    '<div class="api-help"><code>node.every(ms, fn)</code>Calls <code>fn</code> often. <button type="button">Documentation</button></div>',
  );
});

Deno.test(
  "editor: the documentation opens on a click, as from Enter or Space, and the mouse leaves the focus in the code",
  { ignore },
  async () => {
    await using editor = await Editor.open("");
    await editor.type("node.ev");
    const { info } = currentCompletions(editor.view.state)[0]!;
    const button = (info as () => HTMLElement)().querySelector("button")!;
    const preventDefault = () => editor.calls.push("keep the focus");
    await editor.page.fire(button, "mousedown", { preventDefault });
    assertEquals(editor.calls.at(-1), "keep the focus");
    button.click();
    assertEquals(editor.calls.slice(1), [
      "keep the focus",
      "explain node.every",
    ]);
  },
);

Deno.test(
  "editor: pointing at a name of the API shows its help, and pointing at another name doesn't",
  { ignore },
  async () => {
    await using editor = await Editor.open(
      "x;\nmyKv.read(sleep, other.on, every)",
    );
    const helpAt = async (text: string) => {
      editor.view.dispatch({ effects: closeHoverTooltips });
      activateHover(editor.view, editor.code.indexOf(text), 1);
      await editor.page.update();
      return editor.page.text(".api-help");
    };
    assertEquals(await helpAt("read"), "kv.read(key) [Documentation]");
    assertEquals(await helpAt("eep"), "sleep(ms) [Documentation]");
    assertEquals([await helpAt("on,"), await helpAt("every")], ["", ""]);
  },
);

Deno.test("editor: Ctrl+Enter closes the completions and runs the code", {
  ignore,
}, async () => {
  await using editor = await Editor.open("");
  await editor.type("node.");
  const modifier = Deno.build.os === "darwin" ? "metaKey" : "ctrlKey";
  editor.press("Enter", { [modifier]: true });
  assertEquals([editor.code, editor.completions()], ["node.", []]);
  assertEquals(editor.calls, ["edited node.", "run"]);
});

Deno.test(
  "editor: its bundle leaves its exports, and the documentation that the build adds, in a global variable",
  { ignore },
  async () => {
    using _globals = replaced<object>(globalThis, {
      gyreReference: "<p>API</p>",
      gyreEditor: undefined,
    });
    await import("../../../playground/editor/editor.ts");
    assertEquals(Reflect.get(globalThis, "gyreEditor"), {
      createEditor,
      strip,
      guideFor,
      reference: "<p>API</p>",
    });
  },
);
