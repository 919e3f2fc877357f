/** The editor for the user's node, with its errors and output. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { EditorHandle } from "../editor/code_mirror.ts";
import type { Failure } from "../failure.ts";
import { describeLinked } from "../linked_text.ts";
import { explained } from "../page/documentation.ts";
import { loadEditorModule } from "../page/editor_module.ts";
import {
  allFiles,
  edit,
  file,
  newFile,
  openFile,
  runState,
} from "../page/files.ts";
import {
  codeError,
  isOff,
  lesson,
  notice,
  panels,
  playing,
  textFrame,
} from "../page/model.ts";
import { baseWorkload, WORKLOADS, workloadTitle } from "../runs.ts";
import { elementOf } from "./elements.ts";
import { FileName } from "./file_name.tsx";
import { Log } from "./log.tsx";
import { playCode, testCode } from "./run_code.ts";
import { UnsavedWarning } from "./unsaved.tsx";

/** The prefix of an `<option>` value that creates a file, as in "new echo". */
const NEW_FILE = "new ";
/** The value of `explained` that opens the introduction, instead of an API name. */
const INTRODUCTION = "";

/** The "Code" tab: a toolbar, the editor, the code's error and its output. */
export function Code(): VNode {
  const box = useRef<HTMLDivElement>(null);
  // The run may also use an earlier version of the file.
  const isInRun = runState.value !== "not running";
  const error = isInRun ? codeError.value : undefined;
  const isLoading = useEditor(box, error);
  const log = isInRun ? panels.value?.log : [];
  return (
    <div class="code">
      <Toolbar isLoading={isLoading} />
      <FileName />
      <UnsavedWarning />
      {isLoading && <p class="soft">Loading the editor…</p>}
      <div class="editor" ref={box} data-workload={file.value.workload} />
      {isInRun && <Problem />}
      <section class="console" aria-label="Output">
        <Log lines={error?.printed ?? log} isOwnOnly />
      </section>
    </div>
  );
}

/**
 * Mounts the editor in an element, and keeps it showing the current file and
 * its error. Returns whether the editor is still loading.
 */
function useEditor(
  box: { current: HTMLElement | null },
  error: Failure | undefined,
): boolean {
  const editor = useRef<EditorHandle | undefined>(undefined);
  const isLoading = useSignal(true);
  useEffect(() => {
    let isClosed = false;
    loadEditorModule().then(({ createEditor }) => {
      if (isClosed) return;
      isLoading.value = false;
      editor.current = createEditor(elementOf(box), file.value, {
        edited: edit,
        run: playCode,
        explain: (name) => explained.value = name,
      });
      if (runState.value === "running") editor.current.mark(codeError.value);
    });
    return () => {
      isClosed = true;
      editor.current?.end();
    };
  }, []);
  // The effect also depends on the code, because deleting the user's copy of an
  // example brings back the example under the same id. It must be a layout
  // effect: a plain effect could run after the next key press, which would then
  // change the wrong file.
  const { id, code } = file.value;
  useLayoutEffect(() => editor.current?.show(file.value), [id, code]);
  useEffect(() => editor.current?.mark(error), [error]);
  return isLoading.value;
}

function Toolbar({ isLoading }: { isLoading: boolean }): VNode {
  return (
    <div class="row">
      <FileChoice />
      <button
        type="button"
        class="button primary"
        title="Ctrl+Enter"
        disabled={isLoading}
        onClick={playCode}
      >
        Run
      </button>
      {lesson.value === undefined && (
        <button
          type="button"
          class="button"
          title="Runs to the result at once"
          disabled={isLoading}
          onClick={testCode}
        >
          Test
        </button>
      )}
      <span class="soft state">{describeState()}</span>
      <button type="button" class="button small quiet end" onClick={toggleHelp}>
        Help
      </button>
    </div>
  );
}

function toggleHelp(): void {
  const isOpen = explained.value !== undefined;
  explained.value = isOpen ? undefined : INTRODUCTION;
}

/** The menu that opens an existing file, or creates one for a workload. */
function FileChoice(): VNode {
  // A variant of a workload uses the same code, so it needs no entry.
  const baseWorkloads = WORKLOADS.filter((name) => baseWorkload(name) === name);
  const open = (value: string) => {
    const existing = allFiles.value.find(({ id }) => id === value);
    openFile(existing ?? newFile(value.slice(NEW_FILE.length)));
  };
  return (
    <label>
      <span class="hidden">File</span>
      <select
        class="file"
        value={file.value.id}
        onChange={(event) => open(event.currentTarget.value)}
      >
        {allFiles.value.map(({ id, name }) => (
          <option key={id} value={id}>{name}</option>
        ))}
        <optgroup label="New node for">
          {baseWorkloads.map((name) => (
            <option key={name} value={NEW_FILE + name}>
              {workloadTitle(name)}
            </option>
          ))}
        </optgroup>
      </select>
    </label>
  );
}

/** Says whether the code in the editor runs. */
function describeState(): string {
  if (isOff.value) return "not running";
  if (runState.value !== "running") return runState.value;
  if (playing.value) return "running";
  const hasProblem = codeError.value !== undefined ||
    notice.value?.violation !== undefined;
  if (hasProblem) return "stopped";
  return textFrame.value?.ended ? "finished" : "paused";
}

/**
 * Shows the error in the running code, or else the violation that the code has
 * caused.
 */
function Problem(): VNode | null {
  const prefix = runState.value === "changed" ? "Before your changes: " : "";
  const error = codeError.value;
  if (error !== undefined) {
    return (
      <p class="error" role="alert">
        {prefix}
        {error.line !== undefined && `Line ${error.line}: `}
        {error.message}
      </p>
    );
  }
  if (notice.value?.violation === undefined) return null;
  const { text, title = text, details = [] } = notice.value;
  const explanation = details.map(describeLinked).join("");
  return (
    <p class="error">
      {prefix}
      {details.length > 0 ? `${title}. ${explanation}` : text}
    </p>
  );
}
