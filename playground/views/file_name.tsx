/**
 * The controls that rename, download or delete the user's file in the editor.
 */
import type { VNode } from "preact";
import { file, isOwn, remove, rename } from "../page/files.ts";

/**
 * Shows the controls, unless the open file is an unedited example or lesson.
 */
export function FileName(): VNode | null {
  if (!isOwn.value) return null;
  const { id, name, code } = file.value;
  return (
    <details class="file-name" key={id}>
      <summary>Rename, save or delete</summary>
      <div class="row">
        <input
          aria-label="Name"
          value={name}
          onChange={({ currentTarget }) => {
            rename(currentTarget.value);
            currentTarget.value = file.value.name;
          }}
        />
        <a
          class="button small"
          download={`${name}.ts`}
          href={`data:text/plain;charset=utf-8,${encodeURIComponent(code)}`}
        >
          Save to disk
        </a>
        <button
          type="button"
          class="button small"
          onClick={() => {
            if (confirm(`Delete “${name}” for good?`)) remove();
          }}
        >
          Delete
        </button>
      </div>
    </details>
  );
}
