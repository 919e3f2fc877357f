/** The editor for the user's node, with its errors and output. */
import { wordsOf } from "../linked.ts";
import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { EditorHandle } from "../editor/code_mirror.ts";
import { editorModule } from "../page/editor_module.ts";
import {
  allFiles,
  edit,
  file,
  newFile,
  openFile,
  runState,
} from "../page/files.ts";
import { isDone, isRepeating, repeated, showLesson } from "../page/lesson.ts";
import {
  codeError,
  interventions,
  isOff,
  lesson,
  notice,
  panels,
  playing,
  settings,
  words,
} from "../page/model.ts";
import { explained } from "../page/documentation.ts";
import { settingsFor } from "../page/own_settings.ts";
import { begin, runToEnd, togglePlay } from "../page/run.ts";
import { baseOf, ownRun, titleOf, WORKLOADS } from "../runs.ts";
import { FileName } from "./file_name.tsx";
import { Log } from "./log.tsx";

/**
 * Runs the code in the editor.
 *
 * @param isTest Whether to go to the result at once.
 */
async function run(isTest = false): Promise<void> {
  const { workload, code, before, lesson: from } = file.value;
  isRepeating.value = false;
  const current = lesson.value?.run.workload;
  if (current && baseOf(current) !== baseOf(workload)) showLesson(undefined);
  const again = settingsFor(workload, from);
  const { options, leavesOut } = again ?? ownRun(workload);
  // Changed code is tried with the same changes to the run. Its messages have other numbers.
  const kept = again === settings.value && lesson.value === undefined
    ? interventions.value.filter((one) => !("message" in one))
    : [];
  const next = {
    workload,
    options: kept.length > 0 ? { ...options, interventions: kept } : options,
    source: code,
    ...leavesOut && { leavesOut },
  };
  // The code of a lesson starts where the lesson does.
  const fromMs = from === lesson.value?.id ? lesson.value?.fromMs : undefined;
  await begin(next, fromMs === undefined ? { step: 0 } : { atMs: fromMs });
  if (codeError.value !== undefined) return;
  if (isTest) return runToEnd();
  await togglePlay();
  // The lesson's own code repeats nothing: the user can do that.
  const { id, run } = lesson.value ?? {};
  if (!isDone.value || from !== id || code === run?.source) return;
  repeated.value++;
  isRepeating.value = before !== undefined;
  const whose = before === undefined ? "your" : "better";
  notice.value = { tone: "plain", text: `The same again, with ${whose} code.` };
}

/** Says whether the code in the editor runs. */
function stateText(): string {
  if (isOff.value) return "not running";
  if (runState.value !== "running" || playing.value) return runState.value;
  if (codeError.value !== undefined || notice.value?.violation !== undefined) {
    return "stopped";
  }
  return words.value?.ended ? "finished" : "paused";
}

export function Code() {
  const box = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorHandle | undefined>(undefined);
  const loading = useSignal(true);
  const { id, workload, code } = file.value;
  useEffect(() => {
    let gone = false;
    editorModule().then(({ createEditor }) => {
      if (gone) return;
      loading.value = false;
      editor.current = createEditor(box.current!, file.value, {
        edited: edit,
        run: () => run(),
        explain: (name) => explained.value = name,
      });
      if (runState.value === "running") editor.current.mark(codeError.value);
    });
    return () => {
      gone = true;
      editor.current?.end();
    };
  }, []);
  // The example has the same id as the user's file, which may be deleted. The editor
  // shows another file before the next key press, which would change the wrong one.
  useLayoutEffect(() => editor.current?.show(file.value), [id, code]);
  const isRunning = runState.value !== "not running";
  const wrong = isRunning ? codeError.value : undefined;
  const broken = isRunning ? notice.value : undefined;
  const before = runState.value === "changed" ? "Before your changes: " : "";
  useEffect(() => editor.current?.mark(wrong), [wrong]);
  const names = WORKLOADS.filter((name) => baseOf(name) === name);
  return (
    <div class="code">
      <div class="row">
        <label>
          <span class="hidden">File</span>
          <select
            class="file"
            value={id}
            onChange={({ currentTarget: { value } }) => {
              const known = allFiles.value.find((one) => one.id === value);
              openFile(known ?? newFile(value.replace(/^new /, "")));
            }}
          >
            {allFiles.value.map(({ id, name }) => (
              <option key={id} value={id}>{name}</option>
            ))}
            <optgroup label="New node for">
              {names.map((name) => (
                <option key={name} value={`new ${name}`}>
                  {titleOf(name)}
                </option>
              ))}
            </optgroup>
          </select>
        </label>
        <button
          type="button"
          class="button primary"
          title="Ctrl+Enter"
          disabled={loading}
          onClick={() => run()}
        >
          Run
        </button>
        {lesson.value === undefined && (
          <button
            type="button"
            class="button"
            title="Runs to the result at once"
            disabled={loading}
            onClick={() => run(true)}
          >
            Test
          </button>
        )}
        <span class="soft state">
          {stateText()}
        </span>
        <button
          type="button"
          class="button small quiet end"
          onClick={() =>
            explained.value = explained.value === undefined ? "" : undefined}
        >
          Help
        </button>
      </div>
      <FileName />
      {loading.value && <p class="soft">Loading the editor…</p>}
      <div class="editor" ref={box} data-workload={workload} />
      {wrong && (
        <p class="error" role="alert">
          {before}
          {wrong.line !== undefined && `Line ${wrong.line}: `}
          {wrong.message}
        </p>
      )}
      {!wrong && broken?.violation !== undefined && (
        <p class="error">
          {before}
          {broken.details?.length
            ? `${broken.title ?? broken.text}. ${
              broken.details.map(wordsOf).join("")
            }`
            : broken.text}
        </p>
      )}
      <section class="console" aria-label="Output">
        <Log
          all={wrong?.printed ?? (isRunning ? panels.value?.log : [])}
          isOwn
        />
      </section>
    </div>
  );
}
