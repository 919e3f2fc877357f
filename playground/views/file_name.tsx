/**
 * The controls that rename, download or delete the user's file in the editor.
 */
import type { ComponentChildren, VNode } from "preact";
import { type File, file, isOwn, remove, rename } from "../page/files.ts";

/**
 * Shows the controls, unless the open file is an unedited example or lesson.
 */
export function FileName(): VNode | null {
  if (!isOwn.value) return null;
  const { id, name } = file.value;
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
        <Download file={file.value}>Save to disk</Download>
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

/** A button that saves a file to the user's disk. */
export function Download(
  { file: { name, code }, children }: {
    file: File;
    children: ComponentChildren;
  },
): VNode {
  return (
    <a
      class="button small"
      download={`${name}.ts`}
      href={`data:text/plain;charset=utf-8,${encodeURIComponent(code)}`}
    >
      {children}
    </a>
  );
}
